"""The tabs of a node's page. A tab is read when it becomes visible, every minute, and on request."""

from collections.abc import Callable, Sequence
from functools import partial
from typing import TYPE_CHECKING

from PySide6.QtCore import QTimer
from PySide6.QtGui import QHideEvent, QShowEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.nodes.machine.disks import DisksView
from nasclustergui.cluster.nodes.machine.hardware import HardwareView
from nasclustergui.cluster.nodes.machine.monitor import MachineMonitor
from nasclustergui.cluster.nodes.machine.network import NetworkView
from nasclustergui.cluster.nodes.machine.software import SoftwareView
from nasclustergui.cluster.nodes.machine.widgets import freshness_caption
from nasclustergui.core.errors import NodeError
from nasclustergui.core.i18n import N_, _
from nasclustergui.machines.details.model import MachineDetails
from nasclustergui.machines.details.smart import SmartData
from nasclustergui.machines.model import NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.pages.menus import MenuGroups
from nasclustergui.ui.pages.row_details import RowDescription, RowDetails
from nasclustergui.ui.pages.tabs import TabContent
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.widgets.labels import ElidedLabel
from nasclustergui.ui.widgets.parts import ContentStack, button, col, stretched

if TYPE_CHECKING:
    from nasclustergui.cluster.disks.view import DiskActionBar

REFRESH_INTERVAL_MS = 60_000
MachineView = HardwareView | DisksView | NetworkView | SoftwareView
# The title and view of each tab, by tab ID
MACHINE_TABS: dict[str, tuple[str, type[MachineView]]] = {
    "hardware": (N_("Hardware"), HardwareView),
    "disks": (N_("Disks"), DisksView),
    "network": (N_("Network"), NetworkView),
    "software": (N_("Software"), SoftwareView),
}


