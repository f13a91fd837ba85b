"""Arrange a topology in columns and rows. In a large cluster, what is healthy is collapsed into summaries."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import Enum, auto
from itertools import chain, islice
from typing import NamedTuple

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.topology import (
    NO_ATTENTION_STATES,
    STATES_BY_URGENCY,
    Layer,
    Topology,
    TopologyMember,
    TopologyNode,
    TopologyRow,
)

MAX_ROWS = 8  # In a layer with more rows, the parts of each object start collapsed.
MAX_OBJECTS = 12  # A layer with more objects starts collapsed.
MAX_OUTSIDE_HOSTS = 4  # More hosts outside the profile start collapsed.
EXTERNAL_HOSTS_KEY = "outside"  # The key of the group of hosts that are not in the profile.
_URGENCY = {state: rank for rank, state in enumerate(STATES_BY_URGENCY)}


@dataclass(frozen=True)
class Rack:
    """A group of adjacent columns.

    Attributes:
        name: The rack's name, or "" for the nodes without a rack and the hosts outside the profile.
        column_indexes: The indexes of its columns.
    """

    key: str
    name: str
    title: str
    nodes: tuple[TopologyNode, ...]
    column_indexes: range
    is_expanded: bool


class GridColumn(NamedTuple):
    """A node, or with `is_summary` the healthy nodes of a collapsed rack, described as if they were one."""

    node: TopologyNode
    rack: Rack
    is_summary: bool = False


class RowKind(Enum):
    LAYER = auto()  # A heading.
    OBJECT = auto()
    SUMMARY = auto()  # Several rows in one.


class GridRow(NamedTuple):
    """A row as it is displayed.

    Attributes:
        toggle_key: What a click expands or collapses, or "" for an object.
        is_nested: Whether it is a part below the summary of its object.
    """

    content: TopologyRow
    kind: RowKind = RowKind.OBJECT
    toggle_key: str = ""
    is_expanded: bool = False
    is_nested: bool = False


class TopologyGrid:
    """The columns and rows to display. Nodes and rows that need attention are never hidden."""

    def __init__(self, topology: Topology, max_columns: int, max_rows: int, expanded: Mapping[str, bool]) -> None:
        """Arrange the topology.

        Args:
            max_columns: How many columns are visible without scrolling; `max_rows` is the same for rows.
            expanded: The user's choices by key, which override the defaults.
        """
        self.racks: list[Rack] = []
        self.columns: list[GridColumn] = []
        self._column_of: dict[str, int] = {}
        self._cells: dict[int, dict[int, list[TopologyMember]]] = {}
        self._add_racks(topology, max_columns, expanded)
        self.rows = _grid_rows(topology, max_rows, expanded)

    def update_nodes(self, nodes: Sequence[TopologyNode]) -> None:
        """Replace the columns' nodes with newer ones that need no other arrangement."""
        by_key = {node.key: node for node in nodes}
        self.columns = [column._replace(node=by_key.get(column.node.key, column.node)) for column in self.columns]

    def members_by_column(self, row: int) -> Mapping[int, Sequence[TopologyMember]]:
        """Return the members of a row by column index, the most urgent first within a column."""
        if row not in self._cells:
            cells: dict[int, list[TopologyMember]] = {}
            for member in sorted(self.rows[row].content.members, key=lambda member: _URGENCY[member.state]):
                if member.node in self._column_of:
                    cells.setdefault(self._column_of[member.node], []).append(member)
            self._cells[row] = cells
        return self._cells[row]

    def _add_racks(self, topology: Topology, max_columns: int, expanded: Mapping[str, bool]) -> None:
        groups: dict[str, list[TopologyNode]] = {}
        for node in sorted(topology.nodes, key=lambda node: (not node.in_profile, not node.failure_domain)):
            groups.setdefault(f"rack/{node.failure_domain}" if node.in_profile else EXTERNAL_HOSTS_KEY, []).append(node)
        unhealthy = _unhealthy_nodes(topology)
        expanded_by_default = _default_expanded_racks(groups, unhealthy, max_columns)
        for key, nodes in groups.items():
            is_expanded = expanded.get(key, key in expanded_by_default)
            shown = [node for node in nodes if is_expanded or node.key in unhealthy]
            if len(nodes) - len(shown) < 2:
                shown = nodes
            first = len(self.columns)
            has_summary = len(shown) < len(nodes)
            rack = Rack(
                key=key,
                name=nodes[0].failure_domain,
                title=_rack_title(nodes[0], has_racks=any(topology.failure_domains())),
                nodes=tuple(nodes),
                column_indexes=range(first, first + len(shown) + has_summary),
                is_expanded=is_expanded,
            )
            self.racks.append(rack)
            self._column_of |= {node.key: rack.column_indexes[-1] for node in nodes}
            self._column_of |= {node.key: index for index, node in enumerate(shown, first)}
            self.columns += [GridColumn(node, rack) for node in shown]
            if has_summary:
                self.columns.append(_summary_column(rack, [node for node in nodes if node.key not in unhealthy]))


def _unhealthy_nodes(topology: Topology) -> set[str]:
    """Return the keys of the nodes that need attention, themselves or because of one of their members."""
    keys = {node.key for node in topology.nodes if node.in_profile and node.state != "ok"}
    members = (member for row in topology.rows if row.needs_attention for member in row.members)
    return keys | {member.node for member in members if member.state not in NO_ATTENTION_STATES}


