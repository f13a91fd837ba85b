"""Tests of the state of a followed log file."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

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
