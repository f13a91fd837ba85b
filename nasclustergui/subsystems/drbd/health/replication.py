"""Findings about disks, resyncs and online verification."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.drbd.differences import differences_title, overwrite_text, repair_advice
from nasclustergui.subsystems.drbd.health.finding import ResourceFinding, affected_volumes_text, resource_action
from nasclustergui.subsystems.drbd.model import PeerVolume, Replica, Resource, VerificationOutcome
from nasclustergui.subsystems.drbd.status import ResourceStatus


def replication_findings(resource: Resource) -> Iterator[ResourceFinding]:
    for replica in resource.replicas:
        yield from _disk_findings(resource, replica)
    if resource.is_verifying:
        title = _("DRBD resource {resource} is being verified").format(resource=resource.name)
        text = _("The copies are compared block by block. The resource stays available.")
        yield ResourceFinding(ResourceStatus.VERIFYING, Severity.INFO, title, text)
    if resource.has_differences:
        yield _differences_finding(resource)
    elif any(item.outcome is VerificationOutcome.INTERRUPTED for item in resource.incomplete_verifications):
        yield ResourceFinding(
            ResourceStatus.VERIFY_INTERRUPTED,
            Severity.INFO,
            _("The last verification of DRBD resource {resource} was interrupted").format(resource=resource.name),
            text=_("Not all blocks were compared."),
            advice=_("Verify the resource again."),
            action=resource_action("verify", _("Verify…"), resource),
        )


def _differences_finding(resource: Resource) -> ResourceFinding:
    finding = ResourceFinding(
        ResourceStatus.OUT_OF_SYNC, Severity.WARN, differences_title(resource), advice=repair_advice(resource)
    )
    if not resource.differing_bytes:
        cause = _("A verification found differences, and they were not repaired before replication stopped.")
        return finding._replace(text=join_sentences(cause, overwrite_text(resource)))
    cause = _("{size} of data differ between the copies, although they are reported as UpToDate.")
    return finding._replace(
        text=join_sentences(cause.format(size=format_size(resource.differing_bytes)), overwrite_text(resource)),
        action=None if resource.is_verifying else resource_action("repair", _("Repair…"), resource),
    )


def _disk_findings(resource: Resource, replica: Replica) -> Iterator[ResourceFinding]:
    names = {"resource": resource.name, "node": replica.node}
    if lost := [volume.number for volume in replica.volumes if volume.has_lost_disk]:
        cause = _("The disk failed, was detached or has no metadata. This node depends on a peer for all data.")
        replace_disk = resource_action("replace-disk", _("Replace disk…"), resource, replica.node)
        yield ResourceFinding(
            ResourceStatus.DISKLESS,
            Severity.WARN,
            _("DRBD resource {resource} has no disk on {node}").format(**names),
            text=join_sentences(cause, affected_volumes_text(lost)) if len(lost) < len(replica.volumes) else cause,
            advice=_("Look for I/O errors in the kernel log. Then replace the disk, or attach it again."),
            action=replace_disk if resource.sync_source_for(replica) else None,
            nodes=(replica.node,),
        )
    elif any(replica.lacks_volumes_of(other) for other in resource.replicas):
        yield ResourceFinding(
            ResourceStatus.DEGRADED,
            Severity.WARN,
            _("A volume of DRBD resource {resource} is missing on {node}").format(**names),
            text=_("Changes are not mirrored there."),
            advice=_(
                "Add the volume to the configuration files of that node, create its metadata and run “drbdadm adjust”."
            ),
            nodes=(replica.node,),
        )
    elif resyncs := resource.resyncs_to(replica):
        yield _resync(resource, replica, resyncs)
    elif replica.has_connection and resource.has_valid_data and _is_stale(resource, replica):
        yield ResourceFinding(
            ResourceStatus.OUT_OF_SYNC,
            Severity.WARN,
            _("DRBD resource {resource} is not up to date on {node}").format(**names),
            text=_("The node is connected, but no resync is running."),
            advice=_("Disconnect this node and connect it again."),
            nodes=(replica.node,),
        )


def _is_stale(resource: Resource, replica: Replica) -> bool:
    if replica.is_diskless_client:
        return False
    return not replica.disks_report_up_to_date or any(map(replica.is_stale_according_to, resource.replicas))


def _resync(resource: Resource, target: Replica, resyncs: tuple[PeerVolume, ...]) -> ResourceFinding:
    names = {"resource": resource.name, "node": target.node}
    finding = ResourceFinding(
        ResourceStatus.SYNCING,
        Severity.BUSY,
        _("DRBD resource {resource} is resyncing to {node}").format(**names),
        text=_("The copy on {node} is unusable until the resync has finished.").format(**names),
        nodes=(target.node,),
    )
    if any(volume.is_paused_by_user for volume in resyncs):
        return finding._replace(
            status=ResourceStatus.SYNC_PAUSED,
            severity=Severity.WARN,
            title=_("The resync of DRBD resource {resource} to {node} is paused").format(**names),
            advice=_("Resume the resync."),
            action=resource_action("resume-sync", _("Resume resync…"), resource),
        )
    if any(volume.progress and volume.progress.is_stalled for volume in resyncs):
        return finding._replace(
            status=ResourceStatus.SYNC_STALLED,
            severity=Severity.WARN,
            title=_("The resync of DRBD resource {resource} to {node} has stalled").format(**names),
            advice=_("Disconnect this node and connect it again."),
        )
    if all(volume.replication.is_paused for volume in resyncs):  # It waits for another resync.
        finding = finding._replace(status=ResourceStatus.SYNC_PAUSED)
    return finding._replace(is_caused_by_node_outage=True)
