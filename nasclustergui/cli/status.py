"""The commands `status`, `alerts` and `node list`: one reading of the whole cluster, as JSON or text.

A "gap" is a service that runs on a node, or a member of a service, that the application does not check.
"""

import math
from argparse import Namespace
from functools import partial
from typing import Any

from nasclustergui.cli.object_health import object_health
from nasclustergui.cluster.backup.reminder import load_record, reminder_data, reminder_text
from nasclustergui.cluster.discovery.findings import dismissal_text, gap_data, gap_title
from nasclustergui.cluster.file_server.answers.summary import answers_data, find_answers
from nasclustergui.cluster.node_status import node_status_label
from nasclustergui.cluster.power.ups.report import ups_data, ups_summaries
from nasclustergui.cluster.probes.report import endpoints_data
from nasclustergui.cluster.probes.texts import probes_summary
from nasclustergui.cluster.verdict import compute_verdict, find_problems, problem_label
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.object_health import ObjectHealth
from nasclustergui.console.table import pick_by_json_names, print_result, print_table
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import node_path
from nasclustergui.core.units import DASH, format_percent
from nasclustergui.machines.model import NodeState
from nasclustergui.registry import configured_subsystems, subsystems
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState

# Never translated or reworded, because scripts compare them.
_JSON_VERDICTS = {
    Severity.OK: "Healthy",
    Severity.INFO: "Healthy",
    Severity.BUSY: "Works by itself",
    Severity.UNKNOWN: "Not known",
    Severity.WARN: "Needs attention",
    Severity.CRITICAL: "Act now",
}


def status_data(state: ClusterState) -> dict[str, Any]:
    """Return the state as JSON data. Anything unreadable is null, with the reason in `errors`; nothing is guessed."""
    current_problems = find_problems(state)
    verdict = compute_verdict(state, current_problems)
    health = object_health(state, current_problems)
    errors = dict(state.read_errors)
    for subsystem, subsystem_state in state.subsystem_states:
        if (error := subsystem.partial_read_error(subsystem_state)) is not None:
            errors[f"{subsystem.id}_status"] = error
    data = {
        "cluster": state.profile.name,
        "environment": state.profile.environment.value,
        "severity": _severity_name(verdict.severity),
        "verdict": _JSON_VERDICTS[verdict.severity],
        "verdict_text": verdict.title,
        "answers": answers_data(find_answers(state, verdict)),
        "leader": state.leader or None,
        "read_at": max(state.read_at.values(), default=None),
        "nodes": [_node_data(state, node, health) for node in state.nodes.nodes],
        "problems": list(map(_problem_data, current_problems)),
        "affected_objects": [
            {"path": path, "name": item.name, "health": health.json_of(path)}
            for path, item in health.objects.items()
            if path in health.statuses.faults
        ],
        "endpoints": endpoints_data(state.probes),
        "ups": ups_data(state.discovery.ups),
        "unchecked": [gap_data(gap, state.discovery.dismissals.get(gap.key)) for gap in state.coverage_gaps],
        "backup": reminder_data(state),
        "errors": {name: {"error": str(error), "hint": error.hint} for name, error in errors.items()},
    }
    for subsystem in subsystems():
        data |= subsystem.status_json(state.fresh_state_of(subsystem))
    return data


def _severity_name(severity: Severity) -> str:
    """Return the overall severity for JSON output. A cluster with only informational problems is "ok"."""
    return (Severity.OK if severity is Severity.INFO else severity).name.lower()


def _problem_data(problem: Problem) -> dict[str, Any]:
    return {
        "severity": problem.severity.name.lower(),
        **pick_by_json_names(problem, "key title text todo subject quiet"),
    }


def _node_data(state: ClusterState, node: NodeState, health: ObjectHealth) -> dict[str, Any]:
    usage = [None if value is None else round(value, 1) for value in _usage_percent(node)]
    data: dict[str, Any] = {
        "name": node.name,
        "address": node.host,
        "role": state.role(node.name) or None,
        "online": node.online,
        "health": health.json_of(node_path(node.name)),
        **dict(zip(("cpu_percent", "memory_percent", "disk_percent"), usage, strict=True)),
    }
    for subsystem in subsystems():
        data |= subsystem.node_json(state.state_of(subsystem), node.name)
    if not node.online:
        data |= {"error": node.error or _("no response yet"), "hint": node.hint, "hangs": node.is_unresponsive}
    return data


