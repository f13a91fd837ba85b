"""The decisions of the brick guard on the nodes. tests/lab/test_one_pool_full.py runs it on real thin LVM."""

import json
import sys
from pathlib import Path

import pytest

from nasclustergui.core.resources import bundled_path
from nasclustergui.subsystems.gluster.guard import model

pytest.importorskip("fcntl")
with pytest.MonkeyPatch.context() as patch:
    patch.syspath_prepend(bundled_path("node"))
    patch.syspath_prepend(bundled_path("gluster"))
    patch.setattr(sys, "dont_write_bytecode", True)
    from nascluster_guard import heal_daemon, lost_writes, marks, pool_usage, read_routing, reclaim
    from nascluster_node.glusterd import StoredBrick, StoredVolume

GIB = 1 << 30
PEERS = ("a", "b", "c")
INDEX = "cluster.read-subvolume-index"


def stored_volume(settings: dict[str, str]) -> StoredVolume:
    bricks = tuple(StoredBrick("data", peer, peer, "/b", "/b", position) for position, peer in enumerate(PEERS))
    return StoredVolume("data", {"replica_count": "3", **settings}, bricks)


def routed(volume: StoredVolume, peer: str, *positions: int, connected: tuple[str, ...] = PEERS) -> StoredVolume:
    settings = {**volume.settings, **read_routing.option_changes(volume, peer, positions, connected)}
    return stored_volume({option: value for option, value in settings.items() if value is not None})


@pytest.mark.parametrize(
    ("status", "unflushed", "expected"),
    [
        ("1 10/100 900/1000 - rw", 0, "none"),
        ("1 10/100 900/1000 - rw", 500 * GIB, "write_through"),
        ("1 10/100 991/1000 - rw", 0, "no_new_data"),
        ("1 10/100 996/1000 - rw", 0, "stopped"),
        ("1 97/100 100/1000 - rw", 0, "no_new_data"),
        ("1 10/100 100/1000 - ro", 0, "stopped"),
        ("Fail", 0, "stopped"),
    ],
)
def test_restriction(status: str, unflushed: int, expected: str) -> None:
    restriction = pool_usage.parse_usage(1000 * GIB, status).restriction(unflushed)
    assert restriction.name.lower() == model.PoolRestriction(expected)


def test_data_leaves_room_for_the_metadata() -> None:
    usage = pool_usage.PoolUsage(1000 * GIB, free=GIB, metadata_fraction=0.1)
    assert reclaim.growth(usage, metadata_size=GIB, group_free=9 * GIB) == {"--poolmetadatasize": 0, "--size": 7 * GIB}


def test_only_older_scheduled_snapshots_are_deleted_and_only_with_consent() -> None:
    older = ["auto-data-weekly_20250101-0200", "auto-data-daily_20250102-0200"]
    names = sorted([*older, "auto-data-daily_20250103-0200", "auto-data-2-daily_20240101-0200", "manual"])
    assert reclaim.deletable_snapshots([stored_volume({})], names) == []
    assert reclaim.deletable_snapshots([stored_volume({model.AUTO_DELETE_OPTION: "on"})], names) == older


def test_reads_follow_the_trusted_replicas_and_the_options_are_restored() -> None:
    original = stored_volume({INDEX: "0"})
    one = routed(original, "a", 0)
    two = routed(one, "b", 1)
    assert (one.settings[INDEX], two.settings[INDEX]) == ("1", "2")
    assert routed(one, "c", connected=("a", "c")).settings[INDEX] == "2"
    assert "cluster.choose-local" not in routed(two, "c", 2).settings
    restored = routed(routed(two, "a"), "b")
    assert {option: value for option, value in restored.settings.items() if value != "none"} == original.settings
    assert not read_routing.is_routed(restored)
    assert not read_routing.option_changes(restored, "c", (), PEERS)


def test_change_that_arrives_after_the_restoration_is_undone() -> None:
    before = routed(stored_volume({INDEX: "0"}), "a", 0)
    restored = routed(before, "a")
    late = stored_volume({**restored.settings, "cluster.choose-local": "off"})
    assert read_routing.overtaken_changes(before, late) == {"cluster.choose-local": None}
    assert read_routing.overtaken_changes(before, restored) == {}
    assert read_routing.overtaken_changes(before, before) == {}


