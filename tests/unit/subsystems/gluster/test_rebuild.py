"""Each disk returns to its own place, and an outdated or foreign one is never used."""

from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput
from nasclustergui.machines.block_devices.bricks import BrickDirectory, BrickSearch, DataFilesystem
from nasclustergui.machines.block_devices.model import DiskSurvey
from nasclustergui.subsystems.gluster.guard.model import BrickSuspicion, SuspicionReason
from nasclustergui.subsystems.gluster.model import (
    Brick,
    GlusterState,
    MissingChanges,
    Peer,
    PeerState,
    Volume,
    VolumeStatus,
    VolumeType,
)
from nasclustergui.subsystems.gluster.rebuild.model import GlusterdIdentity, PeerRebuildFacts
from nasclustergui.subsystems.gluster.rebuild.plans import peer_rebuild_steps
from tests.support.rebuild_facts import REBUILD, REPLACEMENT

BRICKS = tuple(Brick(f"node{n}", f"/{disk}/data", f"uuid{n}", f"node{n}") for disk in "ab" for n in (1, 2, 3))
VOLUME = Volume("data", "id", VolumeType.REPLICATE, VolumeStatus.STARTED, BRICKS, replica=3)
LOST = Peer("uuid3", ("node3",), "node3", connected=False, state=PeerState.DISCONNECTED)
PEERS = (
    *(Peer(f"uuid{n}", (f"node{n}",), f"node{n}", connected=True, state=PeerState.CONNECTED) for n in (1, 2)),
    LOST,
)
FIRST = BrickDirectory("id", "/data", "07", 5000, 5000, frozenset("123"), frozenset("123"))
SECOND = BrickDirectory("id", "/data", "8f", 5000, 5000, frozenset("456"), frozenset("456"))


def facts_with(*found: BrickDirectory, volume: Volume = VOLUME) -> PeerRebuildFacts:
    disks = (
        DataFilesystem(f"/dev/{n}", f"/dev/{n}", "xfs", f"fs{n}", bricks=(brick,)) for n, brick in enumerate(found)
    )
    return PeerRebuildFacts(
        REBUILD,
        GlusterState((volume,), PEERS),
        former=LOST,
        machine=GlusterdIdentity(),
        uuid=LOST.uuid,
        members={f"node{n}": GlusterdIdentity(f"uuid{n}") for n in (1, 2)},
        survey=DiskSurvey("node3"),
        search=BrickSearch(tuple(disks)),
        references={BRICKS[0].name: FIRST, BRICKS[1].name: FIRST, BRICKS[3].name: SECOND, BRICKS[4].name: SECOND},
    )


def titles(facts: PeerRebuildFacts, *starts: str) -> list[str]:
    return [step.title for step in peer_rebuild_steps(facts).steps if step.title.startswith(starts)]


def test_files_decide_even_if_a_rebalance_has_swapped_the_hash_ranges():
    facts = facts_with(replace(SECOND, hash_range="07"), replace(FIRST, hash_range="8f"))
    assert titles(facts, "Mount", "Commit") == ["Mount /dev/1 at /a", "Mount /dev/0 at /b"]


@pytest.mark.parametrize("change", [{"last_active_at": 1000}, {"sample": frozenset()}], ids=["outdated", "emptied"])
def test_bad_copy_is_set_aside_before_glusterd_could_start_it(change):
    assert titles(facts_with(replace(FIRST, **change), SECOND), "Rename", "Give", "Commit") == [
        "Rename the old directory and prepare /a/data on node3",
        "Give glusterd its UUID and its peers",
        "Commit the reset of node3:/a/data",
    ]


@pytest.mark.parametrize(("served", "renamed"), [((), 1), (("/a/data",), 0)])
def test_brick_that_is_being_filled_is_not_set_aside_while_glusterd_still_calls_it_offline(served, renamed):
    volume = replace(VOLUME, bricks=(*BRICKS[:2], replace(BRICKS[2], online=False)))
    machine = GlusterdIdentity(LOST.uuid, served_paths=frozenset(served))
    facts = replace(
        facts_with(volume=volume), machine=machine, in_place={"/a/data": replace(FIRST, sample=frozenset())}
    )
    assert len(titles(facts, "Rename")) == renamed


