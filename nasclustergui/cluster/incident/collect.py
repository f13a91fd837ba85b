"""Collect the recordings, node logs and audit log of a time range."""

import sqlite3
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.time_input import parse_time
from nasclustergui.recording.anonymize import Anonymizer
from nasclustergui.recording.bundle import BundleDraft
from nasclustergui.recording.retention import cluster_recordings
from nasclustergui.session.session import Session
from nasclustergui.subsystems.logs.read.fetching import fetch_logs

LEAD_TIME = 600.0  # seconds included before a problem began, to capture its cause
HOUR = 3600.0
DAY = 86400.0
MAX_LOOKBACK = 400 * DAY  # how far back a time range may start


class CollectedIncident(NamedTuple):
    """The collected data of an incident.

    Attributes:
        draft: The unsaved incident bundle, which must be closed.
        log_errors: Why some logs are missing.
        logs_truncated: Whether some logs contain only their newest entries.
    """

    draft: BundleDraft
    log_errors: tuple[NasError, ...] = ()
    logs_truncated: bool = False


def default_time_range(started_at: float, now: float) -> tuple[float, float]:
    """Return the time range around a problem that started at `started_at`, or the last hour if it is 0."""
    if not started_at:
        return now - HOUR, now
    return started_at - LEAD_TIME, now if now - started_at < DAY else started_at + HOUR


def parse_past_time(text: str, session: Session) -> float:
    """Parse a time entered by the user into Unix time. Raises InvalidInput."""
    last = latest_time(session)
    return parse_time(text, last - MAX_LOOKBACK, last, is_recording=False)


def latest_time(session: Session) -> float:
    """Return the latest Unix time that a range may include. A recording extends beyond the playback position."""
    return wall_time() + 60 if session.playback is None else session.playback.clock.end_time


def unreplaceable_words_note(anonymizer: Anonymizer) -> str:
    """Return a sentence naming the words that could not be replaced, or ""."""
    words = ", ".join(anonymizer.unreplaceable_words)
    return (
        _("These words were not replaced because the application needs them: {words}.").format(words=words)
        if words
        else ""
    )


def source_recordings(session: Session) -> list[Path]:
    """Return the open recording, or else the stored recordings of the cluster."""
    if session.playback is not None:
        return [file.path for file in session.playback.files]
    return cluster_recordings(session.profile.name)


def collect_incident(
    session: Session, since: float, until: float, job: Job, extra_recordings: Sequence[Path] = ()
) -> CollectedIncident:
    """Collect the data in a worker thread. The caller must close the draft.

    `extra_recordings` are used in addition to the stored ones. Raises Cancelled and the errors of the draft.
    """
    if session.recorder is not None and until > wall_time() - 60:
        with suppress(OSError, sqlite3.Error, NasError):  # if the disk is full, use what was written earlier
            session.recorder.flush()
    draft = BundleDraft(
        profile=session.profile,
        since=since,
        until=until,
        sources=[*source_recordings(session), *extra_recordings],
        audit_path=session.audit.path,
    )
    if session.playback is not None:  # a recording already contains its logs, if any
        return CollectedIncident(draft)
    try:
        logs = fetch_logs([session.nodes[name] for name in session.nodes.online_names()], since, until, job)
        draft.add(logs.source_listings, logs.streams)
        job.raise_if_cancelled()
    except BaseException:
        draft.close()
        raise
    return CollectedIncident(draft, tuple(logs.errors), logs.truncated)
