"""Every DRBD operation through the window, against the real 8.4 module, with the data checked on both nodes."""

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Risk
from nasclustergui.ui.jobs.runner import is_finished
from nasclustergui.ui.plans.dialog import PlanDialog
from tests.lab.cluster import Lab
from tests.lab.drbd_app import DrbdApp
from tests.lab.drbd_pair import (
    IN_SYNC,
    MOUNT_POINT,
    WAIT_SECONDS,
    create_pair,
    disk_checksum,
    file_checksum,
    kernel_status,
    wait_for_status,
    write_file,
)
from tests.lab.program import PROGRAM
from tests.support.drbd_dragging import drop_disk

pytestmark = [pytest.mark.lab, pytest.mark.guests]
LAB = {"nodes": 0, "guests": 2}


class OperatorApp(DrbdApp):
    def start(self, action: str, row: str = "r0") -> Any:
        """Trigger an action once it is offered for the row, and return its form if it has one."""
        table = self.drbd.table

        def is_offered() -> bool:
            buttons = table.applicable_buttons() if table.tree.select_key(row) else []
            return any(table.actions_by_button[button].id == action and button.isEnabled() for button in buttons)

        self.wait(is_offered, f"{action} on {row}", WAIT_SECONDS)
        table.trigger_action(action)
        return table.dialog

    def wait_examined(self, form: Any) -> None:
        self.wait(lambda: "Examining" not in form.validation_error(), "the disks", WAIT_SECONDS)

    def proposed(self, form: Any = None) -> PlanDialog:
        if form is not None:
            self.wait_examined(form)
            self.click(form.review_button)
        self.wait(lambda: self.workspace.plan_dialog or self.dialogs(), "a plan", WAIT_SECONDS)
        return self.plan()

    def execute(self, plan: PlanDialog) -> Job:
        job = self.agree(plan)
        self.wait(lambda: is_finished(job), job.title, 2 * WAIT_SECONDS)
        return job

    def complete(self, form: Any) -> Job:
        return self.finish(self.execute(self.proposed(form)))

    def perform(self, action: str, row: str = "r0") -> Job:
        return self.complete(self.start(action, row))

    def fail(self, form: Any) -> Job:
        job = self.execute(self.proposed(form))
        assert job.state is JobState.FAILED
        for dialog in self.dialogs():
            dialog.reject()
        return job

    def wait_primaries(self, *nodes: str, name: str = "r0") -> None:
        self.wait(lambda: tuple(each.node for each in self.resource(name).primaries) == nodes, "roles", WAIT_SECONDS)


@pytest.fixture(scope="module")
def checksum(cluster: Lab) -> str:
    """The checksum of the file "first" on the saved pair."""
    create_pair(cluster)
    written = write_file(cluster, 1, "first")
    cluster.save_guests()
    return written


@pytest.fixture
def lab(cluster: Lab, checksum: str) -> Lab:
    cluster.restore_guests()
    wait_for_status(cluster, 1, IN_SYNC)
    return cluster


@pytest.fixture
def window(lab: Lab) -> Iterator[OperatorApp]:
    with OperatorApp.on(lab) as opened:
        yield opened


def assert_mirrored(lab: Lab, disks: tuple[str, str] = ("/dev/vdb", "/dev/vdb"), minor: int = 0) -> str:
    """Compare the backing disks, while a file system on them is frozen, and return their checksum."""
    wait_for_status(lab, 1, IN_SYNC, minor)
    for n in (1, 2):
        lab.sh(n, f"! mountpoint -q {MOUNT_POINT} || fsfreeze --freeze {MOUNT_POINT}")
    first, second = (disk_checksum(lab, n, disk, minor) for n, disk in enumerate(disks, start=1))
    for n in (1, 2):
        lab.sh(n, f"! mountpoint -q {MOUNT_POINT} || fsfreeze --unfreeze {MOUNT_POINT}")
    assert first == second
    return first


