"""The `drift` command: show configuration drift, or enforce, adopt or ignore one entry."""

from argparse import Namespace

from nasclustergui.cluster.drift.report import (
    DriftReport,
    plan_adopt,
    plan_enforce,
    plan_ignore,
    plan_unignore,
    read_drift,
)
from nasclustergui.cluster.drift.table import drift_columns, drift_data, drift_explanation
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.registry import subsystems
from nasclustergui.session.session import Session


def drift(session: Session, options: Namespace) -> Exit:
    """Return FAILED if there is drift that is not ignored, and UNREACHABLE if something could not be compared."""
    report = run_without_progress("drift", lambda job: read_drift(session, session.read_all(job), job))
    keys_by_planner = {plan_enforce: options.enforce, plan_adopt: options.adopt, plan_unignore: options.stop_ignoring}
    for planner, key in keys_by_planner.items():
        if key:
            return _run_with_follow_up(session, planner(report, key, session.profile.name), options)
    if options.ignore:
        plan = plan_ignore(
            report, key=options.ignore, user=session.user, reason=options.reason, cluster=session.profile.name
        )
        return run_plan_command(session, plan, options)
    if options.json:
        print_json({"differences": [drift_data(item) for item in report.drifts]})
    else:
        _print_report(report)
    severities = {item.severity for item in report.unignored_drifts}
    if severities - {Severity.UNKNOWN}:
        return Exit.FAILED
    return Exit.UNREACHABLE if severities else Exit.OK


def _run_with_follow_up(session: Session, plan: Plan, options: Namespace) -> Exit:
    """Run the plan and print the next step, such as confirming a configuration that would otherwise be rolled back."""
    code = run_plan_command(session, plan, options)
    if code.is_applied and not (options.dry_run or options.script):
        for text, _action in filter(None, (item.next_action(plan) for item in subsystems())):
            print_stderr(text)
    return code


def _print_report(report: DriftReport) -> None:
    """Print a few lines per entry, because a table would be too wide."""
    *value_columns, status_column = drift_columns()[2:]  # without Setting and Node, which are in `item.name`
    for item in report.drifts:
        print_line(f"{item.name}: {status_column.text(item)}")
        for column in value_columns:
            if column.value(item) is not None:
                print_line(f"  {column.title}: {column.text(item)}")
        print_line(f"  {drift_explanation(item)}")
        print_line("  " + _("ID: {id}").format(id=item.key))
    if not report.drifts:
        print_line(_("No drift"))
