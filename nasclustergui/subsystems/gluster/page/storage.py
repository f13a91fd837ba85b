"""The GlusterFS page: the volume tree, the pool's sections, and the page of one volume."""

from collections.abc import Mapping, Sequence
from functools import partial

from PySide6.QtWidgets import QMenu, QWidget

from nasclustergui.core.clock import wall_time
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import N_, _, ngettext
from nasclustergui.core.objects import volume_path
from nasclustergui.core.profile import Profile
from nasclustergui.core.units import short_time
from nasclustergui.subsystems.gluster.actions import MOUNT_ACTION, VolumeAction, disabled_reasons, share_actions
from nasclustergui.subsystems.gluster.labels import volume_badge
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.objects import brick_object_path
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.progress import VolumeProgress
from nasclustergui.subsystems.gluster.page.proposals import VolumeProposals
from nasclustergui.subsystems.gluster.page.section import GlusterSection, SectionData, section_tabs
from nasclustergui.subsystems.gluster.page.stale_banner import StaleVolumesBanner
from nasclustergui.subsystems.gluster.page.volume_details import VolumeDetailsPane
from nasclustergui.subsystems.gluster.page.volume_facts import brick_fact_columns
from nasclustergui.subsystems.gluster.page.volume_menu import volume_action_groups
from nasclustergui.subsystems.gluster.page.volume_page import VolumePage
from nasclustergui.subsystems.gluster.page.volume_rows import (
    RowContext,
    VolumeRowCache,
    brick_of_key,
    pool_summary,
    volume_of_key,
    volume_tree,
)
from nasclustergui.subsystems.gluster.sections import pool_sections, volume_sections
from nasclustergui.subsystems.gluster.space import health_cache_key
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.detail_page import SUMMARY_TAB
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.menus import MenuEntry, MenuItem, Submenu, build_row_menu
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.row_description import status_cell
from nasclustergui.ui.pages.row_details import RowDescription, RowDetails
from nasclustergui.ui.pages.section import tool_button
from nasclustergui.ui.pages.tabs import Tab, TableTab
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.facts import Fact
from nasclustergui.ui.widgets.parts import Button, ContentStack, button

