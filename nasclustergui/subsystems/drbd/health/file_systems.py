"""Findings about the file systems that are mounted from a resource."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.drbd.health.finding import ResourceFinding
from nasclustergui.subsystems.drbd.model import Replica, Resource
from nasclustergui.subsystems.drbd.status import ResourceStatus


def file_system_findings(resource: Resource) -> Iterator[ResourceFinding]:
    for replica in resource.up_replicas:
        if finding := errors_finding(resource, replica) or _read_only_finding(resource, replica):
            yield finding


def errors_finding(resource: Resource, replica: Replica) -> ResourceFinding | None:
    damaged = [volume for volume in replica.volumes if volume.file_system_errors]
    if not damaged:
        return None
    title = _("The file system of DRBD resource {resource} has errors on {node}")
    text = _("ext4 has recorded errors on {devices}, and may refuse writes. The peer's copy has them too.")
    return ResourceFinding(
        ResourceStatus.FILE_SYSTEM_ERRORS,
        Severity.WARN,
        title.format(resource=resource.name, node=replica.node),
        text=text.format(devices=summarize_names(volume.device for volume in damaged)),
        advice=_("Look for the cause in the kernel log. Then unmount it and run “e2fsck -f {device}” there.").format(
            device=damaged[0].device
        ),
        nodes=(replica.node,),
    )


def _read_only_finding(resource: Resource, replica: Replica) -> ResourceFinding | None:
    mounts = filter(None, (volume.main_mount for volume in replica.volumes))
    paths = [mount.path for mount in mounts if mount.is_read_only and not mount.is_read_only_in_fstab]
    if not paths:
        return None
    title = _("DRBD resource {resource} is mounted read-only on {node}")
    return ResourceFinding(
        ResourceStatus.READ_ONLY,
        Severity.WARN,
        title.format(resource=resource.name, node=replica.node),
        text=_("Nothing can be written to {paths}.").format(paths=summarize_names(paths)),
        advice=_("Remount it read-write. If this is intended, list it in /etc/fstab with the options ro,noauto."),
        nodes=(replica.node,),
    )
