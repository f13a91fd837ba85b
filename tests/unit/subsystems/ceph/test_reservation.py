"""Other pools and images cannot claim the space of the failover volumes."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.subsystems.ceph.images.plans import plan_create_image, plan_resize_image
from nasclustergui.subsystems.ceph.images.snapshot_plans import plan_clone
from nasclustergui.subsystems.ceph.model import ImageSnapshot, Pool, RbdImage
from nasclustergui.subsystems.ceph.pools.model import PoolChanges, PoolSpec
from nasclustergui.subsystems.ceph.pools.plans import plan_change_pool, plan_create_pool
from tests.recorded.ceph_states import GIB, healthy

IMAGE = RbdImage("vms", "web", size=100 * GIB, snapshots=(ImageSnapshot("old", 100 * GIB),))


def with_volume(gibibytes):
    """Three disks of 1,000 GiB hold 850 GiB, of which an image and a quota claim 150."""
    state = healthy()
    pools = (
        Pool(1, "vms", applications=("rbd",), stored=0, max_available=900 * GIB),
        Pool(2, "logs", size=2, min_size=1, stored=0, max_available=900 * GIB, quota_bytes=75 * GIB),
        Pool(3, FAILOVER_POOL, applications=("rbd",), stored=0),
    )
    osds = tuple(replace(osd, size=1000 * GIB) for osd in state.osds[:3])
    volumes = [RbdImage(FAILOVER_POOL, "fast", size=gibibytes * GIB)] if gibibytes else []
    return replace(state, osds=osds, pools=pools, images=(IMAGE, *volumes), crush_rules=())


CLAIMS = {
    "image": (100, lambda state: plan_create_image(state, "vms/new", 100 * GIB, "office")),
    "growth": (100, lambda state: plan_resize_image(state, "vms/web", 200 * GIB, "office")),
    "clone": (100, lambda state: plan_clone(state, "vms/web@old", "vms/new", "office")),
    "quota": (100, lambda state: plan_change_pool(state, "logs", PoolChanges(quota_bytes=225 * GIB), "office")),
    "replica": (25, lambda state: plan_change_pool(state, "logs", PoolChanges(size=3), "office")),
    "pool": (2, lambda state: plan_create_pool(state, PoolSpec("new"), "office")),
}


@pytest.mark.parametrize(("gibibytes", "plan"), CLAIMS.values(), ids=CLAIMS)
def test_claims_end_at_the_volumes_reservation(gibibytes, plan):
    plan(with_volume(0))
    plan(with_volume(700 - gibibytes))
    with pytest.raises(InvalidInput, match="failover volumes leave"):
        plan(with_volume(701 - gibibytes))


def test_overcommitted_cluster_can_still_give_space_back():
    state = with_volume(800)
    plan_resize_image(state, "vms/web", GIB, "office", allow_shrink=True)
    plan_change_pool(state, "logs", PoolChanges(quota_bytes=GIB), "office")
    plan_change_pool(state, "vms", PoolChanges(quota_bytes=GIB), "office")


def test_new_pool_gets_a_quota_and_keeps_one():
    def commands(state, spec):
        return "\n".join(str(step.command) for step in plan_create_pool(state, spec, "office").steps)

    assert f"set-quota new max_bytes {32 * GIB}" in commands(with_volume(636), PoolSpec("new"))
    assert "set-quota" not in commands(with_volume(636), PoolSpec("new", is_for_metadata=True))
    assert "set-quota" not in commands(with_volume(0), PoolSpec("new"))
    with pytest.raises(InvalidInput, match="Without a quota"):
        plan_change_pool(with_volume(1), "logs", PoolChanges(quota_bytes=0), "office")


def test_unlisted_volumes_are_not_taken_for_none():
    state = replace(with_volume(0), image_errors={FAILOVER_POOL: "timed out"})
    with pytest.raises(InvalidInput, match="have not been read"):
        plan_create_image(state, "vms/new", GIB, "office")
