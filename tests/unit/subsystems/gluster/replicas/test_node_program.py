"""The nodes' comparison, on plain folders. The lab tests it with GlusterFS, and with real repairs."""

import hashlib
import os
import socket
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import replace
from datetime import datetime
from itertools import product
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest

if sys.platform != "linux":
    pytest.skip("The program runs on the nodes", allow_module_level=True)

from nasclustergui.core.command import Command, Result
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.replicas import program
from nasclustergui.subsystems.gluster.replicas.model import SCHEDULE_OPTION, VerifyPeriod, VerifySchedule
from nasclustergui.subsystems.gluster.replicas.read import parse_findings, parse_reports
from tests.support import replica_folders as node
from tests.support.replica_damage import choose_damages, content_of, damage, fill
from tests.support.replica_folders import FolderReplicas

PENDING = bytes([0, 0, 0, 1] * 3)


@pytest.fixture
def folders(tmp_path: Path, request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> FolderReplicas:
    try:
        folders = FolderReplicas(tmp_path)
    except OSError:
        pytest.skip("Needs trusted extended attributes")
    monkeypatch.setattr(node.recheck, "PAUSE_SECONDS", 0)
    monkeypatch.setattr(node.repair, "_HEAL_SECONDS", -1)
    monkeypatch.setattr(node.repair, "heal", Mock())
    monkeypatch.setattr(node.agent.BrickEditor, "sync", Mock(return_value=None))
    monkeypatch.setattr(os, "fsync", Mock())
    monkeypatch.setattr(os, "posix_fadvise", Mock())
    for brick in folders.bricks:
        fill(brick, file_count=getattr(request, "param", 3))
        for path in Path(brick).rglob("*"):
            node.assign_gfid(brick, str(path).removeprefix(brick))
    return folders


@pytest.mark.extended
@pytest.mark.parametrize("folders", [100], indirect=True)
@pytest.mark.parametrize("seed", range(3))
def test_finds_each_of_100_differences_and_its_brick(folders: FolderReplicas, seed: int) -> None:
    damages = choose_damages(seed)
    for path, (position, kind) in damages.items():
        damage(folders.bricks[position], path, kind)
    differences = folders.verify().differences
    blamed = {
        path: node.verdict.replaced_positions(folders.brick_set, item.verdict) for path, item in differences.items()
    }
    assert len(blamed) == 100
    assert blamed == {path: {position} for path, (position, _kind) in damages.items()}


def test_bookkeeping_and_link_files_are_no_differences(folders: FolderReplicas) -> None:
    link_file = Path(folders.bricks[0], "elsewhere")
    link_file.touch(mode=0o1000)
    os.setxattr(link_file, "trusted.glusterfs.dht.linkto", b"data-replicate-1")
    os.setxattr(f"{folders.bricks[1]}/d1", "trusted.glusterfs.quota.size.1", b"1")
    report = folders.verify()
    assert (report.differences, report.skipped, report.last_scan.entries) == ({}, set(), 13)


def test_scan_without_content_keeps_earlier_findings(folders: FolderReplicas) -> None:
    damage(folders.bricks[0], "/d1/f1", "bit")
    assert not folders.verify("none").differences
    assert folders.verify("recent").fully_verified is None
    assert list(folders.verify("none").differences) == ["/d1/f1"]


def test_resumes_at_every_finding_without_skipping_or_repeating(
    folders: FolderReplicas, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(node.directories, "MAX_NAMES_IN_MEMORY", 3)
    monkeypatch.setattr(node.scan, "MAX_CANDIDATES", 1)
    paths = ["/", "/d1", "/d1/latin\udce9", "/d1.ä", "/d2/f2"]
    for path in paths:
        damage(folders.bricks[2], path, "owner")
    for limit in range(1, len(paths) + 2):
        monkeypatch.setattr(node.scan, "MAX_FINDINGS", limit)
        report = folders.verify("all" if limit == 1 else None)
        assert report.differences.keys() == set(paths[:limit])
        with folders.locked() as replicas:
            replicas.report.paused = ""
            replicas.save_report()
    assert report.last_scan.entries == 13


@pytest.mark.parametrize("is_damaged", [False, True])
def test_file_that_is_always_being_appended_to(
    folders: FolderReplicas, monkeypatch: pytest.MonkeyPatch, is_damaged: bool
) -> None:
    def append(_seconds: float, bricks: list[str] = folders.bricks) -> None:
        for brick in bricks:
            with open(f"{brick}/d1/f1", "ab") as file:
                file.write(b"x")

    append(0, folders.bricks[:1])
    if is_damaged:
        damage(folders.bricks[1], "/d1/f1", "bit")
    monkeypatch.setattr(node.recheck, "time", Mock(sleep=append))
    report = folders.verify()
    assert (bool(report.differences), report.skipped) == (is_damaged, set())


def test_mark_stays_until_a_pending_heal_is_done(folders: FolderReplicas) -> None:
    mark = folders.mark(1)
    damage(folders.bricks[1], "/d1/f1", "bit")
    os.setxattr(f"{folders.bricks[0]}/d1/f1", "trusted.afr.data-client-1", PENDING)
    report = folders.verify(None)
    assert (report.differences, report.skipped, mark.exists()) == ({}, {"/d1/f1"}, True)

    Path(folders.bricks[1], "d1/f1").write_bytes(content_of("/d1/f1"))
    os.removexattr(f"{folders.bricks[0]}/d1/f1", "trusted.afr.data-client-1")
    assert (folders.verify(None).skipped, mark.exists()) == (set(), False)


def test_trusted_brick_is_not_repaired_automatically(folders: FolderReplicas) -> None:
    mark = folders.mark(0)
    damage(folders.bricks[1], "/d1/f1", "bit")
    assert list(folders.verify(None).differences) == ["/d1/f1"]
    assert mark.exists()
    assert not list(folders.folder.glob("brick*/.glusterfs/indices/xattrop/*"))


def test_suspect_brick_that_has_lost_a_deletion_is_repaired_and_the_files_are_kept(folders: FolderReplicas) -> None:
    mark = folders.mark(2)
    for brick in folders.bricks[:2]:
        damage(brick, "/d2", "tree")
    assert (folders.verify(None).differences, mark.exists()) == ({}, False)
    assert not Path(folders.bricks[2], "d2").exists()
    (kept,) = Path(folders.bricks[2], program.KEPT_DIRECTORY).glob("*/files/d2/f2")
    assert kept.read_bytes() == content_of("/d2/f2")


@pytest.mark.parametrize(
    ("suspects", "directory_changed"), [((2,), 1000), ((), 9000), ((0,), 9000), ((1, 2), 9000), ((0, 1, 2), 9000)]
)
def test_only_copy_is_not_removed_unless_a_lost_deletion_explains_it(
    folders: FolderReplicas, suspects: tuple[int, ...], directory_changed: int
) -> None:
    missing = node.model.Copy(changed=directory_changed)
    copies = [missing, missing, node.model.Copy(node.model.FILE, gfid="1", size=1)]
    marks = [{"since": 8000} if position in suspects else {} for position in range(3)]
    assert node.verdict.judge(folders.brick_set, copies, marks)["name"] in ([], [2])


def test_renewed_mark_is_not_cleared_by_an_earlier_scan(folders: FolderReplicas) -> None:
    folders.mark(0)
    with folders.locked() as replicas:
        replicas.report.covered_marks = replicas.call("read_mark")
        mark = folders.mark(0)
        node.scan.clear_proven_marks(replicas)
    assert mark.exists()


def test_directory_that_is_moved_behind_the_cursor_is_compared(folders: FolderReplicas) -> None:
    mark = folders.mark(0)
    damage(folders.bricks[1], "/d2/f2", "bit")
    with folders.locked() as replicas:
        node.scan._add_scan_for_new_marks(replicas)
        replicas.report.scans[-1].cursor = "/d1"
        replicas.save_report()
    for brick in folders.bricks:
        os.rename(f"{brick}/d2", f"{brick}/a")
    assert (list(folders.verify(None).differences), mark.exists()) == (["/a/f2"], True)


def test_mark_of_a_dispersed_brick_stays_if_content_has_changed(folders: FolderReplicas) -> None:
    folders.brick_set.settings["disperse_count"] = "3"
    mark = folders.mark(0)
    assert (folders.verify(None).differences, mark.exists()) == ({}, True)


@pytest.mark.parametrize("event", ["written", "marked", "cannot keep"])
def test_repair_changes_nothing_in_doubt(folders: FolderReplicas, event: str) -> None:
    damage(folders.bricks[2], "/d1/f1", "bit")
    folders.verify()
    if event == "written":
        damage(folders.bricks[2], "/d1/f1", "longer")
    elif event == "marked":
        folders.mark(0)
    else:
        Path(folders.bricks[2], program.KEPT_DIRECTORY).touch()
    with folders.locked() as replicas:
        assert list(node.repair.Repair(replicas, ["/d1/f1"]).run()) == ["/d1/f1"]
        assert not node.model.is_pending_heal(replicas.describe("/d1/f1"))


def test_directory_is_not_restored_while_a_file_in_it_is_undecided(folders: FolderReplicas) -> None:
    damage(folders.bricks[0], "/d2", "tree")
    damage(folders.bricks[1], "/d2/f2", "bit")
    decided = [path for path, item in folders.verify().differences.items() if item.is_decided]
    with folders.locked() as replicas:
        assert "together with" in node.repair.Repair(replicas, decided).run()["/d2"]
    node.repair.heal.look_up.assert_not_called()


def test_agent_stays_inside_the_volume(folders: FolderReplicas) -> None:
    with folders.locked() as replicas:
        assert not any(copy.exists for copy in replicas.describe("/link/f1"))
        for path in ("/../brick1", "d1", "/.glusterfs/indices", ""):
            with pytest.raises(node.model.VerifyError, match="not a path"):
                replicas.describe(path)


def test_empty_mount_point_is_no_brick(folders: FolderReplicas) -> None:
    os.removexattr(folders.bricks[1], "trusted.glusterfs.volume-id")
    with pytest.raises(node.model.VerifyError, match="disk mounted"):
        folders.verify()


def test_application_reads_the_report(folders: FolderReplicas) -> None:
    def response(text: str) -> GlusterResponse:
        return GlusterResponse(Command(("cat",)), Result(0, text, ""), "node1")

    damage(folders.bricks[0], "/d1/latin\udce9", "zeros")
    text = folders.verify().to_text()
    ((_key, summary),) = parse_reports(response(text.splitlines()[0]))
    (difference,) = parse_findings(response(text)).differences
    assert summary.good_copy_holders == ((1, 2),)
    assert (summary.difference_count, summary.revision) == (1, difference.revision)
    assert (difference.path, difference.verdict) == ("/d1/latin\udce9", {"content": (1, 2)})


def test_copy_that_two_bricks_have_lost_is_needed(folders: FolderReplicas) -> None:
    for brick in folders.bricks[:2]:
        damage(brick, "/d1/f1", "zeros")
    assert folders.verify().differences["/d1/f1"].good_copy_holders == {(2,)}


def test_with_an_arbiter_only_a_current_signature_breaks_the_tie(folders: FolderReplicas) -> None:
    *data_bricks, arbiter = folders.brick_set.bricks
    folders.brick_set = replace(folders.brick_set, bricks=(*data_bricks, arbiter._replace(is_arbiter=True)))
    folders.brick_set.settings["features.bitrot"] = "on"
    for file in filter(Path.is_file, Path(arbiter.path).rglob("*")):
        os.truncate(file, 0)
    for path, signed_version in (("/d1/f1", 3), ("/d2/f2", 2)):
        signature = b"\x01" + signed_version.to_bytes(8, "little") + hashlib.sha256(content_of(path)).digest()
        os.setxattr(folders.bricks[0] + path, "trusted.bit-rot.signature", signature)
        os.setxattr(folders.bricks[0] + path, "trusted.bit-rot.version", (3).to_bytes(16, "little"))
        damage(folders.bricks[0], path, "bit")
    verdicts = {path: item.verdict for path, item in folders.verify().differences.items()}
    assert verdicts == {"/d1/f1": {"content": [1]}, "/d2/f2": {"content": []}}


def judge(contents: str, suspects: str = "...", changed: float = 9000) -> Any:
    """Judge one letter for each copy: "0" is all zeros, and "-" is missing. "s" marks a suspect brick."""
    copy = node.model.Copy
    copies = [
        copy() if letter == "-" else copy("file", "1", checksum=letter, is_blank=letter == "0", changed=changed)
        for letter in contents
    ]
    marks = [{"since": 5000} if letter == "s" else {} for letter in suspects]
    return node.verdict.judge(node.brick_set_of(list(contents)), copies, marks)


@pytest.mark.parametrize(
    ("contents", "suspects", "winners"),
    [
        ("aab", "...", [0, 1]),
        ("abc", "...", []),
        ("00a", "...", []),
        ("00a", "ss.", [2]),
        ("00a", "sss", [2]),
        ("aab", "sss", []),
        ("aab", "s..", []),
        ("aab", "ss.", []),
        ("ab", "..", []),
        ("ab", "s.", [1]),
        ("a0", "s.", []),
    ],
)
def test_verdict(contents: str, suspects: str, winners: list[int]) -> None:
    assert judge(contents, suspects) == {"content": winners}


def test_mark_does_not_decide_about_an_older_file() -> None:
    assert judge("ab", "s.", changed=1000) == {"content": []}


def test_good_copy_never_loses_to_copies_that_lost_writes() -> None:
    """Any brick may have zeros or lack the file, and suspect ones may also have old data."""
    for contents, suspects in product(product("Gab0-", repeat=3), product("s.", repeat=3)):
        if "G" in contents and not {("a", "."), ("b", ".")}.intersection(zip(contents, suspects, strict=True)):
            for winners in judge("".join(contents), "".join(suspects)).values():
                assert not winners or contents.index("G") in winners, (contents, suspects)


@pytest.mark.parametrize(("password", "is_accepted"), [("right", True), ("wrong", False)])
def test_both_ends_need_the_password(password: str, is_accepted: bool) -> None:
    def log_in(connection: socket.socket, own_password: str, is_server: bool) -> None:
        with closing(node.channel.Channel(connection, "peer")) as channel:
            node.channel.authenticate(channel, node.brick_set_of([], password=own_password), 0, is_server=is_server)

    server, client = socket.socketpair()
    with ThreadPoolExecutor() as pool:
        ends = [pool.submit(log_in, server, "right", True), pool.submit(log_in, client, password, False)]
    assert [end.exception() is None for end in ends] == [is_accepted] * 2


def test_only_peers_are_admitted(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node.channel, "read_peer_hosts", lambda: ["192.0.2.1"])
    channel = Mock(connection=Mock(getpeername=lambda: ("::ffff:192.0.2.9", 1)))
    with pytest.raises(node.model.VerifyError, match="not the address of a GlusterFS peer"):
        node.channel.accept(channel)


@pytest.mark.parametrize(("period", "day"), [("daily", 30), ("weekly", 27), ("monthly", 1)])
def test_schedule_of_the_application_is_understood(period: str, day: int) -> None:
    brick_set = node.brick_set_of([], **{SCHEDULE_OPTION: VerifySchedule(VerifyPeriod(period)).option_value})
    assert node.schedule.due_schedule(brick_set, 0).last_due(datetime(2026, 12, 31, 1)) == datetime(2026, 12, day, 2)
    assert node.schedule.due_schedule(brick_set, datetime.now().timestamp() + 60) is None


def test_new_volume_waits_for_its_first_scheduled_time(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node.schedule, "is_local", lambda _brick: True)
    brick_set = node.brick_set_of([str(tmp_path)], **{SCHEDULE_OPTION: VerifySchedule(VerifyPeriod.DAILY).option_value})
    handle = tmp_path / ".glusterfs/00/00/00000000-0000-0000-0000-000000000001"
    handle.mkdir(parents=True)
    now = datetime.now().timestamp()
    os.utime(handle, (now, now + 60))
    assert node.schedule.due_schedule(brick_set, 0) is None
    os.utime(handle, (now, now - 2 * 86_400))
    assert node.schedule.due_schedule(brick_set, 0)


def test_reading_ahead_keeps_the_order_and_closes_its_files(tmp_path: Path) -> None:
    names = [f"{number:02}" for number in range(40)]
    for name in names[:-2]:
        (tmp_path / name).write_text(name)
    (tmp_path / "38").mkdir()
    with node.directories.open_entry(0, str(tmp_path)) as directory:
        entries = node.read_ahead.open_ahead(directory, names, changed_since=0)
        contents = [(name, file and os.read(file, 2).decode()) for name, file in entries]
        assert contents == [*zip(names[:-2], names, strict=False), ("38", None), ("39", None)]
        with closing(node.read_ahead.open_ahead(directory, names, changed_since=0)) as abandoned:
            next(abandoned)
    assert not [link for link in Path("/proc/self/fd").iterdir() if tmp_path in link.resolve().parents]


def test_throttle_sleeps_for_what_exceeds_the_rate(monkeypatch: pytest.MonkeyPatch) -> None:
    pauses: list[float] = []
    monkeypatch.setattr(node.throttle, "time", Mock(monotonic=lambda: sum(pauses), sleep=pauses.append))
    throttle = node.throttle.Throttle(Mock())
    throttle.rate = 100
    for _block in range(1000):
        throttle.spend(1)
    assert sum(pauses) == pytest.approx(10, abs=0.2)


def test_port_is_the_same_everywhere() -> None:
    assert node.channel.PORT == program.PORT
    assert f"ListenStream={program.PORT}\n" in "".join(program.REPLICA_VERIFICATION.files().values())


def test_timer_repeats_a_failed_run_until_one_works(folders: FolderReplicas, monkeypatch: pytest.MonkeyPatch) -> None:
    """A reboot ends systemd's own attempts, and a replaced brick leaves nothing that is due."""
    brick_set = node.brick_set_of(folders.bricks, status="1")
    start_unit = Mock()
    monkeypatch.setattr(sys, "argv", ["nascluster-verify", "start-due"])
    monkeypatch.setattr(node.records, "STATE_DIRECTORY", folders.folder)
    monkeypatch.setattr(node.main, "read_volume_names", lambda: ["data"])
    monkeypatch.setattr(node.main, "read_sets", lambda _volume: [brick_set])
    monkeypatch.setattr(node.main, "is_local", lambda _brick: True)
    monkeypatch.setattr(node.main, "_start_unit", start_unit)
    node.records.BrickRecords(brick_set, brick_set.bricks[0]).write_error("Input/output error")

    assert node.main.main() == 0
    assert start_unit.call_count == 1

    folders.verify(content=None)
    assert node.main.main() == 0
    assert start_unit.call_count == 1


def test_only_what_each_brick_manages_on_its_own_is_not_compared() -> None:
    left_out = [".glusterfs", ".glusterfs-anonymous-inode-0a1b", ".trashcan", ".nascluster-probe"]
    compared = [".shard", ".ctdb", ".snaps", ".meta", ".nascluster-restore", ".nascluster-import-0a1b"]
    assert list(filter(node.directories.is_internal, left_out + compared)) == left_out
