"""The dialog for dismissing unchecked services and restoring their warnings.

An unchecked service, or "gap", is a cluster daemon that runs on a node but whose health the application cannot check.
"""

from collections.abc import Callable

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox, QLineEdit, QWidget

from nasclustergui.cluster.discovery.findings import dismissal_text, gap_title, group_gaps, undismissed_gaps
from nasclustergui.cluster.discovery.plans import plan_dismiss_warnings, plan_restore_warnings
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Plan
from nasclustergui.core.units import DASH
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.dialogs.form import FormDialog
from nasclustergui.ui.dialogs.submission import submit_plan
from nasclustergui.ui.plans.form import message_row
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Button, Label, as_widget, button, col, row, stretched
from nasclustergui.ui.widgets.scrolling import FormScrollArea

_SIZE = QSize(680, 560)


class UncheckedServicesDialog(FormDialog):
    """Produces a plan that dismisses the selected gaps (services that are not checked), or one that restores a warning.

    Attributes:
        choices: The check box of each gap that is not dismissed yet, by gap key.
        restore_buttons: The button of each dismissal, by gap key.
    """

    def __init__(
        self, state: ClusterState, user: str, node: str, extend_profile: Callable[[], object], parent: QWidget
    ) -> None:
        """Create the dialog. If `node` is given, its daemons and ports are shown first."""
        about = _(
            "A cluster service that the application does not check prevents a GO in the reboot check until you "
            "dismiss its warning."
        )
        super().__init__(
            title=_("Unchecked services"), description=about, profile=state.profile, size=_SIZE, parent=parent
        )
        self._state = state
        self._user = user
        self.choices: dict[str, QCheckBox] = {}
        self.restore_buttons: dict[str, Button] = {}
        self.reason = QLineEdit()
        self.add_to_profile_button = button(_("Add to profile…"), icon="plus", on_click=self.reject)
        self.add_to_profile_button.clicked.connect(lambda: extend_profile())
        entries = [*self._node_summary(node), *self._open_entries(), *self._dismissed_entries()]
        reason_field = self.add_field("reason", _("Reason for dismissing"), self.reason)
        listing = FormScrollArea(as_widget(col(*entries, FLEXIBLE_SPACE, gap=14)))
        self.build_layout(stretched(listing), reason_field, buttons=(self.add_to_profile_button,))
        self.add_to_profile_button.setVisible(any(gap.profile_can_fix for gap in state.coverage_gaps))
        if not self.choices:
            reason_field.hide()
            self.review_button.hide()
            self.cancel_button.set_text(_("Close"))

    def make_plan(self) -> Plan:
        keys = [key for key, choice in self.choices.items() if choice.isChecked()]
        return plan_dismiss_warnings(self._state, keys, self.reason.text(), self._user)

    def validation_error(self) -> str:
        return super().validation_error() if self.choices else ""

    def _node_summary(self, node: str) -> list[QWidget]:
        if not node:
            return []
        scan = self._state.discovery.scans.get(node)
        if scan is None or scan.error:
            title = _("Cannot list the services on {node}").format(node=node)
            return [message_row(Severity.UNKNOWN, title, scan.error if scan else "")]
        daemons = ", ".join(sorted({daemon.process_name for daemon in scan.daemons})) or DASH
        title = _("Cluster daemons on {node}: {daemons}").format(node=node, daemons=daemons)
        ports = _("TCP ports: {ports}").format(ports=summarize_names(map(str, scan.listening_ports), 30) or DASH)
        return [message_row(Severity.INFO, title, ports)]

    def _open_entries(self) -> list[QWidget]:
        entries = []
        for gaps in group_gaps(undismissed_gaps(self._state)):
            first = gaps[0]
            severity = Severity.UNKNOWN if first.blocks_reboot_of else Severity.INFO
            choices = {gap.key: QCheckBox(gap.node_name.replace("&", "&&")) for gap in gaps}
            self.choices |= choices
            self.revalidate_on_change(*choices.values())
            heading = message_row(severity, gap_title(gaps), join_sentences(first.reason, first.advice))
            entries.append(as_widget(col(heading, col(*choices.values(), gap=4, margins=(26, 0, 0, 0)), gap=6)))
        if not entries and not self._state.discovery.dismissals:
            entries.append(Label(_("No unchecked services found."), "body", "text_secondary", wrap=True))
        return entries

    def _dismissed_entries(self) -> list[QWidget]:
        titles = {gap.key: gap_title([gap]) for gap in self._state.coverage_gaps}
        entries = []
        for key, dismissal in sorted(self._state.discovery.dismissals.items()):
            title = titles.get(key) or _("{key}: dismissed, but no longer detected").format(key=key)
            restore = button(_("Restore…"), icon="bell", small=True)
            restore.clicked.connect(lambda _checked=False, key=key: self._restore(key))
            self.restore_buttons[key] = restore
            entries.append(
                as_widget(
                    row(
                        stretched(message_row(Severity.INFO, title, dismissal_text(dismissal))),
                        col(restore, FLEXIBLE_SPACE),
                    )
                )
            )
        return entries

    def _restore(self, key: str) -> None:
        submit_plan(self, plan_restore_warnings(self._state, [key]))
