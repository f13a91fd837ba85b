"""Following a brick removal, and the checks before its commit: current status, remaining files and only good
copies.
"""

import subprocess
from collections.abc import Callable, Sequence
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import Cancelled, NasError, UnexpectedOutput, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster import client as client_module
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.bricks import driver as module
from nasclustergui.subsystems.gluster.bricks.checks import describe_remaining_files
from nasclustergui.subsystems.gluster.bricks.driver import RemovalFollower
from nasclustergui.subsystems.gluster.bricks.only_copy import only_good_copies, read_pending_heals
from nasclustergui.subsystems.gluster.bricks.read import (
    RemainingFiles,
    parse_remaining_files,
    read_remaining_files,
    remaining_files_command,
)
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.drivers import task_waiters_by_name
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus, VolumeType
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.rebalance import not_moved
from nasclustergui.subsystems.gluster.rebalance.model import NotMovedFile, NotMovedList, NotMovedStatus
from tests.recorded.fake_gluster import BUSY, FakeNodes, Reply, ok, recorded, refused
from tests.recorded.pools import state, volume, with_bricks
from tests.support.gluster_checks import precondition_difference
from tests.support.platforms import needs_linux

RUNNING = recorded("remove-brick-status-inprogress")
COMPLETED = recorded("remove-brick-status")
PAIR = recorded("remove-brick-pair-status")
FAILURES = replace(COMPLETED, stdout=COMPLETED.stdout.replace("<failures>0<", "<failures>3<"))
SKIPPED = replace(COMPLETED, stdout=COMPLETED.stdout.replace("<skipped>0<", "<skipped>1<"))
FAILED = replace(COMPLETED, stdout=COMPLETED.stdout.replace("<status>3<", "<status>4<"))
ABORTED = replace(FAILURES, stdout=FAILURES.stdout.replace("<status>3<", "<status>4<"))
GONE = recorded("remove-brick-status-after-stop")
TASKS = recorded("remove-brick-volume-status-tasks-completed")
NO_TASKS = ok("<volStatus><volumes><volume><volName>dist</volName><tasks/></volume></volumes></volStatus>")
# Observed: while the brick's node is powered off, GlusterFS lists no node at all
NODE_OFFLINE = ok(
    "<volRemoveBrick><task-id>t</task-id><nodeCount>4</nodeCount><aggregate><files>0</files><size>0</size><lookups>0"
    "</lookups><failures>0</failures><skipped>0</skipped><status>0</status><statusStr>not started</statusStr>"
    "<runtime>0.00</runtime></aggregate></volRemoveBrick>"
)
BRICK = "node4:/bricks/d2/dist"
DISTRIBUTED = volume(VolumeType.DISTRIBUTE, (1, 2, 3, 4), name="dist")
DISTRIBUTED = with_bricks(DISTRIBUTED, None, None, None, {"path": "/bricks/d2/dist"})
NODES = ("node1", "node2", "node3", "node4")
STEP = Step("", "node1", Command(("true",)), "gluster", driver_args={"volume": "dist", "bricks": BRICK})


@pytest.fixture(autouse=True)
def no_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(client_module, "MAX_RETRY_DELAY", 0.0)
    monkeypatch.setattr(module, "POLL_INTERVAL", 0.0)


def pool_of(script: Callable[[str, tuple[str, ...]], Reply], found: GlusterState | None = None) -> Pool:
    nodes = FakeNodes(script, NODES)
    now = found or state(DISTRIBUTED)
    return Pool(GlusterClient(nodes), nodes, lambda _job: now, lambda _job: now)


def follow_removal_with(*replies: Reply, found: GlusterState | None = None, seconds: float = 1.0) -> Job:
    """Follow a removal with these replies in turn, repeating the last one."""
    left = list(replies)
    at = [0.0]

    def clock() -> float:
        at[0] += seconds
        return at[0]

    job = Job("Remove bricks")
    pool = pool_of(lambda _node, _words: left.pop(0) if len(left) > 1 else left[0], found)
    RemovalFollower(pool, "dist", [BRICK], job, clock).run()
    return job


