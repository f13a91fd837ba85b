"""Creating volumes in the GUI: the first volume, mount instructions, old brick directories and a network failure."""

import shlex
from pathlib import Path

import pytest
from PySide6.QtCore import Qt
from PySide6.QtTest import QTest

from nasclustergui.core.errors import OutcomeUnknown
from nasclustergui.core.job import JobState
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.model import VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.mounting.dialogs import MountDialog
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.volumes.dialogs import CreateVolumeDialog
from nasclustergui.ui.jobs.runner import is_finished
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.etcd_login import cli

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=3, disks=3, disk_mb=600, etcd=False, called="store")
ONE_WINDOW = True

CTRL = Qt.KeyboardModifier.ControlModifier


def disks(number: int) -> list[str]:
    return [f"node{n}:/bricks/d{number}" for n in (1, 2, 3)]


def leave_old_bricks(lab: Lab, name: str, disk: int) -> None:
    """Create and delete a volume, leaving its directories with their volume ID and files."""
    bricks = [f"store{n}:/bricks/d{disk}/{name}" for n in (1, 2, 3)]
    for words in (("create", name, "replica", "3", *bricks), ("start", name), ("stop", name), ("delete", name)):
        lab.exec(1, "gluster", "--mode=script", "volume", *words)
    for n in (1, 2, 3):
        lab.sh(n, f"echo kept > /bricks/d{disk}/{name}/old-file")


def open_filled_dialog(app: App, name: str, disk: int) -> CreateVolumeDialog:
    dialog = app.open_create()
    app.fill_volume_form(dialog, name, VolumeType.REPLICATE, replicas=3)
    app.assign(dialog, disks(disk))
    return dialog


def test_first_volume_can_be_mounted_with_shown_instructions(app: App, cluster: Lab, output: Path) -> None:
    """Go from the overview's button to a file on a client, mounted through fstab and through a systemd unit."""
    app.page("overview")
    app.wait(app.workspace.overview.first_step_banner.isVisible, "the first step")
    app.shot(output, "lab-first-step")
    app.click(app.workspace.overview.first_step_banner.action_button)
    dialog = app.workspace.services["gluster"].proposals.create_dialog
    assert dialog is not None
    app.wait(dialog.isVisible, "the dialog", 10)
    app.fill_volume_form(dialog, "my-files", VolumeType.REPLICATE, replicas=3)
    app.assign(dialog, disks(3))
    plan = app.review(dialog)
    assert f"{format_size(dialog.draft.usable_bytes())} usable" in [
        consequence.title for consequence in plan.plan.consequences
    ]
    app.finish(app.agree(plan))
    app.wait(
        lambda: any("my-files is ready" in toast.text for toast in app.frame.toasts.visible_toasts), "the message", 10
    )
    app.workspace.run_action("gluster.mount:my-files")
    (mounting,) = (
        widget for widget in app.qt.topLevelWidgets() if isinstance(widget, MountDialog) and widget.isVisible()
    )
    mounting.mount_point_edit.setText("/srv/by-fstab")
    cluster.sh(
        3, f"printf '%s\\n' {shlex.quote(mounting.fstab_line.text())} >> /etc/fstab; {mounting.fstab_command.text()}"
    )
    cluster.sh(3, "echo kept > /srv/by-fstab/file")
    mounting.mount_point_edit.setText("/srv/by-unit")
    name = mounting.unit.instruction.text().partition("/etc/systemd/system/")[2].rstrip(":")
    unit = shlex.quote(mounting.unit.text())
    cluster.sh(
        2, f"printf '%s\\n' {unit} > {shlex.quote(f'/etc/systemd/system/{name}')}; {mounting.unit_command.text()}"
    )
    assert cluster.sh(2, "cat /srv/by-unit/file").stdout == "kept\n"
    cluster.sh(2, f"systemctl disable --now {shlex.quote(name)}")
    cluster.sh(3, "umount /srv/by-fstab; sed -i /by-fstab/d /etc/fstab")
    mounting.accept()
    app.do(VolumeAction.STOP, "my-files")
    app.do(VolumeAction.DELETE, "my-files")


