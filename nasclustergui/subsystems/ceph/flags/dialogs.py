"""The dialogs for cluster flags and for muting a health check."""

from PySide6.QtWidgets import QCheckBox, QGridLayout

from nasclustergui.core import units
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.ceph.flags.model import FLAG_EFFECTS, is_flag_set
from nasclustergui.subsystems.ceph.flags.plans import plan_change_flags, plan_mute_check
from nasclustergui.subsystems.ceph.form import CephDialogContext, CephForm
from nasclustergui.ui.widgets.parts import Label, as_widget, combo


class ClusterFlagsDialog(CephForm):
    def __init__(self, context: CephDialogContext) -> None:
        super().__init__(context, _("Cluster flags"), _("A flag applies to all OSDs until it is unset."))
        self.flags = {flag: QCheckBox(flag) for flag in FLAG_EFFECTS}
        grid = QGridLayout()
        grid.setContentsMargins(0, 0, 0, 0)
        grid.setHorizontalSpacing(16)
        grid.setColumnStretch(1, 1)
        for row, (flag, choice) in enumerate(self.flags.items()):
            effect = _(FLAG_EFFECTS[flag])
            choice.setChecked(is_flag_set(flag, context.state.flags))
            choice.setAccessibleDescription(effect)
            grid.addWidget(choice, row, 0)
            grid.addWidget(Label(effect, role="text_secondary", wrap=True), row, 1)
        self.revalidate_on_change(*self.flags.values())
        self.build_form(as_widget(grid))

    def make_plan(self) -> Plan:
        edited = {
            flag: choice.isChecked()
            for flag, choice in self.flags.items()
            if choice.isChecked() != is_flag_set(flag, self._state.flags)
        }
        return plan_change_flags(self._state, edited, self._cluster_name)


class MuteCheckDialog(CephForm):
    def __init__(self, context: CephDialogContext, code: str) -> None:
        super().__init__(context, _("Mute {code}").format(code=code), _("Muting a check does not fix its cause."))
        self._code = code
        durations = ((units.format_duration(hours * 3600), hours * 3600) for hours in (1, 4, 24, 168))
        self.duration = combo((*durations, (_("No limit"), None)))
        self.build_form(self.add_field("duration", _("Duration"), self.duration))

    def make_plan(self) -> Plan:
        return plan_mute_check(self._state, self._code, self._cluster_name, seconds=self.duration.currentData())
