"""Records etcd: its responses in the same way as those of nodes, and its keys as one listing followed by
every change.

A recording stores each response under a source (a node, etcd or a subsystem) and a request (a key for what was read).
"""

import json
import threading
from collections.abc import Callable, Iterable
from contextlib import suppress

from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import Cancelled, NasError, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.masking import SECRET_MASK, is_secret_name, mask_secrets
from nasclustergui.recording.answers import dump_masked, serialize_error
from nasclustergui.recording.recorder import Recorder
from nasclustergui.remote.etcd.client import EtcdClient, read_page, watch_range
from nasclustergui.remote.etcd.users import readable_ranges
from nasclustergui.remote.keyvalue.types import EventKind, KeyValue, WatchEvent, WatchState, WatchStateKind, prefix_end

ETCD_SOURCE = "etcd"  # The source of etcd's responses, and the name of its key stream.
KEYS_READABLE_REQUEST = "readable"  # The key under which it is recorded whether etcd's keys could be read.

OWN_PREFIX = b"/cluster/"  # The application's own keys. Only these are recorded if the store exceeds the limits below.
MAX_KEYS = 20_000
MAX_BYTES = 8 << 20
_PAGE_SIZE = 500  # Keys per page.
_RETRY_DELAY = 30.0  # Seconds before retrying an unavailable etcd.
_EXTRAS_INTERVAL = 300.0  # Seconds between reads of data that is otherwise only read while its tab is open.

KeyRange = tuple[bytes, bytes | None]
ReadExtras = Callable[[Job], None]  # Makes further etcd queries, so that their responses are recorded.


class EtcdRecorder:
    """Records the client's responses and, after `start`, all keys in the store."""

    def __init__(self, recorder: Recorder, client: EtcdClient) -> None:
        self._recorder = recorder
        self._client = client
        self._job = Job("recording", unlisted=True, is_poll=True)
        self._wake = threading.Event()
        self._has_listing = False  # Whether the file has the listing, so that the watch's changes suffice.
        self._watched: tuple[KeyRange, ...] = ()

    def record_call[T](self, request: str, call: Callable[[], T]) -> T:
        """Run `call`, record its result or error, and pass it on."""
        try:
            answer = call()
        except NasError as error:
            data = serialize_error(error)
            self._recorder.record_answer(
                ETCD_SOURCE, request, hash((type(error), str(error))), lambda: dump_masked({"error": data})
            )
            raise
        self._recorder.record_answer(ETCD_SOURCE, request, hash(answer), lambda: dump_masked({"answer": answer}))
        return answer

    def record_key_read_outcome(self, error: StoreError | None) -> None:
        """Record that keys could be read, or why not."""
        data = {} if error is None else {"error": serialize_error(error)}
        self._recorder.record_answer(ETCD_SOURCE, KEYS_READABLE_REQUEST, hash(str(error)), lambda: dump_masked(data))

    def start(self, read_extras: ReadExtras) -> None:
        """Start recording the keys, and call `read_extras` every few minutes. Stops when the client is closed."""
        self._recorder.on_new_file = self._request_listing
        self._client.stop_on_close(self)
        threading.Thread(target=self._run, args=(read_extras,), name="etcd-recorder", daemon=True).start()

    def stop(self) -> None:
        """Request a stop, without waiting."""
        self._job.cancel()
        self._wake.set()

    def _request_listing(self) -> None:
        self._has_listing = False
        self._wake.set()

    def _run(self, read_extras: ReadExtras) -> None:
        with suppress(Cancelled):
            while True:
                self._job.raise_if_cancelled()
                self._wake.clear()
                with suppress(NasError):
                    if not self._has_listing:
                        self._record_listing()
                    read_extras(self._job)
                self._wake.wait(_EXTRAS_INTERVAL if self._has_listing else _RETRY_DELAY)

    def _record_listing(self) -> None:
        """Record a full listing and start watching for changes. Raises StoreError."""
        key_ranges, keys, revision = self._read_listing()
        data = {"revision": revision, "spans": to_json_data(key_ranges), "keys": [_row(kv) for kv in keys]}
        self._recorder.record_entry(ETCD_SOURCE, _encode(data))
        self._has_listing = True
        if not self._watched:
            self._watched = key_ranges
            for start, end in key_ranges:
                watch_range(
                    self._client,
                    start,
                    end,
                    on_events=self._on_events,
                    on_state=self._on_state,
                    start_revision=revision + 1,
                )

    def _read_listing(self) -> tuple[tuple[KeyRange, ...], list[KeyValue], int]:
        """Return the readable ranges that fit the limits, their keys, and the store's revision before the read."""
        try:
            total, revision = self._client.count_and_revision(b"", job=self._job)
            readable: tuple[KeyRange, ...] = ((b"", None),)
        except StoreError as error:
            if not error.permission_denied:
                raise
            total = 0
            revision = 0
            readable = tuple(sorted(readable_ranges(self._client, job=self._job), key=lambda span: span[0]))
        own_ranges: tuple[KeyRange, ...] = ((OWN_PREFIX, prefix_end(OWN_PREFIX)),)
        if self._watched:
            candidates = [self._watched]
        elif total <= MAX_KEYS:
            candidates = [readable, own_ranges]
        else:
            candidates = [own_ranges]
        for key_ranges in candidates:
            if (result := self._read_keys(key_ranges)) is not None:
                keys, listed_revision = result
                return key_ranges, keys, listed_revision or revision
        return (), [], revision

    def _read_keys(self, key_ranges: Iterable[KeyRange]) -> tuple[list[KeyValue], int] | None:
        """Read the keys in the ranges, or return None if they exceed the limits."""
        keys: list[KeyValue] = []
        revision = size = 0
        for start, end in key_ranges:
            has_more = True
            while has_more:
                page = read_page(self._client, start, end, limit=_PAGE_SIZE, job=self._job)
                keys += page.items
                revision = revision or page.revision
                size += sum(len(kv.value) for kv in page.items)
                if size > MAX_BYTES or len(keys) > MAX_KEYS:
                    return None
                has_more = page.more
                start = page.items[-1].key + b"\0" if page.items else start
        return keys, revision

    def _on_events(self, events: tuple[WatchEvent, ...]) -> None:
        rows = [_row(event.kv, deleted=event.kind is EventKind.DELETE) for event in events]
        self._recorder.record_entry(ETCD_SOURCE, _encode(rows))

    def _on_state(self, state: WatchState) -> None:
        if state.kind is WatchStateKind.COMPACTED:
            self._request_listing()


def _encode(data: object) -> bytes:
    return json.dumps(data, separators=(",", ":")).encode()


def _row(kv: KeyValue, *, deleted: bool = False) -> list[str | int | None]:
    """Serialize a key with the fields of `KeyValue`. A deleted key has no value."""
    key = to_json_data(kv.key)
    value = to_json_data(kv.value)
    if deleted:
        masked = None
    elif is_secret_name(key) and value:
        masked = SECRET_MASK
    else:
        masked = mask_secrets(value)
    return [key, masked, kv.create_revision, kv.mod_revision, kv.version, kv.lease]
