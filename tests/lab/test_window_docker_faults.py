"""A Swarm with faults, through the window: told in time, honest about what can't be known, and the way out."""

from __future__ import annotations

import json
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

import pytest

from nasclustergui.core.settings import Settings
from nasclustergui.subsystems.docker.dialogs.small import JoinDialog
from tests.lab.cluster import Lab
from tests.lab.swarm import SERVICES, SwarmApp

pytestmark = pytest.mark.lab
LAB = {"nodes": 3, "disks": 1, "etcd": False, "peer": False, "docker": 3, "swarm": True}


@pytest.fixture(scope="module")
def app(cluster: Lab) -> Iterator[SwarmApp]:
    """One window for all tests: each goes on where the one before ended."""
    cluster.exec(1, "docker", "service", "create", "--detach", "--name=web", "--replicas=3", "web:1")
    with SwarmApp.on(cluster) as window:
        window.wait(lambda: len(window.nodes_of("web")) == 3, "the service")
        yield window


def told(app: SwarmApp, key: str) -> bool:
    return any(problem.key == key for problem in app.controller.found)


def test_a_node_without_power_is_shown_and_its_tasks_move(app: SwarmApp, cluster: Lab, output: Path) -> None:
    cluster.poweroff(3)
    rows = app.docker.body.tree.rows
    app.wait(lambda: rows.row(rows.find("web")).cells[1].state == "unknown", "its task to be not known")  # type: ignore[union-attr]
    assert app.member("node3").ready, "the Swarm misses it later"
    readings: set[float] = set()
    app.wait(lambda: readings.add(app.state.read_at) or not app.member("node3").ready, "node3 to be down")
    (node,) = json.loads(cluster.exec(1, "docker", "node", "inspect", "node3").stdout)
    missed = datetime.fromisoformat(node["UpdatedAt"]).timestamp()  # the Swarm itself takes 10 to 17 s
    assert sum(at > missed for at in readings) <= 2, "one may have been under way, the next one shows it"
    assert max(readings) - missed < 2 * Settings().poll_seconds
    app.wait(
        lambda: sorted(set(app.nodes_of("web"))) == ["node1", "node2"] and len(app.nodes_of("web")) == 3, "the move"
    )
    assert not app.dialogs()
    app.shot(output, "docker-lab-node-off")
    cluster.poweron(3)
    app.wait(lambda: app.member("node3").ready and app.state.heard == 3, "node3 to be back")


def test_a_daemon_that_hangs_holds_nobody(app: SwarmApp, cluster: Lab) -> None:
    daemon = ("systemctl", "kill", "--kill-who=main", "docker")
    cluster.exec(2, *daemon, "--signal=STOP")
    try:
        app.wait(lambda: app.state.engine("node2").error, "the daemon to be told")  # type: ignore[union-attr]
        read = app.state.read_at
        app.wait(lambda: app.state.read_at > read, "the next reading", 20)
        assert app.state.asked
    finally:
        cluster.exec(2, *daemon, "--signal=CONT")
    app.wait(lambda: not app.state.engine("node2").error and app.state.heard == 3, "it to answer again")  # type: ignore[union-attr]


def test_another_manager_leads_and_the_last_one_is_rescued(app: SwarmApp, cluster: Lab, output: Path) -> None:
    leader = app.state.leader
    assert leader is not None
    first = int(leader.name[-1])
    cluster.poweroff(first)
    app.wait(lambda: app.state.leader not in (None, leader) and app.state.quorum, "another leader")
    assert not app.dialogs()

    second, last = (n for n in (1, 2, 3) if n != first)
    cluster.poweroff(second)
    app.wait(lambda: not app.state.quorum and told(app, "docker/swarm"), "the lost majority")
    app.shot(output, "docker-lab-quorum")
    assert app.docker.banner.isVisible()
    app.click(app.docker.banner._act)
    app.finish(app.agree(app.plan()))
    app.wait(lambda: app.state.quorum and app.state.managers == 1, "a Swarm of one manager")
    app.wait(lambda: app.nodes_of("web") == [f"node{last}"] * 3, "all tasks there")

    cluster.poweron(first)
    cluster.poweron(second)
    app.wait(lambda: all(engine.usable for engine in app.state.engines), "all daemons")
    dialog = app.form(action="docker.join")
    assert isinstance(dialog, JoinDialog)
    for node in dialog.nodes.values():  # they still are the old Swarm
        assert not node.isChecked()
        app.click(node)
    app.finish(app.agree(app.fill(dialog, manager=True)))
    app.wait(lambda: app.state.heard == app.state.managers == 3, "three managers")
    app.press(SERVICES, "web", "spread")
    app.finish(app.agree(app.plan()))
