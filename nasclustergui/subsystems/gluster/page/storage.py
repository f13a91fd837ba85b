"""The GlusterFS page: a volume tree with details of the selection, and the pool's sections."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from PySide6.QtCore import Qt
from PySide6.QtGui import QGuiApplication, QResizeEvent
from PySide6.QtWidgets import QBoxLayout, QHBoxLayout, QMenu, QVBoxLayout, QWidget

from nasclustergui.core.clock import wall_time
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.page.actions import VolumeAction, disabled_reasons
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.detail_card import (
    MOUNT_ACTION,
    VolumeActionMenu,
    VolumeDetailCard,
    add_section_items,
    last_seen_label,
)
from nasclustergui.subsystems.gluster.page.progress import VolumeProgress
from nasclustergui.subsystems.gluster.page.proposals import VolumeProposals
from nasclustergui.subsystems.gluster.page.section import SectionData, StorageSection
from nasclustergui.subsystems.gluster.page.section_registry import create_section, pool_sections, volume_sections
from nasclustergui.subsystems.gluster.page.volume_rows import (
    RowContext,
    VolumeRowCache,
    brick_of_key,
    pool_summary,
    volume_of_key,
    volume_tree,
)
from nasclustergui.subsystems.gluster.page.volume_stack import StaleVolumesBanner, VolumeStack
from nasclustergui.subsystems.gluster.page.volume_view import VolumeView
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.section import tab_bar
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.fields import SearchField
from nasclustergui.ui.widgets.parts import Panel, Separator, box, button, col, row
from nasclustergui.ui.widgets.scrolling import PageStack

SIDE_BY_SIDE_WIDTH = 1690  # from this page width (a 1920 px window) the details are beside the table
VOLUMES_TAB = 0
FIRST_SECTION_TAB = 1


class StoragePage(ServicePage):
    """The volumes and the pool of one cluster. It does no I/O itself: it receives states and emits plans."""

    page_id = "gluster"

    def __init__(
        self,
        cluster: str,
        parent: QWidget | None = None,
        *,
        profile: Profile | None = None,
        context: StorageContext | None = None,
    ) -> None:
        """`profile` provides the name and colour for dialogs; `context` lets sections read in the background."""
        super().__init__(parent)
        self.context = context or StorageContext(cluster, profile)
        self._state: GlusterState | None = None
        self._error: NasError | None = None
        self._disks: tuple[Disk, ...] | None = None
        self._auto_expanded: set[str] = set()
        self._silenced: set[str] = set()
        self._pool_sections: dict[str, StorageSection] = {}
        self._progress = VolumeProgress(self.context.task_history, self.context.heal_history)
        self.row_cache = VolumeRowCache()
        self.proposals = VolumeProposals(self.context, self)
        self.proposals.proposed.connect(self.plan_proposed)
        self.proposals.refused.connect(lambda error: show_error(self.window(), error))
        self._make_widgets()
        self._compose()
        self._connect()

    # ---- Construction

    def _make_widgets(self) -> None:
        self.create_button = button(_("Create volume…"), "primary", "plus", on_click=self.create_new)
        self.create_button.set_enabled(False, _("Reading volumes…"))
        titles = (_("Volumes"), *(spec.title for spec in pool_sections()))
        self.tabs = tab_bar(_("Distributed storage views"), titles)
        self.filter = SearchField(_("Filter volumes and bricks"), 240)
        self.tree = volume_tree()
        self.volume_stack = VolumeStack(self.tree)
        self.detail = VolumeDetailCard()
        self.detail.hide()
        self.view = VolumeView(self.context)
        self.banner = StaleVolumesBanner(lambda: self.command.emit("gluster.read"))

    def _compose(self) -> None:
        self._pages = PageStack()
        self._pages.addWidget(self.volume_stack)
        tools = row(self.tabs, None, self.filter, gap=8, margins=(8, 8, 12, 6))
        self._table = Panel(col(tools, Separator(), (self._pages, 1), gap=0, margins=(1, 1, 1, 8)))
        self._table.setMinimumHeight(theme.px(200))
        self._split: QBoxLayout = QVBoxLayout()
        self._split.setContentsMargins(0, 0, 0, 0)
        self._split.setSpacing(12)
        self._split.addWidget(self._table, 1)
        self._split.addWidget(self.detail, 0)
        self._views = PageStack()
        self._views.addWidget(box(self._split))
        self._views.addWidget(self.view)
        self.setLayout(col(self.banner, (self._views, 1), gap=12, margins=(24, 4, 24, 12)))

    def _connect(self) -> None:
        self.tabs.currentChanged.connect(self._on_tab)
        self.filter.textChanged.connect(self._on_filter)
        self.filter.down_pressed.connect(lambda: (self._current_section() or self.tree).setFocus())
        self.volume_stack.create_requested.connect(self.create_new)
        self.volume_stack.retry.connect(lambda: self.command.emit("gluster.read"))
        self.tree.row_changed.connect(lambda _key: self._show_detail())
        self.tree.row_activated.connect(self._on_activated)
        self.tree.delete_requested.connect(self._on_delete)
        self.tree.properties_requested.connect(self._on_properties)
        self.tree.set_menu(self._context_menu)
        self.detail.action_requested.connect(self._on_action_requested)
        self.detail.section_requested.connect(self._on_opened)
        self.view.closed.connect(self.show_table)
        self.view.mount_requested.connect(lambda name: self.command.emit(f"gluster.{MOUNT_ACTION}:{name}"))
        self.view.section_created.connect(self._connect_section)

    def _connect_section(self, section: StorageSection) -> None:
        section.plan_proposed.connect(self.plan_proposed)
        section.notice.connect(self.notice)
        section.command.connect(self.command)

    def resizeEvent(self, event: QResizeEvent) -> None:
        wide = self.width() >= theme.px(SIDE_BY_SIDE_WIDTH)
        direction = QHBoxLayout.Direction.LeftToRight if wide else QVBoxLayout.Direction.TopToBottom
        if self._split.direction() != direction:
            self._split.setDirection(direction)
            self._split.setStretch(0, 2 if wide else 1)
            self._split.setStretch(1, 1 if wide else 0)
            self.detail.set_side_by_side(wide)
        self.detail.set_page_height(self.height())
        super().resizeEvent(event)

    # ---- Called by the window

    def header_actions(self) -> list[QWidget]:
        return [self.create_button]

    def set_state(self, state: GlusterState | None, error: NasError | None = None) -> None:
        """Show the latest state. `error` is why no newer one could be read."""
        if error is not None:
            self.context.heal_history.record_gap(wall_time())
            self.context.task_history.record_gap(wall_time())
        if state is self._state and error is self._error:
            return  # this is called after every reading of any subsystem
        self._error = error
        if state is not None and state is not self._state:
            self.row_cache.remember_sizes(self._state or GlusterState(), state)
            self._state = state
            self.context.task_history.record(state)
            self.context.heal_history.record(state)
            self.proposals.set_state(state)
        self._refresh()

    def set_disks(self, disks: tuple[Disk, ...]) -> None:
        if disks is self._disks:
            return
        self._disks = disks
        self.context.disks = disks
        self.proposals.set_disks(disks)
        self._update_volume_stack()

    def set_problems(self, problems: Sequence[Problem]) -> None:
        """Update the badge, which counts unhealthy volumes except those whose problems are all silenced."""
        active = {problem.subject for problem in problems if not problem.quiet and problem.severity > Severity.INFO}
        silenced = {problem.subject for problem in problems if problem.quiet} - active
        if silenced != self._silenced:
            self._silenced = silenced
            self._show_badge()

    def reload_data(self) -> None:
        self.context.changed.emit()

    def on_playback_seek(self) -> None:
        """Discard what belongs to the previous playback position."""
        self.context.heal_history.clear()
        self.context.task_history.clear()
        super().on_playback_seek()

    def set_loading(self, text: str = "") -> None:
        """Show that the first reading is running, with a text such as "Reading volumes from 4 nodes…"."""
        if self._state is None:
            self.volume_stack.show_loading(text)

    def focus_filter(self) -> None:
        self.filter.setFocus(Qt.FocusReason.ShortcutFocusReason)

    def create_new(self) -> None:
        if self.create_button.isEnabled():
            self.proposals.create_volume(self.window())

    def run_action(self, action: str) -> bool:
        """Run an action such as "gluster.create" or "gluster.heal:data", or open a section
        ("gluster.options:data").
        """
        head, _colon, name = action.partition(":")
        subsystem, _dot, verb = head.partition(".")
        state = self._state
        pool_section_ids = [spec.id for spec in pool_sections()]
        if subsystem != self.page_id:
            return False
        if verb == "create":
            self.create_new()
        elif verb in pool_section_ids:
            self._open_tab(FIRST_SECTION_TAB + pool_section_ids.index(verb), name)
        elif state is None:
            return False
        elif verb == "restart-glusterd":
            self.proposals.restart_glusterd(name)
        elif verb == MOUNT_ACTION and name:
            self.proposals.show_mounting(name, self.window())
        elif (volume := state.volume(name)) is None:
            return False
        elif verb in (spec.id for spec in volume_sections()):
            self.open_volume(volume.name, verb)
        elif verb == "show" or verb in set(VolumeAction):
            self.show_table()
            self.tabs.setCurrentIndex(VOLUMES_TAB)
            self.filter.clear()
            self.tree.select_key(name)
            if verb != "show":
                self._run_volume_action(VolumeAction(verb), volume)
        else:
            return False
        return True

    def open_volume(self, name: str, section: str = "") -> None:
        """Show one volume on the whole page, with the given section open."""
        self.view.open(name, section)
        self._update_sections()
        self._views.setCurrentWidget(self.view)
        self.view.tabs.setFocus()

    def show_table(self) -> None:
        if self._views.currentWidget() is self.view:
            self._views.setCurrentIndex(0)
            self.tree.setFocus()

    def _open_tab(self, index: int, selection: str) -> None:
        self.show_table()
        self.tabs.setCurrentIndex(index)
        if (section := self._current_section()) is not None and selection:
            section.select(selection)

    def _current_section(self) -> StorageSection | None:
        """Return the visible pool section, or None if the volume table is shown."""
        shown = self._pages.currentWidget()
        return shown if isinstance(shown, StorageSection) else None

    # ---- Display

    def _refresh(self) -> None:
        state = self._state
        if state is not None:
            context = RowContext(self.stale(), self._progress.bar, self.row_cache.last_known_space, state.peers)
            self._show_rows(self.row_cache.rows(state, context))
            self.set_subtitle(pool_summary(state))
        ready = state is not None and self._error is None
        self.create_button.set_enabled(ready, _("Cannot read the volumes") if self._error else _("Reading volumes…"))
        self._update_volume_stack()
        self.banner.update_state(state, self._error)
        self._show_badge()
        if self.tree.rows.shown_count() and not self.tree.current_key():
            self.tree.setCurrentIndex(self.tree.rows.index(0, 0))
        self._show_detail()
        self._update_sections()

    def _update_sections(self) -> None:
        """Pass the latest reading to the volume view and the pool sections. Close the view of a deleted volume."""
        state = self._state
        if state is None:
            return
        volume = state.volume(self.view.volume)
        if volume is not None:
            self.view.set_view(SectionData(state, volume, self.stale(), self._unreadable_reason()))
        elif self._views.currentWidget() is self.view:
            self.notice.emit(DisplayState.INFO, _("Volume {volume} no longer exists.").format(volume=self.view.volume))
            self.show_table()
        for section in self._pool_sections.values():
            section.set_view(SectionData(state, volume=None, stale=self.stale(), unreadable=self._unreadable_reason()))

    def _unreadable_reason(self) -> str:
        return _("The volumes are currently unavailable.") if self._error else ""

    def _show_rows(self, rows: list[Row]) -> None:
        """Update the tree. A row is expanded once when it starts to need attention, and can then be collapsed."""
        self.tree.update_rows(rows)
        wanted = {row.key for volume in rows for row in (volume, *volume.children) if row.open}
        for key in sorted(wanted - self._auto_expanded):
            self.tree.expand_key(key)
        self._auto_expanded = wanted

    def stale(self) -> str:
        """Return a label such as "Last seen 03:02:17" if the brick status is stale, or else ""."""
        state = self._state
        is_stale = state is not None and (self._error or state.status_error)
        return last_seen_label(state.status_at) if state is not None and is_stale else ""

    def _update_volume_stack(self) -> None:
        if self._state is None:
            if self._error is not None:
                self.volume_stack.show_failed(self._error)
        elif self._state.volumes:
            self.volume_stack.show_rows()
        else:
            free = [disk for disk in self._disks or () if disk.usable and not disk.used_by and not disk.warning]
            self.volume_stack.show_empty(None if self._disks is None else len(free))

    def _show_badge(self) -> None:
        if self._state is None:
            self.badge_changed.emit(1 if self._error else 0, "stale")
            return
        states = (state for name, state in self.row_cache.badge_states().items() if name not in self._silenced)
        unhealthy = [state for state in states if state in ("critical", "warn", "stale", "unknown")]
        self.badge_changed.emit(len(unhealthy), min(unhealthy, key=lambda state: theme.SEVERITY[state], default="ok"))

    def volume(self) -> Volume | None:
        key = self.tree.current_key()
        return self._state.volume(volume_of_key(key)) if key and self._state is not None else None

    def _show_detail(self) -> None:
        volume = self.volume()
        state = self._state
        visible = (
            volume is not None and self.tabs.currentIndex() == VOLUMES_TAB and self.volume_stack.showing() == "rows"
        )
        self.detail.setVisible(visible)
        if volume is not None and state is not None:
            self.detail.show_volume(volume, state, self.stale(), self._disabled_reasons(volume))

    def _disabled_reasons(self, volume: Volume) -> Mapping[VolumeAction, str]:
        assert self._state is not None
        return disabled_reasons(volume, self._state, self._unreadable_reason())

    # ---- Actions

    def _on_tab(self, index: int) -> None:
        self._pages.setCurrentWidget(self._tab_page(index))
        section = self._current_section()
        hint = _(section.filter_hint) if section is not None else _("Filter volumes and bricks")
        self.filter.setVisible(bool(hint))
        self.filter.setPlaceholderText(hint)
        self.filter.setAccessibleName(hint)
        self._on_filter(self.filter.text())
        self._show_detail()

    def _tab_page(self, index: int) -> QWidget:
        """Return a tab's widget, creating its section on first use."""
        if index < FIRST_SECTION_TAB:
            return self.volume_stack
        spec = pool_sections()[index - FIRST_SECTION_TAB]
        if spec.id not in self._pool_sections:
            section = self._pool_sections[spec.id] = create_section(spec, self.context)
            self._pages.addWidget(section)
            self._connect_section(section)
            self._update_sections()
        return self._pool_sections[spec.id]

    def _on_filter(self, text: str) -> None:
        (self._current_section() or self.tree).set_filter(text)

    def _on_activated(self, _key: str) -> None:
        index = self.tree.currentIndex().siblingAtColumn(0)
        self.tree.setExpanded(index, not self.tree.isExpanded(index))

    def _on_properties(self, key: str) -> None:
        if (volume := self.volume()) is not None and key:
            self.open_volume(volume.name)

    def _on_opened(self, section: str) -> None:
        if (volume := self.volume()) is not None:
            self.command.emit(f"gluster.{section}:{volume.name}")

    def _on_delete(self, key: str) -> None:
        if (volume := self.volume()) is not None and key == volume.name:
            self._run_volume_action(VolumeAction.DELETE, volume)

    def _on_action_requested(self, action: VolumeAction) -> None:
        if (volume := self.volume()) is not None:
            self._run_volume_action(action, volume)

    def _run_volume_action(self, action: VolumeAction, volume: Volume, brick: str = "") -> None:
        if reason := self._disabled_reasons(volume)[action]:
            self.notice.emit(DisplayState.WARNING, reason)
        else:
            self.proposals.propose(action, volume, self.window(), brick)

    def _context_menu(self, entry: Row) -> QMenu | None:
        volume = entry.data
        if not isinstance(volume, Volume):
            return None
        brick = brick_of_key(entry.key)
        menu = VolumeActionMenu(
            tuple(VolumeAction), lambda action: self._run_volume_action(action, volume, brick), self.tree
        )
        menu.set_availability(self._disabled_reasons(volume))
        menu.addSeparator()
        add_section_items(menu, lambda section: self.command.emit(f"gluster.{section}:{volume.name}"))
        copy = self.tree.copy_text
        menu.addAction(theme.icon("copy"), _("Copy row"), lambda: QGuiApplication.clipboard().setText(copy()))
        return menu