VOLUMES_TAB = "volumes"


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
        self._problems: dict[str, Problem] = {}  # the most urgent one of each volume, by its name
        self._progress = VolumeProgress(self.context.task_history, self.context.heal_history)
        self.row_cache = VolumeRowCache()
        self.proposals = VolumeProposals(self.context, self)
        self.proposals.plan_proposed.connect(self.plan_proposed)
        self.proposals.refused.connect(lambda error: show_error(self.window(), error))
        self._make_widgets()
        self._connect()

    # ---- Construction

    def _make_widgets(self) -> None:
        self.create_button = button(_("Create volume…"), "primary", "plus", on_click=self.create_new)
        self.create_button.set_enabled(False, _("Reading volumes…"))
        self.first_volume_button = button(_("Create volume…"), "primary", "plus", on_click=self.create_new)
        self.tree = volume_tree()
        self.volume_stack = ContentStack(self.tree, _("Reading volumes…"))
        self.details = VolumeDetailsPane()
        self.details.hide()
        self.open_button = tool_button(_("Open"), "arrow-right", lambda: self.row_details.open(self.tree.current_key()))
        self.options_button = self._volume_button(_("Options"), "sliders-horizontal", "options")
        self.mount_button = self._volume_button(_("Show mount instructions"), "link", MOUNT_ACTION)
        self._row_buttons = (self.open_button, self.options_button, self.mount_button)
        self.action_bar = ActionBar(self._row_buttons, menu=self._menu_groups)
        mount_button = self._volume_button(_("Show mount instructions"), "link", MOUNT_ACTION)
        share_button = self._volume_button(_("Share…"), "share-2", "share")
        self.volume_page = VolumePage(self.context, [mount_button, share_button], self._menu_groups)
        self.banner = StaleVolumesBanner(lambda: self.command_requested.emit("gluster.read"))
        volumes = TableTab(
            self.tree, N_("Filter volumes and bricks"), self.action_bar, details=self.details, body=self.volume_stack
        )
        tabs = [Tab(VOLUMES_TAB, _("Volumes"), volumes), *section_tabs(pool_sections(), self.context)]
        self.set_page_layout(PageLayout(_("GlusterFS views"), tabs, banners=[self.banner]))
        self.tabs = self.page_layout.tabs
        self.volume_page.setParent(self)
        self.volume_page.hide()

    def _volume_button(self, text: str, icon: str, verb: str) -> Button:
        return tool_button(text, icon, partial(self._run_on_volume, verb))

    def _connect(self) -> None:
        self.volume_stack.retry_requested.connect(lambda: self.command_requested.emit("gluster.read"))
        self.tree.current_row_changed.connect(lambda _key: self._show_details())
        self.tree.rows_updated.connect(self._show_badge)
        self.tree.object_path_of = lambda row: volume_path(row.key)
        self.row_details = RowDetails(
            self.tree, _describe_row, menu=self._menu_groups, open_own_page=self._open_own_page
        )
        self.tree.properties_requested.connect(self.row_details.open)
        self.tree.delete_requested.connect(self._on_delete)
        self.tree.set_context_menu_factory(self._context_menu)
        self.details.banner.action_requested.connect(self.command_requested)
        self.tabs.content_created.connect(self._on_pool_section_created)
        self.volume_page.tabs.content_created.connect(self._connect_section)

    def _on_pool_section_created(self, section: GlusterSection) -> None:
        self._connect_section(section)
        section.filter_reset_requested.connect(self.tabs.filter_field.clear)
        if self._state is not None:
            section.set_section_data(self._section_data(volume=None))

    def _connect_section(self, section: GlusterSection) -> None:
        self.forward_requests(section)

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
        is_readable = error is None and self._error is None
        can_wait = is_readable and not self.isVisible() and _only_usage_differs(self._state, state)
        self._error = error
        if state is not None and state is not self._state:
            self.row_cache.remember_sizes(self._state or GlusterState(), state)
            self._state = state
            self.context.task_history.record(state)
            self.context.heal_history.record(state)
            self.proposals.set_state(state)
        if can_wait:
            self.update_when_shown(self._refresh)
        else:
            self._refresh()

    def set_disks(self, disks: tuple[Disk, ...]) -> None:
        if disks is self._disks:
            return
        self._disks = disks
        self.context.disks = disks
        self.proposals.set_disks(disks)
        self._update_volume_stack()

    def set_problems(self, problems: Sequence[Problem]) -> None:
        """Update the volumes' banners, and the badge, which leaves out volumes whose problems are all silenced."""
        active = {
            problem.subject for problem in problems if not problem.silence_reason and problem.severity > Severity.INFO
        }
        silenced = {problem.subject for problem in problems if problem.silence_reason} - active
        if silenced != self._silenced:
            self._silenced = silenced
            self._show_badge()
        most_urgent = _most_urgent_by_volume(problems)
        if most_urgent != self._problems:
            self._problems = most_urgent
            self._show_details()
            self._update_sections()

    def reload_data(self) -> None:
        self.context.invalidated.emit()

    def on_playback_seek(self) -> None:
        """Discard what belongs to the previous playback position."""
        self.context.heal_history.clear()
        self.context.task_history.clear()
        super().on_playback_seek()

    def set_loading(self, text: str = "") -> None:
        """Show that the first reading is running, with a text such as "Reading volumes from 4 nodes…"."""
        if self._state is None:
            self.volume_stack.set_loading_text(text)
            self.volume_stack.show_loading()

    def create_new(self) -> None:
        if self.create_button.isEnabled():
            self.proposals.open_create_volume_dialog(self.window())

    def run_action(self, action: str) -> bool:
        """Run an action such as "gluster.create" or "gluster.heal:data", or open a tab.

        "gluster.open:data" opens the page of a volume, "gluster.options:data" one of its tabs, and
        "gluster.options:data/auth.allow" also selects an item there.
        """
        head, _colon, subject = action.partition(":")
        subsystem, _dot, verb = head.partition(".")
        if subsystem != self.page_id:
            return False
        if verb == "create":
            self.create_new()
        elif verb in self.tabs.ids:
            self._open_tab(verb, subject)
        elif self._state is None:
            return False
        elif verb == "restart-glusterd":
            self.proposals.propose_glusterd_restart(subject)
        elif verb == "boot-guard":
            self.proposals.propose_boot_guard(subject.split(","))
        elif verb == "install-guard":
            self.proposals.propose_guard_installation()
        elif verb == "add-peer":
            self._open_tab("peers")
            self.pool_section("peers").create_new()
        elif verb == MOUNT_ACTION and subject:
            self.proposals.show_mount_instructions(subject, self.window())
        else:
            name, _slash, item = subject.partition("/")
            volume = self._state.volume(name)
            return volume is not None and self._run_for_volume(verb, volume, item)
        return True

    def _run_for_volume(self, verb: str, volume: Volume, item: str) -> bool:
        if verb == "open":
            self.open_volume(volume.name)
        elif verb in (spec.id for spec in volume_sections()):
            self.open_volume(volume.name, verb)
            if item:
                self.volume_page.current_section().select(item)
        elif verb == "restore-files":
            self.command_requested.emit(f"restore.files:{volume.name}")
        elif verb == "export":
            self.command_requested.emit(f"share.export-on:{volume.name}")
        elif verb == "share":
            self.command_requested.emit(f"share.create-on:{volume.name}")
        elif verb == "dismiss-suspicion":
            self.proposals.propose_dismissal(volume)
        elif verb == "show":
            self._select_volume(volume.name)
        elif verb in set(VolumeAction):
            is_shown = self.volume() is volume and self.tabs.current_id == VOLUMES_TAB
            if not is_shown:
                self._select_volume(volume.name)
            self._run_volume_action(VolumeAction(verb), volume)
        else:
            return False
        return True

    def open_volume(self, name: str, tab_id: str = SUMMARY_TAB) -> None:
        """Open the page of a volume. Going back leads to its row."""
        volume = self._state.volume(name) if self._state is not None else None
        if volume is None:
            return
        if name != self.volume_page.volume_name:
            self.show_table()  # so that the previous tab is not loaded for the new volume
        self.tabs.show_tab(VOLUMES_TAB)
        if volume_of_key(self.tree.current_key()) != name:
            self.tree.select_key(name)
        self.volume_page.open(self._section_data(volume), tab_id)
        self.page_layout.open_detail(self.volume_page)

    def _open_own_page(self, row: Row) -> bool:
        """Open the page of a volume's row. Sets and bricks get the page that any row has."""
        is_volume = row.key == volume_of_key(row.key)
        if is_volume:
            self.open_volume(row.key)
        return is_volume

    def show_table(self) -> None:
        self.page_layout.close_detail()

    def pool_section(self, section_id: str) -> GlusterSection:
        """Return a section about the whole pool, creating it if necessary."""
        section = self.tabs.content(section_id)
        assert isinstance(section, GlusterSection)
        return section

    def _select_volume(self, name: str) -> None:
        self._open_tab(VOLUMES_TAB)
        self.tabs.filter_field.clear()
        self.tree.select_key(name)

    def _open_tab(self, tab_id: str, selection: str = "") -> None:
        self.show_table()
        self.tabs.show_tab(tab_id)
        if selection and tab_id != VOLUMES_TAB:
            self.tabs.filter_field.clear()
            self.pool_section(tab_id).select(selection)

    # ---- Display

    def _refresh(self) -> None:
        state = self._state
        if state is not None:
            context = RowContext(
                self.stale(), self._progress.progress_value, self.row_cache.last_known_space, state.peers
            )
            self._show_rows(self.row_cache.rows(state, context))
            self.set_subtitle(pool_summary(state))
        ready = state is not None and self._error is None
        self.create_button.set_enabled(ready, _("Cannot read the volumes") if self._error else _("Reading volumes…"))
        self._update_volume_stack()
        self.banner.update_state(state, self._error)
        self._show_badge()
        if self.tree.tree_model.visible_row_count() and not self.tree.current_key():
            self.tree.setCurrentIndex(self.tree.tree_model.index(0, 0))
        self._show_details()
        self._update_sections()

    def _update_sections(self) -> None:
        """Pass the latest reading to the volume's page and the pool sections."""
        if self._state is None:
            return
        name = self.volume_page.volume_name
        if (volume := self._state.volume(name)) is not None:
            self.volume_page.set_section_data(self._section_data(volume))
        elif self.page_layout.detail is not None:
            self.volume_page.show_volume_gone()
        for section in self.tabs.created_widgets.values():
            if isinstance(section, GlusterSection):
                section.set_section_data(self._section_data(volume=None))

    def _section_data(self, volume: Volume | None) -> SectionData:
        assert self._state is not None
        problem = self._problems.get(volume.name) if volume is not None else None
        return SectionData(self._state, volume, self.stale(), self._unreadable_reason(), problem)

    def _unreadable_reason(self) -> str:
        return _("The status of the volumes cannot be read at the moment.") if self._error else ""

    def _show_rows(self, rows: list[Row]) -> None:
        """Update the tree. A row is expanded once when it starts to need attention, and can then be collapsed."""
        self.tree.update_rows(rows)
        wanted = {row.key for volume in rows for row in (volume, *volume.children) if row.initially_expanded}
        for key in sorted(wanted - self._auto_expanded):
            self.tree.expand_key(key)
        self._auto_expanded = wanted

    def stale(self) -> str:
        """Return a label such as "Last seen 03:02:17" if the brick status is stale, or else ""."""
        state = self._state
        if state is None or not (self._error or state.status_error):
            return ""
        return (
            _("Last seen {time}").format(time=short_time(state.status_read_at))
            if state.status_read_at
            else _("Not read")
        )

    def _update_volume_stack(self) -> None:
        if self._state is None:
            if self._error is not None:
                hint = self._error.message_with_hint
                error = NasError(_("Cannot read the volumes"), hint=hint, details=self._error.details)
                self.volume_stack.show_failed(error)
        elif self._state.volumes:
            self.volume_stack.show_content()
        else:
            text = _("A volume combines disks on several nodes into one shared file system.")
            if self._disks is not None:
                free = sum(disk.usable and not disk.used_by_volumes and not disk.warning for disk in self._disks)
                text += "\n" + ngettext("{n} disk is free.", "{n} disks are free.", free).format(n=free)
            self.volume_stack.show_empty("database", _("No volumes yet"), text, [self.first_volume_button])

    def _show_badge(self) -> None:
        if self._state is None:
            self.badge_changed.emit(1 if self._error else 0, "stale")
            return
        names = (volume.name for volume in self._state.volumes if volume.name not in self._silenced)
        rows = filter(None, map(self.tree.tree_model.row_by_key, names))
        states = (status_cell(row, is_stale=False).state for row in rows)
        unhealthy = [state for state in states if state in ("critical", "warn", "stale", "unknown")]
        self.badge_changed.emit(
            len(unhealthy), min(unhealthy, key=lambda state: theme.STATE_SORT_RANK[state], default="ok")
        )

    def volume(self) -> Volume | None:
        """Return the volume whose page is open, or else that of the selected row."""
        is_open = self.page_layout.detail is not None
        name = self.volume_page.volume_name if is_open else volume_of_key(self.tree.current_key())
        return self._state.volume(name) if self._state is not None else None

    def _show_details(self) -> None:
        key = self.tree.current_key()
        volume = self._state.volume(volume_of_key(key)) if self._state is not None else None
        self.details.setVisible(volume is not None)
        self.action_bar.setVisible(self.volume_stack.current_view_name() == "content")
        assert self.action_bar.actions_button is not None
        for row_button in (*self._row_buttons, self.action_bar.actions_button):
            row_button.set_enabled(volume is not None, _("Select a volume."))
        if volume is not None:
            brick = next((brick for brick in volume.bricks if brick.name == brick_of_key(key)), None)
            self.details.show_volume(self._section_data(volume), brick)

    def _disabled_reasons(self, volume: Volume) -> Mapping[VolumeAction, str]:
        assert self._state is not None
        return disabled_reasons(volume, self._state, self._unreadable_reason())

    # ---- Actions

    def _run_on_volume(self, verb: str) -> None:
        if (volume := self.volume()) is not None:
            self.run_action(f"gluster.{verb}:{volume.name}")

    def _on_delete(self, key: str) -> None:
        if (volume := self.volume()) is not None and key == volume.name:
            self._run_volume_action(VolumeAction.DELETE, volume)

    def _run_volume_action(self, action: VolumeAction, volume: Volume, brick: str = "") -> None:
        if reason := self._disabled_reasons(volume)[action]:
            self.toast_requested.emit(DisplayState.WARNING, reason)
        else:
            self.proposals.propose(action, volume, self.window(), brick)

    def _menu_groups(self) -> list[list[MenuItem]]:
        """Return the actions on the current volume. Those on a brick start with the selected one."""
        volume = self.volume()
        if volume is None:
            return []
        brick = brick_of_key(self.tree.current_key()) if self.page_layout.detail is None else ""
        run = partial(self._run_volume_action, volume=volume, brick=brick)
        browser = MenuEntry("history", _("Restore files…"), partial(self._run_on_volume, "restore-files"))
        sharing = [MenuEntry(each.icon, each.text, partial(self._run_on_volume, each.id)) for each in share_actions()]
        return [
            [Submenu("share-2", _("Shares"), sharing), browser],
            *volume_action_groups(self._disabled_reasons(volume), run),
        ]

    def _context_menu(self, _row: Row) -> QMenu | None:
        groups = self._menu_groups()
        return build_row_menu(self.tree, [[*self._row_buttons, *groups[0]], *groups[1:]]) if groups else None


