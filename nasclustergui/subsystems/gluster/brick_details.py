"""Read the bricks' file systems directly from their nodes.

`volume status detail` reports the same, but holds glusterd's lock while it runs `xfs_info` or `tune2fs` for each brick.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.node_sample import BrickNodeSample
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, translate_parse_errors
from nasclustergui.subsystems.gluster.commands.status import StatusReport
from nasclustergui.subsystems.gluster.model import Brick, Volume
from nasclustergui.subsystems.gluster.pool import checked_script_output, query_in_parallel

# Run by a shell, like the script that samples a node's metrics, so that it needs no additional sudo rule.
MOUNTS_SCRIPT = 'exec df --output=fstype,source -- "$@"'


class BrickMount(NamedTuple):
    """The type and device of the file system that holds a brick."""

    filesystem: str
    device: str


def read_brick_details(
    client: GlusterClient, volumes: Sequence[Volume], samples: Mapping[str, BrickNodeSample], job: Job
) -> dict[str, StatusReport] | None:
    """Return a report with sizes and devices for each volume, or None unless they are available for every brick."""
    bricks = [brick for volume in volumes for brick in volume.bricks]
    if not all(brick.node in samples and brick.path in samples[brick.node].space_by_path for brick in bricks):
        return None

    def read_mounts(node: str) -> dict[str, BrickMount]:
        paths = list(samples[node].space_by_path)
        command = Command(("sh", "-c", MOUNTS_SCRIPT, "sh", *paths), timeout=6.0, include_in_recording=False)
        return client.query_node(node, command, lambda response: _parse_mounts(response, paths), job)

    mounts, errors = query_in_parallel({brick.node for brick in bricks}, read_mounts)
    if errors:
        return None

    def with_details(brick: Brick) -> Brick:
        mount = mounts[brick.node][brick.path]
        space = samples[brick.node].space_by_path[brick.path]
        return replace(brick, filesystem=mount.filesystem, device=mount.device, **vars(space))

    return {volume.name: StatusReport(volume.name, tuple(map(with_details, volume.bricks))) for volume in volumes}


def _parse_mounts(response: GlusterResponse, paths: Sequence[str]) -> dict[str, BrickMount]:
    rows = (line.split(maxsplit=1) for line in checked_script_output(response).splitlines()[1:])
    with translate_parse_errors(response):
        return {path: BrickMount(filesystem, device) for path, (filesystem, device) in zip(paths, rows, strict=True)}
