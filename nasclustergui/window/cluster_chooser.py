"""The dialog (Ctrl+Shift+C) to open, create, edit and remove cluster profiles."""

from collections.abc import Callable
from functools import partial
from pathlib import Path

from PySide6.QtCore import QSize, Qt, Signal
from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.local import profiles
from nasclustergui.local.profiles import StoredProfile
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.frame import ConfirmationDialog, DialogFrame
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Panel, button, col, row, stretched
from nasclustergui.window.cluster_list import ClusterList
from nasclustergui.window.health_monitor import HealthMonitor

_SIZE = QSize(940, 480)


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
        monitor: Provides the health of the clusters.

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

    def __init__(
        self,
        jobs: JobRunner,
        current: Path | None = None,
        parent: QWidget | None = None,
        monitor: HealthMonitor | None = None,
    ) -> None:
        super().__init__(
            _("Clusters"), _("Cluster profiles on this workstation"), profile=None, size=_SIZE, parent=parent
        )
        self.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        self._jobs = jobs
        self._monitor = monitor
        self.remove_dialog: ConfirmationDialog | None = None
        self.cluster_list = ClusterList(jobs, current, monitor)
        self.new_button = button(_("New…"), icon="plus", on_click=self._on_new)
        self.edit_button = button(_("Settings…"), icon="pencil", on_click=self._on_edit)
        self.remove_button = button(_("Remove…"), "danger-quiet", "trash-2", on_click=self._on_remove)
        self.close_button = button(_("Close"), on_click=self.reject)
        self.open_button = button(_("Open cluster"), "primary", on_click=self.cluster_list.open_selected)
        body = Panel(col(stretched(self.cluster_list), gap=0, margins=(1, 1, 1, 8)))
        left = (self.new_button, self.edit_button, self.remove_button)
        right = (self.close_button, self.cluster_list.new_window_button, self.open_button)
        footer = row(*left, FLEXIBLE_SPACE, *right, margins=(24, 12, 24, 12))
        self.set_body_and_footer(col(stretched(body), gap=0, margins=(24, 16, 24, 16)), footer)
        self.cluster_list.open_requested.connect(self._on_open)
        self.cluster_list.new_window_requested.connect(self.accept)
        self.cluster_list.tree.delete_requested.connect(self._on_remove)
        self.cluster_list.selection_changed.connect(self._update)
        self.cluster_list.loaded.connect(lambda: self.cluster_list.tree.setFocus(Qt.FocusReason.OtherFocusReason))
        self._update()
        self.cluster_list.refresh()

    def _update(self) -> None:
        stored = self.cluster_list.selected()
        no_selection = _("Select a cluster first")
        usable = stored is not None and stored.profile is not None
        self.open_button.set_enabled(
            usable, disabled_reason=no_selection if stored is None else _("The profile is invalid")
        )
        self.edit_button.set_enabled(stored is not None, disabled_reason=no_selection)
        self.remove_button.set_enabled(stored is not None, disabled_reason=no_selection)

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
        if self._monitor is not None:
            self._monitor.forget(path)
        failed = partial(show_error, self)
        self._jobs.submit_unlisted(
            owner=self,
            work=partial(profiles.remove_profile, path),
            on_done=lambda _result: self.cluster_list.refresh(),
            on_failed=failed,
            locked_resources=("profiles",),  # Runs after any other job that changes the profile files
        )
