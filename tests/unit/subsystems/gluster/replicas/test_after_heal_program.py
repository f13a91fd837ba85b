"""The nodes' comparison after a heal, on plain folders. `lab/quota_moves` runs it with GlusterFS's self-heal."""

import json
import os
import shutil
import subprocess
import sys
import time
from pathlib import Path
from typing import Any
from unittest.mock import Mock, patch
from urllib.parse import quote

import pytest

if sys.platform != "linux":
    pytest.skip("The program runs on the nodes", allow_module_level=True)

from nasclustergui.core.resources import load_compact_script
from tests.support import replica_folders as node
from tests.support.replica_damage import damage
from tests.support.replica_folders import FolderReplicas
from tests.unit.subsystems.gluster.replicas.test_node_program import folders  # noqa: F401

ALL_ENTRIES = bytes([0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 1])  # The counters of data, metadata and entries
METADATA = bytes([0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0])


@pytest.fixture
def bricks(folders: FolderReplicas, monkeypatch: pytest.MonkeyPatch) -> FolderReplicas:  # noqa: F811
    monkeypatch.setattr(node.refill, "CONFIRMATION_SECONDS", 0)
    for function in ("look_up", "start_heal"):
        monkeypatch.setattr(node.heal, function, Mock())
    monkeypatch.setattr(node.after_heal, "_RECOUNT_SECONDS", 0)
    monkeypatch.setattr(node.records, "STATE_DIRECTORY", folders.folder)
    folders.brick_set.settings["cluster.granular-entry-heal"] = "on"
    for brick in folders.bricks:
        os.utime(f"{brick}/.glusterfs/indices", (1, 1))
        os.utime(f"{brick}/.glusterfs/indices/xattrop", (1, 1))
    return folders


def index_of(bricks: FolderReplicas, position: int) -> Any:
    return node.heal_index.HealIndex(bricks.brick_set.bricks[position])


def end_heal(bricks: FolderReplicas, *, is_watched: bool = True) -> None:
    """Leave the index of the first brick as a heal does that has ended."""
    if is_watched:
        index_of(bricks, 0).read_and_note()
    for brick in bricks.bricks:
        for entry in Path(brick, ".glusterfs/indices/xattrop").iterdir():
            entry.unlink()
            os.utime(entry.parent, (time.time() - 5,) * 2)
    os.utime(f"{bricks.bricks[0]}/.glusterfs/indices/xattrop", (time.time() - 5,) * 2)


def compare(bricks: FolderReplicas) -> Any:
    with bricks.locked() as replicas:
        node.after_heal.compare_if_due(replicas)
        return replicas.report


def empty(bricks: FolderReplicas, position: int, path: str) -> None:
    for entry in Path(bricks.bricks[position] + path).iterdir():
        entry.unlink()


def blames(bricks: FolderReplicas, path: str) -> dict[tuple[int, int], bytes]:
    """Return the counters by the positions of the blaming and the blamed brick."""
    return {
        (source, int(name[-1])): os.getxattr(brick + path, name)
        for source, brick in enumerate(bricks.bricks)
        for name in os.listxattr(brick + path)
        if name.startswith("trusted.afr.")
    }


def test_nothing_is_compared_unless_a_heal_was_recorded(bricks: FolderReplicas) -> None:
    damage(bricks.bricks[1], "/d1/f1", "bit")
    assert compare(bricks).sequence == 0


def test_equal_copies_cover_the_index_until_it_changes_again(bricks: FolderReplicas) -> None:
    end_heal(bricks)
    assert not index_of(bricks, 0).read().is_covered
    assert compare(bricks).differences == {}
    assert index_of(bricks, 0).read().is_covered
    end_heal(bricks)
    assert not index_of(bricks, 0).read().is_covered


