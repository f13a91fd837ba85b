"""Read logs from a recording as of the playback time, with the same interface as live logs.

Each node has a stream "logs NODE" with one item per entry, timed by the clock of the recording workstation.
"""

import json
from collections.abc import Callable
from dataclasses import dataclass
from math import inf

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.masking import mask_secrets
from nasclustergui.recording import LOGS_STREAM
from nasclustergui.recording.file import StreamEntry
from nasclustergui.recording.playback import TICK_INTERVAL, Playback
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.logs.model import (
    LogEntry,
    LogPage,
    LogPosition,
    LogQuery,
    LogSeverity,
    LogSource,
    NodeLogInventory,
    SourceKind,
)
from nasclustergui.subsystems.logs.read.following import LogBatch


@dataclass(frozen=True)
class RecordedLogs(NodeLogInventory):
    """A node's recorded entries up to the Unix time `playback_time`, oldest first. Positions are entry numbers."""

    playback: Playback | None = None
    entries: tuple[LogEntry, ...] = ()
    playback_time: float = 0.0

    def read_page(self, source: LogSource, query: LogQuery, before: LogPosition | None, count: int) -> LogPage:
        """Read a page like `reader.read_page`."""
        matching: list[LogEntry] = []
        for entry in reversed(self.entries[: before.offset if before is not None else None]):
            if query.since_us is not None and entry.at < query.since_us:
                break
            if entry.source == source.id and matches_query(query, entry):
                matching.append(entry)
                if len(matching) >= count:
                    return LogPage(
                        node=self.node,
                        source=source.id,
                        entries=tuple(reversed(matching)),
                        older_position=entry.position,
                        complete_since_us=entry.at,
                    )
        return LogPage(self.node, source.id, tuple(reversed(matching)))

    def follow(self, query: LogQuery, sink: Callable[[LogBatch], None], job: Job) -> None:
        """Deliver entries as playback advances, until the job is cancelled. Raises Cancelled."""
        assert self.playback is not None
        last = self.playback_time
        while True:
            sink(LogBatch(is_keepalive=True))
            job.sleep(TICK_INTERVAL)
            now = self.playback.clock.now()
            if now > last:
                entries = _read_entries(self.playback, self.node, since=last, until=now, first=len(self.entries))
                ids = {source.id for source in query.selected_sources(self)}
                sink(LogBatch([entry for entry in entries if entry.source in ids and matches_query(query, entry)]))
            last = now


def matches_query(query: LogQuery, entry: LogEntry) -> bool:
    unit = query.unit.removesuffix(".service")
    return query.matches(entry) and (not unit or entry.unit.removesuffix(".service") == unit)


def playback_of(node: Node) -> Playback | None:
    """Return the playback that a node belongs to, or None for a live node."""
    return getattr(node, "playback", None)


def recorded_logs(playback: Playback, node: str) -> RecordedLogs:
    """Return a node's logs at the playback time. Raises NasError if there are none."""
    now = playback.clock.now()
    listing = playback.latest_answer(node, LOGS_STREAM)
    if listing is None:
        hint = _("Incident bundles contain the logs of their time range.")
        raise NasError(_("This recording contains no logs of {node} for that time.").format(node=node), hint=hint)
    sources = tuple(LogSource(name, SourceKind(kind)) for name, kind in json.loads(listing.body))
    entries = _read_entries(playback, node, since=-inf, until=now, first=0)
    end_positions = {source.id: LogPosition(offset=len(entries)) for source in sources}
    return RecordedLogs(node, sources, end_positions, playback=playback, entries=entries, playback_time=now)


def _read_entries(playback: Playback, node: str, since: float, until: float, first: int) -> tuple[LogEntry, ...]:
    items = playback.read_stream(f"{LOGS_STREAM} {node}", since, until)
    return tuple(_deserialize_entry(node, number, item) for number, item in enumerate(items, first))


def _deserialize_entry(node: str, number: int, item: StreamEntry) -> LogEntry:
    source, severity, unit, text, pid, origin, message_id = json.loads(item.data)
    position = LogPosition(offset=number)
    return LogEntry(
        node=node,
        source=source,
        at=round(item.at * 1e6),
        severity=LogSeverity(severity),
        unit=unit,
        text=text,
        position=position,
        pid=pid,
        origin=origin,
        message_id=message_id,
    )


def serialize_entry(entry: LogEntry, skew: float) -> StreamEntry:
    """Serialize an entry for the recording. `skew` is how many seconds the node's clock is ahead."""
    fields = (entry.source, int(entry.severity), entry.unit, mask_secrets(entry.text), entry.pid, entry.origin)
    return StreamEntry(entry.at / 1e6 - skew, json.dumps((*fields, entry.message_id)).encode())