def command(lab: Lab, *arguments: str) -> tuple[int, Any]:
    return run_json(lab, "drbd", *arguments)


def run_json(lab: Lab, *arguments: str) -> tuple[int, Any]:
    argv = (*PROGRAM, "--cluster", str(lab.profile_path), *arguments, "--json")
    result = lab.hub(*argv, check=False, timeout=2 * WAIT_SECONDS)
    return result.returncode, json.loads(result.stdout)


def test_switch_over_moves_the_mount(lab: Lab, window: OperatorApp, checksum: str, output: Path) -> None:
    form = window.start("promote", "r0/node2")
    form.force_box.setChecked(True)
    assert "node1 is still primary" in form.validation_error()
    form.reject()

    plan = window.proposed(window.start("switch-over"))
    window.shot(output, "drbd-switch-over", plan)
    window.finish(window.execute(plan))

    assert "ro:Secondary/Primary" in kernel_status(lab, 1)
    assert "noatime" in lab.exec(2, "findmnt", MOUNT_POINT).stdout
    assert file_checksum(lab, 2, "first") == checksum
    write_file(lab, 2, "second")
    assert_mirrored(lab)


@pytest.mark.long
def test_failed_mount_rolls_back(lab: Lab, window: OperatorApp, checksum: str) -> None:
    lab.exec(2, "mount", "-t", "tmpfs", "other", MOUNT_POINT)
    job = window.fail(window.start("switch-over"))
    assert "Another file system is mounted" in str(job.error)
    assert "ro:Primary/Secondary" in kernel_status(lab, 1)
    assert file_checksum(lab, 1, "first") == checksum


@pytest.mark.long
def test_power_cut_of_the_primary(lab: Lab, window: OperatorApp) -> None:
    last = write_file(lab, 1, "last")
    lab.poweroff(1)
    window.wait_primaries()
    form = window.start("promote")
    window.type(form.mount_point, MOUNT_POINT)
    assert "not known whether node1 is still primary" in form.validation_error()
    form.force_box.setChecked(True)
    assert form.plan.risk is Risk.DESTRUCTIVE
    window.complete(form)
    assert file_checksum(lab, 2, "last") == last
    write_file(lab, 2, "meanwhile")

    lab.poweron(1)
    window.perform("up", "r0/node1")
    assert_mirrored(lab)


@pytest.mark.long
def test_node_that_is_behind_and_its_resync(lab: Lab, window: OperatorApp) -> None:
    form = window.start("limit-sync")
    window.type(form.rate, "250K")
    window.complete(form)
    window.perform("disconnect", "r0/node2")
    lab.sh(1, f"head -c 45M /dev/zero >{MOUNT_POINT}/large")
    window.perform("demote")
    status, refusal = command(lab, "promote", "r0", "node2", "--yes")
    assert status == 2
    assert "node1 has changes that node2 lacks" in str(refusal)

    window.perform("connect")
    window.perform("pause-sync")
    assert "cs:PausedSyncT" in kernel_status(lab, 2)
    assert command(lab, "limit-sync", "r0", "100M", "--yes", "--ensure")[1]["changed"] is True
    assert command(lab, "limit-sync", "r0", "100M", "--yes", "--ensure")[1]["changed"] is False
    window.perform("resume-sync")
    assert command(lab, "wait", "r0")[0] == 0
    assert_mirrored(lab)
    window.perform("down")
    assert [kernel_status(lab, n) for n in (1, 2)] == ["", ""]