def test_application_reads_the_same_state_as_the_program(bricks: FolderReplicas) -> None:
    def read() -> bool:
        script = load_compact_script("verify", "read_reports.sh").replace("/var/lib/nascluster", str(bricks.folder))
        argv = ["sh", "-c", script, "sh", bricks.bricks[0], quote(bricks.bricks[0], safe="")]
        record = json.loads(subprocess.check_output(argv).splitlines()[-1])
        state = index_of(bricks, 0).read()
        assert (record["stamp"], record["has_pending_heals"]) == (state.stamp, not state.is_empty)
        assert record["is_covered"] == state.is_covered
        return state.is_covered

    assert read()
    Path(bricks.bricks[0], ".glusterfs/indices/xattrop/0a1b").touch()
    assert not read()
    end_heal(bricks)
    assert not read()
    compare(bricks)
    assert read()


@pytest.mark.parametrize("is_watched", [True, False])
def test_empty_directory_is_healed_and_compared_again(bricks: FolderReplicas, is_watched: bool) -> None:
    empty(bricks, 1, "/d1")
    end_heal(bricks, is_watched=is_watched)
    assert compare(bricks).differences == {}
    assert blames(bricks, "/d1") == {(0, 1): ALL_ENTRIES, (2, 1): ALL_ENTRIES}
    assert not index_of(bricks, 0).read().is_covered


def test_directory_that_heal_has_recreated_gets_its_owner_back(bricks: FolderReplicas) -> None:
    for position in (0, 2):
        os.chown(f"{bricks.bricks[position]}/d1", 1234, 50)
    end_heal(bricks)
    compare(bricks)
    assert not blames(bricks, "/d1"), "Without a new handle, nothing shows that a heal made it."

    handle = Path(bricks.brick_set.bricks[1].handle_path(node.directories.format_gfid(gfid_of(bricks, "/d1"))))
    handle.parent.mkdir(parents=True)
    handle.symlink_to("d1")
    end_heal(bricks)
    compare(bricks)
    assert blames(bricks, "/d1") == {(0, 1): METADATA, (2, 1): METADATA}


def gfid_of(bricks: FolderReplicas, path: str) -> str:
    return os.getxattr(bricks.bricks[0] + path, "trusted.gfid").hex()


@pytest.mark.parametrize("situation", ["minority", "own file", "suspect source", "no effect"])
def test_directory_that_cannot_be_refilled_safely_is_a_finding(bricks: FolderReplicas, situation: str) -> None:
    empty(bricks, 1, "/d1")
    if situation == "minority":
        empty(bricks, 2, "/d1")
    elif situation == "own file":  # A heal of all entries would delete it.
        Path(bricks.bricks[1], "d1/contract").write_text("the only copy")
    elif situation == "suspect source":
        bricks.mark(0)
    else:
        with bricks.locked() as replicas:
            replicas.report.refill_rounds = node.after_heal._MAX_REFILL_ROUNDS
            replicas.save_report()
    end_heal(bricks)
    assert "/d1/f1" in compare(bricks).differences
    assert not blames(bricks, "/d1")


def test_directory_that_only_one_brick_has_is_listed_with_its_files(bricks: FolderReplicas) -> None:
    for brick in bricks.bricks[:2]:
        shutil.rmtree(f"{brick}/d2")
    end_heal(bricks, is_watched=False)
    assert {"/d2", "/d2/f2"} <= compare(bricks).differences.keys()
    assert Path(bricks.bricks[2], "d2/f2").exists()


def test_only_what_has_changed_is_compared(bricks: FolderReplicas, monkeypatch: pytest.MonkeyPatch) -> None:
    damage(bricks.bricks[1], "/d1/f1", "bit")
    time.sleep(0.3)
    monkeypatch.setattr(sys.modules[node.agent.ChangeReader.__module__], "_MARGIN_SECONDS", 0.1)
    end_heal(bricks)
    for position, brick in enumerate(bricks.bricks):
        Path(brick, "d2/f2").write_text("new" if position else "old")
    assert list(compare(bricks).differences) == ["/d2/f2"]


