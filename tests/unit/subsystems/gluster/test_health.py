"""The problems and timeline events of the pool."""

from dataclasses import replace

from nasclustergui.core.events import Action, Severity
from nasclustergui.subsystems.gluster.events import events_between
from nasclustergui.subsystems.gluster.health import find_problems
from nasclustergui.subsystems.gluster.model import (
    GlusterState,
    PeerState,
    TaskKind,
    TaskState,
    VolumeStatus,
    VolumeType,
)
from tests.recorded.pools import GIB, brick, peer, state, task, volume, with_bricks

START = Action("gluster.start-force", "data", "Start offline bricks…")


def titles(found: GlusterState) -> list[tuple[Severity, str]]:
    return [(p.severity, p.title) for p in find_problems(found)]


def events(old: GlusterState, new: GlusterState) -> list[str]:
    return [event.title for event in events_between(old, new)]


def test_a_healthy_pool_has_no_problems() -> None:
    assert find_problems(state(volume(), volume(VolumeType.DISPERSE, (1, 2, 3, 4), name="cold"))) == ()


def test_oversized_disperse_set_cannot_be_mounted() -> None:
    wide = volume(VolumeType.DISPERSE, (1, 2, 3), "wide")
    found = [titles(state(replace(wide, disperse=n + 2, redundancy=2))) for n in (16, 17)]
    assert [(Severity.CRITICAL, "Volume wide cannot be mounted") in each for each in found] == [False, True]


def test_stopped_volume_is_not_a_problem() -> None:
    down = with_bricks(volume(), {"online": False}, {"online": False}, {"online": False})
    assert find_problems(state(replace(down, status=VolumeStatus.STOPPED))) == ()


def test_set_with_offline_brick() -> None:
    (found,) = find_problems(state(with_bricks(volume(), {"online": False})))
    assert found.severity is Severity.CRITICAL  # clients have access, but would not after one more failure
    assert found.title == "Volume data: 2 of 3 replicas online"
    assert "One more node failure may interrupt access." in found.text
    assert "node1:/bricks/d1/data0" in found.text
    assert found.action == START
    assert (found.key, found.silenced_with_nodes) == ("gluster/data/set/1", ("node1",))


def test_arbiter_does_not_count_as_replica() -> None:
    whole = volume(VolumeType.ARBITER)
    (found,) = find_problems(state(with_bricks(whole, None, None, {"online": False})))
    assert found.title == "Volume data: an arbiter is offline, all replicas are online"
    (found,) = find_problems(state(with_bricks(whole, {"online": False})))
    assert found.title == "Volume data: 1 of 2 replicas online"


def test_no_reboot_warning_if_no_other_bricks_exist() -> None:
    (found,) = find_problems(state(with_bricks(volume(VolumeType.DISTRIBUTE, (1,)), {"online": False})))
    assert not [todo for todo in found.advice if "other nodes" in todo]


def test_degraded_set_among_several() -> None:
    two_sets = volume(VolumeType.REPLICATE, (1, 2, 3, 2, 3, 4), size=3)
    (found,) = find_problems(state(with_bricks(two_sets, None, None, None, {"online": False})))
    assert found.title == "Volume data: 2 of 3 replicas online in one set"
    assert found.key == "gluster/data/set/2"


def test_wide_set_tolerates_another_failure() -> None:
    wide = volume(VolumeType.DISPERSE, range(1, 7), redundancy=2)
    (found,) = find_problems(state(with_bricks(wide, {"online": False})))
    assert found.title == "Volume data: 5 of 6 fragments online in set 1"
    assert found.severity is Severity.WARN
    assert "can tolerate one more node failure" in found.text


def test_lost_access_is_critical_and_first() -> None:
    dead = with_bricks(volume(), {"online": False}, {"online": False})
    partly = with_bricks(volume(VolumeType.DISTRIBUTE, (1, 2), name="scratch"), {"online": False})
    found = titles(state(partly, dead, peers=[peer(1), peer(2, PeerState.DISCONNECTED)]))
    assert found[:2] == [
        (Severity.CRITICAL, "Volume scratch: clients cannot access some of the files"),
        (Severity.CRITICAL, "Volume data: clients have no access"),
    ]
    assert found[2][0] is Severity.WARN


def test_read_only_dispersed_volume() -> None:
    guarded = volume(VolumeType.DISPERSE, (1, 2, 3, 4), options={"disperse.quorum-count": "4"})
    assert titles(state(with_bricks(guarded, {"online": False})))[0] == (
        Severity.CRITICAL,
        "Volume data: clients can read but not write",
    )


