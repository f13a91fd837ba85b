"""Tests of following logs."""

import socket
import subprocess
import sys
from unittest.mock import Mock

import pytest

from nasclustergui.core.resources import load_script
from nasclustergui.subsystems.logs.model import LogPosition, SourceKind
from nasclustergui.subsystems.logs.read import following


def test_syslog_followed_for_days_keeps_the_current_year(monkeypatch: pytest.MonkeyPatch) -> None:
    now = 1_798_761_600  # 2027-01-01 00:00 UTC
    monkeypatch.setattr(following, "wall_time", lambda: now)
    source = Mock(id="syslog", kind=SourceKind.SYSLOG)
    logs = Mock(utc_offset=0, clock_skew=0.0)
    file = following.FileFollowState("node1", source, LogPosition("", 1, 0), logs, last=None)
    now += 3 * 86400
    file.assembler.add_line(b"Jan  4 00:00:00 node1 cron: x", inode=1, offset=0)
    assert [entry.at for entry in file.assembler.take_entries()] == [now * 1_000_000]


@pytest.mark.skipif(sys.platform != "linux", reason="The script runs on the nodes.")
def test_each_journal_record_is_one_write_so_that_no_other_line_can_split_it() -> None:
    script = load_script("logs", "follow.sh").rstrip().removesuffix("| cat")
    rate, file_bytes, chunk_size = "1", "100", "4"
    argv = ["sh", "-c", script, "sh", "echo 'entry\nskipped'", rate, file_bytes, chunk_size]
    reader, writer = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)  # keeps the writes apart
    reader.settimeout(60)
    with reader, writer, subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=writer, start_new_session=True):
        writes = list(iter(lambda: reader.recv(4096), b"j.\n"))
    assert writes == [b"j+entr\n", b"j y\n", b"j!1\n"]
