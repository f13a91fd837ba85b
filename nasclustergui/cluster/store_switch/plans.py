"""Plans that copy the cluster's keys to the other store, and that switch the cluster to it."""

from collections.abc import Iterator
from pathlib import Path

from nasclustergui.cluster.store_switch.model import CLUSTER_PREFIX, DRIVER, StoreComparison
from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.profile import Profile
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.core.units import format_count
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.keyvalue.prefixes.archive import backup_folder, suggest_file_name
from nasclustergui.keyvalue.prefixes.model import DifferenceKind
from nasclustergui.keyvalue.prefixes.plans import (
    PROGRAM,
    backup_step,
    edit_risk,
    edit_steps,
    example_keys,
    hidden_keys_consequence,
    value_consequences,
)
from nasclustergui.keyvalue.store_marker import STORE_SWITCHED_KEY, store_switched_error
from nasclustergui.remote.keyvalue.steps import store_write_step
from nasclustergui.remote.keyvalue.txn import Txn
from nasclustergui.remote.keyvalue.types import Delete, Put, printable
from nasclustergui.session.profile_driver import profile_step

_BOTH_STORES = tuple(StoreIdentity(store).keys_resource for store in StoreKind)


def backup_path(profile: Profile, target: StoreKind) -> Path:
    return backup_folder() / suggest_file_name(f"{profile.name}-{target.value}", CLUSTER_PREFIX)


def plan_copy(comparison: StoreComparison, profile: Profile, backup: Path) -> Plan:
    """Plan copying the keys. The cluster keeps its store, and the target keeps its extra keys."""
    _require_copyable(comparison)
    if not comparison.differing_keys(include_extra_keys=False):
        raise AlreadyInEffect(comparison.summary(include_extra_keys=False))
    consequences = list(_copy_consequences(comparison))
    if cluster_store_kind(profile) is comparison.target:
        title = _("The cluster uses {target}, so the copied values apply immediately").format(**comparison.store_labels)
        consequences.insert(0, Consequence(Severity.WARN, title))
    return Plan(
        title=_("Copy the cluster's keys from {source} to {target}").format(**comparison.store_labels),
        cluster=profile.name,
        steps=tuple(_copy_steps(comparison, profile, backup, exact=False)),
        consequences=tuple(consequences),
        undo_text=_("Delete the new keys. If values are overwritten, import the backup from the first step."),
        cancel_effect_text=_("If you cancel, keys that are already copied are kept. Run the plan again to continue."),
        locked_resources=_BOTH_STORES,
        icon="copy",
    )


def plan_switch(comparison: StoreComparison, profile: Profile, backup: Path) -> Plan:
    """Plan making the target an exact copy and using it. Its extra keys could revive old drains and silences."""
    if cluster_store_kind(profile) is comparison.target:
        raise AlreadyInEffect(_("The cluster already uses {target}.").format(**comparison.store_labels))
    _require_copyable(comparison)
    if comparison.is_target_locked:
        text = _("Another administrator holds the cluster lock in {target}.").format(**comparison.store_labels)
        raise InvalidInput(text, hint=_("Agree on one store first."))
    consequences = (*_switch_consequences(comparison), *_copy_consequences(comparison))
    return Plan(
        title=_("Switch the cluster from {source} to {target}").format(**comparison.store_labels),
        cluster=profile.name,
        steps=(*_copy_steps(comparison, profile, backup, exact=True), *_switch_steps(comparison)),
        consequences=consequences,
        undo_text=_("Switch back to {source}, which keeps its keys.").format(**comparison.store_labels),
        cancel_effect_text=_("If you cancel, keys that are already copied are kept. Run the plan again to continue."),
        confirmation_name=profile.name,
        locked_resources=_BOTH_STORES,
        icon="copy",
    )


def _require_copyable(comparison: StoreComparison) -> None:
    preview = comparison.preview
    if comparison.is_source_retired:
        raise store_switched_error(comparison.source)
    if preview.leased_keys:
        raise InvalidInput(preview.leased_keys_text())
    for kv in preview.archive.unleased_keys:
        if reason := preview.store.rejection_reason(kv.key, kv.value):
            raise InvalidInput(_("{key} cannot be copied.").format(key=kv.name), hint=reason)


