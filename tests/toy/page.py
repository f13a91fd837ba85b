"""The page of the bells."""

from nasclustergui.core.errors import NasError
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.tables.cell import Cell, Row
from nasclustergui.ui.widgets.parts import Tree, col, stretched
from tests.toy.model import BellState
from tests.toy.plans import plan_silence


class ToyPage(ServicePage):
    """A row per bell."""

    page_id = "toy"

    def __init__(self, cluster: str) -> None:
        super().__init__()
        self._cluster = cluster
        self.tree = Tree([("Bell", -1), ("State", 120)], accessible_name="Bells")
        self.setLayout(col(stretched(self.tree), margins=(24, 4, 24, 16)))

    def set_state(self, state: BellState | None, error: NasError | None = None) -> None:
        """See `ServicePage`."""
        bells = state.bells if state is not None else {}
        self.tree.update_rows(
            [Row(node, (Cell(node), Cell("Rings" if on else "Silent"))) for node, on in bells.items()]
        )

    def run_action(self, action: str) -> bool:
        """ "toy.silence:node1"."""
        verb, _colon, node = action.partition(":")
        if verb == "toy.silence":
            self.plan_proposed.emit(plan_silence(node, self._cluster))
        return verb == "toy.silence"


def make(session: Session, _jobs: JobRunner) -> ToyPage:
    """For the window of a cluster."""
    return ToyPage(session.profile.name)
