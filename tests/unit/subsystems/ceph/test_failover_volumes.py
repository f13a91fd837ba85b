"""Ceph's plans leave the failover volumes alone, and its reports say nothing false about them."""

import json
import subprocess
from dataclasses import replace
from functools import partial

import pytest

from nasclustergui.cluster.file_server.protection.model import DataKind, ProtectionFacts
from nasclustergui.cluster.file_server.protection.report import protection_report
from nasclustergui.core.command import Result
from nasclustergui.core.errors import InvalidInput, PlanOutdated
from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.impact import FailureScenario
from nasclustergui.core.resources import load_compact_script
from nasclustergui.subsystems.ceph.actions import row_actions
from nasclustergui.subsystems.ceph.cephfs.client_plans import plan_create_key, plan_delete_key, plan_unblock_client
from nasclustergui.subsystems.ceph.cephfs.model import BlocklistEntry
from nasclustergui.subsystems.ceph.health import problems
from nasclustergui.subsystems.ceph.images import mapping_plans, snapshot_plans
from nasclustergui.subsystems.ceph.images import plans as images
from nasclustergui.subsystems.ceph.impact import impact
from nasclustergui.subsystems.ceph.model import CephFileSystem, ImageMapping, ImageSnapshot, RbdImage, TrashedImage
from nasclustergui.subsystems.ceph.pools import plans as pools
from nasclustergui.subsystems.ceph.pools.model import PoolChanges, PoolSpec
from nasclustergui.subsystems.share.setup import config as share_config
from tests.recorded import ceph_states
from tests.recorded.ceph_states import GIB, NODES, healthy
from tests.recorded.states import having
from tests.support import cluster_scenes, failover_states
from tests.support.platforms import needs_linux
from tests.unit.subsystems.ceph.test_preconditions import manager_with, run_check

IMAGE = RbdImage(FAILOVER_POOL, "fast", size=GIB, snapshots=(ImageSnapshot("old", GIB),), is_locked=True)
SNAPSHOT = f"{IMAGE.spec}@old"
TRASHED = TrashedImage(FAILOVER_POOL, "lost", id="1f")
POOL = replace(healthy().pools[0], id=3, name=FAILOVER_POOL)
EMPTY = replace(healthy(), pools=(*healthy().pools, POOL))
STATE = replace(EMPTY, images=(*EMPTY.images, IMAGE), trash=(TRASHED,))
YEAR = 365 * 86400


