"""Every headline of the overall status appears in the timeline exactly once."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.verdict import HeadlineTracker, HealthVerdict, compute_verdict, find_problems
from nasclustergui.core.events import Problem, Severity, TimelineEventKind
from nasclustergui.session.state import ClusterState
from tests.recorded.troubles import troubles

TROUBLES = list(troubles())
HUNG = Problem("gluster/status", Severity.WARN, "GlusterFS is waiting for node2", "It hangs.", subject="node2")


def verdict_with(*found: Problem) -> HealthVerdict:
    if not found:
        return HealthVerdict(Severity.OK, "Healthy", "4/4 nodes online")
    return HealthVerdict(
        severity=found[0].severity,
        label="",
        title=found[0].title,
        text=found[0].text,
        most_urgent_problem=found[0],
        other_problems=found[1:],
    )


@pytest.mark.parametrize(("what", "state"), TROUBLES, ids=[what for what, _state in TROUBLES])
def test_headline_becomes_event(what: str, state: ClusterState) -> None:
    now = compute_verdict(state, find_problems(state))
    events = HeadlineTracker().update(now, 7.0)
    assert [(e.at, e.title) for e in events] == ([(7.0, now.title)] if now.severity > Severity.INFO else []), what


def test_headline_and_its_end_are_reported_once() -> None:
    lines = HeadlineTracker()
    assert lines.update(verdict_with(), 1.0) == (), "a good beginning is no news"
    (event,) = lines.update(verdict_with(HUNG), 2.0)
    assert (event.severity, event.title, event.text, event.subject) == (
        Severity.WARN,
        "GlusterFS is waiting for node2",
        "It hangs.",
        "node2",
    )
    assert lines.update(verdict_with(HUNG), 3.0) == ()
    assert [
        e.title for e in lines.update(verdict_with(replace(HUNG, title="GlusterFS is waiting for node3")), 4.0)
    ] == ["GlusterFS is waiting for node3"]
    (over,) = lines.update(verdict_with(), 5.0)
    assert (over.severity, over.title, over.text) == (Severity.OK, "All problems resolved", "4/4 nodes online")
    assert over.kind is TimelineEventKind.ALL_RESOLVED
    assert lines.update(verdict_with(), 6.0) == ()
    assert len(lines.update(verdict_with(HUNG), 7.0)) == 1, "it came back"


def test_changing_counts_and_order_create_no_events() -> None:
    lines = HeadlineTracker()
    heal = Problem("gluster/data/heal", Severity.BUSY, "Volume data: 1,500 entries pending heal")
    assert len(lines.update(verdict_with(HUNG, heal), 1.0)) == 1
    assert len(lines.update(verdict_with(heal, HUNG), 2.0)) == 1
    assert lines.update(verdict_with(HUNG, heal), 3.0) == ()
    assert lines.update(verdict_with(replace(heal, title="Volume data: 7 entries pending heal")), 4.0) == ()
    assert len(lines.update(verdict_with(replace(heal, severity=Severity.WARN)), 5.0)) == 1, "it became worse"
