"""GlusterFS in the answer of `status`, and volumes and peers for JSON."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from nasclustergui.console.table import show_table
from nasclustergui.console.terminal import say
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.core.units import DASH, clock, size
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, Volume, VolumeStatus


def data(state: GlusterState | None) -> dict[str, Any]:
    """Peers and volumes, null where they could not be read."""
    return {
        "peers": None if state is None else [_peer(peer) for peer in state.peers],
        "volumes": None if state is None else [volume_data(volume) for volume in state.volumes],
    }


def show(state: GlusterState | None, error: NasError | None) -> None:
    say()
    if state is None:
        say(_("Volumes: not known. {error}").format(error=error or ""))
        return
    show_volumes(state.volumes)
    say_missing(state.volumes)
    if state.status_error and state.status_at:
        say(_("Bricks as of {time}: {error}").format(time=clock(state.status_at), error=state.status_error))
    elif state.status_error:
        say(f"{_('Brick states were never read.')} {state.status_error}")


def show_volumes(volumes: Sequence[Volume]) -> None:
    header = (_("Volume"), _("Type"), _("State"), _("Bricks online"), _("To heal"), _("Size"), _("Free"))
    words = {VolumeStatus.CREATED: _("Created"), VolumeStatus.STARTED: _("Started"), VolumeStatus.STOPPED: _("Stopped")}
    lines = (
        (
            volume.name,
            volume_type(volume),
            words[volume.status],
            bricks_cell(volume),
            DASH if volume.heal_pending is None else str(volume.heal_pending),
            size_cell(volume.usable, volume.known("size")),
            size_cell(volume.available, volume.known("free")),
        )
        for volume in volumes
    )
    show_table([header, *lines])


def _peer(peer: Peer) -> dict[str, Any]:
    return {
        "node": peer.node or None,
        "hostnames": list(peer.hostnames),
        "uuid": peer.uuid,
        "connected": peer.connected,
        "state": peer.state.value,
    }


def volume_data(volume: Volume) -> dict[str, Any]:
    """A volume for JSON; sizes in bytes, null where not known."""
    return {
        "name": volume.name,
        "type": volume_type(volume),
        "status": volume.status.value,
        "bricks": [{"node": b.node or b.host, "path": b.path, "online": b.online} for b in volume.bricks],
        "heal_pending": volume.heal_pending,
        "replica": volume.replica,
        "arbiter": volume.arbiter,
        "thin_arbiter": volume.thin_arbiter or None,
        "disperse": volume.disperse,
        "redundancy": volume.redundancy,
        "size": volume.usable,
        "available": volume.available,
        "known_size": volume.known("size"),  # of the sets that told theirs
        "known_available": volume.known("free"),
        "missing": [brick.name for brick in volume.untold],
    }


def volume_type(volume: Volume) -> str:
    """ "replicate", "distributed-replicate" and so on, as gluster says it but in lower case."""
    many = len(volume.sets) > 1 and volume.set_size > 1
    return f"distributed-{volume.type.value}" if many else volume.type.value


def bricks_cell(volume: Volume) -> str:
    """ "2/3", "1/3, 2 not known"."""
    online = sum(brick.online is True for brick in volume.bricks)
    unknown = sum(brick.online is None for brick in volume.bricks)
    known = f"{online}/{len(volume.bricks)}"
    return _("{known}, {n} not known").format(known=known, n=unknown) if unknown else known


def size_cell(whole: int | None, known: int | None) -> str:
    """The size; "≥ 1 GiB" where a part of it is not known."""
    return size(whole) if whole is not None or known is None else f"≥ {size(known)}"


def say_missing(volumes: Sequence[Volume]) -> None:
    """A line for each volume with bricks that nobody spoke for."""
    for volume in volumes:
        if volume.untold:
            names = ", ".join(printable(brick.name) for brick in volume.untold)
            say(_("{volume}: not all is known of {bricks}.").format(volume=volume.name, bricks=names))
