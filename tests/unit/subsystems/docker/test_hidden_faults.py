"""Faults that Docker does not report: an invalid daemon.json, wrong data behind bind mounts, and stuck updates."""

from dataclasses import replace

import pytest

from nasclustergui.core.events import Severity
from nasclustergui.core.impact import Harm
from nasclustergui.subsystems.docker.bind_mounts import find_bind_mounts, parse_mounts
from nasclustergui.subsystems.docker.boot_mounts import evaluate_boot_mount
from nasclustergui.subsystems.docker.daemon_config import evaluate_daemon_config
from nasclustergui.subsystems.docker.health import problems
from nasclustergui.subsystems.docker.model import BindMount, UpdateStatus
from nasclustergui.subsystems.docker.plans.services import plan_change
from tests.recorded.docker_troubles import NO_NODE, healthy, with_member
from tests.support.docker_states import container, engine, service, task


@pytest.mark.parametrize(
    ("flags", "text", "swarm", "reason"),
    [
        ("", "", "active", ""),
        ("", '{"log-driver": "local", "live-restore": false, "data-root": "/var/lib/docker/"}', "active", ""),
        ("", '{"live-restore": true}', "inactive", ""),
        ("", '{"live-restore": true}', "active", "incompatible with swarm mode"),
        ("--live-restore", "", "active", "incompatible with swarm mode"),
        ("", '{"debug": true,}', "active", "line 1"),
        ("", "[]", "active", "does not contain a JSON object"),
        ("", '{"hosts": ["tcp://127.0.0.1:2375"]}', "active", "also sets hosts"),
        ("--dns=10.0.0.1", '{"dns": []}', "active", "also sets dns"),
        ("", '{"data-root": "/srv/docker"}', "active", "configured for /srv/docker"),
    ],
)
def test_daemon_json(flags: str, text: str, swarm: str, reason: str) -> None:
    output = f"/usr/sbin/dockerd -H fd:// {flags}\n/etc/docker/daemon.json\n\n{text}"
    effects = list(evaluate_daemon_config(engine(2, local_node_state=swarm), output))
    assert [effect.harm >= Harm.UNKNOWN and reason in effect.text for effect in effects] == ([True] if reason else [])


def test_validation_error_from_dockerd_is_reported() -> None:
    (effect,) = evaluate_daemon_config(engine(2), "/usr/bin/dockerd\n/etc/d.json\nno such option: x\n{}")
    assert effect.text == "The daemon rejects /etc/d.json: no such option: x"


ON_NODE = parse_mounts(
    "1 0 8:1 / / rw - ext4 /dev/sda1 rw\n2 1 0:50 / /mnt/my\\040data rw shared:3 - fuse.glusterfs node1:/data rw\n"
)


@pytest.mark.parametrize(
    ("source", "inside", "mount_point", "covered"),
    [
        ("/mnt/my data/db", "fuse.glusterfs node1:/data", "/mnt/my data", False),
        ("/mnt/my data/db", "fuse.glusterfs node2:/data", "/mnt/my data", False),
        ("/mnt/my data", "ext4 /dev/sda1", "/mnt/my data", True),
        ("/mnt/my database", "ext4 /dev/sda1", "/", False),
    ],
)
def test_container_keeps_file_system_that_was_mounted_first(
    source: str, inside: str, mount_point: str, covered: bool
) -> None:
    database = replace(container("db"), binds=((source, "/data"), ("/var/run/docker.sock", "/socket")))
    (bind,) = find_bind_mounts(
        [database], ON_NODE, lambda _container: parse_mounts(f"9 8 0:1 / /data rw - {inside} rw")
    )
    assert (bind.mount_point, bind.sees_directory_under_mount) == (mount_point, covered)


SHARED = BindMount(
    container="web.1",
    service="web",
    source="/mnt/data",
    mount_point="/mnt/data",
    filesystem="fuse.glusterfs",
    device="node2:/data",
)
LOCAL = replace(SHARED, mount_point="/", filesystem="ext4", device="/dev/sda1")


