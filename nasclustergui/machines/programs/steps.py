"""The steps that update and remove a node program."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step, as_bookkeeping
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.files import files_deleted_postcondition, write_files_step
from nasclustergui.machines.programs.model import UNITS_DIR, InstalledProgram
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import DAEMON_RELOAD, UNIT_TIMEOUT, UnitVerb, unit_step


def update_steps(installed: InstalledProgram) -> Iterator[Step]:
    """Yield the steps that write the differing files and restart what runs. They enable and start nothing else."""
    program = installed.program
    node = installed.node
    # The main file is always written, since the check for a downgrade looks for it. The version is written last, so
    # that an interrupted update does not claim it.
    paths = sorted({*installed.differing_files, program.main_file})
    paths.sort(key=lambda path: path == (program.version_file or program.main_file))
    bundled = program.files()
    title = _("Update: {program}").format(program=program.label)
    yield write_files_step(node, title, {path: bundled[path] for path in paths})
    if any(path.startswith(UNITS_DIR) for path in paths):
        yield as_bookkeeping(Step(_("Reload systemd"), node, DAEMON_RELOAD, driver="nodes"))
    if units := installed.running_services:
        yield unit_step(node, _("Restart {unit}").format(unit=", ".join(units)), UnitVerb.RESTART, *units)


def removal_step(installed: InstalledProgram) -> Step:
    program = installed.program
    script = load_compact_script("machine", "remove_program.sh")
    command = shell(script, program.in_use_test, " ".join(program.units), *program.paths, timeout=UNIT_TIMEOUT)
    title = _("Remove: {program}").format(program=program.label)
    step = Step(title, installed.node, command, driver="nodes", risk=Risk.CAUTION)
    unit_files = (path for path in program.files() if path.startswith(UNITS_DIR) and path not in program.paths)
    return step.with_postconditions(files_deleted_postcondition(*program.paths, *unit_files))
