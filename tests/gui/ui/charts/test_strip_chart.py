"""The strip chart draws incrementally and shows gaps where data is missing."""

import math
import random
from pathlib import Path

import numpy as np
import pytest
from PySide6.QtCore import QEvent, QPointF, Qt
from PySide6.QtGui import QColor, QImage
from PySide6.QtWidgets import QApplication, QGridLayout, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.series import Series
from nasclustergui.core.units import NBSP
from nasclustergui.ui.charts.axis import BYTE_RATE_QUANTITY, PERCENT, memory_quantity
from nasclustergui.ui.charts.canvas import ChartCanvas, contiguous_runs, uncovered_spans
from nasclustergui.ui.charts.strip_chart import ChartLine, StripChart
from nasclustergui.ui.theme import manager as theme

T0 = 1_700_000_000.0
NAN = math.nan


@pytest.fixture
def redraws(monkeypatch: pytest.MonkeyPatch) -> list[int]:
    """Collect one entry per full redraw."""
    counted: list[int] = []
    real = ChartCanvas.redraw

    def redraw(self: ChartCanvas, *args: object) -> None:
        counted.append(1)
        real(self, *args)  # type: ignore[arg-type]

    monkeypatch.setattr(ChartCanvas, "redraw", redraw)
    return counted


def series(*values: float, step: float = 1.0) -> Series:
    out = Series()
    for i, value in enumerate(values):
        out.append(T0 + i * step, value)
    return out


def shown(qtbot: QtBot, strip: StripChart) -> StripChart:
    qtbot.addWidget(strip)
    strip.resize(400, 160)
    strip.show()
    strip.grab()
    return strip


def feed(strip: StripChart, value: float, step: float = 1.0) -> None:
    """Append one sample to every line and refresh."""
    for line in strip.lines:
        line.series.append(line.series.last_time + step, value)
    strip.refresh()


def canvas_of(strip: StripChart) -> ChartCanvas:
    strip.grab()
    assert strip._canvas is not None
    return strip._canvas


def pixel(strip: StripChart, t: float, value: float) -> QColor:
    """Return the canvas colour at that time and value."""
    paper = canvas_of(strip)
    return paper.pixmap.toImage().pixelColor(round(paper._x(t)), round(paper._y(value) - 0.5))


def has_color_near(image: QImage, x: int, y: int, color: QColor) -> bool:
    around = [image.pixelColor(x + dx, y + dy) for dx in (-1, 0, 1) for dy in (-2, -1, 0, 1, 2)]
    return any(_close(found, color) for found in around)


def _close(a: QColor, b: QColor) -> bool:
    return max(abs(a.red() - b.red()), abs(a.green() - b.green()), abs(a.blue() - b.blue())) < 60


def test_runs_break_at_nan_and_at_long_steps() -> None:
    values = np.array([1, 2, NAN, 4, 5, 6], np.float32)
    times = np.array([0, 1, 2, 3, 4, 50], float)
    assert contiguous_runs(times, values, 10.0) == [slice(0, 2), slice(3, 5), slice(5, 6)]
    assert contiguous_runs(times, np.full(6, NAN, np.float32), 10.0) == []


def test_uncovered_spans() -> None:
    assert uncovered_spans([], 0.0, 5.0) == [(0.0, 5.0)]
    assert uncovered_spans([(1.0, 2.0), (1.5, 3.0), (4.0, 9.0)], 0.0, 5.0) == [(0.0, 1.0), (3.0, 4.0)]
    assert uncovered_spans([(-5.0, 9.0)], 0.0, 5.0) == []


def test_new_samples_need_no_full_redraw(qtbot: QtBot, redraws: list[int]) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(*[20.0] * 50))], span_seconds=100.0))
    redraws.clear()
    for _ in range(200):
        feed(strip, 40.0)
        strip.grab()
    assert redraws == []
    assert strip._canvas is not None
    assert strip.value_text == f"40{NBSP}%"


def test_scrolled_canvas_matches_full_redraw(qtbot: QtBot) -> None:
    random.seed(4)
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(*[random.uniform(10, 90) for _ in range(30)], step=7.3))]))
    for i in range(60):
        feed(strip, NAN if 20 < i < 30 else random.uniform(10, 90), step=7.3)
    color = theme.series_color(0)
    times, values = strip.lines[0].series.points_since(strip._end_time() - 850.0)
    for _attempt in ("pulled", "redrawn"):
        paper = canvas_of(strip)
        image = paper.pixmap.toImage()
        for t, value in zip(times.tolist(), values.tolist(), strict=True):
            x = round(paper._x(t))
            if not math.isnan(value) and x < paper.width - 3:
                assert has_color_near(image, x, round(paper._y(value)), color)
        strip.restyle()


