"""The state of the shares once clustered SMB has been set up, for the steps that follow in the same plan."""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.subsystems.share.model.ctdb import Ctdb, CtdbMember
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.volumes import MountOrigin, PoolVolume, VolumeMount
from nasclustergui.subsystems.share.mounts import mount_point
from nasclustergui.subsystems.share.setup.config import lock_directory
from nasclustergui.subsystems.share.setup.model import SmbNodeFacts


def state_after_setup(nodes: Sequence[SmbNodeFacts], volume: str) -> ShareState:
    """Predict a new CTDB cluster of these nodes, without shares, whose cluster lock is on the volume."""
    leader = nodes[0].name
    members = tuple(CtdbMember(number, node.private_address, node.name) for number, node in enumerate(nodes))
    share_nodes = (
        replace(
            node.share_node,
            is_clustered=True,
            ctdb_leader=leader,
            global_parameters={**node.samba.global_parameters, "registry shares": "yes"},
            mounts=(VolumeMount(volume, mount_point(volume), origin=MountOrigin.SERVICE),),
            volumes=(PoolVolume(volume),),
        )
        for node in nodes
    )
    return ShareState(tuple(share_nodes), Ctdb(members, leader=leader, cluster_lock=f"{lock_directory(volume)}/lock"))
