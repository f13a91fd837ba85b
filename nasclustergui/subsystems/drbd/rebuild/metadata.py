"""Read DRBD 8.4's internal metadata from disks that no configuration names yet."""

import struct
from collections.abc import Iterable
from dataclasses import dataclass

from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import require_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.drbd.generations import DataRelation, GenerationIds, compare_generations
from nasclustergui.subsystems.drbd.model import Replica

# The start of `struct meta_data_on_disk`: the size, four generation UUIDs, the device UUID, the flags and the magic
_SUPERBLOCK = struct.Struct(">8x4QQ8xII")
_MAGICS = (0x8374026B, 0x8374026C)  # After a clean detach, and otherwise
_WAS_PRIMARY = 1 << 1 | 1 << 6  # MDF_PRIMARY_IND and MDF_CRASHED_PRIMARY


@dataclass(frozen=True)
class DiskMetadata:
    """A block device with metadata. If any of its paths survives a reboot, the first one does."""

    paths: tuple[str, ...]
    generations: GenerationIds
    device_uuid: str = ""

    def is_copy_of(self, peer: GenerationIds) -> bool:
        relation = compare_generations(self.generations, peer)
        return relation is not DataRelation.UNRELATED and not self.generations.is_just_created

    def is_safe_to_connect(self, peer: GenerationIds) -> bool:
        """Return whether it cannot become the sync source. Within one generation, a crashed primary would."""
        relation = compare_generations(self.generations, peer)
        return relation is DataRelation.BEHIND or (relation is DataRelation.SAME and self.generations.is_unchanged)


def read_metadata(node: Node, configured_paths: Iterable[str], job: Job) -> tuple[DiskMetadata, ...]:
    command = shell(load_compact_script("drbd", "find_metadata.sh"), *configured_paths, timeout=180.0)
    result = node.run(command.as_side_effect_free(), job)
    disks = []
    for line in require_tagged_lines(node.name, result).get("metadata", ()):
        try:
            block, *paths = line.split()
            *uuids, device_uuid, flags, magic = _SUPERBLOCK.unpack(bytes.fromhex(block))
        except ValueError, struct.error:
            raise unexpected_output_error(node.name, result) from None
        if magic in _MAGICS:
            current, bitmap, *history = (f"{uuid:016X}" for uuid in uuids)
            generations = GenerationIds(current, bitmap, tuple(history), is_crashed_primary=bool(flags & _WAS_PRIMARY))
            disks.append(DiskMetadata(tuple(paths), generations, f"{device_uuid:016X}"))
    return tuple(disks)


def waiting_generations(replica: Replica | None) -> dict[int, GenerationIds]:
    """Return the identifiers by volume if the replica is up to date and has lost its peer, and otherwise none."""
    if replica is None or not replica.disks_report_up_to_date:
        return {}
    return {volume.number: volume.own_generations for volume in replica.peer_volumes if volume.own_generations}
