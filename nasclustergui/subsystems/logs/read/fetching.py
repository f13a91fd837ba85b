"""Fetch the logs of a time range from the nodes, for a recording."""

import json
from collections.abc import Iterable
from dataclasses import dataclass, field
from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.recording import LOGS_STREAM
from nasclustergui.recording.file import RecordedAnswer, StreamEntry
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.logs.model import LogEntry, LogQuery, NodeLogInventory
from nasclustergui.subsystems.logs.read.reader import read_log_inventory, read_page
from nasclustergui.subsystems.logs.read.recorded import serialize_entry

MAX_ENTRIES = 20_000  # per node
_PAGE_SIZE = 1000


@dataclass
class FetchedLogs:
    """Fetched logs, in the form in which `RecordingFile.add` stores them.

    Attributes:
        source_listings: The list of log sources of each node.
        streams: The entries of each node, under the key "logs NODE".
        errors: Why some logs are missing.
        truncated: There were too many entries, so only the most recent ones were kept.
    """

    source_listings: list[RecordedAnswer] = field(default_factory=list)
    streams: dict[str, list[StreamEntry]] = field(default_factory=dict)
    errors: list[NasError] = field(default_factory=list)
    truncated: bool = False


def fetch_logs(nodes: Iterable[Node], since: float, until: float, job: Job, limit: int = MAX_ENTRIES) -> FetchedLogs:
    """Fetch each node's last `limit` entries between two Unix times, with secrets redacted. Raises Cancelled."""
    fetched = FetchedLogs()
    for name, result in gather_outcomes(
        {node.name: partial(_read_node, node, since, until, limit) for node in nodes}, job
    ).items():
        if isinstance(result, NasError):
            fetched.errors.append(result)
            continue
        logs, entries, errors = result
        fetched.errors += errors
        fetched.truncated |= len(entries) > limit
        used_sources = {entry.source for entry in entries}
        sources = [(source.id, source.kind.value) for source in logs.sources if source.id in used_sources]
        fetched.source_listings.append(
            RecordedAnswer(
                source=name, request=LOGS_STREAM, since=since, until=until, body=json.dumps(sources).encode()
            )
        )
        fetched.streams[f"{LOGS_STREAM} {name}"] = [
            serialize_entry(entry, logs.clock_skew) for entry in entries[-limit:]
        ]
    return fetched


def _read_node(
    node: Node, since: float, until: float, limit: int, job: Job
) -> tuple[NodeLogInventory, list[LogEntry], list[NasError]]:
    """Read a node's entries in order. The result exceeds `limit` if there are more."""
    logs = read_log_inventory(node, job)
    first, last = (round((at + logs.clock_skew) * 1e6) for at in (since, until))
    query = LogQuery((node.name,), since_us=first, until_us=last)
    entries: list[LogEntry] = []
    errors: list[NasError] = []
    for source in query.selected_sources(logs):
        position = None
        count = 0
        while count <= limit:
            page = read_page(node, logs, source, query, before=position, count=_PAGE_SIZE, job=job)
            entries += page.entries
            count += len(page.entries)
            if page.error is not None:
                errors.append(page.error)
            if (position := page.older_position) is None:
                break
    return logs, sorted(entries, key=lambda entry: entry.at), errors
