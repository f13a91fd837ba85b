"""What Ceph's operations refuse, and how their plans protect data."""

import subprocess
from dataclasses import replace
from functools import partial

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.resources import load_compact_script
from nasclustergui.core.script import to_script
from nasclustergui.core.undo import undo_plan
from nasclustergui.machines.block_devices.model import DiskFinding, DiskFindingKind
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.ceph.flags.plans import plan_change_flags
from nasclustergui.subsystems.ceph.images.mapping_plans import plan_map_image
from nasclustergui.subsystems.ceph.images.plans import (
    plan_create_image,
    plan_delete_image,
    plan_resize_image,
    plan_trash_image,
)
from nasclustergui.subsystems.ceph.images.snapshot_plans import (
    plan_clone,
    plan_create_snapshot,
    plan_flatten,
    plan_roll_back,
)
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephHost, ImageMapping, Osd
from nasclustergui.subsystems.ceph.osds.disk_plans import plan_add_osds, plan_remove_osd
from nasclustergui.subsystems.ceph.osds.plans import plan_restart_osd
from nasclustergui.subsystems.ceph.pools.model import ErasureCoding, PoolSpec
from nasclustergui.subsystems.ceph.pools.plans import plan_create_pool, plan_delete_pool
from nasclustergui.subsystems.ceph.validation import parse_bytes
from tests.plans.ceph_operations import BLANK_DISK, CLUSTER, SURVEY, examples
from tests.recorded.ceph_states import GIB, NODES, degraded, healthy, without_manager
from tests.support.platforms import needs_linux

STATE = healthy()
BASE_MAPPED = CephHost("node3", mappings=(ImageMapping("node3", "vms/base", "/dev/rbd0"),))


def test_all_plans_can_be_run_and_exported():
    profile = Profile(name=CLUSTER, nodes=tuple(NodeProfile(name, name) for name in NODES))
    for plan in examples():
        assert to_script(plan, profile)
        for step in plan.steps:
            assert set(step.precondition.split()) <= set(CephManager.check_table.preconditions)
            for condition in (*step.postconditions, *step.undo_postconditions):
                assert condition.verifier in ("command", "follow", *CephManager.check_table.postconditions)


@pytest.mark.parametrize(
    "host", [BASE_MAPPED, replace(BASE_MAPPED, error="unreachable"), CephHost("node3", rbdmap_images=("vms/base",))]
)
@pytest.mark.parametrize(
    "make_plan",
    [
        partial(plan_trash_image, spec="vms/base"),
        partial(plan_delete_image, spec="vms/base"),
        partial(plan_roll_back, spec="vms/base@release"),
        partial(plan_resize_image, spec="vms/base", size=GIB, allow_shrink=True),
        partial(plan_map_image, spec="vms/base", node="node1"),
        partial(plan_delete_pool, name="vms"),
    ],
)
def test_refusal_names_the_node_that_maps_the_image(host, make_plan):
    with pytest.raises(InvalidInput, match="on node3"):
        make_plan(replace(STATE, hosts=(CephHost("node1"), host)), cluster=CLUSTER)


def test_redoing_a_move_to_the_trash_checks_for_clients_again():
    redo = undo_plan(undo_plan(plan_trash_image(STATE, "vms/web", CLUSTER)))
    assert redo.steps[0].precondition == "image.unused"


def test_unlisted_image_does_not_count_as_deleted():
    with pytest.raises(InvalidInput, match="have not been read") as refusal:
        plan_trash_image(replace(STATE, images=(), image_errors={"vms": "rbd hangs"}), "vms/web", CLUSTER)
    assert not isinstance(refusal.value, NotFound)


@pytest.mark.parametrize("name", ["", "-f", ".mgr", "a b", "a/b", "a@b", "a\n", "x" * 97])
def test_unsuitable_names_are_refused(name):
    with pytest.raises(InvalidInput):
        plan_create_pool(STATE, PoolSpec(name), CLUSTER)
    with pytest.raises(InvalidInput):
        plan_create_image(STATE, f"vms/{name}", GIB, CLUSTER)


@pytest.mark.parametrize("text", ["", "10", "-1G", "nan", "inf", "1e99T", "much"])
def test_unsuitable_sizes_are_refused(text):
    with pytest.raises(InvalidInput, match="with its unit"):
        parse_bytes(text)


def test_failed_autoscaler_is_reported_for_a_new_pool():
    details = ("Module 'pg_autoscaler' has failed dependency: PyO3 modules do not yet support subinterpreters",)
    state = replace(STATE, checks=(replace(degraded().checks[0], code="MGR_MODULE_DEPENDENCY", details=details),))
    assert "autoscaler" in plan_create_pool(state, PoolSpec("new"), CLUSTER).consequences[0].title


