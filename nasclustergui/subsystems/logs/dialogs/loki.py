"""The dialog that sets up or removes Loki and Alloy."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QLineEdit, QSpinBox, QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.logs.loki_setup.model import (
    MAX_RETENTION_DAYS,
    LogProgram,
    LokiSetupState,
    LokiSpec,
)
from nasclustergui.subsystems.logs.loki_setup.plans import plan_remove_loki, plan_set_up_loki
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.plans.package_source import PackageSourceFields
from nasclustergui.ui.widgets.parts import as_widget, col, combo, side_by_side


class LokiSetupDialog(PlanForm):
    """Starts with the stored settings. Selecting no node removes Loki."""

    def __init__(self, state: LokiSetupState, profile: Profile, parent: QWidget) -> None:
        description = _("Loki stores the logs on one node. Grafana Alloy sends them from every node.")
        super().__init__(
            title=_("Set up Loki"), description=description, profile=profile, size=QSize(680, 0), parent=parent
        )
        self._state = state
        choices = [(facts.node, facts.node) for facts in state.nodes]
        if any(
            facts.stored_spec or facts.programs_set_up_by_app or facts.repository_added_by_app for facts in state.nodes
        ):
            choices.append((_("None (remove Loki)"), ""))
        self.node = combo(choices)
        spec = state.stored_spec or state.spec_for(self.node.currentText())
        self.node.setCurrentIndex(self.node.findData(spec.node))
        self.address = QLineEdit(spec.address)
        self.storage = QLineEdit(spec.storage_directory)
        self.retention_days = QSpinBox(minimum=1, maximum=MAX_RETENTION_DAYS)
        self.retention_days.setValue(spec.retention_days)
        files = {program.value: spec.package_file(program) for program in LogProgram}
        self.source = PackageSourceFields(self, files, add_repository=spec.add_repository)
        self.node.currentIndexChanged.connect(
            lambda _index: self.address.setText(state.spec_for(self.node.currentData()).address)
        )
        self._build()

    def _build(self) -> None:
        storage = side_by_side(
            self.add_field("storage", _("Storage directory"), self.storage),
            self.add_field("days", _("Retention (days)"), self.retention_days),
        )
        self._settings = as_widget(col(storage, self.source, gap=12))
        self.build_form(
            side_by_side(
                self.add_field("node", _("Node"), self.node), self.add_field("address", _("Address"), self.address)
            ),
            self._settings,
        )

    def refresh(self) -> None:
        for widget in (self._settings, self.address):
            widget.setEnabled(bool(self.node.currentData()))
        super().refresh()

    def make_plan(self) -> Plan:
        if not self.node.currentData():
            return plan_remove_loki(self._state, self._cluster_name)
        spec = LokiSpec(
            node=self.node.currentData(),
            address=self.address.text().strip(),
            retention_days=self.retention_days.value(),
            storage_directory=self.storage.text().strip(),
            add_repository=self.source.add_repository.isChecked(),
            loki_file=self.source.package_file(LogProgram.LOKI),
            alloy_file=self.source.package_file(LogProgram.ALLOY),
        )
        return plan_set_up_loki(self._state, spec, self._cluster_name)