@pytest.mark.long
def test_repair_from_a_primary_and_between_secondaries(lab: Lab, window: OperatorApp) -> None:
    for n in (1, 2):
        lab.sh(n, "sed -i 's/verify-alg crc32c;//' /etc/drbd.d/r0.res && drbdadm adjust r0")
    lab.exec(1, "umount", MOUNT_POINT)
    correct = disk_checksum(lab, 1)
    for damaged, source in ((2, "node1"), (1, "node2")):
        lab.sh(damaged, "dd if=/dev/urandom of=/dev/vdb bs=64k seek=700 count=2 oflag=direct")
        window.wait_resource(lambda resource: not resource.out_of_sync_bytes, "no known differences")
        window.perform("verify")
        assert command(lab, "wait", "r0")[0] == 1
        window.wait_resource(
            lambda resource: all(
                each.out_of_sync_bytes and not each.replication.is_verifying for each in resource.peer_volumes
            ),
            "the differences",
        )
        form = window.start("repair")
        form.node_box.setCurrentIndex(form.node_box.findData(source))
        window.complete(form)
        assert assert_mirrored(lab) == correct
        lab.exec(1, "drbdadm", "secondary", "r0")


def block_of(lab: Lab, name: str) -> int:
    """Return the offset of a block of this file on the device."""
    script = f"debugfs -R 'bmap /{name} 5' /dev/drbd0 && stat -fc %S {MOUNT_POINT}"
    block, block_size = map(int, lab.sh(1, script).stdout.split())
    return block * block_size // 4096 * 4096


@pytest.mark.long
def test_only_good_copy_survives_until_the_repair(lab: Lab, checksum: str) -> None:
    offset = block_of(lab, "first")
    lab.sh(1, f"dd if=/dev/urandom of=/dev/vdb bs=4096 seek={offset // 4096} count=1 oflag=direct")
    assert command(lab, "verify", "r0", "--yes")[0] == 0
    status, shown = command(lab, "wait", "r0")
    assert status == 1
    (verification,) = shown["verifications"]
    assert (verification["outcome"], verification["differing_ranges"]) == ("complete", [[offset, 4096]])
    for arguments in (("disconnect", "r0"), ("down", "r0", "node2"), ("switch-over", "r0", "node2")):
        assert command(lab, *arguments, "--yes")[0] != 0
    assert "nothing that a plan could fix" in str(run_json(lab, "node", "prepare-reboot", "node1", "--yes"))
    assert "cs:Connected ro:Primary/Secondary" in kernel_status(lab, 1)

    lab.exec(2, "drbdadm", "disconnect", "r0")
    for n in (1, 2):
        lab.exec(n, "dmesg", "--clear")
    assert "blocks on node2 with those of node1" in str(command(lab, "connect", "r0", "--dry-run"))
    assert command(lab, "connect", "r0", "--yes")[0] != 0
    assert "cs:StandAlone" in kernel_status(lab, 2)
    lab.sh(2, f"drbdadm primary r0 && mount -o ro /dev/drbd0 {MOUNT_POINT}")
    assert file_checksum(lab, 2, "first") == checksum


@pytest.mark.long
def test_incomplete_verification_is_not_a_clean_one(lab: Lab) -> None:
    for n in (1, 2):
        lab.exec(n, "drbdadm", "disk-options", "--resync-rate=250k", "r0")
    assert command(lab, "verify", "r0", "--yes")[0] == 0
    assert command(lab, "stop-verify", "r0", "--yes")[0] == 0
    status, shown = command(lab, "wait", "r0")
    assert (status, shown["verifications"][0]["outcome"]) == (1, "stopped")

    assert command(lab, "verify", "r0", "--yes")[0] == 0
    lab.sh(2, "drbdadm disconnect r0 && drbdadm connect r0")
    wait_for_status(lab, 1, IN_SYNC)
    status, shown = command(lab, "wait", "r0")
    assert (status, shown["verifications"][0]["outcome"]) == (1, "interrupted")

    for n in (1, 2):
        lab.exec(n, "drbdadm", "adjust", "r0")
    assert command(lab, "verify", "r0", "--yes")[0] == 0
    assert command(lab, "wait", "r0")[0] == 0


def can_write(lab: Lab) -> bool:
    return not lab.sh(1, f"head -c 300k /dev/zero >{MOUNT_POINT}/test && sync", check=False).returncode


