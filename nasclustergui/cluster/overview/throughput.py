"""The card with the bytes per second that all nodes together read from and write to their disks."""

from collections.abc import Sequence
from typing import NamedTuple

import numpy as np
from PySide6.QtCore import QRectF, QSize, Qt
from PySide6.QtGui import QPainter, QPaintEvent
from PySide6.QtWidgets import QSizePolicy, QWidget

from nasclustergui.core.clock import is_playback, wall_time
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.series import SeriesStore, TimeArray, ValueArray
from nasclustergui.core.units import format_byte_rate, format_duration
from nasclustergui.ui.charts.axis import BYTE_RATE_QUANTITY, ValueAxis
from nasclustergui.ui.charts.canvas import CanvasScale, ChartCanvas
from nasclustergui.ui.charts.strip_chart import draw_legend
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, ElidedLabel, Label, Panel, col, row, stretched

REFRESH_SECONDS = 5
_MAX_MINUTES = 15
_POINTS = 60
_MAX_SAMPLE_AGE = 25.0  # Seconds. Recordings have a sample every 10 s.
_ALIGN_RIGHT = Qt.AlignmentFlag.AlignRight | Qt.AlignmentFlag.AlignVCenter


class Throughput(NamedTuple):
    """The sums of the nodes' disk rates over `span` seconds, with NaN where no node had a sample.

    Attributes:
        node_count: How many nodes the last values include.
    """

    span: float
    times: TimeArray
    read: ValueArray
    write: ValueArray
    node_count: int


def total_throughput(store: SeriesStore, nodes: Sequence[str], now: float) -> Throughput:
    """Add up the latest sample of each node, at evenly spaced times and at `now`."""
    pairs = ((store.series(node, "read_rate"), store.series(node, "write_rate")) for node in nodes)
    sampled = [(read, write) for read, write in pairs if len(read) and len(read) == len(write)]
    age = now - min((float(read.times[0]) for read, _write in sampled), default=now)
    span = 60.0 * min(max(age // 60, 1), _MAX_MINUTES)
    step = span / _POINTS
    # The times are multiples of the step, so that the lines keep their shape as they move left.
    times = np.append((np.ceil(now / step) - np.arange(_POINTS + 1, 0, -1)) * step, now)
    sample_times = np.empty((len(sampled), len(times)))
    rates = np.empty((2, *sample_times.shape), np.float32)  # read and write
    for index, (read, write) in enumerate(sampled):
        latest = read.times.searchsorted(times, side="right") - 1
        sample_times[index] = read.times[latest]
        rates[0, index] = read.values[latest]
        rates[1, index] = write.values[latest]
    is_known = (sample_times <= times) & (times - sample_times <= _MAX_SAMPLE_AGE) & ~np.isnan(rates[0])
    counts = is_known.sum(axis=0)
    sums = np.where(is_known, rates, 0).sum(axis=1)
    sums[:, counts == 0] = np.nan
    return Throughput(span, times, read=sums[0], write=sums[1], node_count=int(counts[-1]))


class _ThroughputChart(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self._throughput: Throughput | None = None
        self._axis: ValueAxis = BYTE_RATE_QUANTITY.axis(0.0)
        self._legend: tuple[str, ...] = ()
        self.setSizePolicy(QSizePolicy.Policy.Ignored, QSizePolicy.Policy.Preferred)
        self.setAccessibleName(_("Disk throughput"))

    def show_throughput(self, throughput: Throughput) -> None:
        self._throughput = throughput
        self._axis = BYTE_RATE_QUANTITY.axis(
            float(np.fmax.reduce(np.fmax(throughput.read, throughput.write))), self._axis
        )
        self._legend = (
            _("Read {rate}").format(rate=format_byte_rate(float(throughput.read[-1]))),
            _("Write {rate}").format(rate=format_byte_rate(float(throughput.write[-1]))),
        )
        self.setAccessibleName(f"{_('Disk throughput')}: {', '.join(self._legend)}")
        self.update()

    def sizeHint(self) -> QSize:
        return QSize(theme.px(220), theme.px(84))

    def minimumSizeHint(self) -> QSize:
        return QSize(theme.px(120), theme.px(80))

    def paintEvent(self, _event: QPaintEvent) -> None:
        throughput = self._throughput
        if throughput is None:
            return
        painter = QPainter(self)
        line_height = theme.px(16)
        draw_legend(painter, QRectF(0, 0, self.width(), line_height), self._legend)
        top_label = self._axis.labels[-1]
        label_width = theme.text_width(top_label, "tick") + 6
        plot = QRectF(self.rect()).adjusted(0, line_height + theme.px(8), -label_width, -line_height - 2)
        ratio = self.devicePixelRatioF()
        canvas = ChartCanvas(
            width=max(round(plot.width() * ratio), 8),
            height=max(round(plot.height() * ratio), 8),
            dpr=ratio,
            span_seconds=throughput.span,
            scale=CanvasScale(self._axis.max_value, (0.0, self._axis.max_value)),
        )
        end = float(throughput.times[-1])
        lines = [(throughput.times, throughput.read), (throughput.times, throughput.write)]
        canvas.redraw(lines, end - throughput.span, end, max_gap_seconds=throughput.span)
        painter.drawPixmap(plot.topLeft(), canvas.pixmap)
        for text, y in ((top_label, plot.top()), (self._axis.labels[0], plot.bottom())):
            rect = QRectF(plot.right() + 6, y - line_height / 2, label_width, line_height)
            theme.draw_text(painter, rect, text, "tick", "text_muted")
        below = QRectF(0, plot.bottom() + 2, plot.width(), line_height)
        theme.draw_text(
            painter, below, _("{time} ago").format(time=format_duration(throughput.span)), "tick", "text_muted"
        )
        theme.draw_text(painter, below, _("now"), "tick", "text_muted", align=_ALIGN_RIGHT)


class ThroughputCard(Panel):
    """Charts the disk throughput of the cluster, and says how many nodes it includes."""

    def __init__(self, store: SeriesStore) -> None:
        self.chart = _ThroughputChart()
        self.coverage = ElidedLabel("", "caption", "text_muted")
        title = row(Label(_("Disk throughput"), "heading"), FLEXIBLE_SPACE, self.coverage)
        super().__init__(col(title, stretched(self.chart), gap=6, margins=(16, 10, 16, 8)))
        explanation = _(
            "The sum over the physical disks of all nodes that are online. It includes replication, self-heal and "
            "everything else that runs on the nodes, but not reads from their caches."
        )
        self.setToolTip(explanation)
        self.setAccessibleDescription(explanation)
        self._store = store
        self._shown: tuple[float, Sequence[str]] | None = None

    def refresh(self, nodes: Sequence[str]) -> None:
        """Show the latest samples of these nodes. In a live cluster, this does its work every few seconds only."""
        now = wall_time()
        if (now // REFRESH_SECONDS, nodes) == self._shown and not is_playback():
            return
        self._shown = (now // REFRESH_SECONDS, nodes)
        throughput = total_throughput(self._store, nodes, now)
        self.chart.show_throughput(throughput)
        count = throughput.node_count
        text = ngettext("{n} node", "{n} nodes", count) if count == len(nodes) else _("{n} of {total} nodes")
        self.coverage.set_text(text.format(n=count, total=len(nodes)))