def test_scrolling_does_not_drift(qtbot: QtBot) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(10.0, 10.0))], span_seconds=300.0))
    for _ in range(3000):
        feed(strip, 10.0, step=0.37)
    paper = canvas_of(strip)
    assert paper.width - 4 <= paper._x(strip._end_time()) <= paper.width


def test_gap_is_hatched_and_has_no_line(qtbot: QtBot) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(50.0, 50.0, 50.0, step=10.0))]))
    for value in (NAN, NAN, NAN, 50.0, 50.0):
        feed(strip, value, step=10.0)
    for _attempt in ("pulled", "redrawn"):
        image = canvas_of(strip).pixmap.toImage()
        inside = {pixel(strip, T0 + 45 + k, 25.0).name() for k in range(-12, 12)}
        assert theme.role_color("unknown_bg").name() in inside
        x = round(canvas_of(strip)._x(T0 + 45))
        y = round(canvas_of(strip)._y(50.0))
        assert not has_color_near(image, x, y, theme.series_color(0))
        assert pixel(strip, T0 + 5, 25.0) == theme.role_color("surface")
        strip.restyle()


def test_long_pause_between_samples_is_a_gap(qtbot: QtBot) -> None:
    """When the laptop sleeps, no NaN is stored."""
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(50.0, 50.0))], max_gap_seconds=15.0))
    feed(strip, 50.0, step=300.0)
    inside = {pixel(strip, T0 + 150 + k, 25.0).name() for k in range(20)}
    assert theme.role_color("unknown_bg").name() in inside


@pytest.mark.parametrize("count", [0, 1, 2, 3600])
def test_handles_any_number_of_samples(qtbot: QtBot, count: int) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(*[30.0] * count))], span_seconds=3600.0))
    assert not strip.grab().isNull()
    feed(strip, 31.0) if count else None
    assert not strip.grab().isNull()


def test_many_new_samples_cause_full_redraw(qtbot: QtBot, redraws: list[int]) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(1.0, 2.0))]))
    redraws.clear()
    for i in range(100):
        strip.lines[0].series.append(T0 + 2 + i, 50.0)
    strip.refresh()
    strip.grab()
    assert redraws == [1]


def test_clock_set_back_causes_full_redraw(qtbot: QtBot, redraws: list[int]) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(*[5.0] * 60))]))
    redraws.clear()
    feed(strip, 50.0, step=-30.0)
    strip.grab()
    assert redraws == [1]


def test_hidden_chart_draws_nothing_and_catches_up(qtbot: QtBot, redraws: list[int]) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(1.0, 2.0))]))
    strip.hide()
    redraws.clear()
    for _ in range(10):
        feed(strip, 60.0)
    assert redraws == []
    strip.show()
    strip.grab()
    assert redraws == [1]
    assert strip.value_text == f"60{NBSP}%"


@pytest.mark.parametrize("theme_name", ["dark", "contrast-light", "contrast-dark"])
def test_theme_switch_redraws(qtbot: QtBot, redraws: list[int], theme_name: str) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(1.0, 2.0))]))
    redraws.clear()
    theme.apply_theme(theme_name)
    assert pixel(strip, T0 - 500, 75.0) == theme.role_color("surface")
    assert redraws


def test_text_size_redraws(qtbot: QtBot) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(1.0, 2.0))]))
    height = canvas_of(strip).height
    theme.apply_theme("light", 1.5)
    assert canvas_of(strip).height < height


def test_resize_redraws(qtbot: QtBot, redraws: list[int]) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(1.0, 2.0))]))
    width = canvas_of(strip).width
    strip.resize(500, 200)
    assert canvas_of(strip).width == width + 100


def test_high_resolution_screen(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(1.0, 2.0))]))
    width = canvas_of(strip).width
    monkeypatch.setattr(strip, "devicePixelRatioF", lambda: 2.0)
    QApplication.sendEvent(strip, QEvent(QEvent.Type.DevicePixelRatioChange))
    paper = canvas_of(strip)
    assert paper.width == 2 * width
    assert paper.pixmap.devicePixelRatio() == 2.0
    feed(strip, 50.0)
    assert canvas_of(strip) is paper


def test_axis_grows_with_the_values(qtbot: QtBot, redraws: list[int]) -> None:
    strip = shown(
        qtbot,
        StripChart(
            "Disk", [ChartLine(series(1e6, 2e6), "read"), ChartLine(series(1e6, 1e6), "write")], BYTE_RATE_QUANTITY
        ),
    )
    redraws.clear()
    feed(strip, 3e6)
    strip.grab()
    assert redraws == [1]
    assert strip._axis is not None
    assert strip._axis.labels[2] == f"4{NBSP}MB/s"


def test_threshold_is_drawn(qtbot: QtBot) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(1.0, 2.0))], threshold=80.0))
    paper = canvas_of(strip)
    row = math.floor(paper._y(80.0))
    colors = {paper.pixmap.toImage().pixelColor(x, row).name() for x in range(20)}
    assert colors == {theme.role_color("warn").name(), theme.role_color("surface").name()}  # Dashed


