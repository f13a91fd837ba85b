"""Compare the predictions of the Quorum section with what happens when nodes are powered off."""

import json
import sys
from pathlib import Path

import pytest
from PySide6.QtWidgets import QMenu

from nasclustergui.subsystems.gluster.quorum.model import SimulatedLoss
from nasclustergui.subsystems.gluster.quorum.view import QuorumSection
from nasclustergui.subsystems.gluster.safety import Availability
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.files import POINT

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=4, disks=3, disk_mb=300, etcd=False)
ONE_WINDOW = True

GLUSTER = "gluster --mode=script"
VOLUMES = {
    "three": "replica 3 node1:/bricks/d1/three node2:/bricks/d1/three node3:/bricks/d1/three",
    "pair": "replica 2 node2:/bricks/d2/pair node3:/bricks/d2/pair",
    "judge": "replica 3 arbiter 1 node1:/bricks/d2/judge node2:/bricks/d2/judge2 node3:/bricks/d2/judge",
    "parity": "disperse 3 redundancy 1 node1:/bricks/d3/parity node2:/bricks/d3/parity node3:/bricks/d3/parity",
}


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    for volume, words in VOLUMES.items():
        cluster.sh(1, f"{GLUSTER} volume create {volume} {words} && {GLUSTER} volume start {volume}")
        cluster.sh(1, f"{GLUSTER} volume set {volume} network.ping-timeout 5")
    return cluster


def open_quorum(app: App, volume: str) -> QuorumSection:
    app.page("gluster")
    app.wait_volume(volume, lambda v: all(b.online is not None for b in v.bricks), "its bricks")
    app.workspace.services["gluster"].run_action(f"gluster.quorum:{volume}")
    (section,) = (each for each in app.workspace.services["gluster"].findChildren(QuorumSection) if each.isVisible())
    app.wait(lambda: section.status is not None and section.status.volume == volume, f"the panel of {volume}", 10)
    return section


def loss(section: QuorumSection, what: str) -> SimulatedLoss:
    assert section.status is not None
    return next(found for found in section.status.simulated_losses if found.name == what)


def trigger_menu_entry(app: App, menu: QMenu, text: str) -> None:
    menu.aboutToShow.emit()
    found = [entry for entry in _entries(menu) if entry.text() == text]
    assert found, [entry.text() for entry in _entries(menu)]
    found[0].trigger()
    app.qt.processEvents()


def _entries(menu: QMenu) -> list:  # type: ignore[type-arg]
    own = list(menu.actions())
    return own + [inner for entry in own if entry.menu() for inner in entry.menu().actions()]  # type: ignore[attr-defined]


def is_writable(cluster: Lab, volume: str) -> bool:
    """Return whether a client on node4, which has no bricks, can mount the volume, write to it and read back."""
    point = f"{POINT}-{volume}"
    servers = "backup-volfile-servers=node2:node3"
    script = (
        f"mkdir -p {point}; mountpoint -q {point} || "
        f"timeout 20 mount -t glusterfs -o {servers} node1:/{volume} {point} || exit 1; "
        f"echo $$ > {point}/probe && sync {point}/probe && cat {point}/probe"
    )
    return cluster.sh(4, f"timeout 25 sh -c '{script}' 2>/dev/null && echo fine || true").stdout.endswith("fine\n")


def cli(cluster: Lab, *words: str) -> tuple[int, str, str]:
    line = (sys.executable, "-m", "nasclustergui", "gluster", *words, "--cluster", str(cluster.profile_path))
    done = cluster.hub(*line, check=False, timeout=120)
    return done.returncode, done.stdout, done.stderr


def test_replica_3_survives_one_failure_but_not_two_as_predicted(app: App, cluster: Lab, output: Path) -> None:
    section = open_quorum(app, "three")
    assert {found.name: found.impact.availability for found in section.status.simulated_losses} == {  # type: ignore[union-attr]
        f"node{n}": Availability.FULL for n in (1, 2, 3)
    }
    app.shot(output, "lab-quorum-held")
    assert is_writable(cluster, "three")
    cluster.poweroff(2)
    app.wait(
        lambda: loss(section, "node3").impact.availability is Availability.NONE, "node3 to be the last that may not go"
    )
    assert loss(section, "node2").already_down
    app.shot(output, "lab-quorum-one-away")
    assert is_writable(cluster, "three")
    assert is_writable(cluster, "parity")
    cluster.poweroff(3)
    app.wait(lambda: section.client_card.badge.state == "critical", "the lost set")
    assert not is_writable(cluster, "three")
    app.shot(output, "lab-quorum-lost")
    cluster.poweron(2)
    cluster.poweron(3)
    app.wait_volume("three", lambda v: all(b.online for b in v.bricks), "all bricks again", 90)
    app.wait_volume("three", lambda v: v.heal_pending == 0, "nothing pending heal", 120)


