"""The GlusterFS section of the `status` command, as text and JSON."""

from collections.abc import Sequence
from typing import Any

from nasclustergui.console.object_health import UNASSESSED, ObjectHealth
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_line
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import volume_path
from nasclustergui.core.text import printable
from nasclustergui.core.units import DASH, format_size, short_time
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, Volume, VolumeStatus


def status_json(state: GlusterState | None) -> dict[str, Any]:
    """Return the peers and volumes for JSON, or null where they could not be read."""
    return {
        "peers": None if state is None else [_peer_data(peer) for peer in state.peers],
        "volumes": None if state is None else [volume_json(volume) for volume in state.volumes],
    }


def print_status_tables(state: GlusterState | None, error: NasError | None, health: ObjectHealth) -> None:
    print_line()
    if state is None:
        print_line(_("Volumes: unknown. {error}").format(error=error or ""))
        return
    print_volume_table(state.volumes, health)
    print_unreported_bricks(state.volumes)
    if state.status_error and state.status_read_at:
        print_line(
            _("Bricks as of {time}: {error}").format(time=short_time(state.status_read_at), error=state.status_error)
        )
    elif state.status_error:
        print_line(f"{_('The brick status has not been read yet.')} {state.status_error}")


def print_volume_table(volumes: Sequence[Volume], health: ObjectHealth = UNASSESSED) -> None:
    header = (_("Volume"), _("Type"), _("Status"), _("Bricks online"), _("Pending heal"), _("Size"), _("Free"))
    status_labels = {
        VolumeStatus.CREATED: _("Created"),
        VolumeStatus.STARTED: _("Started"),
        VolumeStatus.STOPPED: _("Stopped"),
    }
    lines = (
        (
            volume.name,
            volume_type(volume),
            status_labels[volume.status],
            bricks_cell(volume),
            DASH if volume.heal_pending is None else str(volume.heal_pending),
            size_cell(volume.usable_bytes, volume.total_of_known_sets("size")),
            size_cell(volume.available_bytes, volume.total_of_known_sets("free")),
        )
        for volume in volumes
    )
    print_table(health.add_to_table([header, *lines], volume_paths(volumes)))


def volume_paths(volumes: Sequence[Volume]) -> list[str]:
    return [volume_path(volume.name) for volume in volumes]


def _peer_data(peer: Peer) -> dict[str, Any]:
    return {
        "node": peer.node or None,
        "hostnames": list(peer.hostnames),
        "uuid": peer.uuid,
        "connected": peer.connected,
        "state": peer.state.value,
    }


def volume_json(volume: Volume) -> dict[str, Any]:
    """Return a volume for JSON. Sizes are in bytes, and unknown values are null."""
    return {
        "name": volume.name,
        "type": volume_type(volume),
        "status": volume.status.value,
        "bricks": [{"node": brick.node_or_host, "path": brick.path, "online": brick.online} for brick in volume.bricks],
        "heal_pending": volume.heal_pending,
        "suspect_bricks": [brick.name for brick in volume.suspect_bricks],
        "replica": volume.replica,
        "arbiter": volume.arbiter,
        "thin_arbiter": volume.thin_arbiter or None,
        "disperse": volume.disperse,
        "redundancy": volume.redundancy,
        "size": volume.usable_bytes,
        "available": volume.available_bytes,
        "known_size": volume.total_of_known_sets("size"),  # of the sets whose size is known
        "known_available": volume.total_of_known_sets("free"),
        "missing": [brick.name for brick in volume.unreported_bricks],
    }


def volume_type(volume: Volume) -> str:
    """Return the GlusterFS type name in lower case, such as "replicate" or "distributed-replicate"."""
    distributed = len(volume.brick_sets) > 1 and volume.set_size > 1
    return f"distributed-{volume.type.value}" if distributed else volume.type.value


def bricks_cell(volume: Volume) -> str:
    """Format the online brick count, such as "2/3" or "1/3, 2 unknown"."""
    online = sum(brick.online is True for brick in volume.bricks)
    unknown = sum(brick.online is None for brick in volume.bricks)
    known = f"{online}/{len(volume.bricks)}"
    if volume.suspect_bricks:
        known = _("{known}, {n} suspect").format(known=known, n=len(volume.suspect_bricks))
    return _("{known}, {n} unknown").format(known=known, n=unknown) if unknown else known


def size_cell(total: int | None, known: int | None) -> str:
    """Format a size, as "≥ 1 GiB" if part of it is unknown."""
    return format_size(total) if total is not None or known is None else f"≥ {format_size(known)}"


def print_unreported_bricks(volumes: Sequence[Volume]) -> None:
    """Print a line for each volume that has bricks with unknown status or size."""
    for volume in volumes:
        if volume.unreported_bricks:
            names = ", ".join(printable(brick.name) for brick in volume.unreported_bricks)
            print_line(
                _("{volume}: the status or size of {bricks} is unknown.").format(volume=volume.name, bricks=names)
            )
