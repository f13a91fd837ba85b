"""Inspect the backing disks of a resource."""

from functools import partial
from typing import TYPE_CHECKING

from nasclustergui.core.command import check_result
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import require_tagged_lines, shell, unexpected_output_error
from nasclustergui.subsystems.drbd.disks.model import BackingDisk, InspectedResource
from nasclustergui.subsystems.drbd.model import DrbdState, Volume

if TYPE_CHECKING:
    from nasclustergui.remote.node import Node
    from nasclustergui.remote.ssh.nodes import SshNodes


def inspect_resource(nodes: SshNodes, state: DrbdState, name: str, job: Job) -> InspectedResource:
    """Read the sizes and signatures of all attached disks. Raises NasError if one cannot be read."""
    readers = {
        f"{replica.node}/{volume.number}": partial(_inspect_volume, nodes[replica.node], volume)
        for replica in state.resource(name).up_replicas
        for volume in replica.volumes
        if not volume.is_diskless_client and not volume.has_lost_disk
    }
    return InspectedResource(state, name, disks=tuple(gather_or_raise(readers, job).values()))


def _inspect_volume(node: Node, volume: Volume, job: Job) -> BackingDisk:
    command = shell(load_compact_script("drbd", "inspect_volume.sh"), volume.device, volume.backing_disk, timeout=75.0)
    result = node.run(command, job)
    check_result(node.name, command, result)
    tags = require_tagged_lines(node.name, result)
    try:
        return BackingDisk(
            node=node.name,
            volume=volume.number,
            size=int(tags["size"][0]),
            signatures=tuple(sorted(set(tags.get("signature", ())) - {"drbd"})),
            file_system_size=int(tags["file_system_size"][0] or 0),
            file_system_extent=int(tags.get("block_count", [0])[0]) * int(tags.get("block_size", [0])[0]),
        )
    except (LookupError, ValueError) as error:
        raise unexpected_output_error(node.name, result) from error
