"""Parsing log entries from real and malformed lines."""

import json
import time
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.job import Job
from nasclustergui.subsystems.logs.commands.listing import parse_log_sources
from nasclustergui.subsystems.logs.commands.pages import file_block_command, journal_page_command, parse_block
from nasclustergui.subsystems.logs.model import (
    JOURNAL_SOURCE_ID,
    LogPosition,
    LogQuery,
    LogSeverity,
    LogSource,
    NodeLogInventory,
    SourceKind,
    describe_clock_skew,
)
from nasclustergui.subsystems.logs.read.files import (
    MAX_ENTRY_LENGTH,
    EntryAssembler,
    header_parser_for,
    parse_gluster_header,
    syslog_header_parser,
)
from nasclustergui.subsystems.logs.read.formatting import entry_json, format_entry
from nasclustergui.subsystems.logs.read.journal import parse_all_fields, parse_journal
from nasclustergui.subsystems.logs.read.reader import read_all_fields, read_page

NOVEMBER = 1795454501  # 2026-11-23 17:21:41 UTC
JSON = (
    '{"_SYSTEMD_UNIT":"ssh.service","SYSLOG_IDENTIFIER":"sshd","__REALTIME_TIMESTAMP":"1795454504666873","_BOOT_ID":'
    '"7262037d28384644bc421533104f1c3a","PRIORITY":"6","__CURSOR":"s=097;i=39;b=726;m=763144bca;t=660f4d3f606f9;x=1a4",'
    '"MESSAGE":"Accepted publickey for root from 10.77.0.1 port 39526 ssh2","_PID":"112"}'
)
REAL_LINES = [  # glusterd 10.3, 7.2, geo-replication, cmd_history.log
    (
        "[2026-11-23 17:21:41.317650 +0000] E [MSGID: 106053] [glusterd.c:1467:init] 0-management: Failed to set "
        "extended attribute [{Failed to set 'ulimit -n 65536'}, {errno=1}, {error=Operation not permitted}] ",
        (317650, LogSeverity.ERROR, "0-management", "106053", "glusterd.c:1467:init"),
    ),
    (
        "[2026-11-23 17:21:41.265567 +0000] I [glusterfsd.c:2447:daemonize] 0-glusterfs: Pid of current is 41",
        (265567, LogSeverity.INFO, "0-glusterfs", "", "glusterfsd.c:2447:daemonize"),
    ),
    (
        "[2026-11-23 17:21:41.123456] W [socket.c:721:__socket_rwv] 0-data-client-1: readv on 10.0.0.2:49152 failed",
        (123456, LogSeverity.WARNING, "0-data-client-1", "", "socket.c:721:__socket_rwv"),
    ),
    (
        "[2026-11-23 17:21:41.5] I [monitor(monitor):68:subcmd_monitor] <top>: Monitor Status",
        (500000, LogSeverity.INFO, "<top>", "", "monitor(monitor):68:subcmd_monitor"),
    ),
    (
        "[2026-11-23 18:21:41.000001 +0100] C [rpc-clnt-ping.c:155:rpc_clnt_ping_timer_expired] 0-x: server has not",
        (1, LogSeverity.CRITICAL, "0-x", "", "rpc-clnt-ping.c:155:rpc_clnt_ping_timer_expired"),
    ),
    (
        "[2026-11-23 17:21:41.7 +0000]  : volume start data : FAILED : Volume data already started",
        (700000, LogSeverity.ERROR, "", "", ""),
    ),
]


@pytest.mark.parametrize(("text", "expected"), REAL_LINES)
def test_glusterfs_lines_are_parsed(text: str, expected: tuple[int, LogSeverity, str, str, str]) -> None:
    """Checks the time with its zone, the level, translator, message ID and origin."""
    head = parse_gluster_header(text)
    assert head is not None
    micros, severity, unit, message_id, origin = expected
    assert head.timestamp_us == NOVEMBER * 1_000_000 + micros
    assert (head.severity, head.unit, head.message_id, head.origin) == (severity, unit, message_id, origin)


