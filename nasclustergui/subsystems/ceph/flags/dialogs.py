"""The dialogs for cluster flags and for muting a health check."""

from __future__ import annotations

from PySide6.QtWidgets import QCheckBox

from nasclustergui.core import units
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.ceph.flags.model import FLAG_EFFECTS, is_flag_set
from nasclustergui.subsystems.ceph.flags.plans import plan_change_flags, plan_mute_check
from nasclustergui.subsystems.ceph.form import CephDialogContext, CephForm
from nasclustergui.ui.widgets.parts import as_widget, col, combo, side_by_side


class ClusterFlagsDialog(CephForm):
    def __init__(self, context: CephDialogContext) -> None:
        super().__init__(context, _("Cluster flags"), _("A flag applies to all OSDs until it is unset."))
        self.flags = {flag: QCheckBox(flag) for flag in FLAG_EFFECTS}
        for flag, choice in self.flags.items():
            choice.setChecked(is_flag_set(flag, context.state.flags))
            choice.setToolTip(_(FLAG_EFFECTS[flag]))
        choices = list(self.flags.values())
        self.revalidate_on_change(*choices)
        rows = 4
        columns = (as_widget(col(*choices[first : first + rows], gap=6)) for first in range(0, len(choices), rows))
        self.build_form(side_by_side(*columns))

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
