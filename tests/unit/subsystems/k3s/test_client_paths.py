"""What clients would notice: services, ingresses, schedules, restarts, and pods that would not be replaced."""

from dataclasses import replace
from typing import Any

import pytest

from nasclustergui.core.events import Severity
from nasclustergui.core.impact import Harm
from nasclustergui.core.port_probes import MAX_PORT_PROBES
from nasclustergui.core.probes import Probe
from nasclustergui.subsystems.k3s.controllers import stalled_controllers
from nasclustergui.subsystems.k3s.cron import DAY, HOUR, longest_interval
from nasclustergui.subsystems.k3s.drain.fates import DrainOptions
from nasclustergui.subsystems.k3s.drain.plans import DrainBlocked, plan_drain
from nasclustergui.subsystems.k3s.endpoints import endpoints
from nasclustergui.subsystems.k3s.health import problems
from nasclustergui.subsystems.k3s.manifests.api import DryRun
from nasclustergui.subsystems.k3s.manifests.cut_off_services import cut_off_services
from nasclustergui.subsystems.k3s.model import (
    ClaimPhase,
    Controller,
    IngressBackend,
    K3sState,
    Kind,
    KubeEvent,
    KubeObject,
    NodeStatus,
    ObjectRef,
    ServicePort,
    VolumeClaim,
    Workload,
)
from nasclustergui.subsystems.k3s.reboot import replacement_effects
from nasclustergui.subsystems.k3s.replacements import ReplacementCheck, fits_once_evicted
from tests.support.k3s import (
    CRASHING,
    NAMESPACE,
    NOW,
    PROFILE,
    RUNNING,
    cluster,
    deployment,
    ingress,
    node,
    pod,
    service,
)


def titles(*objects: KubeObject) -> list[str]:
    return [problem.title for problem in problems(cluster(*objects), ())]


def probes_of(state: K3sState, key: str) -> tuple[Probe, ...]:
    return next(endpoint.probes for endpoint in endpoints(state, PROFILE) if endpoint.key == key)


def test_service_that_selects_nothing_is_a_problem() -> None:
    assert titles(*deployment("web", 2), *service("wbe")) == ["Service shop/wbe: No endpoints"]


def test_service_whose_target_port_no_pod_names_is_a_problem() -> None:
    assert titles(*deployment("web", 2), *service("web", "web-0", target=0)) == ["Service shop/web: No endpoints"]


def test_service_that_is_empty_on_purpose_is_quiet() -> None:
    assert titles(*deployment("web"), *service("web")) == []
    assert titles(*service("replicas", owner=ObjectRef("Cluster", NAMESPACE, "db"))) == []


def test_broken_workload_is_reported_once() -> None:
    broken = deployment("web", 2, ready=False, containers=(CRASHING,))
    assert titles(*broken, *service("web"), ingress("web")) == ["Deployment shop/web: Unavailable"]


@pytest.mark.parametrize(
    ("backend", "texts"),
    [
        (IngressBackend("web", "80"), []),
        (IngressBackend("web", "http"), []),
        (IngressBackend("web", "81"), ["The service web has no port 81."]),
        (IngressBackend("gone", "80"), ["The service gone does not exist."]),
    ],
)
def test_ingress_backend_must_exist(backend: IngressBackend, texts: list[str]) -> None:
    state = cluster(*deployment("web", 2), *service("web", "web-0"), replace(ingress("web"), backends=(backend,)))
    assert [problem.text for problem in problems(state, ())] == texts


def test_ready_pods_are_probed_from_their_own_nodes() -> None:
    objects = (*deployment("web", 1, 2, 3), *service("web", "web-0", "web-1", "web-2"), ingress("web"))
    state = cluster(*objects, node(3, status=NodeStatus.UNKNOWN))
    probes = probes_of(state, "k3s/Service/shop/web")
    assert [(probe.node, probe.arguments["port"]) for probe in probes] == [("node1", 8080), ("node2", 8080)]
    assert probes_of(state, "k3s/Ingress/shop/web") == probes


def test_local_node_port_is_probed_only_on_nodes_with_a_pod() -> None:
    nodes = (node(number, addresses=(f"node{number}", f"192.0.2.{number}")) for number in (2, 3))
    exposed = service("web", "web-0", tcp_ports=(ServicePort("http", 80, 30080),), is_node_local=True)
    (probe,) = probes_of(cluster(*nodes, *deployment("web", 2), *exposed), "k3s/Service/shop/web/external")
    assert probe.arguments == {"host": "192.0.2.2", "port": 30080}


def test_large_service_is_sampled() -> None:
    state = cluster(*deployment("web", *[2] * 200), *service("web", *(f"web-{n}" for n in range(200))))
    assert len(probes_of(state, "k3s/Service/shop/web")) == MAX_PORT_PROBES


@pytest.mark.parametrize(
    ("schedule", "seconds"),
    [
        ("* * * * *", 60),
        ("30 2 * * *", DAY),
        ("*/20 9-17 * * *", 15 * HOUR + 1200),
        ("0 0 * * MON-FRI", 3 * DAY),
        ("0 0 1 * 1", 7 * DAY),
        ("@monthly", 31 * DAY),
        ("@every 1h30m", 5400),
        ("CRON_TZ=UTC 5/30 * * * ?", 1800),
        ("0 0 31 2 *", None),
        ("nonsense", None),
    ],
)
def test_longest_interval(schedule: str, seconds: int | None) -> None:
    assert longest_interval(schedule) == seconds