def job_output(job: Job) -> str:
    return "\n".join(line for _at, _node, line in job.output)


def test_following_ends_when_all_files_are_migrated() -> None:
    job = follow_removal_with(RUNNING, RUNNING, COMPLETED)
    assert "node4: completed, 1,870 files migrated" in job_output(job)
    assert job.progress == 1.0
    assert "Migrating files from node4:/bricks/d2/dist: 1870 files migrated" in job.activity_text


def test_each_node_is_reported_separately() -> None:
    assert (
        "node3: completed, 242 files migrated; node4: completed, 259 files migrated"
        in follow_removal_with(PAIR).activity_text
    )


@pytest.mark.parametrize(
    ("replies", "said"),
    [
        ([RUNNING, FAILURES], "3 files could not be migrated from node4:/bricks/d2/dist; the removal was not"),
        ([RUNNING, SKIPPED], "1 file could not be migrated"),
        ([RUNNING, FAILED], "failed. It was not committed, and no files were lost"),
        ([RUNNING, recorded("remove-brick-stop-ok")], "Someone else stopped"),
        ([RUNNING, GONE], "Someone else stopped"),
    ],
)
def test_unsuccessful_end_prevents_commit(replies: Sequence[Reply], said: str) -> None:
    with pytest.raises(NasError, match=said) as error:
        follow_removal_with(*replies)
    assert error.value.hint


