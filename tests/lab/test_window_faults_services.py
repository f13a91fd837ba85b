"""The real GUI reports a glusterd or etcd that hangs, stops or loses quorum, and never shows "no volumes"."""

import re
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pytest

from nasclustergui.subsystems.gluster.model import VolumeStatus
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.lab.cluster import Lab
from tests.lab.monitored_app import VOLUMES, MonitoredApp, make_volumes, restore_services
from tests.lab.netns import on_hub
from tests.lab.shared_window import Lend
from tests.lab.window_process import MAX_EXIT_SECONDS, WindowProcess

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=4, disks=3, disk_mb=400)


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    make_volumes(cluster)
    return cluster


@pytest.fixture
def app(cluster: Lab, lend: Lend) -> Iterator[MonitoredApp]:
    with lend(lambda: MonitoredApp.on(cluster)) as window:
        yield window
    restore_services(cluster)


@pytest.fixture
def program(cluster: Lab) -> Iterator[WindowProcess]:
    """A second application window, to be closed during the fault."""
    with on_hub(cluster.name), WindowProcess(cluster.profile_path) as process:
        process.wait_open()
        yield process


def signal_glusterd(app: MonitoredApp, cluster: Lab, n: int, signal: str) -> None:
    app.run_in_background(lambda: cluster.sh(n, f"kill -{signal} $(pidof glusterd)"))


def glusterd(app: MonitoredApp, cluster: Lab, verb: str, *nodes: int) -> None:
    """Start or stop glusterd on these nodes, one after another."""
    for n in nodes:
        app.run_in_background(partial(cluster.exec, n, "systemctl", verb, "glusterd"))


def queried_node(app: MonitoredApp) -> int:
    """Return the node that was queried last."""
    gluster = app.controller.state.state_of(GLUSTER)
    assert gluster is not None
    return int(gluster.queried_node.removeprefix("node"))


def names(app: MonitoredApp) -> tuple[str, ...]:
    gluster = app.controller.state.state_of(GLUSTER)
    assert gluster is not None
    return tuple(sorted(volume.name for volume in gluster.volumes))


def test_hung_glusterd_is_reported(program: WindowProcess, app: MonitoredApp, cluster: Lab, output: Path) -> None:
    """First the queried glusterd hangs and reports "no volumes"; then another one hangs and blocks the pool."""
    asked = queried_node(app)
    signal_glusterd(app, cluster, asked, "STOP")
    app.wait_for_alert(f"GlusterFS is waiting for node{asked}")
    assert names(app) == VOLUMES
    assert queried_node(app) != asked
    text = app.alert(f"GlusterFS is waiting for node{asked}")
    assert f"glusterd on node{asked} is not responding, which blocks GlusterFS commands." in text
    assert "systemctl restart glusterd" in text
    assert "Brick status as of" in text
    assert app.row(app.workspace.services["gluster"].tree, "dist").cells[2].text.startswith("Last seen ")
    assert app.node_row(f"node{asked}").cells[3].text == "glusterd hung"
    app.screenshot_pages(output, "glusterd-hung")
    assert app.run_in_background(program.close) < MAX_EXIT_SECONDS
    signal_glusterd(app, cluster, asked, "CONT")
    app.wait_healthy()
    other = next(n for n in (3, 2) if n != queried_node(app))
    signal_glusterd(app, cluster, other, "STOP")
    app.wait_for_alert(f"GlusterFS is waiting for node{other}")
    assert names(app) == VOLUMES
    assert f"glusterd on node{other} is not responding" in app.banner_text()
    signal_glusterd(app, cluster, other, "CONT")
    app.wait_healthy()
    app.assert_honest()


def test_alert_button_restarts_hung_glusterd(app: MonitoredApp, cluster: Lab, output: Path) -> None:
    hung = next(n for n in (3, 2) if n != queried_node(app))
    signal_glusterd(app, cluster, hung, "STOP")
    title = f"GlusterFS is waiting for node{hung}"
    app.wait_for_alert(title)
    assert title in [event.title for event in app.controller.events]
    app.alert(title)
    assert app.workspace.alerts.action_button.text() == "Restart glusterd…"
    app.click(app.workspace.alerts.action_button)
    plan = app.plan()
    assert [str(step.command) for step in plan.plan.steps][-1] == "systemctl restart glusterd"
    app.shot(output, "fault-glusterd-restart", plan)
    app.finish(app.agree(plan), 240)
    app.wait_healthy()


