"""The page of distributed storage: a tree of volumes with the chosen one in detail, and the pool's sections."""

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
from nasclustergui.subsystems.gluster.page.desk import Desk
from nasclustergui.subsystems.gluster.page.detail import MOUNT, ActionMenu, DetailCard, add_sections, seen
from nasclustergui.subsystems.gluster.page.offers import Action, offers
from nasclustergui.subsystems.gluster.page.place import OldBanner, VolumesPlace
from nasclustergui.subsystems.gluster.page.progress import Progress
from nasclustergui.subsystems.gluster.page.proposals import Proposals
from nasclustergui.subsystems.gluster.page.section import Section, View
from nasclustergui.subsystems.gluster.page.sections import make, pool_sections, volume_sections
from nasclustergui.subsystems.gluster.page.volume_rows import (
    Context,
    RowKeeper,
    brick_of,
    facts,
    volume_of,
    volume_tree,
)
from nasclustergui.subsystems.gluster.page.volume_view import VolumeView
from nasclustergui.ui import theme
from nasclustergui.ui.cell import Row
from nasclustergui.ui.errors import present
from nasclustergui.ui.forms import SearchField
from nasclustergui.ui.page import ServicePage
from nasclustergui.ui.parts import Line, Panel, box, button, col, row
from nasclustergui.ui.scrolling import PageStack
from nasclustergui.ui.section import tab_bar

WIDE = 1690  # page width from which the detail stands beside the table: a window of 1920
VOLUMES, FIRST_SECTION = 0, 1


