"""Restore the servers' runtime states that a maintenance saved before it was interrupted.

Days may have passed, so unlike the maintenance's own undo, the plan names each change and restores no health status.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.machines.files import files_deleted_postcondition
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystem import Cluster, LifecycleSteps
from nasclustergui.subsystems.balancer import commands, plans, postconditions
from nasclustergui.subsystems.balancer.model import DRIVER, AdminState, BackendServer, BalancerState, ServerStatus

# Bits of the column srv_admin_state
_FORCED_MAINT = 1
_CONFIGURED_MAINT = 4
_FORCED_DRAIN = 8

_RESTORED_MAINT = "restored_maint"  # In `Step.driver_args`


class SavedServer(NamedTuple):
    """What was set at runtime. None stands for the value in the configuration file."""

    admin_state: AdminState | None
    weight: int | None


def read_steps_after_interruption(
    state: BalancerState, cluster: Cluster, node: str, stays_drained: bool, job: Job
) -> LifecycleSteps:
    if state.host(node) is None:
        return LifecycleSteps()
    saved = parse_saved_servers(run_checked(cluster.nodes[node], commands.read_saved_server_states(), job).stdout)
    return restore_steps(state, node, saved, stays_drained=stays_drained) if saved else LifecycleSteps()


def parse_saved_servers(text: str) -> dict[str, SavedServer]:
    """Parse the output of `show servers state`, by "BACKEND/SERVER"."""
    servers = {}
    for fields in map(str.split, text.splitlines()):
        try:
            flags, weight, configured_weight = map(int, fields[6:9])
        except ValueError:  # the format's version and the header
            continue
        runtime_weight = None if weight == configured_weight else weight
        servers[f"{fields[1]}/{fields[3]}"] = SavedServer(_runtime_admin_state(flags), runtime_weight)
    return servers


def _runtime_admin_state(flags: int) -> AdminState | None:
    if flags & _FORCED_MAINT:
        return None if flags & _CONFIGURED_MAINT else AdminState.MAINT
    if flags & _FORCED_DRAIN:
        return AdminState.DRAIN
    return AdminState.READY if flags & _CONFIGURED_MAINT else None


def restore_steps(
    state: BalancerState, node: str, saved: Mapping[str, SavedServer], *, stays_drained: bool
) -> LifecycleSteps:
    """Return the steps that apply the saved values to the node's HAProxy, and then delete their file."""
    if not state.haproxy_runs_on(node):
        title = _("The states and weights of HAProxy's servers on {node} are not restored").format(node=node)
        text = _("HAProxy is not running there. Start it first to have them restored.")
        return LifecycleSteps(consequences=(Consequence(Severity.WARN, title, text),))
    states = {}
    weights = {}
    taken_out = []
    kept_in_maintenance = []
    for balancer in state.balancers:
        for server in balancer.servers:
            name = f"{balancer.name}/{server.name}"
            if name not in saved or server.status_on(node) is ServerStatus.NOT_LOADED:
                continue
            admin_state, weight = saved[name]
            is_own_drain = admin_state is AdminState.DRAIN and server.node == node and not stays_drained
            if server.status_on(node) is ServerStatus.MAINT:  # Someone may have set it since.
                if admin_state is AdminState.READY:
                    kept_in_maintenance.append(name)
            elif admin_state is not None and not is_own_drain:
                states[name] = admin_state
            if weight is not None:
                weights[name] = weight
            if weight == 0 or states.get(name) in (AdminState.DRAIN, AdminState.MAINT):
                taken_out.append((balancer, server))
    steps = [_restore_step(node, states, weights)] if states or weights else []
    consequences = list(_consequences(node, taken_out))
    if kept_in_maintenance:
        title = _("HAProxy on {node} keeps {servers} in MAINT")
        title = title.format(node=node, servers=summarize_names(kept_in_maintenance))
        consequences.append(Consequence(Severity.WARN, title, _("Before the maintenance, the state was READY.")))
    return LifecycleSteps((*steps, _delete_step(node)), tuple(consequences))


def state_after_restoration(state: BalancerState, steps: Iterable[Step]) -> BalancerState:
    """Show each restored MAINT, so that a drain or its end in the same plan leaves that server alone."""
    restored = [(step.node, name) for step in steps for name in step.driver_args.get(_RESTORED_MAINT, "").split()]

    def updated(backend: str, server: BackendServer) -> BackendServer:
        statuses = {host: ServerStatus.MAINT for host, name in restored if name == f"{backend}/{server.name}"}
        return replace(server, differing_statuses={**server.differing_statuses, **statuses})

    balancers = (
        replace(balancer, servers=tuple(updated(balancer.name, server) for server in balancer.servers))
        for balancer in state.balancers
    )
    return replace(state, balancers=tuple(balancers))


def _restore_step(node: str, states: Mapping[str, AdminState], weights: Mapping[str, int]) -> Step:
    lines = [f"set server {name} state {admin_state}" for name, admin_state in states.items()]
    lines += [f"set server {name} weight {weight}" for name, weight in weights.items()]
    conditions = [postconditions.server_states_are(node, states)] if states else []
    conditions += [postconditions.weight_is(node, name, weight) for name, weight in weights.items()]
    return Step(
        title=_("Restore the states and weights of HAProxy's servers on {node}").format(node=node),
        node=node,
        command=commands.send_to_socket(*lines),
        driver=DRIVER,
        risk=Risk.CAUTION,
        driver_args={_RESTORED_MAINT: " ".join(name for name in states if states[name] is AdminState.MAINT)},
        postconditions=tuple(conditions),
    )


def _delete_step(node: str) -> Step:
    return Step(
        title=_("Delete the saved states of HAProxy's servers on {node}").format(node=node),
        node=node,
        command=Command(("rm", "-f", "--", commands.SAVED_STATES_FILE)),
        driver="nodes",
        postconditions=(files_deleted_postcondition(commands.SAVED_STATES_FILE),),
        is_bookkeeping=True,
    )


def _consequences(node: str, taken_out: plans.BalancerServers) -> Iterator[Consequence]:
    yield from plans.last_server_warnings(taken_out)
    if taken_out:
        names = summarize_names(f"{balancer.name}/{server.name}" for balancer, server in taken_out)
        title = _("As before the maintenance, HAProxy on {node} sends no new clients to {servers}")
        yield Consequence(Severity.INFO, title.format(node=node, servers=names))