def _describe_row(row: Row) -> RowDescription:
    """Describe the row of a set or a brick."""
    volume = row.data
    assert isinstance(volume, Volume)
    facts = [Fact(_("Volume"), volume.name)]
    brick = next((brick for brick in volume.bricks if brick.name == brick_of_key(row.key)), None)
    if brick is None:
        return RowDescription(facts=facts, children_title=_("Bricks"))
    if brick.disk_fault is not None:
        facts.append(Fact(_("Problem"), brick.disk_fault.text, DisplayState.CRITICAL))
    facts += [fact for column in brick_fact_columns(brick) for fact in column]
    return RowDescription(_("Brick"), brick_object_path(brick.name), facts, name=f"{brick.node_or_host}:{brick.path}")


def _only_usage_differs(before: GlusterState | None, state: GlusterState | None) -> bool:
    """Return whether the states differ at most in free space and traffic, and not enough to change a badge."""
    if before is None or state is None or health_cache_key(before) != health_cache_key(state):
        return False
    changed = ((old, new) for old, new in zip(before.volumes, state.volumes, strict=True) if old is not new)
    return all(volume_badge(old, state.peers).state == volume_badge(new, state.peers).state for old, new in changed)


def _most_urgent_by_volume(problems: Sequence[Problem]) -> dict[str, Problem]:
    """Return the problem of each volume that the Overview ranks first."""
    most_urgent: dict[str, Problem] = {}
    for problem in sorted(problems, key=lambda problem: (-problem.severity, -problem.urgency)):
        if problem.key.startswith(f"gluster/{problem.subject}/"):
            most_urgent.setdefault(problem.subject, problem)
    return most_urgent