def test_first_brick_breaks_the_tie_with_automatic_quorum(app: App, cluster: Lab, output: Path) -> None:
    section = open_quorum(app, "pair")
    # no client quorum by default
    assert {loss(section, f"node{n}").impact.availability for n in (2, 3)} == {Availability.FULL}
    trigger_menu_entry(app, section.client_card.menu, "Automatic…")
    plan = app.plan()
    titles = [meaning.title for meaning in plan.plan.consequences]
    assert "If node2 fails: unavailable (currently: available)" in titles
    assert not any("node3" in title for title in titles)
    app.shot(output, "lab-quorum-plan", plan)
    app.finish(app.agree(plan))
    app.wait(lambda: loss(section, "node2").impact.availability is Availability.NONE, "the first brick to decide")
    assert loss(section, "node3").impact.availability is Availability.FULL
    app.shot(output, "lab-quorum-first-brick")
    assert is_writable(cluster, "pair")
    cluster.poweroff(3)
    app.wait(lambda: loss(section, "node3").already_down, "node3 away")
    assert is_writable(cluster, "pair")
    cluster.poweron(3)
    app.wait_volume("pair", lambda v: all(b.online for b in v.bricks) and v.heal_pending == 0, "healed", 120)
    cluster.poweroff(2)
    app.wait(lambda: section.client_card.badge.state == "critical", "the set to be lost")
    assert not is_writable(cluster, "pair")
    cluster.poweron(2)
    app.wait_volume("pair", lambda v: all(b.online for b in v.bricks) and v.heal_pending == 0, "healed", 120)


def test_server_quorum_counts_every_peer_and_stops_bricks(app: App, cluster: Lab, output: Path) -> None:
    section = open_quorum(app, "judge")
    trigger_menu_entry(app, section.server_card.menu, "Enable for this volume…")
    app.finish(app.agree(app.plan()))
    app.wait(lambda: section.status is not None and section.status.server_quorum.enforced, "server quorum")
    assert section.status is not None
    assert (section.status.server_quorum.peer_count, section.status.server_quorum.needed) == (4, 3)
    assert loss(section, "node4").impact.availability is Availability.FULL  # a peer without bricks counts too
    cluster.poweroff(4)
    app.wait(lambda: section.server_card.badge.state == "warn", "no peer to spare")
    assert loss(section, "node3").impact.server_quorum_lost  # losing only the arbiter would not stop the volume
    app.shot(output, "lab-quorum-server")
    cluster.poweroff(3)
    app.wait(lambda: section.server_card.badge.state == "critical", "server quorum lost")
    app.wait(lambda: _brick_processes(cluster, "judge") == 0, "glusterd to stop the bricks")
    assert _brick_processes(cluster, "three") > 0
    code, _out, err = cli(cluster, "peer", "probe", "10.77.0.99", "--yes")
    assert code == 2, err
    cluster.poweron(3)
    cluster.poweron(4)
    app.wait_volume("judge", lambda v: all(b.online for b in v.bricks), "its bricks again", 120)
    code, _out, err = cli(cluster, "volume", "quorum", "judge", "server", "off", "--yes")
    assert code == 0, err
    app.wait(lambda: section.status is not None and not section.status.server_quorum.enforced, "no server quorum")


def _brick_processes(cluster: Lab, volume: str) -> int:
    return int(cluster.sh(1, f"ps -ww -C glusterfsd -o args= | grep -c -- '--volfile-id {volume}[.]' || true").stdout)


def test_weaker_rules_need_confirmation_and_invalid_ones_are_rejected(app: App, cluster: Lab) -> None:
    section = open_quorum(app, "three")
    trigger_menu_entry(app, section.client_card.menu, "None…")
    dialog = app.plan()
    assert dialog.confirm_field is not None
    assert dialog.plan.consequences[0].title == "Split-brain becomes possible"
    dialog.reject()
    trigger_menu_entry(app, section.client_card.menu, "At least 3 bricks…")
    dialog = app.plan()
    assert "If node1 fails: unavailable (currently: available)" in [
        meaning.title for meaning in dialog.plan.consequences
    ]
    app.finish(app.agree(dialog))
    info = cluster.sh(1, f"{GLUSTER} volume info three").stdout
    assert "cluster.quorum-type: fixed" in info
    assert "cluster.quorum-count: 3" in info
    app.wait(lambda: loss(section, "node1").impact.availability is Availability.NONE, "every brick to be needed")
    assert is_writable(cluster, "three")
    code, out, _err = cli(cluster, "volume", "quorum", "three", "--json")
    assert code == 0
    assert {entry["what"]: entry["reach"] for entry in json.loads(out)["losses"]} == {
        f"node{n}": "none" for n in (1, 2, 3)
    }
    for words, why in (
        (("three", "fixed", "9"), "must be between 1 and 3"),
        (("parity", "auto"), "determined by the number of data bricks"),
        (("three", "ratio", "101"), "between 1 and 100"),
        (("three", "sometimes"), "is not a valid quorum setting"),
    ):
        code, _out, err = cli(cluster, "volume", "quorum", *words, "--yes")
        assert (code, why in err) == (2, True), err
    code, _out, err = cli(cluster, "volume", "quorum", "three", "default", "--yes")
    assert code == 0, err
    assert "quorum" not in cluster.sh(1, f"{GLUSTER} volume info three").stdout
