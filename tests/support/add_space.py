"""Volumes of both kinds with blank disks beside them."""

from collections.abc import Mapping
from dataclasses import replace

from nasclustergui.cluster.storage.add_space.failover import GrowingFailoverVolume
from nasclustergui.cluster.storage.add_space.gluster import GrowingGlusterVolume
from nasclustergui.cluster.storage.add_space.model import SpaceFacts
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.profile import CephProfile
from nasclustergui.machines.block_devices.model import DiskFinding, DiskFindingKind, DiskSurvey, SurveyedDevice
from nasclustergui.subsystems.ceph.model import CephState, Osd, Pool, RbdImage
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.share.holders.facts import OsdDisk, PoolFacts
from nasclustergui.subsystems.share.model.state import ShareState
from tests.recorded import pools
from tests.support import failover_states
from tests.support.shares import NODES

GIB = 1 << 30
DISK_SIZE = 1001 * GIB
TOOLS = frozenset({"mkfs.xfs", "chattr"})


def blank_disk(node: str, size: int = DISK_SIZE) -> SurveyedDevice:
    findings = (DiskFinding(DiskFindingKind.ZEROS),)
    return SurveyedDevice("/dev/sdc", size, serial=f"ZC-{node}", model="Example SSD", findings=findings)


def surveys(sizes: Mapping[str, int] = dict.fromkeys(NODES, DISK_SIZE)) -> dict[str, DiskSurvey]:
    """Return the nodes, with a blank disk in those that `sizes` names."""
    return {
        node: DiskSurvey(
            node,
            devices=(blank_disk(node, sizes[node]),) if node in sizes else (),
            installed_tools=TOOLS,
            memory=7800 << 20,
            running_osds=1,
        )
        for node in NODES
    }


def failover_volume(
    disks: Mapping[str, DiskSurvey] | None = None, size: int = 850 * GIB, shares: ShareState | None = None
) -> GrowingFailoverVolume:
    """Return "fast" on one disk in each node."""
    osds = tuple(OsdDisk(node, DISK_SIZE, weight=DISK_SIZE, groups=32) for node in NODES)
    pool = PoolFacts(osds, has_pool=True, image_sizes={"fast": size}, groups=32)
    ceph = CephState(
        profile=CephProfile(NODES),
        admin_node="node1",
        osds=tuple(Osd(n, node, node, devices=("/dev/sdb",), size=DISK_SIZE) for n, node in enumerate(NODES)),
        pools=(Pool(1, FAILOVER_POOL),),
        images=(RbdImage(FAILOVER_POOL, "fast", size=size),),
        images_loaded=True,
    )
    return GrowingFailoverVolume("fast", replace(failover_states.facts(shares), pool=pool), ceph, disks or surveys())


def gluster_volume(
    disks: Mapping[str, DiskSurvey] | None = None, volume: Volume | None = None, state: GlusterState | None = None
) -> GrowingGlusterVolume:
    volume = volume or pools.volume()
    return GrowingGlusterVolume(volume, state or pools.state(volume), disks or surveys(), (), {}, {}, "office")


def space_facts(disks: Mapping[str, DiskSurvey] | None = None) -> SpaceFacts:
    return SpaceFacts((failover_volume(disks), gluster_volume(disks)), disks or surveys())
