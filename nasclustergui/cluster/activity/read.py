"""Measure the activity of all nodes at the same time."""

import json
from functools import partial

from nasclustergui.cluster.activity.model import Activity, ActivityKind, Measurement
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node, Nodes, run_checked


def measure_activity(nodes: Nodes, job: Job) -> Measurement:
    outcomes = gather_outcomes({name: partial(_measure_node, nodes[name]) for name in nodes}, job)
    return Measurement(
        tuple(item for outcome in outcomes.values() if not isinstance(outcome, NasError) for item in outcome),
        errors={name: str(outcome) for name, outcome in outcomes.items() if isinstance(outcome, NasError)},
    )


def _measure_node(node: Node, job: Job) -> list[Activity]:
    argv = ("python3", "-I", "-c", load_script("machine", "activity.py"))
    result = run_checked(node, Command(argv, timeout=15.0, include_in_recording=False, read_only=True), job)
    try:
        return [_parse_entry(node.name, *entry) for entry in json.loads(result.stdout)]
    except (TypeError, ValueError) as error:
        raise unexpected_output_error(node.name, result) from error


def _parse_entry(node: str, kind: str, name: str, percent: float | None, rate: float | None) -> Activity:
    if percent is not None:
        percent = float(percent) if kind == ActivityKind.PROCESS else min(100.0, percent)
    return Activity(ActivityKind(kind), str(name) or "CPU", node, percent, None if rate is None else float(rate))
