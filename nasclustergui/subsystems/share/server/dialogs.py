"""The dialog for the settings that apply to all SMB shares."""

from PySide6.QtCore import QSize
from PySide6.QtWidgets import QCheckBox

from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.share.announcements.model import AnnouncerFacts, is_announced
from nasclustergui.subsystems.share.announcements.read import read_announcer_facts
from nasclustergui.subsystems.share.server.plans import plan_change_smb_server, requires_signing
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.ui.plans.form import PlanForm
from nasclustergui.ui.widgets.parts import Label


class SmbServerDialog(PlanForm):
    """If the announcements fail on a node, the unchanged form plans their repair."""

    def __init__(self, context: ShareDialogContext) -> None:
        super().__init__(
            _("Change the SMB server settings"),
            _("They apply to all shares."),
            context.profile,
            QSize(720, 480),
            context.parent,
        )
        state = self._state = context.state
        self._announcer = AnnouncerFacts()
        self.require_signing = QCheckBox(_("Require signing"))
        self.require_signing.setChecked(requires_signing(state))
        self.announce = QCheckBox(_("Show the cluster in File Explorer and the Finder"))
        self.announce.setChecked(is_announced(state))
        self._fault = Label("", "body", "warn", wrap=True)
        self._needs_repair = False
        self.revalidate_on_change(self.require_signing, self.announce)
        self.build_form(self.require_signing, self.announce, self._fault)
        if is_announced(state):
            context.reader.read(
                self,
                lambda manager, job: read_announcer_facts(manager.cluster, job),
                on_done=self._show_announcer,
                on_failed=lambda error: self._fault.set_text(error.message_with_hint),
            )

    def _show_announcer(self, announcer: AnnouncerFacts) -> None:
        self._announcer = announcer
        if failing := announcer.failing_nodes(self._state):
            self._needs_repair = True
            text = _("These nodes cannot announce the cluster: {nodes}.")
            self._fault.set_text(text.format(nodes=summarize_names(failing)))
        self.refresh()

    def make_plan(self) -> Plan:
        signing = self.require_signing.isChecked()
        announce = self.announce.isChecked()
        return plan_change_smb_server(
            self._state,
            self._announcer,
            self._cluster_name,
            require_signing=signing if signing != requires_signing(self._state) else None,
            announce=announce if announce != is_announced(self._state) or self._needs_repair else None,
        )
