"""Read past events from where they are kept: this workstation, the nodes' journals and the services."""

from collections.abc import Callable
from functools import partial
from pathlib import Path

from nasclustergui.cluster.alerts.timeline import merge_events
from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.side_effects import FAILED_CHECK, NEW_OUTAGE
from nasclustergui.local.audit_reader import AuditChangeReader, AuditedChange
from nasclustergui.local.paths import timeline_dir
from nasclustergui.local.timeline_store import RETENTION_DAYS, TimelineSegment, read_segments
from nasclustergui.machines.journal import journal_events_query
from nasclustergui.recording.retention import cluster_recordings_dir
from nasclustergui.remote.node import run_query
from nasclustergui.session.session import Session

HISTORY_HOURS = 72  # how far back the audit log, the journals and the services are read
MAX_EVENTS = 5000  # only the newest are shown
AUDIT_TAIL_BYTES = 1_000_000  # several hundred changes
Events = tuple[Event, ...]


def timeline_folder(cluster: str) -> Path:
    """Return the folder in which windows store the cluster's events."""
    return timeline_dir() / cluster_recordings_dir(cluster).name


def read_stored_events(folder: Path, except_window: str = "") -> tuple[tuple[TimelineSegment, ...], Events]:
    """Return the segments that windows stored, and their events without duplicates, newest first."""
    segments = tuple(segment for segment in read_segments(folder) if segment.window != except_window)
    earliest = wall_time() - RETENTION_DAYS * 86400
    by_window: dict[str, list[Event]] = {}
    for segment in reversed(segments):
        by_window.setdefault(segment.window, []).extend(
            event for event in reversed(segment.events) if event.at >= earliest
        )
    return segments, merge_events(by_window.values())[:MAX_EVENTS]


def event_sources(session: Session, audit_path: Path) -> dict[str, Callable[[Job], Events]]:
    """Return a reading function for the audit log, each node's journal and each service with a history, by name."""
    sources: dict[str, Callable[[Job], Events]] = {
        _("audit log"): partial(_read_audit_log, audit_path, session.profile.name)
    }
    sources |= {node.name: partial(_read_journal, session, node.name) for node in session.profile.nodes}
    return sources | {
        name: manager.past_events for name, manager in session.managers().items() if manager.has_event_history
    }


def _read_audit_log(path: Path, cluster: str, job: Job) -> Events:
    return tuple(map(_change_event, AuditChangeReader(path, cluster, AUDIT_TAIL_BYTES).read(job)))


def _read_journal(session: Session, node: str, job: Job) -> Events:
    return run_query(session.nodes[node], journal_events_query(node, HISTORY_HOURS), job)


def _change_event(change: AuditedChange) -> Event:
    titles = {
        "done": (Severity.OK, _("Done: {title}")),
        "failed": (Severity.CRITICAL, _("Failed: {title}")),
        "not in effect": (Severity.CRITICAL, _("Applied, but not in effect: {title}")),
        NEW_OUTAGE: (Severity.CRITICAL, _("New outage after: {title}")),
        FAILED_CHECK: (Severity.CRITICAL, _("Check failed after: {title}")),
        "cancelled": (Severity.INFO, _("Cancelled: {title}")),
        "unknown": (Severity.CRITICAL, _("Outcome unknown: {title}")),
    }
    severity, title = titles.get(change.outcome, (Severity.INFO, "{title}"))
    subject = change.nodes[0] if len(change.nodes) == 1 else ""
    author = _("by {user}").format(user=change.user)
    return Event(
        at=change.ended_at or change.at,
        severity=severity,
        title=title.format(title=change.title),
        text=author,
        subject=subject,
    )
