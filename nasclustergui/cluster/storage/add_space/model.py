"""What "Add space" asks of a volume, whichever kind it is. Sizes are in bytes."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Protocol

from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import format_size
from nasclustergui.machines.block_devices.model import DiskSurvey

type NewDisk = tuple[str, int]  # A node, and the size of a disk that it could get


@dataclass(frozen=True)
class SpaceEstimate:
    """A volume with some new disks.

    Attributes:
        gain: How much more clients can write.
        free: How much they can write afterwards, or None if the volume's usage is unknown.
        tolerance: Sentences on what may fail afterwards.
        notes: Sentences on why the gain is less than the disks suggest.
    """

    size_before: int
    size: int
    gain: int
    free: int | None
    tolerance: str
    notes: tuple[str, ...] = ()

    @property
    def headline(self) -> str:
        return _("{size} more space").format(size=format_size(self.gain)) if self.gain else _("No further space")

    @property
    def sizes_text(self) -> str:
        if not self.gain:
            return ""
        growth = _("The volume grows from {before} to {after}.")
        free = "" if self.free is None else _("About {size} is then free.").format(size=format_size(self.free))
        return join_sentences(growth.format(before=format_size(self.size_before), after=format_size(self.size)), free)


class GrowingVolume(Protocol):
    """A volume that can get further disks. A `size` of 0 stands for all the room that there is."""

    @property
    def name(self) -> str: ...

    @property
    def size(self) -> int: ...

    @property
    def can_choose_size(self) -> bool: ...

    @property
    def present_disks(self) -> Sequence[NewDisk]:
        """The disks that it is on."""

    def candidates(self) -> tuple[Disk, ...]:
        """Return the disks that nothing uses. Those that it cannot take carry the reason."""

    def has_disk(self, node: str, name: str) -> bool:
        """Return whether it is on this disk already, as after an interrupted plan."""

    def estimate(self, disks: Sequence[Disk], size: int = 0) -> SpaceEstimate: ...

    def plan(self, disks: Sequence[Disk], size: int = 0) -> Plan:
        """Without disks, plan what is left of an earlier attempt. Raises InvalidInput."""

    def node_choices(self) -> list[tuple[str, ...]]:
        """Return the groups of nodes that it pays to give a disk each."""

    def gain_from(self, disks: Sequence[NewDisk]) -> int:
        """Return what disks that are yet to be bought would add."""

    def purchase_note(self, disks: Sequence[NewDisk]) -> str:
        """Return what else they need, or ""."""


@dataclass(frozen=True)
class SpaceFacts:
    """`errors` says which nodes or services could not be read."""

    volumes: tuple[GrowingVolume, ...] = ()
    surveys: Mapping[str, DiskSurvey] = field(default_factory=dict)
    errors: tuple[str, ...] = ()

    def require_volume(self, name: str) -> GrowingVolume:
        """Raises InvalidInput."""
        matches = [volume for volume in self.volumes if volume.name == name]
        if len(matches) > 1:
            raise InvalidInput(
                _("A GlusterFS volume and a failover volume are both named {volume}").format(volume=name)
            )
        if not matches:
            names = summarize_names(volume.name for volume in self.volumes)
            hint = join_sentences(_("The volumes are: {names}.").format(names=names) if names else "", *self.errors)
            raise NotFound(_("There is no volume named {name}.").format(name=name), hint=hint)
        return matches[0]


def no_disks_error() -> InvalidInput:
    return InvalidInput(_("Select at least one disk."))


def add_space_title(volume: str) -> str:
    return _("Add space to volume {volume}").format(volume=volume)
