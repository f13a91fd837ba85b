"""Swarm faults through the window: they are reported promptly, unknowns are shown as unknown, and recovery works."""

import json
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

import pytest

from nasclustergui.core.settings import Settings
from nasclustergui.subsystems.docker.dialogs.forms import JoinSwarmDialog
from tests.lab.cluster import Lab
from tests.lab.swarm_app import SERVICES, SwarmApp

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "peer": False, "docker": 3, "swarm": True}


@pytest.fixture(scope="module")
def app(cluster: Lab) -> Iterator[SwarmApp]:
    """One window for all tests; each test continues from the previous one."""
    cluster.exec(1, "docker", "service", "create", "--detach", "--name=web", "--replicas=3", "web:1")
    with SwarmApp.on(cluster) as window:
        window.wait(lambda: len(window.nodes_of("web")) == 3, "the service")
        yield window


def has_problem(app: SwarmApp, key: str) -> bool:
    return any(problem.key == key for problem in app.controller.problems)


def test_powered_off_node_is_reported_and_its_tasks_move(app: SwarmApp, cluster: Lab, output: Path) -> None:
    cluster.poweroff(3)
    rows = app.docker.body.tree.tree_model
    app.wait(lambda: rows.row(rows.find("web")).cells[1].state == "unknown", "its task to be not known")  # type: ignore[union-attr]
    assert app.member("node3").ready, "the Swarm misses it later"
    readings: set[float] = set()
    app.wait(lambda: readings.add(app.state.read_at) or not app.member("node3").ready, "node3 to be down")
    (node,) = json.loads(cluster.exec(1, "docker", "node", "inspect", "node3").stdout)
    missed = datetime.fromisoformat(node["UpdatedAt"]).timestamp()  # the swarm itself takes 10 to 17 s
    assert sum(at > missed for at in readings) <= 2, "one may have been under way, the next one shows it"
    assert max(readings) - missed < 2 * Settings().poll_seconds
    app.wait(
        lambda: sorted(set(app.nodes_of("web"))) == ["node1", "node2"] and len(app.nodes_of("web")) == 3, "the move"
    )
    assert not app.dialogs()
    app.shot(output, "docker-lab-node-off")
    cluster.poweron(3)
    app.wait(lambda: app.member("node3").ready and app.state.reachable_manager_count == 3, "node3 to be back")


def test_hung_daemon_does_not_block_readings(app: SwarmApp, cluster: Lab) -> None:
    daemon = ("systemctl", "kill", "--kill-who=main", "docker")
    cluster.exec(2, *daemon, "--signal=STOP")
    try:
        app.wait(lambda: app.state.engine("node2").error, "the daemon to be told")  # type: ignore[union-attr]
        read = app.state.read_at
        app.wait(lambda: app.state.read_at > read, "the next reading", 20)
        assert app.state.queried_manager
    finally:
        cluster.exec(2, *daemon, "--signal=CONT")
    app.wait(
        lambda: not app.state.engine("node2").error and app.state.reachable_manager_count == 3, "it to answer again"
    )  # type: ignore[union-attr]


def test_leader_fails_over_and_last_manager_forces_new_cluster(app: SwarmApp, cluster: Lab, output: Path) -> None:
    leader = app.state.leader
    assert leader is not None
    first = int(leader.name[-1])
    cluster.poweroff(first)
    app.wait(lambda: app.state.leader not in (None, leader) and app.state.has_quorum, "another leader")
    assert not app.dialogs()

    second, last = (n for n in (1, 2, 3) if n != first)
    cluster.poweroff(second)
    app.wait(lambda: not app.state.has_quorum and has_problem(app, "docker/swarm"), "the lost majority")
    app.shot(output, "docker-lab-quorum")
    assert app.docker.banner.isVisible()
    app.click(app.docker.banner._action_button)
    plan = app.plan()
    app.shot(output, "docker-lab-force-new-cluster", plan)
    app.finish(app.agree(plan))
    app.wait(lambda: app.state.has_quorum and app.state.manager_count == 1, "a Swarm of one manager")
    app.wait(lambda: app.nodes_of("web") == [f"node{last}"] * 3, "all tasks there")

    cluster.poweron(first)
    cluster.poweron(second)
    app.wait(lambda: all(engine.is_usable for engine in app.state.engines), "all daemons")
    dialog = app.form(action="docker.join")
    assert isinstance(dialog, JoinSwarmDialog)
    for node in dialog.nodes.values():  # they still form the old swarm
        assert not node.isChecked()
        app.click(node)
    app.finish(app.agree(app.fill(dialog, manager=True)))
    app.wait(lambda: app.state.reachable_manager_count == app.state.manager_count == 3, "three managers")
    app.press(SERVICES, "web", "spread")
    app.finish(app.agree(app.plan()))
