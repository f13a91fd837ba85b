"""Add, join, promote, demote, drain and remove a fifth machine, using only the application.

Also checks that a node with the only good copy is not removed, and that a dead node can be. TLS and etcd authentication
are enabled. The removal is interrupted during the heal: the node loses power, the job is cancelled and the window is
closed.
"""

import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from nasclustergui.cluster.membership.join.dialogs.join_node import JoinDialog
from nasclustergui.cluster.membership.leave.dialogs import DrainNodeDialog, RemoveNodeDialog
from nasclustergui.cluster.node_status import node_status_label
from nasclustergui.core.job import JobState
from nasclustergui.local.audit_reader import verify_log
from nasclustergui.local.paths import audit_file
from nasclustergui.subsystems.etcd.node_roles.dialogs import DemoteDialog, PromoteDialog
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.window.host_key_dialog import HostKeyDialog
from tests.lab.cluster import Lab
from tests.lab.etcd_login import certificate_profile, cli
from tests.lab.files import suspended_brick
from tests.lab.full_window import FullWindow
from tests.lab.joining import (
    confirm_plan,
    fill_form,
    node_keys,
    open_add,
    peers,
    plan_dialog,
    rechecked,
    run_action,
    step_titles,
    wait_for_checks,
    wait_for_success,
)
from tests.lab.monitored_app import visible_texts
from tests.lab.netns import on_hub
from tests.lab.services import etcd
from tests.lab.shell import Completed

pytestmark = [pytest.mark.lab, pytest.mark.long]
# A cluster of four nodes, and a fifth machine that is not part of it.
LAB = dict(nodes=5, joined=4, agent=False, disks=1, disk_mb=400, etcd_auth=True)

CLI = "gluster --mode=script volume"
DRAIN = "/cluster/nodes/node5/drain"
FILES = 60


