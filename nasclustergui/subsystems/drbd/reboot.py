"""DRBD's part in the reboot check and in rolling maintenance."""

from collections.abc import Collection, Iterator
from contextlib import suppress
from functools import partial

from nasclustergui.core.errors import InvalidInput, NotRecorded, PlanOutdated
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.units import format_size
from nasclustergui.machines.boot_addresses import addresses_command, lost_address_effect, parse_addresses
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.subsystem import Cluster, LifecycleSteps
from nasclustergui.subsystems.drbd.checks.preconditions import preview_adjust
from nasclustergui.subsystems.drbd.health import main_finding
from nasclustergui.subsystems.drbd.impact import differences_effect, impact
from nasclustergui.subsystems.drbd.manager import DrbdManager
from nasclustergui.subsystems.drbd.model import ClusterManager, DrbdNode, DrbdState, Resource, slowest_progress
from nasclustergui.subsystems.drbd.quorum.forecast import QuorumForecast, ResourceChange
from nasclustergui.subsystems.drbd.roles.plans import plan_switch_over

_CHANGED_HOST_NAME = """name=$(awk '/^[ \\t]*[^# \\t]/ { print $1; exit }' /etc/hostname 2>/dev/null)
[ -z "$name" ] || [ "$name" = "$(uname -n)" ] || echo "@hostname $name"
echo @end"""


