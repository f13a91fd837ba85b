"""The commands `probe`, `probe setup` and `probe remove`."""

from argparse import Namespace
from collections.abc import Sequence

from nasclustergui.cluster.probes.health import endpoint_problems
from nasclustergui.cluster.probes.plans import plan_disable_round_trips, plan_enable_round_trips
from nasclustergui.cluster.probes.read import read_round_trip_steps
from nasclustergui.cluster.probes.report import endpoints_data, print_endpoints
from nasclustergui.cluster.probes.texts import probes_summary
from nasclustergui.cluster.verdict import find_problems
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState


def probe(session: Session, options: Namespace) -> Exit:
    """Run all probes once.

    Return FAILED if one fails or an endpoint has a critical problem, and UNREACHABLE if some endpoints are unknown.
    """
    if options.forget_reached:
        session.reached.forget()
    state = run_without_progress("probe", lambda job: session.add_probe_results(session.read_all(job), job))
    problems = endpoint_problems(state.probes, find_problems(state))
    if options.json:
        errors = {name: {"error": str(error), "hint": error.hint} for name, error in state.read_errors.items()}
        endpoints = endpoints_data(state.probes)
        print_json({"round_trips": session.profile.round_trips, "endpoints": endpoints, "errors": errors})
    else:
        _print_report(state, problems)
    if state.probes.failed_results or any(problem.severity is Severity.CRITICAL for problem in problems):
        return Exit.FAILED
    is_complete = not state.read_errors and all(node.online for node in state.nodes.nodes)
    return Exit.OK if is_complete and not state.probes.overdue_nodes else Exit.UNREACHABLE


def _print_report(state: ClusterState, problems: Sequence[Problem]) -> None:
    if not state.probes.available:
        print_line(_("This recording has no results of probes."))
    elif not state.probes.endpoints:
        print_line(_("No endpoints were found."))
    else:
        print_endpoints(state.probes)
        print_line()
        print_line(join_sentences(probes_summary(state.probes, with_levels=True)))
    for problem in problems:
        print_line(f"  - {problem.title}: {problem.text}")
        for advice in problem.advice:
            print_line(f"      {advice}")
    for node in state.nodes.nodes:
        if not node.online:
            print_stderr(_("{node} is not connected, so its endpoints were not probed.").format(node=node.name))
    for subsystem in state.never_read_subsystems:
        text = _("The endpoints of {service} are unknown.").format(service=subsystem.name)
        print_stderr(join_sentences(text, str(state.read_errors.get(subsystem.id, ""))))


def setup(session: Session, options: Namespace) -> Exit:
    steps = run_without_progress("probe setup", lambda job: read_round_trip_steps(session, job, enable=True))
    return run_plan_command(session, plan_enable_round_trips(steps), options)


def remove(session: Session, options: Namespace) -> Exit:
    steps = run_without_progress("probe remove", lambda job: read_round_trip_steps(session, job, enable=False))
    return run_plan_command(session, plan_disable_round_trips(steps), options)
