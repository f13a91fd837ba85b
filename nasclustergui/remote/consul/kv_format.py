"""Converts between the key-value interface and Consul's names, entries and session IDs."""

import re
from base64 import b64decode
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any
from uuid import UUID

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.remote.consul.agent import unexpected_response_error
from nasclustergui.remote.keyvalue.types import KeyValue, printable, to_bytes

# An empty path segment, "." or "..". Consul redirects such a URL to another key.
_REDIRECTED_SEGMENT = re.compile(rb"(?<=/)(?:/|\.\.?(?:/|\Z))")


def consul_name(key: str | bytes) -> str:
    """Return Consul's name for a key or prefix, which lacks the leading slash. Raises InvalidInput."""
    raw = to_bytes(key)
    if not raw.startswith(b"/"):
        raise _invalid_key(key)
    try:
        return raw[1:].decode()
    except UnicodeDecodeError:
        raise _invalid_key(key) from None


def url_addressable_prefix(prefix: bytes) -> bytes:
    """Return the longest start of a key or prefix that can be requested by URL."""
    if not prefix.startswith(b"/"):
        return b"/"
    prefix = _REDIRECTED_SEGMENT.split(prefix, maxsplit=1)[0]
    try:
        prefix.decode()
    except UnicodeDecodeError as error:
        return url_addressable_prefix(prefix[: error.start])
    return prefix


def is_url_addressable(key: bytes) -> bool:
    return key != b"/" and url_addressable_prefix(key) == key


def require_url_addressable_key(key: str | bytes) -> None:
    """Raise InvalidInput for a key that Consul's own tools could not read back."""
    if not is_url_addressable(to_bytes(key)):
        raise _invalid_key(key)


def require_valid_transaction_key(key: str | bytes) -> None:
    """Like `require_url_addressable_key`, but allow "//" within the key, as in settings that are named after a path."""
    if not is_url_addressable(re.sub(rb"(?<=[^/])/+", b"/", to_bytes(key))):
        raise _invalid_key(key)


def _invalid_key(key: str | bytes) -> InvalidInput:
    hint = _("Use a UTF-8 path such as /folder/name, without “//” and without “.” or “..” as a part.")
    return InvalidInput(_("Consul cannot store the key {key}.").format(key=printable(key)), field="key", hint=hint)


def key_api_path(key: str | bytes) -> str:
    return f"/v1/kv/{consul_name(key)}"


def parse_name(name: str) -> bytes:
    return to_bytes("/" + name)


def parse_entry(entry: Mapping[str, Any]) -> KeyValue:
    created = int(entry["CreateIndex"])
    modified = int(entry["ModifyIndex"])
    return KeyValue(
        key=parse_name(entry["Key"]),
        value=b64decode(entry.get("Value") or ""),
        create_revision=created,
        mod_revision=modified,
        version=1 if created == modified else 2,
        lease=session_to_lease_id(entry["Session"]) if entry.get("Session") else 0,
        flags=int(entry.get("Flags") or 0),
    )


def session_to_lease_id(session: str) -> int:
    return UUID(session).int


def lease_to_session_id(lease: int) -> str:
    try:
        return str(UUID(int=lease))
    except ValueError:
        raise InvalidInput(_("{id} is not the ID of a Consul session.").format(id=f"{lease:x}")) from None


@contextmanager
def translate_parse_errors() -> Iterator[None]:
    """Raise UnexpectedOutput if the JSON that the block reads has another structure."""
    try:
        yield
    except (AttributeError, LookupError, TypeError, ValueError) as error:
        raise unexpected_response_error(error) from None
