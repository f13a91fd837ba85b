"""The cluster's totals in the header of the Overview."""

from collections.abc import Iterator, Sequence

from PySide6.QtCore import QSize, Qt, Signal
from PySide6.QtGui import QMouseEvent, QResizeEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.cluster.node_status import is_node_down
from nasclustergui.cluster.overview.office import is_failover_office, last_backup_tile
from nasclustergui.cluster.overview.total_storage import storage_tile
from nasclustergui.core.i18n import _
from nasclustergui.core.object_status import NO_FAULTS, ObjectStatuses
from nasclustergui.core.units import format_count, short_time
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import OverviewTile
from nasclustergui.subsystems.backup.subsystem import BACKUP
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Icon, Label, col, row

_GAP = 18


def nodes_tile(state: ClusterState) -> OverviewTile:
    nodes = state.nodes.nodes
    tile = OverviewTile("server", _("Nodes"), str(sum(node.online for node in nodes)))
    tile = tile._replace(unit=_("of {total} online").format(total=len(nodes)))
    offline = [node for node in nodes if not node.online]
    if not offline:
        return tile._replace(tooltip_detail=_("all online"), display_state="ok") if nodes else tile
    names = ", ".join(node.name for node in offline)
    if len(offline) > 1:
        footer = _("unreachable: {nodes}").format(nodes=names)
    elif offline[0].last_seen_at:
        footer = _("{node} last seen {time}").format(node=names, time=short_time(offline[0].last_seen_at))
    else:
        footer = _("{node} not reached yet").format(node=names)
    is_down = any(is_node_down(state, node) for node in offline)
    return tile._replace(tooltip_detail=footer, display_state="critical" if is_down else "stale")


def _with_status(tile: OverviewTile, path: str, statuses: ObjectStatuses) -> OverviewTile:
    if path not in statuses.faults:
        return tile
    if tile.healthy_paths:
        tile = tile._replace(value=format_count(sum(item not in statuses.faults for item in tile.healthy_paths)))
    status = statuses.status_of(path, tile.display_state)
    return tile._replace(display_state=status.state, tooltip_detail=status.reason or tile.tooltip_detail)


def _tiles_with_versions(state: ClusterState, statuses: ObjectStatuses) -> Iterator[tuple[OverviewTile, str]]:
    yield _with_status(nodes_tile(state), "node", statuses), ""
    if (storage := storage_tile(state)) is not None:
        yield storage, ""
    is_office = is_failover_office(state)
    for subsystem in configured_subsystems(state.profile):
        if subsystem.has_state:
            subsystem_state = state.state_of(subsystem)
            version = "" if subsystem_state is None else subsystem.version(subsystem_state)
            tiles = subsystem.overview_tiles(subsystem_state, state.read_errors.get(subsystem.id))
            if is_office and subsystem is BACKUP:
                tiles += (last_backup_tile(state),)
            for own_tile in tiles:
                tile = _with_status(own_tile, own_tile.object_path or subsystem.id, statuses)
                if _needs_attention(tile) or not (is_office and subsystem is ETCD):
                    yield tile, version


def _needs_attention(tile: OverviewTile) -> bool:
    return tile.display_state not in ("", "ok")


def overview_tiles(state: ClusterState, statuses: ObjectStatuses = NO_FAULTS) -> tuple[OverviewTile, ...]:
    """Return the tile for the nodes, followed by those of the subsystems."""
    return tuple(tile for tile, _version in _tiles_with_versions(state, statuses))


class TileWidget(QWidget):
    """One total: its title above its value. The icon shows the state if that needs attention."""

    opened = Signal(str)

    def __init__(self, tile: OverviewTile) -> None:
        super().__init__()
        self._open_action_id = tile.open_action_id
        if tile.open_action_id:
            self.setCursor(Qt.CursorShape.PointingHandCursor)
        self.needs_attention = False
        self._icon = Icon(tile.icon, "text_muted", 18)
        self._value = Label("", "medium")
        texts = col(FLEXIBLE_SPACE, Label(tile.title, "caption", "text_muted"), self._value, FLEXIBLE_SPACE, gap=1)
        self._layout = row(self._icon, texts, gap=7)
        self.setLayout(self._layout)

    def show_tile(self, tile: OverviewTile, version: str) -> None:
        self.needs_attention = _needs_attention(tile)
        value = f"{tile.value} {tile.unit}".strip()
        self._value.set_text(value)
        self._layout.activate()  # Until then, the size hint is that of the previous value.
        self._value.set_color_role("text_muted" if tile.stale else "text")
        self._icon.set_icon(
            *(theme.STATE_ICON_AND_COLOR[tile.display_state] if self.needs_attention else (tile.icon, "text_muted"))
        )
        lines = list(filter(None, (f"{tile.title}: {value}", tile.tooltip_detail, version)))
        if (name := ". ".join(lines)) != self.accessibleName():
            self.setAccessibleName(name)
            self.setToolTip("\n".join(lines))

    def mouseReleaseEvent(self, event: QMouseEvent) -> None:
        is_click = event.button() is Qt.MouseButton.LeftButton and self.rect().contains(event.position().toPoint())
        if is_click and self._open_action_id:
            self.opened.emit(self._open_action_id)


class TotalsRow(QWidget):
    """The tiles of the nodes and of all subsystems. Those that do not fit are hidden, the healthy ones first.

    `opened` carries the action ID of a tile that was clicked.
    """

    opened = Signal(str)

    def __init__(self) -> None:
        super().__init__()
        self.tiles: dict[str, TileWidget] = {}
        self._current: list[TileWidget] = []  # a subsystem may withdraw a tile
        self._shown: list[tuple[OverviewTile, str]] = []
        self._row = row(gap=_GAP)
        self.setLayout(row(FLEXIBLE_SPACE, self._row, gap=0, margins=(0, 0, _GAP // 2, 0)))

    def set_state(self, state: ClusterState, statuses: ObjectStatuses = NO_FAULTS) -> None:
        shown = list(_tiles_with_versions(state, statuses))
        if shown == self._shown:
            return
        self._shown = shown
        self._current = []
        for position, (tile, version) in enumerate(shown):
            if tile.title not in self.tiles:
                self.tiles[tile.title] = TileWidget(tile)
                self.tiles[tile.title].opened.connect(self.opened)
            if self._row.indexOf(self.tiles[tile.title]) != position:
                self._row.insertWidget(position, self.tiles[tile.title])
            self.tiles[tile.title].show_tile(tile, version)
            self._current.append(self.tiles[tile.title])
        self.updateGeometry()
        self._show_fitting_tiles()

    def sizeHint(self) -> QSize:
        return QSize(_total_width(self._current), super().sizeHint().height())

    def minimumSizeHint(self) -> QSize:
        return QSize(0, super().minimumSizeHint().height())

    def resizeEvent(self, _event: QResizeEvent) -> None:
        self._show_fitting_tiles()

    def _show_fitting_tiles(self) -> None:
        shown = sorted(self._current, key=lambda tile: not tile.needs_attention)
        while len(shown) > 1 and _total_width(shown) > self.width():
            shown.pop()
        for tile in self.tiles.values():
            tile.setVisible(tile in shown)


def _total_width(tiles: Sequence[TileWidget]) -> int:
    return sum(tile.sizeHint().width() + _GAP for tile in tiles)
