"""The list of stored cluster profiles, and the dialog (Ctrl+Shift+C) to open, create, edit and remove them."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from pathlib import Path

from PySide6.QtCore import QSize, Qt, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.local import profiles
from nasclustergui.local.profiles import StoredProfile
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.frame import ConfirmationDialog, DialogFrame
from nasclustergui.ui.jobs.runner import Jobs
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.environment import environment_label
from nasclustergui.ui.widgets.parts import Banner, Cell, ContentStack, Panel, Row, Tree, box, button, col, row

_SIZE = QSize(760, 480)
# rows visible without scrolling
_MIN_ROWS = 3
_MAX_ROWS = 6


def confirm_profile_removal(
    stored: StoredProfile, remove: Callable[[], object], parent: QWidget | None = None
) -> ConfirmationDialog:
    name = stored.profile.name if stored.profile is not None else stored.path.name
    title = _("Remove profile {name}").format(name=name)
    text = _(
        "This deletes the profile of {name} from this workstation. "
        "The cluster itself is unaffected, and passwords stay in the system keyring."
    ).format(name=name)
    confirm_button = button(title, "danger", "trash-2")
    return ConfirmationDialog(title, str(stored.path), text, confirm_button, remove, stored.profile, parent)


class ClusterChooser(DialogFrame):
    """Lets the user pick a cluster. Show it with `open()`; it closes before emitting a signal.

    Args:
        current: The profile file of the open cluster.

    Signals:
        open_requested: Carries the path of the profile to open.
        edit_requested: Carries the path of the profile to edit.
        new_requested: The user wants to create a profile.

    Attributes:
        remove_dialog: The open confirmation dialog, or None.
    """

    open_requested = Signal(object)
    new_requested = Signal()
    edit_requested = Signal(object)

    def __init__(self, jobs: Jobs, current: Path | None = None, parent: QWidget | None = None) -> None:
        super().__init__(
            _("Clusters"), _("Cluster profiles on this workstation"), profile=None, size=_SIZE, parent=parent
        )
        self.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        self._jobs = jobs
        self.remove_dialog: ConfirmationDialog | None = None
        self.cluster_list = ClusterList(jobs, current)
        self.new_button = button(_("New…"), icon="plus", on_click=self._on_new)
        self.edit_button = button(_("Edit…"), icon="pencil", on_click=self._on_edit)
        self.remove_button = button(_("Remove…"), "danger-quiet", "trash-2", on_click=self._on_remove)
        self.close_button = button(_("Close"), on_click=self.reject)
        self.open_button = button(_("Open cluster"), "primary", on_click=self.cluster_list.open_selected)
        body = Panel(col((self.cluster_list, 1), gap=0, margins=(1, 1, 1, 8)))
        left = (self.new_button, self.edit_button, self.remove_button)
        right = (self.close_button, self.open_button)
        foot = row(*left, None, *right, margins=(24, 12, 24, 12))
        self.compose(col((body, 1), gap=0, margins=(24, 16, 24, 16)), foot)
        self.cluster_list.open_requested.connect(self._on_open)
        self.cluster_list.tree.delete_requested.connect(self._on_remove)
        self.cluster_list.selection_changed.connect(self._update)
        self.cluster_list.loaded.connect(lambda: self.cluster_list.tree.setFocus(Qt.FocusReason.OtherFocusReason))
        self._update()
        self.cluster_list.refresh()

    def _update(self) -> None:
        stored = self.cluster_list.selected()
        no_selection = _("Select a cluster first")
        usable = stored is not None and stored.profile is not None
        self.open_button.set_enabled(usable, no_selection if stored is None else _("The profile is invalid"))
        self.edit_button.set_enabled(stored is not None, no_selection)
        self.remove_button.set_enabled(stored is not None, no_selection)

    def _on_open(self, path: Path) -> None:
        self.accept()
        self.open_requested.emit(path)

    def _on_new(self) -> None:
        self.accept()
        self.new_requested.emit()

    def _on_edit(self) -> None:
        """Request editing, also for an invalid profile, which can be repaired that way."""
        stored = self.cluster_list.selected()
        if stored is not None:
            self.accept()
            self.edit_requested.emit(stored.path)

    def _on_remove(self) -> None:
        stored = self.cluster_list.selected()
        if stored is None:
            return
        self.remove_dialog = confirm_profile_removal(stored, partial(self._remove, stored.path), self)
        self.remove_dialog.finished.connect(lambda: setattr(self, "remove_dialog", None))
        self.remove_dialog.open()

    def _remove(self, path: Path) -> None:
        failed = partial(show_error, self)
        self._jobs.submit_quiet(
            owner=self,
            work=partial(profiles.remove_profile, path),
            done=lambda _result: self.cluster_list.refresh(),
            failed=failed,
            touches=("profiles",),
        )


def _profile_row(stored: StoredProfile, is_current: bool) -> Row:
    profile = stored.profile
    file = Cell(stored.path.name, role="text3", tip=str(stored.path))
    if profile is None:
        error_text = stored.error.with_hint if stored.error is not None else ""
        name = Cell(stored.path.stem, CellKind.NAME, "server", strong=True, tip=error_text)
        unusable = Cell(_("Invalid"), CellKind.STATE, state=DisplayState.CRITICAL, tip=error_text)
        return Row(str(stored.path), (name, unusable, Cell("—", role="text3"), file), data=stored)
    parts = [profile.location, _("read-only") if profile.read_only else "", _("open") if is_current else ""]
    n = len(profile.nodes)
    cells = (
        Cell(profile.name, CellKind.NAME, "server", sub=" · ".join(part for part in parts if part), strong=True),
        Cell(environment_label(profile.environment), role="text"),
        Cell(ngettext("{n} node", "{n} nodes", n).format(n=n)),
        file,
    )
    return Row(str(stored.path), cells, data=stored)


class ClusterList(QWidget):
    """A table of stored profiles, with the selected profile's error below it.

    Signals:
        open_requested: Carries the path of a valid profile.
        selection_changed: Another row was selected.
        loaded: The profile files have been read.
    """

    open_requested = Signal(object)
    selection_changed = Signal()
    loaded = Signal()

    def __init__(self, jobs: Jobs, current: Path | None = None) -> None:
        """Create the list. `current` is the profile file of the open cluster."""
        super().__init__()
        self._jobs = jobs
        self._current = current
        self.stored_profiles: tuple[StoredProfile, ...] = ()
        columns = [(_("Cluster"), -1), (_("Environment"), 150), (_("Size"), 96), (_("File"), 170)]
        self.tree = Tree(columns, flat=True, hide_below={3: 620, 2: 460}, name=_("Clusters"), severity_first=False)
        self._stack = ContentStack(self.tree, _("Loading cluster profiles…"))
        self._error_banner = Banner(DisplayState.CRITICAL, title="")
        self._error_box = box(row(self._error_banner, margins=(12, 8, 12, 6)))
        self._error_box.hide()
        self.setLayout(col((self._stack, 1), self._error_box, gap=0))
        self.tree.row_changed.connect(self._on_row)
        self.tree.row_activated.connect(self.open_selected)
        self._stack.retry.connect(self.refresh)

    def refresh(self) -> None:
        self._stack.show_loading()
        self._jobs.submit_quiet(self, profiles.list_profiles, self._on_read, self._stack.show_failed)

    def selected(self) -> StoredProfile | None:
        row = self.tree.current_row()
        return row.data if row is not None and isinstance(row.data, StoredProfile) else None

    def _on_read(self, profiles: tuple[StoredProfile, ...]) -> None:
        self.stored_profiles = profiles
        self._show()
        is_selected = self._current is not None and self.tree.select_key(str(self._current))
        if profiles and not is_selected and not self.tree.current_key():
            self.tree.select_key(str(profiles[0].path))
        self._on_row()
        self.loaded.emit()

    def _show(self) -> None:
        self.tree.update_rows([_profile_row(stored, stored.path == self._current) for stored in self.stored_profiles])
        visible_rows = min(max(len(self.stored_profiles), _MIN_ROWS), _MAX_ROWS)
        self.tree.setMinimumHeight(theme.size("header") + visible_rows * theme.size("row") + 2)
        if self.stored_profiles:
            self._stack.show_content()
        else:
            self._stack.show_empty(
                "server",
                _("No clusters yet"),
                _("A profile describes how to connect to a cluster: names, addresses and logins."),
            )

    def _on_row(self) -> None:
        stored = self.selected()
        if stored is not None and stored.error is not None:
            self._error_banner.set_message(DisplayState.CRITICAL, str(stored.error), stored.error.hint)
        self._error_box.setVisible(stored is not None and stored.profile is None)
        self.selection_changed.emit()

    def open_selected(self) -> None:
        stored = self.selected()
        if stored is not None and stored.profile is not None:
            self.open_requested.emit(stored.path)
