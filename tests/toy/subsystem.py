"""What the bells tell the rest of the program."""

from collections.abc import Collection, Iterator

from nasclustergui.core.events import Action, Event, Problem, Severity
from nasclustergui.core.impact import FailureScenario
from nasclustergui.core.plan import Consequence
from nasclustergui.core.profile import Profile
from nasclustergui.core.topology import Layer, TopologyMember, TopologyRow
from nasclustergui.subsystem import Cluster, LifecycleEvent, LifecycleSteps, NodeComponent, Subsystem
from tests.toy.manager import BellManager
from tests.toy.model import BellState
from tests.toy.plans import silence


class Toy(Subsystem[BellState, BellManager]):
    """A bell on each node."""

    id, name = "toy", "Bells"

    def create_manager(self, cluster: Cluster) -> BellManager:
        return BellManager(cluster)

    def problems(self, state: BellState, unreachable: Collection[str]) -> tuple[Problem, ...]:
        ringing = [node for node, rings in state.bells.items() if rings]
        button = Action("toy.silence", ringing[0], "Silence…") if ringing else None
        return tuple(
            Problem(f"toy/{node}", Severity.WARN, f"The bell of {node} rings", action=button, subject=node)
            for node in ringing
        )

    def events(self, before: BellState, state: BellState) -> tuple[Event, ...]:
        silent = (node for node, rings in state.bells.items() if before.bells.get(node) and not rings)
        return tuple(Event(0.0, Severity.OK, f"The bell of {node} is silent", "", node) for node in silent)

    def node_components(self, state: BellState, profile: Profile) -> Iterator[NodeComponent]:
        for node, rings in state.bells.items():
            row = ("warn", "Rings", "") if rings else ("ok", "Silent", "")
            yield NodeComponent(
                node, "warn", "Bell rings" if rings else "", name="bell", icon="bell", key="toy", row_status=row
            )

    def topology_rows(self, state: BellState, scenario: FailureScenario) -> Iterator[TopologyRow]:
        members = tuple(
            TopologyMember(node, "warn", "Rings") if rings else TopologyMember(node, "ok", "Silent")
            for node, rings in state.bells.items()
        )
        yield TopologyRow("toy", Layer.COORDINATION, self.name, members, open_action_id="page:toy")

    def lifecycle_steps(self, state: BellState, node: str, event: LifecycleEvent) -> LifecycleSteps:
        """Nobody hears the bell of a node that is drained."""
        if event is not LifecycleEvent.DRAIN or not state.bells.get(node):
            return LifecycleSteps()
        return LifecycleSteps((silence(node),), (Consequence(Severity.INFO, "Its bell is silenced"),))


SUBSYSTEM = TOY = Toy()