@pytest.mark.parametrize(
    ("first", "second", "reported"),
    [
        (SHARED, SHARED, False),
        (LOCAL, LOCAL, False),
        (SHARED, LOCAL, True),
        (SHARED, replace(SHARED, sees_directory_under_mount=True), True),
        (replace(SHARED, filesystem="nfs4"), LOCAL, False),  # node2 is the server
        (replace(SHARED, filesystem="nfs4", device="filer:/data"), LOCAL, True),
    ],
)
def test_task_on_local_directory_is_reported(first: BindMount, second: BindMount, reported: bool) -> None:
    engines = (engine(1, bind_mounts=(first,)), engine(2, bind_mounts=(second,)), engine(3), engine(4))
    titles = [problem.title for problem in problems(replace(healthy(), engines=engines))]
    assert titles == (["Container web on node2 cannot see its data in /mnt/data"] if reported else [])


@pytest.mark.parametrize(
    ("bind", "line", "docker_after", "reason"),
    [
        (SHARED, "- - -", "", "neither in /etc/fstab"),
        (SHARED, "generated - noauto", "", "neither in /etc/fstab"),
        (SHARED, "generated - _netdev", "", "does not wait"),
        (SHARED, "enabled - -", "", "does not wait"),
        (SHARED, "generated - _netdev,nofail", "remote-fs.target", "does not wait"),
        (SHARED, "generated - _netdev", "remote-fs.target", ""),
        (SHARED, "generated - _netdev", "mnt-data.mount", ""),
        (SHARED, "generated generated noauto,x-systemd.automount", "", ""),
        (SHARED, "generated - x-systemd.before=docker.service", "", ""),
        (replace(SHARED, source="/mnt/data/web"), "generated - _netdev", "", ""),
        (replace(SHARED, source="/mnt/data/web", service=""), "generated - _netdev", "", "does not wait"),
        (replace(SHARED, filesystem="xfs", device="/dev/sdb"), "generated - defaults", "", ""),
    ],
)
def test_boot_order_of_mounts_is_checked(bind: BindMount, line: str, docker_after: str, reason: str) -> None:
    effects = evaluate_boot_mount("node1", [bind], f"mnt-data.mount {line}", docker_after.split())
    assert [effect.harm is Harm.OUTAGE and reason in effect.text for effect in effects] == ([True] if reason else [])


def test_update_with_unschedulable_task_is_stuck() -> None:
    web = service("web", task(1, 0, "pending", error=NO_NODE), task(1, 2))
    (problem,) = problems(healthy(replace(web, desired_task_count=1, update_status=UpdateStatus("updating"))))
    assert (problem.severity, problem.title) == (Severity.WARN, "The update of service web is stuck")


@pytest.mark.parametrize(
    ("nodes", "order", "stuck"), [(4, "start-first", True), (3, "start-first", False), (4, "stop-first", False)]
)
def test_plan_warns_if_no_new_task_fits(nodes: int, order: str, stuck: bool) -> None:
    tasks = [task(number, number) for number in range(1, nodes + 1)]
    web = service("web", *tasks, replicas_max_per_node=1, update_order=order)
    plan = plan_change(healthy(web), "web", web.spec.with_setting("image", "web:2"), "lab")
    assert any("will get stuck" in consequence.title for consequence in plan.consequences) is stuck


def test_global_service_without_an_eligible_node_is_not_healthy() -> None:
    (problem,) = problems(healthy(service("gpu", mode="global", constraint="node.hostname==node9")))
    assert (problem.severity, problem.title) == (Severity.WARN, "Global service gpu is not running on any node")
    assert "node1 does not satisfy “node.hostname==node9”." in problem.text
    assert not problem.caused_by_nodes


def test_global_service_whose_only_node_is_drained_names_that_node() -> None:
    state = healthy(service("gpu", mode="global", constraint="node.hostname==node4"))
    problem = problems(with_member(4, state, availability="drain"))[0]
    assert (problem.text, problem.caused_by_nodes) == ("node4 is drained.", ("node4",))


@pytest.mark.parametrize(("age", "severity"), [(1, Severity.BUSY), (600, Severity.WARN)])
def test_new_global_service_has_time_to_get_its_tasks(age: int, severity: Severity) -> None:
    new_service = replace(service("gpu", mode="global"), updated_at=healthy().swarm_read_at - age)
    assert [problem.severity for problem in problems(healthy(new_service))] == [severity]


def test_service_scaled_to_zero_is_no_problem() -> None:
    assert not problems(healthy(service("web")))
