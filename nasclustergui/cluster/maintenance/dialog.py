"""The dialog for selecting the nodes and the work of a rolling maintenance (Qt)."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QLineEdit, QWidget

from nasclustergui.cluster.maintenance.model import MaintenanceWork
from nasclustergui.cluster.maintenance.plans import plan_maintenance
from nasclustergui.cluster.membership.leave.dialogs import FactsReader, PlanCheckDialog
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.check_box_grid import check_box_grid
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Field, Label, as_widget, row


class MaintenanceDialog(PlanCheckDialog):
    """Shows the current reboot check result whenever the selection changes. `nodes` holds the check boxes by name."""

    def __init__(self, node: str, read_facts: FactsReader, profile: Profile, parent: QWidget | None = None) -> None:
        about = _(
            "Nodes are processed one at a time, each only when it is safe. "
            "Nothing is changed until you confirm the plan."
        )
        super().__init__(
            title=_("Rolling maintenance"),
            description=about,
            read_facts=read_facts,
            profile=profile,
            size=QSize(760, 600),
            parent=parent,
        )
        self.nodes = {item.name: QCheckBox(item.name) for item in profile.nodes}
        self.nodes[node].setChecked(True)
        self.reboot_box = QCheckBox(_("Reboot"))
        self.upgrade_box = QCheckBox(_("Upgrade packages"))
        self.reboot_box.setChecked(True)
        self.pause_box = QCheckBox(_("Pause after each node"))
        self.command = QLineEdit()
        self.command.setFont(theme.font("mono"))
        for item in (*self.nodes.values(), self.reboot_box, self.upgrade_box, self.pause_box):
            item.toggled.connect(lambda _on: self.refresh())
        self.command.textChanged.connect(lambda _text: self.refresh())
        command = Field(
            _("Command"), self.command, _("Optional. Runs as root on each node before the upgrade and reboot.")
        )
        work = as_widget(row(self.upgrade_box, self.reboot_box, self.pause_box, FLEXIBLE_SPACE))
        self.lay_out_and_check(Label(_("Nodes"), "heading"), check_box_grid(self.nodes.values()), work, command)

    def make_plan(self) -> Plan:
        names = [name for name, item in self.nodes.items() if item.isChecked()]
        work = MaintenanceWork(self.command.text().strip(), self.upgrade_box.isChecked(), self.reboot_box.isChecked())
        return plan_maintenance(self.facts, names, work, self.pause_box.isChecked())
