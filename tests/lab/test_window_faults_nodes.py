"""Nodes that lose power or network, or hang, in the real window: the fault is reported, marked stale, and clears."""

import json
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.cluster.overview.totals import overview_tiles
from tests.lab.cluster import Lab
from tests.lab.monitored_app import MonitoredApp, make_volumes
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until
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


@pytest.fixture
def program(cluster: Lab) -> Iterator[WindowProcess]:
    """A second window, which the tests close during the fault."""
    with on_hub(cluster.name), WindowProcess(cluster.profile_path) as process:
        process.wait_open()
        yield process


def test_node_without_power(program: WindowProcess, app: MonitoredApp, cluster: Lab, output: Path) -> None:
    app.run_in_background(lambda: cluster.poweroff(4))
    app.wait_for_alert("node4 is not responding")
    app.wait_for_alert("Volume dist: clients cannot access some of the files")
    app.wait_for_alert("Volume disp: 3 of 4 fragments online")
    app.wait(lambda: app.controller.verdict.label == "Critical", "the verdict")
    text = app.verdict_text()
    assert "Volume dist: clients cannot access some of the files" in text  # the most severe problem comes first
    assert "Bring node4 back online, or start glusterd there" in text
    # the first error may instead be a connection lost in mid-reply
    off = "Check the node's power and network connection, then its SSH server."
    app.wait(lambda: off in app.alert("node4 is not responding"), "what is to be done")
    node = app.alert("node4 is not responding")
    assert "Without this node, some files of dist are inaccessible." in node
    assert "Do not reboot other nodes until node4 is back online." in node
    assert "Last seen " in node
    assert "Partly stale" in app.status_text()
    assert "node4 is not responding" in app.status_text()
    app.assert_node_is_stale("node4")
    down = app.row(app.workspace.services["gluster"].tree, "dist/node4:/bricks/d2/dist")
    assert down.cells[2].text == "Offline"
    app.screenshot_pages(output, "power")
    assert app.run_in_background(program.close) < MAX_EXIT_SECONDS
    app.run_in_background(lambda: cluster.poweron(4))
    app.wait_healthy()
    app.assert_honest()


def read_status(cluster: Lab) -> dict[str, Any]:
    """Return the output of `status --json`, plus the seconds that it took."""
    begun = time.monotonic()
    words = ("-m", "nasclustergui", "--cluster", str(cluster.profile_path), "status", "--json")
    result: dict[str, Any] = json.loads(cluster.hub(sys.executable, *words, timeout=120).stdout)
    return result | {"took": time.monotonic() - begun}


def test_status_with_a_node_off_reports_what_the_others_know(cluster: Lab) -> None:
    whole = read_status(cluster)
    cluster.poweroff(4)
    try:
        gone = "Disconnected"
        assert wait_until(lambda: gone in cluster.exec(1, "gluster", "pool", "list").stdout, 60, pause=0.5)
        result = read_status(cluster)
    finally:
        cluster.poweron(4)
        cluster.wait_healthy()
    print(f"status took {whole['took']:.1f} s with all nodes on, {result['took']:.1f} s with one off")
    volumes = {volume["name"]: volume for volume in result["volumes"]}
    assert (result["verdict"], result["errors"]) == ("Act now", {})
    assert [brick["online"] for brick in volumes["rep"]["bricks"]] == [True] * 3
    assert [brick["online"] for brick in volumes["dist"]["bricks"]] == [True, False]
    assert volumes["rep"]["size"]
    assert volumes["dist"]["known_size"]
    assert volumes["dist"]["missing"] == ["node4:/bricks/d2/dist"]
    assert [node["name"] for node in result["nodes"] if not node["online"]] == ["node4"]


def test_node_without_network(program: WindowProcess, app: MonitoredApp, cluster: Lab, output: Path) -> None:
    app.run_in_background(lambda: cluster.unplug(2))
    app.wait_for_alert("node2 is not responding")
    # GlusterFS has not noticed the loss yet and blocks for two minutes
    app.wait_for_alert("GlusterFS is waiting for node2")
    assert "node2 is not responding" in app.verdict_text()
    blocked = app.alert("GlusterFS is waiting for node2")
    assert "GlusterFS commands are blocked because node2 cannot be reached." in blocked
    assert "Bring the node back online." in blocked
    assert "Brick status as of" in blocked
    assert "GlusterFS is waiting for node2" in app.banner_text()
    assert "Values below are from" in app.banner_text()
    assert "brick status as of" in app.status_text()
    assert app.row(app.workspace.services["gluster"].tree, "rep").cells[2].text.startswith("Last seen ")
    app.wait_volume("rep", lambda v: [b.online for b in v.bricks] == [True, None, True], "node2's brick is not known")
    app.assert_node_is_stale("node2")
    app.screenshot_pages(output, "network")
    assert app.run_in_background(program.close) < MAX_EXIT_SECONDS
    app.run_in_background(lambda: cluster.plug(2))
    app.wait_healthy()
    app.assert_honest()


def test_hanging_node(program: WindowProcess, app: MonitoredApp, cluster: Lab, output: Path) -> None:
    app.run_in_background(lambda: cluster.freeze(3))
    app.wait_for_alert("node3 is hung")  # the node accepts the next connection but never replies
    app.wait_for_alert("GlusterFS is waiting for node3")
    assert app.controller.verdict.title == "node3 is hung"
    node = app.alert("node3 is hung")
    assert "Check the node's console." in node
    assert "Start etcd on node3" not in app.verdict_text()
    assert "Do not reboot other nodes until node3 is back online." in node
    assert "Last seen " in node
    app.assert_node_is_stale("node3")
    app.screenshot_pages(output, "hang")
    assert app.run_in_background(program.close) < MAX_EXIT_SECONDS
    app.run_in_background(lambda: cluster.thaw(3))
    app.wait_healthy()
    app.assert_honest()


def test_all_nodes_hang(app: MonitoredApp, cluster: Lab, output: Path) -> None:
    def tiles() -> set[str]:
        return {tile.display_state for tile in overview_tiles(app.controller.state)}

    app.page("overview")
    app.run_in_background(lambda: [cluster.freeze(n) for n in cluster.spec.numbers])
    try:
        app.wait_for_alert("No node is responding")
        result = time.monotonic()
        app.wait(lambda: "ok" not in tiles(), "no tile to be green")
        print(f"tiles were green for {time.monotonic() - result:.1f} s beside the headline")
        assert "Partly stale" not in app.status_text()
        assert app.row(app.workspace.services["gluster"].tree, "rep").cells[2].text.startswith("Last seen ")
        app.shot(output, "fault-all-hang-overview")
    finally:
        app.run_in_background(lambda: [cluster.thaw(n) for n in cluster.spec.numbers])
    app.wait_healthy()
    app.assert_honest()


def test_ssh_hangs_on_all_nodes_while_etcd_responds(app: MonitoredApp, cluster: Lab, output: Path) -> None:
    def signal(name: str) -> None:
        app.run_in_background(lambda: [cluster.sh(n, f"kill -{name} $(pidof sshd)") for n in cluster.spec.numbers])

    app.page("overview")
    signal("STOP")
    try:
        app.wait_for_alert("No node is reachable over SSH")
        app.wait_for_alert("The SSH server on node1 is not responding")
        assert "a service is responding on node1, node2, node3" in app.verdict_text()
        assert "reset" not in app.verdict_text()
        app.shot(output, "fault-all-ssh-overview")
        assert "It is unknown whether files are accessible." in app.alert("The SSH server on node1 is not responding")
    finally:
        signal("CONT")
    app.wait_healthy()
    app.assert_honest()
