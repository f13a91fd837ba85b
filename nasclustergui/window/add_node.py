"""Add a node to a cluster that the setup has not created: check it, save the profile, and reopen the cluster."""

from collections.abc import Callable
from functools import partial
from pathlib import Path

from PySide6.QtCore import QObject, Signal

from nasclustergui.cluster.membership.join.dialogs.add_node import AddNodeDialog
from nasclustergui.cluster.membership.join.model import JoinReport
from nasclustergui.cluster.membership.join.preflight import FindingsCallback, inspect_candidate
from nasclustergui.core.errors import HostKeyChanged, HostKeyUnknown, NodeError
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeProfile, with_node
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.profile_edit import edit_profile_file
from nasclustergui.session.session import Session
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.window.connection_test import store_host_keys
from nasclustergui.window.host_key_dialog import show_changed_key_dialog, verify_host_keys
from nasclustergui.window.main_window import MainWindow


class AddNodeFlow(QObject):
    """Handles one use of “Add node…”. `added` carries the profile's path and the node's name.

    `credentials` creates new credentials for each check, so that a wrong password is asked for again.
    """

    added = Signal(object, str)

    def __init__(
        self, session: Session, path: Path, credentials: Callable[[], Credentials], jobs: JobRunner, window: MainWindow
    ) -> None:
        super().__init__(window)
        self._session = session
        self._path = path
        self._make_credentials = credentials
        self._jobs = jobs
        self._node: NodeProfile | None = None
        self.dialog = AddNodeDialog(session.profile, self._inspect, jobs, window)
        self.dialog.host_key_review_requested.connect(self._on_host_key)
        self.dialog.add_requested.connect(self._on_add)
        self.dialog.finished.connect(self._on_finished)
        self.dialog.open()

    def _inspect(self, node: NodeProfile, job: Job, on_findings: FindingsCallback) -> JoinReport:
        """Check the machine. Runs in a worker thread."""
        self._node = node
        return inspect_candidate(
            self._session, node, credentials=self._make_credentials(), job=job, on_findings=on_findings
        )

    def _on_host_key(self, error: NodeError) -> None:
        profile = self._session.profile
        retry = self.dialog.start
        if isinstance(error, HostKeyUnknown) and self._node is not None:
            store = partial(store_host_keys, with_node(profile, self._node))
            verify_host_keys(
                errors=[error], profile=profile, jobs=self._jobs, parent=self.dialog, save_keys=store, on_done=retry
            )
        elif isinstance(error, HostKeyChanged):
            show_changed_key_dialog(error, profile, self.dialog, retry)

    def _on_add(self, node: NodeProfile) -> None:
        add = partial(edit_profile_file, self._path, lambda profile: with_node(profile, node))
        self._jobs.submit_unlisted(self, add, on_done=lambda _profile: self._on_added(node), on_failed=self.dialog.fail)

    def _on_added(self, node: NodeProfile) -> None:
        self.dialog.accept()
        self.added.emit(self._path, node.name)

    def _on_finished(self, _result: int) -> None:
        self.dialog.deleteLater()
        self.deleteLater()
