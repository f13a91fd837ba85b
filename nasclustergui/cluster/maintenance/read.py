"""Read the facts for a maintenance and register its plan driver. Runs in worker threads."""

from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.cluster.maintenance.driver import DRIVER, MaintenanceDriver, read_boot_id
from nasclustergui.cluster.maintenance.model import MaintenanceFacts, parse_record
from nasclustergui.cluster.membership.join.preflight import require_profile_node
from nasclustergui.cluster.membership.leave.read import current_user
from nasclustergui.cluster.reboot.checks import run_live_checks
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.recipe import Replanner
from nasclustergui.core.store_kind import cluster_store_kind
from nasclustergui.keyvalue.grouping import group_entries
from nasclustergui.keyvalue.nodes.drain import DrainKeyState, parse_drain
from nasclustergui.keyvalue.nodes.model import NODES_PREFIX
from nasclustergui.machines.packages import lacks_apt, read_packages
from nasclustergui.session.session import Session
from nasclustergui.subsystem.lifecycle import LifecycleSteps, concatenate_steps

MAX_PRECHECKED_NODES = 5  # each check queries the whole cluster, and is repeated at the node's turn anyway


def read_maintenance_facts(
    session: Session, job: Job, names: Sequence[str] = (), *, will_reboot: bool = True
) -> MaintenanceFacts:
    """Read the facts, running the live checks for `names`, including boot readiness if they will be rebooted.

    Raises InvalidInput for an unknown node, and StoreError if the records cannot be read.
    """
    for name in names:
        require_profile_node(session, name)
    if DRIVER not in session.drivers.builtin:
        session.drivers.builtin[DRIVER] = MaintenanceDriver(session)
        session.plan_input_readers[MaintenanceFacts] = partial(_reread_facts, session)
    session.invalidate_cache()  # discard cached data
    session.nodes.connect_all()
    tasks: dict[str, Callable[[Job], Any]] = {
        f"boot {name}": partial(read_boot_id, session, name) for name in session.nodes
    }
    tasks |= {f"packages {name}": partial(read_packages, session.nodes[name], ()) for name in session.nodes}
    tasks["state"] = session.read_all_with_details
    if store := cluster_store_kind(session.profile):
        tasks["keys"] = lambda inner: session.key_value_store().get_prefix(NODES_PREFIX, job=inner).items
    results: dict[str, Any] = gather_outcomes(tasks, job)
    for name in ("state", "keys"):
        if isinstance(answer := results.get(name), NasError):
            raise answer
    state = results["state"]
    boot_id_results = {name: results[f"boot {name}"] for name in session.nodes}
    facts = MaintenanceFacts(
        state,
        boot_ids={name: boot for name, boot in boot_id_results.items() if isinstance(boot, str)},
        user=current_user(),
        live_check_effects={
            name: run_live_checks(session, state, (name,), job, will_reboot=will_reboot).reasons
            for name in names[:MAX_PRECHECKED_NODES]
        },
        checked_boot_readiness=will_reboot,
        nodes_without_apt=frozenset(name for name in session.nodes if lacks_apt(results[f"packages {name}"])),
    )
    if store is None:
        return facts
    drains = {}
    records = {}
    for name, keys in group_entries(results["keys"], NODES_PREFIX).items():
        if drain := keys.get("drain"):
            drains[name] = DrainKeyState(parse_drain(name, drain.text), drain.mod_revision, drain.text)
        if (entry := keys.get("maintenance")) and (record := parse_record(name, entry.text)):
            records[name] = record
    facts = replace(facts, drains=drains, records=records, store=store)
    return facts if session.playback else facts.with_restoration(_read_restoration(session, facts, job))


def _read_restoration(session: Session, facts: MaintenanceFacts, job: Job) -> LifecycleSteps:
    """Ask only the nodes whose turn may have begun. What is saved on the others is from an earlier maintenance."""
    parts = []
    for node in facts.records or ():
        if node not in facts.boot_ids or not (node in facts.drains or facts.was_rebooted(node)):
            continue
        stays_drained = facts.stays_drained(node)
        for subsystem, reading in facts.state.fresh_subsystem_states:
            parts.append(subsystem.read_steps_after_interruption(reading, session, node, stays_drained, job))
    return concatenate_steps(parts)


def _reread_facts(session: Session, previous: MaintenanceFacts, replanner: Replanner) -> MaintenanceFacts:
    """Read the same facts again, when the executor rebuilds a plan from fresh state just before it runs."""
    return replanner.read_cached(
        MaintenanceFacts,
        partial(
            read_maintenance_facts,
            session,
            names=tuple(previous.live_check_effects),
            will_reboot=previous.checked_boot_readiness,
        ),
    )