@pytest.fixture(scope="module")
def profile(cluster: Lab, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The lab's profile with etcd's root certificate. The plans modify it."""
    return certificate_profile(cluster, tmp_path_factory.mktemp("profile"), "root")


@contextmanager
def opened(cluster: Lab, profile: Path) -> Iterator[FullWindow]:
    with on_hub(cluster.name):
        window = FullWindow(profile)
        try:
            window.wait(lambda: window.opener.workspace is not None, "the cluster to be opened")
            window.wait(lambda: window.controller.state.state_of(ETCD) is not None, "etcd to be read")
            window.wait(lambda: window.controller.state.state_of(GLUSTER) is not None, "the volumes to be read")
            yield window
        finally:
            window.close()


# ---- UI helpers


def open_remove_dialog(window: FullWindow, node: str) -> RemoveNodeDialog:
    run_action(window, f"node.remove:{node}")
    dialog = window.dialog(RemoveNodeDialog)
    wait_for_check(window, dialog)
    return dialog


def wait_for_check(window: FullWindow, dialog: RemoveNodeDialog | DrainNodeDialog) -> None:
    window.wait(lambda: dialog.findings.current_view_name() == "content", "what was found out", 90)


def review(window: FullWindow, dialog: RemoveNodeDialog | DrainNodeDialog | PromoteDialog | DemoteDialog) -> list[str]:
    """Continue to the plan and return the titles of its steps."""
    assert dialog.review_button.isEnabled(), dialog.validation_error()
    window.click(dialog.review_button)
    return step_titles(plan_dialog(window).plan)


def run(window: FullWindow) -> None:
    wait_for_success(window, confirm_plan(window, plan_dialog(window)))


def change_role(window: FullWindow, words: str, kind: type[PromoteDialog] | type[DemoteDialog]) -> None:
    run_action(window, words)
    dialog = window.dialog(kind)
    window.wait(
        lambda: dialog.candidate is not None and dialog.findings.current_view_name() == "content",
        "what was found out",
        90,
    )
    review(window, dialog)
    run(window)


# ---- Cluster state helpers


def checksum(cluster: Lab, volume: str, node: int = 1) -> str:
    """Return a checksum of all files as seen by a client."""
    mount = (
        f"mkdir -p /mnt/{volume}; mountpoint -q /mnt/{volume} || mount -t glusterfs localhost:/{volume} /mnt/{volume}"
    )
    return cluster.sh(node, f"{mount}; cd /mnt/{volume}; find . -type f -exec md5sum {{}} + | sort | md5sum").stdout


def bricks(cluster: Lab, volume: str) -> list[str]:
    lines = cluster.sh(1, f"{CLI} info {volume}").stdout.splitlines()
    return [line.partition(": ")[2] for line in lines if line.startswith("Brick") and ":/" in line]


def members(cluster: Lab) -> list[str]:
    listed = json.loads(etcd.etcdctl(cluster.spec, "member", "list", "-w", "json").stdout)["members"]
    return sorted(member.get("name", "") for member in listed)


def status(window: FullWindow, node: str = "node5") -> tuple[str, str]:
    """Return the node's status label and detail on the Nodes page."""
    state = window.controller.state
    found = next(each for each in state.nodes.nodes if each.name == node)
    word = node_status_label(state, found)
    return word.label, word.detail


def until(window: FullWindow, what: str, condition: Callable[[], object]) -> None:
    window.wait(condition, what)


def node(cluster: Lab, profile: Path, *words: str) -> Completed:
    return cli(cluster, profile, "node", *words)


# ---- Life cycle of a node


def test_fifth_node_joins_and_leaves_through_the_window(cluster: Lab, profile: Path, output: Path) -> None:
    with opened(cluster, profile) as window:
        join(window)
        assert all("node5" in peers(cluster, n) for n in (1, 2, 3, 4))
        change_role(window, "roles.promote:node5", PromoteDialog)
        assert members(cluster) == ["node1", "node2", "node3", "node5"]
        change_role(window, "roles.demote:node5", DemoteDialog)
        assert members(cluster) == ["node1", "node2", "node3"]
        create_filled_volume(cluster)
        before = checksum(cluster, "data")
        drain(window, cluster, profile, output)
        interrupt_removal(window, cluster, output)
    resume_removal(cluster, profile, output)
    assert checksum(cluster, "data") == before
    assert checksum(cluster, "data", 4) == before
    assert verify_log(audit_file()).intact


def join(window: FullWindow) -> None:
    dialog = open_add(window)
    fill_form(window, dialog, "10.77.0.15", "node5")
    window.click(dialog.check_button)
    wait_for_checks(window, dialog)
    again = rechecked(dialog)
    window.click(dialog.host_key_button)
    window.click(window.dialog(HostKeyDialog).accept_button)
    window.wait(again, "the look after the host key was accepted")
    window.click(dialog.add_button)
    joining = window.dialog(JoinDialog)
    window.wait(lambda: joining.report is not None, "the look at the node of the profile")
    window.type(joining.login_form.user, "nasadmin")
    window.type(joining.login_form.password, "lab-nasadmin")
    window.click(joining.review_button)
    run(window)
    window.wait_online()


def create_filled_volume(cluster: Lab) -> None:
    """Create a volume with a brick on the new node, and fill it with files."""
    places = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 5))
    cluster.sh(1, f"{CLI} create data replica 3 {places} && {CLI} start data")
    checksum(cluster, "data")
    cluster.sh(
        1, f"cd /mnt/data && for i in $(seq {FILES}); do echo $i-$i > f$i; done; head -c 8000000 /dev/urandom > big"
    )


def drain(window: FullWindow, cluster: Lab, profile: Path, output: Path) -> None:
    until(
        window,
        "the volume in the window",
        lambda: any(part.path for part in window.controller.state.components_on("node5")),
    )
    run_action(window, "node.drain:node5")
    dialog = window.dialog(DrainNodeDialog)
    wait_for_check(window, dialog)
    window.type(dialog.reason, "its fan rattles")
    window.shot(output, "lab-leave-drain", dialog)
    assert "Its bricks stay online and keep serving files: data" in visible_texts(dialog)
    review(window, dialog)
    run(window)
    noted = json.loads(node_keys(cluster)["drain"])
    assert (noted["why"], set(noted)) == ("its fan rattles", {"who", "when", "why"})
    until(window, "the word on the Nodes page", lambda: status(window)[0] == "Draining")
    assert status(window)[1].startswith("since ")
    assert status(window)[1].endswith(f", {noted['who']}")
    until(window, "its disks to be withheld", lambda: disk_problem(window) == "its node is drained")
    assert "its fan rattles" in window.wait_alert("Node node5 is being drained")
    window.frame.show_page("nodes")
    window.shot(output, "lab-leave-nodes")
    done = cli(cluster, profile, "gluster", "volume", "create", "more", "node5:/bricks/d1/more", "--yes")
    assert done.returncode == 2, done.stdout
    assert "node5 is drained, so nothing new can be placed on it." in done.stderr
    again = node(cluster, profile, "drain", "node5", "--yes")
    assert (again.returncode, "already being drained" in again.stderr) == (2, True), again.stderr