def test_backtrace_is_moved_after_message() -> None:
    """glusterd writes the backtrace before the translator name."""
    head = parse_gluster_header(
        "[2026-11-23 17:59:37.094000 +0000] I [run.c:242:runner_log] (-->/usr/lib/x/glusterd.so(+0xc6c53) [0x7f1] "
        "-->/lib/libglusterfs.so.0(runner_log+0xfc) [0x7f2] ) 0-management: Ran script: /var/lib/glusterd/S29.sh"
    )
    assert head is not None
    assert (head.unit, head.origin) == ("0-management", "run.c:242:runner_log")
    assert head.text.startswith("Ran script: /var/lib/glusterd/S29.sh\n(-->/usr/lib")


@pytest.mark.parametrize(
    "text", ["", "[", "[2026-13-23 17:21:41.1 +0000] E x", "signal received: 11", "[glusterd.c:1:x] E", "[2026-11-23]"]
)
def test_malformed_lines_do_not_start_an_entry(text: str) -> None:
    assert parse_gluster_header(text) is None


@given(st.text())
def test_parsers_accept_arbitrary_text(text: str) -> None:
    parse_gluster_header(text)
    syslog_header_parser(0, NOVEMBER)(text)
    parse_journal("n", text)
    parse_all_fields(text)


def test_continuation_lines_join_previous_entry() -> None:
    """A crash report or volume file, which has no time and level, becomes an entry of its own."""
    assembler = EntryAssembler("n", "s", parse_gluster_header)
    at = 0
    for text in [
        "lost",
        REAL_LINES[0][0],
        "  more",
        "",
        "pending frames:",
        "frame : type(1)",
        "signal received: 11",
        "Final graph:",
        "  1: volume data-posix",
        REAL_LINES[1][0],
    ]:
        assembler.add_line(text.encode(), 7, at)
        at += len(text) + 1
    first, crash, graph, last = assembler.take_entries()
    assert first.text.endswith("] \n  more".replace("] ", "]"))
    assert first.position == LogPosition("", 7, 5)
    assert (crash.severity, crash.text.splitlines()[-1]) == (LogSeverity.CRITICAL, "signal received: 11")
    assert (graph.severity, graph.text.count("\n")) == (LogSeverity.INFO, 1)
    assert last.unit == "0-glusterfs"
    assert assembler.leading_lines == ["lost"]


def test_extended_entry_is_returned_again_at_same_position() -> None:
    """Its continuation lines are written later."""
    assembler = EntryAssembler("n", "s", parse_gluster_header)
    assembler.add_line(REAL_LINES[0][0].encode(), 7, 0)
    (first,) = assembler.take_entries()
    assert assembler.take_entries() == []
    assembler.add_line(b"traceback\xff", 7, 500)
    (again,) = assembler.take_entries()
    assert again.position == first.position
    assert again.text == first.text + "\ntraceback\\xff"


def test_long_continuation_lines_stop_at_the_length_limit() -> None:
    assembler = EntryAssembler("n", "s", parse_gluster_header)
    for line in [REAL_LINES[0][0], *["x" * 10_000] * 100, REAL_LINES[1][0], "more"]:
        assembler.add_line(line.encode(), 7, 0)
    first, second = assembler.take_entries()
    assert MAX_ENTRY_LENGTH <= len(first.text) <= MAX_ENTRY_LENGTH + 10_000
    assert second.text.endswith("\nmore")


def test_syslog_line_just_after_new_year_gets_the_new_year() -> None:
    new_year = 1_798_761_600  # 2027-01-01 00:00 UTC
    header = syslog_header_parser(0, new_year - 60)("Jan  1 00:00:00 node1 cron: x")
    assert header is not None
    assert header.timestamp_us == new_year * 1_000_000


def test_both_syslog_formats_are_parsed() -> None:
    """The traditional format has local time and no year; the ISO format has both the year and the zone."""
    head = syslog_header_parser(3600, NOVEMBER)
    old = head("Nov 23 18:21:41 node1 smartd[812]: Device: /dev/sda, FAILED SMART self-check")
    new = head("2026-11-23T18:21:41.250+01:00 node1 kernel: XFS (sdb): warning")
    assert old is not None
    assert new is not None
    assert (old.timestamp_us, old.unit, old.pid, old.severity) == (
        NOVEMBER * 1_000_000,
        "smartd",
        "812",
        LogSeverity.ERROR,
    )
    assert (new.timestamp_us, new.unit, new.severity) == (NOVEMBER * 1_000_000 + 250_000, "kernel", LogSeverity.WARNING)
    december = head("Dec 31 23:59:59 node1 cron: x")
    assert december is not None
    assert time.gmtime(december.timestamp_us / 1e6).tm_year == 2025
    assert head("Feb 30 00:00:00 node1 cron: x") is None
    assert header_parser_for(SourceKind.SYSLOG, 0, 0.0)("nonsense") is None