class MachineTab(TabContent):
    """One view of a node's details, with the time of its reading and a button to read it again."""

    def __init__(
        self, tab_id: str, monitor: MachineMonitor | None, row_menu: Callable[[], MenuGroups] | None = None
    ) -> None:
        super().__init__()
        self.row_details: RowDetails | None = None
        self._tab_id = tab_id
        self._monitor = monitor
        self._state: ClusterState | None = None
        self._node: NodeState | None = None
        title, view_class = MACHINE_TABS[tab_id]
        self.title = _(title)
        self.view = view_class()
        if not isinstance(self.view, HardwareView):
            self.tree = self.view.tree
            self.filter_placeholder = N_("Filter")
            self.row_details = RowDetails(self.tree, self._describe_row, menu=row_menu)
        self.read_at = ElidedLabel("", "caption", "text_muted")
        refresh = partial(self._refresh, force=True)
        self.refresh_button = button(_("Refresh"), "quiet", "rotate-cw", small=True, on_click=refresh)
        self.filter_controls = [self.read_at, self.refresh_button]
        self.stack = ContentStack(self.view, _("Reading machine details…"))
        self.stack.retry_requested.connect(refresh)
        self._timer = QTimer(self, interval=REFRESH_INTERVAL_MS)
        self._timer.timeout.connect(self._read_details)
        self._layout = col(stretched(self.stack), gap=0)
        self.setLayout(self._layout)

    def show_node(self, state: ClusterState, node: NodeState) -> None:
        """Store the node, and display it if the tab is visible."""
        before = self._node
        self._state = state
        self._node = node
        node_changed = before is None or before.name != node.name
        came_online = before is not None and not before.online and node.online
        if node_changed:
            self.stack.reset_to_loading()
        if node_changed or came_online:
            self._refresh()
        else:
            self._show()

    def _is_in_sight(self) -> bool:
        """Return whether the tab, or the detail page of one of its rows, is visible."""
        return self.isVisible() or any(page.isVisible() for page in self._row_pages())

    def _row_pages(self) -> Sequence[QWidget]:
        return self.row_details.pages if self.row_details is not None else ()

    def _describe_row(self, row: Row) -> RowDescription:
        if isinstance(self.view, DisksView) and self._node is not None:
            return self.view.describe_row(self._node.name, row)
        return RowDescription()

    def _refresh(self, force: bool = False) -> None:
        """Read everything, including what the timer does not poll."""
        self._read_details(force)

    def _read_details(self, force: bool = False) -> None:
        if self._monitor is not None and self._node is not None and self._is_in_sight():
            self._monitor.read_tab(self._node.name, self._tab_id, force)
            self._timer.start()
        self._show()

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self._refresh()

    def hideEvent(self, event: QHideEvent) -> None:
        super().hideEvent(event)
        if not self._row_pages():
            self._timer.stop()

    def _show(self) -> None:
        state = self._state
        node = self._node
        if state is None or node is None or not self._is_in_sight():
            return
        reading = state.machine_details.get(node.name)
        busy = self._monitor is not None and self._monitor.is_reading(node.name)
        self.refresh_button.set_enabled(
            node.online and not busy, _("A refresh is in progress.") if busy else _("The node is not responding.")
        )
        at = self._read_time(reading)
        text, role = freshness_caption(at, node.online, self._read_error(reading) if reading else "")
        self.read_at.set_text(text or (_("Reading…") if busy else ""))
        self.read_at.set_color_role(role)
        if reading is None or reading.facts is None:
            self._show_placeholder(node, reading)
            return
        self.stack.show_content()
        self.view.show_reading(state, node, reading, reading.facts)

    def _read_error(self, reading: MachineDetails) -> str:
        """Return why some of the tab's data could not be read, or ""."""
        errors_by_tab = {"disks": reading.smart_error, "software": reading.updates_error}
        return reading.error or errors_by_tab.get(self._tab_id, "")

    def _read_time(self, reading: MachineDetails | None) -> float | None:
        """Return when the tab's data was read, using the oldest of its sources."""
        if reading is None:
            return None
        extra = {"disks": reading.smart_at, "software": reading.clock_at}.get(self._tab_id)
        return min((at for at in (reading.facts_at, extra) if at is not None), default=None)

    def _show_placeholder(self, node: NodeState, reading: MachineDetails | None) -> None:
        if not node.online:
            message = _("The node stopped responding before its details could be read.")
            self.stack.show_empty("unplug", _("{node} is not responding").format(node=node.name), message)
        elif reading is not None and reading.error:
            message = reading.error.removeprefix(f"{node.name}: ")
            self.stack.show_failed(NodeError(node.name, message, hint=reading.hint))
        else:
            self.stack.show_loading(_("Waiting for {node}").format(node=node.name))


class DisksTab(MachineTab):
    """The Disks tab of a live cluster, which also shows what each disk holds and offers to prepare or wipe it."""

    view: DisksView

    def __init__(self, monitor: MachineMonitor | None, disk_actions: DiskActionBar) -> None:
        super().__init__("disks", monitor, row_menu=lambda: [[disk_actions.prepare_button, disk_actions.wipe_button]])
        self._disk_actions = disk_actions
        self.action_bar = disk_actions
        self._layout.insertWidget(0, disk_actions)
        self.tree.current_row_changed.connect(self._on_row_selected)
        disk_actions.surveyed.connect(self._on_surveyed)
        disk_actions.reader.invalidated.connect(self._refresh)

    def _refresh(self, force: bool = False) -> None:
        if self._node is not None and self._is_in_sight():
            self._disk_actions.read(self._node.name)
        super()._refresh(force)

    def _on_row_selected(self, key: str) -> None:
        row = self.tree.current_row()
        disk = row.data if row is not None else None
        missing_serial = disk.serial if isinstance(disk, SmartData) and disk.is_missing else ""
        self._disk_actions.select(key.removeprefix("disk/"), missing_serial)

    def _on_surveyed(self) -> None:
        self.view.survey = self._disk_actions.survey
        self._show()