def test_unknown_bricks_are_as_severe_as_offline_ones() -> None:
    unknown = with_bricks(volume(), {"online": None}, {"online": None})
    (found,) = find_problems(state(unknown))
    assert (found.severity, found.key) == (Severity.CRITICAL, "gluster/data/unknown")
    assert found.text.endswith("If these bricks are offline: Volume data: clients have no access.")
    assert "node1:/bricks/d1/data0, node2:" in found.text
    assert [p.key for p in find_problems(state(unknown, status_error="It hangs"))] == ["gluster/status"]
    (odd,) = find_problems(state(with_bricks(volume(), {"online": None, "path": "/bricks/d1/\udcff"})))
    assert "node1:/bricks/d1/\\xff." in odd.text
    assert "not valid UTF-8" in odd.advice[0]


def test_unknown_bricks_are_silenced_with_their_node_only_if_clients_keep_access() -> None:
    (one,) = find_problems(state(with_bricks(volume(), {"online": None})))
    assert one.silenced_with_nodes == ("node1",)
    (two,) = find_problems(state(with_bricks(volume(), {"online": None}, {"online": None})))
    assert two.silenced_with_nodes == ()


def test_pending_brick_status_is_not_critical() -> None:
    new = with_bricks(volume(), {"online": None, "status_pending": True})
    assert [(p.severity, p.key) for p in find_problems(state(new))] == [(Severity.UNKNOWN, "gluster/data/unknown")]
    late = state(new, status_error="GlusterFS is slow to report the brick status.", status_read_at=0.0)
    assert [(p.severity, p.key) for p in find_problems(late)] == [(Severity.UNKNOWN, "gluster/status")]


def test_peer_problems() -> None:
    peers = [peer(1), peer(2, PeerState.REJECTED), peer(3, PeerState.JOINING), peer(4, PeerState.DISCONNECTED)]
    found = state(peers=peers, node_errors={"node4": "node4: glusterd is not running"})
    assert titles(found) == [
        (Severity.WARN, "Peer node2 is rejected by the pool"),
        (Severity.WARN, "Peer node4 is disconnected"),
        (Severity.BUSY, "Peer node3 is joining the pool"),
    ]
    assert find_problems(found)[1].text.endswith("(glusterd is not running)")
    assert find_problems(found)[1].subject == "node4"


def test_rejected_peer_outranks_the_unknown_brick_status_that_it_causes() -> None:
    peers = [peer(1), peer(2, PeerState.REJECTED), peer(3)]
    cause, consequence = find_problems(state(with_bricks(volume(), {}, {"online": None}), peers=peers))
    assert cause.title == "Peer node2 is rejected by the pool"
    assert cause.text.endswith("GlusterFS reports no status for this peer's bricks of data.")
    assert (cause.severity, cause.urgency) > (consequence.severity, consequence.urgency)
    assert consequence.action == cause.action


def test_disconnected_peer_with_running_bricks() -> None:
    peers = [peer(1, PeerState.DISCONNECTED), peer(2), peer(3)]
    running = find_problems(state(volume(), peers=peers))
    dead = find_problems(state(with_bricks(volume(), {"online": False}), peers=peers))
    assert "still running" in running[0].text
    assert any("The peer's bricks are offline" in p.text for p in dead)


def test_backlog_is_in_progress_and_split_brain_is_critical() -> None:
    healing = with_bricks(volume(), {"heal_pending": 15}, {"heal_pending": 15}, {"heal_pending": 0})
    (found,) = find_problems(state(healing))
    assert (found.severity, found.title) == (Severity.BUSY, "Volume data: 15 entries pending heal")
    assert found.action == Action("gluster.healing", "data", "Show self-heal")
    split = with_bricks(healing, {"split_brain_count": 2})
    assert titles(state(split)) == [(Severity.CRITICAL, "Volume data: 2 files are in split-brain")]


def test_unknown_backlog() -> None:
    (found,) = find_problems(state(volume(), heal_errors={"data": "node2: no answer"}))
    assert (found.severity, found.text) == (Severity.UNKNOWN, "node2: no answer")


def test_rebalanced_volume_has_a_notice_while_lookups_are_optimized() -> None:
    single_set = volume(tasks=(task(TaskKind.REBALANCE, TaskState.COMPLETED),))
    added = tuple(replace(brick, path=f"{brick.path}-added") for brick in single_set.bricks)
    rebalanced = replace(single_set, bricks=single_set.bricks + added)
    assert titles(state(rebalanced)) == [
        (Severity.INFO, "Volume data: clients may not find some files after the rebalance")
    ]
    assert titles(state(replace(rebalanced, options={"cluster.lookup-optimize": "off"}))) == []
    assert titles(state(replace(rebalanced, tasks=()))) == []


