"""Add space: what disks gain, the plans for both kinds of volume, and what to buy."""

from dataclasses import replace

import pytest

from nasclustergui.cluster.storage.add_space.cli import named_disks
from nasclustergui.cluster.storage.add_space.model import SpaceFacts
from nasclustergui.cluster.storage.add_space.purchases import purchase_lines, suggest_purchases
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.plan import Plan
from nasclustergui.machines.block_devices.model import DiskFinding, DiskFindingKind, DiskPreparation
from nasclustergui.subsystems.ceph.model import Osd, Pool
from nasclustergui.subsystems.gluster.model import TaskState, VolumeType
from tests.recorded import pools
from tests.support.add_space import DISK_SIZE, GIB, blank_disk, failover_volume, gluster_volume, space_facts, surveys

TIB = 1 << 40
ALL_DISKS = ["node1:sdc", "node2:ZC-node2", "node3:/dev/sdc"]


def titles(plan: Plan) -> list[str]:
    return [step.title.replace("\xa0", " ") for step in plan.steps]


def test_one_plan_adds_the_disks_follows_the_rebalance_and_grows() -> None:
    volume = failover_volume()
    estimate = volume.estimate(volume.candidates())
    assert (estimate.size, estimate.notes) == (1701 * GIB, ())
    assert "two copies instead of three" in estimate.tolerance
    steps = titles(volume.plan(volume.candidates()))
    assert sum("Create an OSD" in title for title in steps) == 3
    assert steps.index("Let a failed disk wait for its replacement") < len(steps) - 3
    assert steps[-3].startswith("Wait until the copies")
    assert steps[-1] == "Grow failover volume fast to 1.7 TiB"


def test_disks_that_gain_nothing_are_refused_with_what_is_missing() -> None:
    volume = failover_volume()
    with pytest.raises(InvalidInput, match="add no space") as refusal:
        volume.plan(volume.candidates()[:2])
    assert "without disks for node3" in refusal.value.hint


def test_failed_disk_must_be_replaced_first() -> None:
    volume = failover_volume()
    osds = (replace(volume.ceph.osds[0], is_up=False, is_in=False), *volume.ceph.osds[1:])
    volume = replace(volume, ceph=replace(volume.ceph, osds=osds))
    assert "may fail" not in volume.estimate([]).tolerance
    with pytest.raises(InvalidInput, match="A disk of node1 is not working"):
        volume.plan(volume.candidates())


def test_without_disks_the_unused_room_is_offered() -> None:
    assert titles(failover_volume(size=500 * GIB).plan([]))[-1].endswith("850.0 GiB")
    assert titles(failover_volume(size=500 * GIB).plan([], 600 * GIB))[-1].endswith("600.0 GiB")
    with pytest.raises(AlreadyInEffect):
        failover_volume().plan([])


def test_room_that_another_pool_may_still_take_is_kept() -> None:
    volume = failover_volume(size=500 * GIB)
    ceph = replace(volume.ceph, pools=(*volume.ceph.pools, Pool(2, "backups", quota_bytes=200 * GIB)))
    assert replace(volume, ceph=ceph).estimate([]).size == 650 * GIB


def test_same_command_continues_after_the_first_osd() -> None:
    disks = surveys()
    used = replace(blank_disk("node1"), findings=(DiskFinding(DiskFindingKind.SIGNATURE, "ceph_bluestore"),))
    disks["node1"] = replace(disks["node1"], devices=(used,), running_osds=2)
    volume = failover_volume(disks)
    pool = volume.facts.pool.with_disks(volume.facts.pool.disks[:1])
    osds = (*volume.ceph.osds, Osd(3, "node1", "node1", devices=("/dev/sdc",), size=DISK_SIZE))
    volume = replace(volume, facts=replace(volume.facts, pool=pool), ceph=replace(volume.ceph, osds=osds))
    plan = volume.plan(list(named_disks(SpaceFacts((volume,), disks), volume, ALL_DISKS)))
    assert [step.node for step in plan.steps if "Create an OSD" in step.title] == ["node2", "node3"]
    assert titles(plan)[-1].endswith("1.7 TiB")


@pytest.mark.parametrize(
    ("argument", "message"),
    [("sdc", "NODE:DISK"), ("node9:sdc", "not been read"), ("node1:sdx", "no disk"), ("node1:sdc", "smaller than")],
)
def test_wrong_disk_is_refused(argument: str, message: str) -> None:
    facts = space_facts(surveys({"node1": GIB}))
    with pytest.raises(InvalidInput, match=message):
        list(named_disks(facts, facts.require_volume("fast"), [argument]))


