"""The reboot check for Docker: what would not come back, or could not start on another node."""

import json
import subprocess
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import CommandFailed, PlanOutdated, ServiceDown
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.subsystems.docker.cephadm import check_cephadm_units
from nasclustergui.subsystems.docker.model import DockerState, SwarmService, UpdateStatus
from nasclustergui.subsystems.docker.relocation import BindSource, ImageAccess, NodeReadiness, evaluate_relocation
from nasclustergui.subsystems.docker.subsystem import DOCKER
from tests.recorded.docker_troubles import healthy, with_engine, with_member
from tests.support.docker_states import PROFILE, container, service, task
from tests.support.platforms import needs_linux

DOCKERD = "/usr/sbin/dockerd -H fd://\n/etc/docker/daemon.json\n\n"  # no daemon.json exists
CLUSTER: Any = SimpleNamespace(profile=PROFILE, nodes={"node2": Mock(run=Mock(return_value=Result(0, DOCKERD, "")))})
CEPHADM = "ceph-0b1f7c52-9d3e-4a60-8c11-5e2a7d94f0b3"
NODE2 = frozenset({"node2"})


class FakeDockerManager:
    """A fake manager. No node has any image, and querying the registry raises `registry_error`."""

    def __init__(self, host_config: dict[str, Any] | None = None, registry_error: Exception | None = None) -> None:
        self._host_config = host_config
        self._registry_error = registry_error

    def inspect(self, _node: str, kind: str, _name: str, _job: Job) -> dict[str, Any] | None:
        return {"State": {"Running": True}, "HostConfig": self._host_config} if kind == "containers" else None

    def api_client(self, _node: str) -> FakeDockerManager:
        return self

    def request(self, _path: str, _job: Job, _seconds: float) -> bytes:
        if self._registry_error:
            raise self._registry_error
        return b"{}"


def reboot_effects(state: DockerState, daemons: Any = None) -> list[FailureEffect]:
    return list(DOCKER.check_reboot(state, daemons or FakeDockerManager(), CLUSTER, NODE2, Job("check", unlisted=True)))


def worst_effect(state: DockerState) -> FailureEffect:
    return max(DOCKER.impact(state, FailureScenario(NODE2)), key=lambda effect: effect.harm)


def test_movable_service_does_not_block_reboot() -> None:
    state = healthy(service("web", task(1, 2), restart_condition="on-failure", restart_max_attempts=3))
    assert reboot_effects(state) == []
    assert worst_effect(state).harm is Harm.DEGRADED


@pytest.mark.parametrize(
    "stuck",
    [
        service("web", task(1, 2), restart_condition="none"),
        service("web", task(1, 1), task(2, 2), restart_condition="none"),
        service("web", task(0, 1), task(0, 2), mode="global", restart_condition="none"),
        service("web", task(1, 2), task(1, 3, "failed"), task(1, 1, "failed"), restart_max_attempts=2),
    ],
)
def test_task_that_is_not_restarted_has_remedy(stuck: SwarmService) -> None:
    (effect,) = reboot_effects(healthy(stuck))
    assert (effect.harm, effect.title) == (Harm.OUTAGE, "A task of web would not be replaced")
    assert effect.remedy_plan_factory is not None
    assert (
        effect.remedy_plan_factory()
        .steps[0]
        .command_text.endswith(("--restart-condition any web", "--restart-max-attempts 0 web"))
    )


def test_attempts_outside_restart_window_do_not_count() -> None:
    tasks = task(1, 2), task(1, 3, "failed", ago=9000)
    assert reboot_effects(healthy(service("web", *tasks, restart_max_attempts=1, restart_window="10m"))) == []


@pytest.mark.parametrize(
    ("web", "reason"),
    [
        (service("web", task(1, 2), restart_condition="none"), "restart condition is “none”"),
        (service("web", task(1, 2), generic_resource="gpu=1"), "node1 has no resource “gpu”"),
        (replace(service("web", task(1, 2)), platforms=("linux/arm64",)), "not exist for the platform of node1"),
    ],
)
def test_preview_moves_only_tasks_that_docker_would_move(web: SwarmService, reason: str) -> None:
    effect = worst_effect(healthy(web))
    assert (effect.harm, effect.title) == (Harm.OUTAGE, "Service web would stop")
    assert reason in effect.text


@pytest.mark.parametrize(
    ("error", "digest", "harm"),
    [
        (CommandFailed("node1", "GET", 404, "manifest unknown"), "sha256:1", Harm.OUTAGE),
        (CommandFailed("node1", "GET", 403, "denied"), "", Harm.OUTAGE),
        (CommandFailed("node1", "GET", 500, "no basic auth credentials"), "sha256:1", Harm.UNKNOWN),
        (ServiceDown("connection timeout"), "sha256:1", Harm.OUTAGE),
    ],
)
def test_image_that_other_nodes_cannot_pull(error: Exception, digest: str, harm: Harm) -> None:
    web = service("web", task(1, 2))
    (effect,) = reboot_effects(
        healthy(replace(web, spec=replace(web.spec, digest=digest))), FakeDockerManager(registry_error=error)
    )
    assert effect.harm is harm
    assert (effect.remedy_plan_factory is not None) == (harm is Harm.UNKNOWN)
    assert (
        reboot_effects(healthy(service("web", task(1, 2), task(2, 3))), FakeDockerManager(registry_error=error)) == []
    )


