"""Report outdated node programs as configuration drift."""

from functools import partial

from nasclustergui.cluster.programs.plans import command_advice, needs_monitoring_setup, plan_update_programs
from nasclustergui.core.drift import Drift
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.machines.programs import catalog
from nasclustergui.machines.programs.model import InstalledProgram, ProgramInventory, ProgramStatus
from nasclustergui.machines.programs.read import read_programs
from nasclustergui.remote.node import Node

# The subsystems of these programs report them, under these keys.
_SUBSYSTEM_KEYS = {catalog.BACKUP_RUNNER: "backup/runner/{node}", catalog.SCALING_ENGINE: "scaling/engine/{node}"}


def program_drifts(node: Node, job: Job) -> list[Drift]:
    """A program from a later release is no drift. Raises NasError."""
    programs = [program for program in catalog.NODE_PROGRAMS if program not in _SUBSYSTEM_KEYS]
    outdated = (each for each in read_programs(node, job, programs) if each.status is ProgramStatus.OUTDATED)
    return [_drift(each) for each in outdated if not needs_monitoring_setup(each)]  # Those are needs.


def program_drift_key(installed: InstalledProgram) -> str:
    key = _SUBSYSTEM_KEYS.get(installed.program, "nodes/program/{node}/{name}")
    return key.format(node=installed.node, name=installed.program.name)


def _drift(installed: InstalledProgram) -> Drift:
    program = installed.program
    version_text = _("version {number}")
    is_earlier = installed.version < program.version
    update = partial(plan_update_programs, ProgramInventory((installed,), errors={}), None)
    return Drift(
        key=program_drift_key(installed),
        setting=program.label,
        node=installed.node,
        desired_value=version_text.format(number=program.version),
        file_value=version_text.format(number=installed.version) if is_earlier else _("other files"),
        explanation=command_advice(program.setup_command or "node program upgrade"),
        severity=Severity.INFO,
        enforce_plan_factory=None if program.setup_command else update,
    )