def test_unknown_volume_names_the_others_and_what_was_not_read() -> None:
    with pytest.raises(NotFound) as refusal:
        replace(space_facts(), errors=("node2 does not respond.",)).require_volume("slow")
    assert refusal.value.hint == "The volumes are: fast, data. node2 does not respond."


def test_gluster_grows_by_whole_sets() -> None:
    volume = gluster_volume()
    disks = volume.candidates()
    assert volume.estimate(disks).gain == pytest.approx(0.97 * DISK_SIZE, rel=0.01)
    commands = " ".join(str(step.command) for step in volume.plan(disks).steps)
    assert commands.index("mkfs.xfs") < commands.index("add-brick") < commands.index("rebalance data start")
    assert volume.estimate(disks[:2]).gain == 0
    with pytest.raises(InvalidInput, match="3 disks at a time"):
        volume.plan(disks[:2])


def test_smallest_disk_becomes_the_arbiter() -> None:
    disks = surveys({"node1": 10 * GIB, "node2": DISK_SIZE, "node3": DISK_SIZE})
    volume = gluster_volume(disks, pools.volume(VolumeType.ARBITER))
    assert volume.estimate(volume.candidates()).gain > 900 * GIB
    (add,) = (step for step in volume.plan(volume.candidates()).steps if "add-brick" in step.command.argv)
    assert add.command.argv[-1] == "node1:/bricks/sdc/data"
    assert "stays unused" in gluster_volume(disks).estimate(volume.candidates()).notes[0]


def test_gluster_continues_with_disks_that_are_prepared_fully_or_partly() -> None:
    disks = surveys()
    signature = (DiskFinding(DiskFindingKind.SIGNATURE, "xfs 1234"),)
    for node, is_finished in (("node1", True), ("node2", False)):
        preparation = DiskPreparation("1234", "/bricks/sdc", in_fstab=is_finished, mounted=is_finished)
        findings = (*signature, *[DiskFinding(DiskFindingKind.MOUNTED, "/bricks/sdc")] * is_finished)
        device = replace(blank_disk(node), findings=findings, preparation=preparation)
        disks[node] = replace(disks[node], devices=(device,))
    mounted = Disk("node1", "/dev/sdc", "/bricks/sdc", "xfs", size=DISK_SIZE, free=DISK_SIZE)
    volume = replace(gluster_volume(disks), file_systems=(mounted,))
    plan = volume.plan(list(named_disks(SpaceFacts((volume,), disks), volume, ALL_DISKS)))
    consequences = " ".join(consequence.title for consequence in plan.consequences)
    assert "Blank disks on node3" in consequences
    assert "partly prepared disks on node2" in consequences
    assert "node1" not in consequences


def test_gluster_continues_with_the_rebalance() -> None:
    def plan(state: TaskState) -> Plan:
        volume = pools.volume(nodes=(1, 2, 3) * 2, size=3, tasks=(pools.task(status=state),))
        return gluster_volume(volume=volume).plan([])

    assert plan(TaskState.RUNNING).title.startswith("Monitor")
    assert "start" in plan(TaskState.STOPPED).steps[-1].command.argv
    with pytest.raises(AlreadyInEffect):
        plan(TaskState.COMPLETED)


@pytest.mark.parametrize("volume", space_facts().volumes, ids=lambda volume: volume.name)
@pytest.mark.parametrize("wanted", [TIB // 2, 3 * TIB])
def test_suggested_disks_gain_what_was_said(volume, wanted: int) -> None:
    (purchase,) = suggest_purchases(volume, wanted)
    assert purchase.disks_per_node == 1
    bought = replace(volume, surveys=surveys(dict.fromkeys(("node1", "node2", "node3"), purchase.disk_size)))
    assert bought.estimate(bought.candidates()).gain == pytest.approx(purchase.gain, rel=0.01)
    assert purchase.gain >= 0.95 * wanted


def test_advice_evens_out_the_nodes_first_and_names_the_memory() -> None:
    volume = failover_volume({node: replace(survey, running_osds=2) for node, survey in surveys().items()})
    pool = volume.facts.pool.with_disks(volume.facts.pool.disks[:2])
    first, _all_nodes = suggest_purchases(replace(volume, facts=replace(volume.facts, pool=pool)), 700 * GIB)
    assert first.text.replace("\xa0", " ").startswith("1 disk of 1.0 TB for node3 adds")
    assert "of memory" in first.note
    assert purchase_lines(suggest_purchases(volume, 1000 * TIB)) == ["That needs further nodes."]
