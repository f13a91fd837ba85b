"""The start page, shown while no cluster is open: the stored clusters and the ways to add one."""

from collections.abc import Mapping
from functools import partial
from pathlib import Path

from PySide6.QtCore import Qt, Signal
from PySide6.QtWidgets import QFileDialog, QWidget

from nasclustergui.cluster.setup.drafts import DRAFTS_RESOURCE, list_drafts
from nasclustergui.core.i18n import _
from nasclustergui.recording.find import demo_files
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.dialogs.frame import ConfirmationDialog
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.command_link import CommandLinkButton
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    BackgroundWidget,
    Banner,
    Label,
    Panel,
    Separator,
    as_widget,
    button,
    clear_layout,
    col,
    row,
    stretched,
)
from nasclustergui.ui.widgets.scrolling import FormScrollArea
from nasclustergui.window.cluster_list import ClusterList
from nasclustergui.window.health_monitor import HealthMonitor

_WIDTH = 780


class WelcomePage(BackgroundWidget):
    """The start page. Call `refresh()` when it is shown.

    Signals:
        open_requested: Carries the path of a profile to open.
        edit_requested: Carries the path of a profile to edit.
        new_requested: Connect to a cluster that has no profile yet.
        setup_requested: Set up a new cluster. Carries the path of a draft to continue from, or None.
        restore_requested: Restore from a cluster backup.
        import_requested: Create a profile from the hosts in the SSH configuration.
        demo_requested: Open the demo recording.
        recording_requested: Carries the path of a recording to open.
        settings_requested: Open the settings.
        about_requested: Open the About dialog.
    """

    open_requested = Signal(object)
    edit_requested = Signal(object)
    new_requested = Signal()
    setup_requested = Signal(object)
    restore_requested = Signal()
    import_requested = Signal()
    demo_requested = Signal()
    recording_requested = Signal(object)
    settings_requested = Signal()
    about_requested = Signal()

    def __init__(self, jobs: JobRunner, monitor: HealthMonitor | None = None) -> None:
        super().__init__("canvas")
        self._jobs = jobs
        self._drafts = col()
        self.cluster_list = ClusterList(jobs, monitor=monitor)
        heading = Label(_("Clusters on this workstation"), "heading")
        open_button = button(_("Open cluster"), "primary", on_click=self.cluster_list.open_selected)
        self.edit_button = button("", icon="pencil", tip=_("Cluster settings…"), on_click=self._edit_selected)
        buttons = (self.edit_button, self.cluster_list.new_window_button, open_button)
        head = as_widget(row(heading, FLEXIBLE_SPACE, *buttons, margins=(16, 8, 10, 8)))
        self._card = Panel(col(head, Separator(), stretched(self.cluster_list), gap=0, margins=(1, 1, 1, 8)))
        self._card.hide()
        text = _(
            "Manage the storage, nodes and configuration of a NAS cluster in one place. "
            "The application connects to the nodes over SSH and reads etcd; "
            "nothing needs to be installed on them."
        )
        self._intro_label = Label(text, "body", "text_secondary", wrap=True)
        title = Label(_("NAS Cluster GUI"), "display")
        self._create_buttons()
        parts = (title, self._intro_label, self._drafts, stretched(self._card), self._button_panel(), self._footer())
        middle = as_widget(col(*parts, FLEXIBLE_SPACE, gap=16, margins=(24, 24, 24, 12)))
        middle.setMaximumWidth(theme.px(_WIDTH) + 48)
        self.setLayout(
            col(
                FormScrollArea(as_widget(row(FLEXIBLE_SPACE, stretched(middle, factor=8), FLEXIBLE_SPACE, gap=0))),
                gap=0,
            )
        )
        self.cluster_list.open_requested.connect(self.open_requested)
        self.cluster_list.loaded.connect(self._on_loaded)

    def _create_buttons(self) -> None:
        self.new_button = CommandLinkButton(
            "plug",
            _("Connect to a cluster"),
            _("Enter the address of one node. The other nodes and the services are discovered."),
            self.new_requested.emit,
        )
        self.setup_button = CommandLinkButton(
            "circle-plus",
            _("Create a new cluster"),
            _("Turn three or more freshly installed machines into a cluster. They only need SSH."),
            partial(self.setup_requested.emit, None),
        )
        self.hosts_button = CommandLinkButton(
            "terminal",
            _("Import from ~/.ssh/config"),
            _("Select the nodes from the hosts in your SSH configuration."),
            self.import_requested.emit,
        )
        self.file_button = CommandLinkButton(
            "folder-open",
            _("Open a profile"),
            _("A file that describes a cluster, for example from a colleague or another computer."),
            self.choose_file,
        )
        self.demo_button = CommandLinkButton(
            "eye",
            _("Demo"),
            _("Explore a recorded cluster with a failed disk. Every page has data, and nothing can be changed."),
            self.demo_requested.emit,
        )
        self.recording_button = CommandLinkButton(
            "history",
            _("Open a recording"),
            _("View a cluster as it was when it was recorded."),
            self.choose_recording,
        )

    def _button_panel(self) -> Panel:
        buttons = (
            self.new_button,
            self.setup_button,
            self.hosts_button,
            self.file_button,
            self.demo_button,
            self.recording_button,
        )
        return Panel(col(*buttons, gap=0, margins=(6, 6, 6, 6)))

    def _footer(self) -> QWidget:
        settings = button(_("Settings…"), "quiet", "settings", on_click=self.settings_requested.emit)
        about = button(_("About"), "quiet", "info", on_click=self.about_requested.emit)
        self.restore_button = button(
            _("Restore from a backup…"), "quiet", "life-buoy", on_click=self.restore_requested.emit
        )
        return as_widget(row(settings, about, FLEXIBLE_SPACE, self.restore_button))

    def refresh(self) -> None:
        """Reload the stored clusters and update the available actions."""
        self.demo_button.setVisible(bool(demo_files()))
        self.cluster_list.refresh()
        self._jobs.submit_unlisted(self, list_drafts, on_done=self._show_drafts, locked_resources=(DRAFTS_RESOURCE,))

    def _show_drafts(self, drafts: Mapping[str, Path]) -> None:
        clear_layout(self._drafts)
        for name, path in drafts.items():
            discard = button(_("Discard"), "quiet", small=True, on_click=partial(self._confirm_discard, name, path))
            resume = button(_("Continue setup"), small=True, on_click=partial(self.setup_requested.emit, path))
            title = _("The setup of {name} is not finished").format(name=name)
            self._drafts.addWidget(Banner(DisplayState.INFO, title, buttons=[discard, resume]))

    def _confirm_discard(self, name: str, draft: Path) -> None:
        delete = partial(draft.unlink, missing_ok=True)
        ConfirmationDialog(
            title=_("Discard the unfinished setup?"),
            subtitle=name,
            text=_("Your entries in the wizard are deleted. The machines stay as they are."),
            confirm_button=button(_("Discard"), "danger"),
            on_confirm=lambda: self._jobs.submit_unlisted(
                self, delete, on_done=lambda _result: self.refresh(), on_failed=partial(show_error, self)
            ),
            profile=None,
            parent=self,
        ).open()

    def _edit_selected(self) -> None:
        if (stored := self.cluster_list.selected()) is not None:
            self.edit_requested.emit(stored.path)

    def choose_file(self) -> None:
        name, _kind = QFileDialog.getOpenFileName(self, _("Open a profile"), "", _("Cluster profiles (*.toml)"))
        if name:
            self.open_requested.emit(Path(name))

    def choose_recording(self) -> None:
        name, _kind = QFileDialog.getOpenFileName(self, _("Open a recording"), "", _("Recordings (*.nasrec)"))
        if name:
            self.recording_requested.emit(Path(name))

    def _on_loaded(self) -> None:
        """Put the cluster list first if there are any stored clusters."""
        stored = bool(self.cluster_list.stored_profiles)
        self._card.setVisible(stored)
        self._intro_label.setVisible(not stored)
        self.new_button.set_title(_("Connect to another cluster") if stored else _("Connect to a cluster"))
        if self.isVisible():
            (self.cluster_list.tree if stored else self.new_button).setFocus(Qt.FocusReason.OtherFocusReason)
