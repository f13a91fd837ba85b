"""The rows and columns of the resource table, for the window and the command line."""

from collections.abc import Iterable
from typing import NamedTuple

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.units import format_byte_rate, format_duration, format_percent
from nasclustergui.subsystems.drbd.health import main_finding
from nasclustergui.subsystems.drbd.model import (
    Peer,
    PeerVolume,
    Replica,
    Replication,
    Resource,
    Volume,
    slowest_progress,
)
from nasclustergui.subsystems.drbd.status import replica_badge
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, CellKind
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState


class ResourceRow(NamedTuple):
    """A resource, one of its nodes, or one volume on that node. `is_stale` marks data of an earlier reading."""

    resource: Resource
    replica: Replica | None = None
    volume: Volume | None = None
    is_stale: bool = False

    def key(self) -> str:
        """Return "RESOURCE", "RESOURCE/NODE" or "RESOURCE/NODE/VOLUME"."""
        node = [self.replica.node] if self.replica else []
        volume = [str(self.volume.number)] if self.volume else []
        return "/".join([self.resource.name, *node, *volume])

    def children(self) -> list[ResourceRow]:
        if self.replica is None:
            return [self._replace(replica=replica) for replica in self.resource.replicas]
        return [self._replace(volume=volume) for volume in self.volumes] if len(self.volumes) > 1 else []

    @property
    def replicas(self) -> tuple[Replica, ...]:
        return (self.replica,) if self.replica else self.resource.replicas

    @property
    def volumes(self) -> list[Volume]:
        return [self.volume] if self.volume else [volume for replica in self.replicas for volume in replica.volumes]

    @property
    def peers(self) -> list[Peer]:
        return [peer for replica in self.replicas for peer in replica.peers]

    def volumes_of(self, peer: Peer) -> list[PeerVolume]:
        return [volume for volume in peer.volumes if self.volume is None or volume.number == self.volume.number]


def resource_columns() -> list[Column[ResourceRow]]:
    return [
        Column(_("Resource"), _name, ColumnKind.NAME, width=170, icon=_icon, bold=lambda row: row.replica is None),
        Column(_("Status"), _status, ColumnKind.STATE, width=150),
        Column(_("Role"), _role, width=100),
        Column(pgettext("DRBD state", "Disk"), _disk, width=100),
        Column(_("Connection"), _connection, width=110),
        Column(_("Used by"), _usage, ColumnKind.ELIDED, width=130),
        Column(_("Size"), _size, ColumnKind.SIZE, width=84, hide_below_width=1200),
        Column(_("Out of sync"), _out_of_sync, ColumnKind.SIZE, width=96),
        Column(_("Progress"), _progress, width=STRETCH),
    ]


def _join_distinct(texts: Iterable[str]) -> str | None:
    return ", ".join(dict.fromkeys(texts)) or None


def _name(row: ResourceRow) -> tuple[str, str]:
    if row.volume:
        return _("Volume {number}").format(number=row.volume.number), ""
    return (row.replica.node, "") if row.replica else (row.resource.name, ", ".join(row.resource.external_managers))


def _icon(row: ResourceRow) -> str:
    if row.volume:
        return "hard-drive"
    if row.replica:
        return "crown" if row.replica.is_primary else "server"
    return "copy"


def _status(row: ResourceRow) -> tuple[str, str] | Cell:
    if row.volume:
        return EMPTY_CELL
    if row.replica:
        state, label = replica_badge(row.resource, row.replica)
    else:
        finding = main_finding(row.resource)
        state = DisplayState(finding.severity.name.lower())
        label = finding.status.label
    is_fault = state in (DisplayState.WARNING, DisplayState.CRITICAL)
    return (DisplayState.STALE, _("Stale")) if row.is_stale and not is_fault else (state, label)


def _role(row: ResourceRow) -> str | None:
    if row.volume or row.replica is None:
        return ""
    return row.replica.role if row.replica.is_up else None


def _disk(row: ResourceRow) -> str | None:
    return _join_distinct(volume.disk_state for volume in row.volumes) if row.replica else ""


def _connection(row: ResourceRow) -> str | None:
    if row.replica is None:
        return ""
    states = {}
    for peer in row.peers:
        replications = (volume.replication for volume in row.volumes_of(peer))
        active = (state for state in replications if state not in (Replication.OFF, Replication.ESTABLISHED))
        states[peer.node] = _join_distinct(active) or peer.connection
    if len(set(states.values())) > 1:
        return ", ".join(f"{node}: {state}" for node, state in states.items())
    return _join_distinct(states.values())


def _usage(row: ResourceRow) -> str | None:
    mounts = [mount.path for volume in row.volumes for mount in volume.mounts]
    holders = [holder for volume in row.volumes for holder in volume.holders]
    return _join_distinct([*mounts, *holders])


def _size(row: ResourceRow) -> int | None:
    return (sum(volume.size for volume in row.volumes) if row.replica else row.resource.size) or None


def _out_of_sync(row: ResourceRow) -> int | None:
    return max((sum(volume.out_of_sync_bytes for volume in row.volumes_of(peer)) for peer in row.peers), default=None)


def _progress(row: ResourceRow) -> Cell:
    """Show a bar with the time left on the resource, and the speed on its nodes and volumes."""
    progress = slowest_progress(volume for peer in row.peers for volume in row.volumes_of(peer))
    if progress is None:
        return EMPTY_CELL
    text = format_percent(100 * progress.fraction)
    if row.replica:
        return Cell(f"{text} · {format_byte_rate(progress.bytes_per_second)}")
    if progress.seconds_left is not None:
        text += " · " + _("{time} left").format(time=format_duration(progress.seconds_left))
    return Cell(text, CellKind.PROGRESS, bar_fraction=progress.fraction)
