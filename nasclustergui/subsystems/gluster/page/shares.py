"""The Shares tab of a volume: the SMB shares and NFS exports on it, and the ways to a new one."""

from functools import partial

from PySide6.QtGui import QHideEvent, QShowEvent
from shiboken6 import isValid

from nasclustergui.core.bugs import as_nas_error
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.objects import ClusterObject, volume_path
from nasclustergui.core.text import printable
from nasclustergui.subsystems.gluster.actions import share_actions
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.section import GlusterSection
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.pages.object_links import ObjectLinks, links_for
from nasclustergui.ui.pages.section import tool_button
from nasclustergui.ui.tables.cell import EMPTY_CELL
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.widgets.parts import Cell, CellKind, ContentStack, Row, Tree, as_widget, button, col, stretched

_SHARE_SUBSYSTEM = "share"


class VolumeSharesSection(GlusterSection):
    """Lists what the window's object graph knows, since subsystems do not read each other's state."""

    filter_placeholder = N_("Filter")

    def __init__(self, context: StorageContext) -> None:
        super().__init__(context)
        self._links: ObjectLinks | None = None
        headers = [(_("Name"), 240), (_("Status"), 170), (_("Type"), 150), (_("Directory"), STRETCH)]
        self.tree = Tree(headers, flat=True, accessible_name=_("Shares of the volume"))
        self.tree.opens_details = True
        self.tree.row_activated.connect(self._open_share)
        actions = share_actions()
        self.action_bar: ActionBar = ActionBar(
            [tool_button(action.text, action.icon, partial(self._start, action.id)) for action in actions]
        )
        self.first_share_buttons = [
            button(action.text, action.button_kind, action.icon, on_click=partial(self._start, action.id))
            for action in actions
        ]
        self.stack = ContentStack(as_widget(col(self.action_bar, stretched(self.tree), gap=0)), _("Loading shares…"))
        self.stack.retry_requested.connect(partial(self.command_requested.emit, "share.read"))
        self.setLayout(col(self.stack, gap=0))
        self.setFocusProxy(self.tree)

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        if self._links is None and (links := links_for(self)) is not None:
            self._links = links
            links.changed.connect(self._show)
        if self._links is not None:
            self._links.add_viewer(self)
        self._show()

    def hideEvent(self, event: QHideEvent) -> None:
        super().hideEvent(event)
        if self._links is not None and isValid(self._links):
            self._links.remove_viewer(self)

    def _show(self) -> None:
        if self._links is None or self.volume is None:
            return
        if self._links.error is not None:
            self.stack.show_failed(as_nas_error(self._links.error))
        graph = self._links.graph
        if graph is None:
            return
        users = graph.dependents(volume_path(self.volume.name))
        shares = [item for item in users if item.path.startswith(f"{_SHARE_SUBSYSTEM}/")]
        self.tree.update_rows([_share_row(share) for share in shares])
        if shares:
            self.stack.show_content()
        elif _SHARE_SUBSYSTEM in graph.unread_subsystems:
            text = _("The shares have not been read, so the volume may have some.")
            self.stack.show_empty("circle-question-mark", _("The shares are unknown"), text, self.first_share_buttons)
        else:
            title = _("Volume {volume} is not shared").format(volume=self.volume.name)
            text = _("SMB suits Windows and macOS clients, NFS suits Linux. Whatever is missing is set up first.")
            self.stack.show_empty("share-2", title, text, self.first_share_buttons)

    def _start(self, action_id: str) -> None:
        if self.volume is not None:
            self.command_requested.emit(f"gluster.{action_id}:{self.volume.name}")

    def _open_share(self, _key: str) -> None:
        if (share := self.selected_item(ClusterObject)) is not None:
            self.command_requested.emit(share.open_action_id)


def _share_row(share: ClusterObject) -> Row:
    status = EMPTY_CELL
    if share.status:
        status = Cell(share.status[1], CellKind.STATE, state=share.display_state, stale=share.is_stale)
    cells = (
        Cell(printable(share.name), CellKind.NAME, share.icon),
        status,
        Cell(share.category),
        Cell(printable(share.detail)),
    )
    return Row(share.path, cells, data=share)
