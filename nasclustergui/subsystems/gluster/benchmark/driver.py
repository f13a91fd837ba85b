"""Saves the results after the last test of a benchmark plan."""

from __future__ import annotations

import json

from nasclustergui.core.codec import from_plain
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.gluster.benchmark.analysis import previous_run
from nasclustergui.subsystems.gluster.benchmark.history import load_history, save_run
from nasclustergui.subsystems.gluster.benchmark.model import BenchmarkSettings
from nasclustergui.subsystems.gluster.benchmark.read import read_run
from nasclustergui.subsystems.gluster.benchmark.text import run_json, summary
from nasclustergui.subsystems.gluster.pool import Follow, Pool


def follow_benchmark_results(pool: Pool, step: Step, job: Job) -> None:
    volume = pool.volume(step.args["volume"], job)
    settings = from_plain(BenchmarkSettings, json.loads(step.args["settings"]))
    run = read_run(pool, volume, settings, nodes=step.args["nodes"].splitlines(), job=job)
    job.set_result_summary(summary(run), run_json(run, previous_run(run, load_history(volume.uuid).runs)))
    save_run(volume.uuid, run)


FOLLOWS: tuple[Follow, ...] = (follow_benchmark_results,)
