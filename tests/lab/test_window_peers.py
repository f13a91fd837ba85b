"""Add, name, remove and repair peers through the real window and the command line, against real glusterd daemons."""

import json
import sys
from pathlib import Path

import pytest

from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.gluster.model import PeerState
from nasclustergui.subsystems.gluster.peers.view.section import PeersSection
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=4, disks=2, disk_mb=300, etcd=False, peer=False)
ONE_WINDOW = True

CLI = "gluster --mode=script"


@pytest.fixture(scope="module")
def cluster(cluster: Lab) -> Lab:
    """Four nodes, three of which are in the pool and have a volume."""
    cluster.sh(1, f"{CLI} peer probe node2 && {CLI} peer probe node3")
    bricks = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3))
    # force, since an earlier attempt may have marked the directories
    create = f"{CLI} volume create data replica 3 {bricks} force"
    cluster.sh(1, f"for i in $(seq 40); do {create} && break; sleep 0.5; done; {CLI} volume start data")
    return cluster


def open_peers_section(app: App) -> PeersSection:
    app.page("gluster")
    app.workspace.services["gluster"].run_action("gluster.peers")
    section = app.workspace.services["gluster"].findChild(PeersSection)
    assert section is not None
    app.wait(lambda: section.survey.peer_lists, "the nodes' own views")
    return section


def select_peer(app: App, section: PeersSection, name: str) -> None:
    def there() -> bool:
        section.select(name)
        chosen = section.tree.current_row()
        return chosen is not None and chosen.cells[0].text == name

    app.wait(there, f"a row of {name}")


def peer_status_text(section: PeersSection, name: str) -> str:
    return next((row.cells[4].text for row in section._rows() if row.cells[0].text == name), "")


def members(cluster: Lab, node: int) -> dict[str, str]:
    """Return the state of each other peer, as this node sees it."""
    lines = cluster.sh(node, f"{CLI} pool list").stdout.splitlines()[1:]
    return {line.split()[1]: line.split()[2] for line in lines if line.split()[1] != "localhost"}


def cli(cluster: Lab, *words: str) -> tuple[int, str, str]:
    profile = str(cluster.profile_path)
    result = cluster.hub(
        sys.executable, "-m", "nasclustergui", "gluster", *words, "--cluster", profile, check=False, timeout=120
    )
    return result.returncode, result.stdout, result.stderr


def click_card_button(app: App, section: PeersSection, what: str) -> None:
    """Click a button of the peer card, even if it is in the overflow menu."""
    button = section.action_set.button(what)
    app.wait(
        lambda: button in section.action_set.applicable_buttons() and button.isEnabled(),
        f"the button {what}: {button.toolTip()}",
    )
    button.click()


def add_peer(app: App, section: PeersSection, host: str, output: Path | None = None, shot: str = "") -> None:
    """Add a peer through the dialog and wait for the job."""
    app.click(section.action_set.button("add-peer"))
    dialog = section.dialog
    assert dialog is not None
    app.wait(dialog.isVisible, "the dialog", 10)
    app.type(dialog.host, host)
    app.wait(dialog.review_button.isEnabled, f"{host} to be found fit; {dialog.validation_error()}", 30)
    if output is not None:
        app.shot(output, shot, dialog)
    app.click(dialog.review_button)
    app.finish(app.agree(app.plan()))


def test_profile_node_is_connected_when_probe_job_ends(app: App, cluster: Lab, output: Path) -> None:
    section = open_peers_section(app)
    app.wait(lambda: peer_status_text(section, "node4") == "Not in the pool", "node4 outside")
    select_peer(app, section, "node4")
    app.shot(output, "lab-peers-outside")
    click_card_button(app, section, "add")
    dialog = section.dialog
    assert dialog is not None
    app.wait(dialog.review_button.isEnabled, f"node4 to be found fit; {dialog.validation_error()}", 30)
    app.shot(output, "lab-peers-add", dialog)
    app.click(dialog.review_button)
    app.finish(app.agree(app.plan()))
    # checked immediately, since `peer probe` itself returns too early
    seen = {n: members(cluster, n) for n in (1, 2, 3, 4)}
    assert all(set(view.values()) == {"Connected"} and len(view) == 3 for view in seen.values()), seen
    # After its own change, the window reads the brick status under the lock, so these commands are retried.
    for words in ("create other node4:/bricks/d2/o", "delete other"):
        one = f"{CLI} volume {words}"
        assert "success" in cluster.sh(2, f"for i in $(seq 40); do {one} && break; sleep 0.5; done").stdout
    app.wait(lambda: peer_status_text(section, "node4") == "Connected", "node4 connected")
    app.shot(output, "lab-peers")
    entries = [json.loads(line) for line in audit_file().read_text().splitlines()]
    assert verify_log(audit_file()).intact
    assert any("peer probe node4" in str(entry.get("command", "")) for entry in entries)
    code, out, _err = cli(cluster, "peer", "list", "--json")
    data = {peer["node"]: peer for peer in json.loads(out)}
    assert code == 0
    assert data["node4"]["state"] == "connected"
    assert data["node4"]["does_not_see"] == []


