"""What snapshots and a size limit cost a share on a failover volume.

The nodes use the stand-in for the kernel's RBD client, and Ceph has the timeouts for fast disks.
"""

import time
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import replace
from statistics import median

from nasclustergui.subsystems.share.model.benchmark import ShareBenchmarkSettings, ShareWorkload
from nasclustergui.subsystems.share.subvolumes.steps import subvolume_command
from tests.bench.measure import Figure
from tests.bench.share_servers import FAILOVER, ShareServer, install_program, measure_in_turns
from tests.faults.failover.events import without_power
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import CEPH_LAB, Writer, holder, set_ceph_timeouts
from tests.lab.requirements import unavailable_reason
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, VOLUME
from tests.lab.services.shares import SMB_USER
from tests.lab.smb_cluster import create_user, run_app
from tests.tools.stale_labs import process_lab_name

NAME = process_lab_name("bench")
SETTINGS = ShareBenchmarkSettings(file_size_mib=1, small_files=500, entries=10)
ROUNDS = 5
SNAPSHOTS = 200
FOLDERS = 1000
FILES_PER_FOLDER = 1000
PRUNED_SNAPSHOTS = 10
QUIET_SECONDS = 15
LAB = True
TIMEOUT = 1800
TINY = {
    "SETTINGS": ShareBenchmarkSettings(file_size_mib=1, small_files=10, entries=10),
    "ROUNDS": 1,
    "SNAPSHOTS": 3,
    "FOLDERS": 10,
    "PRUNED_SNAPSHOTS": 2,
    "QUIET_SECONDS": 2,
}
GOAL = 0.8
PLAIN = replace(FAILOVER, name="plain", directory="plain")
VERSIONED = replace(FAILOVER, name="versioned", directory="versioned")
LARGE = "large"

# Arguments: the share's path, its snapshot directory, and the number of snapshots
TAKE_SNAPSHOTS = """
for n in $(seq "$3"); do
  echo "$n" >"$1/version-$n"
  btrfs -q subvolume snapshot -r "$1" "$2/manual_$(date -u -d "-$n hours" +%Y%m%d-%H%M%S)" || exit
done"""
CREATE_FILES = """
import os, sys
for folder in range(int(sys.argv[2])):
    os.mkdir(f"{sys.argv[1]}/{folder}")
    os.chdir(f"{sys.argv[1]}/{folder}")
    for name in range(int(sys.argv[3])):
        os.mknod(f"document-{name}")
"""


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(name=NAME, **CEPH_LAB | {"etcd": False}) as lab:
        run_app(lab, "failover-volume", "create", VOLUME, "--size=4GB", f"--address={ADDRESS}", "--yes")
        if holder(lab, VOLUME) != 1:
            run_app(lab, "failover-volume", "move", VOLUME, "node1", "--yes")
        set_ceph_timeouts(lab, short=True)
        create_user(lab, SMB_USER)
        yield creation_rate(lab)
        fill_large_share(lab)
        yield pause_while_pruning(lab)
        yield failover_time(lab)


def creation_rate(lab: Lab) -> Figure:
    run_app(lab, "share", "create", PLAIN.name, VOLUME, "--yes")
    run_app(lab, "share", "create", VERSIONED.name, VOLUME, "--previous-versions", "--yes")
    paths = (f"{MOUNT_POINT}/{VERSIONED.directory}", f"{MOUNT_POINT}/.snaps/shares/{VERSIONED.directory}")
    lab.exec(1, "chown", f"{SMB_USER}:", paths[0], f"{MOUNT_POINT}/{PLAIN.directory}")
    lab.exec(1, "sh", "-c", TAKE_SNAPSHOTS, "sh", *paths, str(SNAPSHOTS), timeout=600)
    install_program(lab)
    runs = measure_in_turns(lab, (VERSIONED, PLAIN), SETTINGS, ROUNDS)

    def rate(server: ShareServer) -> float:
        return median(each["smb"][ShareWorkload.SMALL_CREATE] for each in runs[server])

    ratio = rate(VERSIONED) / rate(PLAIN)
    title = f"Create small files with {SNAPSHOTS} snapshots / with none"
    return Figure(
        title, f"{ratio:.2f} ×", f"≥ {GOAL} ×", ratio >= GOAL, f"{rate(VERSIONED):.0f} / {rate(PLAIN):.0f} files/s"
    )


def fill_large_share(lab: Lab) -> None:
    """The files are empty, since the accounting of a deleted snapshot follows its metadata."""
    path = f"{MOUNT_POINT}/{LARGE}"
    run_app(lab, "share", "create", LARGE, VOLUME, "--previous-versions", "--size-limit=3GB", "--yes")
    lab.exec(1, "python3", "-c", CREATE_FILES, path, str(FOLDERS), str(FILES_PER_FOLDER), timeout=900)
    for number in range(PRUNED_SNAPSHOTS):
        lab.exec(1, *subvolume_command("snapshot", VOLUME, LARGE, "auto-hourly").argv, timeout=300)
        lab.sh(1, f"touch {path}/*/document-{number * FILES_PER_FOLDER // PRUNED_SNAPSHOTS}", timeout=300)
    lab.exec(1, *subvolume_command("snapshot", VOLUME, LARGE, "auto-hourly").argv, timeout=300)


def pause_while_pruning(lab: Lab) -> Figure:
    """A file in each folder has changed between two snapshots. The client flushes each of its files."""
    with Writer(lab, LARGE, flushes=True, interval=0.05) as quiet:
        quiet.wait_for_writes()
        time.sleep(QUIET_SECONDS)
    with Writer(lab, LARGE, flushes=True, interval=0.05) as writer:
        writer.wait_for_writes()
        run_app(lab, "share", "snapshot", "schedule", LARGE, "hourly", "--keep=1", "--yes", f"--confirm={LARGE}")
        lab.exec(1, "btrfs", "subvolume", "sync", MOUNT_POINT, timeout=600)
        writer.wait_for_writes(40)
    is_enforced = (
        lab.sh(1, "cat /sys/fs/btrfs/$(findmnt -no UUID " + MOUNT_POINT + ")/qgroups/inconsistent").stdout == "0\n"
    )
    detail = f"{quiet.longest_outage():.2f} s without pruning; the limit {'holds' if is_enforced else 'needs a rescan'}"
    title = f"Longest pause while {PRUNED_SNAPSHOTS} snapshots of {FOLDERS * FILES_PER_FOLDER:,} files are pruned"
    return Figure(title, f"{writer.longest_outage():.2f} s", detail=detail)


def failover_time(lab: Lab) -> Figure:
    with Writer(lab, LARGE, flushes=True) as mover:
        mover.wait_for_writes()
        run_app(lab, "failover-volume", "move", VOLUME, "--yes")
        mover.wait_for_writes(10)
    with ExitStack() as power_cut, Writer(lab, LARGE, flushes=True) as writer:
        writer.wait_for_writes()
        power_cut.enter_context(without_power(lab, holder(lab, VOLUME)))
        writer.wait_for_writes(10)
    title = f"Outage after a power cut, with {FOLDERS * FILES_PER_FOLDER:,} files and a size limit"
    return Figure(
        title, f"{writer.longest_outage():.1f} s", detail=f"{mover.longest_outage():.1f} s for a planned move"
    )
