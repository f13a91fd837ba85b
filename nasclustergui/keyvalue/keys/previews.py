"""One-line previews of values for lists of keys. Secrets are masked as in the audit log."""

from collections.abc import Sequence
from typing import NamedTuple

from nasclustergui.core.job import Job
from nasclustergui.core.masking import SECRET_MASK, is_secret_name, mask_secret_patterns
from nasclustergui.keyvalue.changes.diff import summarize_value
from nasclustergui.keyvalue.keyspace import KeySpace
from nasclustergui.remote.keyvalue.types import KeyValue, decode_escaping_invalid, to_bytes

_MAX_LENGTH = 160  # characters
_MAX_MASKED_BYTES = 4096  # more than a preview can show


class ValuePreview(NamedTuple):
    """The preview of a key's value as of the revision that last modified it."""

    mod_revision: int
    text: str


def has_secret_name(key: bytes) -> bool:
    return is_secret_name(decode_escaping_invalid(key))


def preview_of(kv: KeyValue) -> ValuePreview:
    if has_secret_name(kv.key):
        return ValuePreview(kv.mod_revision, SECRET_MASK)
    beginning = to_bytes(mask_secret_patterns(decode_escaping_invalid(kv.value[:_MAX_MASKED_BYTES])))
    return ValuePreview(kv.mod_revision, summarize_value(beginning, full_size=len(kv.value), max_length=_MAX_LENGTH))


def read_previews(store: KeySpace, keys: Sequence[bytes], job: Job) -> dict[bytes, ValuePreview]:
    """Read the values one by one, since a range would include the folders between them. Deleted keys are left out."""
    values = (store.client.get(key, job=job) for key in keys)
    return {kv.key: preview_of(kv) for kv in values if kv is not None}
