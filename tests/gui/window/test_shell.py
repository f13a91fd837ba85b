"""The parts of the main window: sidebar, page header, status bar, banner and F6 navigation."""

from pathlib import Path

import pytest
from PySide6.QtCore import QPoint, Qt
from PySide6.QtGui import QColor
from PySide6.QtWidgets import QApplication, QComboBox, QLineEdit, QPushButton, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.profile import Environment
from nasclustergui.ui.focus import FocusRegions
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.widgets.environment import EnvironmentStripe, environment_tag
from nasclustergui.ui.widgets.parts import ElidedLabel, Label, button, col, row
from nasclustergui.ui.widgets.sidebar import PageEntry, Sidebar
from nasclustergui.ui.widgets.status_bar import StatusBar
from nasclustergui.window.main_window import PageHeader

PAGES = [
    PageEntry("overview", "layout-dashboard", "Overview"),
    PageEntry("nodes", "server", "Nodes"),
    PageEntry(""),
    PageEntry("jobs", "list-checks", "Jobs"),
]


@pytest.fixture
def side(qtbot: QtBot) -> Sidebar:
    out = Sidebar(PAGES)
    qtbot.addWidget(out)
    out.resize(240, 500)
    out.show()
    return out


def test_page_is_selected_by_mouse_or_arrow_keys(qtbot: QtBot, side: Sidebar) -> None:
    chosen: list[str] = []
    side.current_changed.connect(chosen.append)
    side.set_current("overview")
    at = side.view.visualRect(side.view.model().index(1, 0)).center()
    qtbot.mouseClick(side.view.viewport(), Qt.MouseButton.LeftButton, pos=at)
    qtbot.keyClick(side.view, Qt.Key.Key_Down)
    assert chosen == ["overview", "nodes", "jobs"]
    assert side.current() == "jobs"
    with pytest.raises(KeyError):
        side.set_current("ceph")


def test_badges_are_accessible_and_repaint_only_their_row(side: Sidebar) -> None:
    changed_rows: list[int] = []
    side.view.model().dataChanged.connect(lambda a, b: changed_rows.append(a.row()))
    side.set_badge("jobs", 2, "busy")
    side.set_badge("jobs", 2, "busy")
    assert changed_rows == [3]
    role = Qt.ItemDataRole.AccessibleTextRole
    assert side.view.model().index(3, 0).data(role) == "Jobs, 2 problems"
    side.set_badge("jobs", 0, "ok")
    assert side.view.model().index(3, 0).data(role) == "Jobs"


def test_narrow_window_shows_only_icons(side: Sidebar) -> None:
    side.adapt_to_width(1440)
    assert side.width() == 240
    side.adapt_to_width(1100)
    assert side.width() == 56
    assert side.view.model().index(1, 0).data(Qt.ItemDataRole.ToolTipRole) == "Nodes"
    theme.apply_theme("light", 1.5)
    side.adapt_to_width(1440)
    assert side.width() == 84


def test_cluster_name_is_a_button(qtbot: QtBot, side: Sidebar) -> None:
    side.header.set_cluster("fra-storage", Environment.TEST, "7 nodes · Frankfurt")
    assert side.header.accessibleName() == "Cluster fra-storage, TEST"
    with qtbot.waitSignal(side.header.clicked):
        qtbot.mouseClick(side.header, Qt.MouseButton.LeftButton)
    side.header.setFocus()
    with qtbot.waitSignal(side.header.clicked):
        qtbot.keyClick(side.header, Qt.Key.Key_Space)


def test_page_header_updates_in_place_and_collapses_its_actions(qtbot: QtBot) -> None:
    create = button("Create volume…", "primary", "plus")
    scan = button("Import…", "quiet", "download")
    head = PageHeader("GlusterFS", "5 volumes", [QComboBox(), scan, create])
    qtbot.addWidget(head)
    head.resize(900, 60)
    head.show()
    assert create.isVisible()
    assert scan.isVisible()
    head.subtitle.set_text("6 volumes")
    assert [w.text() for w in head.findChildren(ElidedLabel)] == ["6 volumes"]
    head.resize(head.minimumSizeHint())
    assert create.isVisible()
    assert not scan.isVisible()


def texts(widget: QWidget) -> list[str]:
    return [w.text() for w in widget.findChildren(Label) if w.isVisible()]


