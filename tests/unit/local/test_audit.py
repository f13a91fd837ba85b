"""The audit log: hash chain, permissions, and resilience to crashes, full disks and concurrent writers."""

import json
import os
import subprocess
import sys
import threading
from pathlib import Path
from typing import Any

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from nasclustergui.core.errors import AuditFailed
from nasclustergui.local import audit as audit_module
from nasclustergui.local.audit import GENESIS_HASH, AuditEntry, AuditLog
from nasclustergui.local.audit_reader import read_latest_entries, verify_log
from nasclustergui.local.files import file_lock
from tests.support.platforms import is_private, needs_full_device

FIELDS = {
    "kind", "cluster", "plan", "title", "step", "steps", "node", "command", "exit_code", "output", "outcome",
    "confirmed", "dry_run", "undo", "at", "local", "who", "prev", "hash",
}  # fmt: skip


@pytest.fixture
def log(tmp_path: Path) -> AuditLog:
    return AuditLog(tmp_path / "new" / "folder" / "audit.jsonl")


def entry(n: int = 1, **more: Any) -> AuditEntry:
    return AuditEntry(
        kind="begin",
        cluster="lab",
        plan="abc",
        title="Stop volume",
        step=n,
        steps=3,
        node="node1",
        command=f"gluster volume stop v{n}",
        **more,
    )


def read(log: AuditLog) -> list[dict[str, Any]]:
    return [json.loads(line) for line in log.path.read_text().splitlines()]


def test_entry_records_who_what_where_and_when(log: AuditLog) -> None:
    log.write(entry(login="admin", exit_code=7, output="no\udcff", confirmed="scratch", undo=True))
    (line,) = read(log)
    assert set(line) == FIELDS
    assert line["prev"] == GENESIS_HASH
    assert line["who"]["login"] == "admin"
    assert line["who"]["user"]
    assert line["at"].endswith("+00:00")
    assert (line["command"], line["exit_code"], line["output"]) == ("gluster volume stop v1", 7, "no\udcff")
    assert (line["undo"], line["dry_run"], line["confirmed"]) == (True, False, "scratch")


def test_each_line_has_hash_of_previous_line(log: AuditLog) -> None:
    for n in range(4):
        log.write(entry(n))
    lines = read(log)
    assert [line["prev"] for line in lines[1:]] == [line["hash"] for line in lines[:-1]]
    assert verify_log(log.path).intact
    assert verify_log(log.path).entry_count == 4


def test_new_file_is_private(tmp_path: Path) -> None:
    AuditLog(tmp_path / "audit.jsonl").write(entry())
    assert is_private(tmp_path / "audit.jsonl")


@pytest.mark.skipif(os.name == "nt", reason="Windows has no permission bits")
def test_file_is_readable_by_owner_only(log: AuditLog) -> None:
    log.write(entry())
    assert log.path.stat().st_mode & 0o777 == 0o600
    log.path.chmod(0o644)
    log.write(entry())
    assert log.path.stat().st_mode & 0o777 == 0o600


def test_chain_continues_after_long_lines(log: AuditLog) -> None:
    for size in (10, 200_000, 70_000, 10):
        log.write(entry(output="x" * size))
    assert verify_log(log.path).entry_count == 4
    assert verify_log(log.path).intact


def change(text: str, old: str, new: str) -> str:
    assert old in text
    return text.replace(old, new, 1)


@pytest.mark.parametrize(
    ("tamper", "line"),
    [
        (lambda t: change(t, "stop v1", "stop v9"), 2),
        (lambda t: "\n".join(t.split("\n")[:1] + t.split("\n")[2:]), 2),
        (lambda t: "\n".join([t.split("\n")[1], t.split("\n")[0], *t.split("\n")[2:]]), 1),
        (lambda t: change(t, "{", "{ "), None),  # Whitespace does not change the content.
        (lambda t: t.split("\n")[0] + "\n" + t, 2),
        (lambda t: "rubbish\n" + t, 1),
        (lambda t: "{}\n" + t, 1),
        (lambda t: t + '{"hash": 3}\n', 5),
        (lambda t: t + '{"kind": "segm', 5),
    ],
    ids=["changed", "removed", "swapped", "blanks", "doubled", "rubbish", "empty", "no hash", "cut"],
)
def test_first_modified_line_is_reported(log: AuditLog, tamper: Any, line: int | None) -> None:
    for n in range(4):
        log.write(entry(n))
    log.path.write_text(tamper(log.path.read_text()))
    result = verify_log(log.path)
    assert result.broken_line == line
    assert bool(result.reason) is (line is not None)


@pytest.mark.parametrize("cut", [1, 2, 30, 500])
def test_log_continues_after_crash_mid_line(log: AuditLog, cut: int) -> None:
    for n in range(3):
        log.write(entry(n, output="y" * 600))
    log.path.write_bytes(log.path.read_bytes()[:-cut])
    log.write(entry(3))
    result = verify_log(log.path)
    assert result.intact, result.reason
    whole = cut == 1  # Only the newline was lost.
    assert (result.entry_count, result.repaired_count) == ((4, 0) if whole else (4, 1))
    assert [e["kind"] for e in read_latest_entries(log.path, 2)] == (
        ["begin", "begin"] if whole else ["segment", "begin"]
    )


