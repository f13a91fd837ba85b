"""Resolve GFIDs to paths in the volume, on a brick's node."""

import re
from collections.abc import Iterator, Mapping, Sequence
from functools import partial

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, unexpected_output_error
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output

GFID_PATTERN = re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
SEARCH_SECONDS = 20  # total time per command for searching files whose path isn't recorded
COMMAND_TIMEOUT = 60.0
BATCH_SIZE = 500  # GFIDs per command

GFID_PATH_SHELL_FUNCTIONS = load_script("gluster", "gfid_functions.sh").with_constants(SEARCH_SECONDS=SEARCH_SECONDS)

RESOLVE_SCRIPT = load_script("gluster", "gfid_paths.sh").with_constants(GFID_FUNCTIONS=GFID_PATH_SHELL_FUNCTIONS)


def resolve_gfids(pool: Pool, volume: Volume, brick: str, gfids: Sequence[str], job: Job) -> Mapping[str, str | None]:
    """Map each GFID to its path in the volume ("/d/file", or "/" for the root), or to None if the brick has none.

    `brick` is a brick name such as "node1:/bricks/d1/data". Paths can contain any bytes (surrogateescape). Directories
    are resolved through the symlinks below `BRICK/.glusterfs`. Files are resolved through their `trusted.gfid2path`
    attribute, or else by searching the brick for the hard link for up to `SEARCH_SECONDS`. Nothing is changed on the
    node, and nothing is found if the node is not in the profile.

    Raises CommandFailed if the brick directory is missing, NodeError or Cancelled.
    """
    paths: dict[str, str | None] = dict.fromkeys(gfids)
    brick_info = next((candidate for candidate in volume.bricks if candidate.name == brick), None)
    valid_gfids = [gfid for gfid in paths if GFID_PATTERN.fullmatch(gfid)]
    if brick_info is None or not brick_info.node:
        return paths
    for start in range(0, len(valid_gfids), BATCH_SIZE):
        batch = valid_gfids[start : start + BATCH_SIZE]
        command = shell(RESOLVE_SCRIPT, brick_info.path, *batch, timeout=COMMAND_TIMEOUT)
        paths.update(pool.query_node(brick_info.node, command, partial(parse_resolve, gfids=batch), job))
    return paths


def parse_resolve(response: GlusterResponse, gfids: Sequence[str]) -> Mapping[str, str | None]:
    """Return the path or None by GFID. Raises CommandFailed, or UnexpectedOutput unless all GFIDs appear in order."""
    pairs = tuple(split_records(response, fields_per_record=2))
    if [gfid for gfid, __ in pairs] != list(gfids):
        raise unexpected_output_error(response, _("the output does not match the request"))
    return {gfid: path or None for gfid, path in pairs}


def split_records(response: GlusterResponse, fields_per_record: int) -> Iterator[tuple[str, ...]]:
    """Split NUL-terminated output into records of `fields_per_record` fields each."""
    values = checked_script_output(response).split("\0")
    if values.pop() or len(values) % fields_per_record:
        raise unexpected_output_error(response, _("the output is truncated"))
    return (tuple(values[i : i + fields_per_record]) for i in range(0, len(values), fields_per_record))
