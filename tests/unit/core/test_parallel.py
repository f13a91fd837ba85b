"""A task that is cancelled by itself, such as at a password prompt, is no bug."""

import pytest

from nasclustergui.core.errors import Cancelled
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise, gather_outcomes, time_limited_job


def cancelled(_job: Job) -> int:
    raise Cancelled


def test_looking_up_a_cancelled_task_raises_cancelled() -> None:
    outcomes = gather_outcomes({"etcd": cancelled, "nodes": lambda _job: 1})
    assert outcomes == {"nodes": 1}
    with pytest.raises(Cancelled):
        outcomes["etcd"]
    with pytest.raises(KeyError):
        outcomes["ceph"]


def test_an_incomplete_result_is_not_passed_off_as_complete() -> None:
    with pytest.raises(Cancelled):
        gather_or_raise({"etcd": cancelled, "nodes": lambda _job: 1})


def test_a_time_limit_cancels_only_the_inner_job() -> None:
    job = Job("outer")
    with time_limited_job(job, 0.01) as limited, pytest.raises(Cancelled):
        limited.sleep(60)
    assert not job.cancelled