def test_two_crashes_in_a_row(log: AuditLog) -> None:
    log.write(entry())
    for _crash in range(2):
        with log.path.open("ab") as file:
            file.write(b'{"kind":"beg')
    with log.path.open("ab") as file:
        file.write(b'\n\n{"ki\x00\x00')
    log.write(entry(2))
    assert verify_log(log.path).intact
    assert verify_log(log.path).repaired_count == 1


def test_modified_crash_remnant_is_detected(log: AuditLog) -> None:
    log.write(entry())
    with log.path.open("ab") as file:
        file.write(b'{"kind":"beg')
    log.write(entry(2))
    log.path.write_bytes(log.path.read_bytes().replace(b'{"kind":"beg\n', b'{"kind":"bug\n'))
    assert verify_log(log.path).broken_line == 2


@given(st.binary(max_size=60), st.integers(0, 3))
@settings(
    max_examples=60, suppress_health_check=[HealthCheck.function_scoped_fixture, HealthCheck.too_slow], deadline=None
)
def test_any_end_of_file_can_be_followed(tmp_path: Path, rubbish: bytes, good: int) -> None:
    path = tmp_path / "audit.jsonl"
    path.unlink(missing_ok=True)
    log = AuditLog(path)
    for n in range(good):
        log.write(entry(n))
    with path.open("ab") as file:
        file.write(rubbish)
    log.write(entry(9))
    assert read_latest_entries(path, 1)[0]["step"] == 9
    assert verify_log(path).intact or b"{" in rubbish


def test_threads_do_not_break_the_chain(log: AuditLog) -> None:
    logs = [AuditLog(log.path) for _ in range(4)]
    threads = [threading.Thread(target=lambda a=a: [a.write(entry(n)) for n in range(8)]) for a in logs]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    assert verify_log(log.path).intact
    assert verify_log(log.path).entry_count == 32


def test_concurrent_processes_do_not_break_chain(log: AuditLog) -> None:
    code = (
        "import sys, pathlib; from nasclustergui.local.audit import AuditLog, AuditEntry as Entry\n"
        "log = AuditLog(pathlib.Path(sys.argv[1]))\n"
        "for n in range(15): log.write(Entry('begin', 'lab', step=n))"
    )
    others = [subprocess.Popen([sys.executable, "-c", code, str(log.path)]) for _ in range(2)]
    for n in range(15):
        log.write(entry(n))
    assert [other.wait() for other in others] == [0, 0]
    assert verify_log(log.path).intact
    assert verify_log(log.path).entry_count == 45


def test_uncreatable_directory_is_reported(tmp_path: Path) -> None:
    (tmp_path / "file").write_text("")
    with pytest.raises(AuditFailed, match="cannot be written") as error:
        AuditLog(tmp_path / "file" / "audit.jsonl").write(entry())
    assert "No changes are made without an audit entry" in error.value.hint


@needs_full_device
def test_full_disk_is_reported(tmp_path: Path) -> None:
    (tmp_path / "audit.jsonl").symlink_to("/dev/full")
    with pytest.raises(AuditFailed, match="No space left"):
        AuditLog(tmp_path / "audit.jsonl").write(entry())


def test_partial_line_is_removed_after_write_error(log: AuditLog, monkeypatch: pytest.MonkeyPatch) -> None:
    log.write(entry())
    before = log.path.read_bytes()

    def half(handle: int, data: bytes) -> None:
        os.write(handle, data[:20])
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(audit_module, "_write_all", half)
    with pytest.raises(AuditFailed):
        log.write(entry())
    assert log.path.read_bytes() == before


def test_lock_timeout_is_reported(log: AuditLog) -> None:
    log.write(entry())
    with (
        file_lock(log.path.with_name("audit.jsonl.lock")),
        pytest.raises(AuditFailed, match="locked by another process"),
    ):
        AuditLog(log.path, lock_seconds=0.0).write(entry())
    log.write(entry())
    assert verify_log(log.path).entry_count == 2


def test_missing_and_unreadable_logs(tmp_path: Path) -> None:
    assert verify_log(tmp_path / "none").entry_count == 0
    assert read_latest_entries(tmp_path / "none", 5) == ()
    with pytest.raises(AuditFailed, match="cannot be read"):
        verify_log(tmp_path)


def test_user_without_name(monkeypatch: pytest.MonkeyPatch) -> None:
    """As in a container without a passwd entry, or on Windows without USERNAME."""

    def nobody() -> str:
        raise OSError("No username set in the environment")

    monkeypatch.setattr("getpass.getuser", nobody)
    monkeypatch.setattr(os, "getuid", lambda: 1234, raising=False)
    assert audit_module.local_user_name() == "1234"
    monkeypatch.delattr(os, "getuid")
    assert audit_module.local_user_name() == ""
