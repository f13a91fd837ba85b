"""Failure simulation, the reboot check and the recovery after a reboot."""

import random
from dataclasses import replace
from itertools import combinations
from unittest.mock import Mock, patch

import pytest

from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm, minimal_sets
from nasclustergui.core.job import Job
from nasclustergui.subsystems.k3s import reboot
from nasclustergui.subsystems.k3s.model import ApiServer, K3sState, Kind, KubeObject, NodeStatus, ObjectRef, PodPhase
from nasclustergui.subsystems.k3s.replacements import NOT_CHECKED
from nasclustergui.subsystems.k3s.selectors import Placement, Taint, Toleration
from nasclustergui.subsystems.k3s.subsystem import K3S
from tests.support.k3s import budget, cluster, deployment, local_claim, node, office, pod, selector

NO_EFFECT = FailureEffect(Harm.NONE, "")
TAINTED = [node(1, server=True, cordoned=True), node(3, taints=(Taint("gpu"),))]


def worst(state: K3sState, *nodes: str) -> FailureEffect:
    return max(K3S.impact(state, FailureScenario(frozenset(nodes))), key=lambda effect: effect.harm, default=NO_EFFECT)


@pytest.mark.parametrize(
    ("state", "harm"),
    [
        (cluster(servers=1), Harm.OUTAGE),
        (cluster(servers=2), Harm.OUTAGE),
        (cluster(servers=3), Harm.REDUCED_REDUNDANCY),
        (cluster(nodes=5, servers=5), Harm.NONE),
        (cluster(node(3, server=True, status=NodeStatus.UNKNOWN), servers=3), Harm.OUTAGE),
        (cluster(node(1, is_server=True), node(2, is_server=True)), Harm.REDUCED_REDUNDANCY),  # external datastore
        (
            replace(cluster(nodes=0), api_servers=(ApiServer("node1"), ApiServer("node2"))),
            Harm.OUTAGE,
        ),  # without agents
    ],
)
def test_loss_of_a_server(state: K3sState, harm: Harm) -> None:
    assert worst(state, "node1").harm is harm


def test_etcd_members_that_forward_requests_are_no_api_servers() -> None:
    state = cluster(node(2, is_etcd_member=True), node(3, is_etcd_member=True))
    state = replace(state, api_servers=tuple(ApiServer(member.name) for member in state.nodes))
    assert worst(state, "node1").harm is Harm.OUTAGE


@pytest.mark.parametrize(
    ("objects", "harm", "words"),
    [
        (deployment("web", 2, 3), Harm.REDUCED_REDUNDANCY, "replicas on other nodes"),
        (deployment("web", 2), Harm.DEGRADED, "until its pod is replaced"),
        (deployment("web", 2, kind=Kind.JOB), Harm.DEGRADED, "interrupted"),
        (deployment("web", 2, kind=Kind.DAEMON_SET), Harm.DEGRADED, "no ready pod on another node"),
        (deployment("web", 2, kind=Kind.STATEFUL_SET), Harm.OUTAGE, "does not replace"),
        ([*deployment("web", 2, claims=("data",)), *local_claim("data", 2)], Harm.OUTAGE, "claim data"),
        (deployment("web", 2, placement=Placement((selector(host="node2"),))), Harm.OUTAGE, "node selector"),
        ([*deployment("web", 2), *TAINTED], Harm.OUTAGE, "taints"),
        ([*deployment("web", 2, placement=Placement(tolerations=(Toleration(),))), *TAINTED], Harm.DEGRADED, "until"),
        (deployment("web", 1, 2, 3, placement=Placement(anti_affinity=(selector(app="web"),))), Harm.DEGRADED, "anti"),
        (deployment("web", 2, cpu_request=5.0), Harm.OUTAGE, "can satisfy"),
        (deployment("web", 2, 2, 2, cpu_request=3.0), Harm.UNKNOWN, "all displaced pods"),
        (deployment("web", 2, placement=Placement(has_unevaluated_rules=True)), Harm.UNKNOWN, "does not evaluate"),
        ([pod("debug", 2)], Harm.OUTAGE, "no controller"),
        ([pod("db-1", 2, owner=ObjectRef("Cluster", "shop", "db"))], Harm.UNKNOWN, "own controller"),
    ],
)
def test_loss_of_an_agent(objects: list[KubeObject], harm: Harm, words: str) -> None:
    effect = worst(cluster(*objects), "node2")
    assert effect.harm is harm
    assert words in f"{effect.title} {effect.text}"