def test_erasure_coding_needs_a_host_for_each_chunk():
    with pytest.raises(InvalidInput, match="needs 4 hosts"):
        plan_create_pool(STATE, PoolSpec("new", erasure_coding=ErasureCoding(2, 2)), CLUSTER)


@pytest.mark.parametrize("state", [degraded(), without_manager()])
def test_restart_that_may_stop_io_must_be_forced(state):
    with pytest.raises(InvalidInput):
        plan_restart_osd(state, "0", CLUSTER)
    assert plan_restart_osd(state, "0", CLUSTER, force=True).consequences[0].severity is Severity.CRITICAL


@pytest.mark.parametrize(
    ("state", "reason"),
    [
        (replace(STATE, osds=STATE.osds[:5]), "too few hosts"),
        (replace(STATE, osds=tuple(replace(osd, used=osd.size // 2) for osd in STATE.osds)), "nearly full"),
        (replace(STATE, uses_cephadm=True), "cephadm"),
        (without_manager(), "unknown"),
    ],
)
def test_unsafe_osd_removal_is_refused(state, reason):
    with pytest.raises(InvalidInput, match=reason):
        plan_remove_osd(state, "2", CLUSTER)


def test_osd_is_not_created_on_a_disk_with_data():
    survey = replace(SURVEY, devices=(replace(BLANK_DISK, findings=(DiskFinding(DiskFindingKind.DATA),)),))
    with pytest.raises(InvalidInput, match="not blank"):
        plan_add_osds(STATE, (survey,), {"node1": ["sdd"]}, CLUSTER)


@needs_linux("the tools of a node")
def test_rbdmap_keeps_other_entries(tmp_path):
    script = with_replace_file(load_compact_script("ceph", "rbdmap.sh"))
    file = tmp_path / "rbdmap"
    others = "#rbd/disk\nrbd/disk2 id=admin\n"
    file.write_text(others + "disk\tid=admin")
    for action, expected in (("remove", others), ("add", others + "rbd/disk\n"), ("add", others + "rbd/disk\n")):
        subprocess.run(shell(script, action, "rbd/disk", str(file)).argv, check=True)
        assert file.read_text() == expected


@pytest.mark.parametrize("flag", ["noup", "nodown"])
def test_restart_respects_inherited_flags(flag):
    state = replace(STATE, osds=tuple(replace(osd, inherited_flags=frozenset({flag})) for osd in STATE.osds))
    with pytest.raises(InvalidInput, match=flag):
        plan_restart_osd(state, "0", CLUSTER)


def test_unsetting_a_flag_names_the_hosts_that_keep_it():
    state = replace(STATE, bucket_flags={"retired": frozenset({"noout"})})
    with pytest.raises(AlreadyInEffect, match="still applies to retired"):
        plan_change_flags(state, {"noout": False}, CLUSTER)
    plan = plan_change_flags(replace(state, flags=frozenset({"noout"})), {"noout": False}, CLUSTER)
    assert "retired" in plan.consequences[0].title


@pytest.mark.parametrize(
    "make_plan",
    [
        partial(plan_create_image, spec="vms/new", size=GIB, data_pool="backups"),
        partial(plan_resize_image, spec="vms/web", size=50 * GIB),
        partial(plan_create_snapshot, spec="vms/web@new"),
        partial(plan_roll_back, spec="vms/base@release"),
        partial(plan_clone, spec="vms/base@release", target="vms/new"),
        partial(plan_flatten, spec="vms/web"),
    ],
)
def test_writing_to_a_full_pool_is_refused(make_plan):
    vms, backups = STATE.pools
    with pytest.raises(InvalidInput, match="vms is full"):
        make_plan(replace(STATE, pools=(replace(vms, flags=frozenset({"full"})), backups)), cluster=CLUSTER)


def test_pool_with_data_is_not_taken_for_an_unfinished_one():
    with pytest.raises(NameTaken):
        plan_create_pool(replace(STATE, pools=(replace(STATE.pools[0], applications=()),)), PoolSpec("vms"), CLUSTER)


@pytest.mark.parametrize(("host", "reason"), [("", "host is unknown"), ("elsewhere", "host is not reachable")])
def test_removal_says_why_the_osd_is_not_cleaned_up(host, reason):
    state = replace(STATE, pools=(), osds=(Osd(6, host=host, is_up=False),))
    assert reason in plan_remove_osd(state, "6", CLUSTER).consequences[0].title