def test_stuck_heal_neither_covers_the_index_nor_keeps_a_directory_empty(bricks: FolderReplicas) -> None:
    empty(bricks, 1, "/d1")
    index = Path(bricks.bricks[0], ".glusterfs/indices/xattrop")
    (index / "0a1b").touch()
    with patch.object(node.heal_index.HealIndex, "_is_online", return_value=True):
        assert compare(bricks).sequence == 0
        os.utime(index, (time.time() - 20,) * 2)
        compare(bricks)
        assert not compare(bricks).compared_stamps
        node.after_heal.heal.start_heal.assert_called_once()
        os.utime(index, (time.time() - 400,) * 2)
        compare(bricks)
    assert blames(bricks, "/d1")
    assert not index_of(bricks, 0).read().is_covered


def test_quota_usage_that_differs_is_counted_again(bricks: FolderReplicas) -> None:
    bricks.brick_set.settings.update({"features.quota": "on", "quota-version": "2"})
    for position, brick in enumerate(bricks.bricks):
        os.setxattr(f"{brick}/d1", "trusted.glusterfs.quota.size.2", bytes([position == 1]))
    end_heal(bricks)
    assert compare(bricks).differences == {}
    assert os.getxattr(f"{bricks.bricks[1]}/d1", "trusted.glusterfs.quota.dirty") == b"1\0"
    node.after_heal.heal.look_up.assert_called_once_with(bricks.brick_set, ["/d1"])


def test_difference_whose_counters_no_index_lists_is_a_finding(bricks: FolderReplicas) -> None:
    empty(bricks, 1, "/d1")
    os.setxattr(f"{bricks.bricks[0]}/d1", "trusted.afr.data-client-1", ALL_ENTRIES)
    end_heal(bricks)
    assert "/d1/f1" in compare(bricks).differences


def split_directory(bricks: FolderReplicas) -> None:
    """Leave /d1 as after a move to /d2/moved that only the last brick has made."""
    gfid = gfid_of(bricks, "/d1")
    for position, brick in enumerate(bricks.bricks):
        if position == 2:
            os.rename(f"{brick}/d1", f"{brick}/d2/moved")
        created = f"{brick}/d1" if position == 2 else f"{brick}/d2/moved"
        os.mkdir(created)
        os.setxattr(created, "trusted.gfid", bytes.fromhex(gfid))
        os.setxattr(brick, "trusted.gfid", bytes(15) + b"\1")
        handle = Path(bricks.brick_set.bricks[position].handle_path(node.directories.format_gfid(gfid)))
        handle.parent.mkdir(parents=True)
        handle.symlink_to(created)
    end_heal(bricks)


def test_directory_under_two_names_is_joined(bricks: FolderReplicas) -> None:
    split_directory(bricks)
    compare(bricks)
    assert all(Path(brick, "d1/f1").exists() and not Path(brick, "d2/moved").exists() for brick in bricks.bricks)


def test_twins_that_both_have_files_are_left_to_the_administrator(bricks: FolderReplicas) -> None:
    split_directory(bricks)
    Path(bricks.bricks[0], "d2/moved/new").touch()
    assert compare(bricks).differences
    assert Path(bricks.bricks[0], "d2/moved/new").exists()
    assert Path(bricks.bricks[2], "d2/moved/f1").exists()


@pytest.mark.parametrize(("is_arbiter", "positions"), [(False, ["2"]), (True, ["0"])])
def test_quota_daemon_is_told_to_read_from_its_own_brick(is_arbiter: bool, positions: list[str]) -> None:
    volfile = "volume data-replicate-0\n    type cluster/replicate\n    option read-subvolume-index 0\nend-volume\n"
    *others, own = node.brick_set_of(["/a", "/b", "/c"]).bricks
    bricks = (*others, own._replace(is_arbiter=is_arbiter))
    volume = node.quota_daemon.StoredVolume("data", {"replica_count": "3"}, bricks)
    with patch.object(node.quota_daemon.glusterd, "own_uuid", return_value=own.peer):
        edited = node.quota_daemon.with_read_positions(volfile, [volume])
        assert node.quota_daemon.with_read_positions(edited, [volume]) == edited
    assert [line.split()[-1] for line in edited.splitlines() if "read-subvolume" in line] == positions
