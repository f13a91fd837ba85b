"""GlusterManager against a fake pool: reading the state, checking preconditions and handling faults."""

import threading
from collections.abc import Callable, Iterator
from dataclasses import replace

import pytest

from nasclustergui.core.errors import InvalidInput, OutcomeUnknown, PlanOutdated, ServiceDown, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster import client, commands
from nasclustergui.subsystems.gluster import manager as module
from nasclustergui.subsystems.gluster.manager import GlusterManager
from nasclustergui.subsystems.gluster.model import GlusterState, PeerState, TaskState, VolumeStatus
from tests.recorded.fake_gluster import DOWN, TIMED_OUT, FakeNodes, Reply, ok, recorded, refused
from tests.recorded.folder import words

VERSION = recorded("version")
NODES = ("node1", "node2", "node3", "node4")
Argv = tuple[str, ...]
ManagerFactory = Callable[..., GlusterManager]


def seen_from(node: str, reply: Reply) -> Reply:
    """Convert node1's pool list to another node's view, in which that node is "localhost"."""
    name = f"<hostname>{node}</hostname>"
    if isinstance(reply, Exception) or node == "node1" or name not in reply.stdout:
        return reply
    others = reply.stdout.replace("localhost", "node1")
    return replace(reply, stdout=others.replace(name, "<hostname>localhost</hostname>"))


class FakePool:
    """The recorded four-node pool, with replaceable replies and a fixed heal count per brick."""

    def __init__(self, **replies: Reply) -> None:
        self.replies: dict[str, Reply] = {
            "pool": recorded("pool-list-node4-off"),
            "info": recorded("volume-info-rep3-replaced"),
            "status": recorded("volume-status-rep3-brick-down"),
            "detail": recorded("volume-status-rep3-detail-brick-down"),
            "rebalance": recorded("rebalance-status-inprogress-2s"),
            "ps": replace(VERSION, status=1, stdout=""),
        } | replies
        self.nodes = FakeNodes(self.answer, NODES)

    def answer(self, node: str, line: Argv) -> Reply:
        key = f"{node}-down"
        if key in self.replies:
            return self.replies[key]
        match line:
            case ("--version", *_):
                return VERSION
            case ("pool", "list"):
                return seen_from(node, self.replies["pool"])
            case ("volume", "info", *_):
                return self.replies["info"]
            case ("volume", "status", _, "detail"):
                return self.replies["detail"]
            case ("volume", "status", *_):
                return self.replies["status"]
            case ("volume", "rebalance", _, "status"):
                return self.replies["rebalance"]
            case ("ps", *_):
                return self.replies["ps"]
            case ("sh", "-c", _, "sh", *paths):
                return replace(VERSION, stdout="7\n" * len(paths))
        return self.replies.get("change", ok())


@pytest.fixture
def made(request: pytest.FixtureRequest) -> Iterator[ManagerFactory]:
    managers: list[GlusterManager] = []

    def make(pool: FakePool, **names: str) -> GlusterManager:
        managers.append(GlusterManager(pool.nodes, names, "lab"))
        return managers[-1]

    yield make
    for manager in managers:
        manager.close()


def read(manager: GlusterManager) -> GlusterState:
    return manager.read(Job("poll", unlisted=True), status_timeout=5.0)


ALL_UP = {
    "pool": replace(VERSION, stdout=recorded("pool-list-node4-off").stdout.replace("<connected>0", "<connected>1"))
}


def test_state_combines_info_status_and_heal_counts(made: ManagerFactory) -> None:
    state = read(made(FakePool(**ALL_UP)))
    (volume,) = state.volumes
    assert (state.queried_node, state.version, state.status_error) == ("node1", "10.3", "")
    assert [peer.node for peer in state.peers] == list(NODES)
    assert [(b.node, b.online, b.pid) for b in volume.bricks] == [
        ("node1", True, 512),
        ("node2", False, None),
        ("node4", True, 894),
    ]
    assert [b.size for b in volume.bricks] == [1006632960] * 3
    assert [b.heal_pending for b in volume.bricks] == [7, None, 7]
    assert volume.heal_pending == volume.peak_heal_backlog == 7
    assert volume.shd_online == {"node1": True, "node2": True, "node3": True, "node4": True}
    assert state.status_read_at >= state.read_at - 5


def test_localhost_is_resolved_to_queried_node(made: ManagerFactory) -> None:
    state = read(made(FakePool()))
    assert {peer.node: peer.hostnames for peer in state.peers}["node1"] == ("node1",)


