"""The total of the Overview counts every storage system."""

from dataclasses import replace

from nasclustergui.cluster.overview.total_storage import storage_tile
from nasclustergui.core.metrics import FileSystem
from nasclustergui.subsystems.ceph.model import Pool
from nasclustergui.subsystems.drbd.subsystem import DRBD
from tests.recorded import ceph_states, drbd_states, pools
from tests.recorded.pools import GIB
from tests.recorded.states import having
from tests.support import cluster_scenes

PROFILE = replace(cluster_scenes.PROFILE, ceph=ceph_states.CEPH_PROFILE)
CLUSTER = having(replace(cluster_scenes.healthy(), profile=PROFILE), gluster=pools.state(pools.volume()))


def test_free_space_that_pools_share_is_added_once() -> None:
    two_pools = tuple(Pool(n, f"pool{n}", stored=10 * GIB, max_available=50 * GIB) for n in (1, 2))
    tile = storage_tile(having(CLUSTER, ceph=replace(ceph_states.healthy(), pools=two_pools)))
    assert (tile.unit.split(), tile.display_state) == (["of", "170.0", "GiB"], "")


def test_total_says_what_it_lacks() -> None:
    tile = storage_tile(CLUSTER)
    assert (tile.unit.split(), tile.display_state) == (["of", "100.0", "GiB"], "unknown")
    assert "Ceph: sizes unavailable" in tile.tooltip_detail


def test_drbd_resource_counts_once_with_the_free_space_of_its_primary() -> None:
    states = (state.state_of(DRBD) for _description, state in drbd_states.troubles())
    drbd = next(state for state in states if state.resources and state.resources[0].primaries)
    (resource,) = drbd.resources
    primary = resource.primaries[0]
    mounted = FileSystem(primary.volumes[0].device, "ext4", "/srv", resource.size, free=4096)
    node = CLUSTER.nodes.node(primary.node)
    node = replace(node, last_sample=replace(node.last_sample, filesystems=(mounted,)))
    capacity = DRBD.total_capacity(drbd, replace(CLUSTER.nodes, nodes=(node,)))
    assert (capacity.used, capacity.total) == (resource.size - 4096, resource.size)
