"""Read which programs a node has, with one command."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from hashlib import sha256

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.programs.catalog import NODE_PROGRAMS
from nasclustergui.machines.programs.model import FIRST_VERSION, InstalledProgram, NodeProgram, ProgramInventory
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node, Nodes


def read_inventory(
    nodes: Nodes, names: Iterable[str], job: Job, programs: Sequence[NodeProgram] = NODE_PROGRAMS
) -> ProgramInventory:
    """Raises Cancelled."""
    results = gather_outcomes({name: partial(read_programs, nodes[name], programs=programs) for name in names}, job)
    return ProgramInventory(
        installed=tuple(each for result in results.values() if isinstance(result, list) for each in result),
        errors={name: str(result) for name, result in results.items() if isinstance(result, NasError)},
    )


def read_programs(node: Node, job: Job, programs: Sequence[NodeProgram] = NODE_PROGRAMS) -> list[InstalledProgram]:
    """Return those of the programs that are installed. Raises NasError."""
    tags = require_tagged_lines(node.name, node.run(read_command(programs), job))
    return list(parse_programs(node.name, tags, programs))


def read_command(programs: Iterable[NodeProgram]) -> Command:
    arguments: list[str] = []
    for program in programs:
        arguments += (
            program.name,
            program.presence_test or f"test -e {program.main_file}",
            program.in_use_test,
            program.version_file or program.main_file,
            " ".join(program.services),
            " ".join(program.tasks),
            " ".join(_compared_files(program)),
        )
    command = shell(load_compact_script("machine", "programs.sh"), *arguments)
    return replace(command, include_in_recording=False, read_only=True)


def parse_programs(
    node: str, tags: Mapping[str, list[str]], programs: Iterable[NodeProgram]
) -> Iterator[InstalledProgram]:
    digests = {path: digest for digest, _spaces, path in (line.partition("  ") for line in tags.get("file", ()))}
    for program in programs:
        for version in _values(tags, "installed", program):
            yield InstalledProgram(
                program,
                node,
                version=int(version) if version.isdecimal() else FIRST_VERSION,
                differing_files=tuple(_differing_files(program, digests)),
                running_services=_values(tags, "service", program),
                running_tasks=_values(tags, "task", program),
                is_in_use=bool(_values(tags, "in_use", program)),
            )


def _values(tags: Mapping[str, list[str]], tag: str, program: NodeProgram) -> tuple[str, ...]:
    lines = (line.partition(" ") for line in tags.get(tag, ()))
    return tuple(value for name, _space, value in lines if name == program.name)


def _compared_files(program: NodeProgram) -> dict[str, str]:
    return {} if program.setup_command else program.files()


def _differing_files(program: NodeProgram, digests: Mapping[str, str]) -> Iterator[str]:
    """A further line feed at the end, which the setup of Prometheus adds, is no difference."""
    for path, text in _compared_files(program).items():
        if path in digests or not program.is_modular:
            expected = {sha256(content.encode()).hexdigest() for content in (text, f"{text}\n")}
            if digests.get(path) not in expected:
                yield path
