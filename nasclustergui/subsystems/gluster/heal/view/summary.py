"""The key figures and the backlog chart above the heal tables."""

import math

from PySide6.QtWidgets import QWidget

from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH, estimate_text, format_count, format_duration, short_time
from nasclustergui.subsystems.gluster.heal.history import VolumeHealHistory
from nasclustergui.subsystems.gluster.heal.model import crawl_interval, uses_granular_heal
from nasclustergui.subsystems.gluster.model import Brick, Volume, has_redundancy
from nasclustergui.ui.charts.axis import COUNT_QUANTITY
from nasclustergui.ui.charts.detail_chart import DetailChartDialog
from nasclustergui.ui.charts.strip_chart import ChartLine, StripChart
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, ElidedLabel, col, row, stretched

CHART_SECONDS = 900.0  # the time span that the chart shows
# Seconds without a value that interrupt the line. Values are up to 15 s apart, or more if GlusterFS is slow.
CHART_MAX_GAP_SECONDS = 45.0
MAX_CHART_LINES = 6  # the number of chart colours
LEGEND_SWATCH_WIDTH = 34  # pixels per legend entry, excluding its name
LEGEND_RESERVED_WIDTH = 100  # pixels taken by the margins and the latest value


class KeyFigure(QWidget):
    def __init__(self, caption: str) -> None:
        super().__init__()
        self.caption = caption
        self._value = ElidedLabel(DASH, "strong")
        self._detail = ElidedLabel("", "caption", "text_muted")
        head = row(ElidedLabel(caption, "caption", "text_muted"), FLEXIBLE_SPACE, gap=0)
        self.setLayout(col(head, row(self._value, self._detail, FLEXIBLE_SPACE, gap=6), gap=2))

    def set_value(self, text: str, detail: str = "", stale: bool = False) -> None:
        """Show a value, with `detail` as secondary text beside it."""
        self._value.set_text(text)
        self._value.set_color_role("text_muted" if stale else "text")
        self._detail.set_text(detail)
        self.setAccessibleName(f"{self.caption}: {text} {detail}".strip())

    def text(self) -> str:
        return f"{self._value.text()} {self._detail.text()}".strip()


class HealSummaryBar(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self.backlog = KeyFigure(_("Pending heal"))
        self.peak = KeyFigure(_("Peak backlog"))
        self.speed = KeyFigure(_("Heals per minute"))
        self.time_left = KeyFigure(_("Time left"))
        self.crawl_interval = KeyFigure(_("Crawl interval"))
        self.granular = KeyFigure(_("Granular entry heal"))
        first = (
            stretched(self.backlog, factor=4),
            stretched(self.peak, factor=5),
            stretched(self.speed, factor=4),
            stretched(self.time_left, factor=6),
            stretched(self.crawl_interval, factor=4),
        )
        self.setLayout(row(*first, stretched(self.granular, factor=4), gap=16))

    def show_volume(self, volume: Volume, history: VolumeHealHistory, stale_label: str) -> None:
        """Show the volume's figures. `stale_label` is the "Last seen …" note if the values are outdated."""
        is_stale = bool(stale_label)
        self.backlog.set_value(format_count(volume.heal_pending), stale_label, is_stale)
        peaked = history.peak > 0
        at = _("at {time}").format(time=short_time(history.peak_at)) if peaked else ""
        self.peak.set_value(format_count(history.peak) if peaked else DASH, at, is_stale)
        estimate = history.estimate
        rate = estimate.rate
        left = estimate.seconds_left_range
        self.speed.set_value(format_count(rate * 60) if rate else DASH, detail="", stale=is_stale)
        time_left_text = estimate_text(*left) if left and volume.heal_pending else ""
        self.time_left.set_value(
            time_left_text or (_("no estimate yet") if volume.heal_pending else DASH), detail="", stale=is_stale
        )
        every = format_duration(round(crawl_interval(volume))) if has_redundancy(volume) else DASH
        granular_text = {True: _("on"), False: _("off"), None: DASH}[uses_granular_heal(volume)]
        self.crawl_interval.set_value(every)
        self.granular.set_value(granular_text)


class BacklogChart(StripChart):
    """The backlog per brick of one set. Call `show_set` after every reading."""

    def __init__(self) -> None:
        super().__init__(
            _("Backlog by brick"), (), COUNT_QUANTITY, span_seconds=CHART_SECONDS, max_gap_seconds=CHART_MAX_GAP_SECONDS
        )
        self._volume = ""
        self._shown: tuple[str, ...] = ()
        self.activated.connect(self._open_details)

    def show_set(self, volume: Volume, number: int, history: VolumeHealHistory) -> None:
        """Show the set with this number, starting at 1."""
        brick_set = volume.brick_sets[number - 1]
        title = _("Backlog by brick")
        if len(volume.brick_sets) > 1:
            title = _("Backlog by brick in set {number}").format(number=number)
        names = _legend_names(brick_set)
        bricks = _bricks_to_chart(brick_set, history, self._max_legend_entries(title, names))
        if len(bricks) < len(brick_set):
            title = _("{title} ({n} of {total})").format(title=title, n=len(bricks), total=len(brick_set))
        shown = (volume.uuid, title, *(brick.name for brick in bricks))
        if shown != self._shown:
            self._shown = shown
            self._volume = volume.name
            self.title = title
            self.set_lines([ChartLine(history.backlog_by_brick[brick.name], names[brick.name]) for brick in bricks])
        self.refresh()

    def _max_legend_entries(self, title: str, names: dict[str, str]) -> int:
        widest = max(theme.text_width(name, "tick") for name in names.values()) + theme.px(LEGEND_SWATCH_WIDTH)
        left = self.width() - theme.text_width(title, "label") - theme.px(LEGEND_RESERVED_WIDTH)
        if left < widest * len(names):
            left -= theme.text_width("(6 / 12)", "label")
        return max(2, min(MAX_CHART_LINES, int(left // widest)))

    def _open_details(self) -> None:
        DetailChartDialog(self, self._volume, self.window()).show()


def _bricks_to_chart(brick_set: tuple[Brick, ...], history: VolumeHealHistory, limit: int) -> list[Brick]:
    """Return the bricks to chart, in set order.

    Those with a known latest value come first, because the chart's card displays one of these values.
    """
    bricks = [brick for brick in brick_set if brick.name in history.backlog_by_brick]
    if len(bricks) > limit:
        largest = sorted(bricks, key=lambda brick: -_latest_backlog(brick, history))[:limit]
        bricks = [brick for brick in bricks if brick in largest]
    return sorted(bricks, key=lambda brick: math.isnan(history.backlog_by_brick[brick.name].last_value))


def _latest_backlog(brick: Brick, history: VolumeHealHistory) -> float:
    last = history.backlog_by_brick[brick.name].last_value
    return -1.0 if math.isnan(last) else last


def _legend_names(brick_set: tuple[Brick, ...]) -> dict[str, str]:
    """Return short legend names: the node, or the full brick name if a node has several bricks in the set."""
    nodes = [brick.node_or_host for brick in brick_set]
    return {
        brick.name: brick.name if nodes.count(brick.node_or_host) > 1 else brick.node_or_host for brick in brick_set
    }
