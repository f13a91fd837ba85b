"""The steps that install, update and remove a node program."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.node_library import PACKAGE
from nasclustergui.core.plan import Risk, Step, as_bookkeeping
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.files import files_checksum, files_deleted_postcondition, with_replace_file
from nasclustergui.machines.programs.model import UNITS_DIR, InstalledProgram, NodeProgram
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import DAEMON_RELOAD, UNIT_TIMEOUT, UnitVerb, unit_step

# The arguments are the file with the version, the version above which it is left alone, a checksum, and the files.
_CHECK_FILES = """[ -z "$2" ] || ! is_newer "$1" "$2" || exit 0
expected=$3
shift 3
[ "$(cat -- "$@" | sha256sum)" = "$expected  -" ]"""


def program_step(
    program: NodeProgram, node: str, title: str = "", *, paths: Iterable[str] | None = None, keep_newer: bool = True
) -> Step:
    """Return the step that writes the program's files, and deletes the Python modules that it no longer has.

    Args:
        paths: The files to write besides the main file. By default, all.
        keep_newer: Whether the step leaves a later version alone. Otherwise, its plan is refused as a downgrade.
    """
    bundled = program.files()
    # The library is written before its users. The version comes last, so that an interrupted step does not claim it.
    written = sorted(
        {*(bundled if paths is None else paths), program.main_file},
        key=lambda path: (path == program.version_path, f"/{PACKAGE}/" not in path, path),
    )
    files = {path: bundled[path] for path in written}
    version_arguments = (program.version_path, str(program.version) if keep_newer else "")
    command = shell(
        _install_script(),
        *version_arguments,
        " ".join(program.paths),
        " ".join(bundled),
        *(word for path, text in files.items() for word in (path, str(len(text.encode())))),
        stdin="".join(files.values()).encode(),
        timeout=max(30.0, 10.0 * len(files)),  # Each file is flushed to the disk, which is slow on a busy node.
    )
    check = shell(with_is_newer(_CHECK_FILES), *version_arguments, files_checksum(files), *files)
    step = Step(title or _("Install {programs}").format(programs=program.label), node, command, driver="nodes")
    return step.with_postconditions(command_succeeds(_("The files have the new contents"), check))


def _install_script() -> str:
    return with_is_newer(with_replace_file(load_compact_script("machine", "install_program.sh")))


def with_is_newer(script: str) -> str:
    """Prepend the shell function `is_newer` (resources/machine/program_version.sh) to a script."""
    return load_compact_script("machine", "program_version.sh") + script


def only_writes_program(command: Command) -> bool:
    """Return whether it is the command of a `program_step`."""
    return command.argv[2:3] == (_install_script(),)


def keeps_newer_program(command: Command) -> bool:
    """Return whether a command that carries a program leaves a later version alone, by asking `is_newer`."""
    if only_writes_program(command):
        return bool(command.argv[5])
    return any(word.startswith(with_is_newer("")) for word in command.argv)


def update_steps(installed: InstalledProgram) -> Iterator[Step]:
    """Yield the steps that write the differing files and restart what runs. They enable and start nothing else."""
    program = installed.program
    node = installed.node
    title = _("Update: {program}").format(program=program.label)
    yield program_step(program, node, title, paths=installed.differing_files, keep_newer=False)
    if any(path.startswith(UNITS_DIR) for path in installed.differing_files):
        yield as_bookkeeping(Step(_("Reload systemd"), node, DAEMON_RELOAD, driver="nodes"))
    if units := installed.running_services:
        yield unit_step(node, _("Restart {unit}").format(unit=", ".join(units)), UnitVerb.RESTART, *units)


def forced_removal_step(program: NodeProgram, node: str) -> Step:
    """Return the step with which a plan removes a program together with its feature."""
    return removal_step(InstalledProgram(replace(program, in_use_test="false"), node, program.version))


def removal_step(installed: InstalledProgram) -> Step:
    program = installed.program
    script = load_compact_script("machine", "remove_program.sh")
    command = shell(script, program.in_use_test, " ".join(program.units), *program.paths, timeout=UNIT_TIMEOUT)
    title = _("Remove: {program}").format(program=program.label)
    step = Step(title, installed.node, command, driver="nodes", risk=Risk.CAUTION)
    unit_files = (path for path in program.files() if path.startswith(UNITS_DIR) and path not in program.paths)
    return step.with_postconditions(files_deleted_postcondition(*program.paths, *unit_files))
