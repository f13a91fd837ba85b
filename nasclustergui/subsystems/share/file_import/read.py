"""Read the imports and their reports from the nodes. The polls only note the status of unfinished ones."""

import json
from collections.abc import Iterable
from dataclasses import replace
from functools import partial

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.command import Result
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import load_script
from nasclustergui.machines.programs.catalog import FILE_IMPORT
from nasclustergui.machines.programs.model import needs_installation
from nasclustergui.machines.programs.read import parse_status, status_arguments, with_print_programs
from nasclustergui.machines.scripts import require_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node, Nodes, run_checked
from nasclustergui.subsystems.share.file_import.commands import STATUS_COMMAND, program_command
from nasclustergui.subsystems.share.file_import.model import (
    REPORTED_DELETIONS,
    SHOWN_DELETIONS,
    FileImport,
    ImportFacts,
    ImportFinding,
    ImportNode,
    ImportRunKind,
    ReportedDeletions,
)


def read_import_facts(nodes: Nodes, job: Job, names: Iterable[str] | None = None) -> ImportFacts:
    """Ask these nodes, or all of them, since a node that no longer serves shares may still have an import."""
    tasks = {name: partial(read_import_node, nodes[name]) for name in (nodes if names is None else names)}
    outcomes = gather_outcomes(tasks, job)
    return ImportFacts(
        nodes={name: outcome for name, outcome in outcomes.items() if not isinstance(outcome, NasError)},
        errors={name: str(outcome) for name, outcome in outcomes.items() if isinstance(outcome, NasError)},
    )


def read_import_node(node: Node, job: Job) -> ImportNode:
    script = with_print_programs(load_script("share_import", "read.sh"))
    command = shell(script, FILE_IMPORT.main_file, *status_arguments(FILE_IMPORT), timeout=90.0)
    command = replace(command, include_in_recording=False, read_only=True, identifying_words=5)
    result = node.run(command, job)
    tags = require_tagged_lines(node.name, result)
    return ImportNode(
        name=node.name,
        imports=_parse_imports(node.name, "".join(tags.get("imports", ())), result),
        missing_programs=tuple(tags.get("missing", ())),
        is_program_current=not needs_installation(parse_status(tags, FILE_IMPORT)),
    )


def read_imports(node: Node, job: Job) -> tuple[FileImport, ...]:
    """Read only the imports of a node that is known to have the program."""
    result = run_checked(node, STATUS_COMMAND, job)
    return _parse_imports(node.name, result.stdout, result)


def _parse_imports(node: str, text: str, result: Result) -> tuple[FileImport, ...]:
    try:
        imports = from_json_data(tuple[FileImport, ...], json.loads(text))
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        raise unexpected_output_error(node, result) from error
    return tuple(replace(item, node=node) for item in imports)


def read_report(node: Node, item: FileImport, kind: ImportRunKind, job: Job, limit: int = 0) -> list[ImportFinding]:
    """Return the findings of the last run of a kind: all of them, or `limit` of each kind."""
    command = program_command("report", item.settings.share, f"--of={kind}", f"--limit={limit}")
    result = run_checked(node, command.as_side_effect_free(), job)
    try:
        return [from_json_data(ImportFinding, json.loads(line)) for line in result.stdout.splitlines()]
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        raise unexpected_output_error(item.node, result) from error


def read_reported_deletions(node: Node, item: FileImport, job: Job) -> ReportedDeletions:
    """Return what the last run has listed as deleted at the source."""
    run = item.last_run
    if run is None:
        return ReportedDeletions(listed_at=0.0, count=0, paths=())
    has_deletions = any(kind in run.findings for kind in REPORTED_DELETIONS)
    findings = read_report(node, item, run.kind, job, SHOWN_DELETIONS) if has_deletions else []
    return ReportedDeletions.of_report(run, findings)