def test_old_bricks_are_reported_and_set_aside(app: App, cluster: Lab, output: Path) -> None:
    leave_old_bricks(cluster, "old", 1)
    dialog = open_filled_dialog(app, "old", 1)
    app.wait(lambda: len(dialog.directory_inspector.occupied_paths()) == 3, "the directories to be inspected", 20)
    assert not dialog.review_button.isEnabled()
    assert "was a brick of a deleted volume and still contains 1 entry" in dialog.notes.texts()[0]
    assert "rename them, reuse them or choose a different" in dialog.hint.text()
    app.shot(output, "lab-create-leftovers", dialog)
    dialog.set_aside_box.setChecked(True)
    plan = app.review(dialog)
    assert [step.command.argv[0] for step in plan.plan.steps] == ["sh", "sh", "sh", "gluster", "gluster"]
    app.finish(app.agree(plan))
    app.wait_volume("old", lambda v: all(b.online for b in v.bricks), "created and started")
    for n in (1, 2, 3):
        assert cluster.sh(n, "cat /bricks/d1/old.before-*/old-file").stdout == "kept\n"
        assert cluster.sh(n, "ls /bricks/d1/old").stdout == ""
    app.do(VolumeAction.DELETE, "old")


def test_failed_create_restores_old_directory_names(app: App, cluster: Lab) -> None:
    leave_old_bricks(cluster, "back", 2)
    dialog = open_filled_dialog(app, "back", 2)
    app.wait(lambda: len(dialog.directory_inspector.occupied_paths()) == 3, "the directories to be inspected", 20)
    dialog.set_aside_box.setChecked(True)
    plan = app.review(dialog)
    cluster.sh(2, "touch /bricks/d2/back/another && setfattr -x trusted.glusterfs.volume-id /bricks/d2/back")
    job = app.agree(plan)
    app.wait(lambda: is_finished(job), "its end")
    assert job.state is JobState.FAILED
    assert "has changed since the plan was made" in str(job.error)
    for n in (1, 2, 3):
        assert "old-file" in cluster.sh(n, "ls /bricks/d2/back").stdout
        assert cluster.sh(n, "ls -d /bricks/d2/back.before-* 2>/dev/null | wc -l").stdout.strip() == "0"
    assert app.volume("back") is None
    cluster.sh(2, "rm -rf /bricks/d2/back")


def test_old_bricks_can_be_reused_with_force(app: App, cluster: Lab) -> None:
    leave_old_bricks(cluster, "again", 3)
    dialog = open_filled_dialog(app, "again", 3)
    app.wait(lambda: len(dialog.directory_inspector.occupied_paths()) == 3, "the directories to be inspected", 20)
    dialog.force_box.setChecked(True)
    app.finish(app.agree(app.review(dialog)))
    app.wait_volume("again", lambda v: all(b.online for b in v.bricks), "created and started")
    assert cluster.sh(1, "cat /bricks/d3/again/old-file").stdout == "kept\n"
    app.do(VolumeAction.DELETE, "again")


def test_invalid_brick_locations_are_rejected(app: App, cluster: Lab) -> None:
    cluster.sh(1, "mkdir -p /bricks/d1/taken && touch /bricks/d1/file")
    dialog = open_filled_dialog(app, "nowhere", 1)
    for directory, words in (
        ("deep/below", "/bricks/d1/deep/below on node1: the parent directory does not exist"),
        ("file", "/bricks/d1/file on node1 exists but is not a directory"),
    ):
        app.type(dialog.form.directory, directory)
        app.wait(lambda words=words: words in dialog.hint.text(), words, 20)
        assert not dialog.review_button.isEnabled()
    app.type(dialog.form.directory, "fresh")
    app.wait(dialog.review_button.isEnabled, "a directory that suits", 20)
    dialog.discard_button.click()
    cluster.sh(1, "rm -rf /bricks/d1/taken /bricks/d1/file")


