"""Docker plans on a real swarm, end to end, including what they report and leave behind on failure."""

from collections.abc import Callable
from pathlib import Path

import pytest

from nasclustergui.core.errors import Cancelled, NasError, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, required_confirmation
from nasclustergui.core.script import to_script
from nasclustergui.local.paths import audit_file
from nasclustergui.session.session import Session
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.plans import services, swarm
from nasclustergui.subsystems.docker.subsystem import DOCKER
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.support.docker_specs import Values, spec, with_flags

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 0, "etcd": False, "peer": False, "docker": 3}
FAST_UPDATES: dict[str, Values] = {
    f"{kind}_{flag}": value
    for kind in ("update", "rollback")
    for flag, value in (("parallelism", 0), ("monitor", "1s"))
}
# While /run/watched exists, record every token that appears in a command line or an environment.
TOKEN_WATCHER = """touch /run/watched; setsid --fork sh -c 'while [ -e /run/watched ]; do
cat /proc/[0-9]*/cmdline /proc/[0-9]*/environ; sleep 0.1; done 2>/dev/null | grep -a -o "SWMTKN-[0-9]-." > /run/seen' \\
>/dev/null 2>&1"""


def read_state(session: Session) -> DockerState:
    return session.require_manager(DOCKER).read(Job("read", unlisted=True))


def run_plan(session: Session, planner: Callable[..., Plan], *args: object, job: Job | None = None) -> DockerState:
    plan = planner(read_state(session), *args, session.profile.name)
    session.executor.run(plan, job or Job("run"), typed_confirmation=required_confirmation(plan, session.profile))
    return read_state(session)


def node_roles(state: DockerState) -> dict[str, str]:
    """Return the role and availability of each swarm node."""
    return {each.name: f"{'manager' if each.is_manager else 'worker'} {each.availability}" for each in state.members}


def test_node_without_docker_reports_reason(cluster: Lab, session: Session) -> None:
    def told(after: str) -> tuple[str, bool]:
        cluster.sh(3, after)
        session.require_manager(DOCKER).invalidate_cache()
        engine = read_state(session).engines[2]
        return engine.error, engine.docker_missing

    assert told("systemctl stop docker.socket docker") == ("Docker is not running on node3.", False)
    assert told("mv /usr/bin/docker /root/docker") == ("", True)
    # the message of Podman's docker shim
    podman = "echo 'unable to connect to Podman socket: no such file or directory' >&2; exit 125"
    script = f'printf "#!/bin/sh\\n%s\\n" "{podman}" > /usr/bin/docker; chmod +x /usr/bin/docker'
    assert told(script) == ("node3 runs Podman instead of Docker and cannot join a swarm.", True)
    assert told("mv /root/docker /usr/bin/docker; systemctl start docker") == ("", False)


def test_swarm_is_created_and_joined(session: Session) -> None:
    run_plan(session, swarm.plan_init, "node1", "10.77.0.11")
    run_plan(session, swarm.plan_join, ("node2",), True)
    state = run_plan(session, swarm.plan_join, ("node3",), False)
    assert node_roles(state) == {"node1": "manager active", "node2": "manager active", "node3": "worker active"}
    assert run_plan(session, swarm.plan_role, "node3", True).manager_count == 3
    assert run_plan(session, swarm.plan_labels, "node3", {"disk": "ssd"}).members[2].labels == (("disk", "ssd"),)


def test_service_lifecycle(session: Session) -> None:
    web = spec("web", "web:1", replicas=2, env="DB_PASSWORD=it's\na secret", publish="8080:80", **FAST_UPDATES)
    state = run_plan(session, services.plan_create, web)
    assert state.services_by_name["web"].spec == web
    state = run_plan(session, services.plan_change, "web", with_flags(web, image="web:2", env="DB_PASSWORD=other"))
    assert {task.image for task in state.services_by_name["web"].running_tasks} == {"web:2"}
    # on a busy machine the task takes more than a second to fail
    broken = web.with_setting("image", "broken:1").with_setting("update-monitor", "10s")
    with pytest.raises(NasError, match="Exited with code 3"):
        run_plan(session, services.plan_change, "web", broken)
    assert run_plan(session, services.plan_rollback, "web").services_by_name["web"].spec.image == "web:2"
    with pytest.raises(NasError, match="with code 3") as failed:
        run_plan(session, services.plan_change, "web", broken.with_setting("update-failure-action", "rollback"))
    assert "Docker rolled the change back automatically" in failed.value.hint
    assert len(run_plan(session, services.plan_scale, "web", 3).services_by_name["web"].running_tasks) == 3


class InterferingJob(Job):
    """A job that triggers an action as soon as it reports a given step."""

    def __init__(self, trigger: str, action: Callable[[], object]) -> None:
        super().__init__("meddled with")
        self._trigger = trigger
        self._action = action

    def report_progress(self, step: str, progress: float | None = None) -> None:
        super().report_progress(step, progress)
        if step.startswith(self._trigger):
            self._trigger = "never again"
            self._action()