LOCAL = BindSource("directory", "ext4")
SHARED = BindSource("directory", "fuse.glusterfs")
UNMOUNTED = BindSource("empty", "ext4")


@pytest.mark.parametrize(
    ("path", "options", "here", "others", "harm"),
    [
        ("/data", "", SHARED, (SHARED, SHARED), None),
        ("/data", "", SHARED, (SHARED, BindSource("missing")), None),
        ("/data", "", SHARED, (SHARED, UNMOUNTED), Harm.UNKNOWN),
        ("/data", "", LOCAL, (LOCAL, LOCAL), Harm.UNKNOWN),
        ("/data", "", LOCAL, (BindSource("missing"),), Harm.OUTAGE),
        ("/etc/app", ",readonly", LOCAL, (LOCAL,), None),
        ("/etc/app", ",readonly", LOCAL, (UNMOUNTED,), Harm.UNKNOWN),
        ("/var/run/docker.sock", "", BindSource("file"), (BindSource("file"),), None),
    ],
)
def test_bind_mounts_on_other_nodes(path, options, here, others, harm) -> None:
    web = service("web", task(1, 2), mount=f"type=bind,source={path},target=/mnt{options}")
    offers = {f"other{n}": NodeReadiness(ImageAccess.AVAILABLE, {path: source}) for n, source in enumerate(others)}
    effect = evaluate_relocation(healthy(web), web, {path: here}, offers, "lab")
    assert (effect.harm if effect else None) is harm


def test_unreachable_node_does_not_count_as_target() -> None:
    web = service("web", task(1, 2))
    assert evaluate_relocation(healthy(web), web, {}, {"node1": ServiceDown("It hangs.")}, "lab").harm is Harm.UNKNOWN


@needs_linux("the tools of a node")
def test_bind_sources_script_classifies_paths(tmp_path: Path) -> None:
    (tmp_path / "a file").touch()
    (tmp_path / "void").mkdir()
    paths = [tmp_path / "nothing", tmp_path / "a file", tmp_path / "void", tmp_path]
    words = ["sh", "-c", resource_text("docker", "bind_sources.sh"), "sh", *map(str, paths)]
    lines = subprocess.run(words, capture_output=True, text=True, check=True).stdout.splitlines()
    assert [line.split()[0] for line in lines] == ["missing", "file", "empty", "directory"]


@pytest.mark.parametrize(
    ("host_config", "remedies"),
    [
        ({"RestartPolicy": {"Name": "always"}}, []),
        ({"RestartPolicy": {"Name": "unless-stopped"}}, []),
        ({"RestartPolicy": {"Name": "on-failure"}}, ["docker update --restart=unless-stopped db"]),
        ({"RestartPolicy": {"Name": ""}}, ["docker update --restart=unless-stopped db"]),
        ({"AutoRemove": True}, [None]),
    ],
)
def test_standalone_containers_need_restart_policy(host_config: dict[str, Any], remedies: list[str | None]) -> None:
    effects = reboot_effects(
        with_engine(2, container("db"), container("old", "exited")), FakeDockerManager(host_config)
    )
    assert [
        effect.remedy_plan_factory and effect.remedy_plan_factory().steps[0].command_text for effect in effects
    ] == remedies
    assert all(effect.harm is Harm.OUTAGE for effect in effects)


def test_reboot_loses_anonymous_volumes_of_rm_container() -> None:
    state = with_engine(2, container("wiki", auto_remove=True, anonymous_volumes=("/pages",)))
    assert worst_effect(state).harm is Harm.DATA_LOSS
    assert NODE2 in DOCKER.critical_node_sets(state, 1)


@pytest.mark.parametrize("daemon", ["alertmanager-node2", "alertmanager.node2"])
def test_container_with_a_name_of_cephadm_allows_the_reboot(daemon: str) -> None:
    name = f"{CEPHADM}-{daemon}"
    state = with_engine(2, container(name, auto_remove=True, anonymous_volumes=("/alertmanager",)))
    assert worst_effect(state).harm is Harm.DEGRADED
    assert NODE2 not in DOCKER.critical_node_sets(state, 1)


def test_custom_container_of_cephadm_loses_its_data() -> None:
    wiki = container(f"{CEPHADM}-container-wiki-node2", auto_remove=True, anonymous_volumes=("/pages",))
    assert worst_effect(with_engine(2, wiki)).harm is Harm.DATA_LOSS


