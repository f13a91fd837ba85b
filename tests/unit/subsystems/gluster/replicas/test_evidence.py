"""What a suspect mark may decide, which copies count as damaged, and which attributes matter."""

import errno
import json
import os
import sys
import time
from pathlib import Path
from typing import Any

import pytest

if sys.platform != "linux":
    pytest.skip("The program runs on the nodes", allow_module_level=True)

from nasclustergui.subsystems.gluster.replicas.model import SCHEDULE_OPTION
from tests.support import replica_folders as node
from tests.support.replica_damage import damage, handle_of
from tests.support.replica_folders import FolderReplicas
from tests.unit.subsystems.gluster.replicas.test_node_program import folders

__all__ = ["folders"]
YEAR = 365 * 86_400
LIMIT = "trusted.glusterfs.quota.limit-set"


def keep_only_on_first_brick(folders: FolderReplicas, path: str = "/d2") -> None:
    for brick in folders.bricks[1:]:
        damage(brick, path, "tree")


def save_another_file(folders: FolderReplicas) -> None:
    for brick in folders.bricks:
        Path(brick, "new").touch()
        node.assign_gfid(brick, "/new")


def undecided(report: Any) -> list[str]:
    return sorted(path for path, item in report.differences.items() if not item.is_decided)


@pytest.mark.parametrize("is_moved", [False, True])
def test_mark_does_not_remove_what_was_waiting_for_a_decision(folders: FolderReplicas, is_moved: bool) -> None:
    keep_only_on_first_brick(folders)
    assert undecided(folders.verify()) == ["/d2", "/d2/f2"]
    name = "/moved" if is_moved else "/d2"
    os.rename(f"{folders.bricks[0]}/d2", folders.bricks[0] + name)
    mark = folders.mark(0)
    save_another_file(folders)
    assert undecided(folders.verify(None)) == [name, f"{name}/f2"]
    assert mark.exists()
    assert Path(folders.bricks[0] + name, "f2").exists()


@pytest.mark.parametrize("old_paths", [["/d2", "/d2/f2"], ["/d2"], ["/d2/f2"]])
def test_mark_does_not_remove_an_older_entry_that_was_never_verified(
    folders: FolderReplicas, old_paths: list[str]
) -> None:
    keep_only_on_first_brick(folders)
    for path in old_paths:
        os.utime(folders.bricks[0] + path, (0, time.time() - 200))
    folders.mark(0)
    save_another_file(folders)
    assert undecided(folders.verify(None)) == ["/d2", "/d2/f2"]
    assert Path(folders.bricks[0], "d2/f2").exists()


def test_old_name_of_a_lost_rename_is_removed(folders: FolderReplicas) -> None:
    os.utime(f"{folders.bricks[0]}/d2/f2", (0, 0))
    folders.mark(0)
    for brick in folders.bricks[1:]:
        handle = handle_of(brick, Path(brick, "d2/f2"))
        handle.parent.mkdir(parents=True)
        os.link(f"{brick}/d2/f2", handle)
        os.rename(f"{brick}/d2/f2", f"{brick}/d2/renamed")
    assert "/d2/f2" not in folders.verify(None).differences
    assert not Path(folders.bricks[0], "d2/f2").exists()


def test_earlier_finding_with_a_majority_is_left_to_the_administrator(folders: FolderReplicas) -> None:
    damage(folders.bricks[2], "/d1/f1", "bit")
    folders.verify()
    folders.mark(2)
    assert folders.verify(None).differences["/d1/f1"].verdict == {"content": [0, 1]}
    assert not list(folders.folder.glob("brick*/.glusterfs/indices/xattrop/*"))


@pytest.mark.parametrize(("since", "explained"), [(5000, [0, 1]), (9999, [0]), (0, [0]), (time.time() + YEAR, [0])])
def test_each_mark_explains_only_its_own_time(since: float, explained: list[int]) -> None:
    copies = [node.model.Copy("file", "1", changed=9000)] * 3
    assert node.verdict.explaining_marks(copies, [{"since": 5000}, {"since": since}, {}]) == explained


def break_entry(monkeypatch: pytest.MonkeyPatch, path: str, function: str) -> None:
    """Let a function of `os` fail for one entry, as on a damaged file system."""
    real = getattr(os, function)
    inode = os.lstat(path).st_ino
    real_stat = os.stat

    def failing(target: Any, **options: Any) -> Any:
        if real_stat(target, dir_fd=options.get("dir_fd")).st_ino == inode:
            raise OSError(errno.EUCLEAN, "Structure needs cleaning")
        return real(target, **options)

    monkeypatch.setattr(os, function, failing)


