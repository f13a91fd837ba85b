"""Plans that import a file or delete a prefix. Both back up the keys first."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.units import format_count, format_size
from nasclustergui.keyvalue.keyspace import hidden_keys_warning
from nasclustergui.keyvalue.location import ETCD_LOCATION, StoreIdentity
from nasclustergui.keyvalue.prefixes.archive import YAML_SUFFIXES
from nasclustergui.keyvalue.prefixes.model import (
    DifferenceKind,
    ImportPreview,
    KeyEdit,
    split_into_batches,
)
from nasclustergui.remote.keyvalue.txn import Txn
from nasclustergui.remote.keyvalue.types import Delete, printable

PROGRAM = "nasclustergui"
CLUSTER_WIDE_PREFIXES = (b"", b"/", b"/cluster", b"/cluster/")
EXPORT_COMMANDS = {StoreKind.ETCD: ("etcd", "export"), StoreKind.CONSUL: ("consul", "kv", "export")}
DELETE_COMMANDS = {StoreKind.ETCD: ("etcd", "delete-prefix"), StoreKind.CONSUL: ("consul", "kv", "delete-prefix")}
KEYS_DELETED_VERIFIER = "keys.deleted"  # the name of the verifier of a prefix deletion
MAX_EXAMPLES = 5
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
    store: StoreIdentity = ETCD_LOCATION
    may_be_filtered: bool = False  # as in `Listing`

    @property
    def name(self) -> str:
        return printable(self.prefix)


def backup_step(store: StoreIdentity, prefix: bytes, revision: int, key_count: int, file: Path, cluster: str) -> Step:
    title = ngettext("Back up {n} key", "Back up {n} keys", key_count).format(n=format_count(key_count))
    arguments = ("--cluster", cluster, "--revision", str(revision), "--", _as_argument(prefix), str(file))
    command = _app_command(store, EXPORT_COMMANDS[store.kind], arguments)
    return Step(title=title, node="", command=command, driver=store.kind.value, undo_text=_("The file is kept"))


def _deletion_step(title: str, stats: PrefixStats, file: Path, cluster: str) -> Step:
    store = stats.store
    options = ("--cluster", cluster, "--backed-up", str(file), "--yes", "--confirm", stats.name or cluster)
    verifier_args = {"backup": str(file), "datacenter": store.datacenter} if store.is_consul else {}
    deleted = _("The backed-up keys are deleted from {store}").format(store=store.label)
    return Step(
        title=title,
        node="",
        command=_app_command(store, DELETE_COMMANDS[store.kind], (*options, "--", _as_argument(stats.prefix))),
        driver=store.kind.value,
        risk=Risk.DESTRUCTIVE,
        undo_text=_("Undo: import the backup"),
        postconditions=(Postcondition(deleted, KEYS_DELETED_VERIFIER, verifier_args),),
    )


def _app_command(store: StoreIdentity, subcommand: Sequence[str], arguments: Sequence[str]) -> Command:
    """Build a command of this application, for operations that the store's own command line does not have."""
    datacenter = ("--datacenter", store.datacenter) if store.datacenter else ()
    return Command((PROGRAM, *subcommand, *datacenter, *arguments), timeout=None, needs_root=False)


def _as_argument(prefix: bytes) -> str:
    return prefix.decode("utf-8", "surrogateescape")


def plan_delete_prefix(stats: PrefixStats, file: Path, cluster: str) -> Plan:
    """Plan backing up the counted keys to `file` and then deleting them."""
    store = stats.store
    if not stats.key_count:
        raise AlreadyInEffect(no_keys_text(stats.name), field="prefix")
    if file.name.lower().endswith(YAML_SUFFIXES):
        hint = _("Only JSON stores the revisions that the deletion checks.")
        raise InvalidInput(_("A backup file name must not end in .yaml."), field="backup", hint=hint)
    n = stats.key_count
    title = ngettext("Delete the only key in etcd", "Delete all {n} keys in etcd", stats.key_count)
    if stats.name:
        title = ngettext("Delete {n} key under {prefix}", "Delete {n} keys under {prefix}", n)
    title = title.format(n=format_count(n), prefix=stats.name)
    backup = backup_step(store, stats.prefix, stats.revision, key_count=n, file=file, cluster=cluster)
    steps = [backup, _deletion_step(title, stats, file, cluster)]
    plan_undo = store.choose_text(
        etcd=_("Import {file} to restore all keys that had no lease."),
        consul=_("Import {file} to restore all keys that were not locked."),
    ).format(file=file)
    cancel_text = _(
        "If you cancel, keys that are already deleted stay deleted and the rest are kept. "
        "The job reports how many were deleted."
    )
    estimated_seconds = 2.0 + n / _KEYS_PER_SECOND
    consequences = _delete_consequences(stats)
    return Plan(
        title=store.plan_title(title),
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=plan_undo,
        cancel_effect_text=cancel_text,
        locked_resources=(store.keys_resource,),
        icon="trash-2",
        estimated_seconds=estimated_seconds,
        confirmation_name=stats.name,
    )