def test_glusterd_looks_up_the_file_systems_of_intact_bricks_before_they_are_started():
    assert titles(facts_with(FIRST, SECOND), "Start", "Restart", "Wait until glusterd")[:5] == [
        "Start glusterd",
        "Wait until glusterd has synchronized its volumes",
        "Restart glusterd on node3",
        "Wait until glusterd has synchronized its volumes",
        "Start the offline bricks and daemons of data",
    ]


def test_two_copies_of_one_brick_are_refused():
    with pytest.raises(InvalidInput, match="not clear which disk"):
        peer_rebuild_steps(facts_with(FIRST, FIRST, SECOND))


def test_disk_that_a_shrink_has_emptied_is_left_alone():
    emptied = BrickDirectory("id", "/data", hash_range="00", last_active_at=4000)
    assert titles(facts_with(emptied, FIRST, SECOND), "Mount") == ["Mount /dev/1 at /a", "Mount /dev/2 at /b"]


def test_snapshot_is_not_taken_for_its_origin():
    facts = facts_with(FIRST, SECOND)
    snapshot = replace(facts.search.filesystems[0], device=f"/dev/mapper/group-{'a0' * 16}_0")
    facts = replace(facts, search=BrickSearch((snapshot, *facts.search.filesystems)))
    assert titles(facts, "Mount") == ["Mount /dev/0 at /a", "Mount /dev/1 at /b"]


def test_disk_of_another_cluster_is_refused():
    with pytest.raises(InvalidInput, match="No disk of node3") as refusal:
        peer_rebuild_steps(facts_with(replace(FIRST, volume_id="other"), SECOND))
    assert "/dev/0 holds a brick of another cluster" in refusal.value.hint


def test_no_brick_starts_empty_without_a_source():
    with pytest.raises(InvalidInput, match="Too few other bricks"):
        peer_rebuild_steps(replace(facts_with(), references={}))


def test_replacement_is_refused_for_a_volume_without_redundancy():
    volume = replace(VOLUME, type=VolumeType.DISTRIBUTE, replica=1, bricks=BRICKS[2:3])
    with pytest.raises(InvalidInput, match="no redundancy"):
        peer_rebuild_steps(replace(facts_with(FIRST, volume=volume), target=REPLACEMENT, uuid="uuid4"))


def test_inactive_lvm_is_searched_before_a_brick_counts_as_lost():
    assert peer_rebuild_steps(replace(facts_with(), search=BrickSearch(inactive_lvm=("/dev/sdb",)))).is_preliminary


def running_peer(found: BrickDirectory, *partners: Brick) -> PeerRebuildFacts:
    """Return a node3 that is in the pool, and whose only brick is in place but offline."""
    volume = replace(VOLUME, bricks=(*partners, replace(BRICKS[2], online=False)))
    machine = GlusterdIdentity(LOST.uuid, is_running=True, peers={"uuid1": (), "uuid2": ()})
    return replace(facts_with(volume=volume), machine=machine, in_place={"/a/data": found})


def test_offline_brick_is_started_although_nothing_is_missing():
    assert titles(running_peer(FIRST, *BRICKS[:2]), "Start", "Commit") == [
        "Start the offline bricks and daemons of data"
    ]


def test_two_emptied_bricks_do_not_vouch_for_each_other():
    emptied = BrickDirectory("id")
    facts = running_peer(emptied, BRICKS[0], replace(BRICKS[1], online=False))
    facts = replace(facts, references={BRICKS[0].name: FIRST, BRICKS[1].name: emptied})
    assert titles(facts, "Commit", "Verify") == ["Commit the reset of node3:/a/data"]
    assert peer_rebuild_steps(facts).left_out


