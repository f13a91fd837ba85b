"""The `node maintain` command."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.maintenance.model import MaintenanceWork
from nasclustergui.cluster.maintenance.plans import plan_end_maintenance, plan_maintenance, plan_resume_maintenance
from nasclustergui.cluster.maintenance.read import read_maintenance_facts
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session


def maintain(session: Session, options: Namespace) -> Exit:
    """Start, resume or end a rolling maintenance."""
    requested = MaintenanceWork(options.run, options.upgrade, options.reboot)
    if not options.names and requested != MaintenanceWork():
        raise InvalidInput(_("Specify the nodes, or “all”."), field="names")
    names = tuple(session.nodes) if options.names == ["all"] else tuple(options.names)
    facts = run_without_progress(
        _("Read cluster state"),
        partial(read_maintenance_facts, session, names=names, will_reboot=requested.reboot),
    )
    if options.end:
        plan = plan_end_maintenance(facts)
    elif names:
        plan = plan_maintenance(facts, names, requested, options.pause)
    else:
        plan = plan_resume_maintenance(facts, options.pause)
    return run_plan_command(session, plan, options)