def test_task_problems() -> None:
    def title(kind: TaskKind, status: TaskState) -> list[tuple[Severity, str]]:
        return titles(state(replace(volume(), tasks=(task(kind, status),))))

    assert title(TaskKind.REBALANCE, TaskState.RUNNING) == [(Severity.BUSY, "Volume data: rebalance in progress")]
    assert title(TaskKind.REBALANCE, TaskState.COMPLETED) == []
    assert title(TaskKind.REBALANCE, TaskState.FAILED) == [(Severity.WARN, "Volume data: rebalance failed")]
    assert title(TaskKind.FIX_LAYOUT, TaskState.STALE) == [(Severity.WARN, "Volume data: fix-layout has stalled")]
    assert title(TaskKind.REMOVE_BRICK, TaskState.RUNNING)[0][0] is Severity.BUSY
    assert title(TaskKind.REMOVE_BRICK, TaskState.COMPLETED) == [
        (Severity.INFO, "Volume data: brick removal is ready to commit")
    ]
    assert title(TaskKind.REMOVE_BRICK, TaskState.NOT_STARTED) == [
        (Severity.WARN, "Volume data: brick removal is paused because the nodes are offline")
    ]
    assert title(TaskKind.REMOVE_BRICK, TaskState.FAILED) == [
        (Severity.WARN, "Volume data: brick removal did not migrate all files")
    ]


def test_full_set_is_reported_even_if_volume_has_space() -> None:
    two = volume(VolumeType.DISTRIBUTE, (1, 2))
    assert titles(state(with_bricks(two, {"free": 14 * GIB}))) == [
        (Severity.WARN, "A set of volume data is nearly full")
    ]
    assert find_problems(state(with_bricks(two, {"free": 16 * GIB}))) == ()
    arbiter = volume(VolumeType.ARBITER)
    assert find_problems(state(with_bricks(arbiter, None, None, {"free": 5 * GIB}))) == ()


def test_unreadable_brick_status() -> None:
    (found,) = find_problems(
        state(volume(), status_error="glusterd on node3 does not answer.", status_hint="Restart it.")
    )
    assert (found.severity, found.advice) == (Severity.UNKNOWN, ("Restart it.",))
    assert "Brick status as of" in found.text


def test_node_blocking_glusterfs_is_a_warning() -> None:
    why = "glusterd on node3 does not answer, and all of gluster waits for it"
    (found,) = find_problems(state(volume(), status_error=why, status_hint="Restart it.", blocking_nodes=("node3",)))
    assert (found.severity, found.title) == (Severity.WARN, "GlusterFS is waiting for node3")
    assert found.text.startswith(f"{why}. Brick status as of")
    assert found.action == Action("gluster.read", "", "Refresh"), "the node itself may be away"
    (found,) = find_problems(state(volume(), status_error=why, blocking_nodes=("node3",), hung_nodes=("node3",)))
    assert found.action == Action("gluster.restart-glusterd", "node3", "Restart glusterd…")


def test_bricks_of_disconnected_peer_need_its_glusterd() -> None:
    peers = [peer(1, PeerState.DISCONNECTED), peer(2), peer(3)]
    found = find_problems(state(with_bricks(volume(), {"online": False}), peers=peers))[0]
    assert found.advice[0].startswith("Bring node1 back online, or start glusterd there")
    assert found.action == Action("gluster.peers", "node1", "Show peer")
    both = find_problems(state(with_bricks(volume(), {"online": False}, {"online": False}), peers=peers))[0]
    assert both.advice[0].startswith("Bring node1 back")
    assert both.advice[1].startswith("Start the offline bricks.")
    assert both.action == START


def test_lost_server_quorum_is_reported_as_cause() -> None:
    guarded = volume(VolumeType.DISTRIBUTE, (1, 2), options={"cluster.server-quorum-type": "server"})
    down = with_bricks(guarded, {"online": False}, {"online": False})
    peers = [peer(1), peer(2), peer(3, PeerState.DISCONNECTED), peer(4, PeerState.DISCONNECTED)]
    found = find_problems(state(down, peers=peers))[0]
    assert found.title == "Volume data: server quorum lost, clients have no access"
    assert found.text.startswith("2 of 4 peers are connected, but 3 are required")
    assert found.advice[0].startswith("Bring node3, node4 back")
    assert found.action == Action("gluster.quorum", "data", "Show quorum")
    assert find_problems(state(guarded, peers=peers[:3]))[0].severity is Severity.WARN


def test_fully_offline_volume_is_reported_once() -> None:
    down = with_bricks(volume(VolumeType.DISTRIBUTE, (1, 2)), {"online": False}, {"online": False})
    assert titles(state(down)) == [(Severity.CRITICAL, "Volume data: clients have no access")]


def test_no_events_without_changes() -> None:
    assert events_between(state(volume()), state(volume())) == ()