def test_cancelled_drain_is_rolled_back(session: Session) -> None:
    job = InterferingJob("Tasks still running on the node", lambda: job.cancel())
    with pytest.raises(Cancelled):
        run_plan(session, swarm.plan_availability, "node2", "drain", job=job)
    assert node_roles(read_state(session))["node2"] == "manager active"


def test_interrupted_plan_reports_its_progress(cluster: Lab, session: Session) -> None:
    """The daemon stops between two steps. Nothing is left half done, and the rest can be run later."""
    run_plan(session, swarm.plan_leave, "node3")
    run_plan(session, swarm.plan_leave, "node2")
    job = InterferingJob("Join node3", lambda: cluster.sh(3, "systemctl stop docker.socket docker"))
    with pytest.raises(ServiceDown, match="Docker is not running on node3") as failed:
        run_plan(session, swarm.plan_join, ("node2", "node3"), True, job=job)
    assert failed.value.hint.startswith("Done: 1 Join node2 as a manager. Failed: 2 Join node3 as a manager.")
    assert "systemctl start docker" in failed.value.hint
    cluster.sh(3, "systemctl start docker")
    assert run_plan(session, swarm.plan_join, ("node3",), True).manager_count == 3


def test_tokens_never_appear_in_processes_or_logs(cluster: Lab, session: Session) -> None:
    for n in (1, 2, 3):
        cluster.sh(n, TOKEN_WATCHER)
    cluster.sh(1, "env PROOF=SWMTKN-1-proof sleep 2")  # prove that the watcher detects tokens
    run_plan(session, swarm.plan_leave, "node3")
    job = Job("join")
    run_plan(session, swarm.plan_join, ("node3",), True, job=job)
    run_plan(session, swarm.plan_rotate_tokens, job=job)
    for n in (1, 2, 3):
        cluster.sh(n, "rm /run/watched; while pgrep -x grep; do sleep 0.1; done")
    assert [set(cluster.sh(n, "cat /run/seen").stdout.split()) for n in (1, 2, 3)] == [{"SWMTKN-1-p"}, set(), set()]
    assert "SWMTKN" not in f"{job.output} {audit_file().read_text()}"
    assert "--rotate" in audit_file().read_text()


def test_exported_script_has_same_effect(cluster: Lab, session: Session, tmp_path: Path) -> None:
    plan = services.plan_scale(read_state(session), "web", 1, session.profile.name)
    script = tmp_path / "scale.sh"
    script.write_text(to_script(plan, session.profile))
    cluster.hub("sh", str(script))
    assert read_state(session).services_by_name["web"].spec.replicas == 1


def test_drained_node_has_no_tasks(session: Session) -> None:
    state = run_plan(session, swarm.plan_availability, "node2", "drain")
    assert not [
        task
        for task in state.services_by_name["web"].running_tasks
        if state.members_by_id[task.node_id].name == "node2"
    ]
    run_plan(session, swarm.plan_availability, "node2", "active")
    run_plan(session, services.plan_remove, "web")


def test_container_is_converted_or_restored(cluster: Lab, session: Session) -> None:
    cluster.exec(2, "docker", "run", "--detach", "--name=app", "--publish=8081:80", "--volume=data:/data", "web:1")
    service_spec, caveats = session.require_manager(DOCKER).read_container_spec(
        "node2", "app", Job("read", unlisted=True)
    )
    assert (service_spec["publish"], service_spec["args"], caveats) == (("8081:80",), (), ())
    with pytest.raises(NasError, match="Exited with code"):
        run_plan(
            session, services.plan_convert_container, "node2", "app", service_spec.with_setting("image", "broken:1")
        )
    state = read_state(session)
    assert "app" not in state.services_by_name
    assert [each.state for each in state.engines[1].standalone_containers] == ["running"]
    state = run_plan(session, services.plan_convert_container, "node2", "app", service_spec)
    assert [state.members_by_id[task.node_id].name for task in state.services_by_name["app"].running_tasks] == ["node2"]
    assert [each.state for each in state.engines[1].standalone_containers] == ["exited"]


def test_new_cluster_is_forced_and_other_nodes_rejoin(cluster: Lab, session: Session) -> None:
    cluster.poweroff(2)
    cluster.poweroff(3)
    assert wait_until(lambda: not read_state(session).has_quorum, 60, pause=0.5)
    state = run_plan(session, swarm.plan_force_new_cluster, "node1")
    assert (node_roles(state), state.has_quorum, [*state.services_by_name]) == (
        {"node1": "manager active"},
        True,
        ["app"],
    )
    cluster.poweron(2)
    assert wait_until(lambda: read_state(session).engines[1].is_usable, 60, pause=0.5)
    assert run_plan(session, swarm.plan_join, ("node2",), False).manager_count == 1
    state = run_plan(session, swarm.plan_leave, "node2")
    assert node_roles(state) == {"node1": "manager active"}
    assert not run_plan(session, swarm.plan_leave, "node1").swarm_id
