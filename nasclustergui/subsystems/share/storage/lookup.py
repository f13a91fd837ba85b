"""Find the storage of a share or of a volume's name."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.share_volume import FailoverShareVolume, GlusterShareVolume, ShareVolume
from nasclustergui.subsystems.share.model.nfs import NfsExport
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.storage.failover import FailoverStorage
from nasclustergui.subsystems.share.storage.gluster import GlusterStorage
from nasclustergui.subsystems.share.storage.interface import ShareStorage


def storage_for(state: ShareState, volume: ShareVolume) -> ShareStorage:
    return (FailoverStorage if isinstance(volume, FailoverShareVolume) else GlusterStorage)(state, volume)


def storage_of(state: ShareState, share: SmbShare | NfsExport) -> ShareStorage:
    return storage_for(state, share.share_volume)


def storage_named(state: ShareState, volume: str) -> ShareStorage:
    """Raises InvalidInput if volumes of both kinds have the name."""
    if volume in state.failover_volumes and volume in state.volumes:
        text = _("A GlusterFS volume and a failover volume are both named {volume}").format(volume=volume)
        raise InvalidInput(f"{text}.", field="volume")
    return storage_for(state, state.share_volume(volume))


def shareable_volumes(state: ShareState) -> list[str]:
    """Return the volumes on which a share can be created. GlusterFS is the default, so its volumes come first."""
    started = (name for name, volume in state.volumes.items() if volume.is_started)
    return list(dict.fromkeys((*started, *state.failover_volumes)))


def volumes_with_open_snapshots(state: ShareState) -> tuple[str, ...]:
    volumes = (*map(GlusterShareVolume, state.volumes), *map(FailoverShareVolume, state.failover_volumes))
    return tuple(volume.name for volume in volumes if storage_for(state, volume).has_open_snapshots())
