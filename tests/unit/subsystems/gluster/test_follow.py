"""Following rebalances, heals and brick starts: progress, outcomes and errors along the way."""

from collections.abc import Callable, Sequence
from dataclasses import replace

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.errors import Cancelled, NasError, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster import client as client_module
from nasclustergui.subsystems.gluster import follow as module
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.follow import TaskProgressWaiter
from nasclustergui.subsystems.gluster.model import GlusterState, VolumeType
from tests.recorded.fake_gluster import BUSY, FakeNodes, Reply, ok, recorded
from tests.recorded.pools import state, volume, with_bricks

RUNNING = recorded("rebalance-status-inprogress-2s")
COMPLETED = recorded("rebalance-status-poll-last")
FAILED = replace(COMPLETED, stdout=COMPLETED.stdout.replace("<status>3</status>", "<status>4</status>"))
STOPPED = recorded("rebalance-stop-ok")
NOTHING = recorded("rebalance-status-never-started")


class SteppingClock:
    """A clock that advances by a fixed step on each call."""

    def __init__(self, seconds: float = 1.0) -> None:
        self.now = 0.0
        self.seconds = seconds

    def __call__(self) -> float:
        self.now += self.seconds
        return self.now


@pytest.fixture(autouse=True)
def no_pauses(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(client_module, "MAX_RETRY_DELAY", 0.0)
    for name in ("POLL_INTERVAL", "HEAL_POLL_INTERVAL"):
        monkeypatch.setattr(module, name, 0.0)


def replies_of(replies: Sequence[Reply]) -> Callable[[str, tuple[str, ...]], Reply]:
    """Return a script that gives the replies in order and then repeats the last one."""
    left = list(replies)
    return lambda _node, _words: left.pop(0) if len(left) > 1 else left[0]


def follower(
    *replies: Reply, states: Sequence[GlusterState] = (), clock: SteppingClock | None = None
) -> TaskProgressWaiter:
    left = list(states) or [state(volume(VolumeType.DISTRIBUTE, name="dist"))]

    def read(_job: Job) -> GlusterState:
        return left.pop(0) if len(left) > 1 else left[0]

    return TaskProgressWaiter(GlusterClient(FakeNodes(replies_of(replies))), read, clock or SteppingClock())


def lines(job: Job) -> str:
    return "\n".join(line for _at, _node, line in job.output)


def test_completed_rebalance_ends_following() -> None:
    job = Job("Rebalance")
    follower(RUNNING, RUNNING, COMPLETED).wait_for_rebalance("dist", job)
    assert job.progress == 1.0
    assert "completed" in lines(job)
    assert "8,004 scanned" in job.activity_text


@pytest.mark.parametrize(
    ("replies", "sentence"),
    [
        ([RUNNING, FAILED], "The rebalance of dist failed."),
        ([RUNNING, STOPPED], "The rebalance of dist was stopped by someone else."),
        ([RUNNING, NOTHING], "The rebalance of dist is no longer running."),
        (
            [replace(COMPLETED, stdout=COMPLETED.stdout.replace("<failures>0", "<failures>2", 1))],
            "The rebalance of dist finished, but 2 files could not be migrated.",
        ),
    ],
)
def test_unsuccessful_rebalance_raises(replies: list[Result], sentence: str) -> None:
    with pytest.raises(NasError) as caught:
        follower(*replies).wait_for_rebalance("dist", Job("Rebalance"))
    assert str(caught.value) == sentence


def test_stalled_rebalance_is_not_followed_forever() -> None:
    with pytest.raises(NasError, match="has stalled") as error:
        follower(RUNNING, clock=SteppingClock(10.0)).wait_for_rebalance("dist", Job("Rebalance"))
    assert "Stop the rebalance" in error.value.hint


def test_rebalance_may_appear_late() -> None:
    follower(NOTHING, NOTHING, RUNNING, COMPLETED).wait_for_rebalance("dist", Job("Rebalance"))


def test_query_errors_are_logged_once_and_retried() -> None:
    job = Job("Rebalance")
    broken: list[Reply] = [Unreachable("node1")] * 9
    follower(RUNNING, *[BUSY] * 8, *broken, RUNNING, COMPLETED).wait_for_rebalance("dist", job)
    text = lines(job)
    assert text.count("is holding the glusterd lock") == 1
    assert text.count("GlusterFS cannot be queried on any node") == 1
    assert "The cluster is responding again." in text


def test_unparsable_response_does_not_end_following() -> None:
    job = Job("Rebalance")
    follower(ok("<nonsense/>"), COMPLETED).wait_for_rebalance("dist", job)
    assert "cannot parse the output" in lines(job)


def test_cancel_ends_following_immediately() -> None:
    job = Job("Rebalance")
    job.cancel()
    with pytest.raises(Cancelled):
        follower(RUNNING).wait_for_rebalance("dist", job)


def test_progress_increases_when_sizes_are_known() -> None:
    sized = with_bricks(
        volume(VolumeType.DISTRIBUTE, (1, 2), name="dist"), *({"inodes": 9000, "inodes_free": 4000},) * 2
    )
    job = Job("Rebalance")
    seen = []
    report = job.report_progress
    job.report_progress = lambda step, progress=None: (seen.append(progress), report(step, progress))[1]  # type: ignore[method-assign]
    follower(RUNNING, recorded("rebalance-status-inprogress-mid"), COMPLETED, states=[state(sized)]).wait_for_rebalance(
        "dist", job
    )
    assert seen == sorted(seen)
    assert 0 < seen[0] < seen[1] < seen[2] == 1.0


def heal_states(*pending: int | None, **more: object) -> list[GlusterState]:
    """Return one reading per count, with increasing timestamps far in the future."""
    made = []
    for n, count in enumerate(pending):
        found = with_bricks(volume(), *({"heal_pending": count} | more,) * 3)
        made.append(state(found, status_read_at=4e9 + n, read_at=4e9 + n))
    made.append(replace(made[-1], status_read_at=4e9 + len(pending)))
    return made


def test_heal_ends_when_backlog_is_empty() -> None:
    job = Job("Heal")
    follower(ok(), states=heal_states(200, 120, 40, 0)).wait_for_heal("data", False, job)
    assert job.progress == 1.0
    assert "No more heals are pending." in lines(job)


def test_a_full_heal_waits_for_the_crawl() -> None:
    crawling = Result(0, "Crawl statistics for brick no 0\nStarting time of crawl: x\nType of crawl: FULL\nsuccessful")
    ended = replace(crawling, stdout=crawling.stdout + "\nEnding time of crawl: y\n")
    states = [*heal_states(0), *(replace(heal_states(0)[0], status_read_at=4e9 + n) for n in range(5, 12))]
    watched = follower(crawling, crawling, ended, states=states)
    watched.wait_for_heal("data", True, Job("Heal"))
    assert len(watched._client._nodes.ran) == 3  # type: ignore[attr-defined]


def test_heal_does_not_end_while_brick_is_offline() -> None:
    job = Job("Heal")
    job_states = heal_states(0, online=False)
    with pytest.raises(NasError, match="has stalled"):
        follower(ok(), states=job_states, clock=SteppingClock(500)).wait_for_heal("data", False, job)
    assert "not online: node1" in job.activity_text


def test_heal_reports_remaining_split_brains() -> None:
    with pytest.raises(NasError, match="2 files of data are in split-brain"):
        follower(ok(), states=heal_states(2, split_brain_count=2)).wait_for_heal("data", False, Job("Heal"))


def test_heal_of_deleted_volume_raises() -> None:
    with pytest.raises(NasError, match="no longer exists"):
        follower(ok(), states=[state()]).wait_for_heal("data", False, Job("Heal"))


def test_waits_for_bricks_to_start() -> None:
    down = recorded("volume-status-rep3-brick-down")
    up = replace(down, stdout=down.stdout.replace("<status>0</status>", "<status>1</status>"))
    job = Job("Start")
    follower(down, down, up).wait_for_bricks("rep3", job)
    assert job.activity_text == "Waiting for node2:/bricks/d1/rep3"


def test_bricks_that_do_not_start_are_named() -> None:
    with pytest.raises(NasError) as caught:
        follower(recorded("volume-status-rep3-brick-down"), clock=SteppingClock(5)).wait_for_bricks(
            "rep3", Job("Start")
        )
    assert str(caught.value) == "A brick of rep3 did not start: node2:/bricks/d1/rep3."
    assert "/var/log/glusterfs/bricks" in caught.value.hint


def test_unreadable_brick_status_is_not_success() -> None:
    with pytest.raises(NasError, match="It is unknown whether"):
        follower(BUSY, clock=SteppingClock(5)).wait_for_bricks("rep3", Job("Start"))


@pytest.mark.parametrize("pending", [(None,) * 8, (5, None) * 4])
def test_heal_with_unknown_backlog_times_out(pending: tuple[int | None, ...]) -> None:
    job = Job("Heal")
    states = [*heal_states(*pending), state()]
    with pytest.raises(NasError, match="15 minutes"):
        follower(ok(), states=states, clock=SteppingClock(200)).wait_for_heal("data", False, job)
    assert not job.progress


def test_heal_does_not_end_while_the_backlog_of_a_possible_source_is_unknown() -> None:
    states = [
        replace(reading, volumes=(with_bricks(reading.volumes[0], {"heal_pending": None}),))
        for reading in heal_states(0, 0, 0, 0)
    ]
    with pytest.raises(NasError, match="backlog of data is unknown"):
        follower(ok(), states=states, clock=SteppingClock(200)).wait_for_heal("data", False, Job("Heal"))


def test_heal_reports_the_split_brains_of_all_sets() -> None:
    two_sets = with_bricks(volume(nodes=(1, 2, 3, 4), size=2), *[{"heal_pending": 2, "split_brain_count": 2}] * 4)
    states = [replace(reading, volumes=(two_sets,)) for reading in heal_states(0, 0)]
    with pytest.raises(NasError, match="4 files of data are in split-brain"):
        follower(ok(), states=states, clock=SteppingClock(500)).wait_for_heal("data", False, Job("Heal"))
