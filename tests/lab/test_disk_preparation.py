"""Prepare and wipe real block devices. Thin LVM needs a guest; see test_thin_lvm.py."""

import json
import re
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from nasclustergui.cluster.disks.dialog import PrepareDiskDialog
from nasclustergui.core.errors import InvalidInput, PlanOutdated
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.machines.block_devices.model import BrickDiskSpec, DeviceState, DiskSurvey
from nasclustergui.machines.block_devices.plans import plan_prepare_disks, plan_wipe_disk
from nasclustergui.machines.block_devices.text import describe_contents
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.actions import VolumeAction
from nasclustergui.subsystems.gluster.dialogs.draft import SlotPosition
from nasclustergui.subsystems.gluster.dialogs.slot_paint import disk_mime_data
from nasclustergui.subsystems.gluster.disk_replacement.remedy import BrickRemedy
from nasclustergui.subsystems.gluster.model import VolumeType
from tests.gui.drags import drop
from tests.lab import disk_signatures as signatures
from tests.lab import test_window_disk as wizard
from tests.lab.app import App
from tests.lab.cluster import Lab
from tests.lab.files import Mount
from tests.lab.shell import Completed

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = dict(nodes=3, disks=1, disk_mb=320, etcd=False)
# The script that writes each kind of content, and a pattern for its description
CONTENTS = {
    "xfs": ("mkfs.xfs -q $1", "xfs file system"),
    "swap": ("mkswap $1", "swap signature"),
    "partitions": (signatures.write_script(signatures.partition_table()), "partition table"),
    "lvm": (signatures.write_script(signatures.lvm_label()), "LVM physical volume"),
    "raid": (signatures.write_script(signatures.raid_superblock()), "RAID member"),
    # Since util-linux 2.41, libblkid needs a complete ZFS label.
    "zfs": (signatures.write_script(signatures.zfs_uberblocks()), "ZFS pool member|unrecognised data"),
    "ceph": (signatures.write_script(signatures.ceph_label()), "Ceph OSD"),
    "middle": (signatures.write_script({160 << 20: b"x"}), "unrecognised data"),
    "last-byte": (signatures.write_script({(320 << 20) - 1: b"x"}), "unrecognised data"),
}


@pytest.fixture
def disk(cluster: Lab) -> Iterator[str]:
    """A blank disk on node1."""
    device = cluster.add_disk(1)
    cluster.sh(1, "cp /etc/fstab /root/fstab")
    yield device
    cluster.sh(1, f"umount {device}; cp /root/fstab /etc/fstab && systemctl daemon-reload")
    cluster.remove_disk(1, device)


def survey(session: Session) -> DiskSurvey:
    return session.nodes_manager.survey_disks("node1", Job("survey"))


def preparation_plan(session: Session, disk: str, mount_point: str = "/bricks/new") -> Plan:
    return plan_prepare_disks(survey(session), [BrickDiskSpec(disk, mount_point)], session.profile.name)


def run_plan(session: Session, plan: Plan) -> None:
    session.executor.run(plan, Job(plan.title), typed_confirmation=plan.confirmation_name)


def run_step(cluster: Lab, step: Step) -> Completed:
    """Run only the command, as an exported script does."""
    return cluster.exec(1, *step.command.argv, check=False)


def assert_refused(cluster: Lab, step: Step, disk: str, reason: str) -> None:
    before = cluster.exec(1, "cksum", disk).stdout
    result = run_step(cluster, step)
    assert result.returncode == 1
    assert reason in result.stderr
    assert cluster.exec(1, "cksum", disk).stdout == before


def cli(cluster: Lab, *words: str) -> Completed:
    program = (sys.executable, "-m", "nasclustergui", "--cluster", str(cluster.profile_path))
    return cluster.hub(*program, "node", "disk", *words, check=False, timeout=180)


@pytest.mark.parametrize("kind", CONTENTS)
def test_disk_with_contents_is_never_formatted_but_can_be_wiped(
    cluster: Lab, session: Session, disk: str, kind: str
) -> None:
    script, description = CONTENTS[kind]
    planned_while_blank = preparation_plan(session, disk)
    cluster.exec(1, "sh", "-c", script, "sh", disk)
    assert re.fullmatch(description, describe_contents(survey(session).require_device(disk)))
    with pytest.raises(InvalidInput, match="is not blank"):
        preparation_plan(session, disk)
    assert_refused(cluster, planned_while_blank.steps[0], disk, "is not blank")
    run_plan(session, plan_wipe_disk(survey(session), disk, session.profile.name))
    assert survey(session).require_device(disk).state is DeviceState.BLANK