class StoragePage(ServicePage):
    """Volumes and pool of one cluster. Knows no network: it is fed states and hands out plans."""

    page_id = "gluster"

    def __init__(
        self, cluster: str, parent: QWidget | None = None, *, profile: Profile | None = None, desk: Desk | None = None
    ) -> None:
        """`profile` names and colours the cluster in the dialogs; `desk` lets the sections read in the background."""
        super().__init__(parent)
        self.desk = desk or Desk(cluster, profile)
        self._state: GlusterState | None = None
        self._error: NasError | None = None
        self._disks: tuple[Disk, ...] | None = None
        self._opened, self._quiet = set[str](), set[str]()
        self._pooled: dict[str, Section] = {}
        self._progress = Progress(self.desk.works, self.desk.heals)
        self.row_keeper = RowKeeper()
        self.proposals = Proposals(self.desk, self)
        self.proposals.proposed.connect(self.plan_proposed)
        self.proposals.refused.connect(lambda error: present(self.window(), error))
        self._make_widgets()
        self._compose()
        self._connect()

    # ---- building

    def _make_widgets(self) -> None:
        self.create_button = button(_("Create volume…"), "primary", "plus", on_click=self.create_new)
        self.create_button.set_enabled(False, _("Reading volumes…"))
        titles = (_("Volumes"), *(spec.title for spec in pool_sections()))
        self.tabs = tab_bar(_("Parts of distributed storage"), titles)
        self.filter = SearchField(_("Filter volumes and bricks"), 240)
        self.tree = volume_tree()
        self.place = VolumesPlace(self.tree)
        self.detail = DetailCard()
        self.detail.hide()
        self.view = VolumeView(self.desk)
        self.banner = OldBanner(lambda: self.command.emit("gluster.read"))

    def _compose(self) -> None:
        self._pages = PageStack()
        self._pages.addWidget(self.place)
        tools = row(self.tabs, None, self.filter, gap=8, margins=(8, 8, 12, 6))
        self._table = Panel(col(tools, Line(), (self._pages, 1), gap=0, margins=(1, 1, 1, 8)))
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
        self.filter.leave_down.connect(lambda: (self._section() or self.tree).setFocus())
        self.place.create_asked.connect(self.create_new)
        self.place.retry.connect(lambda: self.command.emit("gluster.read"))
        self.tree.row_changed.connect(lambda _key: self._show_detail())
        self.tree.row_activated.connect(self._on_activated)
        self.tree.delete_requested.connect(self._on_delete)
        self.tree.properties_requested.connect(self._on_properties)
        self.tree.set_menu(self._menu)
        self.detail.asked.connect(self._on_asked)
        self.detail.opened.connect(self._on_opened)
        self.view.closed.connect(self.show_table)
        self.view.mount_asked.connect(lambda name: self.command.emit(f"gluster.{MOUNT}:{name}"))
        self.view.made.connect(self._tie)

    def _tie(self, section: Section) -> None:
        section.plan_proposed.connect(self.plan_proposed)
        section.notice.connect(self.notice)
        section.command.connect(self.command)

    def resizeEvent(self, event: QResizeEvent) -> None:
        wide = self.width() >= theme.px(WIDE)
        direction = QHBoxLayout.Direction.LeftToRight if wide else QVBoxLayout.Direction.TopToBottom
        if self._split.direction() != direction:
            self._split.setDirection(direction)
            self._split.setStretch(0, 2 if wide else 1)
            self._split.setStretch(1, 1 if wide else 0)
            self.detail.set_beside(wide)
        self.detail.set_room(self.height())
        super().resizeEvent(event)

    # ---- what the window calls

    def header_actions(self) -> list[QWidget]:
        return [self.create_button]

    def set_state(self, state: GlusterState | None, error: NasError | None = None) -> None:
        """The newest state there is; `error` says why a newer one can't be had."""
        if error is not None:
            self.desk.heals.gap(wall_time())
            self.desk.works.gap(wall_time())
        if state is self._state and error is self._error:
            return  # it comes whenever anything was read
        self._error = error
        if state is not None and state is not self._state:
            self.row_keeper.remember(self._state or GlusterState(), state)
            self._state = state
            self.desk.works.note(state)
            self.desk.heals.note(state)
            self.proposals.set_state(state)
        self._show()

    def set_disks(self, disks: tuple[Disk, ...]) -> None:
        if disks is self._disks:
            return
        self._disks = disks
        self.desk.disks = disks
        self.proposals.set_disks(disks)
        self._show_place()

    def set_problems(self, found: Sequence[Problem]) -> None:
        """The badge counts volumes, by the words that stand beside them; none whose every problem is kept quiet."""
        loud = {each.subject for each in found if not each.quiet and each.severity > Severity.INFO}
        quiet = {each.subject for each in found if each.quiet} - loud
        if quiet != self._quiet:
            self._quiet = quiet
            self._show_badge()

    def look_again(self) -> None:
        self.desk.changed.emit()

    def jump(self) -> None:
        self.desk.heals.forget()
        self.desk.works.forget()
        super().jump()

    def set_loading(self, text: str = "") -> None:
        """The first reading is under way; `text` says of what ("Reading volumes from 4 nodes…")."""
        if self._state is None:
            self.place.show_loading(text)

    def focus_filter(self) -> None:
        self.filter.setFocus(Qt.FocusReason.ShortcutFocusReason)

    def create_new(self) -> None:
        if self.create_button.isEnabled():
            self.proposals.create_volume(self.window())

    def run_action(self, action: str) -> bool:
        """ "gluster.create", "gluster.show:data", "gluster.heal:data", a section ("gluster.options:data")."""
        head, _colon, name = action.partition(":")
        subsystem, _dot, verb = head.partition(".")
        state, pooled = self._state, [spec.id for spec in pool_sections()]
        if subsystem != self.page_id:
            return False
        if verb == "create":
            self.create_new()
        elif verb in pooled:
            self._open_tab(FIRST_SECTION + pooled.index(verb), name)
        elif state is None:
            return False
        elif verb == "restart-glusterd":
            self.proposals.restart_glusterd(name)
        elif verb == MOUNT and name:
            self.proposals.show_mounting(name, self.window())
        elif (volume := state.volume(name)) is None:
            return False
        elif verb in (spec.id for spec in volume_sections()):
            self.open_volume(volume.name, verb)
        elif verb == "show" or verb in set(Action):
            self.show_table()
            self.tabs.setCurrentIndex(VOLUMES)
            self.filter.clear()
            self.tree.select_key(name)
            if verb != "show":
                self._act(Action(verb), volume)
        else:
            return False
        return True

    def open_volume(self, name: str, section: str = "") -> None:
        """One volume on the whole page, with the section of that id."""
        self.view.open(name, section)
        self._show_view()
        self._views.setCurrentWidget(self.view)
        self.view.tabs.setFocus()

    def show_table(self) -> None:
        if self._views.currentWidget() is self.view:
            self._views.setCurrentIndex(0)
            self.tree.setFocus()

    def _open_tab(self, index: int, what: str) -> None:
        self.show_table()
        self.tabs.setCurrentIndex(index)
        if (section := self._section()) is not None and what:
            section.select(what)

    def _section(self) -> Section | None:
        """The pool's section in sight, None where that is the volumes' table."""
        shown = self._pages.currentWidget()
        return shown if isinstance(shown, Section) else None

    # ---- showing

    def _show(self) -> None:
        state = self._state
        if state is not None:
            context = Context(self.stale(), self._progress.bar, self.row_keeper.spaces, state.peers)
            self._show_rows(self.row_keeper.rows(state, context))
            self.set_facts(facts(state))
        ready = state is not None and self._error is None
        self.create_button.set_enabled(ready, _("Volumes cannot be read") if self._error else _("Reading volumes…"))
        self._show_place()
        self.banner.show_trouble(state, self._error)
        self._show_badge()
        if self.tree.rows.shown_count() and not self.tree.current_key():
            self.tree.setCurrentIndex(self.tree.rows.index(0, 0))
        self._show_detail()
        self._show_view()

    def _show_view(self) -> None:
        """The newest reading for the volume's view and the pool's sections; a volume that is gone closes its view."""
        state = self._state
        if state is None:
            return
        volume = state.volume(self.view.volume)
        if volume is not None:
            self.view.set_view(View(state, volume, self.stale(), self._unreadable()))
        elif self._views.currentWidget() is self.view:
            self.notice.emit("info", _("Volume {volume} does not exist any more.").format(volume=self.view.volume))
            self.show_table()
        for section in self._pooled.values():
            section.set_view(View(state, None, self.stale(), self._unreadable()))

    def _unreadable(self) -> str:
        return _("Volumes cannot be read now.") if self._error else ""

    def _show_rows(self, rows: list[Row]) -> None:
        """What newly needs an eye is opened once; whoever closes it again keeps it closed."""
        self.tree.update_rows(rows)
        wanted = {row.key for volume in rows for row in (volume, *volume.children) if row.open}
        for key in sorted(wanted - self._opened):
            self.tree.expand_key(key)
        self._opened = wanted

    def stale(self) -> str:
        """ "Seen 03:02:17" if the states of bricks are old, else ""."""
        state = self._state
        old = state is not None and (self._error or state.status_error)
        return seen(state.status_at) if state is not None and old else ""

    def _show_place(self) -> None:
        if self._state is None:
            if self._error is not None:
                self.place.show_failed(self._error)
        elif self._state.volumes:
            self.place.show_rows()
        else:
            free = [disk for disk in self._disks or () if disk.usable and not disk.used_by and not disk.warning]
            self.place.show_empty(None if self._disks is None else len(free))

    def _show_badge(self) -> None:
        if self._state is None:
            self.badge_changed.emit(1 if self._error else 0, "stale")
            return
        states = (state for name, state in self.row_keeper.states().items() if name not in self._quiet)
        bad = [state for state in states if state in ("critical", "warn", "stale", "unknown")]
        self.badge_changed.emit(len(bad), min(bad, key=lambda state: theme.SEVERITY[state], default="ok"))

    def volume(self) -> Volume | None:
        key = self.tree.current_key()
        return self._state.volume(volume_of(key)) if key and self._state is not None else None

    def _show_detail(self) -> None:
        volume, state = self.volume(), self._state
        there = volume is not None and self.tabs.currentIndex() == VOLUMES and self.place.showing() == "rows"
        self.detail.setVisible(there)
        if volume is not None and state is not None:
            self.detail.show_volume(volume, state, self.stale(), self._offers(volume))

    def _offers(self, volume: Volume) -> Mapping[Action, str]:
        assert self._state is not None
        return offers(volume, self._state, self._unreadable())

    # ---- acting

    def _on_tab(self, index: int) -> None:
        self._pages.setCurrentWidget(self._tab_page(index))
        section = self._section()
        hint = _(section.filter_hint) if section is not None else _("Filter volumes and bricks")
        self.filter.setVisible(bool(hint))
        self.filter.setPlaceholderText(hint)
        self.filter.setAccessibleName(hint)
        self._on_filter(self.filter.text())
        self._show_detail()

    def _tab_page(self, index: int) -> QWidget:
        """The widget of a tab; sections are made when first looked at."""
        if index < FIRST_SECTION:
            return self.place
        spec = pool_sections()[index - FIRST_SECTION]
        if spec.id not in self._pooled:
            section = self._pooled[spec.id] = make(spec, self.desk)
            self._pages.addWidget(section)
            self._tie(section)
            self._show_view()
        return self._pooled[spec.id]

    def _on_filter(self, text: str) -> None:
        (self._section() or self.tree).set_filter(text)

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
            self._act(Action.DELETE, volume)

    def _on_asked(self, action: Action) -> None:
        if (volume := self.volume()) is not None:
            self._act(action, volume)

    def _act(self, action: Action, volume: Volume, brick: str = "") -> None:
        if reason := self._offers(volume)[action]:
            self.notice.emit("warn", reason)
        else:
            self.proposals.propose(action, volume, self.window(), brick)

    def _menu(self, entry: Row) -> QMenu | None:
        volume = entry.data
        if not isinstance(volume, Volume):
            return None
        brick = brick_of(entry.key)
        menu = ActionMenu(tuple(Action), lambda action: self._act(action, volume, brick), self.tree)
        menu.set_offers(self._offers(volume))
        menu.addSeparator()
        add_sections(menu, lambda section: self.command.emit(f"gluster.{section}:{volume.name}"))
        copy = self.tree.copy_text
        menu.addAction(theme.icon("copy"), _("Copy row"), lambda: QGuiApplication.clipboard().setText(copy()))
        return menu
