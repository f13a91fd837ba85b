"""The topology as a table: the same information as the diagram, in a form that screen readers can use."""

from __future__ import annotations

from collections import defaultdict

from nasclustergui.core.i18n import _
from nasclustergui.core.topology import Topology, TopologyNode
from nasclustergui.core.units import percent
from nasclustergui.ui.tables.cell import Cell, CellKind, Row
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.topology.decorations import edge_name


class TopologyList(Tree):
    """Lists the nodes, worst status first. `row_activated` carries a node's key."""

    def __init__(self) -> None:
        headers = [(_("Node"), -1), (_("Status"), 130), (_("Rack"), 84), (_("CPU"), 70), (_("Connections"), 300)]
        super().__init__(headers, right_aligned=(3,), flat=True, hide_below={2: 640, 3: 560}, name=_("Topology"))

    def show_topology(self, topology: Topology) -> None:
        connections = _connections(topology)
        self.update_rows([_node_row(node, connections[node.key]) for node in topology.nodes])


def _node_row(node: TopologyNode, connections: str) -> Row:
    marks = (node.role, _("etcd leader") if node.leader else "", _("holds the virtual IP") if node.virtual_ip else "")
    cells = (
        Cell(node.name, CellKind.NAME, "server", ", ".join(filter(None, marks)), strong=True),
        Cell(node.word, CellKind.STATE, state=node.state),
        Cell(node.group or "—"),
        Cell(percent(node.cpu_percent) if node.cpu_percent is not None else "—", CellKind.NUMBER),
        Cell(connections or "—"),
    )
    return Row(node.key, cells)


def _connections(topology: Topology) -> dict[str, str]:
    """Describe each node's connections, such as "replica set: node2, node3 · etcd members: node2"."""
    names = {node.key: node.name for node in topology.nodes}
    neighbours: dict[str, defaultdict[str, list[str]]] = {key: defaultdict(list) for key in names}
    for edge in topology.edges:
        for key_a, key_b in ((edge.a, edge.b), (edge.b, edge.a)):
            neighbours[key_a][edge_name(edge.kind)].append(names[key_b])
    template = _("{relation}: {nodes}")
    return {
        key: " · ".join(
            template.format(relation=relation, nodes=", ".join(dict.fromkeys(nodes)))
            for relation, nodes in connections.items()
        )
        for key, connections in neighbours.items()
    }
