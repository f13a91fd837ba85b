"""Logs must not go missing unnoticed."""

from argparse import Namespace
from functools import partial
from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NasError
from nasclustergui.core.job import Job
from nasclustergui.subsystems.logs.cli import node_logs
from nasclustergui.subsystems.logs.collect import model
from nasclustergui.subsystems.logs.collect.model import LogCollectionState, NodeLogSetup, digest
from nasclustergui.subsystems.logs.collect.plans import plan_collect
from nasclustergui.subsystems.logs.manager import LogQuerySession
from nasclustergui.subsystems.logs.model import (
    JOURNAL_SOURCE_ID,
    LogPage,
    LogPosition,
    LogQuery,
    LogSource,
    NodeLogInventory,
    SourceKind,
)
from nasclustergui.subsystems.logs.read.following import LogFollower
from nasclustergui.subsystems.logs.read.timeline import LogTimeline

LOGS = NodeLogInventory("node1", (LogSource(JOURNAL_SOURCE_ID, SourceKind.JOURNAL),))
QUERY = LogQuery(("node1",))
SENDER = NodeLogSetup(
    "node2", ("10.0.0.2",), service_active=True, config_digest=digest(model.sender_config("node2", "10.0.0.1"))
)
COLLECTOR = NodeLogSetup(
    "node1",
    ("10.0.0.1",),
    role=model.COLLECTOR_ROLE,
    service_active=True,
    allowed_senders=("10.0.0.2", "10.0.0.3"),
    config_digest=digest(model.collector_config([SENDER, NodeLogSetup("node3", ("10.0.0.3",))])),
)


def test_collector_keeps_accepting_an_unreachable_node():
    state = LogCollectionState((COLLECTOR, SENDER), node_errors=(("node3", NasError("offline")),))
    with pytest.raises(AlreadyInEffect):
        plan_collect(state, "node1", "10.0.0.1", retention_days=30, cluster="lab")
    assert plan_collect(LogCollectionState(state.setups), "node1", "10.0.0.1", retention_days=30, cluster="lab").steps


def test_negative_retention_is_refused():
    with pytest.raises(InvalidInput, match="at least one day"):
        plan_collect(LogCollectionState((COLLECTOR, SENDER)), "node1", "10.0.0.1", retention_days=-5, cluster="lab")


def test_end_of_the_journal_stream_is_reported():
    session = LogQuerySession({}, QUERY)
    LogFollower(
        LOGS, QUERY, positions={}, last_entry_by_source={}, sink=partial(session._on_new_entries, "node1")
    ).received(b"j.\n")
    assert "journalctl has exited" in str(session.node_statuses()[0].missing_entries_error)


def test_search_says_that_it_stopped_early(monkeypatch, capsys):
    page = LogPage("node1", JOURNAL_SOURCE_ID, older_position=LogPosition("cursor"))
    monkeypatch.setattr(node_logs, "read_log_inventory", lambda *_: LOGS)
    monkeypatch.setattr(node_logs, "read_page", lambda *_, **_options: page)
    monkeypatch.setattr(node_logs, "LogTimeline", partial(LogTimeline, limit=0))
    options = Namespace(source=[], corrected=False, number=10)
    node_logs._read_timeline(Mock(nodes={"node1": Mock()}), QUERY, options, lambda _entry: False, Job("test"))
    assert "were not searched" in capsys.readouterr().err
