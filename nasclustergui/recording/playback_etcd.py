"""A stand-in for the etcd client that replays a recording. It opens no connections and reads no certificates."""

import json
import threading
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from types import SimpleNamespace
from typing import Any

from nasclustergui.core.clock import note_response_timestamp
from nasclustergui.core.codec import from_json_data
from nasclustergui.core.errors import StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.recording.answers import deserialize_error
from nasclustergui.recording.etcd_keys import PlaybackKeys, RecordedKeyStore
from nasclustergui.recording.etcd_recorder import ETCD_SOURCE, KEYS_READABLE_REQUEST
from nasclustergui.recording.file import InvalidRecording, RecordedAnswer, translate_parse_errors
from nasclustergui.recording.playback import TICK_INTERVAL, Playback
from nasclustergui.remote.etcd import messages as wire
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.connection import MemberConnection
from nasclustergui.remote.etcd.endpoint import Endpoint
from nasclustergui.remote.etcd.session import DEFAULT_TIMEOUT
from nasclustergui.remote.etcd.watch import KeyHistory, KeyWatch
from nasclustergui.remote.keyvalue.types import KeyValue, OnEvents, OnState, WatchState, WatchStateKind

_OPEN_END = b"\0"  # As range_end, means no upper bound.


class PlaybackEtcdClient(EtcdClient):
    """An etcd client that answers from a recording."""

    def __init__(self, playback: Playback) -> None:
        super().__init__(playback.profile.etcd)
        self._playback = playback
        self.keys = PlaybackKeys(playback)

    def recorded_call[T](self, request: Callable[[], str], kind: Callable[[], Any], _call: Callable[[], T]) -> T:
        """Return the recorded result of a call. `request()` gives its key in the recording, and `kind()` its type."""
        recorded = self._recorded_answer(request())
        if recorded is None:
            raise StoreError(_("This etcd data is not in the recording."))
        note_response_timestamp(recorded.until)
        with translate_parse_errors():
            return from_json_data(kind(), json.loads(recorded.body)["answer"])  # type: ignore[no-any-return]

    def _recorded_answer(self, request: str) -> RecordedAnswer | None:
        """Return the recorded response, or raise the error that was recorded in its place."""
        recorded = self._playback.latest_answer(ETCD_SOURCE, request)
        with translate_parse_errors():
            if recorded is not None and "error" in (data := json.loads(recorded.body)):
                raise deserialize_error(data["error"])
        return recorded

    def _connection_to(self, _endpoint: Endpoint) -> MemberConnection:
        raise StoreError(_("etcd cannot be queried in a recording."))

    def _range(
        self, request: Any, *, key_for_errors: str, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None
    ) -> Any:
        """Emulate the reply to `KV.Range`."""
        if job is not None:
            job.raise_if_cancelled()
        self._recorded_answer(KEYS_READABLE_REQUEST)  # Raises the recorded error if etcd was unreadable at that time.
        start, end = _decode_range(request.key, request.range_end)
        store, revision = self.keys.store_and_revision()
        if not revision:
            raise StoreError(_("The etcd keys were not recorded at that time."))
        if not any(
            since <= start and (until is None or (end is not None and end <= until))
            for since, until in store.key_ranges
        ):
            text = _("{key} is not in the recording, or the user had no permission to read it.").format(
                key=key_for_errors or "/"
            )
            raise StoreError(text, details="permission denied", permission_denied=True)
        if request.revision and request.revision < store.first_revision:
            raise StoreError(_("The recording starts after that revision."), details="compacted")
        keys = store.range(start, end, request.revision or revision)
        page: list[KeyValue] = [] if request.count_only else keys[: request.limit or None]
        if request.keys_only:
            page = [replace(kv, value=b"") for kv in page]
        header = SimpleNamespace(revision=revision)
        has_more = bool(request.limit) and len(keys) > request.limit
        return SimpleNamespace(kvs=page, header=header, more=has_more, count=len(keys))

    def key_history(
        self,
        key: str | bytes,
        start_revision: int = 1,
        until_revision: int = 0,
        *,
        max_events: int = 1000,
        job: Job | None = None,
    ) -> KeyHistory:
        """Return the recorded history of a key."""
        store, revision = self.keys.store_and_revision()
        start = max(start_revision, store.first_revision + 1)
        changes = store.changes(
            *_decode_range(*wire.key_range(key, prefix=False)), start - 1, until_revision or revision
        )
        events = tuple(replace(change, prev=None, at=None) for change in changes)
        return KeyHistory(events[-max_events:], start, max(0, len(events) - max_events))

    def watch(
        self,
        span: tuple[bytes, bytes],
        on_events: OnEvents,
        on_state: OnState,
        start: int | None,
        with_previous: bool = False,
    ) -> KeyWatch:
        """Watch a key range in the recording."""
        watch = PlaybackWatch(
            client=self, span=_decode_range(*span), on_events=on_events, on_state=on_state, start=start
        )
        self.stop_on_close(watch)
        return watch


class PlaybackWatch(KeyWatch):
    """Delivers changes as playback advances, by default from the start of the recording.

    After a seek backwards, it reports that changes were missed.
    """

    def __init__(
        self,
        client: PlaybackEtcdClient,
        span: tuple[bytes, bytes | None],
        on_events: OnEvents,
        on_state: OnState,
        start: int | None,
    ) -> None:
        self._client = client
        self._range = span
        self._on_events = on_events
        self._on_state = on_state
        self._next_revision = start
        self._stop = threading.Event()
        self._call = None
        self._store: RecordedKeyStore | None = None
        self._thread = threading.Thread(target=self._run, name="etcd-watch", daemon=True)
        self._thread.start()

    def _run(self) -> None:
        while not self._stop.is_set():
            with suppress(InvalidRecording):  # Part of the file is damaged; a later position may be readable.
                self._poll()
            self._stop.wait(TICK_INTERVAL)

    def _poll(self) -> None:
        (store, revision) = self._client.keys.store_and_revision()
        endpoint = self._client.endpoints[0].url
        begin = self._next_revision or store.first_revision + 1
        if self._store is None:
            self._store = store
            self._notify(WatchState(WatchStateKind.CONNECTED, endpoint, begin))
        if store is not self._store or revision < begin - 1:
            self._store = store
            self._notify(WatchState(WatchStateKind.COMPACTED, endpoint, revision))
        elif events := store.changes(*self._range, begin - 1, revision):
            self._call_safely(self._on_events, events)
        self._next_revision = revision + 1


def _decode_range(start: bytes, end: bytes) -> tuple[bytes, bytes | None]:
    """Convert a wire-format range to (start, exclusive end), where None means no upper bound."""
    first = b"" if start == _OPEN_END else start
    if end == _OPEN_END:
        return first, None
    if not end:  # A single key.
        return first, start + b"\0"
    return first, end