def check_reboot(
    state: DrbdState, manager: DrbdManager, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Yield what would not come back after the reboot, and the switchovers that would prepare it."""
    if not any(state.resources_on(node) for node in nodes):
        return
    polled = state
    state = manager.read_fresh(job)
    yield from _new_outages(state, polled, nodes)
    for node in sorted(nodes):
        yield from _address_effects(state, node, manager, job)
        yield from _host_name_effects(state, node, manager, job)
        for resource in state.resources_on(node):
            if resource.replica(node).is_up:
                yield from _boot_effects(resource, state.node(node), manager, job)
            if not resource.replica(node).is_diskless_client:
                yield from _verification_effects(resource, node)
            if not resource.is_verifying and (target := _switchover_target(state, resource, node, excluded=nodes)):
                title = _("DRBD resource {resource} can be switched over to {node}")
                remedy = partial(plan_switch_over, state, resource.name, target, cluster.profile.name)
                yield FailureEffect(
                    Harm.NONE, title.format(resource=resource.name, node=target), remedy_plan_factory=remedy
                )


def _new_outages(state: DrbdState, polled: DrbdState, nodes: frozenset[str]) -> Iterator[FailureEffect]:
    """Yield what `impact` misses in the polled state, as changing an option or stopping a manager causes no event."""
    scenario = FailureScenario(nodes)
    reported = {(effect.harm, effect.title) for effect in impact(polled, scenario)}
    for effect in impact(state, scenario):
        is_new = (effect.harm, effect.title) not in reported
        if is_new and effect.harm >= Harm.UNKNOWN and not effect.avoided_by_switchover:
            yield effect


def _address_effects(state: DrbdState, node: str, manager: DrbdManager, job: Job) -> Iterator[FailureEffect]:
    """Yield the replication addresses that the node would not have after the reboot."""
    needed = {
        resource.name: host.address
        for resource in state.resources_on(node)
        if resource.replica(node).is_up and (host := resource.replica(node).host_config) and not host.stacked_on
    }
    if not needed:
        return
    addresses = parse_addresses(require_tagged_lines(node, manager.run(node, addresses_command(), job)))
    for name, address in needed.items():
        if addresses.would_lose(address):
            title = _("{name} would not start again on {node}").format(name=f"DRBD {name}", node=node)
            yield lost_address_effect(title, address)
        elif addresses.is_unconfigured(address):
            title = _("It was not checked whether {node} gets the replication address {address} at boot")
            text = _("None of the node's addresses is in a network configuration that the application knows.")
            yield FailureEffect(Harm.NONE, title.format(node=node, address=address), text)


def _host_name_effects(state: DrbdState, node: str, manager: DrbdManager, job: Job) -> Iterator[FailureEffect]:
    """Yield the resources whose `on` section would not match the host name of the next boot."""
    hosts = {
        resource.name: host.names
        for resource in state.resources_on(node)
        if resource.replica(node).is_up and (host := resource.replica(node).host_config) and host.names
    }
    if not hosts:
        return
    try:
        tags = require_tagged_lines(node, manager.run(node, shell(_CHANGED_HOST_NAME).as_side_effect_free(), job))
    except NotRecorded:  # An earlier release made the recording.
        return
    for next_name in tags.get("hostname", ()):
        text = _("/etc/hostname names it {name}, which is not in its “on” section.").format(name=next_name)
        for resource_name in (name for name, names in hosts.items() if next_name not in names):
            title = _("{name} would not start again on {node}").format(name=f"DRBD {resource_name}", node=node)
            yield FailureEffect(Harm.OUTAGE, title, text, _("Correct the configuration files first."))


def _verification_effects(resource: Resource, node: str) -> Iterator[FailureEffect]:
    """Yield the reasons not to let the node reconnect, except those that `impact` finds."""
    if resource.has_differences:
        if not resource.replica(node).is_up:
            yield differences_effect(resource)
    elif resource.is_verifying:
        progress = slowest_progress(resource.peer_volumes)
        yield FailureEffect(
            Harm.DEGRADED,
            _("DRBD resource {resource} is being verified").format(resource=resource.name),
            _("A reboot would end the verification, and overwrite any differences that it has found by then."),
            _("Wait for the result, or stop the verification."),
            temporary=True,
            seconds_left_range=progress.seconds_left_range if progress else None,
        )


def _boot_effects(resource: Resource, node: DrbdNode, manager: DrbdManager, job: Job) -> Iterator[FailureEffect]:
    replica = resource.replica(node.name)
    title = _("{name} would not start again on {node}").format(name=f"DRBD {resource.name}", node=node.name)
    correct_files = _("Correct the configuration files first.")
    if node.config_errors:
        yield FailureEffect(Harm.OUTAGE, title, str(node.config_errors[0]), correct_files)
    elif replica.config is None:
        text = _("No valid configuration file on {node} defines {resource}.")
        yield FailureEffect(Harm.OUTAGE, title, text.format(node=node.name, resource=resource.name), correct_files)
    elif resource.secrets_differ:
        yield FailureEffect(Harm.OUTAGE, title, _("The shared secrets differ."), correct_files)
    elif options := resource.incompatible_options:
        text = _("These options must be the same on all nodes: {options}.").format(options=", ".join(options))
        yield FailureEffect(Harm.OUTAGE, title, text, correct_files)
    elif not replica.starts_at_boot and not replica.boot_managers:
        advice = _("Run “systemctl enable drbd” there.")
        if managers := resource.external_managers:
            advice = _("Enable {manager} for the resource on that node.").format(manager=managers[0])
        yield FailureEffect(Harm.OUTAGE, title, _("Automatic start at boot is not configured."), advice)
    elif ClusterManager.LINSTOR not in resource.external_managers:  # LINSTOR writes its files again when it starts.
        is_stacked = bool(replica.host_config and replica.host_config.stacked_on)
        preview = preview_adjust(manager, node.name, resource.drbd_name, job, stacked=is_stacked)
        if preview.error:
            yield FailureEffect(
                Harm.OUTAGE, title, preview.error, _("Correct the file, and check it with “drbdadm dump”.")
            )
        elif preview.changes_layout:
            title = _("DRBD resource {resource} would start with other disks or addresses on {node}")
            advice = _(
                "Apply or revert the changes to the resource's configuration files. "
                "“drbdadm --dry-run adjust all” lists them."
            )
            yield FailureEffect(Harm.UNKNOWN, title.format(resource=resource.name, node=node.name), advice=advice)


def _switchover_target(state: DrbdState, resource: Resource, node: str, excluded: Collection[str] = ()) -> str:
    """Return a node that can take over from this primary and keep quorum without it, or ""."""
    if resource.replica(node).is_primary and not resource.has_differences:
        forecast = QuorumForecast(resource, ResourceChange(stopped_nodes=frozenset({node, *excluded})))
        for candidate in resource.replicas_with_newest_data:
            if candidate.node != node and candidate.node not in excluded and not forecast.shortfall(candidate):
                with suppress(InvalidInput):
                    plan_switch_over(state, resource.name, candidate.node, cluster="")
                    return candidate.node
    return ""


def switchover_steps(state: DrbdState, node: str) -> LifecycleSteps:
    steps: list[Step] = []
    consequences = []
    for resource in state.resources_on(node):
        if target := _switchover_target(state, resource, node):
            steps += plan_switch_over(state, resource.name, target, cluster="").steps
            title = _("DRBD resource {resource} is switched over to {node} first")
            text = _(
                "Services that use the resource are not stopped or moved. "
                "The new primary keeps its role, unless its own maintenance follows."
            )
            consequences.append(Consequence(Severity.WARN, title.format(resource=resource.name, node=target), text))
    return LifecycleSteps(tuple(steps), tuple(consequences))


def pending_recovery(
    before: DrbdState | None, state: DrbdState, manager: DrbdManager, cluster: Cluster, node: str, job: Job
) -> Iterator[str]:
    """Yield the resources that were connected on the node before, and have not caught up yet."""
    for resource in state.resources_on(node):
        earlier = before.find_resource(resource.name) if before else None
        was_connected = earlier.replica(node).has_connection if earlier else bool(resource.up_replicas)
        if not was_connected:
            continue
        finding = main_finding(resource)
        if resource.split_brain_pairs or resource.unrelated_data_pairs:
            raise PlanOutdated(join_sentences(finding.title), hint=finding.advice)
        replica = resource.replica(node)
        earlier_peers = earlier.replica(node).peers if earlier else ()
        has_all_peers = all(replica.peer(peer.node).is_connected for peer in earlier_peers if peer.is_connected)
        has_caught_up = replica.is_diskless_client or resource.has_newest_data(replica)
        if not (replica.has_connection and has_all_peers and has_caught_up):
            # A text that changes tells the maintenance that there is progress.
            yield f"DRBD {resource.name} ({finding.status.label}, {format_size(resource.out_of_sync_bytes)})"
