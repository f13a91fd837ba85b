"""The card with each endpoint's result and response time, failures first."""

from collections.abc import Sequence
from typing import NamedTuple

from PySide6.QtCore import QRectF, Signal
from PySide6.QtGui import QPainter
from PySide6.QtWidgets import QSizePolicy

from nasclustergui.cluster.overview.line_list import ALIGN_RIGHT, LineList
from nasclustergui.cluster.probes.health import SHOW_ENDPOINTS_ACTION
from nasclustergui.cluster.probes.rows import client_status, display_state
from nasclustergui.cluster.probes.texts import response_time_text, status_label
from nasclustergui.core.i18n import _
from nasclustergui.core.object_status import NO_FAULTS, ObjectStatuses
from nasclustergui.core.probes import EndpointStatus
from nasclustergui.core.unchanged import reuse_last_result
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import STATE_ICON_AND_COLOR, STATE_SORT_RANK, DisplayState
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, Panel, button, col, row


class EndpointLine(NamedTuple):
    """An entry of the list. `result` is the response time, or what is wrong."""

    key: str
    name: str
    kind: str
    state: DisplayState
    result: str

    @property
    def height(self) -> int:
        return theme.px(24)

    @property
    def text(self) -> str:
        return f"{self.name}, {self.kind}, {self.result}"

    @property
    def open_action_id(self) -> str:
        return f"{SHOW_ENDPOINTS_ACTION}:{self.key}"

    def paint(self, painter: QPainter, area: QRectF) -> None:
        icon, role = STATE_ICON_AND_COLOR[self.state]
        theme.draw_icon(painter, icon, theme.role_color(role), x=area.x(), y=area.y() + theme.px(5), size=theme.px(14))
        result_role = "text_muted" if self.state is DisplayState.OK else role
        theme.draw_text(painter, area, self.result, "caption", result_role, align=ALIGN_RIGHT)
        names = area.adjusted(theme.px(22), 0, -theme.text_width(self.result, "caption") - 8, 0)
        theme.draw_text(painter, names, self.name, "strong", elide=True)
        kind = names.adjusted(theme.text_width(self.name, "strong") + 8, 0, 0, 0)
        if kind.width() > theme.px(24):
            theme.draw_text(painter, kind, self.kind, "caption", "text_muted", elide=True)


def _result_text(status: EndpointStatus, state: DisplayState) -> str:
    if state is DisplayState.OK:
        return response_time_text(status.seconds)
    if state is DisplayState.WAITING:
        return f"{status_label(status)} · {response_time_text(status.seconds)}"
    return _("Stale") if state is DisplayState.STALE else status_label(status)


def _line(status: EndpointStatus, state: DisplayState, statuses: ObjectStatuses) -> EndpointLine:
    endpoint = status.endpoint
    shown = client_status(status, statuses)
    result = shown.label if shown.reason else _result_text(status, state)
    kind = _(endpoint.kind)  # A recording has it in the language in which it was made.
    return EndpointLine(endpoint.key, endpoint.name, kind, DisplayState(shown.state), result)


def _sorted_lines(
    endpoints: Sequence[tuple[EndpointStatus, DisplayState]], statuses: ObjectStatuses
) -> list[EndpointLine]:
    return sorted((_line(status, state, statuses) for status, state in endpoints), key=_rank)


class EndpointsCard(Panel):
    """It is hidden while there are no endpoints. `opened` carries a command for the window."""

    opened = Signal(str)

    def __init__(self) -> None:
        self.list = LineList[EndpointLine](_("Client access"), max_visible_lines=5)
        link = button(_("Probes"), "link", small=True, on_click=lambda: self.opened.emit("page:probes"))
        head = row(Label(_("Client access"), "heading"), FLEXIBLE_SPACE, link, margins=(15, 8, 10, 0))
        super().__init__(col(head, self.list, gap=2, margins=(1, 0, 1, 8)))
        self.setSizePolicy(QSizePolicy.Policy.Preferred, QSizePolicy.Policy.Maximum)
        self.list.opened.connect(self.opened)
        self._sorted_lines = reuse_last_result(_sorted_lines)
        self.hide()

    def show_endpoints(self, endpoints: Sequence[EndpointStatus], statuses: ObjectStatuses = NO_FAULTS) -> None:
        lines = self._sorted_lines([(status, display_state(status)) for status in endpoints], statuses)
        self.list.show_lines(lines)
        self.setVisible(bool(lines))


def _rank(line: EndpointLine) -> int:
    """Sort faults first and what is not checked last. A slow response does not move a line."""
    if line.state in (DisplayState.CRITICAL, DisplayState.WARNING):
        return STATE_SORT_RANK[line.state]
    return STATE_SORT_RANK[DisplayState.OK] + (line.state is DisplayState.UNKNOWN)
