"""Build the rows of the Nodes table from a ClusterState."""

import math

from nasclustergui.cluster.node_status import node_status_label
from nasclustergui.cluster.nodes.machine.status_text import updates_text_and_state
from nasclustergui.core.i18n import _
from nasclustergui.core.metrics import NodeMetricsSample
from nasclustergui.core.object_status import member_path
from nasclustergui.core.objects import node_path
from nasclustergui.core.profile import NodeRole
from nasclustergui.core.units import DASH, format_byte_rate, format_count, format_duration, format_percent
from nasclustergui.machines.model import NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import NodeComponent
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, CellKind, Row
from nasclustergui.ui.theme.manager import STATE_SORT_RANK

USAGE_WARNING_PERCENT = 85.0  # a meter shows a warning from this level


def role_title(role: str) -> str:
    titles: dict[str, str] = {
        NodeRole.MANAGER: _("Manager"),
        NodeRole.WORKER: _("Worker"),
        NodeRole.COMPUTE_ONLY: _("Edge"),
    }
    return titles.get(role, role)


def node_rows(state: ClusterState) -> list[Row]:
    """Return one row per node in profile order, with its components as child rows."""
    return [_node_row(state, node) for node in state.nodes.nodes]


def row_object_path(row: Row) -> str:
    if isinstance(row.data, NodeComponent):
        return row.data.object_path or member_path(row.data.key, row.data.node)
    return node_path(row.key)


def _node_row(state: ClusterState, node: NodeState) -> Row:
    status = node_status_label(state, node)
    stale = not node.online
    role = role_title(state.role(node.name))
    sample = node.last_sample
    measured = [_metric(sample, f"{name}_percent") for name in ("cpu", "memory", "disk")]
    leader_note = _("leader") if state.leader == node.name else ""
    update_count, updates_cell = _updates(state, node)
    cells = (
        Cell(node.name, CellKind.NAME, "server", leader_note, bold=True, stale=stale),
        Cell(node.host, CellKind.MONO, stale=stale),
        Cell(role, stale=stale or state.is_role_stale(node.name)),
        Cell(status.label, CellKind.STATE, secondary_text=status.detail, state=status.display_state),
        *(_meter(value, stale) for value in measured),
        Cell(format_byte_rate(_network_rate(sample)), CellKind.NUMBER, stale=stale),
        Cell(format_duration(round(sample.uptime)) if sample else DASH, CellKind.NUMBER, stale=stale),
        updates_cell,
    )
    # An unresponsive node that hosts something sorts as critical, as in the overall status.
    is_critical = status.display_state == "stale" and not state.has_no_workload(node.name)
    rank = STATE_SORT_RANK["critical" if is_critical else status.display_state]
    uptime = sample.uptime if sample else None
    sort = (node.name, node.host, role, float(rank), *measured, _network_rate(sample), uptime, update_count)
    return Row(
        key=node.name,
        cells=cells,
        children=_component_rows(state, node),
        sort_values=sort,
        data=node.name,
        severity_rank=rank,
    )


def _updates(state: ClusterState, node: NodeState) -> tuple[int | None, Cell]:
    """Return the number of pending updates, or None if it is unknown, and its cell."""
    details = state.machine_details.get(node.name)
    if details is None or details.updates is None:
        return None, Cell(DASH, CellKind.NUMBER, color_role="text_muted", tip=_("The Software tab checks for updates."))
    text, severity = updates_text_and_state(details.updates)
    pending = len(details.updates.updates or ())
    if not pending and severity == "unknown":
        return None, Cell(DASH, CellKind.NUMBER, color_role="text_muted", tip=text)
    role = "warn" if severity == "warn" else ""
    return pending, Cell(format_count(pending), CellKind.NUMBER, color_role=role, stale=not node.online, tip=text)


def _metric(sample: NodeMetricsSample | None, name: str) -> float | None:
    value = getattr(sample, name) if sample else None
    return None if value is None or math.isnan(value) else float(value)


def _network_rate(sample: NodeMetricsSample | None) -> float | None:
    if sample is None or math.isnan(sample.receive_rate) or math.isnan(sample.send_rate):
        return None
    return sample.receive_rate + sample.send_rate


def _meter(value: float | None, stale: bool) -> Cell:
    if value is None:
        return Cell(DASH, color_role="text_muted")
    state = "warn" if value >= USAGE_WARNING_PERCENT and not stale else "accent"
    return Cell(format_percent(value), CellKind.METER, state=state, bar_fraction=value / 100.0, stale=stale)


def _component_rows(state: ClusterState, node: NodeState) -> tuple[Row, ...]:
    """Return the node's own components first, then those that belong to something larger, such as a volume."""
    shown = sorted(
        (component for component in state.components_on(node.name) if component.name),
        key=lambda component: bool(component.belongs_to),
    )
    return tuple(
        _component_row(component, stale=component.stale or (bool(component.belongs_to) and not node.online))
        for component in shown
    )


def _component_row(component: NodeComponent, stale: bool) -> Row:
    state, status, detail = component.row_status
    if component.usage_text:
        used = Cell(component.usage_text, stale=stale)
    else:
        used = Cell(DASH, color_role="text_muted") if component.belongs_to else EMPTY_CELL
    name = Cell(
        component.name, CellKind.NAME, component.icon, stale=stale or component.unresponsive, tip=component.tooltip
    )
    cells = (
        name,
        EMPTY_CELL,
        Cell(component.belongs_to),
        Cell(status, CellKind.STATE, secondary_text=detail, state=state),
        EMPTY_CELL,
        EMPTY_CELL,
        used,
    )
    return Row(component.key, cells, data=component)