def test_only_good_copy_is_not_replaced():
    behind = replace(BRICKS[0], missing_changes=MissingChanges.DATA)
    arbiter = replace(BRICKS[1], arbiter=True)
    assert not peer_rebuild_steps(running_peer(BrickDirectory("id"), behind, BRICKS[1])).left_out
    assert not peer_rebuild_steps(running_peer(FIRST, behind, arbiter)).left_out
    facts = running_peer(BrickDirectory("id"), behind, arbiter)
    with pytest.raises(InvalidInput, match="only good copy"):
        peer_rebuild_steps(facts)


def test_brick_is_not_filled_from_suspect_bricks_alone():
    first, second = (replace(brick, suspicion=BrickSuspicion(SuspicionReason.UNCLEAN_BOOT)) for brick in BRICKS[:2])
    steps = peer_rebuild_steps(running_peer(BrickDirectory("id"), first, BRICKS[1]))
    assert "Files are taken from suspect bricks" in [item.title for item in steps.consequences]
    assert peer_rebuild_steps(running_peer(FIRST, first, second)).steps  # Its own disk is still welcome.
    with pytest.raises(InvalidInput, match="are suspect") as refusal:
        peer_rebuild_steps(running_peer(BrickDirectory("id"), first, second))
    assert "gluster guard dismiss data" in refusal.value.hint


def test_fragments_are_not_healed_from_an_outdated_brick():
    def dispersed(*partners: Brick) -> PeerRebuildFacts:
        facts = running_peer(BrickDirectory("id"), *partners)
        volume = replace(facts.state.volumes[0], type=VolumeType.DISPERSE, replica=1, disperse=3, redundancy=1)
        return replace(facts, state=replace(facts.state, volumes=(volume,)))

    assert not peer_rebuild_steps(dispersed(*BRICKS[:2])).left_out
    with pytest.raises(InvalidInput, match="too few current fragments: changes are missing on node2"):
        peer_rebuild_steps(dispersed(BRICKS[0], replace(BRICKS[1], missing_changes=MissingChanges.ENTRY)))


def test_refusal_says_how_to_use_a_formatted_disk():
    search = BrickSearch((DataFilesystem("/dev/sdb", "/dev/sdb", "xfs", "fs"),))
    with pytest.raises(InvalidInput) as refusal:
        peer_rebuild_steps(replace(facts_with(), search=search))
    assert "mount it at /a" in refusal.value.hint


def test_replaced_node_stays_in_the_allow_list_only_until_its_bricks_are_replaced():
    options = {"auth.allow": f"{REPLACEMENT.former.address},10.9.*.*", "user.nascluster-access": "on"}
    facts = facts_with(FIRST, SECOND, volume=replace(VOLUME, options=options))
    steps = peer_rebuild_steps(replace(facts, target=REPLACEMENT, uuid="uuid4")).steps
    admit, *commits, revoke, _detach = (step for step in steps if step.title.startswith(("Allow", "Replace", "Remove")))
    before, after = (set(step.command.argv[-3].split(",")) for step in (admit, revoke))
    assert [step.title.split()[0] for step in commits] == ["Replace", "Replace"]
    assert before - after == {REPLACEMENT.former.address, "node3"}
    assert after == {REPLACEMENT.machine.address, "10.9.*.*", "node1", "node2", "node4"}


def test_rejected_peer_is_refused_unless_the_rebuild_removes_the_cause():
    rejected = replace(LOST, connected=True, state=PeerState.REJECTED)
    machine = GlusterdIdentity(LOST.uuid, is_running=True, volume_ids=frozenset({"id"}))
    facts = replace(facts_with(FIRST, SECOND), state=GlusterState((VOLUME,), (*PEERS[:2], rejected)), machine=machine)
    assert titles(facts, "Give")
    with pytest.raises(InvalidInput, match="rejects node3"):
        peer_rebuild_steps(replace(facts, machine=replace(machine, peers={"uuid1": (), "uuid2": ()})))
