"""The command `gluster volume rebalance NAME start|stop|status|repair`."""

import time
from argparse import Namespace
from functools import partial
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_job
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import pick_by_json_names, print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import DASH, estimate_text, format_count, format_duration, format_percent, format_size
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.cli.pool import read_pool_and_volume, run_query
from nasclustergui.subsystems.gluster.estimate import ProgressEstimate
from nasclustergui.subsystems.gluster.heal.cli import finding_json
from nasclustergui.subsystems.gluster.model import GlusterState, NodeProgress, Task, TaskKind, Volume
from nasclustergui.subsystems.gluster.plans.steps import running_rebalance
from nasclustergui.subsystems.gluster.rebalance import model
from nasclustergui.subsystems.gluster.rebalance.findings import RebalanceFinding, node_name, rebalance_findings
from nasclustergui.subsystems.gluster.rebalance.meter import create_rebalance_meter, node_key
from nasclustergui.subsystems.gluster.rebalance.model import RebalanceSurvey
from nasclustergui.subsystems.gluster.rebalance.not_moved import explain_not_moved
from nasclustergui.subsystems.gluster.rebalance.plans import (
    plan_clear_stale_record,
    plan_monitor_rebalance,
    plan_terminate_orphans,
    plan_wait_for_orphans,
)
from nasclustergui.subsystems.gluster.rebalance.read import survey_with_stale_check
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.subsystems.gluster.volumes import plans

ACTIONS = ("start", "stop", "status", "repair")
EstimatesByNode = dict[str, ProgressEstimate]


def run(session: Session, options: Namespace) -> Exit:
    """Run the command. The volume name and the action are accepted in either order."""
    options.name, action = options.words
    if action not in ACTIONS:
        action, options.name = options.words
    if action not in ACTIONS:
        text = _("Specify an action: start, status, stop or repair.")
        raise InvalidInput(text, hint="gluster volume rebalance NAME start")
    if action == "status":
        return _run_status(session, options)
    state, volume = read_pool_and_volume(session, options)
    cluster = session.profile.name
    if action == "stop":
        plan = plans.plan_rebalance_stop(volume, state, cluster)
    elif action == "start":
        plan = plans.plan_rebalance(volume, state, cluster, fix_layout=options.fix_layout)
    else:
        plan = _plan_repair(volume, state, survey=_read_survey(session, volume), cluster=cluster, wait=options.wait)
    return run_plan_command(session, plan, options)


def _run_status(session: Session, options: Namespace) -> Exit:
    """Print the status. With `--watch`, wait for the rebalance to end first."""
    state, volume = read_pool_and_volume(session, options)
    if options.watch and running_rebalance(volume) is not None:
        step = plan_monitor_rebalance(volume, state, session.profile.name).steps[0]
        monitor_job = Job(step.title, unlisted=options.json)
        # raises if the rebalance fails
        run_job(monitor_job, lambda job: session.require_manager(GLUSTER).wait_for_task(step, job), read_only=True)
        state, volume = read_pool_and_volume(session, options)
    survey = _read_survey(session, volume)
    exit_code = _print_status(volume, state, survey, options.json)
    progress = model.last_run_progress(survey)
    if not options.json and any(node.failures for node in progress):
        print_line(run_query(session, partial(explain_not_moved, includes_skipped=False), volume.name, progress))
    return exit_code


def _plan_repair(volume: Volume, state: GlusterState, survey: RebalanceSurvey, cluster: str, wait: bool) -> Plan:
    """Return the least disruptive repair plan. Raises InvalidInput if there is nothing to repair.

    An orphaned rebalance process, which the rest of the pool no longer knows of, is terminated or, with `wait`, waited
    for. If a glusterd only has a stale record of a rebalance, it is restarted.
    """
    orphaned = model.nodes_with_orphaned_process(volume, survey)
    if not orphaned and survey.stale_record_nodes:
        return plan_clear_stale_record(volume, survey.stale_record_nodes, state, cluster)
    return (plan_wait_for_orphans if wait else plan_terminate_orphans)(volume, orphaned, state, cluster)


def _read_survey(session: Session, volume: Volume) -> RebalanceSurvey:
    return (
        RebalanceSurvey()
        if running_rebalance(volume) is not None
        else run_query(session, survey_with_stale_check, volume)
    )


