"""The `timeline` command: the events of the Timeline page, oldest first."""

import math
from argparse import Namespace
from functools import partial
from typing import Any

from nasclustergui.cluster.alerts.event_nodes import EventNodeMatcher
from nasclustergui.cluster.alerts.sources import (
    HISTORY_HOURS,
    Events,
    event_sources,
    read_stored_events,
    timeline_folder,
)
from nasclustergui.cluster.alerts.timeline import merge_events
from nasclustergui.cluster.nodes.cli.common import require_known_nodes
from nasclustergui.cluster.replay_events import rebuild_events
from nasclustergui.cluster.verdict import severity_label
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query, run_without_progress
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.console.time_arguments import parse_time_us
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _, language, pgettext
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.units import DASH, exact_time
from nasclustergui.local.paths import audit_file
from nasclustergui.recording.event_stream import EVENT_STREAM, deserialize_batches
from nasclustergui.recording.playback import Playback
from nasclustergui.session.session import Session

_MIN_SEVERITIES = {None: Severity.OK, "warning": Severity.WARN, "critical": Severity.CRITICAL}


def show_timeline(session: Session, options: Namespace) -> Exit:
    """Print the matching events. Return FAILED if a source could not be read."""
    since = _parse_time(options.since, "since", default=-math.inf)
    until = _parse_time(options.until, "until", default=math.inf)
    require_known_nodes(session, [options.node] if options.node else [], field="node")
    errors: dict[str, NasError] = {}
    if session.playback is None:
        events, errors = _read_events(session)
        print_stderr(_("Changes of status are recorded only while a window is open on this workstation."))
    else:
        events = _recorded_events(session.playback)
    for source, error in errors.items():
        print_stderr(_("The events of {source} are missing: {reason}").format(source=source, reason=error))
    nodes = EventNodeMatcher(session.profile)
    matching = [
        event
        for event in reversed(events)
        if since <= event.at <= until
        and event.severity >= _MIN_SEVERITIES[options.severity]
        and (not options.node or options.node in nodes.mentioned_nodes(event))
    ]
    header = (_("Time"), _("Severity"), pgettext("alert", "Subject"), _("Event"))
    rows = [
        (exact_time(event.at), severity_label(event.severity), event.subject or DASH, event.title) for event in matching
    ]
    print_result(options, list(map(_event_data, matching)), [header, *rows], _("No entries."))
    return Exit.FAILED if errors else Exit.OK


def _parse_time(text: str, field: str, *, default: float) -> float:
    microseconds = parse_time_us(text, field)
    return default if microseconds is None else microseconds / 1e6


def _read_events(session: Session) -> tuple[Events, dict[str, NasError]]:
    """Return the events of a live cluster, newest first, and the error of each source that could not be read."""
    _segments, stored = read_stored_events(timeline_folder(session.profile.name))
    outcomes = run_query(session, _("Timeline"), partial(gather_outcomes, event_sources(session, audit_file())))
    earliest = wall_time() - HISTORY_HOURS * 3600
    sources = [stored]
    errors = {}
    for name, outcome in outcomes.items():
        if isinstance(outcome, NasError):
            errors[name] = outcome
        else:
            sources.append(tuple(event for event in outcome if event.at >= earliest))
    return merge_events(sources), errors


def _recorded_events(playback: Playback) -> Events:
    """Return the events up to the playback position, newest first."""
    batches = deserialize_batches(playback.read_stream(EVENT_STREAM, 0.0, math.inf))
    if {batch.language for batch in batches} != {language()}:
        batches = run_without_progress(_("Timeline"), partial(rebuild_events, playback, batches))
    now = playback.clock.now()
    events = [event for batch in batches if batch.at <= now for event in (*batch.events, *batch.plan_events)]
    return tuple(reversed(events))


def _event_data(event: Event) -> dict[str, Any]:
    return {
        "at": event.at,
        "severity": event.severity.name.lower(),
        "title": event.title,
        "text": event.text,
        "subject": event.subject,
    }
