"""Problems, events, failure impact and the waits of rolling maintenance."""

from dataclasses import replace
from itertools import combinations
from unittest.mock import Mock

import pytest

from nasclustergui.cli.health_probe import summarize_health
from nasclustergui.core.events import Severity
from nasclustergui.core.impact import FailureScenario, Harm, minimal_sets
from nasclustergui.core.job import Job
from nasclustergui.subsystems.consul.checks import HealthChecksRecovered
from nasclustergui.subsystems.consul.model import ConsulNode, ConsulState, MemberStatus
from nasclustergui.subsystems.consul.subsystem import CONSUL
from tests.recorded.states import having
from tests.support import cluster_scenes
from tests.support.consul_states import (
    INSTANCE_FAILING,
    NO_TOKEN,
    PROFILE,
    SERVER_REMOVED,
    TROUBLES,
    healthy,
    instance,
    with_third_server,
)

NODES = ("node1", "node2", "node3", "node4")


def worst_harm(state: ConsulState, *nodes: str) -> Harm:
    return max((effect.harm for effect in CONSUL.impact(state, FailureScenario(frozenset(nodes)))), default=Harm.NONE)


def manager_with_check(check_status: str) -> Mock:
    manager = Mock()
    manager.client.for_node().request().json.return_value = {
        "smb": {"Node": "node2", "CheckID": "service:smb", "Name": "SMB", "Status": check_status},
        "maintenance": {"Node": "node2", "CheckID": "_node_maintenance", "Status": "critical"},
    }
    return manager


def pending(before: ConsulState | None, state: ConsulState) -> list[str]:
    return list(
        CONSUL.pending_recovery(before, state, manager_with_check("critical"), Mock(), "node2", job=Job("test"))
    )


def test_each_fault_has_its_problem() -> None:
    assert CONSUL.problems(healthy(), ()) == ()
    first_problems = [CONSUL.problems(state, ())[0] for state in TROUBLES.values()]
    assert [(problem.severity, problem.title) for problem in first_problems] == [
        (Severity.WARN, "Consul server node3: Missing"),
        (Severity.WARN, "Consul has only 2 of 3 servers"),
        (Severity.WARN, "Consul server node3: Unhealthy"),
        (Severity.CRITICAL, "Consul has lost quorum"),
        (Severity.CRITICAL, "Consul cannot be checked completely"),
        (Severity.WARN, "The Consul agent on node4 is not connected"),
        (Severity.INFO, "node4 is in Consul's maintenance mode"),
        (Severity.WARN, "A Consul health check of node4 is failing"),
        (Severity.WARN, "Service smb is failing on node3"),
        (Severity.CRITICAL, "11 Consul services have failing instances"),
        (Severity.WARN, "Consul datacenter dc2 is unreachable"),
        (Severity.CRITICAL, "Consul is split into separate clusters"),
        (Severity.CRITICAL, "node2, node3 cannot reach Consul's leader node1 on port 8300"),
        (Severity.WARN, "node3 cannot reach the Consul server node2 on port 8300"),
        (Severity.WARN, "Consul's catalog lacks smb on node3"),
        (Severity.WARN, "Consul's catalog is out of date for node3"),
    ]


def test_background_check_without_the_token_reports_no_fault() -> None:
    state = having(replace(cluster_scenes.healthy(), profile=PROFILE), consul=NO_TOKEN)
    assert summarize_health(state, lacks_password=True).severity is Severity.UNKNOWN


def test_impact_counts_voters_and_last_instances() -> None:
    assert worst_harm(healthy(), "node1") is Harm.REDUCED_REDUNDANCY
    assert worst_harm(healthy(), "node4") is Harm.OUTAGE
    assert worst_harm(SERVER_REMOVED, "node1") is Harm.OUTAGE
    assert worst_harm(with_third_server(status=MemberStatus.FAILED), "node3") is Harm.NONE
    assert worst_harm(NO_TOKEN, "node4") is Harm.UNKNOWN


@pytest.mark.parametrize("trouble", TROUBLES)
def test_losing_more_is_never_milder(trouble: str) -> None:
    state = TROUBLES[trouble]
    for pair in combinations(NODES, 2):
        assert worst_harm(state, *pair) >= max(worst_harm(state, node) for node in pair)


@pytest.mark.parametrize("state", [healthy(), SERVER_REMOVED, INSTANCE_FAILING])
def test_critical_sets_agree_with_the_impact(state: ConsulState) -> None:
    candidates = (frozenset(nodes) for size in (1, 2) for nodes in combinations(NODES, size))
    outages = [nodes for nodes in candidates if worst_harm(state, *nodes) >= Harm.OUTAGE]
    assert minimal_sets(CONSUL.critical_node_sets(state, 2)) == minimal_sets(outages)


def test_drained_node_waits_for_voters_but_not_for_checks() -> None:
    assert pending(healthy(), healthy()) == []
    assert pending(healthy(), with_third_server(is_voter=False)) == ["healthy Consul voters (2 of 3)"]
    assert pending(None, healthy(nodes=(), absent_agents=("node2",))) == ["the Consul agent"]
    not_voting = tuple(replace(server, is_voter=server.name != "node2") for server in healthy().servers)
    assert pending(None, healthy(servers=not_voting)) == ["healthy Consul voters (2 of 3)"]


def test_another_token_is_not_mistaken_for_changes() -> None:
    assert [event.title for event in CONSUL.events(healthy(), INSTANCE_FAILING)] == [
        "Registered in Consul on node3: smb"
    ]
    assert CONSUL.events(healthy(), NO_TOKEN) == ()


@pytest.mark.parametrize(("status", "difference"), [("warning", ""), ("critical", "Still critical: SMB.")])
def test_checks_that_passed_are_awaited_after_the_maintenance(status: str, difference: str) -> None:
    (step,) = CONSUL.steps_after_maintenance(INSTANCE_FAILING, "node2")
    check = HealthChecksRecovered.load(step.postconditions[0].args, step)
    assert check.find_difference(manager_with_check(status), step, Job("test")) == difference
    assert not list(CONSUL.steps_after_maintenance(INSTANCE_FAILING, "node3"))


@pytest.mark.parametrize(("has_check", "harm"), [(True, Harm.REDUCED_REDUNDANCY), (False, Harm.UNKNOWN)])
def test_instance_without_an_agent_takes_over_only_if_it_is_checked(has_check: bool, harm: Harm) -> None:
    external = instance("web", 9) if has_check else replace(instance("web", 9), checks=())
    nodes = (*healthy().nodes, ConsulNode("node9", "10.77.0.19"))
    assert worst_harm(healthy(nodes=nodes, instances=(instance("web", 4), external)), "node4") is harm


def test_no_reboot_is_approved_in_a_split_cluster() -> None:
    assert worst_harm(TROUBLES["Consul split"], "node1") is Harm.UNKNOWN
