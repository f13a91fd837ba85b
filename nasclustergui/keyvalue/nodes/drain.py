"""Drain markers, which keep new work away from a node. The key has no lease, so it persists while the node is down."""

import json
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.grouping import group_entries
from nasclustergui.keyvalue.nodes.model import NODES_PREFIX, DrainMarker
from nasclustergui.remote.keyvalue.steps import store_write_step
from nasclustergui.remote.keyvalue.store import KeyValueStore
from nasclustergui.remote.keyvalue.txn import Txn
from nasclustergui.remote.keyvalue.types import Delete, KeyValue, Put, escape_unprintable

MAX_REASON_LENGTH = 500  # characters


@dataclass(frozen=True)
class DrainKeyState:
    """The current state of a node's drain key; the defaults mean that it does not exist. `text` is the raw value."""

    drain: DrainMarker | None = None
    revision: int = 0
    text: str = ""


def drain_key(node: str) -> str:
    return f"{NODES_PREFIX}{node}/drain"


def serialize_drain(drain: DrainMarker) -> str:
    """Serialize a drain as JSON with the fields who, when (UTC), why and, if it has existing settings, keep."""
    timestamp = (
        datetime.fromtimestamp(drain.created_at, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        if drain.created_at is not None
        else ""
    )
    fields: dict[str, object] = {"who": drain.created_by, "when": timestamp, "why": drain.reason}
    if drain.pre_drain_settings:
        fields["keep"] = drain.pre_drain_settings
    return json.dumps(fields, ensure_ascii=False)


def parse_drain(node: str, text: str) -> DrainMarker:
    """Parse the value of a drain key. Any value drains the node; plain text is taken as the reason.

    The value is untrusted, so each field is reduced to one line without control characters.
    """
    try:
        fields = json.loads(text)
    except ValueError, RecursionError:
        fields = None
    if not isinstance(fields, Mapping):
        return DrainMarker(node, reason=sanitize_line(text))
    user, timestamp, reason = (str(fields.get(name) or "") for name in ("who", "when", "why"))
    keep = fields.get("keep")
    settings = tuple(sanitize_line(str(setting)) for setting in keep) if isinstance(keep, list) else ()
    return DrainMarker(
        node, sanitize_line(user), _parse_time(timestamp), sanitize_line(reason), pre_drain_settings=settings
    )


def sanitize_line(text: str) -> str:
    """Remove line breaks and control characters from the text and truncate it."""
    line = escape_unprintable(" ".join(text.split()))
    return line if len(line) <= MAX_REASON_LENGTH else f"{line[: MAX_REASON_LENGTH - 1]}…"


def _parse_time(timestamp: str) -> float | None:
    try:
        parsed = datetime.fromisoformat(timestamp)
    except ValueError:
        return None
    return (parsed if parsed.tzinfo else parsed.replace(tzinfo=UTC)).timestamp()


def parse_drains(items: Iterable[KeyValue], key_name: str = "drain") -> dict[str, DrainMarker]:
    """Return the drains by node from the keys under /cluster/nodes/.

    Other markers in the same format, such as "maintenance", can be parsed by passing their key name.
    """
    suffix = f"/{key_name}".encode()
    entries = group_entries((kv for kv in items if kv.key.endswith(suffix)), NODES_PREFIX).items()
    return {name: parse_drain(name, keys[key_name].text) for name, keys in entries if key_name in keys}


def read_drain(store: KeyValueStore, node: str, job: Job) -> DrainKeyState:
    """Read the node's drain key. Raises StoreError."""
    if (kv := store.get(drain_key(node), job=job)) is None:
        return DrainKeyState()
    return DrainKeyState(parse_drain(node, kv.text), kv.mod_revision, kv.text)


def drain_step(drain: DrainMarker, store: StoreKind) -> Step:
    """Return the step that creates the drain key, unless it exists by then."""
    key = drain_key(drain.node)
    return store_write_step(
        store,
        _drain_title(drain.node, store),
        Txn.if_unchanged(Put(key, serialize_drain(drain)), mod_revision=0),
        undo=Txn.unconditional(Delete(key)),
        undo_text=_("Undo: undrain the node"),
    ).with_undo_title(_undrain_title(drain.node, store))


def undrain_step(node: str, current: DrainKeyState, store: StoreKind) -> Step:
    """Return the step that deletes the drain key, unless it has changed since it was read."""
    key = drain_key(node)
    return store_write_step(
        store,
        _undrain_title(node, store),
        Txn.if_unchanged(Delete(key), current.revision),
        undo=Txn.unconditional(Put(key, current.text)),
        undo_text=_("Undo: drain the node again"),
    ).with_undo_title(_drain_title(node, store))


def _drain_title(node: str, store: StoreKind) -> str:
    return _("Mark {node} as drained in {store}").format(node=node, store=store.label)


def _undrain_title(node: str, store: StoreKind) -> str:
    return _("Remove the drain mark of {node} from {store}").format(node=node, store=store.label)


def mark_replaced_step(node: str, successor: str, store: StoreKind) -> Step:
    """Return the step that lets the status recognise the old machine if it registers again."""
    title = _("Record that {node} replaces {former}").format(node=successor, former=node)
    put = Put(f"{NODES_PREFIX}{node}/replaced_by", successor)
    return store_write_step(store, title, Txn.unconditional(put), undo_text=_("Reversible"))


def delete_node_keys_step(node: str, store: StoreKind) -> Step:
    return store_write_step(
        store,
        _("Delete the keys of {node} from {store}").format(node=node, store=store.label),
        Txn.unconditional(Delete(f"{NODES_PREFIX}{node}/", prefix=True)),
        undo_text=_("They are recreated if the node joins again"),
        risk=Risk.CAUTION,
    )
