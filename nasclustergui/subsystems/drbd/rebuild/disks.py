"""Choose the machine's disk for each volume: the one with its data, wherever that now is, or else a blank one."""

from collections.abc import Sequence

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.drbd.config.model import VolumeConfig
from nasclustergui.subsystems.drbd.disks.model import size_without_metadata
from nasclustergui.subsystems.drbd.disks.new_disk import NewDisk
from nasclustergui.subsystems.drbd.generations import GenerationIds
from nasclustergui.subsystems.drbd.rebuild.metadata import DiskMetadata
from nasclustergui.subsystems.drbd.rebuild.model import DrbdRebuildFacts, LostReplica


class DiskChooser:
    """Hands out each disk only once. `used_blank_disks` has the names that the user gave."""

    def __init__(self, facts: DrbdRebuildFacts, blank_disks: Sequence[str]) -> None:
        self.used_blank_disks: list[str] = []
        self._node = facts.machine.node.name
        self._metadata = list(facts.metadata)
        offered = {facts.survey.require_device(name): name for name in blank_disks}
        self._offered = {name: NewDisk(facts.survey, device) for device, name in offered.items()}

    def choose(
        self, lost: LostReplica, volume: VolumeConfig, peer: GenerationIds, *, is_resumed: bool
    ) -> DiskMetadata | NewDisk:
        """Raises InvalidInput. With `is_resumed`, new metadata on the configured disk is from an earlier run."""
        names = {"node": self._node, "resource": f"{lost.config.name}/{volume.number}"}
        copies = [disk for disk in self._metadata if disk.is_copy_of(peer)]
        configured = [disk for disk in self._metadata if volume.disk in disk.paths]
        preferred = [disk for disk in configured if disk in copies or (is_resumed and disk.generations.is_just_created)]
        candidates = preferred or copies
        if len(candidates) > 1:
            text = _("Several disks of {node} hold {resource}: {disks}.")
            disks = ", ".join(disk.paths[0] for disk in candidates)
            raise InvalidInput(
                text.format(disks=disks, **names), hint=_("Set the new disk in the configuration files first.")
            )
        if candidates:
            self._metadata.remove(candidates[0])
            return candidates[0]
        size = sum(each.size for each in lost.peer_replica.volumes if each.number == volume.number)
        if blank := self._take_blank_disk(size):
            return blank
        text = _("No disk of {node} holds {resource}.")
        if configured:
            text = _("{disk} on {node} holds DRBD data that is unrelated to {resource}.")
        hint = _(
            "Attach its disk and activate any LVM or RAID below it, or offer a blank disk of more than {size} (--disk)."
        )
        raise InvalidInput(text.format(disk=volume.disk, **names), hint=hint.format(size=format_size(size)))

    def _take_blank_disk(self, size: int) -> NewDisk | None:
        for name, disk in sorted(self._offered.items(), key=lambda entry: entry[1].device.size):
            if disk.is_blank and size_without_metadata(disk.device.size) >= size:
                self.used_blank_disks.append(name)
                return self._offered.pop(name)
        return None
