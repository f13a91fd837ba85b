"""The card of the selected volume: its status, its actions and a diagram of its sets."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from PySide6.QtCore import Qt, Signal
from PySide6.QtGui import QResizeEvent
from PySide6.QtWidgets import QBoxLayout, QMenu, QScrollArea, QSizePolicy, QWidget

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import count, short_time, size_parts
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.page.actions import DISK_ACTIONS, REMOVAL_ACTIONS, VolumeAction, has_failed_disk
from nasclustergui.subsystems.gluster.page.labels import volume_type_label
from nasclustergui.subsystems.gluster.page.section_registry import pool_sections, volume_sections
from nasclustergui.subsystems.gluster.page.sets_diagram import SetsDiagram
from nasclustergui.subsystems.gluster.page.volume_rows import displayed_volume_badge
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Badge, Button, ElidedLabel, OverflowButtonRow, Panel, button, col, label, row

MOUNT_ACTION = "mount"  # as in the action ID "gluster.mount:data"
MIN_DIAGRAM_HEIGHT = 112  # the height of one row of sets
MAX_DIAGRAM_FRACTION = 0.36  # of the page height; below the table, a taller diagram scrolls


def action_labels() -> Mapping[VolumeAction, tuple[str, str]]:
    """Return the text and icon of every action, as used on buttons, in menus and in the command palette."""
    return {
        VolumeAction.START: (_("Start…"), "play"),
        VolumeAction.STOP: (_("Stop…"), "circle-stop"),
        VolumeAction.DELETE: (_("Delete…"), "trash-2"),
        VolumeAction.REBALANCE: (_("Rebalance…"), "arrow-left-right"),
        VolumeAction.FIX_LAYOUT: (_("Fix layout only…"), "git-compare"),
        VolumeAction.REBALANCE_STOP: (_("Stop rebalance…"), "circle-stop"),
        VolumeAction.HEAL: (_("Index heal…"), "heart-pulse"),
        VolumeAction.HEAL_FULL: (_("Full heal…"), "search"),
        VolumeAction.ADD_BRICKS: (_("Add bricks…"), "plus"),
        VolumeAction.RESTART_BRICKS: (_("Start offline bricks…"), "rotate-cw"),
        VolumeAction.FAILED_DISK: (_("Replace failed disk…"), "disc"),
        VolumeAction.REPLACE_BRICK: (_("Replace brick…"), "hard-drive"),
        VolumeAction.RESET_BRICK: (_("Reset brick…"), "undo-2"),
        VolumeAction.INCREASE_REPLICAS: (_("Increase replica count…"), "copy"),
        VolumeAction.REMOVE_BRICKS: (_("Remove bricks…"), "minus"),
        VolumeAction.REMOVAL_FINISH: (_("Monitor and commit removal…"), "circle-check"),
        VolumeAction.REMOVAL_RETRY: (_("Retry removal…"), "rotate-cw"),
        VolumeAction.REMOVAL_STOP: (_("Stop removal…"), "circle-stop"),
    }


def add_section_items(menu: QMenu, open_section: Callable[[str], object]) -> None:
    """Add a menu item for the mount instructions and for each section of a volume."""
    menu.addAction(theme.icon("link"), _("Show mount instructions"), lambda: open_section(MOUNT_ACTION))
    menu.addSeparator()
    for spec in (spec for spec in (*volume_sections(), *pool_sections()) if spec.for_volumes):
        menu.addAction(theme.icon(spec.icon), spec.title, lambda chosen=spec.id: open_section(chosen))


class VolumeActionMenu(QMenu):
    """A menu of volume actions. Unavailable ones are disabled, with the reason as their tooltip.

    The actions for a brick removal are only shown while there is one.
    """

    def __init__(self, actions: tuple[VolumeAction, ...], run: Callable[[VolumeAction], None], parent: QWidget) -> None:
        super().__init__(parent)
        self.setToolTipsVisible(True)
        labels = action_labels()
        self._items = {}
        for action in actions:
            text, icon = labels[action]
            item = self.addAction(theme.icon(icon), text)
            item.triggered.connect(lambda _checked=False, chosen=action: run(chosen))
            self._items[action] = item

    def set_availability(self, disabled_reasons: Mapping[VolumeAction, str]) -> str:
        """Enable the available actions. Return "" if there is one, or else the first reason why not."""
        for action, item in self._items.items():
            item.setEnabled(not disabled_reasons[action])
            item.setVisible(action not in REMOVAL_ACTIONS or not disabled_reasons[action])
            item.setToolTip(disabled_reasons[action])
            item.setStatusTip(disabled_reasons[action])
        reasons = [disabled_reasons[action] for action in self._items]
        return "" if "" in reasons else reasons[0]


class VolumeDetailCard(Panel):
    """Shows one volume.

    Signals:
        action_requested: The `VolumeAction` that the user selected.
        section_requested: The ID of the section to open.
    """

    action_requested = Signal(object)
    section_requested = Signal(str)

    def __init__(self, parent: QWidget | None = None) -> None:
        self._name = ElidedLabel("", "heading")
        self._badge = Badge(DisplayState.OK, label="")
        self._facts = ElidedLabel("", "caption", "text3")
        self._note = label("", "caption", "text2", wrap=True)
        self._make_buttons()
        self._head = row((row(self._name, self._badge, (self._facts, 1), gap=8), 1), self.buttons, gap=8)
        self.diagram = SetsDiagram()
        self._scroll = QScrollArea()
        self._scroll.setWidget(self.diagram)
        self._scroll.setWidgetResizable(True)
        self._scroll.setFrameShape(QScrollArea.Shape.NoFrame)
        self._scroll.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        self._scroll.setFocusPolicy(Qt.FocusPolicy.NoFocus)
        super().__init__(col(self._head, self._note, (self._scroll, 1), gap=10, margins=(16, 12, 16, 10)))
        self.setParent(parent)
        self._beside = False
        self._max_diagram_height = theme.px(MIN_DIAGRAM_HEIGHT)
        self.volume: Volume | None = None

    def _make_buttons(self) -> None:
        def small(action: VolumeAction, kind: str = "normal") -> Button:
            text, icon = action_labels()[action]
            return button(text, kind, icon, small=True, on_click=lambda: self.action_requested.emit(action))

        self.start = small(VolumeAction.START)
        self.stop = small(VolumeAction.STOP, "caution")
        self.delete = small(VolumeAction.DELETE, "danger-quiet")
        self.heal, self.heal_menu = self._create_menu_button(
            _("Heal"), "heart-pulse", (VolumeAction.HEAL, VolumeAction.HEAL_FULL)
        )
        rebalance = (VolumeAction.REBALANCE, VolumeAction.FIX_LAYOUT, VolumeAction.REBALANCE_STOP)
        self.rebalance, self.rebalance_menu = self._create_menu_button(_("Rebalance"), "arrow-left-right", rebalance)
        self.failed_disk = small(VolumeAction.FAILED_DISK, "primary")
        resize_actions = (VolumeAction.ADD_BRICKS, VolumeAction.INCREASE_REPLICAS, VolumeAction.REMOVE_BRICKS)
        brick_actions = (*REMOVAL_ACTIONS, *resize_actions, VolumeAction.RESTART_BRICKS, *DISK_ACTIONS)
        self.bricks, self.bricks_menu = self._create_menu_button(_("Bricks"), "hard-drive", brick_actions)
        self.manage = button(_("Manage"), icon="sliders-horizontal", small=True, menu=True)
        self.manage_menu = QMenu(self.manage)
        add_section_items(self.manage_menu, lambda section: self.section_requested.emit(section))
        self.manage.setMenu(self.manage_menu)
        shown = [self.heal, self.rebalance, self.bricks, self.manage, self.start, self.stop, self.delete]
        self.buttons = OverflowButtonRow([self.failed_disk, *shown])
        self.buttons.set_present(self.failed_disk, present=False)

    def _create_menu_button(
        self, text: str, icon: str, actions: tuple[VolumeAction, ...]
    ) -> tuple[Button, VolumeActionMenu]:
        menu_button = button(text, icon=icon, small=True, menu=True)
        menu = VolumeActionMenu(actions, lambda action: self.action_requested.emit(action), menu_button)
        menu_button.setMenu(menu)
        return menu_button, menu

    def show_volume(
        self, volume: Volume, state: GlusterState, stale: str, disabled_reasons: Mapping[VolumeAction, str]
    ) -> None:
        self.volume = volume
        reason = state.heal_errors.get(volume.name, "")
        badge = displayed_volume_badge(volume, stale, state.peers)
        self._name.set_text(volume.name)
        self._badge.set_state(badge.state, badge.label, badge.state not in ("ok", "stopped"))
        self._facts.set_text(" · ".join(_summary_parts(volume, stale)))
        self._note.set_text(_("The heal backlog is unknown: {reason}").format(reason=reason) if reason else "")
        self._note.setVisible(bool(reason))
        self.diagram.show_volume(volume, stale, state.peers)
        plain = {VolumeAction.START: self.start, VolumeAction.STOP: self.stop, VolumeAction.DELETE: self.delete}
        for action, action_button in (*plain.items(), (VolumeAction.FAILED_DISK, self.failed_disk)):
            action_button.set_enabled(not disabled_reasons[action], disabled_reasons[action])
        menus = {self.heal: self.heal_menu, self.rebalance: self.rebalance_menu, self.bricks: self.bricks_menu}
        for menu_button, menu in menus.items():
            reason = menu.set_availability(disabled_reasons)
            menu_button.set_enabled(not reason, reason)
        started = volume.status is VolumeStatus.STARTED
        self.buttons.set_present(self.start, not started)
        self.buttons.set_present(self.stop, started)
        self.buttons.set_present(self.failed_disk, has_failed_disk(volume, state) and not stale)
        self._fit_diagram()

    def set_page_height(self, page_height: int) -> None:
        """Limit the diagram to a fraction of the page height, leaving room for the table above."""
        self._max_diagram_height = round(page_height * MAX_DIAGRAM_FRACTION)
        self._fit_diagram()

    def set_side_by_side(self, beside: bool) -> None:
        """Switch to the narrow layout beside the table, with the buttons below the name and a full-height diagram."""
        self._beside = beside
        direction = QBoxLayout.Direction
        self._head.setDirection(direction.TopToBottom if beside else direction.LeftToRight)
        self._fit_diagram()

    def resizeEvent(self, event: QResizeEvent) -> None:
        super().resizeEvent(event)
        self._fit_diagram()

    def restyle(self) -> None:
        self._fit_diagram()

    def _fit_diagram(self) -> None:
        wanted = self.diagram.minimumHeight()
        if self._beside:
            self._scroll.setMinimumHeight(0)
            self._scroll.setMaximumHeight(16_777_215)
        else:
            self._scroll.setFixedHeight(min(wanted, max(theme.px(MIN_DIAGRAM_HEIGHT), self._max_diagram_height)))
        policy = QSizePolicy.Policy.Expanding if self._beside else QSizePolicy.Policy.Fixed
        self.setSizePolicy(QSizePolicy.Policy.Preferred, policy)


def _summary_parts(volume: Volume, stale: str) -> list[str]:
    parts = [volume_type_label(volume)]
    if volume.usable is not None and volume.available is not None:
        used, total = size_parts(volume.usable - volume.available, volume.usable)
        text = _("{used} of {total} used") if not stale else _("{used} of {total} used (stale)")
        parts.append(text.format(used=used, total=total))
    pending = volume.heal_pending
    if pending:
        text = ngettext("{n} file pending heal", "{n} files pending heal", pending)
        parts.append(text.format(n=count(pending)))
    return parts


def last_seen_label(at: float) -> str:
    """Return the badge text for stale data, such as "Last seen 03:02:17"."""
    return _("Last seen {time}").format(time=short_time(at)) if at else _("Not read")
