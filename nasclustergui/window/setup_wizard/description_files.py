"""Loads and saves the wizard's description, and keeps the draft from which an unfinished setup is continued."""

from collections.abc import Callable
from functools import partial
from pathlib import Path

from PySide6.QtCore import QObject, Signal
from PySide6.QtWidgets import QFileDialog, QWidget

from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.description_file import read_description, write_description
from nasclustergui.cluster.setup.description_validation import description_errors
from nasclustergui.cluster.setup.drafts import DRAFTS_RESOURCE, draft_path
from nasclustergui.core.i18n import _
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.runner import JobRunner


class DescriptionFiles(QObject):
    """Reads and writes in worker threads, in order. `loaded` carries a description, and `saved` a file name."""

    loaded = Signal(object)
    saved = Signal(str)

    def __init__(self, jobs: JobRunner, dialog: QWidget) -> None:
        super().__init__(dialog)
        self._jobs = jobs
        self._dialog = dialog
        self.draft_path: Path | None = None

    def _submit(self, work: Callable[[], object], done: Callable[[object], object] = lambda _result: None) -> None:
        self._jobs.submit_unlisted(
            self, work, on_done=done, on_failed=partial(show_error, self._dialog), locked_resources=(DRAFTS_RESOURCE,)
        )

    def choose_and_load(self) -> None:
        name, _filter = QFileDialog.getOpenFileName(self._dialog, _("Open"), "", _("Cluster descriptions (*.toml)"))
        if name:
            self.draft_path = None
            self._submit(partial(read_description, Path(name)), self.loaded.emit)

    def choose_and_save(self, description: ClusterDescription) -> None:
        name, _filter = QFileDialog.getSaveFileName(
            self._dialog, _("Save"), "cluster.toml", _("Cluster descriptions (*.toml)")
        )
        if name:
            self._submit(partial(write_description, Path(name), description), lambda _result: self.saved.emit(name))

    def load_draft(self, path: Path) -> None:
        self.draft_path = path
        self._submit(partial(read_description, path), self.loaded.emit)

    def save_draft(self, description: ClusterDescription) -> None:
        """Replace the draft, unless the description is invalid and so could not be loaded again."""
        if description_errors(description):
            return
        path = draft_path(description.name)
        if path != self.draft_path:
            self.discard_draft()
        self.draft_path = path
        self._submit(partial(write_description, path, description))

    def discard_draft(self) -> None:
        if self.draft_path is not None:
            self._submit(partial(self.draft_path.unlink, missing_ok=True))
        self.draft_path = None
