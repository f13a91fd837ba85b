"""The dialog that shows the fate of each pod before a node is drained."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.k3s.drain.fates import DrainOptions, PodDrainForecast, forecast_drain
from nasclustergui.subsystems.k3s.drain.plans import plan_drain, require_node
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import K3sState
from nasclustergui.subsystems.k3s.replacements import NOT_CHECKED, ReplacementCheck, check_replacements
from nasclustergui.ui.dialogs.form import DialogContext, FormDialog
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.widgets.parts import Cell, Row, Tree, col, stretched


class DrainNodeDialog(FormDialog):
    def __init__(self, context: DialogContext[K3sState, K3sManager], key: str) -> None:
        node = require_node(context.state, key)
        super().__init__(
            title=_("Drain {node}").format(node=node.display_name),
            description=_("The node is cordoned and its pods are evicted."),
            profile=context.profile,
            size=QSize(1040, 560),
            parent=context.parent,
        )
        self._state = context.state
        self._node = node
        self._replacements = NOT_CHECKED
        columns = [(_("Pod"), 260), (_("What happens"), 200), (_("Reason"), STRETCH)]
        self.pods = Tree(columns, accessible_name=_("Pods"), sort_by_severity=False)
        self.delete_emptydir_data = QCheckBox(_("Evict pods with emptyDir volumes, and delete that data"))
        self.force = QCheckBox(_("Delete pods that have no controller"))
        self.only_movable = QCheckBox(_("Leave pods on the node if they cannot move"))
        choices = (self.delete_emptydir_data, self.force, self.only_movable)
        self.revalidate_on_change(*choices)
        self.build_layout(stretched(self.pods), col(*choices, gap=4))
        names = frozenset({node.name})
        # Until this is known, and if it cannot be read, the plan's first step checks it.
        context.reader.read(
            self,
            lambda manager, job: check_replacements(manager, context.state, names, job),
            self._on_checked,
            lambda _error: None,
        )

    def _on_checked(self, replacements: ReplacementCheck) -> None:
        self._replacements = replacements
        self.refresh()

    def refresh(self) -> None:
        super().refresh()
        fates = forecast_drain(self._state, self._node, self._options(), self._replacements)
        self.pods.update_rows([_row(entry) for entry in fates])

    def make_plan(self) -> Plan:
        return plan_drain(self._state, self._node.ref.key, self._options(), self._cluster_name, self._replacements)

    def _options(self) -> DrainOptions:
        return DrainOptions(
            delete_emptydir_data=self.delete_emptydir_data.isChecked(),
            force=self.force.isChecked(),
            only_movable=self.only_movable.isChecked(),
        )


def _row(entry: PodDrainForecast) -> Row:
    cells = (
        Cell(entry.pod.ref.full_name, CellKind.ELIDED),
        Cell(entry.outcome.label, CellKind.STATE, state=entry.severity.name.lower()),
        Cell(entry.reason, tip=entry.reason),
    )
    return Row(entry.pod.ref.key, cells, data=entry)
