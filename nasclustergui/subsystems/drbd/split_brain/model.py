"""The sides of a split-brain, as the user needs to compare them."""

from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.core.stored import stored_as
from nasclustergui.core.units import DASH, exact_time, format_size
from nasclustergui.subsystems.drbd.generations import share_bitmap_base
from nasclustergui.subsystems.drbd.model import Replica, Resource


@stored_as(diverged_nodes="opponents")
@dataclass(frozen=True)
class SplitBrainSide:
    """One node of a split-brain.

    Attributes:
        diverged_nodes: The nodes that lose their changes if this one survives.
        changed_bytes: What it has changed since the split, or None if DRBD has not tracked all of it.
        promoted_at: Unix time on the node's clock, or None if its kernel log does not have it, like `demoted_at`.
    """

    node: str
    diverged_nodes: tuple[str, ...]
    changed_bytes: int | None
    is_primary: bool
    promoted_at: float | None
    demoted_at: float | None
    used_by: tuple[str, ...]

    @property
    def changed_size_text(self) -> str:
        return _("unknown") if self.changed_bytes is None else format_size(self.changed_bytes)

    @property
    def last_primary_text(self) -> str:
        if not self.is_primary:
            return exact_time(self.demoted_at) if self.demoted_at else _("not in the kernel log")
        return (
            _("still primary, since {time}").format(time=exact_time(self.promoted_at)) if self.promoted_at else _("now")
        )

    def details_by_label(self) -> dict[str, str]:
        return {
            _("Changed since the split"): self.changed_size_text,
            _("Last time as primary"): self.last_primary_text,
            _("Used by"): ", ".join(self.used_by) or DASH,
        }


def split_brain_sides(resource: Resource) -> dict[str, SplitBrainSide]:
    """Return the nodes that are in split-brain, by name."""
    sides = {}
    for replica in resource.up_replicas:
        if opponents := [
            other for other in resource.replicas_except(replica.node) if replica.has_split_brain_with(other)
        ]:
            sides[replica.node] = SplitBrainSide(
                node=replica.node,
                diverged_nodes=tuple(opponent.node for opponent in opponents),
                changed_bytes=_changed_bytes(replica, opponents),
                is_primary=replica.is_primary,
                promoted_at=replica.kernel_log_history.promoted_at,
                demoted_at=replica.kernel_log_history.demoted_at,
                used_by=replica.mounts_and_holders,
            )
    return sides


def _changed_bytes(replica: Replica, opponents: list[Replica]) -> int | None:
    for opponent in opponents:
        own = replica.generations_towards(opponent.node)
        theirs = opponent.generations_towards(replica.node)
        if not all(share_bitmap_base(own[number], theirs[number]) for number in own.keys() & theirs.keys()):
            return None
    return max(replica.peer(opponent.node).out_of_sync_bytes for opponent in opponents)
