"""Refuse any plan that would replace a node's program by an earlier version."""

from __future__ import annotations

from functools import cache, partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Plan
from nasclustergui.machines.programs.catalog import NODE_PROGRAMS
from nasclustergui.machines.programs.model import NodeProgram, ProgramStatus
from nasclustergui.machines.programs.read import read_programs
from nasclustergui.remote.node import Nodes


def programs_installed_by(command: Command) -> list[NodeProgram]:
    """Return the programs whose main file the command carries, in its arguments or its input."""
    carried = " ".join(command.argv).encode("utf-8", "surrogateescape") + command.stdin
    return [program for program in NODE_PROGRAMS if _main_source(program) in carried]


@cache
def _main_source(program: NodeProgram) -> bytes:
    return program.files()[program.main_file].strip().encode()


def refuse_downgrades(nodes: Nodes, plan: Plan, job: Job) -> None:
    """Ask the connected nodes on which the plan installs a program. Raises InvalidInput, or such a node's error."""
    installs: dict[str, dict[NodeProgram, None]] = {}
    for step in plan.steps:
        if step.node and (programs := programs_installed_by(step.command)):
            installs.setdefault(step.node, {}).update(dict.fromkeys(programs))
    connected = nodes.online_names() if installs else ()
    readers = {
        name: partial(read_programs, nodes[name], programs=[*installs[name]]) for name in connected if name in installs
    }
    for found in gather_or_raise(readers, job).values():
        for installed in found:
            if installed.status is ProgramStatus.NEWER:
                text = _("{program} on {node} has version {installed}, and this plan would install version {bundled}.")
                message = text.format(
                    program=installed.program.label,
                    node=installed.node,
                    installed=installed.version,
                    bundled=installed.program.version,
                )
                raise InvalidInput(message, hint=_("Update the application on this workstation."))
