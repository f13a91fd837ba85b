"""The hidden exports that NFS round trips use."""

from collections.abc import Collection
from dataclasses import replace

from nasclustergui.subsystems.share.model.nfs import NfsConfig, NfsExport, Squash
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.reserved import PROBE_DIRECTORY, probe_share_name
from nasclustergui.subsystems.share.samba.round_trip_steps import probe_account_id


def with_probe_exports(state: ShareState, config: NfsConfig, volumes: Collection[str]) -> NfsConfig:
    """Return the configuration with hidden exports for exactly these volumes. Only the floating addresses may mount."""
    account_id = probe_account_id(state.nodes)
    revision = config.revision
    exports = []
    for volume in sorted(set(volumes) - config.exports_by_failover_volume.keys()):
        export = NfsExport(
            name=probe_share_name(volume),
            volume=volume,
            directory=PROBE_DIRECTORY,
            read_write=tuple(sorted(address.address for address in state.public_addresses)),
            squash=Squash.ALL,
            anonymous_uid=account_id,
            anonymous_gid=account_id,
            versions=(3,),
        )
        export_id = next((known.id for known in config.probe_exports if known.volume == volume), 0)
        if not export_id:
            revision += 1
            export_id = revision
        exports.append(replace(export, id=export_id))
    if tuple(exports) == config.probe_exports:
        return config
    return replace(config, probe_exports=tuple(exports), revision=max(revision, config.revision + 1))