def test_only_peer_without_bricks_can_be_removed(app: App, cluster: Lab) -> None:
    section = open_peers_section(app)
    select_peer(app, section, "node2")
    assert not section.action_set.button("remove").isEnabled()
    assert "still has 1 brick" in section.action_set.button("remove").toolTip()
    code, _out, err = cli(cluster, "peer", "detach", "node2", "--yes")
    assert code == 2
    assert "still has 1 brick of data" in err
    select_peer(app, section, "node4")
    click_card_button(app, section, "remove")
    dialog = app.plan()
    assert any("remounted" in prompt for prompt in dialog.plan.auto_confirmed_prompts)
    app.finish(app.agree(dialog))
    assert "node4" not in members(cluster, 1)
    assert members(cluster, 4) == {}
    app.wait(lambda: peer_status_text(section, "node4") == "Not in the pool", "node4 outside again")


def test_detach_runs_on_another_node(cluster: Lab) -> None:
    with on_hub(cluster.name):
        cluster.sh(1, f"{CLI} peer probe node4; sleep 1")
        code, out, err = cli(cluster, "peer", "detach", "node1", "--dry-run")
        assert (code, "still has 1 brick" in err) == (2, True)
        code, out, err = cli(cluster, "peer", "detach", "node4", "--dry-run")
        assert code == 0, err
        assert "peer detach node4" in out
        assert "(node4)" not in out
        code, out, err = cli(cluster, "peer", "detach", "node4", "--yes")
        assert code == 0, err
        assert members(cluster, 4) == {}


def test_unsuitable_hosts_are_refused_before_probing(app: App, cluster: Lab, output: Path) -> None:
    section = open_peers_section(app)
    app.click(section.action_set.button("add-peer"))
    dialog = section.dialog
    assert dialog is not None
    for host, why in (
        ("no-such-host", "cannot be resolved on"),
        ("10.77.0.99", "is unreachable from"),
        ("node2", "already in the pool"),
    ):
        app.type(dialog.host, host)
        app.wait(lambda: dialog.preflight is not None, f"what is known about {host}", 30)
        assert dialog.preflight is not None
        if host == "node2":
            assert dialog.preflight.existing_peer is not None
            continue
        assert why in dialog.validation_error()
        assert not dialog.review_button.isEnabled()
    app.type(dialog.host, "-rf")
    app.wait(lambda: "not a valid host name" in dialog.field.error_text, "the refusal of a senseless name", 30)
    cluster.sh(4, f"{CLI} volume create own node4:/bricks/d2/own")
    app.type(dialog.host, "node4")
    app.wait(lambda: "its own volumes: own" in dialog.validation_error(), "the volume of its own", 30)
    app.shot(output, "lab-peers-refused", dialog)
    code, _out, err = cli(cluster, "peer", "probe", "node4", "--yes")
    assert (code, "has its own volumes: own" in err) == (2, True)
    cluster.sh(4, f"for i in $(seq 40); do {CLI} volume delete own && break; sleep 0.5; done")
    cluster.sh(4, "systemctl stop glusterd")
    app.type(dialog.host, "node4 ")
    app.wait(lambda: "is unreachable from node1, node2, node3" in dialog.validation_error(), "the closed port", 30)
    cluster.sh(4, "systemctl start glusterd")
    dialog.reject()
    assert "node4" not in members(cluster, 1)


def test_peer_known_by_address_gets_host_name(app: App, cluster: Lab) -> None:
    section = open_peers_section(app)
    add_peer(app, section, cluster.address(4))
    app.wait(lambda: "only by its IP address" in _peer_explanation(section, "node4"), "the advice to give it a name")
    select_peer(app, section, "node4")
    click_card_button(app, section, "name")
    dialog = section.dialog
    assert dialog is not None
    assert dialog.host.text() == "node4"
    app.wait(dialog.review_button.isEnabled, f"node4 to be found; {dialog.validation_error()}", 30)
    app.click(dialog.review_button)
    plan = app.plan()
    assert plan.plan.title == "Add the host name node4 to the pool"
    app.finish(app.agree(plan))
    assert "node4" in cluster.sh(2, f"{CLI} peer status").stdout
    app.wait(lambda: "only by its IP address" not in _peer_explanation(section, "node4"), "the advice to go")


def _peer_explanation(section: PeersSection, name: str) -> str:
    return next((row.cells[5].text for row in section._rows() if row.cells[0].text == name), "")