def test_disk_swapped_between_plan_and_run_is_left_alone(cluster: Lab, session: Session, disk: str) -> None:
    prepare = preparation_plan(session, disk)
    cluster.exec(1, "mkswap", disk)
    wipe = plan_wipe_disk(survey(session), disk, session.profile.name)
    cluster.exec(1, "mkswap", disk)
    assert_refused(cluster, wipe.steps[0], disk, "has changed since the plan was made")
    cluster.swap_disk(1, disk)
    for plan in (prepare, wipe):
        with pytest.raises(PlanOutdated):
            run_plan(session, plan)
        assert_refused(cluster, plan.steps[0], disk, "is not the disk from the plan")


@pytest.mark.long
@pytest.mark.parametrize("steps_done", [1, 2])
def test_interrupted_preparation_is_finished(cluster: Lab, session: Session, disk: str, steps_done: int) -> None:
    steps = preparation_plan(session, disk).steps
    assert [run_step(cluster, step).returncode for step in steps[:steps_done]] == [0] * steps_done
    if steps_done == 1:  # as an interrupted mkfs.xfs leaves it
        cluster.exec(1, "xfs_db", "-x", "-c", "sb 0", "-c", "write -d inprogress 1", disk)
    assert survey(session).require_device(disk).state is DeviceState.UNFINISHED
    run_plan(session, preparation_plan(session, disk))
    cluster.sh(1, "echo kept > /bricks/new/file && umount /bricks/new")
    assert [run_step(cluster, step).returncode for step in steps] == [0, 0, 0]
    assert cluster.sh(1, "cat /bricks/new/file; grep -c /bricks/new /etc/fstab").stdout == "kept\n1\n"


@pytest.mark.long
def test_foreign_file_system_is_not_adopted_after_an_interruption(cluster: Lab, session: Session, disk: str) -> None:
    step = preparation_plan(session, disk).steps[0]
    assert run_step(cluster, step).returncode == 0
    cluster.exec(1, "mkfs.xfs", "-qf", disk)
    assert survey(session).require_device(disk).state is DeviceState.HAS_DATA
    assert_refused(cluster, step, disk, "is not blank")


@pytest.mark.long
def test_mount_point_with_files_is_refused_before_formatting(cluster: Lab, session: Session, disk: str) -> None:
    assert_refused(cluster, preparation_plan(session, disk, "/var/log").steps[0], disk, "not an empty directory")


@pytest.mark.long
@pytest.mark.parametrize("missing", ["wipefs", "device"])
def test_disk_that_cannot_be_checked_is_unknown(cluster: Lab, session: Session, disk: str, missing: str) -> None:
    step = preparation_plan(session, disk).steps[0]
    path = disk if missing == "device" else "/usr/sbin/wipefs"
    cluster.exec(1, "mv", path, f"{path}.away")
    try:
        assert survey(session).require_device(disk).state is DeviceState.UNKNOWN
        assert "Nothing was written" in run_step(cluster, step).stderr
    finally:
        cluster.exec(1, "mv", f"{path}.away", path)


@pytest.mark.long
def test_survey_ends_although_a_stand_in_for_cmp_hangs(cluster: Lab, session: Session, disk: str) -> None:
    script = '#!/bin/sh\nwhile [ -e "$0" ]; do sleep 1; done; exit 2\n'
    cluster.exec(1, "sh", "-c", "cat > $0 && chmod +x $0", "/usr/local/bin/cmp", text=script)
    try:
        assert survey(session).require_device(disk).state is DeviceState.UNKNOWN
    finally:
        cluster.exec(1, "rm", "/usr/local/bin/cmp")


@pytest.mark.long
def test_command_line_prepares_a_disk_that_returns_at_boot_and_may_die(cluster: Lab, disk: str) -> None:
    cluster.exec(1, "mkswap", disk)
    assert "--confirm node1:" in cli(cluster, "wipe", "node1", disk, "--yes").stderr
    assert cli(cluster, "wipe", "node1", disk, "--yes", "--confirm", f"node1:{Path(disk).name}").returncode == 0
    assert "Blank" in cli(cluster, "list").stdout
    prepare = ("prepare", "node1", disk, "--mount-point", "/bricks/new/", "--yes", "--ensure", "--json")
    assert "mkfs.xfs" in cli(cluster, *prepare[:5], "--script").stdout
    assert json.loads(cli(cluster, *prepare).stdout)["changed"] is True
    cluster.poweroff(1)
    cluster.poweron(1)
    assert json.loads(cli(cluster, *prepare).stdout)["changed"] is False
    listed = json.loads(cli(cluster, "list", "node1", "--json").stdout)["disks"]
    assert [item["state"] for item in listed if item["device"] == disk] == ["prepared"]
    assert "isize=512" in cluster.exec(1, "xfs_info", "/bricks/new").stdout
    assert "bricks-new.mount" in cluster.sh(1, "systemctl show -p After glusterd").stdout
    cluster.poweroff(1)
    cluster.swap_disk(1, disk)
    cluster.poweron(1)
    cluster.wait_healthy()
    assert "not permitted" in cluster.sh(1, "mkdir /bricks/new/data", check=False).stderr