def probe_failures(lab: Lab) -> str:
    status, shown = run_json(lab, "probe")
    assert "drbd/r0/0" in str(shown)
    return str(shown) if status else ""


@pytest.mark.long
def test_probes_notice_a_frozen_full_or_failed_file_system(lab: Lab) -> None:
    assert not probe_failures(lab)
    lab.exec(1, "fsfreeze", "--freeze", MOUNT_POINT)
    assert "no-response" in probe_failures(lab)
    lab.exec(1, "fsfreeze", "--unfreeze", MOUNT_POINT)

    lab.sh(1, f"cat /dev/zero >{MOUNT_POINT}/filler; sync")
    assert "no-space" in probe_failures(lab)
    lab.sh(1, f"rm {MOUNT_POINT}/filler && sync")

    trigger_error = "echo test >/sys/fs/ext4/drbd0/trigger_fs_error"
    lab.sh(1, f"mount -o remount,errors=continue {MOUNT_POINT} && {trigger_error}")
    assert can_write(lab)
    assert not probe_failures(lab)
    assert command(lab, "show", "r0")[1]["status"] == "file-system-errors"
    lab.sh(1, f"mount -o remount,errors=remount-ro {MOUNT_POINT} && {trigger_error}")
    assert not can_write(lab)
    assert "read-only" in probe_failures(lab)


@pytest.mark.long
def test_probes_notice_a_full_file_system_on_a_logical_volume(lab: Lab) -> None:
    commands = (
        f"umount {MOUNT_POINT}",
        "vgcreate --devices /dev/drbd0 --yes --force stacked /dev/drbd0",  # not its backing disk
        "lvcreate --devices /dev/drbd0 --yes --size 24M --name files stacked",
        "mkfs.ext4 -q /dev/stacked/files",
        "mkdir '/srv/my files'",
        "mount /dev/stacked/files '/srv/my files'",
    )
    lab.sh(1, " && ".join(commands), timeout=300)
    status, shown = run_json(lab, "probe")
    assert not status
    assert [(found["key"], found["level"]) for found in shown["endpoints"]] == [("drbd/r0/stacked", "access")]
    lab.sh(1, "cat /dev/zero >'/srv/my files/filler'; sync")
    status, shown = run_json(lab, "probe")
    assert status
    assert "no-space" in str(shown)
    assert "/srv/my files" in str(shown)


@pytest.mark.long
def test_round_trip_follows_a_switch_over_that_waits_for_a_probe(lab: Lab) -> None:
    profile = lab.profile_path.read_text()
    try:
        assert run_json(lab, "probe", "setup", "--yes")[0] == 0
        # Like a probe, this keeps the file system busy while it holds the lock. It ends once the unmount waits.
        wait = "until grep -q -- '-> FLOCK' /proc/locks; do sleep 1; done"
        lab.sh(1, f'cd {MOUNT_POINT} && setsid flock -s /sys/block/drbd0 sh -c "{wait}" >/dev/null 2>&1 &')
        assert command(lab, "switch-over", "r0", "node2", "--yes")[0] == 0
        status, shown = run_json(lab, "probe")
        assert status == 0
        assert "round-trip" in str(shown)
        assert not lab.exec(2, "ls", "-A", f"{MOUNT_POINT}/.nascluster-probe").stdout
        assert run_json(lab, "probe", "remove", "--yes")[0] == 0
        assert ".nascluster-probe" not in lab.exec(2, "ls", "-A", MOUNT_POINT).stdout
    finally:
        lab.profile_path.write_text(profile)


