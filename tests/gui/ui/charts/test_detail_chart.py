"""The detail chart: zooming, panning and the cursor, by mouse and keyboard."""

import math
from pathlib import Path

import numpy as np
import pytest
from PySide6.QtCore import QPointF, Qt
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core.series import Series
from nasclustergui.core.units import NBSP
from nasclustergui.ui.charts import detail_chart
from nasclustergui.ui.charts.axis import BYTE_RATE_QUANTITY, PERCENT, Quantity
from nasclustergui.ui.charts.detail_chart import DetailChart, DetailChartDialog, preload
from nasclustergui.ui.charts.strip_chart import ChartLine, StripChart
from nasclustergui.ui.theme import manager as theme

T0 = 1_700_000_000.0


def series(count: int = 3600, gap: slice = slice(0, 0)) -> Series:
    out = Series()
    for i in range(count):
        out.append(T0 + i, math.nan if gap.start <= i < gap.stop else 50 + 30 * math.sin(i / 50))
    return out


def build_chart(qtbot: QtBot, title: str, *lines: ChartLine, quantity: Quantity = PERCENT) -> DetailChart:
    strip = StripChart("", lines, quantity, threshold=80.0)
    qtbot.addWidget(strip)
    chart = DetailChart(strip, title)
    qtbot.addWidget(chart)
    return chart


@pytest.fixture
def chart(qtbot: QtBot) -> DetailChart:
    preload()
    assert detail_chart._loaded.wait(60)
    chart = build_chart(qtbot, "CPU of node1", ChartLine(series(gap=slice(3000, 3100))))
    chart.resize(800, 400)
    chart.show()
    QApplication.processEvents()
    return chart


def newest(chart: DetailChart) -> float:
    return chart.lines[0].series.last_time


def test_shows_last_15_minutes_by_default(chart: DetailChart) -> None:
    start, end = chart.visible_range()
    assert end == pytest.approx(newest(chart))
    assert end - start == pytest.approx(900.0)


def test_waits_for_pyqtgraph_without_blocking(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch) -> None:
    assert detail_chart._loaded.wait(60)
    monkeypatch.setattr(detail_chart, "_loaded", type(detail_chart._loaded)())
    chart = build_chart(qtbot, "CPU", ChartLine(series(10)))
    chart.refresh()
    for key in (Qt.Key.Key_Plus, Qt.Key.Key_Left, Qt.Key.Key_Home):
        qtbot.keyClick(chart, key)
    assert chart._plot is None
    detail_chart._loaded.set()
    qtbot.waitUntil(lambda: chart._plot is not None)
    assert chart.accessibleName().startswith("CPU")


def test_view_follows_new_values(chart: DetailChart) -> None:
    chart.lines[0].series.append(newest(chart) + 60, 10.0)
    chart.refresh()
    assert chart.visible_range()[1] == pytest.approx(newest(chart))


def test_view_of_past_does_not_follow(chart: DetailChart, qtbot: QtBot) -> None:
    qtbot.keyClick(chart, Qt.Key.Key_PageUp)
    before = chart.visible_range()
    assert before[1] < newest(chart) - 300
    chart.lines[0].series.append(newest(chart) + 1, 10.0)
    chart.refresh()
    assert chart.visible_range() == pytest.approx(before)
    qtbot.keyClick(chart, Qt.Key.Key_End)
    assert chart.visible_range()[1] == pytest.approx(newest(chart))


def test_keys_zoom_and_show_everything(chart: DetailChart, qtbot: QtBot) -> None:
    qtbot.keyClick(chart, Qt.Key.Key_Plus)
    start, end = chart.visible_range()
    assert end - start == pytest.approx(450.0)
    qtbot.keyClick(chart, Qt.Key.Key_Minus)
    start, end = chart.visible_range()
    assert end - start == pytest.approx(900.0, rel=0.1)
    qtbot.keyClick(chart, Qt.Key.Key_Home)
    start, end = chart.visible_range()
    assert (start, end) == pytest.approx((T0, T0 + 3599))


def test_pan_and_zoom_stay_within_data(chart: DetailChart, qtbot: QtBot) -> None:
    for key in (Qt.Key.Key_PageUp, Qt.Key.Key_PageDown):
        for _ in range(20):
            qtbot.keyClick(chart, key)
        start, end = chart.visible_range()
        assert start >= T0 - 200
        assert end <= T0 + 3599 + 200
    for _ in range(20):
        qtbot.keyClick(chart, Qt.Key.Key_Plus)
    start, end = chart.visible_range()
    assert end - start >= 9.9


def test_range_buttons_set_the_range(chart: DetailChart, qtbot: QtBot) -> None:
    qtbot.mouseClick(chart._range_buttons[0], Qt.MouseButton.LeftButton)
    start, end = chart.visible_range()
    assert end - start == pytest.approx(300.0)
    assert [one.isChecked() for one in chart._range_buttons] == [True, False, False]