def test_recorded_local_volume_pins_its_pod() -> None:
    assert "data-database-0 is on no other node" in worst(office(), "node2").text
    (row,) = K3S.topology_rows(office(), FailureScenario(frozenset({"node2"})))
    assert (row.state, row.status_text) == ("critical", "Service outage")


@pytest.mark.parametrize("seed", range(60))
def test_losing_more_is_never_milder_and_critical_sets_agree(seed: int) -> None:
    chance = random.Random(seed)
    objects: list[KubeObject] = [node(5, cordoned=chance.random() < 0.3)]
    for name in ("a", "b", "c"):
        hosts = chance.choices(range(1, 6), k=chance.randint(1, 3))
        kind = chance.choice([Kind.DEPLOYMENT, Kind.DEPLOYMENT, Kind.STATEFUL_SET, Kind.DAEMON_SET, Kind.JOB])
        allowed = tuple(selector(host=f"node{number}") for number in (*hosts, chance.randint(1, 5)))
        placement = Placement(node_affinity=chance.choice([(), allowed]))
        objects += deployment(name, *hosts, kind=kind, placement=placement, cpu_request=chance.choice([0, 1, 3]))
    state = cluster(*objects, nodes=5, servers=chance.choice([1, 3, 4]))
    sets = [frozenset(names) for size in (1, 2) for names in combinations(state.nodes_by_name, size)]
    harms = {names: worst(state, *names).harm for names in sets}
    assert all(harms[small] <= harms[large] for small in sets for large in sets if small < large)
    outages = [names for names in sets if harms[names] >= Harm.OUTAGE]
    assert minimal_sets(K3S.critical_node_sets(state, 2)) == minimal_sets(outages)


@pytest.mark.parametrize(
    ("objects", "expected"),
    [
        ([*deployment("web", 2, 3), budget("web", healthy=2, required=1)], []),
        ([*deployment("web", 2, 3), budget("web", healthy=2, required=2)], [(Harm.OUTAGE, False)]),
        ([*deployment("web", 2, 2), budget("web", healthy=2, required=1)], [(Harm.DEGRADED, False)]),
        ([*deployment("web", 2, 2, cpu_request=5.0), budget("web", healthy=2, required=1)], [(Harm.OUTAGE, False)]),
        (
            [
                *deployment("web", 2),
                pod("new", 3, ready=False, labels={"app": "web"}),
                budget("web", healthy=1, required=1),
            ],
            [(Harm.OUTAGE, True)],
        ),
        (
            [*deployment("web", 2, 3), *(budget("web", healthy=2, required=1, name=name) for name in "ab")],
            [(Harm.UNKNOWN, False)],
        ),
        (deployment("web", 2, 3, empty_dirs=("cache",)), [(Harm.DEGRADED, False)]),
    ],
)
def test_reboot_check_of_budgets_and_empty_dirs(objects: list[KubeObject], expected: list[tuple[Harm, bool]]) -> None:
    with patch.object(reboot, "check_replacements", return_value=NOT_CHECKED):
        effects = list(K3S.check_reboot(cluster(*objects), Mock(), Mock(), frozenset({"node2"}), Job("test")))
    assert [(effect.harm, effect.temporary) for effect in effects] == expected


def test_recovery_waits_for_the_kubelet_and_pods_but_not_for_those_that_need_the_uncordon() -> None:
    before = cluster(*deployment("web", 2))
    manager = Mock()

    def pending(*objects: KubeObject) -> list[str]:
        state = cluster(node(2, cordoned=True), *objects)
        return list(K3S.pending_recovery(before, state, manager, Mock(), "node2", Job("test")))

    assert pending(*deployment("web", 3)) == []
    assert pending(*deployment("web", 3, ready=False)) == ["Deployment shop/web (0 of 1 pods)"]
    assert pending(*deployment("web", 3, ready=False, node_name="", phase=PodPhase.PENDING)) == []
    manager.find_ready_client().request.side_effect = ServiceDown("no route")
    assert pending(*deployment("web", 3)) == ["the kubelet"]
