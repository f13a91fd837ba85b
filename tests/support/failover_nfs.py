"""The office whose failover volume has an NFS export."""

from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.share.model.nfs import NfsConfig, NfsExport, VolumeServer
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.config import render_config
from tests.recorded.states import having
from tests.support import cluster_scenes, failover_states, nfs
from tests.support.nfs import with_servers
from tests.support.shares import NODES, PROFILE

EXPORT = NfsExport("projects", "fast", "projects", read_write=("10.20.0.0/24",), id=3, volume_port=2050)
PREPARED_CONFIG = replace(nfs.CONFIG, has_volume_servers=True, revision=2)
CONFIG = replace(PREPARED_CONFIG, exports=(nfs.BUILDS, EXPORT), revision=3)
VOLUME_SERVER = VolumeServer("fast", responds=True, loaded_export_ids=(3,))


def with_config(state: ShareState, config: NfsConfig, **changes: Any) -> ShareState:
    return with_servers(state, *NODES, config=config, config_text=render_config(config), **changes)


def with_volume_server(**changes: Any) -> ShareState:
    state = with_config(UNPREPARED, CONFIG)
    return with_servers(state, "node2", volume_servers=(replace(VOLUME_SERVER, **changes),))


UNPREPARED = replace(failover_states.HEALTHY, nfs=nfs.SERVING.nfs)
PREPARED = with_config(UNPREPARED, PREPARED_CONFIG)
SERVING = with_volume_server()
LOCK_IN_CEPH = replace(
    UNPREPARED,
    ctdb=replace(UNPREPARED.ctdb, cluster_lock=f"!helper ceph client.volumes {FAILOVER_POOL} lock"),
    nfs=nfs.NOT_SET_UP.nfs,
)
# Each state by the title of its problem.
TROUBLES = {
    "NFS-Ganesha on node2 has not loaded these exports: /projects": with_volume_server(responds=False),
    "NFS-Ganesha on node2 was restarted after 1 crash": with_volume_server(restarts=1),
    "NFS export /projects is unavailable": with_volume_server(unavailable_export_ids=(3,)),
    "node3 is not ready to export failover volumes": with_servers(SERVING, "node3", can_serve_volumes=False),
}


def troubles() -> Iterator[tuple[str, ClusterState]]:
    cluster = replace(cluster_scenes.healthy(), profile=PROFILE)
    return ((title, having(cluster, share=state)) for title, state in TROUBLES.items())
