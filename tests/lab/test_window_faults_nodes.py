"""Nodes that lose power, network or breath, through the real window: told, marked as old, over by itself."""

import json
import sys
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.cluster.overview.page import figures
from tests.lab.cluster import Lab
from tests.lab.kept import Lend
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until
from tests.lab.watched import Watched, make_volumes
from tests.lab.window_process import GONE_WITHIN, WindowProcess

pytestmark = pytest.mark.lab
LAB = dict(nodes=4, disks=3, disk_mb=400)


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    make_volumes(cluster)
    return cluster


@pytest.fixture
def app(cluster: Lab, lend: Lend) -> Iterator[Watched]:
    with lend(lambda: Watched.on(cluster)) as window:
        yield window


@pytest.fixture
def program(cluster: Lab) -> Iterator[WindowProcess]:
    """A second window, to be closed in the middle of the fault."""
    with on_hub(cluster.name), WindowProcess(cluster.profile_path) as process:
        process.wait_open()
        yield process


def test_a_node_without_power(program: WindowProcess, app: Watched, cluster: Lab, output: Path) -> None:
    app.meanwhile(lambda: cluster.poweroff(4))
    app.wait_told("node4 does not answer")
    app.wait_told("Volume dist: clients lose access to part of the files")
    app.wait_told("Volume disp: 3 of 4 fragments left")
    app.wait(lambda: app.controller.verdict.word == "Act now", "the verdict")
    said = app.verdict_says()
    assert "Volume dist: clients lose access to part of the files" in said  # the worst first
    assert "Bring node4 back, or start glusterd there" in said
    off = "Check its power and its network, then its SSH server."  # it may have been cut off in the middle of an answer
    app.wait(lambda: off in app.alert("node4 does not answer"), "what is to be done")
    node = app.alert("node4 does not answer")
    assert "Part of the files of dist cannot be reached without it." in node
    assert "Do not restart other nodes until node4 is back." in node
    assert "Last seen " in node
    assert "Partly live" in app.status_says()
    assert "node4 does not answer" in app.status_says()
    app.assert_node_is_stale("node4")
    down = app.row(app.space.services["gluster"].tree, "dist/node4:/bricks/d2/dist")
    assert down.cells[2].text == "Down"
    app.shoot(output, "power")
    assert app.meanwhile(program.close) < GONE_WITHIN
    app.meanwhile(lambda: cluster.poweron(4))
    app.wait_well()
    app.assert_honest()


def status(cluster: Lab) -> dict[str, Any]:
    """What the command line tells of the cluster, with the seconds that it took."""
    begun = time.monotonic()
    words = ("-m", "nasclustergui", "--cluster", str(cluster.profile_path), "status", "--json")
    told: dict[str, Any] = json.loads(cluster.hub(sys.executable, *words, timeout=120).stdout)
    return told | {"took": time.monotonic() - begun}


def test_status_with_a_node_off_tells_what_the_others_know(cluster: Lab) -> None:
    whole = status(cluster)
    cluster.poweroff(4)
    try:
        gone = "Disconnected"
        assert wait_until(lambda: gone in cluster.exec(1, "gluster", "pool", "list").stdout, 60, pause=0.5)
        told = status(cluster)
    finally:
        cluster.poweron(4)
        cluster.wait_healthy()
    print(f"status took {whole['took']:.1f} s with all nodes on, {told['took']:.1f} s with one off")
    volumes = {volume["name"]: volume for volume in told["volumes"]}
    assert (told["verdict"], told["errors"]) == ("Act now", {})
    assert [brick["online"] for brick in volumes["rep"]["bricks"]] == [True] * 3
    assert [brick["online"] for brick in volumes["dist"]["bricks"]] == [True, False]
    assert volumes["rep"]["size"]
    assert volumes["dist"]["known_size"]
    assert volumes["dist"]["missing"] == ["node4:/bricks/d2/dist"]
    assert [node["name"] for node in told["nodes"] if not node["online"]] == ["node4"]


