"""Snapshots, Previous Versions and size limits of shares on a failover volume, as smbclient sees them."""

import json
import re
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.faults.failover.events import without_power
from tests.lab.cluster import Lab
from tests.lab.delay import delayed_links
from tests.lab.failover_cluster import Writer, holder, wait_until_recovered
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.failover_volume import ADDRESS, MOUNT_POINT, VOLUME
from tests.lab.smb_cluster import run_app, smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares": True, "failover_volume": True, "memory_mb": 2048}
SHARE = "snapshots-team"
INNER = "snapshots-inner"
WHOLE = "snapshots-whole"
PATH = f"{MOUNT_POINT}/{SHARE}"
SNAPSHOTS = f"{MOUNT_POINT}/.snaps/shares/{SHARE}"
UNIT = "nascluster-subvolumes"
MIB = 1 << 20


@pytest.fixture(scope="module")
def office(cluster: Lab) -> Iterator[Lab]:
    run_app(cluster, "share", "create", SHARE, VOLUME, "--previous-versions", "--size-limit=20MiB", "--yes")
    yield cluster
    wait_until_recovered(cluster)


def try_app(lab: Lab, *words: str) -> subprocess.CompletedProcess[str]:
    return lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), *words, check=False, timeout=600)


def snapshots(lab: Lab) -> list[str]:
    listed = json.loads(try_app(lab, "share", "snapshot", "list", SHARE, "--json").stdout)
    return sorted(each["name"] for each in listed)


def problems(lab: Lab) -> str:
    result = try_app(lab, "share", "list")
    return result.stdout + result.stderr


def smb(lab: Lab, commands: str, share: str = SHARE) -> str:
    result = smbclient(lab, ADDRESS, commands, share=share)
    return result.stdout + result.stderr


def put(lab: Lab, folder: Path, name: str, content: bytes) -> str:
    (folder / "upload").write_bytes(content)
    return smb(lab, f"put {folder}/upload {name}")


def versions(lab: Lab, name: str, share: str = SHARE) -> list[str]:
    return sorted(set(re.findall(r"@GMT-[\d.-]+", smb(lab, f"allinfo {name}", share))))


def run_timer_now(lab: Lab) -> None:
    lab.exec(holder(lab, VOLUME), "systemctl", "start", UNIT, timeout=300)


def test_clients_read_earlier_versions_but_cannot_change_them(office: Lab, tmp_path: Path) -> None:
    smb(office, "mkdir inner")
    for name in ("inner/report", "gone"):
        put(office, tmp_path, name, b"first draft")
    run_app(office, "share", "snapshot", "create", SHARE, "--label=before-edit", "--yes")
    put(office, tmp_path, "inner/report", b"second draft")
    smb(office, "del gone")
    (version,) = versions(office, "inner/report")
    for change in (f"put {tmp_path}/upload {version}/gone", f"del {version}/gone", f"mkdir {version}/new"):
        assert "NT_STATUS" in smb(office, change), change
    for name in ("inner/report", "gone"):
        assert "first draft" in smb(office, f"get {version}/{name} -")
    assert "second draft" in smb(office, "get inner/report -")


def test_other_shares_show_only_their_own_part(office: Lab) -> None:
    run_app(office, "share", "create", INNER, VOLUME, f"--directory={SHARE}/inner", "--previous-versions", "--yes")
    (version,) = versions(office, "report", INNER)
    assert "first draft" in smb(office, f"get {version}/report -", INNER)
    assert "first draft" not in smb(office, f"get {version}/gone -; get {version}/../gone -", INNER)
    assert "top of the volume" in try_app(office, "share", "set", INNER, "--size-limit=5MiB", "--yes").stderr
    run_app(office, "share", "create", WHOLE, VOLUME, "--directory=/", "--previous-versions", "--yes")
    assert ".snaps" not in smb(office, "ls", WHOLE)
    assert "NT_STATUS" in smb(office, f"ls .snaps/shares/{SHARE}/*", WHOLE)
    assert version not in versions(office, SHARE, WHOLE)
    for share in (INNER, WHOLE):
        run_app(office, "share", "delete", share, "--yes")


def test_user_at_the_limit_deletes_files_and_saves_again(office: Lab, tmp_path: Path) -> None:
    assert "20480 blocks of size 1024" in smb(office, "ls")
    assert "NT_STATUS" not in put(office, tmp_path, "first", bytes(15 * MIB))
    run_app(office, "share", "snapshot", "create", SHARE, "--yes")
    assert "NT_STATUS_DISK_FULL" in put(office, tmp_path, "second", bytes(15 * MIB))
    office.sh(holder(office, VOLUME), f"for n in $(seq 2000); do head -c 4096 /dev/zero >>{PATH}/second; done; true")
    # How close to the limit btrfs lets the writes come depends on when it commits.
    assert re.search(f"or more of its size limit|Share {SHARE} is full", problems(office))
    run_app(office, "share", "snapshot", "create", SHARE, "--yes")
    assert "NT_STATUS" not in smb(office, "del first; del second")
    assert wait_until(lambda: "NT_STATUS" not in put(office, tmp_path, "third", bytes(15 * MIB)), 30, pause=1)


