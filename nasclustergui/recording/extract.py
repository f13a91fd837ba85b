"""Extracts a time range from recordings into a new one, optionally changing names and times."""

import json
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import islice
from pathlib import Path
from typing import Any, NamedTuple

from nasclustergui.recording.etcd_recorder import ETCD_SOURCE
from nasclustergui.recording.event_stream import EVENT_STREAM
from nasclustergui.recording.file import RecordedAnswer, RecordingFile, StreamEntry, translate_parse_errors
from nasclustergui.recording.recorder import METRICS_STREAM
from nasclustergui.recording.text_transform import TextTransform, identity, transform_body, transform_values

BATCH_SIZE = 256  # The number of responses or stream entries written at once.
# Seconds of earlier data that are needed to show the start of the range.
LEAD_TIME = {METRICS_STREAM: 3600.0, EVENT_STREAM: 86400.0}


class ExtractSpec(NamedTuple):
    """What to extract, and how to transform it.

    Attributes:
        since: The start, in Unix time. Responses that were current then are included.
        until: The end, in Unix time.
        map_text: Transforms texts.
        map_time: Transforms times, preserving their order.
        excluded_streams: The kinds of streams to omit. The kind is the first word of a name such as "metrics node1".
        map_body: Transforms a response or stream entry, given the key or stream name that it is stored under.
    """

    since: float
    until: float
    map_text: TextTransform = identity
    map_time: Callable[[float], float] = lambda at: at
    excluded_streams: frozenset[str] = frozenset()
    map_body: Callable[[str, bytes], bytes] = lambda _name, body: body


def write_extract(
    spec: ExtractSpec, sources: Sequence[RecordingFile], target: Path, extra_metadata: dict[str, Any]
) -> RecordingFile:
    """Write the range from `sources`, given oldest first, to a new file.

    Raises OSError, sqlite3.Error or InvalidRecording.

    `extra_metadata` is added to the metadata of the last source, and its texts are transformed too.
    """
    metadata = {
        **sources[-1].metadata,
        "span": (spec.map_time(spec.since), spec.map_time(spec.until)),
        **extra_metadata,
    }
    file = RecordingFile.create(
        target, {name: transform_values(value, spec.map_text) for name, value in metadata.items()}
    )
    try:
        for source in sources:
            answers = (_transform_answer(spec, answer) for answer in source.answers_between(spec.since, spec.until))
            while block := list(islice(answers, BATCH_SIZE)):
                file.add(block, streams={})
            for name in source.stream_names():
                entries = _stream_entries(spec, source, name)
                while part := list(islice(entries, BATCH_SIZE)):
                    file.add(answers=(), streams={spec.map_text(name): part})
    except BaseException:
        file.close()
        target.unlink(missing_ok=True)
        raise
    return file


def _transform_answer(spec: ExtractSpec, answer: RecordedAnswer) -> RecordedAnswer:
    since = spec.map_time(answer.since)
    until = spec.map_time(min(answer.until, spec.until))
    body = transform_body(spec.map_body(answer.request, answer.body), spec.map_text)
    return RecordedAnswer(
        source=spec.map_text(answer.source),
        request=spec.map_text(answer.request),
        since=since,
        until=until,
        body=body,
    )


def _stream_entries(spec: ExtractSpec, source: RecordingFile, name: str) -> Iterator[StreamEntry]:
    kind = name.partition(" ")[0]
    if kind in spec.excluded_streams:
        return
    if (
        kind == ETCD_SOURCE
        and (keys := _merge_listings(source.read_stream(name, since=0.0, until=spec.since))) is not None
    ):
        yield StreamEntry(spec.map_time(spec.since), transform_body(keys, spec.map_text))
    for entry in source.read_stream(name, spec.since - LEAD_TIME.get(kind, 0.0), spec.until):
        yield StreamEntry(spec.map_time(entry.at), transform_body(spec.map_body(name, entry.data), spec.map_text))


@translate_parse_errors()
def _merge_listings(entries: Iterable[StreamEntry]) -> bytes | None:
    """Merge etcd listings and changes into one listing, or return None if there is no listing."""
    listing: dict[str, Any] | None = None
    # By key. A row is [key, value (None if deleted), create_revision, mod_revision, version, lease].
    rows: dict[str, list[Any]] = {}
    for entry in entries:
        data = json.loads(entry.data)
        if isinstance(data, dict):
            listing = data
            rows = {row[0]: row for row in data["keys"]}
            continue
        for row in data:
            key, value, _create_revision, mod_revision, *_rest = row
            if value is None:
                rows.pop(key, None)
            else:
                rows[key] = row
            if listing is not None:
                listing["revision"] = max(listing["revision"], mod_revision)
    return None if listing is None else json.dumps(listing | {"keys": list(rows.values())}).encode()