@pytest.mark.long
def test_disks_tab_wipes_and_prepares(cluster: Lab, disk: str, app: App, output: Path) -> None:
    cluster.exec(1, "mkswap", disk)
    app.page("nodes")
    app.workspace.nodes_page.run_action("nodes.disks:node1")
    tab = app.workspace.nodes_page.node_page.machine_tabs["disks"]
    bar = tab.action_bar
    app.wait(lambda: tab.tree.select_key(f"disk/{disk}") and bar.wipe_button.isEnabled(), "the survey")
    assert "swap signature" in bar.status()
    assert not bar.prepare_button.isEnabled()
    app.shot(output, "lab-disks-tab")
    app.click(bar.wipe_button)
    app.shot(output, "lab-disks-wipe", app.plan())
    app.finish(app.agree(app.plan()))
    app.wait(bar.prepare_button.isEnabled, "the blank disk")
    app.click(bar.prepare_button)
    dialog = bar.window().findChild(PrepareDiskDialog)
    app.shot(output, "lab-disks-prepare", dialog)
    app.click(dialog.review_button)
    app.finish(app.agree(app.plan()))
    app.wait(lambda: "mounted at /bricks/" in bar.status(), "the mounted disk")
    assert not bar.wipe_button.isEnabled()


@pytest.mark.long
def test_volume_is_created_and_repaired_with_blank_disks(cluster: Lab, app: App, output: Path) -> None:
    assert {cluster.add_disk(n) for n in (1, 2, 3)} == {"/dev/sdb"}
    controller = app.workspace.controller
    controller.disk_poller.poll_now()
    app.wait(lambda: sum(disk.is_blank for disk in controller.disks) == 3, "the blank disks")
    dialog = app.open_create()
    app.fill_volume_form(dialog, "data", VolumeType.REPLICATE)
    editor = dialog.set_editor
    for slot, blank_disk in enumerate(disk for disk in controller.disks if disk.is_blank):
        assert drop(editor, disk_mime_data(blank_disk), editor.slot_rect(SlotPosition(0, slot)).center().toPoint())
    app.shot(output, "lab-disks-create", dialog)
    plan = app.review(dialog)
    app.shot(output, "lab-disks-create-plan", plan)
    app.finish(app.agree(plan))
    cluster.sh(1, "for i in $(seq 20); do gluster volume set data cluster.heal-timeout 5 && break; sleep 1; done")
    with Mount(cluster, "data") as mount:
        mount.write_many(5, 4096)
    expected = wizard.checksums(cluster, 1, "/bricks/sdb/data")

    app.wait(lambda: not any(disk.is_blank for disk in controller.disks), "the mounted disks")
    cluster.poweroff(3)
    cluster.swap_disk(3, "/dev/sdb")
    cluster.poweron(3)
    app.wait(lambda: any(disk.is_blank for disk in controller.disks), "the new disk", 120)
    app.wait_volume("data", lambda volume: volume.bricks[2].online is False, "its dead brick")
    assert cluster.sh(3, "ls -A /bricks/sdb").stdout == ""
    repair = wizard.open_wizard(app, "data", VolumeAction.REPLACE_FAILED_DISK)
    same_path = repair.remedy_choice.radios[BrickRemedy.RESET_BRICK]

    def is_offered() -> bool:
        """Check again until the rebooted node is back in the pool."""
        wizard.wait_for_diagnosis(app, repair)
        wizard.refresh_diagnosis(app, repair)
        return same_path.isEnabled()

    app.wait(is_offered, f"the blank disk at the same path; at first: {repair.diagnosis()}")
    app.click(same_path)
    app.shot(output, "lab-disks-same-path", repair)
    app.finish(app.agree(wizard.review(app, repair)))
    assert wizard.checksums(cluster, 3, "/bricks/sdb/data") == expected

    cluster.add_disk(3)
    controller.disk_poller.poll_now()
    move = wizard.open_wizard(app, "data", VolumeAction.REPLACE_BRICK, "node3:/bricks/sdb/data")
    wizard.select_destination(app, move, "node3:/bricks/sdc")
    app.finish(app.agree(wizard.review(app, move)))
    assert wizard.checksums(cluster, 3, "/bricks/sdc/data") == expected
