"""How pods and workloads are judged, and the problems and events that follow."""

from dataclasses import replace

import pytest

from nasclustergui.core.events import Severity
from nasclustergui.subsystems.k3s.diagnosis import diagnose
from nasclustergui.subsystems.k3s.model import K3sState, Kind, KubeEvent, NodeStatus, ObjectRef, PodPhase, Workload
from nasclustergui.subsystems.k3s.parse import parse_object
from nasclustergui.subsystems.k3s.read import STALL_SECONDS
from nasclustergui.subsystems.k3s.subsystem import K3S
from tests.support.k3s import CRASHING, NOW, RUNNING, cluster, deployment, node, office, pod

WEB = "Deployment/shop/web"


def code_of(state: K3sState, key: str) -> str:
    return diagnose(state, state.require_object(key)).code


@pytest.mark.parametrize(
    ("prefix", "code", "words"),
    [
        ("mistyped", "image-missing", "web:11 cannot be pulled"),
        ("crashing", "crash-loop", "exited with code 3"),
        ("greedy", "out-of-memory", "Its limit is 32Mi."),
        ("oversized", "unschedulable", "2 Insufficient memory."),
        ("unconfigured", "cannot-start", 'configmap "settings" not found'),
        ("migration", "failed", "exited with code 3"),
    ],
)
def test_recorded_faults_are_explained(prefix: str, code: str, words: str) -> None:
    state = office()
    diagnosis = diagnose(state, next(item for item in state.pods if item.name.startswith(prefix)))
    assert diagnosis.code == code
    assert words in diagnosis.explanation
    assert "preemption" not in diagnosis.explanation


def test_only_the_faulty_workloads_are_problems() -> None:
    subjects = [problem.subject for problem in K3S.problems(office(), ())]
    assert len(subjects) == 6
    assert all(subject.startswith("faulty/") for subject in subjects)


@pytest.mark.parametrize("failure", [{"status": NodeStatus.UNKNOWN}, {"unreachable": True}])
def test_pods_of_a_dead_node_do_not_count(failure: dict[str, object]) -> None:
    state = cluster(node(2, **failure), *deployment("web", 2, 3), *deployment("single", 2))
    assert code_of(state, "Pod/shop/web-0") == "node-lost"
    assert code_of(state, WEB) == "degraded"
    outage = next(problem for problem in K3S.problems(state, ()) if problem.subject == "shop/single")
    assert (outage.severity, outage.caused_by_nodes) == (Severity.CRITICAL, ("node2",))
    assert outage.silenced_with_nodes == (), "silencing the node must not hide an outage"


def test_pod_that_stays_unready_becomes_a_fault_with_its_latest_warning() -> None:
    objects = deployment("web", 2, ready=False, phase=PodPhase.PENDING)
    warning = KubeEvent(
        ObjectRef(Kind.EVENT, "shop", "e"), subject=objects[-1].ref, is_warning=True, message="no mount"
    )
    (starting,) = K3S.problems(cluster(*objects, warning), ())
    (stalled,) = K3S.problems(cluster(*objects, warning, now=NOW + STALL_SECONDS + 1), ())
    assert starting.severity is Severity.BUSY
    assert (stalled.severity, stalled.text) == (Severity.CRITICAL, "no mount. Affected: node2.")


@pytest.mark.parametrize(
    ("extra", "code"),
    [
        ({"containers": (CRASHING,)}, "rollout-stuck"),
        ({"phase": PodPhase.PENDING}, "updating"),
        ({"phase": PodPhase.FAILED, "reason": "Evicted"}, "running"),
        ({"terminating": True, "node_lost": True}, "running"),
    ],
)
def test_extra_pod_beside_enough_ready_ones(extra: dict[str, object], code: str) -> None:
    objects = deployment("web", 2)
    assert code_of(cluster(*objects, pod("extra", 3, owner=objects[-1].owner, ready=False, **extra)), WEB) == code


def test_cron_job_is_judged_by_its_latest_job() -> None:
    cron_job = Workload(ObjectRef(Kind.CRON_JOB, "shop", "backup"))
    failed = Workload(
        ObjectRef(Kind.JOB, "shop", "a"), owner=cron_job.ref, created_at=1, failure_message="backoff limit"
    )
    completed = Workload(ObjectRef(Kind.JOB, "shop", "b"), owner=cron_job.ref, created_at=2, completed=True)
    assert code_of(cluster(cron_job, failed), cron_job.ref.key) == "failed"
    assert K3S.problems(cluster(cron_job, failed, completed), ()) == ()


@pytest.mark.parametrize(
    ("status", "has_failed"),
    [
        ({}, True),
        ({"lastSuccessfulTime": "2026-05-01T02:00:09Z"}, True),
        ({"lastSuccessfulTime": "2026-05-02T02:00:09Z"}, False),
        ({"active": [{"name": "backup-1"}]}, False),
    ],
)
def test_cron_job_whose_job_was_deleted_needs_a_success(status: dict[str, object], has_failed: bool) -> None:
    raw = {
        "metadata": {"name": "backup", "namespace": "shop"},
        "spec": {"jobTemplate": {"spec": {"template": {"spec": {"containers": []}}}}},
        "status": {"lastScheduleTime": "2026-05-02T02:00:00Z", **status},
    }
    titles = [problem.title for problem in K3S.problems(cluster(parse_object(Kind.CRON_JOB, raw)), ())]
    assert titles == ["CronJob shop/backup: Failed"] * has_failed


def test_changes_become_events() -> None:
    before = cluster(*deployment("web", 2), *deployment("old", 2))
    killed = replace(RUNNING, restarts=1, exit_code=137, exit_reason="OOMKilled")
    after = cluster(node(3, cordoned=True), node(4), *deployment("web", 2, 3, containers=(killed,)))
    assert [event.title for event in K3S.events(before, after)] == [
        "Kubernetes node node3: Cordoned",
        "node4 joined the K3s cluster",
        "Deployment shop/old was deleted",
        "Deployment shop/web was scaled from 1 to 2",
        "A container of pod shop/web-0 restarted",
    ]
    assert K3S.events(after, after) == ()


def test_problem_names_the_nodes_of_the_faulty_pods() -> None:
    *objects, last_pod = deployment("web", 2, 3)
    (problem,) = K3S.problems(cluster(*objects, replace(last_pod, ready=False, containers=(CRASHING,))), ())
    assert problem.text.endswith("Affected: node3.")
