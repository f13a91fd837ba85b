"""The job runner: threads, ordering, callbacks, cancellation and non-blocking shutdown."""

import contextlib
import gc
import random
import sys
import threading
import weakref
from collections.abc import Iterator
from unittest.mock import patch

import pytest
import shiboken6
from PySide6.QtCore import QObject, QThread
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.resource_paths import resources_overlap
from nasclustergui.ui.jobs.runner import MAX_LISTED_JOBS, JobRunner, is_finished
from nasclustergui.ui.jobs.workers import WorkerPool


@pytest.fixture
def jobs(qtbot: QtBot) -> Iterator[JobRunner]:
    jobs = JobRunner()
    yield jobs
    jobs.close()


@pytest.fixture
def owner(qtbot: QtBot) -> QObject:
    return QObject()


def wait_until_finished(qtbot: QtBot, jobs: JobRunner, *waited: Job) -> None:
    qtbot.waitUntil(lambda: all(is_finished(job) and job not in jobs._tasks for job in waited))


def test_done_callback_runs_in_gui_thread(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    seen: list[tuple[str, bool]] = []
    gui = QThread.currentThread()
    job = jobs.submit(
        owner,
        Job("t"),
        lambda job: threading.current_thread().name,
        lambda name: seen.append((name, QThread.currentThread() is gui)),
    )
    wait_until_finished(qtbot, jobs, job)
    assert seen[0][0].startswith("job")
    assert seen[0][1]


def test_job_has_state_times_and_result(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    job = Job("t")
    assert job.state is JobState.WAITING
    with qtbot.waitSignal(jobs.finished):
        jobs.submit(owner, job, lambda job: 42)
    assert (job.state, job.result, job.error) == (JobState.DONE, 42, None)
    assert job.started_at is not None
    assert job.ended_at is not None
    assert job.started_at <= job.ended_at


def test_error_is_passed_to_failed_callback(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    failed: list[Exception] = []

    def work(job: Job) -> None:
        raise NasError("no")

    job = jobs.submit(owner, Job("t"), work, on_failed=failed.append)
    wait_until_finished(qtbot, jobs, job)
    assert [str(error) for error in failed] == ["no"]
    assert job.state is JobState.FAILED
    assert job.error is failed[0]


def test_system_exit_only_fails_its_job(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    failed: list[Exception] = []

    def work(job: Job) -> None:
        sys.exit(3)

    job = jobs.submit(owner, Job("t"), work, on_failed=failed.append)
    after = jobs.submit(owner, Job("t"), lambda job: "goes on")
    wait_until_finished(qtbot, jobs, job, after)
    assert "SystemExit" in str(failed[0])
    assert after.result == "goes on"


def test_cancel_calls_neither_done_nor_failed(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    called: list[object] = []
    stopped: list[str] = []
    job = Job("t")
    jobs.submit(owner, job, lambda job: job.sleep(30), called.append, called.append, lambda: stopped.append("yes"))
    job.cancel()
    wait_until_finished(qtbot, jobs, job)
    assert called == []
    assert stopped == ["yes"]
    assert job.state is JobState.CANCELLED


def test_error_after_cancel_is_reported(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    """A failed rollback must be reported."""
    failed: list[Exception] = []

    def work(job: Job) -> None:
        with contextlib.suppress(Cancelled):
            job.sleep(30)
        raise NasError("undo failed")

    job = jobs.submit(owner, Job("t"), work, on_failed=failed.append)
    qtbot.waitUntil(lambda: job.state is JobState.RUNNING)
    job.cancel()
    wait_until_finished(qtbot, jobs, job)
    assert [str(error) for error in failed] == ["undo failed"]


def test_unchanged_job_is_signalled_once_a_second(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    job = jobs.submit(owner, Job("t"), lambda job: job.sleep(60))
    qtbot.waitUntil(lambda: job.state is JobState.RUNNING)
    signalled: list[Job] = []
    jobs.changed.connect(signalled.append)
    job.report_progress("first")
    with patch("time.time", return_value=job.started_at) as clock:
        news = (bool, lambda: job.write_output("node1", "a line"), lambda: job.report_progress("next", 0.5))
        for count, happen in enumerate((*news, lambda: setattr(clock, "return_value", job.started_at + 1)), 1):
            happen()
            for _look in range(3):
                jobs._emit_progress()
            assert len(signalled) == count


def test_progress_is_sampled(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    seen: list[float | None] = []
    jobs.changed.connect(lambda job: seen.append(job.progress))
    job = Job("t")

    def work(job: Job) -> None:
        for i in range(100_000):  # Frequent reports cost the GUI thread nothing.
            job.report_progress("busy", i / 100_000)
        job.sleep(30)

    jobs.submit(owner, job, work)
    qtbot.waitUntil(lambda: seen[-1:] == [0.99999])
    job.cancel()
    wait_until_finished(qtbot, jobs, job)
    assert len(seen) < 100
    assert job.activity_text == "busy"


def test_sampling_stops_when_nothing_runs(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    job = jobs.submit(owner, Job("t"), lambda job: None)
    wait_until_finished(qtbot, jobs, job)
    qtbot.waitUntil(lambda: not jobs._progress_timer.isActive())


def test_overlapping_jobs_run_one_at_a_time_in_order(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    running = [0]
    peak = [0]
    order: list[int] = []

    def work(job: Job) -> int:
        running[0] += 1
        peak[0] = max(peak[0], running[0])
        job.sleep(0.005)
        running[0] -= 1
        return job.number

    submitted = [jobs.submit(owner, Job("t", ("gluster",)), work, order.append) for _ in range(10)]
    wait_until_finished(qtbot, jobs, *submitted)
    assert peak[0] == 1
    assert order == [job.number for job in submitted]
    assert not jobs._queued


def test_unrelated_jobs_do_not_wait(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    stuck = jobs.submit(owner, Job("stuck", ("a",)), lambda job: job.sleep(30))
    free = jobs.submit(owner, Job("free", ("b",)), lambda job: "ran")
    wait_until_finished(qtbot, jobs, free)
    assert stuck.state is JobState.RUNNING
    stuck.cancel()


RESOURCE_PATHS = ("a", "a/b", "a/b/c", "a/d", "ab", "e", "e/f")


@pytest.mark.parametrize("seed", range(12))
def test_overlapping_jobs_never_run_concurrently_and_all_end(
    jobs: JobRunner, qtbot: QtBot, owner: QObject, seed: int
) -> None:
    """No job starts before an earlier overlapping one has ended, even when some are cancelled."""
    rng = random.Random(seed)
    mutex = threading.Lock()
    running: list[Job] = []
    faults: list[str] = []

    def work(job: Job) -> None:
        with mutex:
            faults.extend(
                f"{job.title} beside {o.title}"
                for o in running
                if resources_overlap(job.locked_resources, o.locked_resources)
            )
            before = submitted[: int(job.title)]
            faults.extend(
                f"{job.title} before {o.title}"
                for o in before
                if resources_overlap(job.locked_resources, o.locked_resources) and not ended(o)
            )
            running.append(job)
        try:
            job.sleep(rng.random() / 200)
        finally:
            with mutex:
                running.remove(job)

    def ended(job: Job) -> bool:
        return is_finished(job) or job.cancelled

    submitted = [Job(str(n), tuple(rng.sample(RESOURCE_PATHS, rng.randint(1, 3)))) for n in range(60)]
    for job in submitted:
        jobs.submit(owner, job, work)
        if rng.random() < 0.3:
            rng.choice(submitted[: int(job.title) + 1]).cancel()
    wait_until_finished(qtbot, jobs, *submitted)
    assert faults == []
    assert not jobs._queued


def test_parent_and_child_paths_wait_for_each_other(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    hold = threading.Event()
    part = jobs.submit(owner, Job("Rebalance data", ("gluster/data/bricks",)), lambda job: hold.wait(30))
    whole = jobs.submit(owner, Job("Remove node3", ("node/node3", "gluster/data")), lambda job: None)
    later = jobs.submit(owner, Job("Set an option of data", ("gluster/data/settings",)), lambda job: None)
    other = jobs.submit(owner, Job("Set an option of data2", ("gluster/data2/settings",)), lambda job: None)
    wait_until_finished(qtbot, jobs, other)
    assert (part.waiting_for_text, whole.waiting_for_text, later.waiting_for_text) == (
        "",
        "Rebalance data",
        "Remove node3",
    )
    hold.set()
    wait_until_finished(qtbot, jobs, part, whole, later)


def test_waiting_job_names_what_it_waits_for(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    hold = threading.Event()
    second_hold = threading.Event()
    first = jobs.submit(owner, Job("first", ("a",)), lambda job: hold.wait(30))
    second = jobs.submit(owner, Job("second", ("a",)), lambda job: second_hold.wait(30))
    third = jobs.submit(owner, Job("third", ("a",)), lambda job: None)
    assert (first.waiting_for_text, second.waiting_for_text, third.waiting_for_text) == ("", "first", "first")
    hold.set()
    wait_until_finished(qtbot, jobs, first)
    assert (second.waiting_for_text, third.waiting_for_text) == ("", "second")
    second_hold.set()
    wait_until_finished(qtbot, jobs, second, third)


def test_cancelled_waiting_job_ends_without_starting(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    ran: list[int] = []
    first = jobs.submit(owner, Job("first", ("gluster",)), lambda job: job.sleep(30))
    second = jobs.submit(owner, Job("second", ("gluster",)), lambda job: ran.append(1))
    third = jobs.submit(owner, Job("third", ("gluster",)), lambda job: ran.append(3))
    second.cancel()
    wait_until_finished(qtbot, jobs, second)
    assert second.state is JobState.CANCELLED
    assert second.ended_at is not None
    assert not is_finished(first)
    first.cancel()
    wait_until_finished(qtbot, jobs, third)
    assert ran == [3]


def test_many_tasks_do_not_crash(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    done: list[object] = []
    for i in range(2000):
        jobs.submit(owner, Job(str(i), unlisted=True), lambda job: None, done.append)
    qtbot.waitUntil(lambda: len(done) == 2000, timeout=20_000)


def test_no_callbacks_after_owner_is_deleted(jobs: JobRunner, qtbot: QtBot) -> None:
    dialog = QObject()
    called: list[object] = []
    hold = threading.Event()
    job = jobs.submit(dialog, Job("t"), lambda job: hold.wait(30), called.append, called.append)
    shiboken6.delete(dialog)
    hold.set()
    wait_until_finished(qtbot, jobs, job)
    assert called == []
    assert job.state is JobState.DONE


def test_failing_callback_does_not_affect_other_jobs(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    seen: list[object] = []

    def fail(result: object) -> None:
        raise ValueError("bad slot")

    with qtbot.captureExceptions() as exceptions:
        bad = jobs.submit(owner, Job("bad"), lambda job: 1, fail)
        good = jobs.submit(owner, Job("good"), lambda job: 2, seen.append)
        wait_until_finished(qtbot, jobs, bad, good)
    assert [str(value) for _type, value, _trace in exceptions] == ["bad slot"]
    assert seen == [2]


def test_callback_can_submit_another_job(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    seen: list[object] = []

    def again(result: object) -> None:
        jobs.submit(owner, Job("second", ("a",)), lambda job: "second", seen.append)

    jobs.submit(owner, Job("first", ("a",)), lambda job: "first", again)
    qtbot.waitUntil(lambda: seen == ["second"])


def test_quiet_jobs_are_not_announced(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    signalled: list[Job] = []
    for signal in (jobs.added, jobs.changed, jobs.finished):
        signal.connect(signalled.append)
    job = jobs.submit(owner, Job("poll", unlisted=True), lambda job: 1)
    wait_until_finished(qtbot, jobs, job)
    assert signalled == []
    assert jobs.listed_jobs == []
    assert not jobs._progress_timer.isActive()


def test_list_is_newest_first_and_bounded(jobs: JobRunner, qtbot: QtBot, owner: QObject) -> None:
    kept = jobs.submit(owner, Job("runs all the time"), lambda job: job.sleep(30))
    rest = [jobs.submit(owner, Job(str(i)), lambda job: None) for i in range(MAX_LISTED_JOBS)]
    wait_until_finished(qtbot, jobs, *rest)
    last = jobs.submit(owner, Job("last"), lambda job: None)
    assert jobs.listed_jobs[0] is last
    assert len(jobs.listed_jobs) == MAX_LISTED_JOBS
    assert kept in jobs.listed_jobs
    assert kept in jobs.running()
    kept.cancel()


def test_close_cancels_running_jobs(qtbot: QtBot, owner: QObject) -> None:
    jobs = JobRunner()
    called: list[object] = []
    for i in range(40):
        jobs.submit(owner, Job("t", (f"thing {i % 3}",)), lambda job: job.sleep(60), called.append)
    assert jobs.close(30)
    assert called == []


def test_close_lets_short_work_run_whose_worker_starts_late(owner: QObject, monkeypatch: pytest.MonkeyPatch) -> None:
    scheduled = []
    monkeypatch.setattr("nasclustergui.ui.jobs.runner.WorkerPool.start", lambda _pool, task: scheduled.append(task))
    jobs = JobRunner()
    closed = []
    jobs.submit_unlisted(owner, lambda: closed.append("recording"))
    jobs.close(30)
    scheduled[0]()
    assert closed == ["recording"]


def test_close_does_not_wait_for_stuck_job(qtbot: QtBot, owner: QObject) -> None:
    jobs = JobRunner()
    release = threading.Event()
    job = Job("t")
    job.on_cancel(lambda: release.wait(60) and None)  # Even the cancel callback blocks.
    started = threading.Event()

    def get_stuck(_job: Job) -> None:
        started.set()
        release.wait(60)

    jobs.submit(owner, job, get_stuck)
    assert started.wait(30)  # A job that is cancelled before its start cannot get stuck.
    assert not jobs.close(0.05)
    release.set()
    assert jobs._workers.close(30)


def test_failing_cancel_callback_does_not_block_other_cancels(qtbot: QtBot, owner: QObject) -> None:
    def fail() -> None:
        raise OSError("socket gone")

    jobs = JobRunner()
    bad = Job("bad")
    good = Job("good")
    bad.on_cancel(fail)
    for job in (bad, good):
        jobs.submit(owner, job, lambda job: job.sleep(60))
    assert jobs.close(30)
    assert good.cancelled
    assert "socket gone" in bad.output[0][2]


def test_submit_after_close_runs_nothing(qtbot: QtBot, owner: QObject) -> None:
    jobs = JobRunner()
    jobs.close()
    ran: list[int] = []
    job = jobs.submit(owner, Job("late"), lambda job: ran.append(1))
    assert job.state is JobState.CANCELLED
    assert ran == []


def test_result_after_runner_is_deleted_is_ignored(qtbot: QtBot, owner: QObject) -> None:
    jobs = JobRunner()
    release = threading.Event()
    ended = threading.Event()

    def work(job: Job) -> None:
        release.wait(30)
        ended.set()

    jobs.submit(owner, Job("t"), work)
    workers = jobs._workers
    shiboken6.delete(jobs)
    release.set()
    assert ended.wait(30)
    assert workers.close(30)


def test_workers_reuse_threads_and_respect_the_limit() -> None:
    workers = WorkerPool(limit=3)
    hold = threading.Event()
    ran = threading.Semaphore(0)
    names: set[str] = set()

    def task() -> None:
        hold.wait(30)
        names.add(threading.current_thread().name)
        ran.release()

    for _ in range(10):
        workers.start(task)
    hold.set()
    for _ in range(10):
        assert ran.acquire(timeout=30)
    assert len(names) <= 3
    for _ in range(5):
        workers.start(task)
        assert ran.acquire(timeout=30)
    assert len(workers._threads) == 3
    assert workers.close(30)


def test_worker_does_not_destroy_the_owner(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    """A QObject that is destroyed in a worker can deadlock with the GUI thread."""
    delivered = threading.Event()
    post_outcome = JobRunner._post_outcome

    def post_and_linger(runner: JobRunner, job: Job) -> None:
        post_outcome(runner, job)
        delivered.wait(30)

    monkeypatch.setattr(JobRunner, "_post_outcome", post_and_linger)
    runner = JobRunner()
    owner = QObject()
    destroyed_in = []
    weakref.finalize(owner, lambda: destroyed_in.append(threading.current_thread()))
    with qtbot.waitSignal(runner.finished):
        runner.submit(owner, Job("read"), lambda _job: None)
        del owner
    delivered.set()
    assert runner.close(30)
    assert destroyed_in == [threading.main_thread()]


def test_worker_does_not_destroy_an_abandoned_runner(qtbot: QtBot) -> None:
    abandoned = threading.Event()
    runner = JobRunner()
    workers = runner._workers
    destroyed_in = []
    weakref.finalize(runner, lambda: destroyed_in.append(threading.current_thread()))
    runner.submit(QObject(), Job("read"), lambda _job: abandoned.wait(30))
    del runner
    abandoned.set()
    assert workers.close(30)
    gc.collect()
    assert destroyed_in == [threading.main_thread()]