def disk_problem(window: FullWindow) -> str:
    return next((disk.unusable_reason for disk in window.controller.disks if disk.node == "node5" and disk.mount), "")


def interrupt_removal(window: FullWindow, cluster: Lab, output: Path) -> None:
    """Start the removal, cut the node's power during the heal, and cancel the job."""
    dialog = open_remove_dialog(window, "node5")
    choice = dialog.bricks.choices["node5:/bricks/d1/data"]
    offers = [choice.itemText(n) for n in range(choice.count())]
    assert [offer.partition(":")[0] for offer in offers] == ["node3", "node4"]
    choice.setCurrentIndex(1)
    window.shot(output, "lab-leave-remove", dialog)
    steps = review(window, dialog)
    assert steps[:5] == [
        "Prepare /bricks/d1/data on node4",
        "Replace node5:/bricks/d1/data with node4:/bricks/d1/data",
        "Start the offline bricks and daemons of data",
        "Run a full heal of data",
        "Verify node4:/bricks/d1/data",
    ]
    assert "Remove node5 from the pool" in steps
    assert steps[-2:] == ["Delete the keys of node5 from etcd", "Remove node5 from the profile"]
    window.shot(output, "lab-leave-plan", plan_dialog(window))
    until(window, "its heartbeat to tell", lambda: node_keys(cluster).get("status") == "draining")
    healed = "ls /bricks/d1/data | wc -l"
    job = confirm_plan(window, plan_dialog(window))
    # A brick that is suspended before this would never be seen online.
    window.wait(lambda: job.activity_text.startswith(("Run a full heal", "Healing")) or is_finished(job), "the heal")
    with suspended_brick(cluster, "node4:/bricks/d1/data", f"[ $({healed}) -ge {FILES // 4} ]"):
        assert not is_finished(job), job.error
        cluster.poweroff(5)
        job.cancel()
        window.wait(lambda: is_finished(job), "the end of the cancelled plan")
    assert job.state is JobState.CANCELLED
    assert bricks(cluster, "data") == [f"node{n}:/bricks/d1/data" for n in (1, 2, 4)]
    assert "node5" in peers(cluster, 1)


def resume_removal(cluster: Lab, profile: Path, output: Path) -> None:
    """Restart the application and check that only the rest is planned, first for a dead node and then for a running
    one.
    """
    with opened(cluster, profile) as window:
        window.wait(lambda: status(window)[0] == "Not responding", "node5 to be missed")
        window.wait(lambda: peers(cluster, 1)["node5"] == "Disconnected", "gluster to miss it")
        dead = open_remove_dialog(window, "node5")
        assert "Force-detach the node from the pool" in dead.phases_label.text()
        dead.reject()
        cluster.poweron(5)
        window.wait_online()
        window.wait(lambda: peers(cluster, 1)["node5"] == "Connected", "gluster to have it back")
        dialog = open_remove_dialog(window, "node5")
        if not dialog.review_button.isEnabled():  # glusterd on some nodes notices slightly later
            window.wait(lambda: peers(cluster, 2)["node5"] == "Connected", "the others to have it back")
            window.click(dialog.recheck_button)
            wait_for_check(window, dialog)
        steps = review(window, dialog)
        assert not any("Replace" in step or "drained" in step for step in steps), steps
        assert "Remove node5 from the pool" in steps
        run(window)
        window.wait(lambda: window.opener.workspace and "node5" not in window.opener.workspace.session.nodes, "anew")
    assert all("node5" not in peers(cluster, n) for n in (1, 2, 3, 4))
    assert node_keys(cluster) == {}
    assert "node5" not in profile.read_text()
    left = "ls -d /etc/nascluster /etc/systemd/system/nascluster-heartbeat.service; grep -c nascluster /etc/hosts"
    assert cluster.sh(5, left, check=False).stdout.strip() == "0"