def test_heal_counts_are_read_without_lock_once_per_node(made: ManagerFactory) -> None:
    pool = FakePool(**ALL_UP)
    read(made(pool))
    scripts = [(node, line[2]) for node, line in pool.nodes.ran if line[0] == "sh"]
    counting = [node for node, script in scripts if "xattrop" in script and "nascluster/verify" not in script]
    assert sorted(counting) == ["node1", "node4"]
    assert pool.nodes.commands("volume", "heal") == []


def test_bricks_of_unreachable_node_are_offline(made: ManagerFactory) -> None:
    pool = FakePool(**{"node4-down": Unreachable("node4")})
    volume = read(made(pool)).volumes[0]
    assert [b.online for b in volume.bricks] == [True, False, False]


def test_slow_node_does_not_delay_status_of_other_bricks(made: ManagerFactory) -> None:
    pool = FakePool()
    timed_out = threading.Event()

    def answer(node: str, line: Argv) -> Reply:
        if node == "node4":
            timed_out.wait()
            return Unreachable("node4")
        return pool.answer(node, line)

    pool.nodes.script = answer
    manager = made(pool)
    try:
        while not (found := manager.read(Job("poll", unlisted=True), status_timeout=0.05).volumes[0]).bricks[0].online:
            pass
        assert [(b.online, b.status_pending) for b in found.bricks] == [(True, False), (False, False), (None, True)]
        assert found.bricks[0].size == 1006632960
    finally:
        timed_out.set()
    assert [b.online for b in read(manager).volumes[0].bricks] == [True, False, False]


def test_bricks_stay_online_when_only_glusterd_is_down(made: ManagerFactory) -> None:
    running = "/usr/sbin/glusterfsd -s node4 --brick-name /bricks/d1/rep3n -l x\n"
    volume = read(made(FakePool(ps=replace(VERSION, stdout=running)))).volumes[0]
    assert [b.online for b in volume.bricks] == [True, False, True]
    stopped = read(made(FakePool())).volumes[0]
    assert [b.online for b in stopped.bricks] == [True, False, False]


def test_multiplexed_brick_is_unknown_when_glusterd_is_down(made: ManagerFactory) -> None:
    running = "/usr/sbin/glusterfsd -s node4 --brick-name /bricks/d1/first -l x --brick-mux\n"
    brick = read(made(FakePool(ps=replace(VERSION, stdout=running)))).volumes[0].bricks[2]
    assert (brick.online, brick.status_pending) == (None, False)


def test_unreadable_brick_status_is_unknown(made: ManagerFactory) -> None:
    pool = FakePool(status=refused("Quorum not met. Volume operation not allowed."), **ALL_UP)
    state = read(made(pool))
    assert [b.online for b in state.volumes[0].bricks] == [None, None, None]
    assert state.status_read_at == 0.0
    assert "quorum" in state.status_error


NO_VOLUMES = ok("<volStatus><volumes/></volStatus>")


def omit_volume_from_status(pool: FakePool, by_name: Reply) -> None:
    """Omit the volume from `volume status all`, as GlusterFS does while another client holds its lock."""
    normal = pool.answer

    def answer(node: str, line: Argv) -> Reply:
        if line[:3] == ("volume", "status", "all"):
            return NO_VOLUMES
        return by_name if line[:2] == ("volume", "status") and line[3:] == () else normal(node, line)

    pool.nodes.script = answer


def test_volume_missing_from_status_is_queried_by_name(made: ManagerFactory) -> None:
    pool = FakePool(**ALL_UP)
    omit_volume_from_status(pool, pool.replies["status"])
    state = read(made(pool))
    assert [b.online for b in state.volumes[0].bricks] == [True, False, True]
    assert [b.size for b in state.volumes[0].bricks] == [1006632960] * 3
    assert state.status_error == ""