@pytest.mark.parametrize(
    ("name", "instance", "starts"),
    [
        ("smb-office-node2-qwerty-winbindd", "smb.office.node2.qwerty", True),
        ("smb-office-node2-qwerty-winbindd", "smb.office.node2.asdfgh", False),
        ("iscsi.vms.node2.qwerty-tcmu", "iscsi.vms.node2.qwerty", True),
        ("mon-node2-b", "mon.node2", False),
    ],
)
def test_sidecar_of_cephadm_starts_with_its_daemon(name: str, instance: str, starts: bool) -> None:
    engine = Mock(node="node2", standalone_containers=[container(f"{CEPHADM}-{name}")])
    node = Mock(run=Mock(return_value=Result(0, f"{CEPHADM}@{instance}.service")))
    assert any(check_cephadm_units(engine, Mock(nodes={"node2": node}), Job("test"))) is not starts


def test_manager_with_autolock_comes_back_locked() -> None:
    (effect,) = reboot_effects(with_engine(2, autolock=True))
    assert (effect.harm, effect.title) == (Harm.OUTAGE, "Swarm manager node2 would be locked after the reboot")
    assert effect.remedy_plan_factory().steps[0].command_text == "docker swarm update --autolock=false"
    assert reboot_effects(with_engine(3, autolock=True)) == []


def not_recovered_names(before: DockerState | None, state: DockerState) -> list[str]:
    return list(DOCKER.pending_recovery(before, state, None, CLUSTER, "node2", Job("wait", unlisted=True)))


def test_maintenance_waits_for_what_ran_before() -> None:
    before = healthy(service("web", task(1, 2)))
    stopped = healthy(service("web", task(1, 2, "shutdown"), desired_tasks=1))
    assert not_recovered_names(before, stopped) == not_recovered_names(None, stopped) == ["service web (0 of 1 tasks)"]
    assert not_recovered_names(before, healthy(service("web", task(1, 3)))) == []
    assert not_recovered_names(stopped, stopped) == []
    assert not_recovered_names(with_engine(2, container("db")), with_engine(2, container("db", "restarting"))) == [
        "container db"
    ]
    assert not_recovered_names(healthy(), with_engine(2, local_node_state="locked")) == ["the swarm's unlock key"]
    assert not_recovered_names(healthy(), with_engine(2, error="It hangs.")) == ["Docker"]


def test_maintenance_stops_if_workload_cannot_return_by_itself() -> None:
    with pytest.raises(PlanOutdated, match="Container db on node2"):
        not_recovered_names(with_engine(2, container("db")), with_engine(2, container("db", "exited")))
    stopped = healthy(service("web", task(1, 2, "shutdown"), restart_condition="none"))
    with pytest.raises(PlanOutdated, match="A task of web"):
        not_recovered_names(healthy(service("web", task(1, 2), restart_condition="none")), stopped)


def test_maintenance_does_not_wait_for_tasks_blocked_by_its_own_drain() -> None:
    before = healthy(service("tied", task(1, 2), constraint="node.hostname==node2"))
    waiting = service("tied", task(1, 0, "pending"), constraint="node.hostname==node2")
    agent = service("agent", *(task(0, n) for n in (1, 3, 4)), mode="global")
    after = replace(healthy(), services=(agent, waiting))
    assert not_recovered_names(before, with_member(2, after, availability="drain")) == []
    assert not_recovered_names(before, after) == ["service agent (3 of 4 tasks)", "service tied (0 of 1 tasks)"]


@pytest.mark.parametrize(
    ("update_state", "outdated_on", "expected"),
    [
        ("paused", 2, [(Harm.OUTAGE, False)]),
        ("updating", 2, [(Harm.DEGRADED, True)]),
        ("paused", 1, [(Harm.OUTAGE, False)]),  # node2 is a manager
        ("completed", 2, []),
    ],
)
def test_tasks_that_a_failed_update_has_spared_must_keep_running(update_state, outdated_on, expected) -> None:
    web = service("web", task(1, outdated_on, spec_hash=7), task(2, 3))
    state = healthy(replace(web, update_status=UpdateStatus(update_state)))
    assert [(effect.harm, effect.temporary) for effect in reboot_effects(state)] == expected


@pytest.mark.parametrize(
    ("options", "harm"),
    [({}, Harm.DEGRADED), ({"publish": "8081:80"}, Harm.OUTAGE), ({"desired_tasks": 3}, Harm.OUTAGE)],
)
def test_last_task_of_a_global_service_is_needed_unless_it_is_an_agent(options: dict[str, Any], harm: Harm) -> None:
    assert worst_effect(healthy(service("web", task(0, 2), mode="global", **options))).harm is harm


@pytest.mark.parametrize("is_enabled", [True, False])
@pytest.mark.parametrize("settings", [{"log_driver": "loki"}, {"mount": "type=volume,target=/a,volume-driver=loki"}])
def test_replacement_task_needs_its_plugins(settings: dict[str, str], is_enabled: bool) -> None:
    responses = {"/plugins": [{"Name": "loki:latest", "Enabled": is_enabled}]}
    manager = FakeDockerManager()
    manager.request = lambda path, *_others: json.dumps(responses.get(path, {})).encode()
    texts = [effect.text for effect in reboot_effects(healthy(service("web", task(1, 2), **settings)), manager)]
    assert texts == ([] if is_enabled else ["The other nodes lack plugins that it needs: loki."])
