"""A disk with bricks of two volumes dies, and its successor begins to fail, while a client writes."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from tests.lab import disk_replacement as replacement
from tests.lab.cluster import Lab
from tests.lab.disk_replacement import TIMEOUT, problem_titles, replace_disk, serial_of, wait_for_problem
from tests.lab.failover_cluster import Writer
from tests.lab.procs import wait_until
from tests.lab.services.shares import FLOATING_ADDRESSES, SHARE, VOLUME
from tests.lab.smb_cluster import run_app
from tests.lab.test_shares_from_bare import run_form

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "shares": True, "os": "debian13"}
MOUNT_POINT = "/bricks/d1"
DISK_MB = 1024


@contextmanager
def judged_writer(lab: Lab) -> Iterator[None]:
    """Afterwards, the new disk itself must have every file."""
    with Writer(lab, SHARE, flushes=True, interval=1, address=FLOATING_ADDRESSES[0]) as writer:
        writer.wait_for_writes()
        yield
        writer.wait_for_writes()
    assert writer.lost_files() == []
    on_new_disk = lab.sh(3, f"ls {MOUNT_POINT}/{VOLUME}/{SHARE}/{writer.folder}").stdout.split()
    assert set(writer.acknowledged_at) <= set(on_new_disk)
    assert lab.exec(3, "cat", f"{MOUNT_POINT}/other/note").stdout == "kept\n"


def device_in_use(lab: Lab) -> str:
    return lab.exec(3, "findmnt", "-no", "SOURCE", MOUNT_POINT).stdout.strip()


def disk_problems(lab: Lab) -> list[str]:
    return [title for title in problem_titles(lab) if "disk" in title.lower() or "replicas" in title]


def test_working_disk_is_replaced_by_a_larger_one(cluster: Lab) -> None:
    """The lab's first disks have no serial numbers."""
    bricks = " ".join(f"node{n}:{MOUNT_POINT}/other" for n in (1, 2, 3))
    cluster.sh(1, f"gluster volume create other replica 3 {bricks} && gluster volume start other")
    cluster.sh(1, "mkdir /mnt/other && mount -t glusterfs node1:/other /mnt/other && echo kept >/mnt/other/note")
    cluster.sh(1, "head -c 400M /dev/zero >/mnt/other/large")
    small = cluster.add_disk(3, 320)
    assert "is too small: it has 320" in replace_disk(cluster, 3, MOUNT_POINT, status=2)
    cluster.sh(1, "rm /mnt/other/large")
    new = cluster.add_disk(3, 2 * DISK_MB)
    assert "several blank disks" in replace_disk(cluster, 3, MOUNT_POINT, status=2)
    cluster.remove_disk(3, small)
    with judged_writer(cluster):
        replace_disk(cluster, 3, MOUNT_POINT, f"--new={new}")
    assert device_in_use(cluster) == new
    assert disk_problems(cluster) == []


def test_dead_disk_is_named_after_it_has_vanished(cluster: Lab, output: Path) -> None:
    replacement.set_up_mail(cluster)
    device = device_in_use(cluster)
    old = serial_of(cluster, 3, device)
    with judged_writer(cluster):
        cluster.exec(3, "xfs_io", "-x", "-c", "shutdown", MOUNT_POINT)
        wait_for_problem(cluster, f"Disk {old} in node3 has failed")
        cluster.add_disk(3, DISK_MB)  # A kernel gives it another name, since the old disk is still mounted.
        cluster.remove_disk(3, device)
        failure = replacement.wait_for_mail(cluster, "a disk in node3 has failed")
        assert old in failure.text
        assert "Replace disk…" in failure.text
        with replacement.new_window(cluster) as window:
            replacement.wait_for_headline(window, f"Disk {old} in node3 has failed")
            dialog = replacement.open_dialog_from_headline(window, output, "replace-brick-disk")
            window.shot(output, "replace-brick-disk-dialog", dialog)
            headlines: set[str] = set()
            window.controller.changed.connect(lambda *_state: headlines.add(window.controller.verdict.title))
            run_form(window, dialog, TIMEOUT)
            window.wait(lambda: old not in window.controller.verdict.title, "the end of the problem")
        assert f"Disk {old} in node3 is being replaced" in headlines
    assert disk_problems(cluster) == []
    assert old in replacement.wait_for_mail(cluster, "the failed disk in node3 has been replaced").text


def test_dying_disk_is_swapped_in_its_slot_and_the_interrupted_plan_continues(cluster: Lab) -> None:
    device = device_in_use(cluster)
    old = serial_of(cluster, 3, device)
    replacement.let_smart_fail(cluster, 3, old)
    with judged_writer(cluster):
        taken_out = run_app(cluster, "storage", "replace-disk", "node3", "--take-out", "--yes", "--confirm=node3")
        assert "Volume files: 2 of 3 replicas online" in taken_out
        assert f"Disk {old} in node3 waits for its replacement" in problem_titles(cluster)
        cluster.swap_disk(3, device)
        cluster.exec(3, "install", "-m", "755", "/dev/stdin", "/usr/local/sbin/mount", text="#!/bin/sh\nexit 1\n")
        replace_disk(cluster, 3, status=1)
        cluster.exec(3, "rm", "/usr/local/sbin/mount")
        assert f"Disk {old} in node3 is being replaced" in problem_titles(cluster)
        replace_disk(cluster, 3)
    assert wait_until(lambda: not disk_problems(cluster), 60, pause=5), disk_problems(cluster)
    assert old not in run_app(cluster, "node", "disk", "status")
