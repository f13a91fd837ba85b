"""The card with the used space of each volume, the fullest first, and when it will be full."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from PySide6.QtCore import QRectF
from PySide6.QtGui import QPainter
from PySide6.QtWidgets import QSizePolicy

from nasclustergui.cluster.overview.forecasts import ForecastKey, HistoryLoader, forecast_key, read_forecasts
from nasclustergui.cluster.overview.line_list import ALIGN_RIGHT, LineList
from nasclustergui.core.clock import wall_time
from nasclustergui.core.forecast import FULL_SOON_SECONDS, Forecast
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_percent, format_size_pair
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import Capacity
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.timers import single_shot_timer
from nasclustergui.ui.widgets.card import draw_meter
from nasclustergui.ui.widgets.parts import Label, Panel, col, row

NEARLY_FULL_FRACTION = 0.85
FORECAST_DELAY_MS = 3000  # Lets the first readings, or a drag of the playback bar, finish first.
FORECAST_INTERVAL_MS = 3_600_000


class CapacityLine(NamedTuple):
    """An entry of the list."""

    capacity: Capacity
    forecast: Forecast | None

    @property
    def usage_text(self) -> str:
        capacity = self.capacity
        if capacity.used is None or capacity.total is None or capacity.used_fraction is None:
            return _("Unknown")
        used, total = format_size_pair(capacity.used, capacity.total)
        return f"{_('{used} of {size}').format(used=used, size=total)} · {format_percent(100 * capacity.used_fraction)}"

    @property
    def note(self) -> str:
        """The text below the bar, if any."""
        if self.capacity.stale:
            return _("Stale")
        return " · ".join(filter(None, (self.capacity.warning, self.forecast.text() if self.forecast else "")))

    @property
    def is_warning(self) -> bool:
        is_full_soon = (
            self.forecast is not None and self.forecast.likely_seconds < FULL_SOON_SECONDS
        )  # seconds until full
        is_nearly_full = (self.capacity.used_fraction or 0.0) >= NEARLY_FULL_FRACTION
        return is_full_soon or is_nearly_full or bool(self.capacity.warning)

    @property
    def height(self) -> int:
        return theme.px(54 if self.note else 38)

    @property
    def key(self) -> str:
        return self.capacity.name

    @property
    def text(self) -> str:
        return ", ".join(filter(None, (self.capacity.name, self.usage_text, self.note)))

    @property
    def open_action_id(self) -> str:
        return self.capacity.open_action_id

    def paint(self, painter: QPainter, area: QRectF) -> None:
        capacity = self.capacity
        text_role = "warn" if self.is_warning and not capacity.stale else "text_muted"
        rect = QRectF(area.x(), area.y() + theme.px(3), area.width(), theme.px(20))
        usage_width = theme.text_width(self.usage_text, "caption")
        theme.draw_text(painter, rect, self.usage_text, "caption", text_role, align=ALIGN_RIGHT)
        if self.is_warning:
            usage_width += theme.px(18)
            icon_x = rect.right() - usage_width
            color = theme.role_color(text_role)
            theme.draw_icon(painter, "triangle-alert", color, x=icon_x, y=rect.y() + theme.px(3), size=theme.px(14))
        theme.draw_text(painter, rect.adjusted(0, 0, -usage_width - 8, 0), capacity.name, "strong", elide=True)
        bar = QRectF(rect.x(), rect.bottom() + theme.px(2), rect.width(), theme.px(6))
        draw_meter(painter, bar, capacity.used_fraction or 0.0, "warn" if self.is_warning else "accent", capacity.stale)
        if self.note:
            theme.draw_text(painter, rect.translated(0, theme.px(29)), self.note, "caption", text_role, elide=True)


class CapacityCard(Panel):
    """Shows the capacities of all subsystems, and is hidden while there are none. Forecasts are renewed hourly."""

    def __init__(self, history: BackgroundReader[HistoryLoader] | None) -> None:
        self.list = LineList[CapacityLine](_("Capacity"), max_visible_lines=4)
        title = row(Label(_("Capacity"), "heading"), margins=(15, 10, 15, 0))
        super().__init__(col(title, self.list, gap=4, margins=(1, 0, 1, 8)))
        self.setSizePolicy(QSizePolicy.Policy.Preferred, QSizePolicy.Policy.Maximum)
        self._history = history
        self._capacities: Sequence[Capacity] = ()
        self._forecasts: Mapping[ForecastKey, Forecast] = {}
        self._job: Job | None = None
        self._timer = single_shot_timer(self, FORECAST_DELAY_MS, self._read_forecasts)
        self.hide()

    def set_state(self, state: ClusterState) -> None:
        capacities = [
            capacity._replace(stale=True) if subsystem.id in state.read_errors else capacity
            for subsystem, subsystem_state in state.subsystem_states
            for capacity in subsystem.capacities(subsystem_state)
        ]
        # By whole percent, so that volumes with nearly the same usage do not keep changing places.
        self._capacities = sorted(capacities, key=lambda item: (-round(100 * (item.used_fraction or 0.0)), item.name))
        self._show()
        if not self._timer.isActive() and any(item.used_fraction is not None for item in capacities):
            self._timer.start(FORECAST_DELAY_MS)

    def discard_forecasts(self) -> None:
        """Forget the forecasts and stop reading them. They are read again after the next state."""
        self._timer.stop()
        if self._job is not None:
            self._job.cancel()
        self._set_forecasts({})

    def _read_forecasts(self) -> None:
        self._timer.start(FORECAST_INTERVAL_MS)
        if self._history is not None:
            capacities = self._capacities
            self._job = self._history.read(
                self,
                lambda load, job: read_forecasts(load, capacities, wall_time(), job),
                on_done=self._set_forecasts,
                on_failed=lambda _error: self._set_forecasts({}),  # without a history there is no forecast
            )

    def _set_forecasts(self, forecasts: Mapping[ForecastKey, Forecast]) -> None:
        self._forecasts = forecasts
        self._show()

    def _show(self) -> None:
        self.list.show_lines([CapacityLine(item, self._forecasts.get(forecast_key(item))) for item in self._capacities])
        self.setVisible(bool(self._capacities))
