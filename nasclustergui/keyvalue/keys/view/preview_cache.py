"""Loads the value previews of the keys that are on screen."""

from collections.abc import Iterable
from functools import partial

from PySide6.QtCore import QObject, Signal

from nasclustergui.core.masking import SECRET_MASK
from nasclustergui.core.units import DASH
from nasclustergui.keyvalue.keys.previews import ValuePreview, has_secret_name, preview_of, read_previews
from nasclustergui.keyvalue.section import AnyKeyReader
from nasclustergui.remote.keyvalue.types import EventKind, KeyValue, WatchEvent

_MAX_CACHED = 5000
_KEYS_PER_REQUEST = 16


class PreviewCache(QObject):
    """Keeps the most recently loaded previews. The value of a key with a secret name is never read.

    Signals:
        changed: Previews have arrived. Request the visible keys again, since only a few are read at a time.
    """

    changed = Signal()

    def __init__(self, reader: AnyKeyReader, parent: QObject) -> None:
        super().__init__(parent)
        self._reader = reader
        self._previews: dict[bytes, ValuePreview] = {}
        self._is_reading = False

    def text(self, kv: KeyValue) -> str:
        """Return the preview of this version of the key, or "" if it has not been loaded."""
        if has_secret_name(kv.key):
            return SECRET_MASK
        preview = self._previews.get(kv.key)
        return preview.text if preview is not None and preview.mod_revision >= kv.mod_revision else ""

    def request(self, visible: Iterable[KeyValue]) -> None:
        """Start loading the missing previews of these keys, unless a request is running."""
        missing = [] if self._is_reading else [kv for kv in visible if not self.text(kv)][:_KEYS_PER_REQUEST]
        if not missing:
            return
        self._is_reading = True
        keys = [kv.key for kv in missing]
        self._reader.read(
            self,
            lambda store, job: read_previews(store, keys, job),
            partial(self._on_read, missing),
            lambda _error: self._on_read(missing, {}),
        )

    def apply_events(self, events: Iterable[WatchEvent]) -> None:
        """Update the cached previews from watch events, which carry the new values."""
        for event in events:
            if event.kind is EventKind.PUT and event.kv.key in self._previews:
                self._previews[event.kv.key] = preview_of(event.kv)

    def clear(self) -> None:
        self._previews.clear()

    def _on_read(self, requested: list[KeyValue], previews: dict[bytes, ValuePreview]) -> None:
        """Store the previews. A value that could not be read gets a dash, so that it is not requested endlessly."""
        self._is_reading = False
        for kv in requested:
            preview = previews.get(kv.key)
            is_current = preview is not None and preview.mod_revision >= kv.mod_revision
            self._previews[kv.key] = preview if preview and is_current else ValuePreview(kv.mod_revision, DASH)
        while len(self._previews) > _MAX_CACHED:
            del self._previews[next(iter(self._previews))]
        self.changed.emit()
