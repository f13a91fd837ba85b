"""Run a script for many bricks, with one command on each node."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.assemble import BrickKey
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, unexpected_output_error
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output, query_in_parallel

SCRIPT_TIMEOUT = 20.0  # seconds


@dataclass(frozen=True)
class BrickOutputs:
    """The output of a script by brick, and the error of each node on which it failed."""

    text_by_brick: Mapping[BrickKey, str]
    errors_by_node: Mapping[str, str]

    def error_for(self, volume: Volume) -> str:
        """Return why the script has failed for all bricks of the volume, or "" if it has not."""
        if any((volume.name, brick.name) in self.text_by_brick for brick in volume.bricks):
            return ""
        return next((self.errors_by_node[b.node] for b in volume.bricks if b.node in self.errors_by_node), "")


def run_for_bricks(pool: Pool, script_name: str, volumes: Sequence[Volume], job: Job) -> BrickOutputs:
    """Run the script for all online bricks. Raises Cancelled.

    It gets the volume name and the path of each brick, starts each brick's output with "@brick" and ends with "@end".
    """
    script = load_compact_script("gluster", script_name)
    reachable = set(pool.nodes.online_names())
    bricks_by_node = group_by_key(
        (brick.node, (volume.name, brick))
        for volume in volumes
        for brick in volume.bricks
        if brick.online and brick.node in reachable
    )

    def run_on_node(node: str) -> dict[BrickKey, str]:
        bricks = bricks_by_node[node]
        arguments = [word for volume_name, brick in bricks for word in (volume_name, brick.path)]
        command = replace(shell(script, *arguments, timeout=SCRIPT_TIMEOUT), include_in_recording=False)
        texts = pool.query_node(node, command, lambda response: split_by_brick(response, len(bricks)), job)
        return {(volume_name, brick.name): text for (volume_name, brick), text in zip(bricks, texts, strict=True)}

    results, errors = query_in_parallel(bricks_by_node, run_on_node)
    return BrickOutputs({key: text for texts in results.values() for key, text in texts.items()}, errors)


def split_by_brick(response: GlusterResponse, brick_count: int) -> list[str]:
    """Return each brick's output. Raises CommandFailed, or UnexpectedOutput if it is incomplete."""
    output = checked_script_output(response)
    parts: list[list[str]] = []
    for line in output.removesuffix("@end\n").split("\n"):
        if line == "@brick":
            parts.append([])
        elif parts:
            parts[-1].append(line)
    if len(parts) != brick_count or not output.endswith("@end\n"):
        raise unexpected_output_error(response, _("the output is incomplete"))
    return ["\n".join(lines) for lines in parts]