def _copy_steps(comparison: StoreComparison, profile: Profile, backup: Path, *, exact: bool) -> Iterator[Step]:
    preview = comparison.preview
    overwrites = bool(preview.differences_of_kind(DifferenceKind.CHANGED))
    deletes = exact and bool(preview.differences_of_kind(DifferenceKind.REMOVED))
    if overwrites or deletes:
        yield backup_step(
            preview.store,
            CLUSTER_PREFIX,
            preview.revision,
            key_count=preview.existing_count,
            file=backup,
            cluster=profile.name,
        )
    yield from edit_steps(tuple(preview.edits(exact)), edit_risk(deletes=deletes, overwrites=overwrites), preview.store)
    argv = (PROGRAM, "store", "verify", "--cluster", profile.name, "--to", comparison.target.value)
    yield Step(
        title=_("Compare the keys in {source} and {target}").format(**comparison.store_labels),
        node="",
        command=Command((*argv, "--exact") if exact else argv, needs_root=False, read_only=True),
        driver=DRIVER,
    )


def _switch_steps(comparison: StoreComparison) -> Iterator[Step]:
    """Open the target before closing the source, so that a failure in between never blocks both."""
    labels = comparison.store_labels
    target = comparison.target
    if (marker := comparison.target_moved_marker) is not None:
        removal = Txn.if_unchanged(Delete(STORE_SWITCHED_KEY), marker.mod_revision)
        yield store_write_step(target, _("Mark {target} as in use again").format(**labels), removal)
    marking = Txn.if_unchanged(Put(STORE_SWITCHED_KEY, target.value), 0)
    yield store_write_step(
        comparison.source, _("Mark {source} as replaced by {target}").format(**labels), marking, risk=Risk.CAUTION
    )
    title = _("Select {target} in the profile").format(**labels)
    yield profile_step(title, "store", target.value, risk=Risk.CAUTION)


def _copy_consequences(comparison: StoreComparison) -> Iterator[Consequence]:
    if comparison.acls_may_hide_keys:
        yield hidden_keys_consequence()
    yield from value_consequences(comparison.preview)
    title = _("Registered services stay in {source}").format(**comparison.store_labels)
    advice = _("Before you stop {source}, register them in {target} and let load balancers follow them there.")
    if comparison.source is StoreKind.CONSUL:
        yield Consequence(Severity.INFO, title, advice.format(**comparison.store_labels))
    elif comparison.etcd_services:
        names = summarize_names([printable(name) for name in comparison.etcd_services])
        yield Consequence(Severity.WARN, f"{title}: {names}", advice.format(**comparison.store_labels))
    if skipped := len(comparison.preview.archive.leased_keys):
        title = ngettext("{n} key that expires is not copied", "{n} keys that expire are not copied", skipped)
        text = _("Heartbeats and locks belong to the processes that renew them.")
        yield Consequence(Severity.INFO, title.format(n=format_count(skipped)), text)


def _switch_consequences(comparison: StoreComparison) -> Iterator[Consequence]:
    labels = comparison.store_labels
    preview = comparison.preview
    if extra := len(preview.differences_of_kind(DifferenceKind.REMOVED)):
        title = ngettext(
            "{n} key that is only in {target} will be deleted",
            "{n} keys that are only in {target} will be deleted",
            extra,
        )
        yield Consequence(
            Severity.CRITICAL,
            title.format(n=format_count(extra), **labels),
            example_keys(preview, DifferenceKind.REMOVED),
        )
    text = _(
        "Afterwards, install the heartbeat service on each node and the scaling engine again, and reconfigure your own "
        "software. Until then, they ignore changes in {target}. Keep {source} running meanwhile."
    )
    yield Consequence(
        Severity.WARN, _("Services on the nodes keep using {source}").format(**labels), text.format(**labels)
    )
    text = _(
        "Other administrators cannot make changes until they run “{command}”. "
        "Versions of the application without Consul support do not notice the switch."
    )
    command = f"{PROGRAM} profile store {comparison.target.value}"
    yield Consequence(Severity.WARN, _("Other administrators must change their profiles"), text.format(command=command))
    if reason := preview.store.no_history_reason():
        yield Consequence(Severity.WARN, _("The history of keys is no longer available"), reason)