def no_keys_text(prefix: str) -> str:
    return (
        _("There are no keys under {prefix}.").format(prefix=prefix)
        if prefix
        else _("The key-value store has no keys.")
    )


def _delete_consequences(stats: PrefixStats) -> Iterator[Consequence]:
    store = stats.store
    if stats.prefix in CLUSTER_WIDE_PREFIXES:
        text = _("The nodes lose the configuration and all node and service registrations.")
        yield Consequence(
            Severity.CRITICAL, _("This is all of the cluster's data in {store}").format(store=store.label), text
        )
    title = ngettext("{n} key will be deleted, {size}", "{n} keys will be deleted, {size}", stats.key_count)
    text = _("For example: {keys}.").format(keys=", ".join(stats.example_keys))
    yield Consequence(
        Severity.CRITICAL, title.format(n=format_count(stats.key_count), size=format_size(stats.total_bytes)), text
    )
    if stats.may_be_filtered:
        yield hidden_keys_consequence()
    if stats.sibling_key:
        text = _("The prefix also matches {key}. End it with “/” to match only the keys under it.")
        yield Consequence(
            Severity.CRITICAL, _("The prefix ends in the middle of a name"), text.format(key=stats.sibling_key)
        )
    if stats.nodes:
        text = _("These nodes appear offline until they register again: {nodes}.").format(nodes=", ".join(stats.nodes))
        yield Consequence(Severity.CRITICAL, _("Node registrations are included"), text)
    if stats.leased_count:
        title = store.choose_text(
            etcd=ngettext("{n} of the keys has a lease", "{n} of the keys have leases", stats.leased_count),
            consul=ngettext("{n} of the keys is locked", "{n} of the keys are locked", stats.leased_count),
        )
        text = _("The backup lists them, but an import skips them: the process that owns them must write them again.")
        yield Consequence(Severity.WARN, title.format(n=format_count(stats.leased_count)), text)
    text = _(
        "Each transaction deletes at most {n} keys, and only if they match the backup. "
        "Keys changed in the meantime are kept."
    ).format(n=store.kind.max_txn_edits)
    yield Consequence(Severity.INFO, _("Keys are deleted in batches after the backup has been verified"), text)
    if store.is_consul:
        return
    text = _("etcdctl del --prefix {prefix} would delete everything at once, without a backup or checks.")
    yield Consequence(
        Severity.INFO,
        _("Unlike etcdctl, this backs up and checks the keys first"),
        text.format(prefix=stats.name or '""'),
    )


def plan_import(preview: ImportPreview, name: str, cluster: str, *, delete_extra: bool, backup: Path) -> Plan:
    """Plan importing the file `name`. With `delete_extra`, keys that are not in the file are deleted."""
    store = preview.store
    if preview.invalid_values:
        key, reason = preview.invalid_values[0]
        n = len(preview.invalid_values)
        text = ngettext("{n} value in the file is invalid.", "{n} values in the file are invalid.", n)
        hint = _("{key}: {reason} Correct the file.").format(key=printable(key), reason=reason)
        raise InvalidInput(text.format(n=format_count(n)), field="file", hint=hint)
    edits = tuple(preview.edits(delete_extra))
    if not edits:
        raise AlreadyInEffect(
            _("{store} already contains everything in the file.").format(store=store.label),
            field="file",
            hint=_("Nothing to do."),
        )
    changed = len(preview.differences_of_kind(DifferenceKind.CHANGED))
    extra = len(preview.differences_of_kind(DifferenceKind.REMOVED))
    removed = extra if delete_extra else 0
    risk = edit_risk(deletes=bool(removed), overwrites=bool(changed))
    steps = list(edit_steps(edits, risk, store))
    prefix = preview.archive.prefix
    if changed or removed:
        steps.insert(
            0,
            backup_step(
                store, prefix, preview.revision, key_count=preview.existing_count, file=backup, cluster=cluster
            ),
        )
    plan_undo = store.choose_text(
        etcd=_("Nothing is overwritten. Delete the new keys, or restore the previous revision."),
        consul=_("Nothing is overwritten. Delete the new keys."),
    )
    if changed or removed:
        plan_undo = _("Import {file} with “Delete extra keys” (--delete-extra).").format(file=backup)
    title = _("Import {file}").format(file=name)
    cancel_text = _("If you cancel, keys that are already written are kept. Import the file again to see what remains.")
    consequences = sort_by_severity(_import_consequences(preview, removed, extra))
    estimated_seconds = 1.0 + len(edits) / _KEYS_PER_SECOND
    confirm = printable(prefix)
    return Plan(
        title=store.plan_title(title),
        cluster=cluster,
        steps=tuple(steps),
        consequences=consequences,
        undo_text=plan_undo,
        cancel_effect_text=cancel_text,
        locked_resources=(store.keys_resource,),
        icon="upload",
        estimated_seconds=estimated_seconds,
        confirmation_name=confirm,
    )


