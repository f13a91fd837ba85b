"""The window's commands. The menu bar, the shortcuts, the search and the list of shortcuts are all built from them."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from enum import Enum, auto
from functools import partial

from PySide6.QtCore import QEvent
from PySide6.QtGui import QAction, QKeyEvent, QKeySequence
from PySide6.QtWidgets import QApplication

from nasclustergui.core.i18n import N_, _, pgettext
from nasclustergui.ui.pages.page import Page
from nasclustergui.ui.widgets.sidebar import SEARCH_SHORTCUT
from nasclustergui.window.main_window import HISTORY_SHORTCUT, MainWindow

# Ctrl+1 to Ctrl+9
NUMBERED_PAGES = ("overview", "nodes", "gluster", "ceph", "drbd", "share", "balancer", "docker", "k3s")
_PAGE_SHORTCUTS = {"alerts": "Ctrl+Shift+A", "timeline": "Ctrl+T"}


class Needs(Enum):
    """What must be open for a command to be available."""

    NOTHING = auto()
    CLUSTER = auto()  # Live or recorded
    LIVE_CLUSTER = auto()


@dataclass(frozen=True)
class WindowCommand:
    """An entry of the menu bar.

    Attributes:
        english_title: The untranslated title, which finds the command in every language.
        shortcuts: The first one is shown in the menu.
        keywords: Further English words for the search.
        role: Moves the entry to the application menu on macOS.
        widget_handles_shortcut: Whether the shortcut is left to the widgets, and only shown in the menu.
        page_id: The page that the command shows, if that is what it does.
        needs_gluster: Whether it is left out for a cluster without GlusterFS.
    """

    english_title: str
    run: Callable[[], object]
    shortcuts: tuple[str, ...] = ()
    icon: str = ""
    keywords: str = ""
    needs: Needs = Needs.NOTHING
    role: QAction.MenuRole = QAction.MenuRole.NoRole
    widget_handles_shortcut: bool = False
    page_id: str = ""
    needs_gluster: bool = False

    @property
    def title(self) -> str:
        return _(self.english_title)

    @property
    def is_searchable(self) -> bool:
        """Whether the search offers it. Commands that act on the focused widget would act on the search field."""
        return not self.widget_handles_shortcut and SEARCH_SHORTCUT not in self.shortcuts

    def applies_to(self, window: MainWindow) -> bool:
        """Return whether the open cluster, if any, has what the command is about."""
        return not self.needs_gluster or window.profile is None or window.profile.gluster

    def unavailable_reason(self, window: MainWindow) -> str:
        """Return a sentence on why the command cannot be used now, or ""."""
        if self.needs is Needs.NOTHING:
            return ""
        if window.profile is None:
            return _("No cluster is open.")
        if self.needs is Needs.LIVE_CLUSTER and window.is_recording:
            return _("This is not available in a recording.")
        return ""


CommandGroups = Sequence[Sequence[WindowCommand]]


def window_menus(window: MainWindow) -> dict[str, CommandGroups]:
    """Return the groups of commands in each menu, by its title."""
    return {
        pgettext("menu", "File"): _file_menu(window),
        pgettext("menu", "Edit"): _edit_menu(window),
        pgettext("menu", "View"): _view_menu(window),
        pgettext("menu", "Go"): [list(_page_commands(window))],
        pgettext("menu", "Cluster"): _cluster_menu(window),
        pgettext("menu", "Help"): _help_menu(window),
    }


def _file_menu(window: MainWindow) -> CommandGroups:
    create = WindowCommand(
        N_("New item on this page…"),
        partial(_on_current_page, window, lambda page: page.create_new()),
        shortcuts=("Ctrl+N",),
        icon="plus",
        keywords="new",
        needs=Needs.CLUSTER,
    )
    new = [
        WindowCommand(N_("Connect to a cluster…"), window.new_cluster_requested.emit, keywords="new add profile"),
        WindowCommand(N_("Create a new cluster…"), window.setup_requested.emit, keywords="setup install wizard"),
        WindowCommand(N_("Restore from a backup…"), window.restore_requested.emit, keywords="recover lost laptop"),
        WindowCommand(N_("New window"), window.new_window_requested.emit, shortcuts=("Ctrl+Shift+N",)),
    ]
    clusters = [
        WindowCommand(
            N_("Switch cluster…"),
            window.chooser_requested.emit,
            shortcuts=("Ctrl+Shift+C",),
            icon="arrow-left-right",
            keywords="open clusters profiles second window",
        ),
        WindowCommand(
            N_("Open profile or recording…"),
            window.open_file_requested.emit,
            shortcuts=("Ctrl+O",),
            icon="folder-open",
            keywords="file",
        ),
        WindowCommand(N_("Open the demo"), window.demo_requested.emit, icon="play"),
        WindowCommand(N_("Close cluster"), window.close_cluster_requested.emit, needs=Needs.CLUSTER),
    ]
    settings = WindowCommand(
        N_("Settings…"),
        window.settings_requested.emit,
        shortcuts=("Ctrl+,",),
        icon="settings",
        keywords="preferences theme dark light language",
        role=QAction.MenuRole.PreferencesRole,
    )
    quit_command = WindowCommand(
        N_("Quit"), window.quit_requested.emit, shortcuts=("Ctrl+Q",), keywords="exit", role=QAction.MenuRole.QuitRole
    )
    return [[create, *new], clusters, [settings], [quit_command]]


def _edit_menu(window: MainWindow) -> CommandGroups:
    titles = {"Ctrl+X": N_("Cut"), "Ctrl+C": N_("Copy"), "Ctrl+V": N_("Paste"), "Ctrl+A": N_("Select all")}
    editing = [
        WindowCommand(title, partial(_send_to_focus_widget, keys), shortcuts=(keys,), widget_handles_shortcut=True)
        for keys, title in titles.items()
    ]
    finding = [
        WindowCommand(
            N_("Filter this page"),
            partial(_on_current_page, window, lambda page: page.focus_filter()),
            shortcuts=("Ctrl+F",),
            icon="list-filter",
            keywords="find",
            needs=Needs.CLUSTER,
        ),
        WindowCommand(
            N_("Search or run…"),
            window.search_requested.emit,
            shortcuts=(SEARCH_SHORTCUT, "Ctrl+Shift+P"),
            icon="search",
        ),
    ]
    return [editing, finding]


def _view_menu(window: MainWindow) -> CommandGroups:
    cluster = [
        WindowCommand(
            N_("Refresh"),
            window.refresh_requested.emit,
            shortcuts=("F5", "Ctrl+R"),
            icon="refresh-cw",
            keywords="reload reconnect",
            needs=Needs.CLUSTER,
        ),
        WindowCommand(
            N_("Jobs"), window.jobs_requested.emit, shortcuts=("Ctrl+J",), icon="panel-bottom", needs=Needs.CLUSTER
        ),
        WindowCommand(
            N_("History"),
            window.history_requested.emit,
            shortcuts=(HISTORY_SHORTCUT,),
            icon="history",
            keywords="earlier recording playback",
            needs=Needs.LIVE_CLUSTER,
        ),
        WindowCommand(
            N_("First steps"),
            partial(window.action_requested.emit, "overview.checklist"),
            icon="list-checks",
            keywords="checklist getting started",
            needs=Needs.LIVE_CLUSTER,
        ),
    ]
    change_text_size = window.text_size_requested.emit
    appearance = [
        WindowCommand(
            N_("Larger text"), partial(change_text_size, 1), ("Ctrl++", "Ctrl+="), icon="zoom-in", keywords="zoom in"
        ),
        WindowCommand(
            N_("Smaller text"), partial(change_text_size, -1), ("Ctrl+-",), icon="zoom-out", keywords="zoom out"
        ),
        WindowCommand(N_("Normal text size"), partial(change_text_size, 0), ("Ctrl+0",), keywords="zoom reset"),
        WindowCommand(N_("Full screen"), window.toggle_full_screen, ("F11",), icon="maximize"),
    ]
    move_focus = window.focus_regions.move_focus
    regions = [
        WindowCommand(N_("Next region"), partial(move_focus, 1), ("F6",), widget_handles_shortcut=True),
        WindowCommand(N_("Previous region"), partial(move_focus, -1), ("Shift+F6",), widget_handles_shortcut=True),
    ]
    return [cluster, appearance, regions]


def _page_commands(window: MainWindow) -> Iterator[WindowCommand]:
    """Yield a command for each page. A page has the same number in every cluster."""
    numbered = {page_id: f"Ctrl+{number}" for number, page_id in enumerate(NUMBERED_PAGES, start=1)}
    for entry in window.page_entries.values():
        shortcuts = (numbered.get(entry.id, ""), _PAGE_SHORTCUTS.get(entry.id, ""))
        yield WindowCommand(
            entry.title,
            partial(window.show_page, entry.id),
            shortcuts=tuple(filter(None, shortcuts)),
            icon=entry.icon,
            keywords=entry.keywords,
            needs=Needs.CLUSTER,
            page_id=entry.id,
        )


def _cluster_menu(window: MainWindow) -> CommandGroups:
    def action(action_id: str) -> Callable[[], object]:
        return partial(window.action_requested.emit, action_id)

    live = partial(WindowCommand, needs=Needs.LIVE_CLUSTER)
    growth = [
        live(N_("Add node…"), action("nodes.add"), icon="plus", keywords="new host join"),
        live(N_("Add service…"), window.add_service_requested.emit, keywords="install docker etcd haproxy keepalived"),
        live(N_("Discover services…"), window.discovery_requested.emit, icon="scan-search", keywords="scan detect"),
        live(N_("Update cluster…"), action("cluster.update"), icon="download", keywords="release corrections drift"),
    ]
    power = [
        live(N_("Shut down cluster…"), action("power.shutdown"), icon="power-off", keywords="shutdown power off halt"),
        live(N_("Start cluster…"), action("power.start"), icon="power", keywords="power on wake boot"),
        WindowCommand(N_("UPS…"), action("power.ups"), icon="plug", keywords="battery nut power", needs=Needs.CLUSTER),
    ]
    incidents = [
        WindowCommand(
            N_("Restore files…"),
            action("restore.files"),
            icon="history",
            keywords="browse snapshot backup deleted undelete recover previous versions",
            needs=Needs.CLUSTER,
        ),
        live(N_("Back up cluster…"), action("cluster.backup"), icon="save", keywords="backup configuration"),
        live(
            N_("Replace credentials…"),
            action("cluster.replace_credentials"),
            icon="key-round",
            keywords="stolen laptop rotate revoke ssh key ca",
        ),
        live(
            N_("TLS for GlusterFS…"),
            action("cluster.gluster_tls"),
            icon="lock",
            keywords="encrypt ssl certificate",
            needs_gluster=True,
        ),
        WindowCommand(
            N_("Simulate failure"),
            action("overview.simulate_failure"),
            icon="unplug",
            keywords="what if outage impact",
            needs=Needs.CLUSTER,
        ),
        WindowCommand(
            N_("Export incident bundle…"),
            action("incident.save"),
            icon="save",
            keywords="support report",
            needs=Needs.CLUSTER,
        ),
    ]
    settings = live(
        N_("Cluster settings…"),
        window.edit_cluster_requested.emit,
        icon="pencil",
        keywords="edit profile rename environment login certificate",
    )
    return [growth, power, incidents, [settings]]


def _help_menu(window: MainWindow) -> CommandGroups:
    open_manual = window.manual_requested.emit
    manual = [
        WindowCommand(N_("Help for this page"), window.help_requested.emit, ("F1",), icon="circle-question-mark"),
        WindowCommand(N_("Manual"), partial(open_manual, "index"), icon="book-open", keywords="help documentation"),
        WindowCommand(N_("Troubleshooting"), partial(open_manual, "troubleshooting"), keywords="help"),
        WindowCommand(N_("Command line"), partial(open_manual, "command-line"), keywords="help cli reference"),
        WindowCommand(N_("Keyboard shortcuts"), window.shortcuts_requested.emit, icon="keyboard", keywords="help"),
    ]
    about = WindowCommand(
        N_("About NAS Cluster GUI"),
        window.about_requested.emit,
        icon="info",
        keywords="version licences licenses",
        role=QAction.MenuRole.AboutRole,
    )
    return [manual, [about]]


def _on_current_page(window: MainWindow, callback: Callable[[Page], None]) -> None:
    if (page := window.current_page()) is not None:
        callback(page)


def _send_to_focus_widget(keys: str) -> None:
    """Let the focused widget handle the shortcut as if it had been typed."""
    if (widget := QApplication.focusWidget()) is not None:
        combination = QKeySequence(keys)[0]  # type: ignore[index]  # Missing from PySide's type stubs
        event = QKeyEvent(QEvent.Type.KeyPress, combination.key(), combination.keyboardModifiers())
        QApplication.sendEvent(widget, event)