def test_volume_lifecycle_events() -> None:
    created = replace(volume(), status=VolumeStatus.CREATED)
    stopped = replace(volume(), status=VolumeStatus.STOPPED)
    assert events(state(), state(created)) == ["Volume data was created"]
    assert events(state(created), state(volume())) == ["Volume data was started"]
    assert events(state(volume()), state(stopped)) == ["Volume data was stopped"]
    assert events(state(stopped), state()) == ["Volume data was deleted"]


def test_recreated_volume_with_same_name() -> None:
    again = replace(volume(), uuid="other")
    assert events(state(volume()), state(again)) == ["Volume data was created", "Volume data was deleted"]


def test_brick_offline_and_online_events() -> None:
    down = with_bricks(volume(), {"online": False})
    assert events(state(volume()), state(down)) == ["data: brick went offline"]
    assert events(state(down), state(volume())) == ["data: brick is back online"]
    assert [e.text for e in events_between(state(volume()), state(down))] == ["node1:/bricks/d1/data0"]
    all_down = with_bricks(volume(), *({"online": False},) * 3)
    assert events(state(volume()), state(all_down)) == ["data: 3 bricks went offline"]
    assert events(state(with_bricks(volume(), {"online": None})), state(down)) == []


def test_brick_added_and_removed_events() -> None:
    more = replace(volume(VolumeType.DISTRIBUTE), bricks=(*volume(VolumeType.DISTRIBUTE).bricks, brick(4, "/b/x")))
    few = volume(VolumeType.DISTRIBUTE)
    assert events(state(few), state(more)) == ["data: brick added"]
    assert events(state(more), state(few)) == ["data: brick removed"]


def test_peer_events() -> None:
    three = [peer(1), peer(2), peer(3)]
    four = [peer(1), peer(2), peer(3), peer(4)]
    lost = [peer(1), peer(2), peer(3, PeerState.DISCONNECTED)]
    assert events(state(peers=three), state(peers=four)) == ["node4 joined the pool"]
    assert events(state(peers=four), state(peers=three)) == ["node4 left the pool"]
    assert events(state(peers=three), state(peers=lost)) == ["Peer node3 disconnected"]
    assert events(state(peers=lost), state(peers=three)) == ["Peer node3 connected"]


def test_heal_events_report_peak_backlog() -> None:
    clean = with_bricks(volume(), *({"heal_pending": 0},) * 3)
    few = with_bricks(clean, {"heal_pending": 3}, {"heal_pending": 3})
    assert events(state(clean), state(few)) == ["data: 3 files pending heal"]
    assert events(state(few), state(clean)) == ["data: 3 files healed"]
    assert events(state(replace(few, peak_heal_backlog=15)), state(clean)) == ["data: 15 files healed"]


def test_backlog_hidden_by_offline_brick_is_not_reported_as_healed() -> None:
    few = with_bricks(volume(), {"heal_pending": 3}, {"heal_pending": 0}, {"heal_pending": 0})
    hidden = with_bricks(few, {"online": False, "heal_pending": None})
    assert events(state(few), state(hidden)) == ["data: brick went offline"]


def test_task_events() -> None:
    def at(status: TaskState) -> GlusterState:
        return state(replace(volume(), tasks=(task(TaskKind.REBALANCE, status),)))

    assert events(state(volume()), at(TaskState.RUNNING)) == ["Rebalance of data started"]
    assert events(at(TaskState.RUNNING), at(TaskState.COMPLETED)) == ["Rebalance of data finished"]
    assert events(at(TaskState.RUNNING), at(TaskState.FAILED)) == ["Rebalance of data failed"]
    assert events(at(TaskState.RUNNING), state(volume())) == ["Rebalance of data was stopped"]
    assert events(at(TaskState.COMPLETED), state(volume())) == []


def test_bricks_with_files_left_behind_are_not_announced_as_empty() -> None:
    running = task(TaskKind.REMOVE_BRICK)
    completed = replace(
        running, state=TaskState.COMPLETED, node_progress=(replace(running.node_progress[0], skipped=3),)
    )
    (event,) = events_between(state(volume(tasks=(running,))), state(volume(tasks=(completed,))))
    assert event.title == "Volume data: brick removal did not migrate all files"
    assert event.severity is Severity.WARN


def test_files_are_not_announced_as_healed_when_their_source_cannot_be_read() -> None:
    before = with_bricks(volume(nodes=(1, 2)), {"heal_pending": 40}, {"heal_pending": 0})
    assert not events_between(state(before), state(with_bricks(before, {"heal_pending": None})))


def test_running_node_is_not_to_be_brought_online() -> None:
    peers = (peer(1, PeerState.DISCONNECTED), peer(2), peer(3))
    pool = state(with_bricks(volume(), {"online": False}), peers=peers, nodes_without_glusterd=("node1",))
    assert {problem.advice[0].partition(" (")[0] for problem in find_problems(pool)} == {"Start glusterd on node1"}