def test_lost_peer_can_only_be_removed_by_force(app: App, cluster: Lab, output: Path) -> None:
    section = open_peers_section(app)
    select_peer(app, section, "node4")
    cluster.poweroff(4)
    app.wait(lambda: peer_status_text(section, "node4") == "Disconnected", "node4 away")
    select_peer(app, section, "node4")
    app.wait(
        lambda: section.action_set.button("detach-force") in section.action_set.applicable_buttons(), "the way by force"
    )
    assert "not connected" in section.action_set.button("remove").toolTip()
    app.shot(output, "lab-peers-away")
    click_card_button(app, section, "detach-force")
    dialog = app.plan()
    assert dialog.confirm_field is not None
    app.finish(app.agree(dialog))
    assert set(members(cluster, 1)) == {"node2", "node3"}
    cluster.poweron(4)
    # As the plan warned, it still considers itself a member until its state is cleared.
    cluster.sh(
        4, "systemctl stop glusterd; rm -rf /var/lib/glusterd/peers /var/lib/glusterd/vols; systemctl start glusterd"
    )


def make_rejected(cluster: Lab, node: int) -> None:
    """Give the node a different checksum at the same version of "data", as after two changes in a split pool."""
    cluster.sh(1, f"{CLI} volume set data performance.cache-size 64MB")
    info = "/var/lib/glusterd/vols/data/info"
    cluster.sh(
        node,
        "systemctl stop glusterd;"
        f"sed -i 's/^performance.cache-size=.*/performance.cache-size=48MB/' {info};"
        "systemctl reset-failed glusterd; systemctl start glusterd",
    )


def test_rejected_peer_is_diagnosed_and_repaired(app: App, cluster: Lab, output: Path) -> None:
    make_rejected(cluster, 3)
    section = open_peers_section(app)
    app.wait(lambda: section.diagnosis.rejected_nodes == ("node3",), "node3 to be rejected")
    app.wait(lambda: peer_status_text(section, "node3") == "Rejected", "its row to say so")
    assert section.diagnosis.has_majority
    (volume,) = section.diagnosis.volume_differences
    assert (volume.volume, volume.differing_nodes) == ("data", ("node3",))
    assert {line.key: dict(line.nodes_by_value) for line in volume.settings} == {
        "performance.cache-size": {"64MB": ("node1", "node2"), "48MB": ("node3",)}
    }
    select_peer(app, section, "node3")
    app.shot(output, "lab-peers-rejected")
    code, out, _err = cli(cluster, "peer", "diagnose", "--json")
    data = json.loads(out)
    assert (code, data["rejected"], data["majority"]) == (1, ["node3"], True)
    assert "password" not in out
    click_card_button(app, section, "repair")
    dialog = app.plan()
    app.shot(output, "lab-peers-mend-plan", dialog)
    app.finish(app.agree(dialog))
    views = {n: members(cluster, n) for n in (1, 2, 3)}
    assert all(len(view) == 2 and set(view.values()) == {"Connected"} for view in views.values()), views
    sums = {cluster.sh(n, "cat /var/lib/glusterd/vols/data/cksum").stdout for n in (1, 2, 3)}
    assert len(sums) == 1
    assert "performance.cache-size=64MB" in cluster.sh(3, "cat /var/lib/glusterd/vols/data/info").stdout
    copies = cluster.sh(3, "ls -d /var/lib/glusterd.before-mend-*").stdout.split()
    assert len(copies) == 1
    assert "48MB" in cluster.sh(3, f"cat {copies[0]}/vols/data/info").stdout
    app.wait(
        lambda: not section.diagnosis.rejected_nodes and not section.diagnosis.differing_nodes,
        "the doctor to be content",
    )
    app.wait_volume("data", lambda v: all(b.online for b in v.bricks), "all bricks online")


def test_repair_is_refused_without_majority(app: App, cluster: Lab) -> None:
    """One of three nodes is off and the other two differ, so no configuration has a majority."""
    make_rejected(cluster, 3)
    cluster.poweroff(2)
    section = open_peers_section(app)
    app.wait(lambda: "node2" in section.survey.node_errors, "node2 away", 60)
    app.wait(lambda: section.diagnosis.differing_nodes and not section.diagnosis.has_majority, "no quorum")
    app.wait(section.banner.isVisible, "the banner")
    code, _out, err = cli(cluster, "peer", "repair", "node3", "--yes", "--confirm", "node3")
    assert (code, "No majority" in err) == (2, True), err
    cluster.poweron(2)
    app.wait(
        lambda: section.diagnosis.rejected_nodes == ("node3",) and section.diagnosis.has_majority,
        "a majority again",
        90,
    )
    code, out, err = cli(cluster, "peer", "repair", "node3", "--yes", "--confirm", "node3")
    assert code == 0, out + err
    assert set(members(cluster, 3).values()) == {"Connected"}
    gluster = app.controller.state.state_of(GLUSTER)
    assert gluster is not None
    app.wait(lambda: _all_connected(app), "the app to see all connected")


def _all_connected(app: App) -> bool:
    gluster = app.controller.state.state_of(GLUSTER)
    return gluster is not None and all(peer.state is PeerState.CONNECTED for peer in gluster.peers)