@pytest.mark.long
def test_reboot_check_reads_what_the_next_boot_needs(lab: Lab) -> None:
    def reasons() -> str:
        decision = run_json(lab, "node", "may-reboot", "node2")[1]
        return str([reason for reason in decision["reasons"] if reason["answer"] != "go"] or "")

    lab.sh(
        2, f"systemctl enable drbd && echo '/dev/drbd0 {MOUNT_POINT} ext4 noauto' >>/etc/fstab", timeout=WAIT_SECONDS
    )
    assert not reasons()
    lab.sh(2, "sed -i s/noauto/defaults/ /etc/fstab && mv $(modinfo -n drbd) /root")
    lab.sh(2, "ip address add 10.77.0.92/24 dev eth0")
    for n in (1, 2):
        lab.sh(n, "sed -i s/10.77.0.12:/10.77.0.92:/ /etc/drbd.d/r0.res && drbdadm adjust r0", timeout=WAIT_SECONDS)
    found = reasons()
    for expected in ("DRBD devices cannot be used that early", "does not have drbd", "10.77.0.92 is in none"):
        assert expected in found
    lab.sh(2, "drbdadm down r0 && ip address delete 10.77.0.92/24 dev eth0")
    assert "does not have its replication address" in str(command(lab, "show", "r0"))


@pytest.mark.long
def test_added_volume_gets_its_first_sync_and_a_small_file_system_grows(lab: Lab) -> None:
    volumes = "volume 1 { device minor 1; disk /dev/vdc; meta-disk internal; } volume 0 { device /dev/drbd0;"
    for n in (1, 2):
        edit = f"s,device /dev/drbd0;,{volumes},; s,^  meta-disk internal;,& }},"
        lab.exec(n, "sed", "-i", edit, "/etc/drbd.d/r0.res")
        lab.sh(n, "drbdadm create-md r0/1 && drbdadm adjust r0", timeout=WAIT_SECONDS)
    wait_for_status(lab, 1, "cs:Connected .*ds:Inconsistent/Inconsistent", minor=1)
    assert command(lab, "show", "r0")[1]["status"] == "never-synced"
    assert command(lab, "first-sync", "r0", "--yes", "--confirm", "r0")[0] == 0
    wait_for_status(lab, 1, IN_SYNC, minor=1)

    lab.sh(1, "mkfs.ext4 -q /dev/drbd1 32M && mount /dev/drbd1 /mnt", timeout=WAIT_SECONDS)
    assert command(lab, "resize", "r0", "--yes")[0] == 0
    assert int(lab.exec(1, "findmnt", "-nbo", "SIZE", "/mnt").stdout) > 50 << 20
    assert "already fills its smallest disk" in str(command(lab, "resize", "r0", "--dry-run"))


@pytest.mark.long
def test_replace_a_disk_and_resize(lab: Lab, window: OperatorApp, checksum: str) -> None:
    lab.exec(2, "drbdadm", "detach", "r0")
    window.perform("attach")
    wait_for_status(lab, 2, IN_SYNC)
    lab.exec(2, "drbdadm", "detach", "r0")
    lab.guests[2].resize_disk("/dev/vdc", 96)
    form = window.start("replace-disk", "r0/node2")
    window.wait_examined(form)
    assert form.disk_box.currentData() == "/dev/vdc"
    window.complete(form)
    wait_for_status(lab, 1, IN_SYNC)
    assert "already fills its smallest disk" in str(command(lab, "resize", "r0", "--dry-run"))

    lab.guests[1].resize_disk("/dev/vdb", 96)
    window.perform("resize")
    assert int(lab.exec(1, "findmnt", "-nbo", "SIZE", MOUNT_POINT).stdout) > 80 << 20
    assert file_checksum(lab, 1, "first") == checksum
    assert_mirrored(lab, disks=("/dev/vdb", "/dev/vdc"))


@pytest.mark.long
def test_dual_primary(lab: Lab, window: OperatorApp) -> None:
    lab.sh(1, f"umount {MOUNT_POINT} && drbdadm secondary r0")
    form = window.start("enable-dual-primary")
    window.wait_examined(form)
    assert "r0 holds ext4" in form.validation_error()
    form.reject()

    lab.sh(1, "drbdadm primary r0 && wipefs --all /dev/drbd0")
    window.perform("enable-dual-primary")
    for n in (1, 2):
        lab.sh(n, f"dd if=/dev/urandom of=/dev/drbd0 bs=64k seek={100 * n} count=2 oflag=direct")
    assert_mirrored(lab)
    window.wait_primaries("node1", "node2")
    window.perform("disable-dual-primary", "r0/node2")
    assert "ro:Secondary/Primary" in kernel_status(lab, 1)
    assert lab.exec(1, "drbdadm", "primary", "r0", check=False).returncode == 11


