"""The postconditions of snapshot plans: their checks with a description."""

from collections.abc import Iterable

from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.snapshots.checks import (
    SnapshotDevicesGone,
    SnapshotIs,
    SnapshotSettingIs,
    SnapshotsGone,
)
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot
from nasclustergui.subsystems.gluster.thin_pools.read import possibly_thin_bricks


def snapshot_exists(name: str) -> Postcondition:
    return SnapshotIs(name).as_postcondition(_("Snapshot {snapshot} exists").format(snapshot=name))


def snapshot_is_active(name: str, *, active: bool) -> Postcondition:
    text = (
        _("Snapshot {snapshot} is active and its bricks are running")
        if active
        else _("Snapshot {snapshot} is not active")
    )
    return SnapshotIs(name, active).as_postcondition(text.format(snapshot=name))


def snapshot_is_gone(name: str) -> Postcondition:
    description = _("Snapshot {snapshot} is no longer listed").format(snapshot=name)
    return SnapshotsGone((name,)).as_postcondition(description)


def snapshots_are_gone(volume: str, names: list[str]) -> Postcondition:
    description = _("The snapshots of {volume} are no longer listed").format(volume=volume)
    return SnapshotsGone(tuple(names)).as_postcondition(description)


def snapshot_devices_are_gone(volume: Volume | None, snapshots: Iterable[Snapshot]) -> list[Postcondition]:
    """Return the postcondition, or none for a volume that is not on LVM."""
    nodes = {brick.node for brick in possibly_thin_bricks([volume] if volume else []) if brick.node}
    if not nodes:
        return []
    check = SnapshotDevicesGone(tuple(sorted(nodes)), tuple(snapshot.storage_id for snapshot in snapshots))
    return [check.as_postcondition(_("The logical volumes are removed from the nodes that are online"), timeout=5.0)]


def snapshot_setting_is(volume: str, option: str, value: str) -> Postcondition:
    """Return the postcondition for a snapshot option. `volume` is "" for a pool-wide setting."""
    description = _("{option} is {value}").format(option=option, value=value)
    return SnapshotSettingIs(volume, option, value).as_postcondition(description)
