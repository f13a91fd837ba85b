"""Find the programs that a plan installs, so that it installs none twice and downgrades none."""

from collections.abc import Sequence
from functools import cache, partial
from itertools import chain

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Plan, Step
from nasclustergui.machines.programs.catalog import NODE_PROGRAMS
from nasclustergui.machines.programs.model import NodeProgram, ProgramStatus, later_release_text
from nasclustergui.machines.programs.read import read_programs
from nasclustergui.machines.programs.steps import keeps_newer_program, only_writes_program
from nasclustergui.remote.node import Nodes


def programs_installed_by(command: Command) -> list[NodeProgram]:
    """Return the programs whose main file the command carries, in its arguments or its input."""
    carried = " ".join(command.argv).encode("utf-8", "surrogateescape") + command.stdin
    return [program for program in NODE_PROGRAMS if _main_source(program) in carried]


@cache
def _main_source(program: NodeProgram) -> bytes:
    return program.files()[program.main_file].strip().encode()


def without_repeated_installations(steps: Sequence[Step]) -> tuple[Step, ...]:
    """Leave out each step that only writes a program which another step writes to the same node."""

    def installations(step: Step) -> set[tuple[str, NodeProgram]]:
        return {(step.node, program) for program in programs_installed_by(step.command)}

    covered = {each for step in steps if not only_writes_program(step.command) for each in installations(step)}
    kept = []
    for step in steps:
        if only_writes_program(step.command):
            if covered.issuperset(installations(step)):
                continue
            covered.update(installations(step))
        kept.append(step)
    return tuple(kept)


def refuse_downgrades(nodes: Nodes, plan: Plan, job: Job) -> None:
    """Ask the connected nodes on which the plan installs a program. Raises InvalidInput, or such a node's error.

    If the plan's steps leave a later version alone, the job only gets a notice.
    """
    installs: dict[str, dict[NodeProgram, None]] = {}
    overwrites: set[tuple[str, NodeProgram]] = set()
    for step in plan.steps:
        if step.node and (programs := programs_installed_by(step.command)):
            installs.setdefault(step.node, {}).update(dict.fromkeys(programs))
            if not keeps_newer_program(step.command):
                overwrites.update((step.node, program) for program in programs)
    connected = nodes.online_names() if installs else ()
    readers = {
        name: partial(read_programs, nodes[name], programs=[*installs[name]]) for name in connected if name in installs
    }
    found = chain.from_iterable(gather_or_raise(readers, job).values())
    newer = [installed for installed in found if installed.status is ProgramStatus.NEWER]
    for installed in newer:
        if (installed.node, installed.program) in overwrites:
            text = _("{program} on {node} has version {installed}, and this plan would install version {bundled}.")
            message = text.format(
                program=installed.program.label,
                node=installed.node,
                installed=installed.version,
                bundled=installed.program.version,
            )
            raise InvalidInput(message, hint=_("Update the application on this workstation."))
    if newer:
        job.add_notice(later_release_text(newer[0].program, newer[0].node))