def test_names_metric_and_value_for_screen_readers(qtbot: QtBot) -> None:
    strip = shown(
        qtbot, StripChart("Disk", [ChartLine(series(1e6), "read"), ChartLine(series(2e6), "write")], BYTE_RATE_QUANTITY)
    )
    assert strip.accessibleName() == f"Disk: read 1.0{NBSP}MB/s, write 2.0{NBSP}MB/s"
    feed(strip, NAN)
    assert "Last seen" in strip.accessibleName()
    assert strip.value_text.startswith("Last seen")


def test_value_text_without_samples(qtbot: QtBot) -> None:
    assert shown(qtbot, StripChart("CPU", [ChartLine(Series())])).value_text == "—"
    assert shown(qtbot, StripChart("CPU")).accessibleName() == "CPU: no values yet"
    assert shown(qtbot, StripChart("CPU", [ChartLine(series(NAN))])).value_text == "Not responding"


def test_lines_and_quantity_can_be_replaced(qtbot: QtBot) -> None:
    strip = shown(qtbot, StripChart("Memory", [ChartLine(series(10.0, 10.0))]))
    strip.set_lines([ChartLine(series(50.0, 50.0))], memory_quantity(32 * 2**30))
    strip.grab()
    assert strip.value_text == f"16.0{NBSP}GiB"
    assert strip._axis is not None
    assert strip._axis.labels[2] == f"32{NBSP}GiB"


def test_opens_by_mouse_and_keyboard(qtbot: QtBot) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(1.0))]))
    opened: list[int] = []
    strip.activated.connect(lambda: opened.append(1))
    qtbot.mouseDClick(strip, Qt.MouseButton.LeftButton, pos=QPointF(50, 50).toPoint())
    for key in (Qt.Key.Key_Return, Qt.Key.Key_Space, Qt.Key.Key_X):
        qtbot.keyClick(strip, key)
    assert len(opened) == 3


def test_short_range_has_relative_time_labels(qtbot: QtBot) -> None:
    strip = shown(qtbot, StripChart("CPU", [ChartLine(series(1.0))], span_seconds=120.0))
    assert strip._time_labels() == (f"2{NBSP}min ago", f"1{NBSP}min ago", "now")


def wave(seed: int, base: float, spread: float) -> Series:
    rng = random.Random(seed)
    value = base
    out = Series()
    for i in range(900):
        value += (base - value) * 0.08 + rng.gauss(0, spread * 0.1) + spread * 0.02 * math.sin(i / 70 + seed)
        out.append(T0 + i, NAN if 480 <= i < 560 else max(0.5, value))
    return out


@pytest.mark.parametrize("theme_name", ["light", "dark"])
def test_screenshot(qtbot: QtBot, output: Path, theme_name: str) -> None:
    theme.apply_theme(theme_name)
    board = QWidget()
    qtbot.addWidget(board)
    theme.set_colors(board, Window="canvas")
    disk = [ChartLine(wave(8, 390e6, 90e6), "read"), ChartLine(wave(9, 150e6, 56e6), "write")]
    network = [ChartLine(wave(12, 21e6, 6e6), "in"), ChartLine(wave(14, 12e6, 4e6), "out")]
    strips = [
        StripChart("CPU", [ChartLine(wave(3, 30, 9))], PERCENT, threshold=80.0),
        StripChart("Memory", [ChartLine(wave(5, 55, 3))], memory_quantity(32 * 2**30), threshold=85.0),
        StripChart("Disk", disk, BYTE_RATE_QUANTITY),
        StripChart("Network", network, BYTE_RATE_QUANTITY),
    ]
    grid = QGridLayout(board)
    grid.setSpacing(12)
    for i, strip in enumerate(strips):
        grid.addWidget(strip, i // 2, i % 2)
    board.resize(780, 350)
    board.show()
    board.grab()
    for strip in strips:
        for i in range(40):
            for line in strip.lines:
                line.series.append(T0 + 900 + i, float(line.series.values[i + 100]))
            strip.refresh()
    feed(strips[0], NAN)
    assert board.grab().save(str(output / f"strip-{theme_name}.png"))


@pytest.mark.parametrize(("width", "own_row"), [(400, False), (240, True)])
def test_legend_moves_to_own_row_when_narrow(qtbot: QtBot, width: int, own_row: bool) -> None:
    strip = StripChart(
        "Datenträger",
        [ChartLine(series(1e5, 4e8), "lesen"), ChartLine(series(2e5, 3e8), "schreiben")],
        BYTE_RATE_QUANTITY,
    )
    qtbot.addWidget(strip)
    strip.resize(width, 130)
    strip.grab()
    card = strip._card
    assert card is not None
    assert (card.legend_rect.top() >= card.header.bottom()) is own_row
    assert card.legend_rect.bottom() <= card.plot_rect.top() + 1
