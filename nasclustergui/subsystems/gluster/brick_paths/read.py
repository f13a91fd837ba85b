"""Inspect the paths of new bricks, with one command per node."""

from collections.abc import Mapping, Sequence
from functools import partial
from uuid import UUID

from nasclustergui.core.errors import NasError, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.brick_paths.model import BrickPath, BrickPathState
from nasclustergui.subsystems.gluster.parallel import gather_results_or_errors
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output

INSPECT_SCRIPT = load_script("gluster", "brick_paths.sh")


def parse_brick_paths(node: str, paths: Sequence[str], stdout: str) -> tuple[BrickPath, ...]:
    """Parse the script's output into one result per path. Raises UnexpectedOutput if it is incomplete."""
    lines = stdout.splitlines()
    try:
        if len(lines) != len(paths) + 1 or lines[-1] != "end":
            raise ValueError(stdout)
        return tuple(_parse_line(node, path, line) for path, line in zip(paths, lines, strict=False))
    except ValueError as error:
        text = _("{node} returned directory information that could not be parsed.").format(node=node)
        raise UnexpectedOutput(text, details=stdout[:2000]) from error


def _parse_line(node: str, path: str, line: str) -> BrickPath:
    state, volume_id_hex, entries = line.split(" ")
    volume_id = "" if volume_id_hex == "-" else str(UUID(hex=volume_id_hex))
    return BrickPath(node=node, path=path, state=BrickPathState(state), volume_id=volume_id, entry_count=int(entries))


def inspect_brick_paths(
    pool: Pool, paths_by_node: Mapping[str, Sequence[str]], job: Job
) -> Mapping[str, tuple[BrickPath, ...] | NasError]:
    """Inspect the paths of each node. Return the results, or the error, by node. Raises Cancelled."""

    def read_node(node: str) -> tuple[BrickPath, ...]:
        command = shell(INSPECT_SCRIPT, *paths_by_node[node], timeout=15.0)
        return pool.query_node(
            node,
            command,
            lambda answer: parse_brick_paths(node, paths_by_node[node], checked_script_output(answer)),
            job,
        )

    return gather_results_or_errors({node: partial(read_node, node) for node in paths_by_node})