def test_status_bar_distinguishes_live_from_stale(qtbot: QtBot) -> None:
    bar = StatusBar()
    qtbot.addWidget(bar)
    bar.show()
    bar.set_live(0.0, 5.0)
    assert texts(bar) == ["Live"]
    bar.set_stale(0.0)
    assert texts(bar)[0].startswith("Stale since ")
    bar.set_stale(None)
    assert texts(bar) == ["No data yet"]


def test_status_bar_hints_are_clickable(qtbot: QtBot) -> None:
    bar = StatusBar()
    qtbot.addWidget(bar)
    bar.resize(800, 28)
    bar.show()
    bar.set_hints([("Ctrl+K", "Find or run"), ("Ctrl+J", "Jobs")])
    hint = next(w for w in bar.findChildren(ElidedLabel) if w.text() == "Ctrl+J  Jobs")
    qtbot.waitUntil(hint.isVisible)
    with qtbot.waitSignal(bar.hint_clicked) as clicked:
        qtbot.mouseClick(hint, Qt.MouseButton.LeftButton, pos=QPoint(5, 5))
    assert clicked.args == ["Ctrl+J"]


@pytest.mark.parametrize("times", [1, 20])
def test_status_bar_elides_only_a_long_reason(qtbot: QtBot, output: Path, times: int) -> None:
    bar = StatusBar()
    qtbot.addWidget(bar)
    bar.resize(1200, 28)
    bar.set_stale(0.0, "node1: no sign of life. " * times)
    bar.set_lock_text("Cluster lock unavailable", "unknown")
    bar.set_jobs("1 job: heal data 78 %")
    bar.set_hints([("F5", "Refresh"), ("Ctrl+J", "Jobs")])
    bar.show()
    bar.grab().save(str(output / f"status-bar-{times}.png"))
    cut = [each for each in bar.findChildren(ElidedLabel) if each.width() < each.sizeHint().width()]
    assert cut == ([bar._detail] if times > 1 else [])


def test_clicking_running_jobs_opens_the_dock(qtbot: QtBot) -> None:
    bar = StatusBar()
    qtbot.addWidget(bar)
    bar.resize(800, 28)
    bar.show()
    bar.set_jobs("1 job: heal data 78 %")
    with qtbot.waitSignal(bar.jobs_clicked):
        qtbot.mouseClick(bar._jobs_label, Qt.MouseButton.LeftButton, pos=QPoint(5, 5))
    bar.set_jobs("")
    assert not bar._jobs_label.isVisible()


@pytest.mark.parametrize("environment", list(Environment))
def test_banner_shows_the_environment_and_is_hatched_outside_production(qtbot: QtBot, environment: Environment) -> None:
    band = EnvironmentStripe(environment, height=12)
    qtbot.addWidget(band)
    band.resize(60, 12)
    image = band.grab().toImage()
    seen = {image.pixelColor(x, 6).name() for x in range(60)}
    assert theme.role_color(f"band_{environment}").name() in seen
    assert (len(seen) == 1) == (environment is Environment.PROD)


def test_tag_stays_readable_on_a_custom_banner_colour(qtbot: QtBot) -> None:
    band = EnvironmentStripe(Environment.PROD, "#FFE066")
    qtbot.addWidget(band)
    band.resize(60, 4)
    assert band.grab().toImage().pixelColor(5, 2) == QColor("#FFE066")
    tag = environment_tag(Environment.PROD, "#FFE066")
    qtbot.addWidget(tag)
    image = tag.grab().toImage()
    seen = {image.pixelColor(x, y).name() for x in range(image.width()) for y in range(image.height())}
    assert theme.role_color("text").name() in seen


def test_f6_cycles_through_regions_and_skips_hidden_ones(qtbot: QtBot) -> None:
    first = QPushButton("a")
    second = QLineEdit()
    third = QPushButton("c")
    boxes = [QWidget(), QWidget(), QWidget()]
    for widget, inner in zip(boxes, (first, second, third), strict=True):
        widget.setLayout(row(inner))
    window = QWidget()
    window.setLayout(col(*boxes))
    qtbot.addWidget(window)
    regions = FocusRegions(window, boxes)
    window.show()
    window.activateWindow()
    qtbot.waitUntil(window.isActiveWindow)
    first.setFocus()
    qtbot.keyClick(first, Qt.Key.Key_F6)
    assert QApplication.focusWidget() is second
    boxes[2].hide()
    regions.move_focus(1)
    assert QApplication.focusWidget() is first
    boxes[2].show()
    qtbot.keyClick(first, Qt.Key.Key_F6, Qt.KeyboardModifier.ShiftModifier)
    assert QApplication.focusWidget() is third
