"""What the bells tell the rest of the program."""

from collections.abc import Collection, Iterator

from nasclustergui.core.events import Action, Event, Problem, Severity
from nasclustergui.core.plan import Meaning
from nasclustergui.core.profile import Profile
from nasclustergui.core.topology import Edge, EdgeKind
from nasclustergui.subsystem import Cluster, OnNode, Share, Subsystem
from tests.toy.manager import BellManager
from tests.toy.model import BellState
from tests.toy.plans import silence


class Toy(Subsystem[BellState, BellManager]):
    """A bell on each node."""

    id, name = "toy", "Bells"
    has_share = True

    def connect(self, cluster: Cluster) -> BellManager:
        return BellManager(cluster)

    def problems(self, now: BellState, away: Collection[str]) -> tuple[Problem, ...]:
        ringing = [node for node, rings in now.bells.items() if rings]
        button = Action("toy.silence", ringing[0], "Silence…") if ringing else None
        return tuple(
            Problem(f"toy/{node}", Severity.WARN, f"The bell of {node} rings", action=button, subject=node)
            for node in ringing
        )

    def changes(self, before: BellState, now: BellState) -> tuple[Event, ...]:
        silent = (node for node, rings in now.bells.items() if before.bells.get(node) and not rings)
        return tuple(Event(0.0, Severity.OK, f"The bell of {node} is silent", "", node) for node in silent)

    def on_nodes(self, now: BellState, profile: Profile) -> Iterator[OnNode]:
        for node, rings in now.bells.items():
            row = ("warn", "Rings", "") if rings else ("ok", "Silent", "")
            yield OnNode(node, "warn", "Bell rings" if rings else "", name="bell", icon="bell", key="toy", row=row)

    def edges(self, now: BellState) -> Iterator[Edge]:
        nodes = list(now.bells)
        return (Edge(nodes[0], node, EdgeKind.QUORUM) for node in nodes[1:])

    def share(self, now: BellState, node: str, event: str) -> Share:
        """Nobody hears the bell of a node that is drained."""
        if event != "drain" or not now.bells.get(node):
            return Share()
        return Share((silence(node),), (Meaning(Severity.INFO, "Its bell is silenced"),))


SUBSYSTEM = TOY = Toy()
