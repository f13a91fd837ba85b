"""Postconditions of GlusterFS plans, and risks and refusals that depend on the current state."""

from argparse import Namespace
from dataclasses import replace

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.postcondition import COMMAND_VERIFIER, TASK_WAITER_VERIFIER
from nasclustergui.subsystems.gluster import postconditions as expect
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.drivers import CHECK_TABLE
from nasclustergui.subsystems.gluster.geo_replication import plans as geo
from nasclustergui.subsystems.gluster.geo_replication.model import GeoPrerequisites, SecondaryVolume
from nasclustergui.subsystems.gluster.geo_replication.read import parse_prerequisites
from nasclustergui.subsystems.gluster.peers import cli as peers_cli
from nasclustergui.subsystems.gluster.peers.diagnosis import PeerDiagnosis
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.snapshots import plans as snapshots
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot, SnapshotConfig, SnapshotInventory
from tests.plans import gluster_verify
from tests.plans.gluster import examples
from tests.recorded.fake_gluster import FakeNodes, make_response, ok
from tests.recorded.pools import state, volume

DATA = volume(options={"cluster.self-heal-daemon": "on", "network.ping-timeout": "9"})
FIRST, SECOND, THIRD = (brick.name for brick in DATA.bricks)
STATUS = (
    "<volStatus><volumes><volume><volName>data</volName>"
    "<node><hostname>node1</hostname><path>/bricks/d1/data0</path><status>1</status><port>N/A</port></node>"
    "<node><hostname>node2</hostname><path>/bricks/d1/data0</path><status>0</status></node>"
    "<tasks><task><type>Rebalance</type><id>1</id><status>1</status></task></tasks>"
    "</volume></volumes></volStatus>"
)


@pytest.mark.parametrize(
    ("condition", "difference"),
    [
        (expect.volume_started("data"), ""),
        (expect.volume_stopped("data"), "Volume data is still started."),
        (expect.volume_exists("other"), "Volume other does not exist."),
        (expect.volume_deleted("data"), "Volume data still exists."),
        (expect.has_bricks("data", [f"{FIRST}/"], set_size=3), ""),
        (expect.has_bricks("data", ["node4:/b"]), "The volume does not contain node4:/b."),
        (expect.has_bricks("data", [FIRST], set_size=4), "The number of bricks per set is 3."),
        (expect.lacks_bricks("data", [THIRD]), f"The volume still contains {THIRD}."),
        (expect.bricks_respond("data", [FIRST, SECOND]), f"Offline: {FIRST}, {SECOND}."),
        (expect.brick_stopped("data", FIRST), f"Brick {FIRST} is still running."),
        (expect.brick_stopped("data", SECOND), ""),
        (expect.no_rebalance("data"), "A rebalance of data is running."),
        (expect.no_removal("data"), ""),
        (expect.option_is("data", "cluster.self-heal-daemon", "enable"), ""),
        (expect.option_is("data", "network.ping-timeout", "10"), "network.ping-timeout is 9."),
        (expect.option_is("data", "network.ping-timeout", None), "network.ping-timeout is 9."),
        (expect.option_is("data", "features.quota", "on"), "features.quota is not set."),
        (expect.option_is_off("data", "features.quota"), ""),
        (expect.peer_is_member("node4", member=False), "node4 is still in the pool."),
    ],
)
def test_verifier_describes_difference(condition, difference):
    nodes = FakeNodes(lambda _node, _words: ok(STATUS))
    pool = Pool(GlusterClient(nodes), nodes, lambda _job: state(DATA), lambda _job: state(DATA))
    step = Step("", "node1", Command(("true",)), "gluster")
    check = CHECK_TABLE.postconditions[condition.verifier].load(condition.args, step)
    assert check.find_difference(pool, step, Job("verify")) == difference


def test_every_verifier_named_in_a_plan_exists():
    plans = (*examples(), *gluster_verify.examples())
    steps = [step for plan in plans for step in plan.steps if step.driver != "profile"]
    named = {condition.verifier for step in steps for condition in (*step.postconditions, *step.undo_postconditions)}
    assert named - {COMMAND_VERIFIER, TASK_WAITER_VERIFIER} == set(CHECK_TABLE.postconditions)


def test_snapshot_that_triggers_auto_delete_is_destructive():
    existing = tuple(Snapshot(f"s{n}", f"id{n}", "data", True, float(n)) for n in (1, 2))
    full = SnapshotInventory(existing, SnapshotConfig(4, 50, auto_delete=True, activate_on_create=False))
    (step,) = snapshots.plan_create([DATA], "new", full, state(DATA), "lab").steps
    assert (step.risk, step.undo_text) == (Risk.DESTRUCTIVE, "Auto-delete permanently removes snapshot s1")
    roomy = replace(full, config=replace(full.config, soft_percent=75))
    assert snapshots.plan_create([DATA], "new", roomy, state(DATA), "lab").risk is Risk.SAFE
    with pytest.raises(InvalidInput, match="remove s1 before it is restored"):
        snapshots.plan_restore(existing[0], full, state(DATA), "lab", backup_snapshot_name="new")


@pytest.mark.parametrize(
    ("error", "remedy"), [("AttributeError: no attribute 'readfp'", "read_file"), ("ImportError: xattr", "reinstall")]
)
def test_geo_replication_is_rejected_when_gsyncd_crashes(error, remedy):
    ready = [
        GeoPrerequisites("node2", True, True, True),
        parse_prerequisites(make_response("sh", f"yes yes no {error}\nPermission denied\n")),
    ]
    with pytest.raises(InvalidInput, match=f"crashes on node1: {error}") as refusal:
        geo.plan_create(DATA, SecondaryVolume("far", "copy", "root"), ready, [], state(DATA), "lab")
    assert remedy in refusal.value.hint


@pytest.mark.parametrize(
    ("found", "status", "says_same"),
    [
        (PeerDiagnosis(("node1", "node2")), Exit.OK, True),
        (PeerDiagnosis(("node1", "node2"), node_errors={"node3": "connection timeout"}), Exit.UNREACHABLE, True),
        (PeerDiagnosis(node_errors={"node1": "connection timeout"}), Exit.UNREACHABLE, False),
    ],
)
def test_diagnosis_does_not_vouch_for_unreadable_nodes(monkeypatch, capsys, found, status, says_same):
    monkeypatch.setattr(peers_cli, "_read_diagnosis", lambda _session: (state(), None, found))
    assert peers_cli.diagnose(None, Namespace(json=False)) is status
    assert ("configuration is identical on" in capsys.readouterr().out) is says_same