def _import_consequences(preview: ImportPreview, removed: int, extra: int) -> Iterator[Consequence]:
    if removed:
        title = ngettext(
            "{n} key that is not in the file will be deleted",
            "{n} keys that are not in the file will be deleted",
            removed,
        )
        yield Consequence(
            Severity.CRITICAL, title.format(n=format_count(removed)), example_keys(preview, DifferenceKind.REMOVED)
        )
    yield from value_consequences(preview)
    if leased_count := len(preview.leased_keys):
        title = ngettext("{n} key is left unchanged", "{n} keys are left unchanged", leased_count)
        text = _(
            "They have leases in etcd, and overwriting them would detach them from the processes that renew "
            "those leases."
        )
        text = preview.store.choose_text(etcd=text, consul=_("They are locked by sessions."))
        yield Consequence(Severity.WARN, title.format(n=format_count(leased_count)), text)
    if leased := len(preview.archive.leased_keys):
        title = ngettext("{n} key in the file is skipped", "{n} keys in the file are skipped", leased)
        text = _("They had leases when they were exported; without a lease they would never expire.")
        text = preview.store.choose_text(
            etcd=text, consul=_("They belonged to a session or lease when they were exported.")
        )
        yield Consequence(Severity.INFO, title.format(n=format_count(leased)), text)
    if extra and not removed:
        title = ngettext("{n} key that is not in the file is kept", "{n} keys that are not in the file are kept", extra)
        yield Consequence(Severity.OK, title.format(n=format_count(extra)), text="")
    text = _("Each transaction runs only if its keys have not changed since the preview.")
    yield Consequence(Severity.OK, _("Concurrent changes are not overwritten"), text)


def hidden_keys_consequence() -> Consequence:
    return Consequence(Severity.WARN, _("Consul may have more keys than your token sees"), hidden_keys_warning())


def value_consequences(preview: ImportPreview) -> Iterator[Consequence]:
    """Describe the keys that are overwritten and added."""
    if changed := len(preview.differences_of_kind(DifferenceKind.CHANGED)):
        title = ngettext("{n} value will be overwritten", "{n} values will be overwritten", changed)
        yield Consequence(
            Severity.WARN, title.format(n=format_count(changed)), example_keys(preview, DifferenceKind.CHANGED)
        )
    if not preview.store.is_consul and any(kv.flags for kv in preview.archive.unleased_keys):
        yield Consequence(Severity.WARN, _("Consul's flags are dropped"), _("etcd stores only keys and values."))
    if added := len(preview.differences_of_kind(DifferenceKind.ADDED)):
        title = ngettext("{n} key is new", "{n} keys are new", added)
        yield Consequence(Severity.OK, title.format(n=format_count(added)), example_keys(preview, DifferenceKind.ADDED))


def example_keys(preview: ImportPreview, kind: DifferenceKind) -> str:
    entries = preview.differences_of_kind(kind)
    names = ", ".join(entry.name for entry in entries[:MAX_EXAMPLES])
    return f"{names} …" if len(entries) > MAX_EXAMPLES else names


def edit_risk(*, deletes: bool, overwrites: bool) -> Risk:
    if deletes:
        return Risk.DESTRUCTIVE
    return Risk.CAUTION if overwrites else Risk.SAFE


def edit_steps(edits: Sequence[KeyEdit], risk: Risk, store: StoreIdentity) -> Iterator[Step]:
    last = 0
    for batch in split_into_batches(edits, store.kind):
        first = last + 1
        last = last + len(batch)
        title = _("Change keys {first} to {last} of {n} in one transaction, {size}")
        if len(batch) == 1:
            title = _("Delete {key}") if isinstance(batch[0].operation, Delete) else _("Write {key}")
        fields = {
            "first": format_count(first),
            "last": format_count(last),
            "n": format_count(len(edits)),
            "key": batch[0].name,
        }
        title = title.format(size=format_size(sum(edit.request_size for edit in batch)), **fields)
        change = Txn([edit.condition for edit in batch], [edit.operation for edit in batch])
        yield store.write_step(title, change, undo_text=_("Undo: see the plan's undo note"), risk=risk)
