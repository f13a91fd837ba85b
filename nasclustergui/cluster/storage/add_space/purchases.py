"""Answer "what should I buy?" No I/O."""

from collections.abc import Iterator
from dataclasses import dataclass
from itertools import product

from nasclustergui.cluster.storage.add_space.model import GrowingVolume
from nasclustergui.core.i18n import _, join_sentences, ngettext
from nasclustergui.core.units import format_disk_size, format_size

_GB = 10**9
_SOLD_SIZES = tuple(size * _GB for size in (500, 1000, 2000, 4000, 8000, 12_000, 16_000, 20_000, 24_000))
_MOST_DISKS_PER_NODE = 6
_CLOSE_ENOUGH = 0.95


@dataclass(frozen=True)
class Purchase:
    """Equal disks for some nodes. `note` says what else they need."""

    nodes: tuple[str, ...]
    disks_per_node: int
    disk_size: int
    gain: int
    note: str = ""

    @property
    def text(self) -> str:
        text = ngettext(
            "{n} disk of {size} for each of {nodes} adds {gain}.",
            "{n} disks of {size} for each of {nodes} add {gain}.",
            self.disks_per_node,
        )
        if len(self.nodes) == 1:
            text = ngettext(
                "{n} disk of {size} for {nodes} adds {gain}.",
                "{n} disks of {size} for {nodes} add {gain}.",
                self.disks_per_node,
            )
        sizes = {"size": format_disk_size(self.disk_size), "gain": format_size(self.gain)}
        return join_sentences(text.format(n=self.disks_per_node, nodes=", ".join(self.nodes), **sizes), self.note)


def suggest_purchases(volume: GrowingVolume, wanted: int = 0) -> list[Purchase]:
    """Return the fewest and smallest disks that add about `wanted` bytes, by default as much as the volume has."""
    least = _CLOSE_ENOUGH * (wanted or volume.size)
    found = (
        next((purchase for purchase in _purchases(volume, nodes) if purchase.gain >= max(1, least)), None)
        for nodes in volume.node_choices()
    )
    return [purchase for purchase in found if purchase]


def purchase_lines(purchases: list[Purchase]) -> list[str]:
    return [purchase.text for purchase in purchases] or [_("That needs further nodes.")]


def _purchases(volume: GrowingVolume, nodes: tuple[str, ...]) -> Iterator[Purchase]:
    """Disks below the sizes that are sold can only be virtual ones, so those are offered in their present sizes."""
    small = {size for _node, size in volume.present_disks if size < _SOLD_SIZES[0] / 2}
    for count, size in product(range(1, _MOST_DISKS_PER_NODE + 1), sorted({*small, *_SOLD_SIZES})):
        disks = [(node, size) for node in nodes] * count
        yield Purchase(nodes, count, size, volume.gain_from(disks), volume.purchase_note(disks))
