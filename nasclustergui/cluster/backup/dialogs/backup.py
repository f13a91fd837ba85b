"""The dialog that writes a cluster backup."""

import os
from contextlib import ExitStack, closing
from pathlib import Path

from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.backup.dialogs.base import Planner, SelfRunningDialog
from nasclustergui.cluster.backup.file import MIN_PASSPHRASE_LENGTH, SUFFIX
from nasclustergui.cluster.backup.sessions import BackupSession
from nasclustergui.core.command import Secret
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.local.new_files import timestamped_path
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.password_fields import password_edit


class ClusterBackupDialog(SelfRunningDialog):
    def __init__(self, session: Session, jobs: JobRunner, parent: QWidget | None) -> None:
        about = _("Saves everything except the users' files in one encrypted file.")
        super().__init__(_("Back up the cluster"), about, session.profile, jobs, parent)
        self._session = session
        self.file = PathField(_("File"), _("Save the backup as"), new_file=True)
        self.file.edit.setText(timestamped_path(session.profile.name, SUFFIX))
        self.passphrase = password_edit()
        self.repeated = password_edit()
        self.build_form(
            self.file,
            self.add_field("passphrase", _("Passphrase of the backup"), self.passphrase),
            self.add_field("repeated", _("Repeat passphrase"), self.repeated),
        )
        self.passphrase.setFocus()

    def input_error(self) -> str:
        if self._session.profile.is_recording:
            return self._session.profile.playback_mode_message
        if len(self.passphrase.text()) < MIN_PASSPHRASE_LENGTH:
            return _("Use at least {n} characters.").format(n=MIN_PASSPHRASE_LENGTH)
        return "" if self.passphrase.text() == self.repeated.text() else _("The passphrases do not match.")

    def create_planner(self) -> Planner:
        file = Path(os.path.expanduser(self.file.edit.text().strip()))
        passphrase = Secret(self.passphrase.text())
        opened = self._session

        def plan(cleanup: ExitStack, job: Job) -> tuple[Session, Plan]:
            session = cleanup.enter_context(closing(BackupSession(opened.read_stored_profile(), opened.credentials)))
            return session, session.read_and_plan(file, passphrase, job)

        return plan

    def show_success(self, session: Session, job: Job) -> None:
        self.review_button.hide()
        advice = _("Keep a copy away from this workstation and the cluster.")
        self.show_message(DisplayState.OK, _("The backup has been written"), join_sentences(job.result_text, advice))