def test_a_node_without_network(program: WindowProcess, app: Watched, cluster: Lab, output: Path) -> None:
    app.meanwhile(lambda: cluster.unplug(2))
    app.wait_told("node2 does not answer")
    app.wait_told("GlusterFS waits for node2")  # which still thinks that it is there, and hangs for two minutes
    assert "node2 does not answer" in app.verdict_says()
    blocked = app.alert("GlusterFS waits for node2")
    assert "node2 cannot be reached, and all of gluster waits." in blocked
    assert "Bring the node back." in blocked
    assert "Brick states are from" in blocked
    assert "GlusterFS waits for node2" in app.banner_says()
    assert "Values below are from" in app.banner_says()
    assert "states of bricks read" in app.status_says()
    assert app.row(app.space.services["gluster"].tree, "rep").cells[2].text.startswith("Seen ")
    app.wait_volume("rep", lambda v: [b.online for b in v.bricks] == [True, None, True], "node2's brick is not known")
    app.assert_node_is_stale("node2")
    app.shoot(output, "network")
    assert app.meanwhile(program.close) < GONE_WITHIN
    app.meanwhile(lambda: cluster.plug(2))
    app.wait_well()
    app.assert_honest()


def test_a_node_that_hangs(program: WindowProcess, app: Watched, cluster: Lab, output: Path) -> None:
    app.meanwhile(lambda: cluster.freeze(3))
    app.wait_told("node3 hangs")  # it takes the next connection and says nothing
    app.wait_told("GlusterFS waits for node3")
    assert app.controller.verdict.title == "node3 hangs"
    node = app.alert("node3 hangs")
    assert "Look at its console." in node
    assert "Start etcd on node3" not in app.verdict_says()
    assert "Do not restart other nodes until node3 is back." in node
    assert "Last seen " in node
    app.assert_node_is_stale("node3")
    app.shoot(output, "hang")
    assert app.meanwhile(program.close) < GONE_WITHIN
    app.meanwhile(lambda: cluster.thaw(3))
    app.wait_well()
    app.assert_honest()


def test_all_nodes_hang(app: Watched, cluster: Lab, output: Path) -> None:
    def tiles() -> set[str]:
        return {tile.state for tile in figures(app.controller.state)}

    app.page("overview")
    app.meanwhile(lambda: [cluster.freeze(n) for n in cluster.spec.numbers])
    try:
        app.wait_told("No node answers")
        told = time.monotonic()
        app.wait(lambda: "ok" not in tiles(), "no tile to be green")
        print(f"tiles were green for {time.monotonic() - told:.1f} s beside the headline")
        assert "Partly live" not in app.status_says()
        assert app.row(app.space.services["gluster"].tree, "rep").cells[2].text.startswith("Seen ")
        app.shot(output, "fault-all-hang-overview")
    finally:
        app.meanwhile(lambda: [cluster.thaw(n) for n in cluster.spec.numbers])
    app.wait_well()
    app.assert_honest()


def test_ssh_hangs_on_all_nodes_while_etcd_answers(app: Watched, cluster: Lab, output: Path) -> None:
    def signal(name: str) -> None:
        app.meanwhile(lambda: [cluster.sh(n, f"kill -{name} $(pidof sshd)") for n in cluster.spec.numbers])

    app.page("overview")
    signal("STOP")
    try:
        app.wait_told("No node answers over SSH")
        app.wait_told("The SSH server of node1 hangs")
        assert "a service answers on node1, node2, node3" in app.verdict_says()
        assert "reset" not in app.verdict_says()
        app.shot(output, "fault-all-ssh-overview")
        assert "Whether people can use their files is not known." in app.alert("The SSH server of node1 hangs")
    finally:
        signal("CONT")
    app.wait_well()
    app.assert_honest()