# ---- Refused removals


def test_node_with_the_only_good_copy_is_not_removed(cluster: Lab, profile: Path, output: Path) -> None:
    volume = "precious"
    places = " ".join(f"node{n}:/bricks/d1/{volume}" for n in (3, 4))
    cluster.sh(1, f"{CLI} create {volume} replica 2 {places} force")
    for option in ("cluster.quorum-type none", "cluster.self-heal-daemon off"):
        cluster.sh(1, f"{CLI} set {volume} {option}")
    cluster.sh(1, f"{CLI} start {volume}")
    checksum(cluster, volume)
    cluster.sh(3, f"kill -9 $(cat /var/run/gluster/vols/{volume}/node3-*.pid)")
    cluster.sh(1, f"cd /mnt/{volume} && echo only here > letter")
    cluster.sh(1, f"{CLI} start {volume} force")
    reason = "only good copy is on node4:/bricks/d1/precious"
    with opened(cluster, profile) as window:
        window.wait_online()
        dialog = open_remove_dialog(window, "node4")
        assert not dialog.review_button.isEnabled()
        assert reason in visible_texts(dialog)
        assert reason in dialog.validation_error()
        window.shot(output, "lab-leave-refused", dialog)
        result = node(cluster, profile, "remove", "node4", "--yes", "--confirm", "node4")
        assert (result.returncode, reason in result.stderr) == (2, True), result.stdout + result.stderr
        assert len(bricks(cluster, volume)) == 2
        cluster.sh(1, f"{CLI} set {volume} cluster.self-heal-daemon on; {CLI} heal {volume} full")
        info = f"{CLI} heal {volume} info summary"
        window.wait(lambda: "entries: 0" in pending_entries(cluster.sh(1, info).stdout), "the heal")
        window.click(dialog.recheck_button)
        wait_for_check(window, dialog)
        assert reason not in visible_texts(dialog)
        dialog.reject()
    result = node(cluster, profile, "remove", "node1", "--dry-run")  # a manager leaves etcd before the pool
    order = [
        "Replace node1:/bricks/d1/data",
        "Remove node1 from etcd",
        "Remove node1 from the pool",
        "Remove node1 from the profile",
    ]
    found = [result.stdout.find(words) for words in order]
    assert -1 not in found, result.stdout + result.stderr
    assert found == sorted(found)


def pending_entries(summary: str) -> str:
    """Return the total of a heal summary as "entries: N", or "" if a brick is missing from it."""
    lines = [line for line in summary.splitlines() if line.startswith("Total Number of entries:")]
    return f"entries: {sum(int(line.rpartition(' ')[2]) for line in lines)}" if len(lines) == 2 else ""


def test_dead_node_is_removed(cluster: Lab, profile: Path) -> None:
    before = checksum(cluster, "data")
    cluster.sh(1, f"{CLI} set data network.ping-timeout 5")  # by default a client waits 42 s for a dead node
    cluster.sh(1, f"umount /mnt/precious; {CLI} remove-brick precious replica 1 node4:/bricks/d1/precious force")
    cluster.poweroff(4)
    with opened(cluster, profile) as window:
        window.wait(lambda: peers(cluster, 1)["node4"] == "Disconnected", "gluster to miss it")
        dialog = open_remove_dialog(window, "node4")
        steps = review(window, dialog)
        assert "Force-remove node4 from the pool" in steps
        shown = plan_dialog(window)
        assert shown.confirm_field is not None
        run(window)
    assert all("node4" not in peers(cluster, n) for n in (1, 2, 3))
    assert bricks(cluster, "data") == [f"node{n}:/bricks/d1/data" for n in (1, 2, 3)]
    assert checksum(cluster, "data") == before
