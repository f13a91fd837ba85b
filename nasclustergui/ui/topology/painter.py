"""Paint the parts of the topology: racks, node headers, row labels, lines and markers.

A marker shows a member: the part of a row's object on one node, such as a brick of a volume. Markers in
`NO_ATTENTION_STATES` are drawn without a tint.
"""

from collections.abc import Mapping, Sequence

from PySide6.QtCore import QPointF, QRectF, Qt
from PySide6.QtGui import QPainter, QPen

from nasclustergui.core.topology import NO_ATTENTION_STATES, TopologyMember, TopologyNode
from nasclustergui.core.topology_grid import GridColumn, GridRow, Rack, RowKind
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.shapes import draw_focus_ring
from nasclustergui.ui.topology.metrics import GridMetrics, HeaderStyle
from nasclustergui.ui.topology.model import column_title

CHEVRON_WIDTH = 24  # The part of a rack's title that always expands or collapses it.
_MARKER_SIZE = 20
_MAX_CARD_WIDTH = 176
_CENTER = Qt.AlignmentFlag.AlignCenter
_LINE_STYLES = {
    "critical": Qt.PenStyle.DashLine,
    "warn": Qt.PenStyle.DashLine,
    "stale": Qt.PenStyle.DotLine,
    "unknown": Qt.PenStyle.DotLine,
    "stopped": Qt.PenStyle.DotLine,
}


def _color_role(state: str) -> str:
    return theme.STATE_ICON_AND_COLOR[state][1]


def _chevron(is_expanded: bool) -> str:
    return "chevron-down" if is_expanded else "chevron-right"