def _usage_percent(node: NodeState) -> list[float | None]:
    """Return the current CPU, memory and disk usage in percent, with None for unknown values."""
    sample = node.last_sample if node.online else None
    values = (sample.cpu_percent, sample.memory_percent, sample.disk_percent) if sample else (math.nan,) * 3
    return [None if math.isnan(value) else value for value in values]


def show_status(state: ClusterState, *, as_json: bool) -> Exit:
    """Print the status. Return UNREACHABLE if nothing at all could be read."""
    if as_json:
        print_json(status_data(state))
    else:
        _show_text(state)
    return _exit_status(state)


def list_alerts(session: Session, options: Namespace) -> Exit:
    """Print the problems of `status`, most severe first."""
    state = run_without_progress("alerts", lambda job: session.add_probe_results(session.read_all(job), job))
    problems = find_problems(state)
    rows = [(problem_label(problem), problem.title, problem.key) for problem in problems]
    header = (_("Severity"), _("Alert"), _("Key"))
    print_result(options, list(map(_problem_data, problems)), [header, *rows], compute_verdict(state, problems).title)
    return _exit_status(state)


def list_nodes(session: Session, options: Namespace) -> Exit:
    state = run_without_progress("nodes", session.read_all)
    if not options.no_probes:
        state = run_without_progress("probe", partial(session.add_probe_results, state))
    health = object_health(state, find_problems(state))
    print_result(options, [_node_data(state, node, health) for node in state.nodes.nodes], _node_table(state, health))
    return _exit_status(state)


def _exit_status(state: ClusterState) -> Exit:
    read_something = any(node.online for node in state.nodes.nodes) or bool(state.states_by_subsystem)
    return Exit.OK if read_something else Exit.UNREACHABLE


def _show_text(state: ClusterState) -> None:
    current_problems = find_problems(state)
    verdict = compute_verdict(state, current_problems)
    answers = find_answers(state, verdict)
    print_line(f"{state.profile.name}: {verdict.label}. {answers.headline}")
    if answers.text:
        print_line(answers.text)
    for problem in current_problems:
        print_line(f"  - {problem.title}" + (f": {problem.text}" if problem.text else ""))
        for advice in problem.advice:
            print_line(f"      {advice}")
    for gap in state.coverage_gaps:
        if dismissal := state.discovery.dismissals.get(gap.key):
            print_line(f"  - {gap_title([gap])}. {dismissal_text(dismissal)}")
    if reminder := reminder_text(load_record(state.profile.name), state):
        print_line(_("{reminder} Create one with “nasclustergui cluster backup FILE”.").format(reminder=reminder))
    if summary := probes_summary(state.probes):
        print_line(_("Probes: {summary}").format(summary=summary))
    for summary in ups_summaries(state.discovery.ups):
        print_line(summary)
    if state.profile.etcd.endpoints:
        print_line(_("etcd leader: {node}").format(node=state.leader or DASH))
    print_line()
    health = object_health(state, current_problems)
    print_table(_node_table(state, health))
    for subsystem in configured_subsystems(state.profile):
        subsystem.print_status_tables(state.fresh_state_of(subsystem), state.read_errors.get(subsystem.id), health)


def _node_table(state: ClusterState, health: ObjectHealth) -> list[tuple[str, ...]]:
    states = [(subsystem, state.state_of(subsystem)) for subsystem in configured_subsystems(state.profile)]
    # one more column for each subsystem that reports a value per node
    extra_columns = [
        subsystem.name for subsystem, subsystem_state in states if subsystem.node_json(subsystem_state, "")
    ]
    columns = (_("Node"), _("Address"), _("Role"), _("Status"), _("CPU"), _("Memory"), _("Disk"), *extra_columns)
    table = [columns, *(_node_row(state, node) for node in state.nodes.nodes)]
    return health.add_to_table(table, [node_path(node.name) for node in state.nodes.nodes])


def _node_row(state: ClusterState, node: NodeState) -> tuple[str, ...]:
    return (
        node.name,
        node.host,
        state.role(node.name) or DASH,
        node_status_label(state, node).label,
        *map(format_percent, _usage_percent(node)),
        *(
            value or DASH
            for subsystem in configured_subsystems(state.profile)
            for value in subsystem.node_json(state.state_of(subsystem), node.name).values()
        ),
    )
