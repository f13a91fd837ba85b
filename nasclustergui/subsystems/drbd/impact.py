"""The effect of failed nodes and disks on DRBD resources."""

from collections.abc import Iterator
from itertools import combinations

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, FailureScenario, Harm
from nasclustergui.subsystems.drbd.differences import differences_title, overwrite_text, repair_advice
from nasclustergui.subsystems.drbd.health.connections import unrelated_data_finding
from nasclustergui.subsystems.drbd.model import (
    ClusterManager,
    DiskState,
    DrbdState,
    Replica,
    Resource,
    slowest_progress,
)
from nasclustergui.subsystems.drbd.quorum.effects import quorum_effects
from nasclustergui.subsystems.drbd.quorum.forecast import QuorumForecast, ResourceChange


def impact(state: DrbdState, scenario: FailureScenario) -> Iterator[FailureEffect]:
    for node in state.nodes:
        if node.error and node.name in scenario.failed_nodes:
            yield FailureEffect(
                Harm.UNKNOWN, _("The state of DRBD on {node} cannot be read").format(node=node.name), node.error
            )
    for resource in state.resources:
        yield from resource_effects(resource, scenario)


def critical_node_sets(state: DrbdState, losses: int) -> Iterator[frozenset[str]]:
    for resource in state.resources:
        for size in range(1, losses + 1):
            for nodes in map(frozenset, combinations(resource.nodes, size)):
                if any(effect.harm >= Harm.OUTAGE for effect in resource_effects(resource, FailureScenario(nodes))):
                    yield nodes


def resource_effects(resource: Resource, scenario: FailureScenario) -> Iterator[FailureEffect]:
    lost = [
        replica
        for replica in resource.up_replicas
        if replica.node in scenario.failed_nodes or _loses_disk(replica, scenario)
    ]
    if not lost:
        return
    survivors = [
        replica
        for replica in resource.replicas_with_newest_data
        if replica not in lost and replica.node not in scenario.already_unreachable_nodes
    ]
    yield _data_effect(resource, scenario, lost, survivors)
    failed_disks = ((replica.node, number) for replica in lost for number in _failed_volumes(replica, scenario))
    change = ResourceChange(scenario.offline_nodes, disk_states=dict.fromkeys(failed_disks, DiskState.DISKLESS))
    yield from quorum_effects(resource, change)
    for primary in resource.primaries:
        if primary.node in scenario.failed_nodes:
            yield _primary_effect(resource, primary, survivors, change)
        elif survivors and primary.node not in scenario.offline_nodes:
            yield from _data_access_effects(resource, primary, change)
            yield from _fencing_effects(resource, primary, lost=scenario.failed_nodes)


def _fencing_effects(resource: Resource, primary: Replica, lost: frozenset[str]) -> Iterator[FailureEffect]:
    """Yield the freezes of `fencing resource-and-stonith`, a disk option in DRBD 8.4 and a net option in DRBD 9."""
    config = primary.config or resource.config
    for other in resource.up_replicas:
        if config is None or other.node not in lost or not other.peer(primary.node).is_connected:
            continue
        options = config.connection_options(primary.host_config, other.host_config)
        policies = {value for key, value in options.items() if key == "net.fencing" or key.endswith("disk.fencing")}
        if "resource-and-stonith" not in policies:
            continue
        title = _("DRBD resource {resource} would suspend I/O on {node} until {peer} is fenced")
        title = title.format(resource=resource.name, node=primary.node, peer=other.node)
        if "handlers.fence-peer" in options or "handlers.outdate-peer" in options:
            yield FailureEffect(Harm.DEGRADED, title, _("Whether the fence-peer handler works is not checked."))
        else:
            advice = _("Configure a fence-peer handler, or take the resource down on {peer} first.")
            yield FailureEffect(
                Harm.OUTAGE, title, advice=advice.format(peer=other.node), surviving_nodes=frozenset({primary.node})
            )


def _data_access_effects(resource: Resource, primary: Replica, change: ResourceChange) -> Iterator[FailureEffect]:
    if not QuorumForecast(resource, change).has_data_access(primary):
        title = _("The primary {node} of DRBD resource {resource} would reach no up-to-date copy")
        yield FailureEffect(
            Harm.OUTAGE,
            title.format(node=primary.node, resource=resource.name),
            advice=_("Restore the connections to the other nodes."),
            surviving_nodes=frozenset({primary.node}),
        )


def _names(replicas: list[Replica]) -> frozenset[str]:
    return frozenset(replica.node for replica in replicas)


def _loses_disk(replica: Replica, scenario: FailureScenario) -> bool:
    return bool(_failed_volumes(replica, scenario))


def _failed_volumes(replica: Replica, scenario: FailureScenario) -> set[int]:
    devices = [(volume.number, device) for volume in replica.volumes for device in (volume.backing_disk, volume.device)]
    if replica.host_config:
        devices += [(volume.number, volume.metadata_device) for volume in replica.host_config.volumes]
    return {number for number, device in devices if (replica.node, device) in scenario.failed_disks}


