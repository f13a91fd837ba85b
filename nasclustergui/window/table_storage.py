"""Keeps the columns of a window's tables in a file, and writes their CSV exports."""

from collections.abc import Callable
from functools import partial
from pathlib import Path

from nasclustergui.core.column_choices import ColumnChoices
from nasclustergui.core.i18n import _
from nasclustergui.local.column_store import load_column_choices, save_column_choices
from nasclustergui.local.files import save_text
from nasclustergui.local.paths import columns_file
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.tables.storage import TableStorage
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.window.main_window import MainWindow

_TOUCHES = ("columns",)  # Jobs that name the same resource run one after the other, so file accesses stay in order


class FileTableStorage(TableStorage):
    """Does all file access in worker threads."""

    def __init__(self, window: MainWindow, jobs: JobRunner) -> None:
        super().__init__(window)
        self._window = window
        self._jobs = jobs
        self._path = columns_file()
        self._choices: dict[str, ColumnChoices] = {}
        self._has_warned = False
        jobs.submit_unlisted(
            self, partial(load_column_choices, self._path), on_done=self._on_loaded, locked_resources=_TOUCHES
        )

    def column_choices(self, table_id: str) -> ColumnChoices:
        return self._choices.get(table_id, ColumnChoices())

    def save_column_choices(self, table_id: str, choices: ColumnChoices) -> None:
        self._choices[table_id] = choices
        save = partial(save_column_choices, self._path, table_id, choices)
        self._jobs.submit_unlisted(self, save, on_failed=self._on_save_failed, locked_resources=_TOUCHES)

    def export(self, path: Path, build_text: Callable[[], str]) -> None:
        message = _("Table exported to {file}").format(file=path.name)
        self._jobs.submit_unlisted(
            self,
            work=lambda: save_text(path, build_text()),
            on_done=lambda _result: self._window.toasts.show(DisplayState.OK, message),
            on_failed=partial(show_error, self._window),
        )

    def _on_loaded(self, stored: dict[str, ColumnChoices]) -> None:
        self._choices = stored | self._choices

    def _on_save_failed(self, error: Exception) -> None:
        if not self._has_warned:
            self._has_warned = True
            message = _("The column settings will be lost when the window closes. {reason}").format(reason=error)
            self._window.toasts.show(DisplayState.WARNING, message)
