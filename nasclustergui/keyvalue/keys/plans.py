"""Plans that change a single key, on condition that it has not been changed by anyone else."""

from collections.abc import Iterable
from uuid import UUID

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _
from nasclustergui.core.masking import SECRET_MASK, is_secret_name, mask_secret_patterns
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.units import format_duration, format_size
from nasclustergui.keyvalue.keys import schema
from nasclustergui.keyvalue.keys.values import MAX_VALUE_BYTES
from nasclustergui.keyvalue.location import ETCD_LOCATION, StoreIdentity
from nasclustergui.remote.keyvalue.txn import Txn, compare_mod_revision
from nasclustergui.remote.keyvalue.types import (
    Compare,
    CompareTarget,
    Delete,
    KeyValue,
    Put,
    escape_unprintable,
    printable,
)

_EXCERPT_LENGTH = 60  # characters


def plan_save(
    key: bytes,
    before: KeyValue | None,
    value: bytes,
    cluster: str,
    remaining_ttl: int | None = None,
    *,
    store: StoreIdentity = ETCD_LOCATION,
    flags: int | None = None,
) -> Plan:
    """Plan saving a value.

    Args:
        before: The key as it was when editing began, or None if it did not exist.
        remaining_ttl: The remaining TTL of its lease in seconds.
        flags: Consul's flags for the key, or None to keep them.
    """
    if before is None:
        return plan_create(key, value, cluster, store=store, flags=flags or 0)
    flags = before.flags if flags is None else flags
    _require_valid_value(key, value, store)
    if before.value == value and before.flags == flags:
        raise AlreadyInEffect(_("{key} already has this value.").format(key=printable(key)), field="value")
    change = Txn.if_unchanged(Put(key, value, before.lease, flags), before.mod_revision)
    undo = Txn([_has_value(key, value)], [Put(key, before.value, before.lease, before.flags)])
    main_step = _undoable_step(store, _("Save {key}").format(key=printable(key)), change, undo, _risk(key))
    title = _("{old} changes to {new}").format(
        old=_quoted(_masked(key, before.value)), new=_quoted(_masked(key, value))
    )
    text = _("Size before: {old}, after: {new}.").format(
        old=format_size(len(before.value)), new=format_size(len(value))
    )
    if flags != before.flags:
        text += " " + _("The flags change from {old} to {new}.").format(old=before.flags, new=flags)
    consequences = (
        *_schema_consequences(key),
        Consequence(Severity.INFO, title, text),
        *_lease_consequences(before, store, remaining_ttl),
        *_history_consequences(store),
    )
    return _key_plan(
        store, main_step, cluster, consequences, undo_text=_("The old value is written back."), icon="save"
    )


def plan_create(
    key: bytes, value: bytes, cluster: str, *, store: StoreIdentity = ETCD_LOCATION, flags: int = 0
) -> Plan:
    _require_valid_name(key, store)
    _require_valid_value(key, value, store)
    undo = Txn([_has_value(key, value)], [Delete(key)])
    main_step = _undoable_step(
        store,
        _("Create {key}").format(key=printable(key)),
        Txn.if_unchanged(Put(key, value, flags=flags), 0),
        undo,
        _risk(key),
    )
    value_text = excerpt(_masked(key, value))
    created = Consequence(
        Severity.INFO, _("New key, {size}: {value}").format(size=format_size(len(value)), value=value_text)
    )
    return _key_plan(
        store,
        main_step,
        cluster,
        consequences=(*_schema_consequences(key), created),
        undo_text=_("The key is deleted."),
        icon="plus",
    )


def plan_delete(before: KeyValue, cluster: str, *, store: StoreIdentity = ETCD_LOCATION) -> Plan:
    key = before.key
    undo = Txn([compare_mod_revision(key, 0)], [Put(key, before.value, flags=before.flags)])
    main_step = _undoable_step(
        store,
        _("Delete {key}").format(key=printable(key)),
        Txn.if_unchanged(Delete(key), before.mod_revision),
        undo,
        Risk.CAUTION,
    )
    definition = schema.definition_of(key)
    consequences: list[Consequence] = []
    if definition is not None and definition.written_by_node:
        text = _("If the node is online, it recreates the key with its next heartbeat.")
        consequences.append(Consequence(Severity.WARN, _("Written by the node"), text))
    elif definition is not None and definition.default:
        text = _("Without this key, the nodes use the default: {value}.").format(value=definition.default)
        consequences.append(Consequence(Severity.WARN, definition.title, text))
    value_text = _quoted(_masked(key, before.value))
    consequences.append(
        Consequence(Severity.WARN, _("The key and its value are deleted: {value}").format(value=value_text))
    )
    consequences += _history_consequences(store)
    if key.endswith(b"/"):
        consequences.append(Consequence(Severity.INFO, _("The keys inside the folder are kept")))
    if before.lease and store.is_consul:
        text = _("Deleting the key breaks the lock, so another client can acquire it.")
        consequences.append(Consequence(Severity.WARN, session_lock_text(before), text))
    elif before.lease:
        text = _("If it is restored, it has no lease and does not expire.")
        consequences.append(Consequence(Severity.INFO, _("The key has a lease"), text))
    return _key_plan(
        store, main_step, cluster, consequences, undo_text=_("The key is recreated with its old value."), icon="trash-2"
    )