class JournalNode:
    """A fake journalctl with one entry that has a long command line and a line separator in its message."""

    name = "node1"

    def __init__(self) -> None:
        self.entry = {**json.loads(JSON), "MESSAGE": "one\u2028two", "_CMDLINE": "x" * 5000, "COREDUMP": "y" * 5000}

    def run(self, command: Command, job: Job | None = None) -> Result:
        """Return the entry. Without --all, fields of 4,096 bytes or more are null."""
        argv = command.argv
        asked = next((word.partition("=")[2].split(",") for word in argv if word.startswith("--output-fields=")), None)
        fields_found = {
            name: value for name, value in self.entry.items() if asked is None or name in asked or name[:2] == "__"
        }
        short = {name: value if "--all" in argv or len(value) < 4096 else None for name, value in fields_found.items()}
        return Result(0, json.dumps(short, ensure_ascii=False) + "\n")


def test_long_fields_and_line_separators_are_preserved() -> None:
    node: Any = JournalNode()
    journal = LogSource(JOURNAL_SOURCE_ID, SourceKind.JOURNAL)
    logs = NodeLogInventory(
        node="node1",
        sources=(journal,),
        end_positions={},
        clock_skew=0.0,
        skew_uncertainty=0.0,
        utc_offset=0,
        as_root=True,
    )
    (entry,) = read_page(node, logs, source=journal, query=LogQuery(("node1",)), before=None, count=1).entries
    assert entry.text == "one\u2028two"
    fields = dict(read_all_fields(node, entry, as_root=True))
    assert (fields["_CMDLINE"], fields["COREDUMP"]) == ("x" * 5000, "")
    node.entry["MESSAGE"] = "z" * 300_000
    (entry,) = read_page(node, logs, source=journal, query=LogQuery(("node1",)), before=None, count=1).entries
    assert entry.text == "z" * MAX_ENTRY_LENGTH + "…"


def test_journal_entry_is_parsed() -> None:
    """Binary and repeated fields are converted to text as far as possible."""
    entry = parse_journal("node1", JSON)
    assert entry is not None
    assert (entry.at, entry.unit, entry.severity, entry.pid) == (
        1795454504666873,
        "ssh.service",
        LogSeverity.INFO,
        "112",
    )
    assert entry.position.cursor.startswith("s=097")
    odd = {**json.loads(JSON), "MESSAGE": [72, 105, 255], "PRIORITY": ["3", "4"], "UNIT": "data.mount"}
    entry = parse_journal("node1", json.dumps(odd))
    assert entry is not None
    assert (entry.text, entry.severity, entry.unit) == ("Hi\\xff", LogSeverity.ERROR, "data.mount")
    assert parse_journal("node1", '{"MESSAGE":"x"}') is None
    assert parse_journal("node1", "[1]") is None
    assert parse_all_fields(JSON)[0][0] == "MESSAGE"
    assert dict(parse_all_fields('{"A":["x","y"],"B":null}')) == {"A": "x\ny", "B": ""}


