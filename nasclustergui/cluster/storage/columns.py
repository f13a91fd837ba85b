"""The tables and figures of the Storage page and of `storage show`."""

from typing import Any, NamedTuple

from nasclustergui.cluster.disks.inventory import ClusterDisk, disk_columns
from nasclustergui.cluster.storage.model import SpaceBreakdown, StorageDisk, StorageVolume, VolumeKind
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.gluster.space import NEARLY_FULL_FRACTION
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState


class SpacePart(NamedTuple):
    """`key` is its name in `SpaceBreakdown`."""

    key: str
    label: str
    size: int
    explanation: str


def space_summary(space: SpaceBreakdown) -> str:
    if space.usable is None:
        return _("sizes unavailable")
    if space.raw is None:
        return _("{usable} usable").format(usable=format_size(space.usable))
    return _("{usable} usable of {raw} on the disks").format(
        usable=format_size(space.usable), raw=format_size(space.raw)
    )


def space_parts(space: SpaceBreakdown) -> list[SpacePart]:
    """Return the parts that are known and not empty, the usable ones first."""
    if space.kind is VolumeKind.FAILOVER:
        reserve = _("No disk may become full. Disks that are larger than the other nodes' may stay partly empty.")
    else:
        reserve = _("Kept for snapshots and for the file systems themselves.")
    texts = {
        "used": (_("Used"), _("Files, recycle bins and the volumes' own records.")),
        "free": (_("Free"), _("What people can still save.")),
        "unassigned": (_("Not yet in a volume"), _("Add space… gives it to a volume, without a new disk.")),
        "other": (_("Other data"), _("What else Ceph stores on these disks.")),
        "reserve": (pgettext("space", "Reserve"), reserve),
        "redundancy": (_("Redundancy"), _("The further copies, or the parity, with which files survive a failure.")),
    }
    sizes: dict[str, int | None] = {key: getattr(space, key) for key in texts}
    return [SpacePart(key, texts[key][0], size, texts[key][1]) for key, size in sizes.items() if size]


def volume_columns() -> list[Column[StorageVolume]]:
    return [
        Column(_("Volume"), lambda volume: volume.name, ColumnKind.NAME, width=170, icon="database"),
        Column(_("Status"), lambda volume: volume.status, ColumnKind.STATE, width=170),
        Column(_("Used"), lambda volume: _meter(_used_fraction(volume)), ColumnKind.METER, width=130),
        Column(_("Size"), lambda volume: volume.size, ColumnKind.SIZE),
        Column(_("Type"), lambda volume: (volume.kind.label, volume.layout), width=280, hide_below_width=900),
        Column(_("Shares"), lambda volume: ", ".join(volume.shares) or None, width=STRETCH),
    ]


def storage_disk_columns() -> list[Column[StorageDisk]]:
    name, status, used_by, *hardware = disk_columns()
    return [
        _of_disk(name),
        _of_disk(status)._replace(value=lambda item: item.status),
        _of_disk(used_by)._replace(value=lambda item: ", ".join(item.volumes) or used_by.value(item.disk)),
        Column(_("Used"), lambda item: _meter(item.used_fraction), ColumnKind.METER, width=110),
        *map(_of_disk, hardware),
    ]


def _of_disk(column: Column[ClusterDisk]) -> Column[StorageDisk]:
    functions: dict[str, Any] = {
        field: lambda item, function=function: function(item.disk)
        for field, function in column._asdict().items()
        if callable(function)
    }
    return Column(**column._asdict() | functions)


def _used_fraction(volume: StorageVolume) -> float | None:
    return volume.used / volume.size if volume.used is not None and volume.size else None


def _meter(fraction: float | None) -> tuple[float, str] | None:
    if fraction is None:
        return None
    return fraction, DisplayState.WARNING if fraction >= NEARLY_FULL_FRACTION else "accent"