def test_limit_that_btrfs_has_lost_is_reported_and_restored(office: Lab, tmp_path: Path) -> None:
    n = holder(office, VOLUME)
    office.exec(n, "systemctl", "stop", f"{UNIT}.timer", UNIT)
    # Changing a group's parents after the fact makes the accounting inconsistent.
    group = f"0/$(btrfs inspect-internal rootid {PATH})"
    assign = f"btrfs qgroup create 1/9 {PATH}; btrfs qgroup assign --no-rescan {group} 1/9 {PATH}"
    for damage, reason in ((f"{assign}; sync -f {PATH}", "count"), (f"btrfs quota disable {PATH}", "quotas are off")):
        office.sh(n, damage)
        reported = problems(office)
        assert f"The size limit of share {SHARE} is not enforced" in reported, reason
        assert f"node{n} lacks the timer" in reported
        run_timer_now(office)
        assert wait_until(lambda: "is not enforced" not in problems(office), 120, pause=2), reason
    assert "NT_STATUS_DISK_FULL" in put(office, tmp_path, "fourth", bytes(15 * MIB))
    smb(office, "del third; del fourth")


def test_schedule_keeps_its_latest_snapshots_and_reports_failures(office: Lab) -> None:
    n = holder(office, VOLUME)
    for day in (1, 2, 3):
        office.exec(n, "btrfs", "subvolume", "snapshot", "-r", PATH, f"{SNAPSHOTS}/auto-weekly_2020010{day}-020000")
    before = snapshots(office)
    run_app(office, "share", "snapshot", "schedule", SHARE, "weekly", "--keep=2", "--yes", f"--confirm={SHARE}")
    after = snapshots(office)
    assert sorted({*before} - {*after}) == ["auto-weekly_20200101-020000", "auto-weekly_20200102-020000"]
    (latest,) = {*after} - {*before}
    office.exec(n, "systemctl", "stop", f"{UNIT}.timer", UNIT)
    office.exec(n, "btrfs", "subvolume", "delete", f"{SNAPSHOTS}/{latest}")
    office.exec(n, "chattr", "+i", SNAPSHOTS)
    office.exec(n, "systemctl", "start", f"{UNIT}.timer")
    run_timer_now(office)
    reported = problems(office)
    office.exec(n, "chattr", "-i", SNAPSHOTS)
    assert f"A snapshot schedule of share {SHARE} failed" in reported
    run_timer_now(office)
    assert office.exec(n, "ls", SNAPSHOTS).stdout.count("auto-weekly") == 2
    assert f"share {SHARE}" not in problems(office)


def test_power_cut_during_a_snapshot(office: Lab, tmp_path: Path) -> None:
    n = holder(office, VOLUME)
    office.exec(n, "systemctl", "stop", f"{UNIT}.timer", UNIT)
    office.sh(n, f"btrfs subvolume delete --commit-after {SNAPSHOTS}/auto-weekly_*")
    with ExitStack() as power_cut, ThreadPoolExecutor() as pool, Writer(office, SHARE, flushes=True) as writer:
        writer.wait_for_writes()
        with delayed_links(office, 0.1):  # The snapshot's commit then takes seconds.
            request = pool.submit(try_app, office, "share", "snapshot", "create", SHARE, "--label=cut", "--yes")
            office.sh(n, "until pgrep -x btrfs; do sleep 0.05; done", timeout=180)
            power_cut.enter_context(without_power(office, n))
        writer.wait_for_writes(10)
        successor = holder(office, VOLUME)
        assert wait_until(lambda: "auto-weekly" in office.exec(successor, "ls", SNAPSHOTS).stdout, 180, pause=2)
        assert request.result().returncode != 0
        assert "20480 blocks of size 1024" in smb(office, "ls")
        assert "NT_STATUS_DISK_FULL" in put(office, tmp_path, "large", bytes(25 * MIB))
        smb(office, "del large")
    assert writer.lost_files() == []
    wait_until_recovered(office)


def test_new_files_follow_the_setting_for_copy_on_write(office: Lab, tmp_path: Path) -> None:
    for setting in ("off", "on"):
        run_app(office, "share", "copy-on-write", SHARE, setting, "--yes")
        put(office, tmp_path, f"inner/{setting}.db", b"pages")
        flags = office.exec(holder(office, VOLUME), "lsattr", f"{PATH}/inner/{setting}.db").stdout.split()[0]
        assert ("C" in flags) == (setting == "off")