def test_cursor_reads_the_nearest_value(chart: DetailChart, qtbot: QtBot) -> None:
    chart.set_cursor(T0 + 3400.4)
    assert chart.cursor_at == T0 + 3400
    value = PERCENT.format_value(float(chart.lines[0].series.values[3400]))
    assert value in chart.accessibleName()
    assert value in chart._values_label.text()
    qtbot.keyClick(chart, Qt.Key.Key_Left)
    assert chart.cursor_at == T0 + 3399
    qtbot.keyClick(chart, Qt.Key.Key_Right)
    qtbot.keyClick(chart, Qt.Key.Key_Right)
    assert chart.cursor_at == T0 + 3401


def test_keyboard_cursor_scrolls_into_view(chart: DetailChart, qtbot: QtBot) -> None:
    chart.set_cursor(T0 + 100)
    qtbot.keyClick(chart, Qt.Key.Key_Left)
    start, end = chart.visible_range()
    assert start <= T0 + 99 <= end


def test_pointer_moves_the_cursor(chart: DetailChart) -> None:
    assert chart._plot is not None
    box = chart._plot._view_box.sceneBoundingRect()
    chart._plot._on_mouse(QPointF(box.center()))
    start, end = chart.visible_range()
    assert chart.cursor_at == pytest.approx((start + end) / 2, abs=2)
    chart._plot._on_mouse(QPointF(-50, -50))
    assert chart.cursor_at == pytest.approx((start + end) / 2, abs=2)


def test_downsampled_curve_keeps_peaks(chart: DetailChart) -> None:
    values = chart.lines[0].series
    values.append(newest(chart) + 1, 99.0)
    values.append(newest(chart) + 1, 50.0)
    chart.show_all()
    assert chart._plot is not None
    _x, y = chart._plot._curves[0].getData()
    assert len(y) < 3000
    assert np.nanmax(y) == pytest.approx(99.0)


def test_gap_is_not_bridged(chart: DetailChart) -> None:
    chart.show_all()
    assert chart._plot is not None
    x, y = chart._plot._curves[0].getData()
    inside = (x > T0 + 3005) & (x < T0 + 3095)
    assert np.isnan(y[inside]).all()
    boxes = [gap.rect() for gap in chart._plot._gaps if gap.isVisible()]
    assert [(b.left(), b.right()) for b in boxes] == [pytest.approx((T0 + 2999, T0 + 3100), abs=1)]


def test_zoomed_view_draws_every_value(chart: DetailChart) -> None:
    chart.show_newest(60.0)
    assert chart._plot is not None
    x, _y = chart._plot._curves[0].getData()
    assert len(x) >= 60


def test_handles_empty_series(qtbot: QtBot) -> None:
    preload()
    assert detail_chart._loaded.wait(60)
    chart = build_chart(qtbot, "CPU", ChartLine(Series()))
    chart.show()
    chart.set_cursor(T0)
    for key in (Qt.Key.Key_Home, Qt.Key.Key_Left, Qt.Key.Key_Plus):
        qtbot.keyClick(chart, key)
    assert chart.accessibleName() == "CPU, No values yet"


def test_accessible_name_includes_both_lines(qtbot: QtBot) -> None:
    read = Series()
    write = Series()
    for i in range(10):
        read.append(T0 + i, 1e6)
        write.append(T0 + i, 2e6)
    chart = build_chart(
        qtbot, "Disk of node1", ChartLine(read, "read"), ChartLine(write, "write"), quantity=BYTE_RATE_QUANTITY
    )
    assert f"read 1.0{NBSP}MB/s, write 2.0{NBSP}MB/s" in chart.accessibleName()


def test_dialog_follows_strip_chart(qtbot: QtBot) -> None:
    preload()
    assert detail_chart._loaded.wait(60)
    strip = StripChart("CPU", [ChartLine(series(100))], threshold=80.0)
    qtbot.addWidget(strip)
    dialog = DetailChartDialog(strip, "node1", strip)
    qtbot.addWidget(dialog)
    dialog.show()
    assert dialog.windowTitle() == "node1: CPU"
    strip.lines[0].series.append(T0 + 200, 12.0)
    dialog._timer.timeout.emit()
    assert f"12{NBSP}%" in dialog.chart.accessibleName()


@pytest.mark.parametrize("theme_name", ["light", "dark"])
def test_screenshot(qtbot: QtBot, chart: DetailChart, output: Path, theme_name: str) -> None:
    theme.apply_theme(theme_name)
    chart.show_all()
    chart.set_cursor(T0 + 1800)
    assert chart.grab().save(str(output / f"detail-chart-{theme_name}.png"))
