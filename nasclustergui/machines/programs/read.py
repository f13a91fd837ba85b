"""Read which programs a node has, with one command."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache, partial
from hashlib import sha256

from nasclustergui.core.clock import is_playback
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import Script, load_compact_script
from nasclustergui.machines.programs.catalog import NODE_PROGRAMS
from nasclustergui.machines.programs.model import (
    FIRST_VERSION,
    InstalledProgram,
    NodeProgram,
    ProgramInventory,
    ProgramStatus,
)
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node, Nodes

_CHECKSUM_OF_NOTHING = sha256().hexdigest()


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
    result = node.run(read_command(programs), job)
    tags = require_tagged_lines(node.name, result)
    return list(parse_programs(node.name, tags, programs))


def has_newer_program(node: Node, program: NodeProgram, job: Job) -> bool:
    """Return whether the node has the program from a later release. Raises NasError."""
    installed = () if is_playback() else read_programs(node, job, [program])
    return any(each.status is ProgramStatus.NEWER for each in installed)


def read_command(programs: Iterable[NodeProgram]) -> Command:
    arguments: list[str] = []
    for program in programs:
        arguments += (
            program.name,
            program.presence_test or f"test -e {program.main_file}",
            program.in_use_test,
            program.version_path,
            " ".join(program.services),
            " ".join(program.tasks),
            " ".join(_compared_files(program)),
        )
    command = shell(with_print_programs(Script('print_programs "$@"\necho @end', name="machine/programs")), *arguments)
    return replace(command, include_in_recording=False, read_only=True, identifying_words=5)


def with_print_programs(script: Script) -> Script:
    return script.with_prelude(print_programs_function())


def print_programs_function() -> str:
    """Return the definition of the shell function `print_programs`."""
    return load_compact_script("machine", "program_version.sh", "programs.sh")


def status_arguments(program: NodeProgram, *, compare_files: bool = True) -> tuple[str, ...]:
    """Return the arguments with which a subsystem's poll calls `print_programs`, for `parse_status`.

    It asks systemd nothing. Without `compare_files`, it reads only the version, and starts no process.
    """
    files = " ".join(_compared_files(program)) if compare_files else ""
    return program.name, f"test -e {program.main_file}", "false", program.version_path, "", "", files


def parse_status(
    tags: Mapping[str, list[str]], program: NodeProgram, *, compare_files: bool = True
) -> ProgramStatus | None:
    """Return None if the program is not installed."""
    if "checksum" in tags:  # Earlier recordings have only a checksum of its files.
        return None if tags["checksum"] == [_CHECKSUM_OF_NOTHING] else ProgramStatus.CURRENT
    for installed in parse_programs("", tags, [program]):
        return installed.status if compare_files else replace(installed, differing_files=()).status
    return None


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
    for path, text in _compared_files(program).items():
        if digests.get(path) not in _accepted_digests(text):
            yield path


@cache
def _accepted_digests(text: str) -> tuple[str, ...]:
    """Earlier releases have added a line feed to the programs of Prometheus, which is no difference."""
    return tuple(sha256(content.encode()).hexdigest() for content in (text, f"{text}\n"))