def plan_rename(before: KeyValue, new_key: bytes, cluster: str, *, store: StoreIdentity = ETCD_LOCATION) -> Plan:
    """Plan renaming a key in one transaction, which fails if the new name exists."""
    _require_valid_name(new_key, store)
    if before.lease and store.is_consul:
        raise InvalidInput(_("A key cannot be renamed while a session locks it."), field="key")
    schema.require_valid_value(new_key, before.value)
    key = before.key
    if key == new_key:
        raise AlreadyInEffect(_("The key already has this name."), field="key")
    conditions = [compare_mod_revision(key, before.mod_revision), compare_mod_revision(new_key, 0)]
    change = Txn(conditions, [Put(new_key, before.value, before.lease, before.flags), Delete(key)])
    conditions = [_has_value(new_key, before.value), compare_mod_revision(key, 0)]
    undo = Txn(conditions, [Put(key, before.value, before.lease, before.flags), Delete(new_key)])
    title = _("Rename {key} to {name}").format(key=printable(key), name=printable(new_key))
    main_step = _undoable_step(store, title, change, undo, Risk.CAUTION)
    old_name_warning = Consequence(Severity.WARN, _("Clients that read the old name will no longer find the key"))
    consequences = (
        *_schema_consequences(key),
        *_schema_consequences(new_key),
        old_name_warning,
        *_lease_consequences(before, store, seconds_left=None),
    )
    return _key_plan(store, main_step, cluster, consequences, undo_text=_("The key is renamed back."), icon="pencil")


def excerpt(value: bytes) -> str:
    """Return the start of a value for use in a sentence, or the size of binary data."""
    try:
        text = value.decode("utf-8")
    except UnicodeDecodeError:
        return _("binary data, {size}").format(size=format_size(len(value)))
    line = " ".join(text.split())
    if not line:
        return _("(empty)")
    return escape_unprintable(line if len(line) <= _EXCERPT_LENGTH else line[:_EXCERPT_LENGTH].rstrip() + "…")


def _masked(key: bytes, value: bytes) -> bytes:
    """Mask the secrets in a value for display in a plan."""
    if value and is_secret_name(printable(key).rpartition("/")[2]):
        return SECRET_MASK.encode()
    return mask_secret_patterns(value.decode("utf-8", "surrogateescape")).encode("utf-8", "surrogateescape")


def _undoable_step(store: StoreIdentity, title: str, change: Txn, undo: Txn, risk: Risk) -> Step:
    return store.write_step(title, change, undo_text=_("Reversible"), undo=undo, risk=risk)


def _key_plan(
    store: StoreIdentity, main_step: Step, cluster: str, consequences: Iterable[Consequence], undo_text: str, icon: str
) -> Plan:
    text = _("If the key changes before the plan runs, nothing is written and both versions are shown.")
    guarded = Consequence(Severity.OK, _("Applied only if the key has not changed in the meantime"), text)
    return Plan(
        title=store.plan_title(main_step.title),
        cluster=cluster,
        steps=(main_step,),
        consequences=sort_by_severity((*consequences, guarded)),
        undo_text=undo_text,
        locked_resources=(store.keys_resource,),
        estimated_seconds=1,
        icon=icon,
    )


def _history_consequences(store: StoreIdentity) -> tuple[Consequence, ...]:
    reason = store.no_history_reason()
    return (Consequence(Severity.INFO, _("The old value is not kept"), reason),) if reason else ()


def _has_value(key: bytes, value: bytes) -> Compare:
    """Return the condition that the key still has this plan's value, without which it must not be undone."""
    return Compare(key, CompareTarget.VALUE, value)


def _risk(key: bytes) -> Risk:
    """Rate the risk: nodes act on the schema's keys, while a write to any other key is easily undone."""
    return Risk.CAUTION if schema.definition_of(key) is not None else Risk.SAFE


def _require_valid_name(key: bytes, store: StoreIdentity) -> None:
    if reason := store.rejection_reason(key, b"", is_new_name=True):
        raise InvalidInput(reason, field="key")
    if not key:
        raise InvalidInput(_("An etcd key must not be empty."), field="key")


def _require_valid_value(key: bytes, value: bytes, store: StoreIdentity) -> None:
    if reason := store.rejection_reason(key, value):
        raise InvalidInput(reason, field="value")
    schema.require_valid_value(key, value)
    if len(value) > MAX_VALUE_BYTES:
        text = _("The value is {size}; etcd is designed for small values and accepts at most 1.5 MiB.")
        raise InvalidInput(
            text.format(size=format_size(len(value))), field="value", hint=_("Store large data on a volume.")
        )


def _schema_consequences(key: bytes) -> tuple[Consequence, ...]:
    if (definition := schema.definition_of(key)) is None:
        return ()
    if definition.written_by_node:
        text = _("The node overwrites your value with its next heartbeat, in a few seconds.")
        return (Consequence(Severity.WARN, _("Written by the node"), text),)
    return (Consequence(Severity.WARN, _("This applies to all nodes"), f"{definition.title}: {definition.help}"),)


def _quoted(value: bytes) -> str:
    """Quote a text value, so that it is not mistaken for part of the plan's own text."""
    try:
        text = value.decode("utf-8")
    except UnicodeDecodeError:
        return excerpt(value)
    return _("“{text}”").format(text=excerpt(value)) if text.strip() else excerpt(value)


def session_lock_text(kv: KeyValue) -> str:
    return _("Locked by session {id}").format(id=UUID(int=kv.lease))


def _lease_consequences(kv: KeyValue, store: StoreIdentity, seconds_left: int | None) -> tuple[Consequence, ...]:
    if not kv.lease:
        return ()
    if store.is_consul:
        text = _("The lock is kept, and its holder may overwrite or delete the key at any time.")
        return (Consequence(Severity.WARN, session_lock_text(kv), text),)
    title = _("The key keeps its lease {lease}").format(lease=f"{kv.lease:x}")
    text = _("It is deleted when the lease expires.")
    if seconds_left is not None:
        text = _("It is deleted when the lease expires, in {time} unless it is renewed.").format(
            time=format_duration(seconds_left)
        )
    return (Consequence(Severity.INFO, title, text),)
