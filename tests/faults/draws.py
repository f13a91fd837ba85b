"""Draw faults by seed."""

import hashlib
import random
from collections.abc import Collection, Sequence
from dataclasses import dataclass

from tests.faults.kinds import Fault, Kind
from tests.lab.paths import LabError, node_name


@dataclass(frozen=True)
class Draw:
    """A fault, the node for the reboot check, and whether that node is really rebooted after a GO."""

    scene: str
    fault: Fault
    reboot_node: int
    reboots: bool

    @property
    def name(self) -> str:
        """The argument of --only that repeats it."""
        return f"{self.scene}:{self.fault.name}:{node_name(self.reboot_node)}"


def draw_fault(
    scene: str, faults: Sequence[Fault], nodes: Sequence[int], *, seed: str, kinds: Collection[Kind], reboot_rate: float
) -> Draw:
    """Draw first the kind, so that one with many targets is no more likely than the others, and then the target."""

    def rank(name: str) -> bytes:
        # Unlike an index into the list, this gives the same draw if an unrelated target comes or goes.
        return hashlib.sha256(f"{scene} {seed} {name}".encode()).digest()

    kind = min({fault.kind for fault in faults if fault.kind in kinds}, key=rank, default=None)
    if kind is None:
        raise LabError(f"the scene {scene} has no target for these kinds of faults")
    fault = min((fault for fault in faults if fault.kind is kind), key=lambda fault: rank(fault.name))
    chance = random.Random(rank("reboot"))
    return Draw(scene, fault, reboot_node=chance.choice(nodes), reboots=chance.random() < reboot_rate)


def find_draw(name: str, faults: Sequence[Fault], nodes: Sequence[int], *, reboots: bool) -> Draw:
    """Return the draw with this name."""
    scene = name.partition(":")[0]
    for draw in (Draw(scene, fault, n, reboots) for fault in faults for n in nodes):
        if draw.name == name:
            return draw
    raise LabError(f"the lab has no target for {name}; --list shows the faults")
