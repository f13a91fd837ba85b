"""Settings that this workstation kept while the cluster had neither etcd nor Consul, and the plan that shares them."""

from collections.abc import Mapping
from dataclasses import replace
from functools import partial

from nasclustergui.core.drift import Drift
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, as_bookkeeping
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.remote.keyvalue.steps import store_write_step
from nasclustergui.remote.keyvalue.txn import Txn
from nasclustergui.remote.keyvalue.types import Put
from nasclustergui.session import shared_settings
from nasclustergui.subsystem import Cluster

DRIFT_KEY = "settings/local"


def read_local_settings_drift(cluster: Cluster, job: Job) -> tuple[Drift, ...]:
    """Report the local settings of a cluster that has a store by now. Raises NasError."""
    store = cluster_store_kind(cluster.profile)
    if store is None or not (local := shared_settings.read_local(cluster.profile.name, prefix="")):
        return ()
    existing = (cluster.key_value_store().get(key, job=job) for key in local)
    shared = {item.key.decode(): item.text for item in existing if item is not None}
    explanation = _(
        "These settings were saved before the cluster had {store}, and are no longer in effect. "
        "Adopt them to share them with all administrators, or use “Enforce” to discard them."
    )
    drift = Drift(
        key=DRIFT_KEY,
        setting=_("Settings on this workstation"),
        file_value=ngettext("{n} setting", "{n} settings", len(local)).format(n=len(local)),
        explanation=explanation.format(store=store.label),
        enforce_plan_factory=partial(plan_discard_local_settings, local),
        adopt_plan_factory=partial(plan_share_local_settings, local, shared, store),
    )
    return (drift,)


def plan_share_local_settings(
    local: Mapping[str, str], shared: Mapping[str, str], store: StoreKind, cluster: str
) -> Plan:
    """Plan to move the local values to the store. Those that it already has (`shared`) are not overwritten."""
    steps: list[Step] = []
    for key, text in sorted(local.items()):
        if key not in shared:
            title = _("Write {key} to {store}").format(key=key, store=store.label)
            steps.append(store_write_step(store, title, Txn.if_unchanged(Put(key, text), 0)))
        is_lost = shared.get(key, text) != text
        deletion = _delete_step(key, cluster)
        steps.append(replace(deletion, risk=Risk.CAUTION) if is_lost else as_bookkeeping(deletion))
    consequences = [Consequence(Severity.INFO, _("The settings apply to all administrators"))]
    if conflicts := sorted(key for key, text in shared.items() if local[key] != text):
        title = _("{store} keeps its own values for these keys, and the local ones are deleted")
        consequences.append(Consequence(Severity.WARN, title.format(store=store.label), summarize_names(conflicts)))
    return Plan(
        title=_("Move this workstation's settings to {store}").format(store=store.label),
        cluster=cluster,
        steps=tuple(steps),
        consequences=tuple(consequences),
        locked_resources=("monitoring", "drift"),
    )


def plan_discard_local_settings(local: Mapping[str, str], cluster: str) -> Plan:
    steps = tuple(replace(_delete_step(key, cluster), risk=Risk.CAUTION) for key in sorted(local))
    return Plan(
        title=_("Discard this workstation's settings"), cluster=cluster, steps=steps, locked_resources=("drift",)
    )


def _delete_step(key: str, cluster: str) -> Step:
    title = _("Delete {key} on this workstation").format(key=key)
    step = shared_settings.put_step(title, key, value=None, store=None, cluster=cluster)
    return replace(step, undo_command=None, undo_postconditions=(), undo_text=_("Cannot be undone"))