def _print_status(volume: Volume, state: GlusterState, survey: RebalanceSurvey, as_json: bool) -> Exit:
    task = running_rebalance(volume)
    estimate = ProgressEstimate()
    by_node = EstimatesByNode()
    if task is not None:  # one reading is enough, since GlusterFS reports the run time
        meter = create_rebalance_meter(volume, task)
        estimate = meter.add(time.monotonic(), task)
        by_node = dict(meter.by_node)
    all_findings = rebalance_findings(volume, state, progress=None, survey=survey, now=wall_time())
    if as_json:
        print_json(_status_json(volume, state, survey, all_findings, running=(task, estimate, by_node)))
        return Exit.OK
    if task is not None:
        progress = "" if estimate.progress is None else f", {format_percent(int(100 * estimate.progress))}"
        time_left = estimate_text(*estimate.seconds_left_range) if estimate.seconds_left_range else _("no estimate yet")
        print_line(f"{task.kind}: {task.state}{progress}, {time_left}")
    if nodes := task.node_progress if task is not None else model.last_run_progress(survey):
        has_counters = (task.kind if task is not None else model.last_run_kind(survey)) is not TaskKind.FIX_LAYOUT
        _print_node_table(nodes, state, has_counters, by_node)
    for finding in all_findings:
        print_line(f"{finding.title}. {finding.text}".strip() if finding.text else finding.title)
        for line in finding.advice:
            print_line(f"  {line}")
    if model.nodes_with_orphaned_process(volume, survey) or survey.stale_record_nodes:
        print_line(f"  nasclustergui gluster volume rebalance {volume.name} repair [--wait]")
    return Exit.OK


def _print_node_table(
    nodes: tuple[NodeProgress, ...], state: GlusterState, has_counters: bool, by_node: EstimatesByNode
) -> None:
    headers = (_("Node"), _("Status"), _("Done"), _("Migrated"), _("Size"), _("Scanned"), _("Failed"), _("Skipped"))
    rows: list[tuple[str, ...]] = [(*headers, _("Run time"), _("Time left"))]
    for node in sorted(nodes, key=lambda n: node_name(n, state)):
        estimate = by_node.get(node_key(node), ProgressEstimate())
        done = format_percent(int(100 * estimate.progress)) if estimate.progress is not None else DASH
        time_left = (
            estimate_text(*estimate.seconds_left_range)
            if estimate.seconds_left_range and estimate.progress != 1.0
            else DASH
        )
        numbers = (
            format_count(node.files),
            format_size(node.bytes),
            *map(format_count, (node.lookups, node.failures, node.skipped)),
        )
        counters = numbers if has_counters else (DASH,) * 5
        rows.append(
            (node_name(node, state), node.state, done, *counters, format_duration(node.run_time_seconds), time_left)
        )
    print_table(rows)


def _status_json(
    volume: Volume,
    state: GlusterState,
    survey: RebalanceSurvey,
    all_findings: tuple[RebalanceFinding, ...],
    running: tuple[Task | None, ProgressEstimate, EstimatesByNode],
) -> dict[str, Any]:
    """Return the status as JSON data.

    `running` is the running task with its estimates; "last" is null while it runs.
    """
    task, estimate, by_node = running
    data: dict[str, Any] = {"volume": volume.name, "task": None, "last": None}
    if task is not None:
        nodes = [
            _node_json(node, state) | _estimate_json(by_node.get(node_key(node), ProgressEstimate()))
            for node in task.node_progress
        ]
        data["task"] = pick_by_json_names(task, "kind state id") | _estimate_json(estimate) | {"nodes": nodes}
    elif (last := model.last_run_state(survey)) is not None:
        data["last"] = {"state": last, "nodes": [_node_json(node, state) for node in model.last_run_progress(survey)]}
    stuck_nodes = {"left_over": model.nodes_with_orphaned_process(volume, survey), "held": survey.stale_record_nodes}
    return data | stuck_nodes | {"findings": [finding_json(finding) for finding in all_findings]}


def _estimate_json(estimate: ProgressEstimate) -> dict[str, Any]:
    """Return an estimate as JSON data. The seconds left are [low, likely, high], or null if unknown."""
    seconds_left = (
        [round(seconds, 1) for seconds in estimate.seconds_left_range] if estimate.seconds_left_range else None
    )
    return {"progress": estimate.progress, "seconds_left": seconds_left, "files_per_second": estimate.rate}


def _node_json(node: NodeProgress, state: GlusterState) -> dict[str, Any]:
    names = "state files bytes lookups failures skipped seconds"
    return {"node": node_name(node, state), **pick_by_json_names(node, names)}
