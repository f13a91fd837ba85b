"""The table of stored cluster profiles with their health, on the start page and in the cluster chooser."""

from functools import partial
from pathlib import Path

from PySide6.QtCore import Signal
from PySide6.QtWidgets import QMenu, QWidget

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import DASH, format_duration
from nasclustergui.local import profiles
from nasclustergui.local.profiles import StoredProfile
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.menus import MenuEntry, build_row_menu
from nasclustergui.ui.tables.cell import CellKind
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.ui.widgets.environment import environment_label
from nasclustergui.ui.widgets.event_list import DISPLAY_STATE_BY_SEVERITY
from nasclustergui.ui.widgets.parts import (
    Banner,
    Cell,
    ContentStack,
    Label,
    Row,
    Tree,
    as_widget,
    button,
    col,
    row,
    stretched,
)
from nasclustergui.window.health_monitor import HealthMonitor, HealthObservation

HEALTH_TICK_MS = 1000
# rows visible without scrolling
_MIN_ROWS = 3
_MAX_ROWS = 6
_HEALTH_STATES = DISPLAY_STATE_BY_SEVERITY | {Severity.UNKNOWN: DisplayState.UNKNOWN, Severity.INFO: DisplayState.OK}


def _health_cells(observation: HealthObservation | None, is_checking: bool) -> tuple[Cell, Cell]:
    """Return the status and its age. A status that is no longer current is grey and says so."""
    if observation is None:
        text = _("Checking…") if is_checking else _("Not checked")
        return Cell(text, CellKind.STATE, state=DisplayState.UNKNOWN), Cell(DASH, color_role="text_muted")
    health = observation.health
    age = Cell(_("{time} ago").format(time=format_duration(int(observation.age))), color_role="text_muted")
    if observation.is_current or health.severity is Severity.UNKNOWN:
        return Cell(health.label, CellKind.STATE, state=_HEALTH_STATES[health.severity], tip=health.title), age
    text = _("Last known: {status}").format(status=health.label)
    return Cell(text, CellKind.STATE, state=DisplayState.STALE, stale=True, tip=health.title), age


def _profile_row(stored: StoredProfile, is_current: bool, monitor: HealthMonitor) -> Row:
    profile = stored.profile
    file = Cell(stored.path.name, color_role="text_muted", tip=str(stored.path))
    if profile is None:
        error_text = stored.error.message_with_hint if stored.error is not None else ""
        name = Cell(stored.path.stem, CellKind.NAME, "server", bold=True, tip=error_text)
        unusable = Cell(_("Invalid"), CellKind.STATE, state=DisplayState.CRITICAL, tip=error_text)
        unknown = Cell(DASH, color_role="text_muted")
        return Row(str(stored.path), (name, unusable, unknown, unknown, unknown, file), data=stored)
    parts = [profile.location, _("read-only") if profile.read_only else "", _("open") if is_current else ""]
    n = len(profile.nodes)
    cells = (
        Cell(
            profile.name,
            CellKind.NAME,
            "server",
            secondary_text=" · ".join(part for part in parts if part),
            bold=True,
        ),
        *_health_cells(monitor.observation(stored.path), monitor.is_checking(stored.path)),
        Cell(environment_label(profile.environment), color_role="text"),
        Cell(ngettext("{n} node", "{n} nodes", n).format(n=n)),
        file,
    )
    return Row(str(stored.path), cells, data=stored)