@pytest.mark.parametrize(
    ("path", "function"), [("/d0/f0", "lstat"), ("/d0/f0", "listxattr"), ("/d0", "listxattr"), ("/d0", "scandir")]
)
def test_unreadable_entry_is_one_finding_and_the_scan_goes_on(
    folders: FolderReplicas, monkeypatch: pytest.MonkeyPatch, path: str, function: str
) -> None:
    damage(folders.bricks[1], "/d2/f2", "bit")
    mark = folders.mark(0)
    break_entry(monkeypatch, folders.bricks[0] + path, function)
    report = folders.verify()
    verdicts = {path: item.verdict for path, item in report.differences.items()}
    assert verdicts == {path: {"name": [1, 2]}, "/d2/f2": {"content": []}}
    assert report.differences[path].copies[0].is_damaged
    assert mark.exists()
    with folders.locked() as replicas:
        assert "cannot be read" in node.repair.Repair(replicas, [path]).run()[path]


def test_entry_that_no_brick_can_read_is_a_finding(folders: FolderReplicas, monkeypatch: pytest.MonkeyPatch) -> None:
    for brick in folders.bricks:
        break_entry(monkeypatch, f"{brick}/d0/f0", "listxattr")
    assert undecided(folders.verify()) == ["/d0/f0"]


def test_clock_that_was_ahead_does_not_suppress_the_schedule() -> None:
    brick_set = node.brick_set_of([], **{SCHEDULE_OPTION: "monthly,2,all,0"})
    assert node.schedule.due_schedule(brick_set, time.time() + YEAR)


def test_mark_from_a_clock_that_was_ahead_has_all_content_read(folders: FolderReplicas) -> None:
    damage(folders.bricks[0], "/d1/f1", "bit")
    mark = folders.mark(0, seconds_ago=-YEAR)
    assert (list(folders.verify(None).differences), mark.exists()) == (["/d1/f1"], True)


def test_scan_that_began_under_a_clock_that_was_ahead_starts_over(folders: FolderReplicas) -> None:
    damage(folders.bricks[0], "/d1/f1", "bit")
    with folders.locked() as replicas:
        replicas.report.scans = [node.model.Scan(time.time() + YEAR, time.time() + YEAR - 600, 0)]
        replicas.save_report()
    report = folders.verify(None)
    assert list(report.differences) == ["/d1/f1"]
    assert report.last_scan.started <= time.time()


@pytest.mark.parametrize(
    ("name", "counts"),
    [
        (LIMIT, (0, 0)),
        (f"{LIMIT}.1", (0, 0)),
        ("trusted.io-stats-dump", (0, 0)),
        (f"{LIMIT}.2", (1, 0)),
        ("security.NTACL", (1, 0)),
        ("user.comment", (1, 0)),
        ("trusted.comment", (0, 1)),
    ],
)
def test_attribute_counts_only_if_it_matters(folders: FolderReplicas, name: str, counts: tuple[int, int]) -> None:
    folders.brick_set.settings.update({"features.quota": "on", "quota-version": "2"})
    os.setxattr(f"{folders.bricks[0]}/d1/f1", name, b"\x01")
    report = folders.verify()
    summary = json.loads(report.to_text().splitlines()[0])
    assert (summary["difference_count"], summary["minor_count"]) == counts
    assert bool(summary["good_copy_holders"]) == bool(counts[0])
    for item in report.differences.values():
        assert [copy.attribute_values for copy in item.copies] == [{name: "01"}, {}, {}]


def test_bookkeeping_in_the_report_of_an_earlier_version_is_dropped(folders: FolderReplicas) -> None:
    os.setxattr(f"{folders.bricks[0]}/d1", LIMIT, b"\x01")
    summary = json.loads(folders.verify().to_text().splitlines()[0])
    del summary["rules"]
    copies = [{"kind": "directory", "attributes": checksum} for checksum in ("7a4cc1e3", "dabf582a", "dabf582a")]
    findings = {"differences": [{"path": "/d1", "copies": copies, "verdict": {"metadata": []}}], "skipped": []}
    text = f"{json.dumps(summary)}\n{json.dumps(findings)}\n"
    for file in folders.folder.glob("verify/*.report"):
        file.write_text(text)
    assert node.scan.is_due(folders.brick_set, node.model.Report.from_text(text), 0, {})
    assert not folders.verify(None).differences