@pytest.mark.parametrize(
    ("reason", "statuses", "restarts", "is_complete"),
    [
        ("renamed or removed", [FAILURES, RUNNING, COMPLETED], 1, True),
        ("renamed or removed", [ABORTED, COMPLETED], 1, True),
        ("renamed or removed", [FAILURES] * 3, 2, False),
        ("renamed or removed", [SKIPPED], 0, False),
        ("renamed or removed", [FAILED], 0, False),
        ("No space left on device", [FAILURES], 0, False),
    ],
)
def test_only_vanished_entries_cause_another_pass(
    reason: str, statuses: list[Reply], restarts: int, is_complete: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    def reply(_node: str, words: tuple[str, ...]) -> Reply:
        if "status" in words:
            return next(replies)
        actions.extend({"stop", "start"}.intersection(words))
        return ok("")

    replies = iter(statuses)
    actions: list[str] = []
    listed = NotMovedList((NotMovedFile("node4", "/team/old", NotMovedStatus.FAILED, reason),))
    monkeypatch.setattr(not_moved, "read_not_moved", lambda *_arguments: listed)
    step = replace(STEP, driver_args={**STEP.driver_args, "passes": "3"})
    with nullcontext() if is_complete else pytest.raises(NasError, match="not committed"):
        module.follow_removal(pool_of(reply), step, Job("Remove bricks"))
    assert actions == ["stop", "start"] * restarts


def test_commit_by_someone_else_is_recognised() -> None:
    after = state(replace(DISTRIBUTED, bricks=DISTRIBUTED.bricks[:3]))
    with pytest.raises(NasError, match="Someone else committed"):
        follow_removal_with(RUNNING, GONE, found=after)


def test_stopped_volume_is_not_reported_as_stopped_removal() -> None:
    """Observed: GlusterFS then denies the removal, and reports it as failed once the volume is started again."""
    stopped = state(replace(DISTRIBUTED, status=VolumeStatus.STOPPED))
    denied = refused("Volume dist needs to be started to perform rebalance")
    with pytest.raises(NasError, match="was stopped while files were being migrated from its bricks") as error:
        follow_removal_with(RUNNING, denied, found=stopped)
    assert "After you start the volume" in error.value.hint


def test_offline_node_pauses_removal_until_timeout() -> None:
    job = follow_removal_with(RUNNING, NODE_OFFLINE, NODE_OFFLINE, COMPLETED)
    assert job_output(job).count("paused") == 1
    assert "The removal has not been committed." in job_output(job)
    with pytest.raises(NasError, match="are still offline; the removal was not committed"):
        follow_removal_with(RUNNING, NODE_OFFLINE, seconds=400)


def test_transient_errors_are_tolerated() -> None:
    job = follow_removal_with(RUNNING, Unreachable("node1"), BUSY, RUNNING, COMPLETED)
    assert job.progress == 1.0


def test_cancel_ends_following() -> None:
    job = Job("Remove bricks")
    job.cancel()
    with pytest.raises(Cancelled):
        RemovalFollower(pool_of(lambda _node, _words: RUNNING), "dist", [BRICK], job).run()


# ---- Checks


def run_check(name: str, script: Callable[[str, tuple[str, ...]], Reply], found: GlusterState | None = None) -> str:
    return precondition_difference(name, pool_of(script, found), STEP, Job("check"))


def answers(status: Reply, left: str = "0\n", tasks: Reply = TASKS) -> Callable[[str, tuple[str, ...]], Reply]:
    def script(_node: str, words: tuple[str, ...]) -> Reply:
        if words[0] == "sh":
            return Result(0, left)
        return tasks if words[:2] == ("volume", "status") else status

    return script


@pytest.mark.parametrize(
    ("status", "left", "said"),
    [
        (COMPLETED, "0\n", ""),
        (RUNNING, "0\n", "not empty yet: in progress"),
        (FAILED, "0\n", "failed. It was not committed"),
        (FAILURES, "0\n", "3 files could not be migrated"),
        (SKIPPED, "0\n", "1 file could not be migrated"),
        (NODE_OFFLINE, "0\n", "not empty yet: not started"),
        (GONE, "0\n", "no longer in progress"),
        (COMPLETED, "2\n\tdir/a b\n\tsock\n", "2 files remain on node4:/bricks/d2/dist"),
        (COMPLETED, "-\n", "is missing"),
    ],
)
def test_commit_requires_empty_brick(status: Reply, left: str, said: str) -> None:
    why = run_check("bricks_emptied", answers(status, left))
    assert said in why
    assert bool(why) is bool(said)


def test_removal_must_match_plan() -> None:
    assert run_check("same_removal", answers(COMPLETED)) == ""
    assert "no longer in progress" in run_check("same_removal", answers(COMPLETED, tasks=NO_TASKS))
    assert "not committed yet" in run_check("no_removal", answers(COMPLETED))
    assert run_check("no_removal", answers(COMPLETED, tasks=NO_TASKS)) == ""


def test_changed_bricks_invalidate_plan() -> None:
    step = replace(STEP, driver_args={"volume": "dist", "shape": "\n".join(b.name for b in DISTRIBUTED.bricks)})
    pool = pool_of(lambda _node, _words: ok())
    assert precondition_difference("same_shape", pool, step, Job("check")) == ""
    fewer = pool_of(lambda _node, _words: ok(), state(replace(DISTRIBUTED, bricks=DISTRIBUTED.bricks[:3])))
    assert "have changed since the plan was made" in precondition_difference("same_shape", fewer, step, Job("check"))


@pytest.mark.parametrize(
    ("told", "said"),
    [
        ("absent - 0\nend\n", ""),
        ("empty - 0\nend\n", ""),
        ("files - 3\nend\n", "is not an empty directory"),
        ("leftover - 0\nend\n", "is not an empty directory"),
        ("mount - 0\nend\n", "is not an empty directory"),
    ],
)
def test_new_replicas_require_empty_directories(told: str, said: str) -> None:
    step = replace(STEP, driver_args={"sites": "node3:/bricks/d4/data"})
    why = precondition_difference("dirs_empty", pool_of(lambda _node, _words: Result(0, told)), step, Job("check"))
    assert said in why
    assert bool(why) is bool(said)


def test_uninspectable_brick_raises() -> None:
    step = replace(STEP, driver_args={"sites": "node3:/bricks/d4/data"})
    with pytest.raises(Unreachable):
        precondition_difference("dirs_empty", pool_of(lambda _node, _words: Unreachable("node3")), step, Job("check"))
    with pytest.raises(UnexpectedOutput, match="its node is not in the profile"):
        read_remaining_files(pool_of(lambda _n, _w: ok()), [replace(DISTRIBUTED.bricks[0], node="")], Job("check"))
    assert "removal" in task_waiters_by_name()


# ---- Remaining files


@needs_linux("the tools of a node")
def test_script_counts_files_visible_to_clients(tmp_path: Path) -> None:
    brick = tmp_path / "brick"
    (brick / ".glusterfs" / "00").mkdir(parents=True)
    (brick / ".glusterfs" / "00" / "gfid").write_text("gluster's own")
    (brick / "dir").mkdir()
    pointer = brick / "dir" / "moved"
    pointer.touch()
    pointer.chmod(0o1000)
    assert count_remaining(brick, tmp_path / "none") == (RemainingFiles(0), RemainingFiles(None))
    (brick / "dir" / "a b").write_text("x")
    (brick / "empty").touch()
    (brick / "link").symlink_to("dir")
    half = brick / "half"  # a partly migrated file
    half.write_text("x")
    half.chmod(0o3644)
    (found,) = count_remaining(brick)
    assert found.file_count == 4
    assert set(found.names) == {"dir/a b", "empty", "link", "half"}


def count_remaining(*bricks: Path) -> tuple[RemainingFiles, ...]:
    command = remaining_files_command([str(brick) for brick in bricks])
    told = subprocess.run([str(w) for w in command.argv], capture_output=True, text=True, check=True).stdout
    return parse_remaining_files(GlusterResponse(command, Result(0, told), "node1"), len(bricks))


@pytest.mark.parametrize("text", ["", "0\n0\n", "many\n", "0\nx\n"])
def test_malformed_remaining_files_output_raises(text: str) -> None:
    with pytest.raises(UnexpectedOutput):
        parse_remaining_files(GlusterResponse(remaining_files_command(["/b"]), Result(0, text), "node1"), 1)


def test_long_list_of_remaining_files_is_shortened() -> None:
    said = describe_remaining_files({"node1:/b": RemainingFiles(0), "node2:/b": RemainingFiles(1200, ("a", "b"))})
    assert said.startswith("1,200 files remain on node2:/b")
    assert "a, b, …" in said
    assert "Retry the removal." in said
    assert "copy each file through a client mount" in said


# ---- Pending heals


def heal_script(info: Reply, disks: str = "4\n", split: Reply | None = None) -> Callable[[str, tuple[str, ...]], Reply]:
    def script(_node: str, words: tuple[str, ...]) -> Reply:
        if words[0] == "sh":
            return Result(0, disks)
        return (split or ok("<healInfo><bricks/></healInfo>")) if words[-1] == "split-brain" else info

    return script


def rep3() -> Volume:
    found = volume(VolumeType.REPLICATE, (1, 2, 4), name="rep3")
    return with_bricks(found, {"path": "/bricks/d1/rep3"}, {"path": "/bricks/d1/rep3"}, {"path": "/bricks/d1/rep3n"})


def test_offline_brick_is_counted_on_its_disk() -> None:
    pending = read_pending_heals(pool_of(heal_script(recorded("heal-info-node4-off"))), rep3(), Job("read"))
    assert dict(pending) == {"node1:/bricks/d1/rep3": 0, "node2:/bricks/d1/rep3": 0, "node4:/bricks/d1/rep3n": 4}
    assert pending.entries_by_brick["node1:/bricks/d1/rep3"] == frozenset()


def test_offline_node_leaves_its_brick_unknown() -> None:
    def script(node: str, words: tuple[str, ...]) -> Reply:
        return Unreachable(node) if node == "node4" else heal_script(recorded("heal-info-node4-off"))(node, words)

    assert read_pending_heals(pool_of(script), rep3(), Job("read"))["node4:/bricks/d1/rep3n"] is None


def heal_lists(*counts: int) -> Reply:
    """Return `heal info` with this many entries on each of the first bricks. The other brick reports nothing."""
    bricks = ""
    for brick, count in zip(rep3().bricks, counts, strict=False):
        files = "".join(f'<file gfid="{number:032x}">/{number}</file>' for number in range(count))
        summary = f"<status>Connected</status><numberOfEntries>{count}</numberOfEntries>"
        bricks += f"<brick><name>{brick.name}</name>{files}{summary}</brick>"
    return ok(f"<healInfo><bricks>{bricks}</bricks></healInfo>")


@pytest.mark.parametrize(
    ("readings", "is_refused"),
    [
        pytest.param([(2, 2)], False, id="equal"),
        pytest.param([(2, 4), (4, 4)], False, id="a client wrote in between"),
        pytest.param([(2, 4)] * 4, True, id="a brick is behind"),
        pytest.param([(200, 202)], True, id="too long to read again"),
    ],
)
def test_differing_lists_are_read_again_before_a_failed_brick_is_refused(
    readings: list[tuple[int, int]], is_refused: bool
) -> None:
    unread = list(readings)

    def script(node: str, words: tuple[str, ...]) -> Reply:
        if node == "node4":
            return Unreachable(node)
        return ok("<healInfo><bricks/></healInfo>") if words[-1] == "split-brain" else heal_lists(*unread.pop(0))

    pending = read_pending_heals(pool_of(script), rep3(), Job("read"))
    assert unread == []
    assert bool(only_good_copies(rep3(), ["node4:/bricks/d1/rep3n"], pending)) is is_refused


def test_dispersed_volume_with_an_offline_node_is_not_asked_for_split_brain() -> None:
    dispersed = volume(VolumeType.DISPERSE, (1, 2, 4), name="media")
    split = refused("this command is supported for only volumes of replicate type.")

    def script(node: str, words: tuple[str, ...]) -> Reply:
        return Unreachable(node) if node == "node4" else heal_script(refused("failed"), split=split)(node, words)

    assert list(read_pending_heals(pool_of(script), dispersed, Job("read")).values()) == [4, 4, None]


def test_refused_heal_info_falls_back_to_counting_on_disks() -> None:
    script = heal_script(refused("rep3: Not able to fetch volfile from glusterd"))
    assert set(read_pending_heals(pool_of(script), rep3(), Job("read")).values()) == {4}
    assert dict(read_pending_heals(pool_of(script), DISTRIBUTED, Job("read"))) == {}


def test_only_copy_check_is_repeated_before_step() -> None:
    two = volume(VolumeType.REPLICATE, (1, 2), name="dist")
    step = replace(STEP, driver_args={"volume": "dist", "bricks": two.bricks[0].name})
    script = heal_script(refused("dist: Not able to fetch volfile from glusterd"))
    why = precondition_difference("not_only_copy", pool_of(script, state(two)), step, Job("check"))
    assert "4 entries are pending heal" in why
    nothing = heal_script(refused("dist: Not able to fetch volfile from glusterd"), "0\n")
    assert precondition_difference("not_only_copy", pool_of(nothing, state(two)), step, Job("check")) == ""
    late = pool_of(nothing, state(two, status_error="glusterd hung."))
    assert "also exists elsewhere: glusterd hung." in precondition_difference("not_only_copy", late, step, Job("check"))
    assert "no longer exists" in precondition_difference("not_only_copy", pool_of(nothing, state()), step, Job("check"))


def test_remove_brick_command_with_replica_count() -> None:
    command = commands.volume_remove_brick("d", ["n1:/a"], "force", replica=2)
    assert command.argv[4:] == ("volume", "remove-brick", "d", "replica", "2", "n1:/a", "force")