class GridPainter:
    """Paints in viewport coordinates. `left` is the x of the first node column, which changes with scrolling."""

    def __init__(self, painter: QPainter, metrics: GridMetrics, left: int) -> None:
        self._painter = painter
        self._metrics = metrics
        self._left = left

    def column_rect(self, columns: range, top: float, height: float) -> QRectF:
        """Return the rectangle that covers adjacent columns."""
        width = self._metrics.column_width
        return QRectF(self._left + columns.start * width, top, len(columns) * width, height)

    def _center_x(self, column: int) -> float:
        return self._left + column * self._metrics.column_width + self._metrics.column_width // 2

    def _draw_icon(self, name: str, role: str, center: QPointF, size: int = 14) -> None:
        side = theme.px(size)
        x = center.x() - side / 2
        y = center.y() - side / 2
        theme.draw_icon(self._painter, name, theme.role_color(role), x=x, y=y, size=side)

    def draw_rack_background(self, rack: Rack, height: int) -> None:
        rect = self.column_rect(rack.column_indexes, 0, height).adjusted(1, 0, -1, 0)
        outline = theme.role_color("line") if theme.is_high_contrast() else None
        theme.draw_round_rect(self._painter, rect, radius=8, fill=theme.role_color("inset"), border=outline)

    def draw_guide(self, column: int, height: int) -> None:
        """Draw the faint line that leads from a node down to its members."""
        top = self._metrics.header_height - theme.px(4)
        self._painter.fillRect(QRectF(self._center_x(column), top, 1, height - top), theme.role_color("line"))

    def draw_highlight(self, rect: QRectF) -> None:
        self._painter.setOpacity(0.6)
        theme.draw_round_rect(self._painter, rect, radius=6, fill=theme.role_color("selected"))
        self._painter.setOpacity(1.0)

    def draw_focus(self, rect: QRectF) -> None:
        draw_focus_ring(self._painter, rect, radius=6)

    def draw_rack_title(self, rack: Rack) -> None:
        """Draw the title, keeping it in view while its rack is partly scrolled out."""
        rect = self.column_rect(rack.column_indexes, 0, self._metrics.rack_height)
        rect.setLeft(max(rect.left(), self._metrics.label_width))
        self._draw_icon(
            _chevron(rack.is_expanded), "text_muted", QPointF(rect.left() + theme.px(14), rect.center().y())
        )
        rect.adjust(theme.px(CHEVRON_WIDTH), 0, -2, 0)
        if rect.width() >= min(theme.px(40), theme.text_width(rack.title, "label")):
            theme.draw_text(self._painter, rect, rack.title, style="label", color_role="text_secondary", elide=True)

    def draw_node(self, index: int, column: GridColumn) -> None:
        metrics = self._metrics
        node = column.node
        rect = self.column_rect(range(index, index + 1), metrics.rack_height, metrics.node_height)
        if metrics.header_style is HeaderStyle.CARD:
            margin = max(4.0, (rect.width() - theme.px(_MAX_CARD_WIDTH)) // 2)
            self._draw_card(rect.adjusted(margin, 3, -margin, -theme.px(4)), node)
            return
        if node.state not in ("ok", "info") and node.in_profile:
            tint = theme.state_tint(node.state)
            theme.draw_round_rect(self._painter, rect.adjusted(2, 1, -2, -3), radius=6, fill=tint)
        icon_center = QPointF(self._center_x(index), rect.bottom() - theme.px(15))
        self._draw_icon(*theme.STATE_ICON_AND_COLOR[node.state], icon_center)
        name_rect = rect.adjusted(0, 2, 0, -theme.px(24))
        if metrics.header_style is HeaderStyle.NAME:
            theme.draw_text(self._painter, name_rect, node.name, style="label", align=_CENTER)
            return
        self._painter.save()
        self._painter.translate(name_rect.bottomLeft())
        self._painter.rotate(-90)
        upright = QRectF(2, 0, name_rect.height() - 2, name_rect.width())
        role = "text_secondary" if column.is_summary else "text"
        theme.draw_text(self._painter, upright, _elided(column_title(column), "label", upright.width()), "label", role)
        self._painter.restore()

    def _draw_card(self, rect: QRectF, node: TopologyNode) -> None:
        is_plain = node.state in ("ok", "info") or not node.in_profile
        theme.draw_round_rect(
            self._painter,
            rect,
            radius=8,
            fill=theme.role_color("surface") if is_plain else theme.state_tint(node.state),
            border=theme.role_color("button") if is_plain else theme.state_color(node.state),
        )
        line = QRectF(rect.left() + 2, rect.top() + theme.px(4), rect.width() - 4, theme.px(18))
        icon_space = theme.px(18)
        name = _elided(node.name, "strong", line.width() - icon_space)
        icon_x = line.center().x() - (theme.text_width(name, "strong") + icon_space) / 2 + theme.px(7)
        self._draw_icon(*theme.STATE_ICON_AND_COLOR[node.state], QPointF(icon_x, line.center().y()))
        theme.draw_text(self._painter, line.adjusted(icon_space, 0, 0, 0), name, style="strong", align=_CENTER)
        for text, role in ((node.address, "text_muted"), (node.status_text, _color_role(node.state))):
            if text:
                line.translate(0, theme.px(17 if node.address else 26))
                style = "caption" if theme.text_width(text, "caption") <= line.width() else "tick"
                theme.draw_text(self._painter, line, _elided(text, style, line.width()), style, role, align=_CENTER)

    def draw_label(self, rect: QRectF, row: GridRow) -> None:
        """Draw a layer's heading, or a row's icon and name with its kind and status below."""
        content = row.content
        if row.kind is RowKind.LAYER:
            self._draw_icon(_chevron(row.is_expanded), "text_muted", QPointF(theme.px(14), rect.center().y() + 1))
            theme.draw_text(self._painter, rect.adjusted(theme.px(28), 2, 0, 0), content.name, "label", "text_muted")
            return
        left = theme.px(40 if row.is_nested else 28)
        line = QRectF(left, rect.center().y() - theme.px(17), rect.width() - left - 6, theme.px(18))
        icon, role = (
            (content.icon, "text_secondary")
            if content.state in NO_ATTENTION_STATES
            else theme.STATE_ICON_AND_COLOR[content.state]
        )
        if row.kind is RowKind.SUMMARY:
            icon = _chevron(row.is_expanded)
        self._draw_icon(icon, role, QPointF(left - theme.px(14), line.center().y()), size=16)
        self._draw_text_pair(line, (content.name, "strong", "text"), (content.part_label, "caption", "text_muted"))
        line.translate(0, theme.px(16))
        status = (content.status_text, "label", _color_role(content.state))
        both_width = theme.text_width(content.type_label, "caption") + theme.text_width(content.status_text, "label")
        kind = "" if content.status_text and both_width + theme.px(6) > line.width() else content.type_label
        self._draw_text_pair(line, (kind, "caption", "text_muted"), status)

    def _draw_text_pair(self, rect: QRectF, first: tuple[str, str, str], second: tuple[str, str, str]) -> None:
        """Draw two texts, each with its style and role, side by side. The first is elided to make room."""
        text, style, role = first
        second_width = theme.text_width(second[0], second[1]) + theme.px(6) if second[0] else 0
        text = _elided(text, style, rect.width() - second_width)
        theme.draw_text(self._painter, rect, text, style, role)
        if second_width:
            offset = theme.text_width(text, style) + theme.px(5) if text else 0
            theme.draw_text(self._painter, rect.adjusted(offset, 0, 0, 0), *second, elide=True)

    def draw_members(
        self, rect: QRectF, row: GridRow, cells: Mapping[int, Sequence[TopologyMember]], visible: range
    ) -> None:
        """Draw the line through a row's members, and the markers in the visible columns."""
        if not cells:
            return
        y = round(rect.center().y()) - theme.px(8)
        state = row.content.state
        color = theme.role_color("control") if state in NO_ATTENTION_STATES else theme.state_color(state)
        if row.kind is RowKind.SUMMARY:  # its members belong to different rows, so they are not linked
            color = theme.role_color("line")
            state = "ok"
        self._painter.setPen(QPen(color, 2, _LINE_STYLES.get(state, Qt.PenStyle.SolidLine)))
        first = max(min(cells), visible.start - 1)
        last = min(max(cells), visible.stop)
        if first < last:
            self._painter.drawLine(QPointF(self._center_x(first), y), QPointF(self._center_x(last), y))
        for column, members in cells.items():
            if column in visible:
                has_neighbour = column - 1 in cells or column + 1 in cells
                label_width = self._metrics.column_width * (1 if has_neighbour else 2)
                self._draw_marker(QPointF(self._center_x(column), y), members, label_width)

    def _draw_marker(self, center: QPointF, members: Sequence[TopologyMember], label_width: int) -> None:
        """Draw the most urgent member's state, with its label or the number of members below."""
        member = members[0]
        is_quiet = member.state in NO_ATTENTION_STATES
        icon, role = theme.STATE_ICON_AND_COLOR[member.state]
        size = theme.px(_MARKER_SIZE)
        theme.draw_round_rect(
            self._painter,
            QRectF(center.x() - size / 2, center.y() - size / 2, size, size),
            radius=size / 2,
            fill=theme.role_color("surface") if is_quiet else theme.state_tint(member.state),
            border=theme.role_color("button" if is_quiet else role),
        )
        self._draw_icon(member.icon if is_quiet and member.icon and len(members) == 1 else icon, role, center)
        labels = [member.label]
        if len(members) > 1:
            alike = sum(other.state == member.state for other in members)
            share = f"×{alike}" if alike == len(members) or is_quiet else f"{alike}/{len(members)}"
            labels = [share] if is_quiet else [f"{share} {member.label}", share]
        label = next((text for text in labels if theme.text_width(text, "tick") <= label_width), "")
        if label:
            width = theme.text_width(label, "tick")
            left = max(center.x() - width / 2, self._left)  # the first column's label must not be cut off
            rect = QRectF(left, center.y() + size / 2, width, theme.px(14))
            theme.draw_text(self._painter, rect, label, "tick", "text_muted" if is_quiet else role, align=_CENTER)


def _elided(text: str, style: str, width: float) -> str:
    """Elide in the middle, because names often differ only at the end."""
    if theme.text_width(text, style) <= width + 1:
        return text
    return theme.font_metrics(style).elidedText(text, Qt.TextElideMode.ElideMiddle, width)