def test_source_list_is_parsed() -> None:
    """Unreadable sources have a reason. The clock is compared with the midpoint of the request."""
    now = time.time()
    answer = (
        f"now {now + 5:.9f} +0100\njournal \nwhy Hint: You are currently not seeing messages from other users\n"
        "file n 12 2712 1795454501 /var/log/glusterfs/glusterd.log\n"
        "file y 13 0 1795454501 /var/log/glusterfs/bricks/bricks d1.log\nfile y 14 10 1795454501 /var/log/syslog\n"
        "rubbish\n"
    )
    logs = parse_log_sources("node1", Result(0, answer), now, as_root=False)
    assert [source.id for source in logs.sources] == [
        JOURNAL_SOURCE_ID,
        "glusterfs/glusterd.log",
        "glusterfs/bricks/bricks d1.log",
        "syslog",
    ]
    assert "systemd-journal" in logs.sources[0].unreadable_reason
    assert logs.sources[1].unreadable_reason
    assert logs.end_positions["syslog"] == LogPosition("", 14, 10)
    assert logs.utc_offset == 3600
    assert logs.has_clock_skew
    assert "node1: clock" in describe_clock_skew(logs)
    assert "ahead" in describe_clock_skew(logs)
    # without a readable journal, the syslog files are default sources
    assert [s.id for s in LogQuery(("node1",)).selected_sources(logs)][-1] == "syslog"
    busybox = parse_log_sources("node1", Result(0, f"now {int(now)}.%N +0000\njournal s=1;t=5\n"), now, as_root=True)
    assert not busybox.has_clock_skew
    assert busybox.end_positions[JOURNAL_SOURCE_ID].cursor == "s=1;t=5"
    with pytest.raises(UnexpectedOutput):
        parse_log_sources("node1", Result(1, "sh: date: not found"), now, as_root=True)


def test_default_sources_exclude_cli_log() -> None:
    """The application's own gluster commands are logged in cli.log."""
    answer = "now 1.0 +0000\njournal s=1\n" + "".join(
        f"file y {n} 1 1 /var/log/{name}\n"
        for n, name in enumerate(["syslog", "glusterfs/cli.log", "glusterfs/a.log"], 1)
    )
    logs = parse_log_sources("n", Result(0, answer), 0.0, as_root=True)
    assert [source.id for source in LogQuery(("n",)).selected_sources(logs)] == [JOURNAL_SOURCE_ID, "glusterfs/a.log"]
    assert [s.id for s in LogQuery(("n",), frozenset({"glusterfs/cli.log"})).selected_sources(logs)] == [
        "glusterfs/cli.log"
    ]
    assert [s.id for s in LogQuery(("n",), unit="ssh").selected_sources(logs)] == [JOURNAL_SOURCE_ID]


def test_read_commands_include_filters() -> None:
    """journalctl rejects --since together with a cursor."""
    query = LogQuery(("n",), unit="glusterd", min_severity=LogSeverity.ERROR, since_us=5_000_000, until_us=6_000_000)
    argv = journal_page_command(query, None, 10, as_root=True).argv
    assert argv[-6:-2] == ("-p", "3", "-u", "glusterd")
    assert argv[-2:] == ("--since=@5.000000", "--until=@6.000000")
    assert "--after-cursor=s=1" in journal_page_command(query, LogPosition("s=1"), 10, as_root=True).argv
    assert not [
        w for w in journal_page_command(query, LogPosition("s=1"), 10, as_root=True).argv if w.startswith("--since")
    ]
    assert file_block_command("/var/log/x", LogPosition("", 3, 99), 10, as_root=False).argv[-4:] == (
        "/var/log/x",
        "3",
        "99",
        "10",
    )


def test_file_blocks_are_parsed() -> None:
    """Bytes that are not valid UTF-8 are preserved."""
    block = parse_block(
        Result(0, "@page 7 100 103 /var/log/a b.log.1\n" + b"a\xffb".decode("utf-8", "surrogateescape"))
    )
    assert block is not None
    assert (block.inode, block.start, block.end, block.path, block.data) == (
        7,
        100,
        103,
        "/var/log/a b.log.1",
        b"a\xffb",
    )
    assert parse_block(Result(0, "@none\n")) is None
    lost = parse_block(Result(0, "@lost\n"))
    assert lost is not None
    assert lost.file_missing


def test_entry_is_formatted() -> None:
    """Checks both the text line and the JSON data."""
    entry = parse_journal("node1", JSON)
    assert entry is not None
    evil = format_entry(entry._replace(text="\x1b]0;evil\x07\tred\n\u202eb"))
    assert evil.endswith(": \\x1b]0;evil\\x07\tred\n    \\u202eb")
    text = format_entry(entry._replace(text="two\nlines"))
    assert text.endswith("node1 info journal ssh.service[112]: two\n    lines")
    assert entry_json(entry)["severity"] == "info"
    assert "origin" not in entry_json(entry)
    assert NodeLogInventory("n", ()).source("x") is None