class ClusterList(QWidget):
    """A table of stored profiles, with the selected profile's error or most urgent problem below it.

    Attributes:
        new_window_button: Opens the selected cluster in another window. The owner places it.

    Signals:
        open_requested: Carries the path of a valid profile.
        new_window_requested: The same, for another window.
        selection_changed: Another row was selected.
        loaded: The profile files have been read.
    """

    open_requested = Signal(object)
    new_window_requested = Signal(object)
    selection_changed = Signal()
    loaded = Signal()

    def __init__(self, jobs: JobRunner, current: Path | None = None, monitor: HealthMonitor | None = None) -> None:
        """Create the list. `current` is the profile file of the open cluster.

        Without a `monitor`, health is only checked on request.
        """
        super().__init__()
        self._jobs = jobs
        self._current = current
        if monitor is None:
            monitor = HealthMonitor(jobs, self)
            monitor.is_enabled = False
        self._monitor = monitor
        self.stored_profiles: tuple[StoredProfile, ...] = ()
        columns = [
            (_("Cluster"), STRETCH),
            (_("Status"), 220),
            (_("Checked"), 120),
            (_("Environment"), 104),
            (_("Size"), 90),
            (_("File"), 150),
        ]
        # `hide_below_width` maps a column to the table width that it needs
        self.tree = Tree(
            columns, flat=True, hide_below_width={5: 900, 4: 700}, accessible_name=_("Clusters"), sort_by_severity=False
        )
        self._stack = ContentStack(self.tree, _("Loading cluster profiles…"))
        self._error_banner = Banner(DisplayState.CRITICAL, title="")
        self._error_box = as_widget(row(self._error_banner, margins=(12, 8, 12, 6)))
        self._error_box.hide()
        self.health_label = Label("", "caption", "text_secondary", wrap=True)
        self.health_label.setMinimumHeight(theme.px(20))
        self.new_window_button = button(
            _("Open in new window"), icon="external-link", on_click=self._open_in_new_window
        )
        self.setLayout(
            col(stretched(self._stack), self._error_box, row(self.health_label, margins=(14, 6, 14, 0)), gap=0)
        )
        self.tree.set_context_menu_factory(self._build_menu)
        monitor.changed.connect(self._show_rows)
        repeating_timer(self, HEALTH_TICK_MS, self._update_health).start()
        self.tree.current_row_changed.connect(self._on_row)
        self.tree.row_activated.connect(self.open_selected)
        self._stack.retry_requested.connect(self.refresh)

    def refresh(self) -> None:
        self._stack.show_loading()
        self._jobs.submit_unlisted(
            self, profiles.list_profiles, on_done=self._on_read, on_failed=self._stack.show_failed
        )

    def selected(self) -> StoredProfile | None:
        return self.tree.current_item(StoredProfile)

    def _on_read(self, profiles: tuple[StoredProfile, ...]) -> None:
        self.stored_profiles = profiles
        self._show()
        is_selected = self._current is not None and self.tree.select_key(str(self._current))
        if profiles and not is_selected and not self.tree.current_key():
            self.tree.select_key(str(profiles[0].path))
        self._on_row()
        self.loaded.emit()
        self._update_health()

    def _update_health(self) -> None:
        """Start the checks that are due and update the ages, but only while somebody can see them."""
        if self.isVisible() and not self.window().isMinimized():
            valid = (stored.path for stored in self.stored_profiles if stored.profile is not None)
            self._monitor.start_due_checks(path for path in valid if path != self._current)
            self._show_rows()

    def _show_rows(self) -> None:
        rows = [_profile_row(stored, stored.path == self._current, self._monitor) for stored in self.stored_profiles]
        self.tree.update_rows(rows)
        self._show_selected_health()

    def _show_selected_health(self) -> None:
        stored = self.selected()
        observation = self._monitor.observation(stored.path) if stored is not None else None
        is_shown = observation is not None and (observation.is_current or observation.health.needs_user)
        self.health_label.set_text(observation.health.title if observation is not None and is_shown else "")

    def _build_menu(self, _row: Row) -> QMenu | None:
        stored = self.selected()
        if stored is None or stored.profile is None:
            return None
        entries = [
            MenuEntry("folder-open", _("Open cluster"), self.open_selected),
            MenuEntry("external-link", _("Open in new window"), self._open_in_new_window),
            MenuEntry("refresh-cw", _("Check now"), partial(self._monitor.check_now, stored.path)),
        ]
        return build_row_menu(self.tree, [entries])

    def _open_in_new_window(self) -> None:
        if (stored := self.selected()) is not None and stored.profile is not None:
            self.new_window_requested.emit(stored.path)

    def _show(self) -> None:
        self._show_rows()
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
        self.new_window_button.setEnabled(stored is not None and stored.profile is not None)
        self._show_selected_health()
        self.selection_changed.emit()

    def open_selected(self) -> None:
        stored = self.selected()
        if stored is not None and stored.profile is not None:
            self.open_requested.emit(stored.path)
