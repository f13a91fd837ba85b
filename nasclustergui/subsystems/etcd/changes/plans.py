"""Plans that import a file, delete a prefix or restore old values. Imports and prefix deletions back up first."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.units import count, size
from nasclustergui.remote.etcd.txn import put_if_unchanged, txn
from nasclustergui.remote.etcd.types import Compare, CompareTarget, Delete, Put, printable
from nasclustergui.subsystems.etcd.changes import model
from nasclustergui.subsystems.etcd.changes.archive import YAML_SUFFIXES
from nasclustergui.subsystems.etcd.changes.diff import summarize_value
from nasclustergui.subsystems.etcd.changes.model import (
    DifferenceKind,
    ImportPreview,
    KeyDifference,
    KeyHistory,
    PrefixComparison,
)
from nasclustergui.subsystems.etcd.keys.plans import KEYS_RESOURCE
from nasclustergui.subsystems.etcd.keys.schema import validation_error
from nasclustergui.subsystems.etcd.store import etcd_plan, etcd_step

PROGRAM = "nasclustergui"
CLUSTER_WIDE_PREFIXES = (b"", b"/", b"/cluster", b"/cluster/")
MAX_EXAMPLES = 5
_keys_plan = partial(etcd_plan, touches=(KEYS_RESOURCE,))  # locks the keys against other plans
_KEYS_PER_SECOND = 1500  # for the estimated duration of an import or deletion


@dataclass(frozen=True)
class PrefixStats:
    """Statistics on the keys under a prefix."""

    prefix: bytes
    revision: int  # the store revision used for the backup and the deletion
    key_count: int  # including leased keys
    leased_count: int = 0
    total_bytes: int = 0  # total size of keys and values
    example_keys: tuple[str, ...] = ()
    nodes: tuple[str, ...] = ()  # registered nodes whose keys are included
    sibling_key: str = ""  # a sibling key that also matches the prefix, such as "…/smbd" for "…/smb"

    @property
    def name(self) -> str:
        return printable(self.prefix)


def backup_step(prefix: bytes, revision: int, key_count: int, file: Path, cluster: str) -> Step:
    title = ngettext("Back up {n} key", "Back up {n} keys", key_count).format(n=count(key_count))
    command = _app_command(
        "export", "--cluster", cluster, "--revision", str(revision), "--", _as_argument(prefix), str(file)
    )
    return etcd_step(title, command, _("The file is kept"))


def _app_command(*arguments: str) -> Command:
    """Build a `nasclustergui etcd` command, for operations that etcdctl does not have."""
    return Command((PROGRAM, "etcd", *arguments), timeout=None, root=False)


def _as_argument(prefix: bytes) -> str:
    return prefix.decode("utf-8", "surrogateescape")


def plan_delete_prefix(stats: PrefixStats, file: Path, cluster: str) -> Plan:
    """Plan backing up the counted keys to `file` and then deleting them."""
    if not stats.key_count:
        raise AlreadyInEffect(no_keys_text(stats.name), field="prefix")
    if file.name.lower().endswith(YAML_SUFFIXES):
        hint = _("Only JSON stores the revisions that the deletion checks.")
        raise InvalidInput(_("A backup file name must not end in .yaml."), field="backup", hint=hint)
    n = stats.key_count
    title = ngettext("Delete the only key in etcd", "Delete all {n} keys in etcd", stats.key_count)
    if stats.name:
        title = ngettext("Delete {n} key under {prefix}", "Delete {n} keys under {prefix}", n)
    title = title.format(n=count(n), prefix=stats.name)
    arguments = ("--cluster", cluster, "--backed-up", str(file), "--yes", "--confirm", stats.name or cluster)
    delete = _app_command("del-prefix", *arguments, "--", _as_argument(stats.prefix))
    backup = backup_step(stats.prefix, stats.revision, key_count=n, file=file, cluster=cluster)
    steps = (backup, etcd_step(title, delete, _("Undo: import the backup"), risk=Risk.DESTRUCTIVE))
    plan_undo = _("Import {file} to restore all keys that had no lease.").format(file=file)
    cancel_text = _(
        "Keys that are already deleted stay deleted and the rest are kept. The job reports how many were deleted."
    )
    seconds = 2.0 + n / _KEYS_PER_SECOND
    consequences = _delete_consequences(stats)
    return _keys_plan(
        cluster,
        steps,
        consequences,
        undo_text=plan_undo,
        cancel_text=cancel_text,
        title=title,
        icon="trash-2",
        seconds=seconds,
        confirmation_name=stats.name,
    )


def no_keys_text(prefix: str) -> str:
    return _("There are no keys under {prefix}.").format(prefix=prefix) if prefix else _("There are no keys in etcd.")


def _delete_consequences(stats: PrefixStats) -> Iterator[Consequence]:
    if stats.prefix in CLUSTER_WIDE_PREFIXES:
        text = _("The nodes lose the configuration and all node and service registrations.")
        yield Consequence(Severity.CRITICAL, _("This is all of the cluster's data in etcd"), text)
    title = ngettext("{n} key will be deleted, {size}", "{n} keys will be deleted, {size}", stats.key_count)
    text = _("For example: {keys}.").format(keys=", ".join(stats.example_keys))
    yield Consequence(Severity.CRITICAL, title.format(n=count(stats.key_count), size=size(stats.total_bytes)), text)
    if stats.sibling_key:
        text = _("It also matches {key}. End the prefix with “/” to match only the keys under it.")
        yield Consequence(
            Severity.CRITICAL, _("The prefix ends in the middle of a name"), text.format(key=stats.sibling_key)
        )
    if stats.nodes:
        text = _("These nodes appear offline until they register again: {nodes}.").format(nodes=", ".join(stats.nodes))
        yield Consequence(Severity.CRITICAL, _("Node registrations are included"), text)
    if stats.leased_count:
        title = ngettext("{n} of the keys has a lease", "{n} of the keys have leases", stats.leased_count)
        text = _("The backup lists them, but an import skips them: the process that owns them must write them again.")
        yield Consequence(Severity.WARN, title.format(n=count(stats.leased_count)), text)
    text = _(
        "Each transaction deletes at most 128 keys, and only if they match the backup. "
        "Keys changed in the meantime are kept."
    )
    yield Consequence(Severity.INFO, _("Keys are deleted in batches after the backup has been verified"), text)
    text = _("etcdctl del --prefix {prefix} would delete everything at once, without a backup or checks.")
    yield Consequence(Severity.INFO, _("This differs from etcdctl"), text.format(prefix=stats.name or '""'))


def plan_import(preview: ImportPreview, name: str, cluster: str, *, delete_extra: bool, backup: Path) -> Plan:
    """Plan importing the file `name`. With `delete_extra`, keys that are not in the file are deleted."""
    if preview.invalid_values:
        key, reason = preview.invalid_values[0]
        n = len(preview.invalid_values)
        text = ngettext("{n} value in the file is invalid.", "{n} values in the file are invalid.", n)
        hint = _("{key}: {reason} Correct the file.").format(key=printable(key), reason=reason)
        raise InvalidInput(text.format(n=count(n)), field="file", hint=hint)
    edits = tuple(preview.edits(delete_extra))
    if not edits:
        raise AlreadyInEffect(
            _("etcd already contains everything in the file."), field="file", hint=_("Nothing to do.")
        )
    added, changed, extra = (
        len(preview.entries_of_kind(kind))
        for kind in (DifferenceKind.ADDED, DifferenceKind.CHANGED, DifferenceKind.REMOVED)
    )
    removed = extra if delete_extra else 0
    risk = _edit_risk(deletes=bool(removed), overwrites=bool(changed))
    steps = list(edit_steps(edits, risk))
    prefix = preview.archive.prefix
    if changed or removed:
        steps.insert(
            0, backup_step(prefix, preview.revision, key_count=preview.existing_count, file=backup, cluster=cluster)
        )
    plan_undo = _("Nothing is overwritten. Delete the new keys, or restore the previous revision.")
    if changed or removed:
        plan_undo = _("Import {file} with “Delete extra keys” (--delete-extra).").format(file=backup)
    title = _("Import {file}").format(file=name)
    cancel_text = _("Keys that are already written are kept. Import the file again to see what remains.")
    consequences = _import_consequences(preview, added, changed, removed, extra=extra)
    seconds = 1.0 + len(edits) / _KEYS_PER_SECOND
    confirm = printable(prefix)
    return _keys_plan(
        cluster,
        steps,
        consequences,
        undo_text=plan_undo,
        cancel_text=cancel_text,
        title=title,
        icon="upload",
        seconds=seconds,
        confirmation_name=confirm,
    )


def _import_consequences(
    preview: ImportPreview, added: int, changed: int, removed: int, extra: int
) -> Iterator[Consequence]:
    if removed:
        title = ngettext(
            "{n} key that is not in the file will be deleted",
            "{n} keys that are not in the file will be deleted",
            removed,
        )
        yield Consequence(
            Severity.CRITICAL, title.format(n=count(removed)), _example_keys(preview, DifferenceKind.REMOVED)
        )
    if changed:
        title = ngettext("{n} value will be overwritten", "{n} values will be overwritten", changed)
        yield Consequence(Severity.WARN, title.format(n=count(changed)), _example_keys(preview, DifferenceKind.CHANGED))
    if leased_count := len(preview.leased_keys):
        title = ngettext("{n} key is left unchanged", "{n} keys are left unchanged", leased_count)
        text = _(
            "They have leases in etcd, and overwriting them would detach them from the processes that renew "
            "those leases."
        )
        yield Consequence(Severity.WARN, title.format(n=count(leased_count)), text)
    if leased := len(preview.archive.leased):
        title = ngettext("{n} key in the file is skipped", "{n} keys in the file are skipped", leased)
        text = _("They had leases when they were exported; without a lease they would never expire.")
        yield Consequence(Severity.INFO, title.format(n=count(leased)), text)
    if added:
        title = ngettext("{n} key is new", "{n} keys are new", added)
        yield Consequence(Severity.OK, title.format(n=count(added)), _example_keys(preview, DifferenceKind.ADDED))
    if extra and not removed:
        title = ngettext("{n} key that is not in the file is kept", "{n} keys that are not in the file are kept", extra)
        yield Consequence(Severity.OK, title.format(n=count(extra)), text="")
    text = _("Each transaction runs only if its keys have not changed since the preview.")
    yield Consequence(Severity.OK, _("Concurrent changes are not overwritten"), text)


def _example_keys(preview: ImportPreview, kind: DifferenceKind) -> str:
    entries = preview.entries_of_kind(kind)
    names = ", ".join(entry.name for entry in entries[:MAX_EXAMPLES])
    return f"{names} …" if len(entries) > MAX_EXAMPLES else names


def plan_restore(history: KeyHistory, version: model.KeyVersion, cluster: str) -> Plan:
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
        undo = txn(conditions, [Delete(key)])
        plan_undo = _("Delete the key again.")
        restore_step = etcd_step(title, put_if_unchanged(key, value, 0), undo_text, undo)
    else:
        undo_text = _("Undo: write the current value back")
        undo = txn(conditions, [Put(key, current.value or b"", current.lease)])
        plan_undo = _("Restore revision {n}, the key's current value.").format(n=current.revision)
        restore_step = etcd_step(
            title,
            command=put_if_unchanged(key, value, current.revision, current.lease),
            undo_text=undo_text,
            undo=undo,
            risk=Risk.CAUTION,
        )
    cancel_text = _("The value from before this change is restored.")
    consequences = _restore_consequences(history, version, value)
    title = _("Restore {key}").format(key=name)
    return _keys_plan(
        cluster,
        restore_step,
        consequences,
        undo_text=plan_undo,
        cancel_text=cancel_text,
        title=title,
        icon="undo-2",
        seconds=1.0,
        confirmation_name=name,
    )


def _restore_consequences(history: KeyHistory, version: model.KeyVersion, value: bytes) -> Iterator[Consequence]:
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
            text = _("It used to have a lease but is restored without one, so it remains until it is deleted.")
            yield Consequence(Severity.WARN, _("The key no longer expires"), text)
    else:
        text = _("It changes from {current} to {old}.").format(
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
    confirm = comparison.prefix.decode("utf-8", "backslashreplace")
    if n == 1 and restorable[0].name:
        title = _("Restore {key} to revision {rev}")
        confirm = restorable[0].name
    title = title.format(n=count(n), key=confirm, rev=comparison.from_revision)
    risk = _edit_risk(deletes=bool(removed), overwrites=bool(overwritten))
    steps = edit_steps(edits, risk)
    consequences = _restore_keys_consequences(writes, removed, len(selected) - n)
    plan_undo = _("Compare with revision {n} and restore the same keys.").format(n=comparison.to_revision)
    cancel_text = _("Keys that are already restored stay restored. Compare again to see what remains.")
    seconds = max(1.0, n / 2000)  # estimated duration
    return _keys_plan(
        cluster,
        steps,
        consequences,
        undo_text=plan_undo,
        cancel_text=cancel_text,
        title=title,
        icon="undo-2",
        seconds=seconds,
        confirmation_name=confirm,
    )


def _restoring_edit(difference: KeyDifference) -> model.KeyEdit:
    if difference.before is not None:
        return model.write_edit(difference.key, difference.before.value, difference.after)
    assert difference.after is not None
    return model.delete_edit(difference.after)


def _edit_risk(*, deletes: bool, overwrites: bool) -> Risk:
    if deletes:
        return Risk.DESTRUCTIVE
    return Risk.CAUTION if overwrites else Risk.SAFE


def _restore_keys_consequences(writes: int, removed: int, skipped: int) -> Iterator[Consequence]:
    if removed:
        title = ngettext(
            "{n} key that was created later will be deleted",
            "{n} keys that were created later will be deleted",
            removed,
        )
        yield Consequence(Severity.CRITICAL, title.format(n=count(removed)), _("Their values remain in the history."))
    if writes:
        title = ngettext("{n} key is reset to its old value", "{n} keys are reset to their old values", writes)
        text = _("Clients see the old values immediately.")
        yield Consequence(Severity.WARN, title.format(n=count(writes)), text)
    if skipped:
        title = ngettext("{n} key with a lease is skipped", "{n} keys with a lease are skipped", skipped)
        text = _("They belong to the process that renews the lease.")
        yield Consequence(Severity.INFO, title.format(n=count(skipped)), text)
    text = _("If one of the keys has changed in the meantime, the transaction that contains it is not applied.")
    yield Consequence(Severity.OK, _("Concurrent changes are not overwritten"), text)


def edit_steps(edits: Sequence[model.KeyEdit], risk: Risk) -> Iterator[Step]:
    last = 0
    for batch in model.split_into_batches(edits):
        first = last + 1
        last = last + len(batch)
        title = _("Change keys {first} to {last} of {n} in one transaction, {size}")
        if len(batch) == 1:
            title = _("Delete {key}") if isinstance(batch[0].operation, Delete) else _("Write {key}")
        fields = {"first": count(first), "last": count(last), "n": count(len(edits)), "key": batch[0].name}
        title = title.format(size=size(sum(edit.request_size for edit in batch)), **fields)
        command = txn([edit.condition for edit in batch], [edit.operation for edit in batch])
        yield etcd_step(title, command, _("Undo: see the plan's undo note"), risk=risk)
