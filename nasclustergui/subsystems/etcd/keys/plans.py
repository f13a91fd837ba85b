"""Plans that change a single key, on condition that it has not been changed by anyone else."""

from __future__ import annotations

from collections.abc import Iterable

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.masking import HIDDEN, is_secret_name, mask_text
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.units import duration, size
from nasclustergui.remote.etcd.txn import delete_if_unchanged, put_if_unchanged, txn, unchanged
from nasclustergui.remote.etcd.types import Compare, CompareTarget, Delete, KeyValue, Put, printable, visible
from nasclustergui.subsystems.etcd.keys import schema
from nasclustergui.subsystems.etcd.keys.values import MAX_VALUE_BYTES
from nasclustergui.subsystems.etcd.store import etcd_plan, etcd_step, sort_by_severity

KEYS_RESOURCE = "etcd/keys"  # a plan that `touches` this path locks it against other plans
_EXCERPT_LENGTH = 60  # characters


def plan_save(key: bytes, before: KeyValue | None, value: bytes, cluster: str, lease_left: int | None = None) -> Plan:
    """Plan saving a value.

    Args:
        before: The key as it was when editing began, or None if it did not exist.
        lease_left: The remaining TTL of its lease in seconds.
    """
    if before is None:
        return plan_create(key, value, cluster)
    _validate_key_and_value(key, value)
    if before.value == value:
        raise AlreadyInEffect(_("{key} already has this value.").format(key=printable(key)), field="value")
    command = put_if_unchanged(key, value, before.mod_revision, before.lease)
    undo = txn([_has_value(key, value)], [Put(key, before.value, before.lease)])
    main_step = _undoable_step(_("Save {key}").format(key=printable(key)), command, undo, _risk(key))
    title = _("{old} changes to {new}").format(
        old=_quoted(_masked(key, before.value)), new=_quoted(_masked(key, value))
    )
    text = _("Size before: {old}, after: {new}.").format(old=size(len(before.value)), new=size(len(value)))
    consequences = (
        *_schema_consequences(key),
        Consequence(Severity.INFO, title, text),
        *_lease_consequences(before, lease_left),
    )
    return _key_plan(main_step, cluster, consequences, undo_text=_("The old value is written back."), icon="save")


def plan_create(key: bytes, value: bytes, cluster: str) -> Plan:
    _validate_key_and_value(key, value)
    undo = txn([_has_value(key, value)], [Delete(key)])
    main_step = _undoable_step(
        _("Create {key}").format(key=printable(key)), put_if_unchanged(key, value, 0), undo, _risk(key)
    )
    value_text = excerpt(_masked(key, value))
    created = Consequence(Severity.INFO, _("New key, {size}: {value}").format(size=size(len(value)), value=value_text))
    return _key_plan(
        main_step,
        cluster,
        consequences=(*_schema_consequences(key), created),
        undo_text=_("The key is deleted."),
        icon="plus",
    )


def plan_delete(before: KeyValue, cluster: str) -> Plan:
    key = before.key
    undo = txn([unchanged(key, 0)], [Put(key, before.value)])
    main_step = _undoable_step(
        _("Delete {key}").format(key=printable(key)), delete_if_unchanged(key, before.mod_revision), undo, Risk.CAUTION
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
    if before.lease:
        text = _("If it is restored, it has no lease and does not expire.")
        consequences.append(Consequence(Severity.INFO, _("The key has a lease"), text))
    return _key_plan(
        main_step, cluster, consequences, undo_text=_("The key is recreated with its old value."), icon="trash-2"
    )


def plan_rename(before: KeyValue, new_key: bytes, cluster: str) -> Plan:
    """Plan renaming a key in one transaction, which fails if the new name exists."""
    _require_key(new_key)
    schema.require_valid_value(new_key, before.value)
    key = before.key
    if key == new_key:
        raise AlreadyInEffect(_("The key already has this name."), field="key")
    conditions = [unchanged(key, before.mod_revision), unchanged(new_key, 0)]
    command = txn(conditions, [Put(new_key, before.value, before.lease), Delete(key)])
    conditions = [_has_value(new_key, before.value), unchanged(key, 0)]
    undo = txn(conditions, [Put(key, before.value, before.lease), Delete(new_key)])
    title = _("Rename {key} to {name}").format(key=printable(key), name=printable(new_key))
    main_step = _undoable_step(title, command, undo, Risk.CAUTION)
    old_name_warning = Consequence(Severity.WARN, _("Clients that read the old name will no longer find the key"))
    consequences = (
        *_schema_consequences(key),
        *_schema_consequences(new_key),
        old_name_warning,
        *_lease_consequences(before, seconds_left=None),
    )
    return _key_plan(main_step, cluster, consequences, undo_text=_("The key is renamed back."), icon="pencil")


def excerpt(value: bytes) -> str:
    """Return the start of a value for use in a sentence, or the size of binary data."""
    try:
        text = value.decode("utf-8")
    except UnicodeDecodeError:
        return _("binary data, {size}").format(size=size(len(value)))
    line = " ".join(text.split())
    if not line:
        return _("(empty)")
    return visible(line if len(line) <= _EXCERPT_LENGTH else line[:_EXCERPT_LENGTH].rstrip() + "…")


def _masked(key: bytes, value: bytes) -> bytes:
    """Mask the secrets in a value for display in a plan."""
    if value and is_secret_name(printable(key).rpartition("/")[2]):
        return HIDDEN.encode()
    return mask_text(value.decode("utf-8", "surrogateescape")).encode("utf-8", "surrogateescape")


def _undoable_step(title: str, command: Command, undo: Command, risk: Risk) -> Step:
    return etcd_step(title, command, undo_text=_("Reversible"), undo=undo, risk=risk)


def _key_plan(main_step: Step, cluster: str, consequences: Iterable[Consequence], undo_text: str, icon: str) -> Plan:
    text = _("If the key changes before the plan runs, nothing is written and both versions are shown.")
    consequences = sort_by_severity(
        (*consequences, Consequence(Severity.OK, _("Applied only if the key has not changed in the meantime"), text))
    )
    return etcd_plan(cluster, main_step, consequences, undo_text, icon=icon, touches=(KEYS_RESOURCE,))


def _has_value(key: bytes, value: bytes) -> Compare:
    """Return the condition that the key still has this plan's value, without which it must not be undone."""
    return Compare(key, CompareTarget.VALUE, value)


def _risk(key: bytes) -> Risk:
    """Rate the risk: nodes act on the schema's keys, while a write to any other key is easily undone."""
    return Risk.CAUTION if schema.definition_of(key) is not None else Risk.SAFE


def _require_key(key: bytes) -> None:
    if not key:
        raise InvalidInput(_("An etcd key must not be empty."), field="key")


def _validate_key_and_value(key: bytes, value: bytes) -> None:
    _require_key(key)
    schema.require_valid_value(key, value)
    if len(value) > MAX_VALUE_BYTES:
        text = _("The value is {size}; etcd is designed for small values and accepts at most 1.5 MiB.")
        raise InvalidInput(text.format(size=size(len(value))), field="value", hint=_("Store large data on a volume."))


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


def _lease_consequences(kv: KeyValue, seconds_left: int | None) -> tuple[Consequence, ...]:
    if not kv.lease:
        return ()
    title = _("The key keeps its lease {lease}").format(lease=f"{kv.lease:x}")
    text = _("It is deleted when the lease expires.")
    if seconds_left is not None:
        text = _("It is deleted when the lease expires, in {time} unless it is renewed.").format(
            time=duration(seconds_left)
        )
    return (Consequence(Severity.INFO, title, text),)