def test_stopped_glusterd_is_reported(app: MonitoredApp, cluster: Lab, output: Path) -> None:
    """Stop it on one node, where Debian's unit stops the bricks too, and then on all nodes."""
    glusterd(app, cluster, "stop", 1)
    app.wait_for_alert("Volume dist: clients cannot access some of the files")
    app.wait_for_alert("Peer node1 is disconnected")
    advice = "Start glusterd on node1 (systemctl enable --now glusterd)"
    app.wait(lambda: advice in app.verdict_text(), "the advice for a node that is running")
    assert "Start glusterd on node1" in app.alert("Peer node1 is disconnected")
    app.screenshot_pages(output, "glusterd-stopped")
    glusterd(app, cluster, "stop", 2, 3, 4)
    app.wait_for_alert("GlusterFS status is unavailable")
    assert names(app) == VOLUMES
    text = app.alert("GlusterFS status is unavailable")
    assert "GlusterFS cannot be queried on any node" in text
    assert "node1, node2, node3, node4: glusterd is not running" in text
    assert "systemctl enable --now glusterd" in text
    assert "The values shown are from" in text
    assert "Cannot read the volumes" in app.banner_text()
    assert "Stale since" in app.status_text()
    assert not app.workspace.services["gluster"].create_button.isEnabled()
    app.screenshot_pages(output, "glusterd-nowhere")
    glusterd(app, cluster, "start", 1, 2, 3, 4)
    app.wait_healthy()
    app.assert_honest()


def test_etcd_without_leader_and_without_quorum(
    program: WindowProcess, app: MonitoredApp, cluster: Lab, output: Path
) -> None:
    leader = app.controller.state.leader
    n = int(leader.removeprefix("node"))
    app.run_in_background(lambda: cluster.sh(n, "systemctl kill -s KILL etcd; systemctl stop etcd"))
    app.wait_for_alert("2 of 3 etcd members online")
    assert "One more failure would block all writes to etcd." in app.verdict_text()
    assert f"Start etcd on {leader}" in app.verdict_text()
    app.wait(lambda: app.controller.state.leader not in ("", leader), "a new leader")
    app.screenshot_pages(output, "etcd-leader")
    second = n % 3 + 1
    app.run_in_background(lambda: cluster.exec(second, "systemctl", "stop", "etcd"))
    app.wait_for_alert("etcd has no leader")
    text = app.verdict_text()
    assert (
        "The configuration cannot be changed and heartbeats are unavailable. GlusterFS does not depend on etcd." in text
    )
    assert f"Start etcd on {leader}" in text
    assert f"Start etcd on node{second}" in text
    assert app.controller.state.leader == ""
    app.screenshot_pages(output, "etcd-quorum")
    last = ({1, 2, 3} - {n, second}).pop()
    app.run_in_background(lambda: cluster.exec(last, "systemctl", "stop", "etcd"))
    app.wait_for_alert("etcd status is unavailable")
    assert "No etcd endpoint is reachable." in app.verdict_text()
    assert "Last read at" in app.alert("etcd has no leader")
    assert "No etcd endpoint is reachable." in app.alert("etcd status is unavailable")
    assert "etcd is stopped on" in app.alert("etcd status is unavailable")
    assert "etcd as of " in app.status_text()
    app.screenshot_pages(output, "etcd-gone")
    assert app.run_in_background(program.close) < MAX_EXIT_SECONDS
    app.run_in_background(lambda: restore_services(cluster))
    app.wait_healthy()
    app.assert_honest()


def test_server_quorum_lost(app: MonitoredApp, cluster: Lab, output: Path) -> None:
    """glusterd stops the volume's bricks and refuses to start them."""
    cluster.exec(1, "gluster", "--mode=script", "volume", "set", "dist", "cluster.server-quorum-type", "server")
    glusterd(app, cluster, "stop", 2, 3)
    app.wait_for_alert("Volume dist: server quorum lost, clients have no access")
    text = app.alert("server quorum lost")
    assert "2 of 4 peers are connected, but 3 are required" in text
    # The advice for a node is more exact once its glusterd has been queried.
    advised = re.findall(r"(?:Start glusterd on|Bring) (node\d(?:, node\d)*)", text)
    assert set(", ".join(advised).split(", ")) == {"node2", "node3"}
    volume = app.wait_volume("dist", lambda v: not any(b.online for b in v.bricks), "both bricks are down")
    assert volume.status is VolumeStatus.STARTED
    app.screenshot_pages(output, "server-quorum")
    glusterd(app, cluster, "start", 2, 3)
    app.wait_healthy()
    cluster.exec(1, "gluster", "--mode=script", "volume", "reset", "dist", "cluster.server-quorum-type")
    app.assert_honest()
