"""Lead from a volume to a new share on it, by way of the setup of Samba and NFS if that is needed."""

from functools import partial
from typing import TYPE_CHECKING

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.form import DialogContext, ProposalDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow
from nasclustergui.ui.theme.states import DisplayState

if TYPE_CHECKING:
    from nasclustergui.subsystems.share.model.state import ShareState

SHARE_VOLUME_ACTION = "share.create-on"
EXPORT_VOLUME_ACTION = "share.export-on"


class ShareVolumeFlow(Flow):
    """Handles "share.create-on:VOLUME" for an SMB share, and "share.export-on:VOLUME" for an NFS export.

    Signals:
        action_deferred: The action that continues the flow once the cluster has been reopened with its Shares page.
    """

    action_deferred = Signal(str)

    def __init__(self, session: Session, jobs: JobRunner, window: QWidget) -> None:
        super().__init__(window)
        self._session = session
        self._session_reader = BackgroundReader(jobs, lambda: session)
        self._reader = BackgroundReader(jobs, lambda: session.require_manager(SHARE))
        self._window = window
        self._has_page = bool(session.profile.share.nodes)
        self._actions_by_setup_title: dict[str, str] = {}

    def run_action(self, action: str) -> bool:
        verb, _colon, volume = action.partition(":")
        if verb not in (SHARE_VOLUME_ACTION, EXPORT_VOLUME_ACTION):
            return False
        if self._has_page:
            self.toast_requested.emit(DisplayState.INFO, _("Loading shares…"))
            on_read = partial(self._open_next_form, verb, volume)
            self._reader.read(self, lambda manager, job: manager.read(job), on_read, partial(show_error, self._window))
        else:
            self._open_smb_setup(verb, volume)
        return True

    def _open_next_form(self, verb: str, volume: str, state: ShareState) -> None:
        from nasclustergui.subsystems.share.nfs.dialogs import NfsExportDialog, NfsSetupDialog
        from nasclustergui.subsystems.share.smb.dialogs import CreateShareDialog

        if self.has_open_dialog:  # The action was started twice.
            return
        context = DialogContext(state, self._session.profile, self._window, self._reader)
        try:
            if not state.clustered_nodes:
                self._open_smb_setup(verb, volume)
            elif verb == SHARE_VOLUME_ACTION:
                self._open_plan_dialog(CreateShareDialog(context, volume=volume))
            elif state.nfs.config is None:
                self._open_setup(NfsSetupDialog(context), verb, volume)
            else:
                dialog = NfsExportDialog(context)
                dialog.volume.setCurrentIndex(dialog.volume.findData(volume))
                self._open_plan_dialog(dialog)
        except NasError as error:
            show_error(self._window, error)

    def _open_smb_setup(self, verb: str, volume: str) -> None:
        from nasclustergui.subsystems.share.setup.dialog import SmbSetupDialog

        if verb == EXPORT_VOLUME_ACTION:
            text = _("NFS uses the floating addresses of clustered SMB, so that is set up first.")
            self.toast_requested.emit(DisplayState.INFO, text)
        self._open_setup(SmbSetupDialog(self._session.profile, self._session_reader, self._window), verb, volume)

    def _open_setup(self, dialog: ProposalDialog, verb: str, volume: str) -> None:
        """Open a setup form, and start the action again once its plan is done."""
        dialog.plan_ready.connect(lambda plan: self._actions_by_setup_title.update({plan.title: f"{verb}:{volume}"}))
        self._open_plan_dialog(dialog)

    def on_plan_discarded(self, plan: Plan) -> None:
        self._actions_by_setup_title.pop(plan.title, None)

    def on_plan_ended(self, job: Job, plan: Plan, error: Exception | None) -> None:
        action = self._actions_by_setup_title.pop(plan.title, "")
        if not action or job.state is not JobState.DONE:
            return
        if self._has_page:
            self.run_action(action)
        else:
            self.action_deferred.emit(action)
