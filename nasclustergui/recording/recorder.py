"""Buffers incoming data cheaply, and writes it to the recording from a background thread.

A response is stored under a source (a node, etcd or a subsystem) and a request (a key for what was read, such as a
command line). A stream is a named series of timestamped entries.
"""

import sqlite3
import threading
import time
from collections import defaultdict
from collections.abc import Callable
from contextlib import suppress
from typing import NamedTuple

from nasclustergui.core.bugs import log_bug
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError
from nasclustergui.recording.answers import command_key, serialize_link_info, serialize_result
from nasclustergui.recording.file import RecordedAnswer, RecordingFile, StreamEntry
from nasclustergui.remote.procfs import strip_reply
from nasclustergui.remote.ssh.link import LinkInfo

WRITE_INTERVAL = 30.0  # Seconds. Data since the last write is lost if the process is killed.
FORGET_AFTER = 3600.0  # Seconds. A request not repeated for this long is not carried over to the next file.
METRICS_INTERVAL = 10.0  # Seconds between recorded samples of a node. Rates are averaged over this interval.

DF_MARKER = b"\n@df\n"  # Marks a reply that includes the file systems, sent every 30 s.

LINK_STATE_REQUEST = "link"  # The request key for the state of a node's SSH connection.
METRICS_STREAM = "metrics"  # The first word of the name of a node's metrics stream.
NODE_FACTS_REQUEST = "facts"  # The request key for a node's operating system, kernel and CPU count.

OpenFile = Callable[[float], RecordingFile | None]


class _LatestAnswer(NamedTuple):
    """The latest response to a request. `fingerprint` allows a quick check for repeats."""

    fingerprint: int
    answer: RecordedAnswer


