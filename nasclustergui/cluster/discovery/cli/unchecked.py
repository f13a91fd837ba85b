"""The `discovery` command: list unchecked services, dismiss them, or restore their warnings.

A "gap" is a service that runs on a node, or a member of a service, that the application does not check.
"""

from argparse import Namespace
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.discovery.findings import dismissal_text, gap_data, gap_title, scan_data, undismissed_gaps
from nasclustergui.cluster.discovery.plans import plan_dismiss_warnings, plan_restore_warnings
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_json, print_line, print_stderr
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.units import DASH
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState


def discovery(session: Session, options: Namespace) -> Exit:
    """Return FAILED while an unchecked service is not dismissed, and UNREACHABLE if a node could not be scanned."""
    if options.reason and not options.dismiss:
        raise InvalidInput(_("--reason requires --dismiss."), field="reason")
    state = run_without_progress("discovery", partial(_read_state, session))
    if not state.discovery.available:
        raise NasError(_("This recording contains no information about the services on the nodes."))
    if options.dismiss:
        return run_plan_command(
            session, plan_dismiss_warnings(state, options.dismiss, options.reason, session.user), options
        )
    if options.restore:
        return run_plan_command(session, plan_restore_warnings(state, options.restore), options)
    scans = {node.name: _current_scan(state, node.name) for node in state.nodes.nodes}
    dismissals = state.discovery.dismissals
    unused = sorted(dismissals.keys() - {gap.key for gap in state.coverage_gaps})
    if options.json:
        print_json(
            {
                "nodes": [{"name": name, **scan_data(scan)} for name, scan in scans.items()],
                "unchecked": [gap_data(gap, dismissals.get(gap.key)) for gap in state.coverage_gaps],
                "unused_dismissals": unused,
            }
        )
    else:
        _print_report(state, scans, unused)
    if state.discovery.dismissals_error:
        print_stderr(
            join_sentences(_("The list of dismissed warnings could not be read."), state.discovery.dismissals_error)
        )
    if any(gap.blocks_reboot_of for gap in undismissed_gaps(state)):
        return Exit.FAILED
    return Exit.UNREACHABLE if state.read_errors or None in scans.values() else Exit.OK


def _read_state(session: Session, job: Job) -> ClusterState:
    state = session.read_all(job)
    if state.coverage_gaps:  # then `read_all` has read the dismissals too
        return state
    return replace(state, discovery=session.discovery_reader.add_dismissals(state.discovery, job))


def _current_scan(state: ClusterState, name: str) -> NodeDaemons | None:
    node = state.nodes.node(name)
    scan = state.discovery.scans.get(name)
    return scan if scan is not None and not scan.error and node is not None and node.online else None


def _print_report(state: ClusterState, scans: dict[str, NodeDaemons | None], unused: list[str]) -> None:
    rows = [(_("Node"), _("Cluster daemons"), _("TCP ports"))]
    for name, scan in scans.items():
        if scan is None:
            rows.append((name, _("unknown"), DASH))
        else:
            daemons = ", ".join(sorted({daemon.process_name for daemon in scan.daemons}))
            rows.append((name, daemons or DASH, summarize_names(map(str, scan.listening_ports), 12) or DASH))
    print_table(rows)
    print_line()
    for gap in state.coverage_gaps:
        dismissal = state.discovery.dismissals.get(gap.key)
        print_line(f"{gap.key}: {gap_title([gap])}")
        print_line(f"  {dismissal_text(dismissal) if dismissal else join_sentences(gap.reason, gap.advice)}")
    for key in unused:
        print_line(_("{key}: dismissed, but no longer detected").format(key=key))
    if not state.coverage_gaps and not state.read_errors and None not in scans.values():
        print_line(_("All discovered cluster services are checked."))