def test_arbiter_is_never_preferred() -> None:
    assert INDEX not in routed(routed(stored_volume({"arbiter_count": "1"}), "a", 0), "b", 1).settings


def test_later_event_keeps_the_earlier_time_and_the_worse_reason(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(marks, "MARK_DIRECTORY", tmp_path)
    marks.mark_brick("/bricks/a", marks.MarkReason.POOL_FULL, event_time=1000)
    marks.mark_brick("/bricks/a", marks.MarkReason.UNCLEAN_BOOT, event_time=9000)
    marks.clear_if_refilled("/bricks/a")  # Its disk is missing.

    mark = json.loads((tmp_path / "%2Fbricks%2Fa.json").read_text())
    assert (mark["reason"], mark["since"]) == ("pool-full", 400)


@pytest.mark.parametrize(
    ("message", "device"),
    [
        ("dm-4: writeback error on inode 135, offset 0, sector 2048", "dm-4"),
        ("XFS (sdb): Filesystem has been shut down due to log error (0x2).", "sdb"),
        ("EXT4-fs warning (device sdb1): ext4_end_bio:343: I/O error 10 writing to inode 12", "sdb1"),
        ("EXT4-fs (sdb1): Remounting filesystem read-only", "sdb1"),
        ("BTRFS info (device sda3: state E): forced readonly", "sda3"),
        ("BTRFS info (device loop4 state EA): forced readonly", "loop4"),
        ("BTRFS warning (device dm-4): bdev /dev/mapper/vg-brick unexpected block io error: 3", "dm-4"),
        ("BTRFS info (device loop4): checking UUID tree", ""),
        ("XFS (dm-4): Ending clean mount", ""),
    ],
)
def test_kernel_messages(message: str, device: str) -> None:
    assert lost_writes.device_with_lost_write(message) == device


def test_only_new_write_errors_of_btrfs_count() -> None:
    message = "BTRFS {} (device dm-0): bdev /dev/mapper/a errs: wr {}, rd {}, flush {}, corrupt 0, gen 0"
    events = [("info", 4, 0, 0), ("error", 4, 1, 0), ("error", 5, 1, 0), ("error", 5, 1, 1), ("error", 0, 1, 0)]
    counters = lost_writes.BtrfsCounters()
    assert [counters.device_with_lost_write(message.format(*event)) for event in events] == ["", "", "dm-0", "dm-0", ""]


@pytest.mark.parametrize(
    ("is_running", "is_named", "bricks_online", "is_started"),
    [(True, False, "YYY", True), (True, True, "YYY", False), (False, False, "YYY", False), (True, False, "YNY", False)],
)
def test_only_a_running_heal_daemon_without_its_pid_file_is_reattached(
    tmp_path: Path, monkeypatch, is_running: bool, is_named: bool, bricks_online: str, is_started: bool
) -> None:
    volume = stored_volume({"status": "1"})
    commands = []

    def gluster(*words: str) -> str:
        commands.append(words)
        return "".join(f"Online               : {online}\n" for online in bricks_online)

    for folder in ("data", "149"):
        (tmp_path / folder).mkdir()
    (tmp_path / "149" / "cmdline").write_bytes(b"glusterfs\0--process-name\0glustershd\0" if is_running else b"")
    (tmp_path / "data" / "data-shd.pid").write_text("149\n" if is_named else "1587\n")
    for name in ("PID_DIRECTORY", "PROCESS_DIRECTORY"):
        monkeypatch.setattr(heal_daemon, name, tmp_path)
    monkeypatch.setattr(heal_daemon, "START_SECONDS", 0.0)
    monkeypatch.setattr(heal_daemon, "read_volumes", lambda: [volume])
    monkeypatch.setattr(heal_daemon, "own_bricks", lambda volume: volume.bricks[:1])
    monkeypatch.setattr(heal_daemon, "gluster", gluster)

    heal_daemon.HealDaemonWatch().advance()

    assert (("volume", "start", "data", "force") in commands) == is_started
    assert (tmp_path / "data" / "data-shd.pid").read_text() == ("149\n" if is_started or is_named else "1587\n")