def _data_effect(
    resource: Resource, scenario: FailureScenario, lost: list[Replica], survivors: list[Replica]
) -> FailureEffect:
    harm_without_copy = Harm.DATA_LOSS if any(_loses_disk(replica, scenario) for replica in lost) else Harm.OUTAGE
    if pairs := resource.unrelated_data_pairs:
        finding = unrelated_data_finding(resource, *pairs[0])
        return FailureEffect(harm_without_copy, finding.title, text=finding.text, advice=finding.advice)
    if resource.split_brain_pairs:
        return FailureEffect(
            harm_without_copy,
            _("DRBD resource {resource} is in split-brain").format(resource=resource.name),
            text=_("Each side has changes that the other lacks."),
            advice=_("Resolve the split-brain first."),
        )
    if not survivors:
        return _no_survivor_effect(resource, scenario)
    if resource.has_differences and not all(replica.is_diskless_client for replica in lost):
        return differences_effect(resource)
    title = _("DRBD resource {resource} would keep an up-to-date copy on {nodes}")
    return FailureEffect(
        Harm.NONE if all(replica.is_diskless_client for replica in lost) else Harm.REDUCED_REDUNDANCY,
        title.format(resource=resource.name, nodes=summarize_names(sorted(_names(survivors)))),
        surviving_nodes=_names(survivors),
    )


def differences_effect(resource: Resource) -> FailureEffect:
    return FailureEffect(Harm.UNKNOWN, differences_title(resource), overwrite_text(resource), repair_advice(resource))


def _no_survivor_effect(resource: Resource, scenario: FailureScenario) -> FailureEffect:
    current = resource.replicas_with_newest_data
    remaining = [replica for replica in resource.replicas if replica.node not in scenario.offline_nodes]
    if unread := [replica.node for replica in remaining if not replica.is_state_known]:
        title = _("The state of DRBD resource {resource} on {node} is unknown")
        return FailureEffect(Harm.UNKNOWN, title.format(resource=resource.name, node=summarize_names(unread)))
    if not current:
        return FailureEffect(
            Harm.UNKNOWN, _("DRBD resource {resource} has no up-to-date copy").format(resource=resource.name)
        )
    title = _("DRBD resource {resource} would lose its last up-to-date copy").format(resource=resource.name)
    if all(_loses_disk(replica, scenario) for replica in current):
        return FailureEffect(Harm.DATA_LOSS, title)
    resyncs = [volume for replica in remaining for volume in resource.resyncs_to(replica)]
    progress = slowest_progress(resyncs)
    if all(volume.replication.is_paused for volume in resyncs) or (progress and progress.is_stalled):
        return FailureEffect(Harm.OUTAGE, title, advice=_("Keep another node connected and up to date."))
    return FailureEffect(
        Harm.OUTAGE,
        title,
        text=_("{node} is the source of a running resync.").format(node=current[0].node),
        advice=_("Wait until the resync has finished."),
        temporary=True,
        seconds_left_range=progress.seconds_left_range if progress else None,
    )


def _can_fail_over(resource: Resource, manager: ClusterManager, change: ResourceChange) -> bool:
    """Return whether the manager runs on a remaining node that DRBD would let become primary."""
    forecast = QuorumForecast(resource, change)
    is_quorum_loss_reported = bool(forecast.blocked_nodes())
    return any(
        is_quorum_loss_reported or not forecast.shortfall(replica)
        for replica in resource.up_replicas
        if replica.node not in change.stopped_nodes and manager in replica.running_managers
        if forecast.has_data_access(replica) and not replica.forces_io_failures
    )


def _primary_effect(
    resource: Resource, primary: Replica, survivors: list[Replica], change: ResourceChange
) -> FailureEffect:
    title = _("DRBD resource {resource} would lose its primary {node}").format(
        resource=resource.name, node=primary.node
    )
    if any(survivor.is_primary for survivor in survivors):
        return FailureEffect(
            Harm.DEGRADED, title, _("The other primary keeps running."), surviving_nodes=_names(survivors)
        )
    if manager := resource.external_role_manager:
        if survivors and not _can_fail_over(resource, manager, change):
            text = _("{manager} manages the resource on no other node that could become primary.")
            advice = _("Check {manager} and the resource on the other nodes.")
            return FailureEffect(Harm.OUTAGE, title, text.format(manager=manager), advice.format(manager=manager))
        text = _("{manager} is expected to promote another node. That is not checked.").format(manager=manager)
        return FailureEffect(Harm.DEGRADED, title, text, surviving_nodes=_names(survivors))
    if users := primary.mounts_and_holders:
        text = _("The resource is in use by {users}, and no other node takes over by itself.").format(
            users=summarize_names(users)
        )
    else:
        text = _("A program may be using the device, and no other node takes over by itself.")
    if resource.has_differences:
        return FailureEffect(Harm.OUTAGE, title, text)
    advice = _("Switch over to another node first.")
    return FailureEffect(Harm.OUTAGE, title, text, advice, avoided_by_switchover=bool(survivors))