@pytest.mark.parametrize(
    ("hours", "changes", "is_overdue"),
    [(25, {}, False), (26, {}, True), (26, {"paused": True}, False), (26, {"changed_at": NOW}, False)],
)
def test_cron_job_is_judged_by_its_schedule(hours: int, changes: dict[str, Any], is_overdue: bool) -> None:
    ref = ObjectRef(Kind.CRON_JOB, NAMESPACE, "backup")
    backup = Workload(ref, schedule="30 2 * * *", last_scheduled_at=NOW - hours * HOUR, **changes)
    endless = Workload(ObjectRef(Kind.JOB, NAMESPACE, "backup-1"), owner=ref)
    assert titles(backup, endless) == ["CronJob shop/backup: Overdue"] * is_overdue


def test_repeated_restarts_name_the_liveness_probe() -> None:
    times = {"last_started_at": NOW - 15, "last_exited_at": NOW - 5, "started_at": NOW - 4}
    restarted = replace(RUNNING, restarts=2, exit_code=0, **times)
    event = KubeEvent(
        ObjectRef(Kind.EVENT, NAMESPACE, "event"),
        subject=ObjectRef(Kind.POD, NAMESPACE, "web-0"),
        message="Liveness probe failed: connection refused",
        last_seen_at=NOW - 6,
    )
    objects = (*deployment("web", 2, containers=(restarted,)), event)
    (problem,) = problems(cluster(*objects), ())
    assert (problem.severity, problem.title) == (Severity.WARN, "Deployment shop/web: Restarting")
    assert event.message in problem.text
    assert not problems(cluster(*objects, now=NOW + 120), ())
    assert not titles(*deployment("web", 2, containers=(replace(restarted, exit_reason="Unknown"),)))


@pytest.mark.parametrize(("phase", "is_stalled"), [(ClaimPhase.PENDING, False), (ClaimPhase.BOUND, True)])
def test_scheduler_may_wait_for_a_volume(phase: ClaimPhase, is_stalled: bool) -> None:
    claim = VolumeClaim(ObjectRef(Kind.VOLUME_CLAIM, NAMESPACE, "data"), phase=phase)
    state = cluster(claim, pod("new", 1, node_name="", awaits_default_scheduler=True, claims=("data",)))
    assert bool(stalled_controllers(state, [], NOW + 90)) is is_stalled


def test_work_that_nobody_picks_up_reveals_a_stalled_controller() -> None:
    changed = Workload(
        ObjectRef(Kind.DEPLOYMENT, NAMESPACE, "web"), generation=2, observed_generation=1, changed_at=NOW
    )
    state = cluster(changed, pod("new", 1, node_name="", awaits_default_scheduler=True))
    assert not stalled_controllers(state, [], NOW + 5)
    assert [item.controller for item in stalled_controllers(state, [], NOW + 90)] == list(Controller)
    assert len(stalled_controllers(state, [Controller.SCHEDULER], NOW)) == 1


@pytest.mark.parametrize(
    ("refusal", "fits"),
    [
        ("exceeded quota: cap, requested: pods=1, used: pods=2, limited: pods=2", True),
        ("exceeded quota: cap, requested: pods=1, used: pods=3, limited: pods=2", False),
        ("exceeded quota: cap, requested: requests.cpu=100m, used: requests.cpu=1, limited: requests.cpu=1", True),
        ("exceeded quota: cap, requested: requests.cpu=500m, used: requests.cpu=1, limited: requests.cpu=1", False),
        ("failed quota: cap: must specify requests.memory for: app", False),
    ],
)
def test_quota_that_the_old_pod_uses_up_is_no_obstacle(refusal: str, fits: bool) -> None:
    assert fits_once_evicted(refusal, pod("web", 1, cpu_request=0.1)) is fits


@pytest.mark.parametrize(("nodes", "harm"), [((2,), Harm.OUTAGE), ((2, 3), Harm.DEGRADED)])
def test_pod_that_cannot_be_created_again(nodes: tuple[int, ...], harm: Harm) -> None:
    state = cluster(*deployment("web", *nodes))
    check = ReplacementCheck(frozenset({"node2"}), {state.pods[0].owner: "Forbidden."})
    assert [effect.harm for effect in replacement_effects(state, check)] == [harm]
    with pytest.raises(DrainBlocked, match="Forbidden"):
        plan_drain(state, "Node//node2", DrainOptions(), "office", check)
    assert plan_drain(state, "Node//node2", DrainOptions(), "office").steps[0].precondition == "replaceable"


def service_body(app: str) -> dict[str, Any]:
    metadata = {"name": "web", "namespace": NAMESPACE}
    return {"apiVersion": "v1", "kind": "Service", "metadata": metadata, "spec": {"selector": {"app": app}}}


def deployment_body(app: str, replicas: int = 2) -> dict[str, Any]:
    labels = {"app": app}
    spec = {"replicas": replicas, "selector": {"matchLabels": labels}, "template": {"metadata": {"labels": labels}}}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": app}, "spec": spec}


@pytest.mark.parametrize(
    ("changes", "lost"),
    [
        ([(service_body("web"), service_body("wbe"))], [2]),
        ([(service_body("web"), service_body("new")), ({}, deployment_body("new"))], []),
        ([(deployment_body("web"), deployment_body("web", replicas=0))], [2]),
        ([(deployment_body("web"), deployment_body("web", replicas=1))], []),
    ],
)
def test_manifests_that_cut_off_a_service(changes: list[Any], lost: list[int]) -> None:
    state = cluster(*deployment("web", 2, 3), *service("web"))
    dry_runs = [DryRun(before, after, ()) for before, after in changes]
    assert [item.ready_pods for item in cut_off_services(state.services, state.pods, dry_runs)] == lost
