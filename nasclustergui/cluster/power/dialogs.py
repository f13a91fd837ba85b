"""The dialogs that show what a shutdown or a start of the cluster would do (Qt)."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QWidget

from nasclustergui.cluster.membership.leave.dialogs import FactsReader, PlanCheckDialog
from nasclustergui.cluster.power.model import PowerFacts, ShutdownFacts
from nasclustergui.cluster.power.shutdown_plans import plan_cluster_shutdown
from nasclustergui.cluster.power.start_plans import plan_cluster_start
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.ui.widgets.check_box_grid import check_box_grid
from nasclustergui.ui.widgets.parts import Label, as_widget, col


class _ClusterPowerDialog(PlanCheckDialog):
    """`without` has a check box for each node. They are offered if a node does not respond."""

    def __init__(
        self, title: str, description: str, read_facts: FactsReader, profile: Profile, parent: QWidget | None
    ) -> None:
        super().__init__(title, description, read_facts, profile, size=QSize(720, 500), parent=parent)
        self.without = {node.name: QCheckBox(node.name) for node in profile.nodes}
        for box in self.without.values():
            box.toggled.connect(lambda _on: self.refresh())
        heading = Label(_("Continue without these nodes"), "strong")
        self._choices = as_widget(col(heading, check_box_grid(self.without.values()), gap=6))
        self.lay_out_and_check(self._choices)
        self._choices.hide()

    def set_facts(self, facts: PowerFacts | ShutdownFacts) -> None:
        self.facts = facts
        missing = (facts.power if isinstance(facts, ShutdownFacts) else facts).missing
        for name, box in self.without.items():
            box.setEnabled(name in missing)
            box.setChecked(box.isChecked() and name in missing)
        self._choices.setVisible(bool(missing))

    def left_out_nodes(self) -> tuple[str, ...]:
        return tuple(name for name, box in self.without.items() if box.isChecked())


class ShutdownClusterDialog(_ClusterPowerDialog):
    def __init__(self, read_facts: FactsReader, profile: Profile, parent: QWidget | None = None) -> None:
        about = _("Stops client access first and the storage last, then powers off all nodes.")
        super().__init__(_("Shut down the cluster"), about, read_facts, profile, parent)

    def make_plan(self) -> Plan:
        return plan_cluster_shutdown(self.facts, self.left_out_nodes())


class StartClusterDialog(_ClusterPowerDialog):
    def __init__(self, read_facts: FactsReader, profile: Profile, parent: QWidget | None = None) -> None:
        about = _("Waits for the nodes, then starts the storage first and client access last.")
        super().__init__(_("Start the cluster"), about, read_facts, profile, parent)

    def make_plan(self) -> Plan:
        return plan_cluster_start(self.facts, self.left_out_nodes())
