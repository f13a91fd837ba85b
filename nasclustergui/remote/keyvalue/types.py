"""Plain data types for the keys, watches and transactions of a key-value store."""

from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core import text as core_text


class Keyed:
    """A mixin for objects that have a key."""

    __slots__ = ()
    key: bytes

    @property
    def name(self) -> str:
        r"""The key for display, with non-UTF-8 bytes as \\xNN."""
        return printable(self.key)


@dataclass(frozen=True, slots=True)
class KeyValue(Keyed):
    """A key and its value, both as raw bytes that need not be UTF-8."""

    key: bytes
    value: bytes = b""
    create_revision: int = 0  # The store's revision when the key was created.
    mod_revision: int = 0  # The store's revision when it was last modified.
    version: int = 0  # Starts at 1 and increases with each change; 0 in a delete event. At most 2 in Consul.
    lease: int = 0  # The ID of its lease, or 0.
    flags: int = 0  # A number that Consul stores for the key's users.

    @property
    def text(self) -> str:
        r"""The value as text, with non-UTF-8 bytes as \\xNN."""
        return decode_escaping_invalid(self.value)


@dataclass(frozen=True, slots=True)
class Listing:
    """Keys in byte order, all read at one `revision`. A watch continues at `revision + 1`."""

    items: tuple[KeyValue, ...]
    revision: int
    more: bool = False  # Whether a limit truncated the listing.
    total: int = 0  # The number of keys in the whole range, if requested.
    may_be_filtered: bool = False  # Set by `KeySpace.read_prefix` if it cannot tell whether ACLs hide keys.


class EventKind(StrEnum):
    PUT = "put"
    DELETE = "delete"


@dataclass(frozen=True, slots=True)
class WatchEvent:
    """A change of one key. A deletion, including by lease expiry, has only the key and the revision."""

    kind: EventKind
    kv: KeyValue
    # The previous value, if it was requested and not compacted; None for a new key.
    prev: KeyValue | None = None
    at: float | None = None  # The Unix time of the event, if it comes from a recording.


class WatchStateKind(StrEnum):
    CONNECTED = "connected"  # Events are being delivered.
    LOST = "lost"  # The stream failed. The next endpoint is tried, and no events are lost.
    COMPACTED = "compacted"  # Events before `revision` are gone; list the keys again.


@dataclass(frozen=True, slots=True)
class WatchState:
    """The connection state of a watch."""

    kind: WatchStateKind
    endpoint: str  # The URL that it is, or was, connected to.
    revision: int  # The first undelivered revision. For COMPACTED, the last one that may have been missed.
    error: str = ""  # For LOST, a short reason.


OnEvents = Callable[[tuple[WatchEvent, ...]], None]
OnState = Callable[[WatchState], None]


class CompareTarget(StrEnum):
    """The field that a comparison tests, named as in `etcdctl txn`."""

    VALUE = "value"
    CREATE_REVISION = "create"
    MOD_REVISION = "mod"
    LEASE = "lease"


@dataclass(frozen=True, slots=True)
class Compare:
    """A transaction's condition that a field of a key equals `operand`. All numbers of a missing key are 0."""

    key: str | bytes
    target: CompareTarget
    operand: int | bytes


@dataclass(frozen=True, slots=True)
class Put:
    key: str | bytes
    value: str | bytes
    lease: int = 0
    flags: int = 0  # etcd has none.


@dataclass(frozen=True, slots=True)
class Delete:
    """A transaction operation that deletes a key or, with `prefix`, all keys that start with it."""

    key: str | bytes
    prefix: bool = False


@dataclass(frozen=True, slots=True)
class Get:
    """A transaction operation that reads a key or, with `prefix`, all keys that start with it."""

    key: str | bytes
    prefix: bool = False


Operation = Put | Delete | Get


@dataclass(frozen=True, slots=True)
class TxnResult:
    """The result of a transaction: whether its conditions held, the revision, and the keys from each `Get`."""

    succeeded: bool
    revision: int
    results: tuple[tuple[KeyValue, ...], ...] = ()


def to_bytes(text: str | bytes) -> bytes:
    """Encode text as UTF-8, restoring the bytes of a non-UTF-8 file name from its surrogates."""
    return text if isinstance(text, bytes) else text.encode("utf-8", "surrogateescape")


def decode_escaping_invalid(text: str | bytes) -> str:
    r"""Decode text for scripts and editors, escaping only non-UTF-8 bytes as \\xNN."""
    return to_bytes(text).decode("utf-8", "backslashreplace")


escape_unprintable = core_text.printable  # Escapes line breaks, control characters and bidirectional controls.


def printable(text: str | bytes) -> str:
    """Decode text as a single line for display, escaping non-UTF-8 bytes and unprintable characters."""
    return escape_unprintable(decode_escaping_invalid(text))


def prefix_end(prefix: bytes) -> bytes:
    r"""Return the first key after all keys with the prefix, or b"\\0" for no upper bound (rpc.proto, range_end)."""
    shortened = prefix.rstrip(b"\xff")
    return shortened[:-1] + bytes([shortened[-1] + 1]) if shortened else b"\0"
