"""Saves the results after the last test of a benchmark plan."""

import json
from collections.abc import Mapping

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.benchmark.analysis import previous_run
from nasclustergui.subsystems.gluster.benchmark.history import load_history, save_run
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkSettings
from nasclustergui.subsystems.gluster.benchmark.read import read_run
from nasclustergui.subsystems.gluster.benchmark.text import run_json, summary
from nasclustergui.subsystems.gluster.pool import Pool, TaskWaiter


def follow_benchmark_results(pool: Pool, step: Step, job: Job) -> None:
    volume = pool.read_volume(step.driver_args["volume"], job)
    settings = from_json_data(BenchmarkSettings, json.loads(step.driver_args["settings"]))
    run = read_run(pool, volume, settings, nodes=step.driver_args["nodes"].splitlines(), job=job)
    job.set_result_summary(summary(run), run_json(run, previous_run(run, load_history(volume.uuid).runs)))
    save_run(volume.uuid, run)


TASK_WAITERS: Mapping[str, TaskWaiter] = {WaitFor.BENCHMARK_RESULTS: follow_benchmark_results}
