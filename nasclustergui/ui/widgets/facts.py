"""Cards of name–value pairs."""

from collections.abc import Sequence
from typing import NamedTuple

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QGridLayout, QScrollArea

from nasclustergui.core.units import DASH
from nasclustergui.ui.theme.manager import STATE_ICON_AND_COLOR
from nasclustergui.ui.widgets.layout import LayoutItem
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Icon, Label, Panel, as_widget, col

MAX_UNWRAPPED_LENGTH = 34  # Characters; longer values may wrap
_ALIGN_TOP_LEFT = Qt.AlignmentFlag.AlignLeft | Qt.AlignmentFlag.AlignTop


class Fact(NamedTuple):
    """One name–value line. A `state` of "warn" or "critical" highlights the value; `tip` is its tooltip."""

    name: str
    value: str
    state: str = ""
    tip: str = ""


class _FactRow:
    def __init__(self, grid: QGridLayout, row_index: int) -> None:
        self.name = Label("", "caption", "text_muted")
        self.value = Label("", "body", wrap=True, selectable=True)
        self.icon = Icon("info", "text_muted", 14)
        grid.addWidget(self.name, row_index, 0, _ALIGN_TOP_LEFT)
        grid.addWidget(self.icon, row_index, 1, _ALIGN_TOP_LEFT)
        grid.addWidget(self.value, row_index, 2)

    def show(self, fact: Fact | None, stale: bool) -> None:
        is_highlighted = fact is not None and fact.state in ("warn", "critical") and not stale
        for widget in (self.name, self.value):
            widget.setVisible(fact is not None)
        self.icon.setVisible(is_highlighted)
        if fact is None:
            return
        icon, role = STATE_ICON_AND_COLOR[fact.state] if is_highlighted else ("info", "text_muted")
        self.icon.set_icon(icon, role)
        self.name.set_text(fact.name)
        self.value.setWordWrap(len(fact.value) > MAX_UNWRAPPED_LENGTH)  # A label that may wrap reserves space for it
        self.value.set_text(fact.value or DASH)
        plain_role = "text_muted" if stale or not fact.value else "text"
        self.value.set_color_role(role if is_highlighted else plain_role)
        self.value.setToolTip(fact.tip)
        self.value.setAccessibleName(f"{fact.name}: {fact.value or DASH}")


class FactGrid(QGridLayout):
    """A layout with one line per fact: its name, an icon if it is highlighted, and its value."""

    def __init__(self) -> None:
        super().__init__()
        self.setHorizontalSpacing(8)
        self.setVerticalSpacing(5)
        self.setColumnStretch(2, 1)
        self._rows: list[_FactRow] = []
        self._displayed_facts: tuple[list[Fact], bool] = [], False

    def show_facts(self, facts: Sequence[Fact], stale: bool = False) -> None:
        """Show these facts, updating only what changed."""
        if (list(facts), stale) == self._displayed_facts:
            return
        self._displayed_facts = list(facts), stale
        while len(self._rows) < len(facts):
            self._rows.append(_FactRow(self, len(self._rows)))
        for index, line in enumerate(self._rows):
            line.show(facts[index] if index < len(facts) else None, stale)

    def values_by_name(self) -> dict[str, str]:
        """Return the displayed values by name."""
        return {line.name.text(): line.value.text() for line in self._rows if not line.name.isHidden()}


class FactCard(Panel):
    """A scrollable card of facts with an optional title. The `below` items follow the facts."""

    def __init__(self, title: str, *below: LayoutItem) -> None:
        super().__init__()
        grid = FactGrid()
        self.show_facts = grid.show_facts
        self.values_by_name = grid.values_by_name
        header = (Label(title, "label", "text_muted"), 2) if title else ()
        area = QScrollArea(widgetResizable=True)
        area.setWidget(as_widget(col(*header, grid, *below, FLEXIBLE_SPACE, gap=6, margins=(15, 6, 15, 6))))
        area.setFrameShape(QScrollArea.Shape.NoFrame)
        area.setHorizontalScrollBarPolicy(Qt.ScrollBarPolicy.ScrollBarAlwaysOff)
        area.setFocusPolicy(Qt.FocusPolicy.NoFocus)
        self.setLayout(col(area, margins=(1, 6, 1, 6)))
