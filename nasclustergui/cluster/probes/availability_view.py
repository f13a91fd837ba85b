"""The timeline's table of each endpoint's availability, with its outages."""

import math

from PySide6.QtGui import QShowEvent

from nasclustergui.core.availability import RETENTION_SECONDS, EndpointHistory, Histories, Period
from nasclustergui.core.clock import is_playback, wall_time
from nasclustergui.core.i18n import N_, _, ngettext
from nasclustergui.core.units import DASH, NBSP, format_count, format_day_and_time, format_decimal, format_duration
from nasclustergui.ui.pages.tabs import TableTab
from nasclustergui.ui.tables.cell import EMPTY_CELL, Cell, CellKind, Row
from nasclustergui.ui.tables.columns import STRETCH
from nasclustergui.ui.tables.tree import Tree
from nasclustergui.ui.widgets.parts import Label, as_widget, col, row, stretched

_DAY = 86400.0
_RANGES = (_DAY, 7 * _DAY, RETENTION_SECONDS)


class AvailabilityTab(TableTab):
    """While it is hidden, it stores new histories without building rows."""

    def __init__(self) -> None:
        headers = [
            (_("Endpoint"), STRETCH),
            (ngettext("Last {n} hour", "Last {n} hours", 24).format(n=24), 120),
            *((ngettext("Last {n} day", "Last {n} days", days).format(n=days), 120) for days in (7, 30)),
            (_("Outages"), 90),
            (_("Downtime"), 110),
            (_("Probed for"), 110),
        ]
        tree = Tree(headers, right_aligned=range(1, len(headers)), accessible_name=_("Availability"))
        self._note = Label("", "caption", "text_secondary", wrap=True)
        body = as_widget(col(stretched(tree), row(stretched(self._note), margins=(12, 6, 12, 0)), gap=0))
        super().__init__(tree, filter_placeholder=N_("Filter endpoints"), body=body)
        self._histories: Histories = {}
        self.show_histories({}, error="")

    def show_histories(self, histories: Histories, error: str) -> None:
        """Show the histories, and why they cannot be saved, if so."""
        self._histories = histories
        note = _("Only the time in which a window was open and probing counts.")
        self._note.set_text(_("The history cannot be saved: {reason}").format(reason=error) if error else note)
        if self.isVisible():
            self._update_rows()

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self._update_rows()

    def _update_rows(self) -> None:
        empty = _("A recording shows its outages as events.") if is_playback() else _("Nothing has been probed yet.")
        self.tree.set_placeholder(empty)
        now = wall_time()
        self.tree.update_rows([_history_row(key, history, now) for key, history in self._histories.items()])


def availability_text(fraction: float | None) -> str:
    """Format the availability, rounded down so that no outage reads as 100 %."""
    return DASH if fraction is None else f"{format_decimal(math.floor(10_000 * fraction) / 100, digits=2)}{NBSP}%"


def _history_row(key: str, history: EndpointHistory, now: float) -> Row:
    fractions = [history.availability(now - seconds) for seconds in _RANGES]
    downtime = history.outage_seconds(now - RETENTION_SECONDS)
    probed = history.probed_seconds(now - RETENTION_SECONDS)
    numbers = (
        *map(availability_text, fractions),
        format_count(len(history.outages)),
        format_duration(round(downtime)) if history.outages else DASH,
        format_duration(round(probed)),
    )
    return Row(
        key,
        (Cell(history.name, secondary_text=history.kind), *(Cell(text, CellKind.NUMBER) for text in numbers)),
        children=tuple(_outage_row(key, outage) for outage in reversed(history.outages)),
        sort_values=(history.name, *fractions, len(history.outages), downtime, probed),
        severity_rank=0 if history.outages else 1,
    )


def _outage_row(endpoint_key: str, outage: Period) -> Row:
    start, end = outage
    title = Cell(_("Outage from {time}").format(time=format_day_and_time(start)))
    duration = Cell(format_duration(round(end - start)), CellKind.NUMBER)
    return Row(f"{endpoint_key}/{start}", (title, *[EMPTY_CELL] * (len(_RANGES) + 1), duration, EMPTY_CELL))