def test_volume_can_be_created_by_keyboard_only(app: App, cluster: Lab) -> None:
    app.page("gluster")
    storage = app.workspace.services["gluster"]
    app.wait(storage.create_button.isEnabled, "the volumes", 30)
    storage.create_button.setFocus()
    QTest.keyClick(storage.create_button, Qt.Key.Key_Space)
    dialog = storage.proposals.create_dialog
    assert dialog is not None
    app.wait(dialog.isVisible, "the dialog", 10)
    QTest.keyClicks(dialog.focusWidget() or dialog.form.name, "keys")
    assert dialog.form.volume_name() == "keys"
    for _n in range(40):
        if dialog.disk_tree.hasFocus():
            break
        QTest.keyClick(dialog.focusWidget(), Qt.Key.Key_Tab)
    assert dialog.focusWidget() is dialog.disk_tree
    for key in disks(2):
        QTest.keyClick(dialog.disk_tree, Qt.Key.Key_Home)
        for _n in range(60):
            if dialog.disk_tree.current_key() == key:
                break
            QTest.keyClick(dialog.disk_tree, Qt.Key.Key_Down)
        QTest.keyClick(dialog.disk_tree, Qt.Key.Key_Return)
    app.wait(dialog.review_button.isEnabled, f"a complete volume; {dialog.missing_input_text()}", 20)
    QTest.keyClick(dialog, Qt.Key.Key_Return, CTRL)
    plan = app.plan()
    before = {job.number for job in app.jobs.listed_jobs}
    assert plan.focusWidget() is plan.run_button
    QTest.keyClick(plan.run_button, Qt.Key.Key_Space)
    app.wait(lambda: {job.number for job in app.jobs.listed_jobs} - before, "the job", 10)
    app.finish(app.jobs.listed_jobs[0])
    volume = app.wait_volume("keys", lambda v: all(b.online for b in v.bricks), "created and started")
    assert [brick.node for brick in volume.bricks] == ["node1", "node2", "node3"]
    assert [brick.host for brick in volume.bricks] == ["store1", "store2", "store3"]
    app.do(VolumeAction.DELETE, "keys")


def test_offline_node_with_other_pool_name_keeps_its_bricks(cluster: Lab) -> None:
    """The CLI has never seen the node online, and the other nodes print a login banner."""
    cluster.exec(1, "gluster", "--mode=script", "volume", "create", "solo", "store3:/bricks/d3/solo")
    cluster.exec(1, "gluster", "--mode=script", "volume", "start", "solo")
    for n in (1, 2):
        cluster.sh(n, "usermod -s /bin/bash root && echo 'printf Welcome' >/root/.bashrc")
    cluster.poweroff(3)
    try:
        status = cli(cluster, cluster.profile_path, "status").stdout
        removal = cli(cluster, cluster.profile_path, "node", "remove", "node3", "--dry-run")
    finally:
        cluster.poweron(3)
        cluster.wait_healthy()
    assert "Without this node, all files of solo are inaccessible" in " ".join(status.split())
    assert removal.returncode == 2
    assert "solo has no replica" in " ".join(removal.stderr.split())


def test_network_failure_during_create_is_not_reported_as_success(app: App, cluster: Lab, output: Path) -> None:
    """GlusterFS still considers node3 connected and waits for it, so it is unknown whether the volume exists."""
    dialog = open_filled_dialog(app, "cable", 1)
    plan = app.review(dialog)
    cluster.unplug(3)
    try:
        job = app.agree(plan)
        app.wait(lambda: is_finished(job), "its end", 150)
        app.shot(output, "lab-create-cable-pulled")
    finally:
        cluster.plug(3)
    assert job.state is JobState.FAILED
    message = f"{job.error} {getattr(job.error, 'hint', '')}"
    assert isinstance(job.error, OutcomeUnknown) or "node3" in message
    app.wait(
        lambda: app.controller.state.state_of(GLUSTER) and not app.controller.state.state_of(GLUSTER).status_error,
        "the cable",
        240,
    )

    def status_matches() -> bool:
        """Return whether the application shows the same status as the nodes."""
        actual = cluster.sh(1, "gluster volume info cable 2>/dev/null | grep ^Status || true").stdout.strip()
        seen = app.volume("cable")
        return actual == (f"Status: {seen.status.value}" if seen else "")

    app.wait(status_matches, "the status_matches about cable", 60)
    left = app.volume("cable")
    if left is not None and left.status is VolumeStatus.STARTED:
        app.do(VolumeAction.STOP, "cable")