@pytest.mark.parametrize(
    ("plan", "arguments"),
    [
        (images.plan_create_image, (f"{FAILOVER_POOL}/new", GIB)),
        (partial(images.plan_create_image, data_pool=FAILOVER_POOL), ("vms/new", GIB)),
        (images.plan_resize_image, (IMAGE.spec, 2 * GIB)),
        (partial(images.plan_resize_image, allow_shrink=True), (IMAGE.spec, GIB // 2)),
        (images.plan_trash_image, (IMAGE.spec,)),
        (images.plan_delete_image, (IMAGE.spec,)),
        (images.plan_delete_trashed_image, (f"{FAILOVER_POOL}/1f",)),
        (partial(images.plan_restore_image, new_name="other"), (f"{FAILOVER_POOL}/lost",)),
        (partial(mapping_plans.plan_map_image, allow_other_clients=True), (IMAGE.spec, "node1")),
        (mapping_plans.plan_unmap_image, (IMAGE.spec, "node1")),
        (snapshot_plans.plan_create_snapshot, (f"{IMAGE.spec}@new",)),
        (snapshot_plans.plan_roll_back, (SNAPSHOT,)),
        (snapshot_plans.plan_delete_snapshot, (SNAPSHOT,)),
        (snapshot_plans.plan_clone, (SNAPSHOT, "vms/new")),
        (snapshot_plans.plan_clone, ("vms/base@release", f"{FAILOVER_POOL}/new")),
        (snapshot_plans.plan_flatten, (IMAGE.spec,)),
        (pools.plan_create_pool, (PoolSpec(FAILOVER_POOL),)),
        (pools.plan_delete_pool, (FAILOVER_POOL,)),
        (pools.plan_change_pool, (FAILOVER_POOL, PoolChanges(size=2))),
        (pools.plan_change_pool, (FAILOVER_POOL, PoolChanges(min_size=1))),
        (pools.plan_change_pool, (FAILOVER_POOL, PoolChanges(quota_bytes=GIB))),
        (pools.plan_change_pool, (FAILOVER_POOL, PoolChanges(quota_objects=9))),
        (plan_delete_key, ("nascluster-volumes",)),
        (plan_create_key, ("client.nascluster-volumes", "shared:/")),
    ],
)
def test_refusal_has_a_reason_and_a_hint(plan, arguments):
    with pytest.raises(InvalidInput, match=r"[Ff]ailover volume") as refusal:
        plan(STATE, *arguments, "office")
    assert refusal.value.hint


def test_dialogs_are_disabled_with_the_reason():
    actions = [action for action in row_actions()["images"] if action.unavailable_reason]
    assert {action.id for action in actions} == {"snapshot", "map", "unmap", "edit"}
    assert all("failover-volume grow" in action.unavailable_reason(STATE, IMAGE) for action in actions)
    assert not any(action.unavailable_reason(STATE, STATE.images[0]) for action in actions)


def test_changes_that_were_made_by_hand_can_be_reverted():
    images.plan_restore_image(STATE, f"{FAILOVER_POOL}/lost", "office")
    for old, changes in (
        ({"quota_bytes": GIB}, PoolChanges(quota_bytes=0)),
        ({"min_size": 3}, PoolChanges(min_size=2)),
        ({"size": 2, "min_size": 1}, PoolChanges(size=3)),
    ):
        pools.plan_change_pool(replace(STATE, pools=(replace(POOL, **old),)), FAILOVER_POOL, changes, "office")


def check_pool_unused(*, listed=(), lock_setting="/mnt/data/lock", lock_info=None):
    manager = manager_with({f"ls --pool={FAILOVER_POOL}": listed})
    node = manager.nodes["node1"]
    node.run.return_value = Result(0, lock_setting)
    manager.nodes = dict.fromkeys(NODES, node)
    reader = manager.rbd_reader.return_value
    reader.profile = STATE.profile
    reader.node.run.return_value = lock_info or Result(0, '{"lockers": []}')
    run_check("pool.no_failover_volumes", manager)


def test_pool_is_deleted_only_without_images_and_cluster_lock():
    assert "pool.no_failover_volumes" in pools.plan_delete_pool(EMPTY, FAILOVER_POOL, "office").steps[0].precondition
    check_pool_unused()
    check_pool_unused(lock_info=Result(1, "", "ERROR: rados_lock_get_lock_info(): (2) No such file or directory"))
    for facts, reason in (
        ({"listed": ["new"]}, "failover volumes: new"),
        ({"lock_setting": share_config._CEPH_LOCK}, "Used by: node1"),
        ({"lock_info": Result(0, json.dumps({"lockers": [{"addr": "10.0.0.9:0/1"}]}))}, "Used by: 10.0.0.9"),
        ({"lock_info": Result(1, "", "(110) Connection timed out")}, "unknown"),
    ):
        with pytest.raises(PlanOutdated, match=reason):
            check_pool_unused(**facts)


@pytest.mark.parametrize(
    ("state", "seconds", "is_fence"), [(STATE, 10 * YEAR, True), (STATE, 3600, False), (healthy(), 10 * YEAR, False)]
)
def test_fence_is_neither_reported_nor_lifted(state, seconds, is_fence):
    entry = BlocklistEntry("10.0.0.9:0/77", expires_at=state.read_at + seconds)
    state = replace(state, blocklisted_clients=(entry,), file_systems=(CephFileSystem("shared"),))
    assert any(problem.key == "ceph/evicted-clients" for problem in problems(state)) is not is_fence
    if is_fence:
        with pytest.raises(InvalidInput, match="former holder"):
            plan_unblock_client(state, entry.address, "office")
    else:
        plan_unblock_client(state, entry.address, "office")


def test_holder_may_reboot_without_rbdmap():
    def titles(spec):
        host = replace(STATE.hosts[0], mappings=(ImageMapping("node1", spec, "/dev/rbd0"),))
        effects = impact(replace(STATE, hosts=(host,)), FailureScenario(frozenset({"node1"})))
        return " ".join(effect.title for effect in effects)

    assert "would not map" in titles("vms/web")
    assert "would not map" not in titles(IMAGE.spec)


@needs_linux("the tools of a node")
def test_shutdown_leaves_the_mount_to_the_agent():
    mounts = "btrfs /dev/rbd0 /srv/failover/fast\nbtrfs /dev/rbd1 /srv/own\nceph 10.0.0.1:/ /mnt/fs\next4 /dev/sda /\n"
    script = f"findmnt() {{ cat; }}\n{load_compact_script('ceph', 'power_mounts.sh')}mount_points"
    assert subprocess.check_output(("sh", "-c", script), input=mounts, text=True) == "/srv/own\n/mnt/fs\n"


def test_protection_does_not_list_the_image_beside_its_volume() -> None:
    ceph = replace(STATE, images=(IMAGE, replace(IMAGE, name="left-over")))
    state = having(cluster_scenes.healthy(), ceph=ceph, share=failover_states.HEALTHY)
    images = [item.name for item in protection_report(state, ProtectionFacts()) if item.kind is DataKind.CEPH_IMAGE]
    assert images == [f"{FAILOVER_POOL}/left-over"]


@pytest.mark.parametrize(("down", "is_rebuilt"), [((2,), True), ((2, 5), False)])
def test_only_a_copy_with_another_place_is_said_to_be_rebuilt(down: tuple[int, ...], is_rebuilt: bool) -> None:
    state = ceph_states.with_osds_down(ceph_states.degraded(), *down)
    (problem,) = (problem for problem in problems(state) if problem.key == "ceph/check/OSD_DOWN")
    assert ("Ceph rebuilds them elsewhere" in problem.text) is is_rebuilt
    assert "use “Replace disk…”" in problem.advice[0]
