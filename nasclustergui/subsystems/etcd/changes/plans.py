"""Plans that restore old values."""

from collections.abc import Iterator, Sequence
from functools import partial

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.core.units import format_count
from nasclustergui.keyvalue.changes.diff import summarize_value
from nasclustergui.keyvalue.keys.schema import validation_error
from nasclustergui.keyvalue.location import ETCD_LOCATION
from nasclustergui.keyvalue.prefixes.model import (
    DifferenceKind,
    KeyDifference,
    KeyEdit,
    delete_edit,
    write_edit,
)
from nasclustergui.keyvalue.prefixes.plans import (
    edit_risk,
    edit_steps,
)
from nasclustergui.remote.etcd.txn import put_if_unchanged_command, txn_command
from nasclustergui.remote.keyvalue.types import Compare, CompareTarget, Delete, Put
from nasclustergui.subsystems.etcd.changes.model import KeyHistory, KeyVersion, PrefixComparison
from nasclustergui.subsystems.etcd.planning import etcd_plan, etcd_step

_keys_plan = partial(etcd_plan, locked_resources=(ETCD_LOCATION.keys_resource,))  # locks the keys against other plans


def plan_restore(history: KeyHistory, version: KeyVersion, cluster: str) -> Plan:
    """Plan restoring an old value, provided that the key has not changed since the history was read."""
    current = history.current
    value = version.value
    if value is None:
        text = _("Revision {n} is a deletion, so there is no value to restore.").format(n=version.revision)
        raise InvalidInput(text, field="revision", hint=_("Select the version before it."))
    if current is not None and current.value == value:
        text = _("{key} already has this value.").format(key=history.name)
        raise AlreadyInEffect(text, field="revision", hint=_("Nothing to do."))
    key = history.key
    name = history.name
    title = _("Restore {key} to revision {n}").format(key=name, n=version.revision)
    conditions = [Compare(key, CompareTarget.VALUE, value)]
    if current is None:
        undo_text = _("Undo: delete it again")
        undo_command = txn_command(conditions, [Delete(key)])
        plan_undo_text = _("Delete the key again.")
        restore_step = etcd_step(title, put_if_unchanged_command(key, value, 0), undo_text, undo_command)
    else:
        undo_text = _("Undo: write the current value back")
        undo_command = txn_command(conditions, [Put(key, current.value or b"", current.lease)])
        plan_undo_text = _("Restore revision {n}, the key's current value.").format(n=current.revision)
        restore_step = etcd_step(
            title,
            command=put_if_unchanged_command(key, value, current.revision, current.lease),
            undo_text=undo_text,
            undo_command=undo_command,
            risk=Risk.CAUTION,
        )
    cancel_effect = _("If you cancel, the value from before this change is restored.")
    consequences = _restore_consequences(history, version, value)
    title = _("Restore {key}").format(key=name)
    return _keys_plan(
        cluster,
        restore_step,
        consequences,
        undo_text=plan_undo_text,
        cancel_effect=cancel_effect,
        title=title,
        icon="undo-2",
        estimated_seconds=1.0,
        confirmation_name=name,
    )


def _restore_consequences(history: KeyHistory, version: KeyVersion, value: bytes) -> Iterator[Consequence]:
    current = history.current
    if reason := validation_error(history.key, value):
        yield Consequence(Severity.WARN, _("The old value is not valid for this key"), reason)
    if current is not None and current.lease:
        reason = _("The key keeps its lease, and the process that holds the lease may overwrite it at any time.")
        yield Consequence(Severity.WARN, _("A process maintains this key"), reason)
    if current is None:
        title = _("The key is recreated")
        yield Consequence(Severity.WARN, title, _("Its value will be {value}.").format(value=summarize_value(value)))
        if version.lease:
            text = _("The key used to have a lease but is restored without one, so it remains until it is deleted.")
            yield Consequence(Severity.WARN, _("The key no longer expires"), text)
    else:
        text = _("The value changes from {current} to {old}.").format(
            current=summarize_value(current.value), old=summarize_value(value)
        )
        yield Consequence(Severity.WARN, _("Clients see the old value immediately"), text)
    text = _("If the key changes before this plan runs, nothing is written.")
    yield Consequence(Severity.OK, _("The history is kept: the restored value becomes a new revision"), text)