class Recorder:
    """Records responses and streams. Thread-safe.

    `open_file(now)` returns the file to write to, which changes from time to time, or None while another instance is
    recording the same cluster. A full disk or a deleted file leaves a gap, but never stops recording.

    Attributes:
        error: Why the last write failed, or None.
        on_new_file: Called when a new file starts, so that sources of changes can record their full state again.
    """

    def __init__(self, open_file: OpenFile, on_end: Callable[[], object] = lambda: None) -> None:
        self.error: Exception | None = None
        self.on_new_file: Callable[[], None] = lambda: None
        self._open_file = open_file
        self._on_end = on_end
        self._recorded_elsewhere = False  # Another instance is recording.
        self._needs_full_state = False  # The file lacks some or all of the earlier data.
        self._lock = threading.Lock()
        self._write_lock = threading.Lock()
        self._latest: dict[tuple[str, str], _LatestAnswer] = {}
        self._dirty: set[tuple[str, str]] = set()
        self._superseded: list[RecordedAnswer] = []
        self._streams: dict[str, list[StreamEntry]] = defaultdict(list)
        self._last_sample_at: dict[str, float] = {}
        self._file: RecordingFile | None = None
        self._stop = threading.Event()
        self._thread = threading.Thread(target=self._run, name="recorder", daemon=True)
        self._thread.start()

    def record_result(self, node: str, command: Command, answer: Result | NasError) -> None:
        """Record a command's result. Commands with a declared secret are not recorded."""
        if command.include_in_recording and not command.has_declared_secret:
            fingerprint = hash(answer if isinstance(answer, Result) else (type(answer), str(answer)))
            self.record_answer(node, command_key(command), fingerprint, lambda: serialize_result(answer))

    def record_link(self, node: str, info: LinkInfo) -> None:
        self.record_answer(
            node, LINK_STATE_REQUEST, hash((info.state, str(info.error))), lambda: serialize_link_info(info)
        )

    def record_sample(self, node: str, reply: bytes, *, is_facts_reply: bool) -> None:
        """Record a reply of the metrics loop: the node's static facts, or a sample if the next one is due."""
        now = time.time()
        if is_facts_reply:
            self.record_answer(node, NODE_FACTS_REQUEST, hash(reply), lambda: reply)
        elif now >= self._last_sample_at.get(node, 0.0) + METRICS_INTERVAL - 0.5 or DF_MARKER in reply:
            self._last_sample_at[node] = now
            with suppress(ValueError):  # The sampler reports unparsable replies.
                self.record_entry(f"{METRICS_STREAM} {node}", strip_reply(reply))

    def record_answer(self, source: str, request: str, fingerprint: int, serialize: Callable[[], bytes]) -> None:
        """Record a response.

        Equal responses have the same `fingerprint`; `serialize` is only called for a new one.
        """
        if self._recorded_elsewhere:
            return
        now = time.time()
        key = (source, request)
        with self._lock:
            last = self._latest.get(key)
            if last is not None and last.fingerprint == fingerprint:
                until = max(now, last.answer.since)  # The clock may have been set back.
                self._latest[key] = _LatestAnswer(fingerprint, last.answer._replace(until=until))
                self._dirty.add(key)
                return
        try:
            recorded = RecordedAnswer(source=source, request=request, since=now, until=now, body=serialize())
        except Exception as error:  # A recording error must not affect the caller.
            log_bug(error)
            return
        with self._lock:
            last = self._latest.get(key)
            if last is not None and last.answer.since != now and key in self._dirty:
                self._superseded.append(last.answer)
            self._latest[key] = _LatestAnswer(fingerprint, recorded)
            self._dirty.add(key)

    def record_entry(self, stream: str, data: bytes) -> None:
        if not self._recorded_elsewhere:
            with self._lock:
                self._streams[stream].append(StreamEntry(time.time(), data))

    def close_in_background(self) -> None:
        """Write the remaining data in the background, then let another instance take over."""
        self._stop.set()

    def close(self, timeout_seconds: float = 2.0) -> None:
        """Stop like `close_in_background`, and wait up to `timeout_seconds` for the final write."""
        self.close_in_background()
        self._thread.join(timeout_seconds)

    def _run(self) -> None:
        ended = False
        while not ended:
            ended = self._stop.wait(WRITE_INTERVAL)
            previous_error = self.error
            try:
                self.flush()
            except OSError, sqlite3.Error, NasError:
                pass
            except Exception as error:
                if previous_error is None:
                    log_bug(error)
        with self._write_lock:
            self._open_file = lambda _now: None  # A later write must not reacquire the writer lock.
            if self._file is not None:
                self._file.close()
            self._on_end()

    def flush(self) -> None:
        """Write the buffered data to the file. Raises OSError, sqlite3.Error or InvalidRecording."""
        with self._write_lock:
            try:
                self._write()
                self.error = None
            except Exception as error:
                self.error = error
                self._needs_full_state = True
                raise

    def _write(self) -> None:
        answers, streams = self._take_buffered()
        file = self._open_file(time.time())
        self._recorded_elsewhere = file is None
        if file is None:
            self._needs_full_state = True
            return
        if file is not self._file:
            former = self._file
            self._file = file
            if former is not None:
                self._needs_full_state = True
                with suppress(sqlite3.Error):  # The old file may have been replaced because it is damaged.
                    former.add(answers, streams)
                former.close()
        if not self._needs_full_state:
            file.add(answers, streams)
            return
        file.add(self._current_answers(), streams={})
        self._needs_full_state = False
        self.on_new_file()

    def _take_buffered(self) -> tuple[list[RecordedAnswer], dict[str, list[StreamEntry]]]:
        """Return and clear the buffered data."""
        with self._lock:
            answers = [*self._superseded, *(self._latest[key].answer for key in self._dirty)]
            streams = dict(self._streams)
            cutoff = time.time() - FORGET_AFTER
            self._latest = {
                key: last
                for key, last in self._latest.items()
                if last.answer.until > cutoff or last.answer.request in (LINK_STATE_REQUEST, NODE_FACTS_REQUEST)
            }
            self._superseded.clear()
            self._dirty.clear()
            self._streams.clear()
        return answers, streams

    def _current_answers(self) -> list[RecordedAnswer]:
        """Return all current responses, with which a new file starts."""
        now = time.time()
        with self._lock:
            self._latest = {
                key: last._replace(answer=last.answer._replace(since=now)) for key, last in self._latest.items()
            }
            return [last.answer for last in self._latest.values()]
