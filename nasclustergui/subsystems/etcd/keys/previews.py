"""One-line previews of values for lists of keys. Values that look like credentials are masked."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import NamedTuple

from nasclustergui.core.job import Job
from nasclustergui.remote.etcd.types import KeyValue
from nasclustergui.subsystems.etcd.changes.diff import summarize_value
from nasclustergui.subsystems.etcd.store import Store

MASK = "••••••••"
_MAX_LENGTH = 160  # characters
_SECRET_WORDS = rb"passw(?:or)?d|passphrase|secret|token|credential|(?:api|access|private)[-_.]?key"
_SECRET_NAME = re.compile(_SECRET_WORDS + rb"|[/_.-](?:pass|pw|pwd|psk)$|\.key$", re.IGNORECASE)
# A private key, a field such as `"password": …`, or a URL with a password
_SECRET_CONTENT = re.compile(
    rb"PRIVATE KEY-----|(?:" + _SECRET_WORDS + rb")\w{0,20}[\"']? {0,4}[:=]|://[^/\s:@]{0,64}:[^/\s@]{1,256}@",
    re.IGNORECASE,
)
_MAX_INSPECTED_BYTES = 4096  # more than a preview can show


class ValuePreview(NamedTuple):
    """The preview of a key's value as of the revision that last modified it."""

    mod_revision: int
    text: str


def has_secret_name(key: bytes) -> bool:
    return _SECRET_NAME.search(key) is not None


def has_secret_content(value: bytes) -> bool:
    return _SECRET_CONTENT.search(value) is not None


def preview_of(kv: KeyValue) -> ValuePreview:
    is_secret = has_secret_name(kv.key) or has_secret_content(kv.value[:_MAX_INSPECTED_BYTES])
    return ValuePreview(kv.mod_revision, MASK if is_secret else summarize_value(kv.value, max_length=_MAX_LENGTH))


def read_previews(store: Store, keys: Sequence[bytes], job: Job) -> dict[bytes, ValuePreview]:
    """Read the values one by one, since a range would include the folders between them. Deleted keys are left out."""
    values = (store.client.get(key, job=job) for key in keys)
    return {kv.key: preview_of(kv) for kv in values if kv is not None}