def plan_restore_keys(comparison: PrefixComparison, selected: Sequence[KeyDifference], cluster: str) -> Plan:
    """Plan restoring the selected keys to the comparison's first revision.

    Its last revision must be the current one.
    """
    if not comparison.is_current:
        text = _("Keys can only be restored from a comparison with the current state.")
        raise InvalidInput(
            text, hint=_("Compare with the current state instead of revision {n}.").format(n=comparison.to_revision)
        )
    restorable = [difference for difference in selected if difference.after is None or not difference.after.lease]
    if not restorable:
        text = _("None of the selected keys can be restored.")
        raise InvalidInput(text, hint=_("Keys with a lease belong to the process that renews it."))
    edits = [_restoring_edit(difference) for difference in restorable]
    writes = sum(difference.before is not None for difference in restorable)
    removed = sum(difference.before is None for difference in restorable)
    overwritten = sum(difference.kind is DifferenceKind.CHANGED for difference in restorable)
    n = len(restorable)
    title = ngettext("Restore {n} key to revision {rev}", "Restore {n} keys to revision {rev}", n)
    confirmation_name = comparison.prefix.decode("utf-8", "backslashreplace")
    if n == 1 and restorable[0].name:
        title = _("Restore {key} to revision {rev}")
        confirmation_name = restorable[0].name
    title = title.format(n=format_count(n), key=confirmation_name, rev=comparison.from_revision)
    risk = edit_risk(deletes=bool(removed), overwrites=bool(overwritten))
    steps = edit_steps(edits, risk, ETCD_LOCATION)
    consequences = _restore_keys_consequences(writes, removed, len(selected) - n)
    plan_undo_text = _("Compare with revision {n} and restore the same keys.").format(n=comparison.to_revision)
    cancel_effect = _("If you cancel, keys that are already restored stay restored. Compare again to see what remains.")
    estimated_seconds = max(1.0, n / 2000)  # estimated duration
    return _keys_plan(
        cluster,
        steps,
        consequences,
        undo_text=plan_undo_text,
        cancel_effect=cancel_effect,
        title=title,
        icon="undo-2",
        estimated_seconds=estimated_seconds,
        confirmation_name=confirmation_name,
    )


def _restoring_edit(difference: KeyDifference) -> KeyEdit:
    if difference.before is not None:
        return write_edit(difference.key, difference.before.value, difference.after)
    assert difference.after is not None
    return delete_edit(difference.after)


def _restore_keys_consequences(writes: int, removed: int, skipped: int) -> Iterator[Consequence]:
    if removed:
        title = ngettext(
            "{n} key that was created later will be deleted",
            "{n} keys that were created later will be deleted",
            removed,
        )
        yield Consequence(
            Severity.CRITICAL, title.format(n=format_count(removed)), _("Their values remain in the history.")
        )
    if writes:
        title = ngettext("{n} key is reset to its old value", "{n} keys are reset to their old values", writes)
        text = _("Clients see the old values immediately.")
        yield Consequence(Severity.WARN, title.format(n=format_count(writes)), text)
    if skipped:
        title = ngettext("{n} key with a lease is skipped", "{n} keys with a lease are skipped", skipped)
        text = _("They belong to the process that renews the lease.")
        yield Consequence(Severity.INFO, title.format(n=format_count(skipped)), text)
    text = _("If one of the keys has changed in the meantime, the transaction that contains it is not applied.")
    yield Consequence(Severity.OK, _("Concurrent changes are not overwritten"), text)
