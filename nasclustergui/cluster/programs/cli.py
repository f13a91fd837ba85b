"""The commands `node program list`, `node program upgrade` and `node program uninstall`."""

from argparse import Namespace
from collections.abc import Sequence
from functools import partial

from nasclustergui.cluster.nodes.cli.common import report_node_errors, require_known_nodes
from nasclustergui.cluster.programs.plans import needs_monitoring_setup, plan_remove_program, plan_update_programs
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_json
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.machines.programs.model import InstalledProgram, ProgramInventory
from nasclustergui.machines.programs.read import read_inventory
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.model import MonitoringState
from nasclustergui.subsystems.monitoring.subsystem import MONITORING


def list_programs(session: Session, options: Namespace) -> Exit:
    inventory = _read(session, options.names)
    if options.json:
        print_json({"programs": [_data(each) for each in inventory.installed], "errors": inventory.errors})
    else:
        header = (_("Node"), _("Name"), _("Program"), _("Version"), _("Status"))
        print_table([header, *map(_row, inventory.installed)])
    return report_node_errors(dict(inventory.errors), options)


def update(session: Session, options: Namespace) -> Exit:
    inventory = _read(session, ())
    monitoring = None
    if any(map(needs_monitoring_setup, inventory.installed)):
        monitoring = run_without_progress("monitoring", partial(_read_monitoring, session))
    return run_plan_command(session, plan_update_programs(inventory, monitoring, session.profile.name), options)


def remove(session: Session, options: Namespace) -> Exit:
    inventory = _read(session, [options.name], field="name")
    plan = plan_remove_program(inventory, options.program, options.name, session.profile.name)
    return run_plan_command(session, plan, options)


def _read(session: Session, names: Sequence[str], field: str = "names") -> ProgramInventory:
    require_known_nodes(session, names, field)
    return run_without_progress("programs", partial(read_inventory, session.nodes, names or list(session.nodes)))


def _read_monitoring(session: Session, job: Job) -> MonitoringState | None:
    """Return None unless the whole cluster can be read, since the probes follow from all its endpoints."""
    if session.read_endpoints(job) is None or not session.has_subsystem(MONITORING):
        return None
    return session.require_manager(MONITORING).read_once(job)


def _row(installed: InstalledProgram) -> tuple[str, ...]:
    program = installed.program
    return installed.node, program.name, program.label, str(installed.version), installed.status.label


def _data(installed: InstalledProgram) -> dict[str, object]:
    program = installed.program
    return {
        "node": installed.node,
        "name": program.name,
        "version": installed.version,
        "bundled_version": program.version,
        "status": installed.status.value,
        "differing_files": installed.differing_files,
        "paths": program.paths,
        "units": program.units,
        "packages": program.packages,
    }
