"""The dialog that compares the sides of a split-brain."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QButtonGroup, QRadioButton

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.drbd.manager import DrbdManager
from nasclustergui.subsystems.drbd.model import DrbdState
from nasclustergui.subsystems.drbd.split_brain.model import SplitBrainSide, split_brain_sides
from nasclustergui.subsystems.drbd.split_brain.plans import plan_resolve_split_brain
from nasclustergui.ui.dialogs.form import DialogContext, FormDialog
from nasclustergui.ui.widgets.facts import Fact, FactGrid
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, Panel, col


class ResolveSplitBrainDialog(FormDialog):
    """Lets the user choose the survivor. Nothing is preselected, not even the node whose row opened the dialog."""

    def __init__(self, context: DialogContext[DrbdState, DrbdManager], resource: str, _node: str = "") -> None:
        super().__init__(
            title=_("Resolve the split-brain of {resource}").format(resource=resource),
            description=_("The sides cannot be merged. Copy any files that you still need before you discard one."),
            profile=context.profile,
            size=QSize(640, 0),
            parent=context.parent,
        )
        self._state = context.state
        self._resource = resource
        self._sides = split_brain_sides(context.state.resource(resource))
        self._group = QButtonGroup(self)
        self.choices: dict[str, QRadioButton] = {}
        self.facts: dict[str, FactGrid] = {}
        self.build_layout(*map(self._build_card, self._sides.values()), FLEXIBLE_SPACE)
        self._group.buttonToggled.connect(lambda *_arguments: self.refresh())
        self.cancel_button.setFocus()

    def _build_card(self, side: SplitBrainSide) -> Panel:
        choice = QRadioButton(_("Keep the data of {node}").format(node=side.node))
        self._group.addButton(choice)
        self.choices[side.node] = choice
        grid = FactGrid()
        self.facts[side.node] = grid
        losses = ", ".join(f"{node} ({self._sides[node].changed_size_text})" for node in side.diverged_nodes)
        outcome = Label(_("Discards the changes on {nodes}.").format(nodes=losses), "body", "text_secondary", wrap=True)
        card = Panel(col(choice, grid, outcome, gap=10, margins=(16, 12, 16, 12)))
        grid.show_facts([Fact(name, value) for name, value in side.details_by_label().items()])
        return card

    def make_plan(self) -> Plan:
        for node, choice in self.choices.items():
            if choice.isChecked():
                return plan_resolve_split_brain(self._state, self._resource, node, self._cluster_name)
        raise InvalidInput(_("Choose the node whose data survives."))
