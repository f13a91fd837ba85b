"""The right side of the browser: a folder, search results, or the versions of a file."""

import posixpath
from collections.abc import Sequence
from typing import NamedTuple

from PySide6.QtCore import Signal
from PySide6.QtGui import QKeySequence
from PySide6.QtWidgets import QStackedWidget, QWidget

from nasclustergui.cluster.file_server.restore.dialogs import rows
from nasclustergui.cluster.file_server.restore.dialogs.points import QueryGroup
from nasclustergui.cluster.file_server.restore.model import (
    CurrentState,
    EntryKind,
    FileVersion,
    RestoreLocation,
    RestorePoint,
    VersionHistory,
)
from nasclustergui.cluster.file_server.restore.read import RestoreReader
from nasclustergui.cluster.file_server.restore.texts import unread_points_text
from nasclustergui.core.clock import is_playback
from nasclustergui.core.errors import NasError, NotFound, NotRecorded
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_count
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Button,
    ContentStack,
    ElidedLabel,
    Label,
    Row,
    SearchField,
    Separator,
    as_widget,
    col,
    row,
    stretched,
)

MAX_ROWS = 2000


class FileChoice(NamedTuple):
    point: RestorePoint
    paths: tuple[str, ...]


class FilesPane(QWidget):
    """Shows `folder` at `point`. Versions are looked up in `all_points`."""

    selection_changed = Signal()

    def __init__(
        self, reader: BackgroundReader[RestoreReader], location: RestoreLocation, folder: str, selected: str = ""
    ) -> None:
        super().__init__()
        self.location = location
        self.folder = folder
        self.point: RestorePoint | None = None
        self.all_points: Sequence[RestorePoint] = ()
        self.queries = QueryGroup(reader, self)
        self._search = ""
        self._versions_path = ""
        self._last_selected_key = rows.file_key(selected)
        self._wanted_path = selected if selected != folder else ""
        self.up_button = Button(_("Back"), icon="arrow-left", on_click=self._go_back)
        self.up_button.setShortcut(QKeySequence("Alt+Up"))
        self.path_label = ElidedLabel(style="medium", elide_middle=True)
        self.search_field = SearchField(_("Search (Enter)"))
        self.versions_button = Button(_("Versions"), icon="history", on_click=self._open_selected)
        self.activate_button = Button(_("Activate…"), "primary", "play")
        self.tree = rows.files_tree()
        self.versions_tree = rows.versions_tree()
        self._tables = QStackedWidget()
        for tree in (self.tree, self.versions_tree):
            self._tables.addWidget(tree)
            tree.set_placeholder(_("No files found"))
            tree.selectionModel().selectionChanged.connect(self._on_selection_changed)
        self.stack = ContentStack(self._tables, _("Loading…"))
        self.note = Label("", "caption", "text_secondary", wrap=True)
        self._note_bar = as_widget(col(Separator(), col(self.note, margins=(12, 8, 24, 8)), gap=0))
        controls = (self.up_button, self.path_label, FLEXIBLE_SPACE, self.search_field, self.versions_button)
        toolbar = row(*controls, margins=(12, 10, 24, 10))
        self.setLayout(col(toolbar, Separator(), stretched(self.stack), self._note_bar, gap=0))
        self.tree.row_activated.connect(self._open_selected)
        self.search_field.returnPressed.connect(self._start_search)
        self.search_field.textChanged.connect(self._on_search_edited)
        self.search_field.down_pressed.connect(self.tree.setFocus)

    def show_point(self, point: RestorePoint | None) -> None:
        self.point = point
        self._versions_path = ""
        self._load()

    def show_message(self, icon: str, title: str, text: str, *, offers_activation: bool = False) -> None:
        self.stack.show_empty(icon, title, text, [self.activate_button])
        self.activate_button.setVisible(offers_activation)

    def choice(self) -> FileChoice | None:
        """Return what to restore: the selected rows, or else the shown folder unless it is above the wanted path."""
        if selected := self._selected():
            return FileChoice(selected[0].points[0], tuple(version.entry.path for version in selected))
        if self._wanted_path and self._wanted_path.startswith(posixpath.join(self.folder, "")):
            return None
        shows_folder = self.stack.current_view_name() == "content" and not self._search and not self._versions_path
        return FileChoice(self.point, (self.folder,)) if self.point and shows_folder else None

    def _selected(self) -> list[FileVersion]:
        tree = self.versions_tree if self._versions_path else self.tree
        return [selected.data for selected in tree.selected_rows() if isinstance(selected.data, FileVersion)]

    def _on_selection_changed(self) -> None:
        selected = self._selected()
        is_one_file = len(selected) == 1 and selected[0].entry.kind is not EntryKind.FOLDER
        self.versions_button.set_enabled(is_one_file and not self._versions_path, _("Select one file."))
        self.selection_changed.emit()

    # ---- Navigation

    def _open_selected(self) -> None:
        selected = self._selected()
        if len(selected) != 1:
            return
        entry = selected[0].entry
        if entry.kind is EntryKind.FOLDER:
            self._open_folder(entry.path)
        else:
            self._versions_path = entry.path
            self._load()

    def _open_folder(self, folder: str) -> None:
        self.folder = folder
        self._search = ""
        self.search_field.clear()
        self._load()

    def _go_back(self) -> None:
        if self._versions_path:
            self.show_point(self.point)
        else:
            self._open_folder(self.folder if self._search else posixpath.dirname(self.folder))

    def _start_search(self) -> None:
        self._search = self.search_field.text()
        self.show_point(self.point)

    def _on_search_edited(self, text: str) -> None:
        if self._search and not text:
            self._start_search()

    # ---- Loading

    def _load(self) -> None:
        self.queries.cancel()
        if self.tree.tree_model.item_count():
            selected = self.tree.selected_rows()
            self._last_selected_key = selected[0].key if len(selected) == 1 else ""
        if self._tables.isAncestorOf(self.window().focusWidget() or self):
            self.setFocus()  # Holds the focus while the table is hidden
        for tree in (self.tree, self.versions_tree):
            tree.selectionModel().clear()
            tree.update_rows([])
        self.stack.reset_to_loading()
        self._note_bar.hide()
        path = self.location.display_path(self._versions_path or self.folder)
        self.path_label.set_text(_("Versions of {path}").format(path=path) if self._versions_path else path)
        can_go_back = bool(self._versions_path or self._search) or self.folder != self.location.directory
        self.up_button.set_enabled(can_go_back and self.point is not None, _("This is the top folder."))
        self.search_field.setEnabled(self.point is not None and not is_playback())
        self._on_selection_changed()
        if self._versions_path:
            self._load_versions(self.all_points, self._versions_path)
        elif self.point and self.point.is_readable:
            self._load_folder(self.point, self.folder, self._search)
        elif self.point:
            text = _("GlusterFS only shows the files of an active snapshot.")
            self.show_message("camera-off", _("The snapshot is not active"), text, offers_activation=True)

    def _load_folder(self, point: RestorePoint, folder: str, search: str) -> None:
        has_moved = bool(self.location.moved_to)
        wanted = self._wanted_path if posixpath.dirname(self._wanted_path) == folder and not search else ""

        def read(reader: RestoreReader, job: Job) -> tuple[list[Row], str]:
            entries, total = reader.listing(point, folder, job, search=search, limit=MAX_ROWS)
            if has_moved:  # The node has compared them with the old copy.
                entries = tuple(entry._replace(current=CurrentState.UNKNOWN) for entry in entries)
            note = _cut_off_text(total, is_search=bool(search)) if total > len(entries) else ""
            if wanted and not note and all(entry.path != wanted for entry in entries):
                note = _("{path} is not in this restore point.").format(path=self.location.display_path(wanted))
            return [rows.file_row(entry, point, folder) for entry in entries], note

        self.queries.start(read, lambda answer: self._show_rows(*answer), self._show_error)

    def _load_versions(self, points: Sequence[RestorePoint], path: str) -> None:
        def show(history: VersionHistory) -> None:
            self._show_rows(list(map(rows.version_row, history.versions)), unread_points_text(history.unread_points))

        self.queries.start(lambda reader, job: reader.versions(points, path, job), show, self._show_error)

    def _show_rows(self, table_rows: list[Row], note: str) -> None:
        tree = self.versions_tree if self._versions_path else self.tree
        self._tables.setCurrentWidget(tree)
        self.stack.show_content()
        tree.update_rows(table_rows)
        tree.select_key(self._last_selected_key)
        if self.hasFocus():
            tree.setFocus()
        self.note.set_text(note)
        self._note_bar.setVisible(bool(note))
        self._on_selection_changed()

    def _show_error(self, error: NasError) -> None:
        if isinstance(error, NotRecorded):
            text = _("Connect to a cluster to browse its snapshots and backups.")
            self.show_message("folder", _("Recordings do not contain lists of files"), text)
        elif isinstance(error, NotFound):
            self.show_message("folder", _("The folder is not in this restore point"), error.hint)
        else:
            self.stack.show_failed(error)


def _cut_off_text(total: int, *, is_search: bool) -> str:
    if is_search:
        return _("Only the first {n} matches are shown.").format(n=format_count(MAX_ROWS))
    text = _("{n} of {total} entries are shown, deleted and changed ones first. Search to find the others.")
    return text.format(n=format_count(MAX_ROWS), total=format_count(total))
