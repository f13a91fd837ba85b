"""The wait loop, on a clock that only its own pauses advance."""

from types import SimpleNamespace
from unittest.mock import Mock

import pytest

from nasclustergui.core import waiting
from nasclustergui.core.errors import Cancelled, InvalidInput, NasError, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.waiting import wait_for

DOWN = ServiceDown("down")


@pytest.fixture
def job(monkeypatch):
    pauses = []
    job = Job("wait")
    monkeypatch.setattr(job, "sleep", pauses.append)
    monkeypatch.setattr(waiting, "time", SimpleNamespace(monotonic=lambda: sum(pauses)))
    return job


@pytest.mark.parametrize(
    ("answers", "options"),
    [
        ([""], {"timeout": 0}),
        (["a", DOWN, ""], {"timeout": 2}),
        (["a", DOWN, "a", DOWN, ""], {"outage_timeout": 2}),
        (["a", "a", "b", "b", "c", ""], {"timeout": 2, "progress_resets_timeout": True}),
    ],
)
def test_returns_when_nothing_is_pending(job, answers, options):
    find_pending = Mock(side_effect=answers)
    wait_for(find_pending, job, outages=ServiceDown, **options)
    assert find_pending.call_count == len(answers)


@pytest.mark.parametrize(
    ("answers", "options"),
    [
        (["a", "b", "c"], {"timeout": 2}),
        (["a", "b", DOWN], {"timeout": 2}),
        (["a", DOWN, DOWN], {"outage_timeout": 2}),
        (["a", "b", "b", "b"], {"timeout": 2, "progress_resets_timeout": True}),
        ([InvalidInput("no outage")], {}),
    ],
)
def test_fails_with_the_last_answer(job, answers, options):
    find_pending = Mock(side_effect=answers)
    with pytest.raises(NasError, match=f"^{answers[-1]}$"):
        wait_for(find_pending, job, outages=ServiceDown, **options)
    assert find_pending.call_count == len(answers)


def test_slow_attempt_is_followed_by_another(job):
    answers = ["", "outdated"]

    def find_pending():
        job.sleep(60)
        return answers.pop()

    wait_for(find_pending, job, timeout=5)
    assert (answers, job.activity_text) == ([], "outdated")


def test_cancellation_ends_the_wait():
    job = Job("wait")
    job.cancel()
    with pytest.raises(Cancelled):
        wait_for(lambda: "pending", job)


def test_stall_is_reported_at_doubling_intervals(job):
    wait_for(Mock(side_effect=["3 left", "2 left", *["1 left"] * 8, ""]), job, interval=30)
    assert [" ".join(notice.split()) for notice in job.notices] == [f"No change for {n} min. 1 left." for n in (1, 2)]


def test_stall_names_its_cause_and_survives_a_failed_diagnosis(job):
    stall = waiting.StallReporter(job, Mock(side_effect=[DOWN, "The daemon is off."]))
    for _poll in range(3):
        stall.update(33, "33 entries")
        job.sleep(60)
    assert "could not be determined: down" in job.notices[0]
    assert job.notices[1].endswith("33 entries. The daemon is off.")
    stall.update(32, "32 entries")
    assert not stall.cause