def _default_expanded_racks(
    groups: Mapping[str, Sequence[TopologyNode]], unhealthy: set[str], max_columns: int
) -> set[str]:
    """Expand all racks if they fit, or else those with unhealthy nodes if these fit."""
    racks = {key: nodes for key, nodes in groups.items() if key != EXTERNAL_HOSTS_KEY}
    troubled = {key for key, nodes in racks.items() if any(node.key in unhealthy for node in nodes)}
    expanded = {EXTERNAL_HOSTS_KEY} if len(groups.get(EXTERNAL_HOSTS_KEY, ())) <= MAX_OUTSIDE_HOSTS else set()
    is_only_rack = len(racks) == 1 and not troubled  # collapsing it would leave nothing to see
    if is_only_rack or sum(map(len, racks.values())) <= max_columns:
        return expanded | racks.keys()
    if sum(len(nodes) if key in troubled else 1 for key, nodes in racks.items()) <= max_columns:
        return expanded | troubled
    return expanded


def _rack_title(node: TopologyNode, *, has_racks: bool) -> str:
    if not node.in_profile:
        return _("Not in profile")
    return node.failure_domain or (_("No rack") if has_racks else _("Nodes"))


def _summary_column(rack: Rack, nodes: Sequence[TopologyNode]) -> GridColumn:
    count = len(nodes)
    name = (
        ngettext("{n} node", "{n} nodes", count)
        if count == len(rack.nodes)
        else ngettext("{n} more", "{n} more", count)
    )
    summary = TopologyNode(
        key=rack.key,
        name=name.format(n=count),
        failure_domain=rack.name,
        state=nodes[0].state,
        status_text=nodes[0].status_text,
        in_profile=nodes[0].in_profile,
    )
    return GridColumn(summary, rack, is_summary=True)


def _grid_rows(topology: Topology, max_rows: int, expanded: Mapping[str, bool]) -> list[GridRow]:
    """Return the rows of all layers, collapsing layers from the top while a fault would be out of view."""
    contents = {layer: [row for row in topology.rows if row.layer is layer] for layer in Layer}
    layers = {layer: list(_layer_rows(layer, rows, expanded)) for layer, rows in contents.items()}
    for layer, rows in contents.items():
        out_of_view = islice(chain(*layers.values()), max(max_rows, 0), None)
        if not any(row.content.state in ("warn", "critical") for row in out_of_view):
            break
        collapsed = list(_layer_rows(layer, rows, {layer_key(layer): False, **expanded}))
        layers[layer] = min(layers[layer], collapsed, key=len)
    return list(chain(*layers.values()))


def layer_key(layer: Layer) -> str:
    """Return the key under which a layer is expanded or collapsed."""
    return f"layer/{layer}"


def _layer_rows(layer: Layer, rows: Sequence[TopologyRow], expanded: Mapping[str, bool]) -> Iterator[GridRow]:
    if not rows:
        return
    objects: dict[str, list[TopologyRow]] = {}
    for row in rows:
        objects.setdefault(f"parts/{row.open_action_id}/{row.name}" if row.part_label else row.key, []).append(row)
    key = layer_key(layer)
    is_expanded = expanded.get(key, len(objects) <= MAX_OBJECTS)
    yield GridRow(TopologyRow(key, layer, layer.heading), RowKind.LAYER, key, is_expanded)
    if not is_expanded:
        yield from _collapsed_layer_rows(key, rows)
        return
    for object_key, parts in objects.items():
        if len(parts) > 1 and len(rows) > MAX_ROWS:
            yield from _object_rows(object_key, parts, is_expanded=expanded.get(object_key, False))
        else:
            yield from map(GridRow, parts)


def _collapsed_layer_rows(key: str, rows: Sequence[TopologyRow]) -> Iterator[GridRow]:
    """Yield the rows that need attention, the most urgent first, and one summary of the others."""
    unhealthy = sorted((row for row in rows if row.needs_attention), key=lambda row: _URGENCY[row.state])
    yield from map(GridRow, unhealthy)
    quiet = [row for row in rows if not row.needs_attention]
    if not quiet:
        return
    healthy = sum(row.state == "ok" for row in quiet)
    stopped = sum(row.state == "stopped" for row in quiet)
    counts = [_("{n} healthy").format(n=healthy)] if healthy else []
    counts += [_("{n} stopped").format(n=stopped)] if stopped else []
    summary = TopologyRow(
        key=f"{key}/summary",
        layer=rows[0].layer,
        name=ngettext("{n} without problems", "{n} without problems", len(quiet)).format(n=len(quiet)),
        members=tuple(member for row in quiet for member in row.members),
        type_label=", ".join(counts),
        state="ok" if healthy else quiet[0].state,
    )
    yield GridRow(summary, RowKind.SUMMARY, key)


def _object_rows(key: str, parts: Sequence[TopologyRow], *, is_expanded: bool) -> Iterator[GridRow]:
    """Yield a summary of an object's parts, followed by all parts or by those that need attention."""
    worst = min(parts, key=lambda row: _URGENCY[row.state])
    summary = replace(
        worst,
        key=key,
        members=tuple(member for row in parts for member in row.members),
        type_label=f"{len(parts)} × {worst.type_label}",
        status_text=worst.status_text if worst.state in NO_ATTENTION_STATES else "",  # the part below says it
        part_label="",
    )
    yield GridRow(summary, RowKind.SUMMARY, key, is_expanded)
    yield from (GridRow(row, is_nested=True) for row in parts if is_expanded or row.needs_attention)
