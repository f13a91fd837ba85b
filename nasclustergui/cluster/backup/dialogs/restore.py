"""The dialog that restores this workstation or the nodes."""

import os
from collections.abc import Callable, Sequence
from contextlib import ExitStack
from pathlib import Path

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QCheckBox, QLineEdit, QRadioButton, QWidget

from nasclustergui.cluster.backup.dialogs.base import Planner, SelfRunningDialog
from nasclustergui.cluster.backup.file import decrypt_backup, read_intact_file
from nasclustergui.cluster.backup.nodes.session import NodeRestoreSession
from nasclustergui.cluster.backup.sessions import LocalRestoreSession
from nasclustergui.cluster.rebuild.session import presented_fingerprint
from nasclustergui.core.command import Secret
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.profile import Profile
from nasclustergui.local.credentials import Credentials
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.list_fields import PathField
from nasclustergui.ui.widgets.parts import as_widget, button, clear_layout, col
from nasclustergui.ui.widgets.password_fields import password_edit


class UnconfirmedHostKeys(NasError):
    def __init__(self, keys: Sequence[HostKeyChanged | HostKeyUnknown]) -> None:
        super().__init__(
            _("The machines present new host keys"), hint=join_sentences(*dict.fromkeys(key.hint for key in keys))
        )
        self.keys = keys


class ClusterRestoreDialog(SelfRunningDialog):
    """`create_credentials` is called in a worker thread. `open_requested` carries the restored profile's path."""

    open_requested = Signal(object)

    def __init__(
        self, jobs: JobRunner, create_credentials: Callable[[Profile], Credentials], parent: QWidget | None
    ) -> None:
        about = _("After the loss of a workstation, or of the system disks of all nodes.")
        super().__init__(_("Restore from a backup"), about, profile=None, jobs=jobs, parent=parent)
        self._create_credentials = create_credentials
        self._profile_file: Path | None = None
        self.file = PathField(_("File"), _("Select the backup"))
        self.passphrase = password_edit()
        self.workstation = QRadioButton(_("This workstation: profile, certificates and SSH key"))
        self.workstation.setChecked(True)
        self.nodes = QRadioButton(_("All nodes: reinstalled machines with their old data disks"))
        self.replace_files = QCheckBox(_("Replace existing files that differ"))
        self.without = QLineEdit()
        self.key_boxes: dict[str, QCheckBox] = {}
        self._keys = col(gap=6)
        without = self.add_field(
            "without", _("Nodes to leave out"), self.without, _("Only if a machine or its disk is lost.")
        )
        node_options = as_widget(col(without, self._keys, gap=12))
        node_options.hide()
        self.nodes.toggled.connect(node_options.setVisible)
        self.nodes.toggled.connect(self.replace_files.setHidden)
        self.open_button = button(_("Open cluster"), on_click=self._open_cluster)
        self.open_button.hide()
        self.revalidate_on_change(self.file.edit, self.nodes)
        self.build_form(
            self.file,
            self.add_field("passphrase", _("Passphrase of the backup"), self.passphrase),
            as_widget(col(self.workstation, self.nodes, gap=6)),
            self.replace_files,
            node_options,
            buttons=(self.open_button,),
        )

    def input_error(self) -> str:
        if not self.file.edit.text().strip() or not self.passphrase.text():
            return _("Select the backup and enter its passphrase.")
        return ""

    def create_planner(self) -> Planner:
        self.open_button.hide()
        file = Path(os.path.abspath(os.path.expanduser(self.file.edit.text().strip())))
        passphrase = Secret(self.passphrase.text())
        may_replace = self.replace_files.isChecked()
        without = self.without.text().replace(",", " ").split()
        fingerprints = [fingerprint for fingerprint, box in self.key_boxes.items() if box.isChecked()]
        create_credentials = self._create_credentials

        def plan_workstation(cleanup: ExitStack, _job: Job) -> tuple[Session, Plan]:
            session = LocalRestoreSession(decrypt_backup(read_intact_file(file), passphrase), file)
            cleanup.callback(session.close)
            return session, session.prepare_restore(may_replace=may_replace)

        def plan_nodes(cleanup: ExitStack, job: Job) -> tuple[Session, Plan]:
            backup = decrypt_backup(read_intact_file(file), passphrase)
            session = NodeRestoreSession(backup, file, create_credentials(backup.profile), without=without)
            cleanup.callback(session.close)
            if keys := session.log_in(fingerprints, job):
                raise UnconfirmedHostKeys(keys)
            session.lock_machines(job)
            return session, session.read_and_plan(job)

        return plan_nodes if self.nodes.isChecked() else plan_workstation

    def show_failure(self, error: Exception) -> None:
        if not isinstance(error, UnconfirmedHostKeys):
            super().show_failure(error)
            return
        clear_layout(self._keys)
        self.key_boxes = {}
        for key in error.keys:
            fingerprint = presented_fingerprint(key)
            text = _("{node} shows {fingerprint}").format(node=key.node, fingerprint=fingerprint)
            self.key_boxes[fingerprint] = QCheckBox(text)
            self._keys.addWidget(self.key_boxes[fingerprint])
        self.show_message(DisplayState.WARNING, str(error), error.hint)

    def show_success(self, session: Session, job: Job) -> None:
        self._profile_file = session.file
        self.open_button.show()
        self.open_button.setFocus()
        if self.nodes.isChecked():
            self.show_message(DisplayState.OK, _("The nodes have been restored"))
        else:
            text = _("Open the cluster to see its state. If all nodes were reinstalled, restore them next.")
            self.show_message(DisplayState.OK, _("This workstation has been restored"), text)

    def _open_cluster(self) -> None:
        self.reject()
        self.open_requested.emit(self._profile_file)
