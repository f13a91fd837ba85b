"""Lead from a volume to a new share on it, by way of the setup of Samba if that is needed."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.flow import Flow
from nasclustergui.ui.theme.states import DisplayState

if TYPE_CHECKING:
    from nasclustergui.subsystems.share.model import ShareState

SHARE_VOLUME_ACTION = "share.create-on"
VOLUME_SHARES_ACTION = "share.list-on"


class ShareVolumeFlow(Flow):
    """Handles "share.create-on:VOLUME" and, while there is no Shares page, "share.list-on:VOLUME".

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
        self._volumes_by_setup_title: dict[str, str] = {}

    def run_action(self, action: str) -> bool:
        verb, _colon, volume = action.partition(":")
        if verb == VOLUME_SHARES_ACTION and not self._has_page:
            text = _("The cluster profile lists no share nodes.")
            self.follow_up_suggested.emit(text, _("Share…"), f"{SHARE_VOLUME_ACTION}:{volume}")
        elif verb != SHARE_VOLUME_ACTION:
            return False
        elif self._has_page:
            self.toast_requested.emit(DisplayState.INFO, _("Loading shares…"))
            on_failed = partial(show_error, self._window)
            self._reader.read(self, lambda manager, job: manager.read(job), partial(self._open_form, volume), on_failed)
        else:
            self._open_setup(volume)
        return True

    def _open_form(self, volume: str, state: ShareState) -> None:
        from nasclustergui.subsystems.share.smb.dialogs import CreateShareDialog

        if self.dialog is not None:  # The action was started twice.
            return
        if state.clustered_nodes:
            context = DialogContext(state, self._session.profile, self._window, self._reader)
            self._open_plan_dialog(CreateShareDialog(context, volume=volume))
        else:
            self._open_setup(volume)

    def _open_setup(self, volume: str) -> None:
        from nasclustergui.subsystems.share.setup.dialog import SmbSetupDialog

        dialog = SmbSetupDialog(self._session.profile, self._session_reader, self._window)
        dialog.plan_ready.connect(lambda plan: self._volumes_by_setup_title.update({plan.title: volume}))
        self._open_plan_dialog(dialog)

    def on_plan_discarded(self, plan: Plan) -> None:
        self._volumes_by_setup_title.pop(plan.title, None)

    def on_plan_ended(self, job: Job, plan: Plan, error: Exception | None) -> None:
        volume = self._volumes_by_setup_title.pop(plan.title, "")
        if not volume or job.state is not JobState.DONE:
            return
        action = f"{SHARE_VOLUME_ACTION}:{volume}"
        if self._has_page:
            self.run_action(action)
        else:
            self.action_deferred.emit(action)
