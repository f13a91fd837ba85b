"""Helpers for running shell scripts on a node and parsing their output."""

from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.parallel import gather_or_raise

if TYPE_CHECKING:
    from nasclustergui.core.job import Job
    from nasclustergui.remote.node import Node, Nodes


def shell(
    script: str, *args: str, timeout: float | None = 30.0, stdin: bytes = b"", secret: Secret | None = None
) -> Command:
    """Return a command that runs the script with `sh`, passing `args` as $1, $2 and so on."""
    return Command(("sh", "-c", script, "sh", *args), timeout=timeout, stdin=stdin, stdin_secret=secret)


def unexpected_output_error(node: str, result: Result, hint: str = "") -> UnexpectedOutput:
    """Return the error for truncated or unexpected output."""
    text = _("{node} returned unexpected output.").format(node=node)
    details = f"exit status {result.status}\n{result.stderr[:2000]}\n{result.stdout[-2000:]}"
    return UnexpectedOutput(text, hint=hint, details=details)


def parse_tagged_lines(result: Result) -> dict[str, list[str]]:
    """Parse "@TAG VALUE" lines into lists of values by tag.

    The result is empty if the script failed or the final "@end" line is missing.
    """
    tags: dict[str, list[str]] = {}
    for line in result.stdout.splitlines():
        if line.startswith("@"):
            tag, _blank, value = line[1:].partition(" ")
            tags.setdefault(tag, []).append(value.strip())
    return tags if "end" in tags and not result.status else {}


def require_tagged_lines(node: str, result: Result) -> dict[str, list[str]]:
    """Like `parse_tagged_lines`, but raise UnexpectedOutput if the script did not finish."""
    if tags := parse_tagged_lines(result):
        return tags
    raise unexpected_output_error(node, result)


def run_tagged_script(node: Node, job: Job, script: str, *args: str) -> dict[str, list[str]]:
    """Run a read-only script, unrecorded, and parse its tagged lines. Raises NasError."""
    result = node.run(replace(shell(script, *args), include_in_recording=False, read_only=True), job)
    tags = parse_tagged_lines(result)
    if not tags:
        raise unexpected_output_error(node.name, replace(result, stdout=""))  # the output may hold secrets
    return tags


def read_tagged_lines(nodes: Nodes, command: Command, job: Job) -> dict[str, dict[str, list[str]]]:
    """Run the command on all nodes in parallel, and return their tagged lines. Raises NasError if one fails."""
    results = gather_or_raise({name: partial(nodes[name].run, command) for name in nodes}, job)
    return {name: require_tagged_lines(name, result) for name, result in results.items()}
