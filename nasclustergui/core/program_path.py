"""Find the programs that no distribution packages, and that may therefore be outside sudo's secure_path."""

from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.resources import load_compact_script

_UNPACKAGED_PROGRAMS = ("k3s",)  # Each has a find_program.sh in its folder of resources.


def path_script(program: str) -> str:
    """Return one line of shell code that adds the program's folder to PATH."""
    return "; ".join(load_compact_script(program, "find_program.sh").splitlines())


def with_program_on_path(command: Command) -> Command:
    program = command.argv[0]
    if program not in _UNPACKAGED_PROGRAMS:
        return command
    return replace(command, argv=("sh", "-c", f'{path_script(program)}; exec "$@"', "sh", *command.argv))
