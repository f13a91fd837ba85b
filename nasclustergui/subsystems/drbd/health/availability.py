"""Findings about missing nodes, and about whether a resource can serve its data."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.subsystems.drbd.health.finding import ResourceFinding, affected_volumes_text, resource_action
from nasclustergui.subsystems.drbd.model import (
    CLUSTER_FILE_SYSTEMS,
    DiskState,
    Presence,
    Replica,
    Resource,
    ResourceRole,
    StartObstacle,
)
from nasclustergui.subsystems.drbd.quorum.effects import quorum_advice
from nasclustergui.subsystems.drbd.quorum.forecast import QuorumForecast
from nasclustergui.subsystems.drbd.status import ResourceStatus


def availability_findings(resource: Resource) -> Iterator[ResourceFinding]:
    if down := tuple(replica.node for replica in resource.replicas if replica.presence is Presence.DOWN):
        yield _down_finding(resource, down)
    for replica in resource.replicas:
        if not replica.is_state_known:
            yield _unread_node_finding(resource, replica)
        elif replica.is_up:
            yield from _blocked_io_findings(resource, replica)
    if resource.up_replicas and not resource.has_valid_data:
        yield _no_valid_data_finding(resource)
    yield from _unsafe_mount_findings(resource)


def _down_finding(resource: Resource, nodes: tuple[str, ...]) -> ResourceFinding:
    finding = ResourceFinding(
        ResourceStatus.DEGRADED if resource.up_replicas else ResourceStatus.DOWN,
        Severity.WARN,
        _("DRBD resource {resource} is down on {nodes}").format(resource=resource.name, nodes=summarize_names(nodes)),
        text=_("Changes are not mirrored there.")
        if resource.up_replicas
        else _("The resource's data is not accessible."),
        nodes=nodes,
        is_caused_by_node_outage=True,
    )
    if resource.external_managers:
        return finding._replace(
            advice=_("Start the resource with {manager}.").format(manager=resource.external_managers[0])
        )
    finding = finding._replace(action=resource_action("up", _("Bring up…"), resource))
    for replica in map(resource.replica, nodes):
        if replica.start_obstacle:
            cause, advice = _explain_obstacle(replica)
            return finding._replace(text=join_sentences(finding.text, cause), advice=advice)
    return finding._replace(advice=_("Bring the resource up."))


def _explain_obstacle(replica: Replica) -> tuple[str, str]:
    """Return why the resource cannot be brought up on the node, and what to do."""
    if replica.start_obstacle is StartObstacle.NO_MODULE:
        cause = _("The running kernel of {node} has no DRBD module.").format(node=replica.node)
        return cause, _("Install or build the module, then bring the resource up.")
    address = replica.host_config.address if replica.host_config else ""
    cause = _("{node} does not have its replication address {address}.").format(node=replica.node, address=address)
    return cause, _("Add the address to the node's network configuration, then bring the resource up.")


def _unread_node_finding(resource: Resource, missing: Replica) -> ResourceFinding:
    names = {"resource": resource.name, "node": missing.node}
    finding = ResourceFinding(
        ResourceStatus.UNKNOWN,
        Severity.CRITICAL,
        _("The state of DRBD resource {resource} on {node} is unknown").format(**names),
        advice=_("Bring {node} back online.").format(**names),
        nodes=(missing.node,),
        is_caused_by_node_outage=True,
    )
    if missing.presence is Presence.NOT_IN_PROFILE:
        finding = finding._replace(advice=_("Add {node} to the DRBD nodes in the cluster settings.").format(**names))
    if any(replica.peer(missing.node).is_connected for replica in resource.replicas):
        text = _("The node is connected to its DRBD peer, but the application cannot read its state.")
        return finding._replace(severity=Severity.WARN, text=text)
    if any(replica.last_handshake(missing.node).split_brain for replica in resource.replicas):
        return finding._replace(
            status=ResourceStatus.SPLIT_BRAIN,
            title=_("DRBD resource {resource} is in split-brain").format(**names),
            text=_("The kernel log reports a split-brain. To resolve it, the application needs access to both nodes."),
            is_caused_by_node_outage=False,
        )
    if resource.primaries:
        return finding._replace(
            status=ResourceStatus.DEGRADED,
            severity=Severity.WARN,
            title=_("DRBD resource {resource} has lost its connection to {node}").format(**names),
            text=_("Changes are not mirrored there."),
        )
    if not resource.replicas_with_newest_data:
        return finding
    finding = finding._replace(
        status=ResourceStatus.NO_PRIMARY,
        title=_("DRBD resource {resource} has no reachable primary").format(**names),
        text=_("{node} may be powered off, or it may be cut off from the network and still writing.").format(**names),
    )
    if manager := resource.external_role_manager:
        return finding._replace(advice=_("Check why {manager} has not promoted another node.").format(manager=manager))
    survivor = resource.replicas_with_newest_data[0].node
    advice = _("Make sure that {node} is off before you promote {survivor}, or you risk a split-brain.")
    action = resource_action("promote", _("Promote…"), resource, survivor)
    return finding._replace(advice=advice.format(survivor=survivor, **names), action=action)


def forced_io_failures_finding(resource: Resource, replica: Replica) -> ResourceFinding:
    return ResourceFinding(
        ResourceStatus.IO_FAILING,
        Severity.CRITICAL,
        _("All I/O of DRBD resource {resource} fails on {node}").format(resource=resource.name, node=replica.node),
        text=_("The node was demoted by force while the device was open (force-io-failures)."),
        advice=_("Stop the programs that use the device there, and unmount its file systems."),
        nodes=(replica.node,),
    )


def _blocked_io_findings(resource: Resource, replica: Replica) -> Iterator[ResourceFinding]:
    names = {"resource": resource.name, "node": replica.node}
    forecast = QuorumForecast(resource)
    if replica.forces_io_failures:
        yield forced_io_failures_finding(resource, replica)
    if not replica.has_quorum:
        works_elsewhere = not replica.is_primary and any(other.has_quorum for other in resource.up_replicas)
        yield ResourceFinding(
            ResourceStatus.NO_QUORUM,
            Severity.WARN if works_elsewhere else Severity.CRITICAL,
            _("DRBD resource {resource} has no quorum on {node}").format(**names),
            text=join_sentences(_("This node cannot write to the resource."), forecast.shortfall(replica)),
            advice=quorum_advice(),
            nodes=(replica.node,),
        )
    elif replica.io_suspended_reason:
        yield ResourceFinding(
            ResourceStatus.SUSPENDED,
            Severity.CRITICAL,
            _("I/O of DRBD resource {resource} is suspended on {node}").format(**names),
            text=_("Programs that use the resource hang. DRBD gives this reason: {reason}.").format(
                reason=replica.io_suspended_reason
            ),
            advice=_("Remove the cause. Run “drbdadm resume-io” only if no other node is writing."),
            nodes=(replica.node,),
        )
    elif replica.is_primary and resource.has_valid_data and not forecast.has_data_access(replica):
        yield ResourceFinding(
            ResourceStatus.NO_VALID_DATA,
            Severity.CRITICAL,
            _("The primary {node} of DRBD resource {resource} reaches no up-to-date copy").format(**names),
            text=_("The resource's data is not accessible."),
            advice=_("Restore the connections to the other nodes."),
            nodes=(replica.node,),
        )
    elif replica.has_mixed_roles and not resource.never_synced_volumes:  # A new volume is secondary until its sync.
        yield ResourceFinding(
            ResourceStatus.MIXED_ROLES,
            Severity.WARN,
            _("Only some volumes of DRBD resource {resource} are primary on {node}").format(**names),
            text=_("The other volumes cannot be used there."),
            advice=_("Run “drbdadm primary {resource}” there, or demote the node.").format(resource=resource.drbd_name),
            nodes=(replica.node,),
        )


def _no_valid_data_finding(resource: Resource) -> ResourceFinding:
    disks = {
        volume.disk_state
        for replica in resource.replicas
        for volume in replica.volumes
        if not volume.is_diskless_client
    }
    if disks == {DiskState.INCONSISTENT} and resource.up_replicas == resource.replicas and not resource.primaries:
        return ResourceFinding(
            ResourceStatus.NEVER_SYNCED,
            Severity.WARN,
            _("DRBD resource {resource} is waiting for its first sync").format(resource=resource.name),
            text=_("All disks are Inconsistent, so it cannot be used yet."),
            advice=_("Force the promotion of the node whose data you want to keep."),
        )
    numbers = resource.volumes_without_valid_data
    is_partial = DiskState.UP_TO_DATE in disks
    if is_partial and numbers == resource.never_synced_volumes:
        return _new_volumes_finding(resource)
    advice = _("Bring back the node or disk with the latest data. A new resource needs metadata and a first sync.")
    if disks == {DiskState.OUTDATED} and resource.up_replicas == resource.replicas:
        advice = _("Force the promotion of the node whose data you want to keep.")
    return ResourceFinding(
        ResourceStatus.NO_VALID_DATA,
        Severity.CRITICAL,
        _("DRBD resource {resource} has no up-to-date copy").format(resource=resource.name),
        text=affected_volumes_text(numbers) if is_partial else _("The resource's data is not accessible."),
        advice=advice,
    )


def _new_volumes_finding(resource: Resource) -> ResourceFinding:
    numbers = resource.never_synced_volumes
    title = ngettext(
        "Volume {volumes} of DRBD resource {resource} is waiting for its first sync",
        "Volumes {volumes} of DRBD resource {resource} are waiting for their first sync",
        len(numbers),
    )
    return ResourceFinding(
        ResourceStatus.NEVER_SYNCED,
        Severity.WARN,
        title.format(volumes=", ".join(map(str, numbers)), resource=resource.name),
        text=_("The disks are Inconsistent on all nodes. The other volumes are not affected."),
        advice=_("Start the first sync from the primary."),
        action=resource_action("first-sync", _("Start first sync…"), resource),
    )


def _unsafe_mount_findings(resource: Resource) -> Iterator[ResourceFinding]:
    mounted = [
        volume.number
        for replica in resource.replicas
        if any(peer.role is ResourceRole.PRIMARY for peer in replica.peers)
        for volume in replica.volumes
        if any(mount.file_system not in CLUSTER_FILE_SYSTEMS for mount in volume.mounts)
    ]
    if len(mounted) > len(set(mounted)):
        yield ResourceFinding(
            ResourceStatus.UNSAFE_MOUNT,
            Severity.CRITICAL,
            _("DRBD resource {resource} is mounted on two nodes").format(resource=resource.name),
            text=_("The file system is not a cluster file system, so mounting it on two nodes corrupts it."),
            advice=_("Unmount it on both nodes now, then check the file system."),
        )