def open_create_form(window: OperatorApp) -> Any:
    form = window.start("create")
    disks = ("node1:/dev/vdc", "node2:/dev/vdc")
    window.wait(lambda: all(map(form.disks.select_key, disks)), "the disks", WAIT_SECONDS)
    assert drop_disk(form.disks, *disks), [form.disks._disks[disk].device.findings for disk in disks]
    window.type(form.name, "mail-store")
    return form


@pytest.mark.long
def test_create_and_delete(lab: Lab, window: OperatorApp, output: Path) -> None:
    lab.exec(2, "mkfs.ext4", "-q", "/dev/vdc")
    form = open_create_form(window)
    assert "/dev/vdc on node2 is not blank: ext4" in form.validation_error()
    form.overwrite_box.setChecked(True)
    window.shot(output, "drbd-create", form)
    plan = window.proposed(form)
    window.shot(output, "drbd-create-plan", plan)
    job = window.finish(window.execute(plan))
    assert_mirrored(lab, disks=("/dev/vdc", "/dev/vdc"), minor=1)
    secret = lab.exec(1, "grep", "-Eo", "[0-9a-f]{48}", "/etc/drbd.d/mail-store.res").stdout.strip()
    assert secret not in str(job.output)
    status, result = command(lab, "create", "mail-store", "node1:vdc", "node2:vdc", "--ensure", "--yes")
    assert (status, result["changed"]) == (0, False)

    # Starting the boot target again starts the units that were enabled since.
    lab.sh(2, "drbdadm down mail-store && systemctl start multi-user.target", timeout=WAIT_SECONDS)
    wait_for_status(lab, 2, IN_SYNC, minor=1)
    window.perform("remove", "mail-store")
    for n in (1, 2):
        assert lab.sh(n, "find /etc/drbd.d /etc/systemd -name '*mail*'; wipefs /dev/vdc").stdout == ""
        assert kernel_status(lab, n, minor=1) == ""


@pytest.mark.long
def test_disk_that_gets_data_after_planning_is_spared(lab: Lab, window: OperatorApp) -> None:
    form = open_create_form(window)
    lab.exec(2, "mkfs.ext4", "-q", "/dev/vdc", "32M")
    before = disk_checksum(lab, 2, "/dev/vdc")
    job = window.fail(form)
    assert "no longer blank" in str(job.error)
    assert disk_checksum(lab, 2, "/dev/vdc") == before
    lab.exec(1, "cmp", "-n", "64M", "/dev/vdc", "/dev/zero")
    for n in (1, 2):
        assert lab.sh(n, "find /etc/drbd.d /etc/systemd -name '*mail*'").stdout == ""


@pytest.mark.long
def test_command_line_from_the_last_resource_to_a_new_first_one(lab: Lab) -> None:
    def change(*arguments: str) -> bool:
        status, result = command(lab, *arguments, "--yes", "--confirm", "r0", "--ensure")
        assert status == 0, result
        return result["changed"]

    assert change("demote", "r0")
    assert change("delete", "r0")
    assert not change("delete", "r0")
    lab.exec(2, "rmmod", "drbd")
    assert change("create", "r0", "node1:vdc", "node2:vdc")
    assert change("down", "r0", "node2")
    lab.sh(1, "dd if=/dev/urandom of=/dev/drbd0 bs=64k count=2 oflag=direct")
    assert change("replace-disk", "r0", "node2:vdb", "--overwrite")
    assert_mirrored(lab, disks=("/dev/vdc", "/dev/vdb"))
