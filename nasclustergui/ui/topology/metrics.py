"""The sizes of the topology's rows and columns, chosen to fill the available space.

The topology has one column per node. Its rows are grouped into layers, such as storage, each below a heading.
"""

from dataclasses import dataclass
from enum import Enum, auto

from nasclustergui.core.topology_grid import EXTERNAL_HOSTS_KEY, RowKind, TopologyGrid
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.topology.model import column_title

_MIN_COLUMN_WIDTH = 28
_MIN_CARD_WIDTH = 92
_ELIDING_CARD_WIDTH = 150  # From this width, a card is used even if the name has to be elided.
_RACK_HEIGHT = 24
_CARD_HEIGHT = 68
_LAYER_HEIGHT = 24
_AVERAGE_ROW_HEIGHT = 33  # Of rows and layer headings, when space is short.
_MIN_ROW_HEIGHT = 38
_MAX_ROW_HEIGHT = 76
_MAX_ROTATED_NAME = 116


class HeaderStyle(Enum):
    """How the nodes are labelled, from the widest columns to the narrowest."""

    CARD = auto()  # Name, address and status.
    NAME = auto()  # Name and status icon.
    ROTATED = auto()  # The same, with the name running upwards.


@dataclass(frozen=True)
class GridMetrics:
    """Sizes in pixels. `rack_height` is 0 if there is no need for the row of racks."""

    label_width: int
    column_width: int
    header_style: HeaderStyle
    rack_height: int
    node_height: int
    layer_height: int
    row_height: int

    @property
    def header_height(self) -> int:
        return self.rack_height + self.node_height


def label_width(width: int) -> int:
    """Return the width of the row labels in a view of this width."""
    return min(max(round(0.25 * width), theme.px(184)), theme.px(280), width // 2)


def max_columns(width: int) -> int:
    """Return how many columns fit into a view of this width."""
    return (width - label_width(width)) // theme.px(_MIN_COLUMN_WIDTH)


def max_rows(height: int) -> int:
    """Return about how many rows and layer headings fit into a view of this height."""
    return (height - theme.px(_RACK_HEIGHT + _CARD_HEIGHT)) // theme.px(_AVERAGE_ROW_HEIGHT)


def compute_grid_metrics(grid: TopologyGrid, width: int, height: int) -> GridMetrics:
    """Return the sizes for a view of this width and height."""
    column_width = max((width - label_width(width)) // max(len(grid.columns), 1), theme.px(_MIN_COLUMN_WIDTH))
    header_style, node_height = _header_style(grid, column_width)
    needs_racks = len(grid.columns) > max_columns(width) or any(
        rack.name or rack.key == EXTERNAL_HOSTS_KEY or not rack.is_expanded for rack in grid.racks
    )
    rack_height = theme.px(_RACK_HEIGHT) if needs_racks else 0
    layer_height = theme.px(_LAYER_HEIGHT)
    layers = sum(row.kind is RowKind.LAYER for row in grid.rows)
    free_height = height - rack_height - node_height - layers * layer_height
    row_height = free_height // max(len(grid.rows) - layers, 1)
    return GridMetrics(
        label_width=label_width(width),
        column_width=column_width,
        header_style=header_style,
        rack_height=rack_height,
        node_height=node_height,
        layer_height=layer_height,
        row_height=min(max(row_height, theme.px(_MIN_ROW_HEIGHT)), theme.px(_MAX_ROW_HEIGHT)),
    )


def _header_style(grid: TopologyGrid, column_width: int) -> tuple[HeaderStyle, int]:
    """Return the richest style that fits, and its height."""
    name_width = max((theme.text_width(column.node.name, "label") for column in grid.columns), default=0)
    card_width = min(max(theme.px(_MIN_CARD_WIDTH), name_width + theme.px(33)), theme.px(_ELIDING_CARD_WIDTH))
    if column_width >= card_width:
        return HeaderStyle.CARD, theme.px(_CARD_HEIGHT)
    if column_width >= name_width + 4:
        return HeaderStyle.NAME, theme.px(46)
    title_width = max(theme.text_width(column_title(column), "label") for column in grid.columns)
    return HeaderStyle.ROTATED, min(title_width, theme.px(_MAX_ROTATED_NAME)) + theme.px(34)