def test_locked_volume_has_unknown_status(made: ManagerFactory, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(client, "MAX_RETRY_DELAY", 0.0)
    pool = FakePool(**ALL_UP)
    omit_volume_from_status(
        pool, refused("Another transaction is in progress for rep3. Please try again after some time.", 30802)
    )
    state = read(made(pool))
    assert [b.online for b in state.volumes[0].bricks] == [None, None, None]
    assert state.status_error


def test_volume_stopped_during_read_is_not_an_error(made: ManagerFactory) -> None:
    pool = FakePool(**ALL_UP)
    omit_volume_from_status(pool, refused("Volume rep3 is not started"))
    state = read(made(pool))
    assert [b.online for b in state.volumes[0].bricks] == [None, None, None]
    assert state.status_error == ""


def test_previous_brick_status_is_kept_with_its_timestamp(made: ManagerFactory) -> None:
    pool = FakePool(**ALL_UP)
    manager = made(pool)
    first = read(manager)
    pool.replies["status"] = refused("Commit failed on node2. Please check log file for details.")
    manager.invalidate_cache()
    second = read(manager)
    assert [b.online for b in second.volumes[0].bricks] == [True, False, True]
    assert second.status_read_at == first.status_read_at
    assert second.status_error == "node1: the operation failed on node2"


def test_hung_glusterd_on_other_node_is_identified(made: ManagerFactory) -> None:
    pool = FakePool(status=TIMED_OUT, **ALL_UP)
    normal = pool.answer

    def answer(node: str, line: Argv) -> Reply:
        return TIMED_OUT if node == "node3" and line == ("pool", "list") else normal(node, line)

    pool.nodes.script = answer
    state = read(made(pool))
    assert state.status_error == "glusterd on node3 is not responding, which blocks GlusterFS commands."
    assert "node3" in state.node_errors


def test_bricks_of_newly_unreachable_node_become_unknown(made: ManagerFactory) -> None:
    pool = FakePool(**ALL_UP)
    manager = made(pool)
    read(manager)
    pool.replies |= {"status": TIMED_OUT, "node4-down": Unreachable("node4")}
    manager.invalidate_cache()
    state = read(manager)
    assert [b.online for b in state.volumes[0].bricks] == [True, False, None]
    assert "node4 cannot be reached" in state.status_error
    assert state.blocking_nodes == ("node4",)


def test_hung_status_query_does_not_block_poll(made: ManagerFactory) -> None:
    release = threading.Event()
    pool = FakePool(**ALL_UP)
    normal = pool.answer

    def answer(node: str, line: Argv) -> Reply:
        if line[:2] == ("volume", "status"):
            release.wait(10)
        return normal(node, line)

    pool.nodes.script = answer
    manager = made(pool)
    for _ in range(3):
        state = manager.read(Job("poll"), status_timeout=0.0)
        assert state.volumes[0].bricks[0].online is None
    release.set()
    assert read(manager).volumes[0].bricks[0].online is True
    assert len([1 for _n, line in pool.nodes.ran if line == ("volume", "status", "all")]) == 1


def test_one_off_query_waits_for_a_busy_pool(made: ManagerFactory, monkeypatch: pytest.MonkeyPatch) -> None:
    release = threading.Event()
    pool = FakePool(**ALL_UP)

    def answer(node: str, line: Argv) -> Reply:
        if line[:2] == ("volume", "status"):
            release.wait()
        return pool.answer(node, line)

    pool.nodes.script = answer
    manager = made(pool)
    first_attempt = manager._read_awaiting_status

    def release_when_overdue(job: Job) -> GlusterState:
        state = first_attempt(job)
        release.set()
        assert state.status_error
        return state

    monkeypatch.setattr(manager, "_read_awaiting_status", release_when_overdue)
    monkeypatch.setattr(module, "BUSY_POOL_STATUS_TIMEOUT", 600)
    state = manager.read_once(Job("status"))
    assert (state.status_error, state.volumes[0].bricks[0].online) == ("", True)


def test_background_exception_is_raised(made: ManagerFactory) -> None:
    pool = FakePool(**ALL_UP, status=ZeroDivisionError("bug"))
    with pytest.raises(ZeroDivisionError):
        read(made(pool))


def test_read_fails_when_no_node_responds(made: ManagerFactory) -> None:
    pool = FakePool(**{f"{node}-down": Unreachable(node) for node in NODES})
    with pytest.raises(ServiceDown, match="cannot be queried on any node"):
        read(made(pool))


def test_read_falls_back_to_another_node(made: ManagerFactory) -> None:
    state = read(made(FakePool(**{"node1-down": DOWN})))
    assert state.queried_node == "node2"
    assert state.node_errors["node1"] == "node1: glusterd is not running"


def test_peers_with_other_host_names_are_identified_by_uuid(made: ManagerFactory) -> None:
    pool_list = recorded("pool-list-node4-off").stdout
    own = "<uuid>{uuid}</uuid>\n<hostname>localhost</hostname>\n<connected>1</connected>"
    renamed = pool_list.replace("<hostname>node3</hostname>", "<hostname>storage-c</hostname>")
    pool = FakePool(pool=replace(VERSION, stdout=renamed))
    normal = pool.answer
    uuid3 = "f48c6688-55fd-42c3-a5db-2684fd7b22ce"

    def answer(node: str, line: Argv) -> Reply:
        if node == "node3" and line == ("pool", "list"):
            return ok(f"<peerStatus><peer>{own.format(uuid=uuid3)}</peer></peerStatus>")
        return normal(node, line)

    pool.nodes.script = answer
    peers = {peer.uuid: peer.node for peer in read(made(pool)).peers}
    assert peers[uuid3] == "node3"
    named = read(made(FakePool(pool=replace(VERSION, stdout=renamed)), **{"storage-c": "node3"}))
    assert {peer.uuid: peer.node for peer in named.peers}[uuid3] == "node3"


def test_running_rebalance_includes_progress(made: ManagerFactory) -> None:
    pool = FakePool(
        info=recorded("volume-info-dist-while-rebalance"),
        status=recorded("volume-status-dist-with-rebalance-task-inprogress"),
        detail=recorded("volume-status-dist-detail-after"),
        **ALL_UP,
    )
    (task,) = read(made(pool)).volumes[0].tasks
    assert (task.state, len(task.node_progress)) == (TaskState.RUNNING, 4)


def test_rebalance_without_status_is_stale(made: ManagerFactory) -> None:
    pool = FakePool(
        info=recorded("volume-info-dist-while-rebalance"),
        status=recorded("volume-status-dist-with-rebalance-task-inprogress"),
        detail=recorded("volume-status-dist-detail-after"),
        rebalance=recorded("rebalance-status-from-node2-stale"),
        **ALL_UP,
    )
    (task,) = read(made(pool)).volumes[0].tasks
    assert task.state is TaskState.STALE


def test_non_utf8_path_does_not_hide_volume(made: ManagerFactory) -> None:
    broken = replace(
        VERSION, status=1, stdout="", stderr="parser error : Input is not proper UTF-8, indicate encoding !"
    )
    plain = (
        "\nVolume Name: odd\nType: Distribute\nVolume ID: id-odd\nStatus: Started\nNumber of Bricks: 1\n"
        "Transport-type: tcp\nBricks:\nBrick1: node1:/bricks/lat\udce9n\n"
    )
    pool = FakePool(status=broken, detail=broken, **ALL_UP)
    normal = pool.answer

    def answer(node: str, line: Argv) -> Reply:
        if line[:2] == ("volume", "info"):
            xml_asked = pool.nodes.ran.count((node, line)) == 1
            return broken if xml_asked else replace(VERSION, stdout=plain)
        return normal(node, line)

    pool.nodes.script = answer
    state = read(made(pool))
    assert [v.name for v in state.volumes] == ["odd"]
    assert state.volumes[0].bricks[0].node == "node1"
    assert state.volumes[0].bricks[0].online is None


USED = {"bricks": "node1:/bricks/d1/rep3"}


def step(check: str, **args: str) -> Step:
    return Step(
        "step",
        "node1",
        commands.volume_start("rep3"),
        "gluster",
        precondition=check,
        driver_args={"volume": "rep3"} | args,
    )


@pytest.mark.parametrize(
    ("check", "args", "sentence"),
    [
        ("volume_absent", {}, "A volume named rep3 has been created in the meantime."),
        ("volume_exists", {"volume": "gone"}, "Volume gone no longer exists."),
        ("volume_not_started", {}, "Volume rep3 has been started in the meantime."),
        ("volume_started", {"volume": "gone"}, "Volume gone no longer exists."),
        ("same_volume", {"id": "another"}, "rep3 is no longer the same volume as when the plan was made."),
        ("rebalance_running", {}, "The rebalance of rep3 has already ended."),
        (
            "bricks_unused",
            {"bricks": "node1:/bricks/d1/rep3"},
            "node1:/bricks/d1/rep3 is now a brick of volume rep3.",
        ),
        ("peers_connected", {}, "GlusterFS would reject this while peers are disconnected: node4."),
        ("volume_exists peers_connected", {}, "GlusterFS would reject this while peers are disconnected: node4."),
    ],
)
def test_preconditions_are_checked_against_current_state(
    made: ManagerFactory, check: str, args: dict[str, str], sentence: str
) -> None:
    with pytest.raises(PlanOutdated) as caught:
        made(FakePool()).check_precondition(step(check, **args), Job("check"))
    assert str(caught.value) == sentence


def test_satisfied_preconditions_pass(made: ManagerFactory) -> None:
    manager = made(FakePool())
    good = "volume_exists volume_started same_volume bricks_unused no_task"
    uuid = read(manager).volumes[0].uuid
    manager.check_precondition(step(good, id=uuid, bricks="node1:/bricks/d1/other"), Job("check"))
    manager.check_precondition(step("volume_absent", volume="new"), Job("check"))
    manager.check_precondition(step(""), Job("check"))


def test_preconditions_detect_running_task(made: ManagerFactory) -> None:
    pool = FakePool(
        info=recorded("volume-info-dist-while-rebalance"),
        status=recorded("volume-status-dist-tasks-inprogress"),
    )
    with pytest.raises(PlanOutdated, match="A rebalance of dist has started in the meantime"):
        made(pool).check_precondition(step("no_task", volume="dist"), Job("check"))
    made(pool).check_precondition(step("rebalance_running", volume="dist"), Job("check"))


def test_change_expires_cached_status(made: ManagerFactory) -> None:
    pool = FakePool(**ALL_UP)
    manager = made(pool)
    read(manager)
    before = len(pool.nodes.commands("volume", "status"))
    read(manager)
    assert len(pool.nodes.commands("volume", "status")) == before  # the cached status is still fresh
    manager.run("node1", commands.volume_start("rep3", force=True), Job("start"))
    read(manager)
    assert len(pool.nodes.commands("volume", "status")) == before + 2  # one query for the status and one for the sizes


def test_unknown_outcome_names_blocking_node(made: ManagerFactory) -> None:
    pool = FakePool(change=TIMED_OUT, **{"node3-down": TIMED_OUT})
    with pytest.raises(OutcomeUnknown) as caught:
        made(pool).run("node1", commands.volume_stop("rep3"), Job("stop"))
    assert "glusterd on node3 is not responding" in caught.value.hint


@pytest.mark.parametrize(
    "reason",
    [
        "Glusterd Syncop Mgmt brick op 'Heal' failed. Please check",
        "Commit failed on node2. Please check log file for details.",
    ],
)
def test_heal_is_retried_until_daemons_are_ready(
    made: ManagerFactory, monkeypatch: pytest.MonkeyPatch, reason: str
) -> None:
    monkeypatch.setattr(module, "HEAL_RETRY_DELAY", 0.0)
    launch = "Launching heal operation to perform index self heal on volume rep3 has been unsuccessful:\n"
    refusal = replace(VERSION, status=1, stdout="", stderr=launch + reason)
    replies: list[Reply] = [refusal, refusal, recorded("heal-start-ok")]
    pool = FakePool()
    pool.nodes.script = lambda _node, _line: replies.pop(0)
    result = made(pool).run("node1", commands.volume_heal("rep3"), Job("heal"))
    assert "successful" in result.stdout


def test_split_brain_heal_is_retried_while_the_file_is_locked(
    made: ManagerFactory, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(module, "HEAL_RETRY_DELAY", 0.0)
    locked = "Healing /f failed:Transport endpoint is not connected.\nVolume heal failed.\n"
    replies = [replace(VERSION, status=1, stdout=locked), replace(VERSION, stdout="Healed /f.\n")]
    pool = FakePool()
    pool.nodes.script = lambda _node, _line: replies.pop(0)
    heal = commands.volume_heal("rep3")
    resolve = replace(heal, argv=(*heal.argv, "split-brain", "latest-mtime", "/f"))
    assert made(pool).run("node1", resolve, Job("heal")).stdout == "Healed /f.\n"


def test_unknown_follower_is_rejected(made: ManagerFactory) -> None:
    with pytest.raises(InvalidInput, match="follow"):
        made(FakePool()).wait_for_task(replace(step(""), background_task="the-money"), Job("x"))


def test_stopped_volume_has_no_online_bricks(made: ManagerFactory) -> None:
    stopped = recorded("volume-info-stopped")
    volume = read(made(FakePool(info=stopped, status=recorded("volume-status-no-volumes")))).volumes[0]
    assert volume.status is VolumeStatus.STOPPED
    assert {b.online for b in volume.bricks} == {False}


def test_rejected_peer_is_reported_as_rejected(made: ManagerFactory) -> None:
    state = read(made(FakePool(pool=recorded("pool-list-rejected"))))
    assert PeerState.REJECTED in {peer.state for peer in state.peers}


def test_recorded_commands_match_sent_commands() -> None:
    assert words("gluster --mode=script --xml volume info")[-2:] == commands.volume_info().argv[-3:-1]
