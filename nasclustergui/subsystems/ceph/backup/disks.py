"""Compare the machines' disks with the OSDs in a backup. No I/O."""

from collections.abc import Collection, Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.ceph.backup.model import SavedOsd
from nasclustergui.subsystems.ceph.rebuild.model import OsdDisk, OsdDiskKind, usable_disk
from nasclustergui.subsystems.ceph.rebuild.plans import foreign_disks_error


def locate_osds(
    node: str, osds: Sequence[SavedOsd], *, former: Sequence[OsdDisk], present: Sequence[OsdDisk]
) -> dict[SavedOsd, OsdDisk]:
    """Return the disks of the node's OSDs. Raises InvalidInput for an OSD disk that the node did not have."""
    known = {disk.osd_uuid for disk in former}
    for disk in present:
        if disk.osd_uuid in known:
            continue
        if disk.kind is OsdDiskKind.FOREIGN:
            raise foreign_disks_error(node, [disk.path])
        text = _("{disk} holds an OSD of this cluster that the backup does not list for {node}.")
        hint = _("Put the disk back into its own machine. If the OSD was added later, use a newer backup.")
        raise InvalidInput(text.format(disk=disk.path, node=node), hint=hint)
    # The disk of an OSD that was down and out may be broken.
    return {osd: found for osd in osds if not osd.was_out_of_service and (found := usable_disk(present, osd.uuid))}


def find_missing_osds(osds: Sequence[SavedOsd], found: Collection[SavedOsd]) -> list[str]:
    """Return their names. Raises InvalidInput if they could have accepted writes of which no other OSD knows."""
    missing = [osd for osd in osds if osd.is_in and osd.host and osd not in found]
    names = [osd.name for osd in missing]
    hosts = {osd.host for osd in missing}
    if len(hosts) > 1 or (hosts and len({osd.host for osd in found} - hosts) < 2):
        text = _("These OSDs were not found, so the others may be outdated: {names}.")
        hint = _("Attach their disks. To go on without Ceph, remove it from the cluster settings.")
        raise InvalidInput(text.format(names=summarize_names(names)), hint=hint)
    return names
