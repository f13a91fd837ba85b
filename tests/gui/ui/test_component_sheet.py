"""Render the component sheet in every theme, at 200 % and in German, into tests/output for visual review."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from PySide6.QtCore import QSize, Qt
from PySide6.QtGui import QImage
from PySide6.QtWidgets import QApplication, QPushButton, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.profile import Environment
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import tokens
from nasclustergui.ui.widgets.parts import Button, ElidedLabel, Label
from tests.gui import sheet_window
from tests.gui.ui import component_sheet, state_sheet

pytestmark = pytest.mark.extended

ROOT = Path(__file__).resolve().parents[3]


def save_screenshot(qtbot: QtBot, page: QWidget, size: QSize, path: Path) -> QImage:
    qtbot.addWidget(page)
    page.resize(size)
    page.show()
    page.activateWindow()
    QApplication.processEvents()
    focus = page.findChild(QPushButton, "focus")
    if focus is not None:
        focus.setFocus(Qt.FocusReason.ShortcutFocusReason)
    QApplication.processEvents()
    image = page.grab().toImage()
    assert image.save(str(path))
    return image


def truncated_texts(page: QWidget) -> list[str]:
    """Return the texts of labels and buttons that are truncated."""
    shown = (w for w in page.findChildren(QWidget) if w.isVisible() and isinstance(w, (Button, Label)))
    one_line = (w for w in shown if not (isinstance(w, Label) and w.wordWrap()))
    return [w.text() for w in one_line if w.width() < w.sizeHint().width()]


@pytest.mark.parametrize("name", tokens.THEMES)
def test_sheet_renders_in_every_theme(qtbot: QtBot, output: Path, name: str) -> None:
    theme.apply_theme(name)
    page = component_sheet.sheet()
    image = save_screenshot(qtbot, page, QSize(1200, 1010), output / f"sheet-{name}.png")
    assert image.pixelColor(2, 2) == theme.role_color("canvas")
    assert truncated_texts(page) == []
    save_screenshot(qtbot, state_sheet.states(), QSize(1200, 720), output / f"sheet-states-{name}.png")


@pytest.mark.parametrize(("name", "width", "scale"), [("light", 1440, 1.0), ("dark", 1280, 1.0), ("dark", 1100, 1.25)])
def test_window_with_table_has_no_truncated_text(
    qtbot: QtBot, output: Path, name: str, width: int, scale: float
) -> None:
    theme.apply_theme(name, scale)
    page = sheet_window.window(Environment.LAB if scale > 1 else Environment.PROD, width)
    image = save_screenshot(qtbot, page, QSize(width, 900), output / f"sheet-window-{name}-{width}.png")
    assert image.size() == QSize(width, 900)
    assert truncated_texts(page) == []


def test_german_at_150_percent(qtbot: QtBot, output: Path) -> None:
    theme.apply_theme("light", 1.5)
    page = component_sheet.sheet("de")
    save_screenshot(qtbot, page, page.sizeHint().expandedTo(QSize(1280, 800)), output / "sheet-german-150.png")
    assert truncated_texts(page) == []


def test_sheet_renders_at_double_resolution(output: Path) -> None:
    path = output / "sheet-200.png"
    program = (
        "from PySide6.QtWidgets import QApplication; app = QApplication([]);"
        "from nasclustergui.ui.theme.style import install_style; install_style(app);"
        "from tests.gui.ui import component_sheet;"
        "page = component_sheet.sheet(); page.resize(1200, 1010); page.show(); app.processEvents();"
        f"assert page.grab().save({str(path)!r})"
    )
    environment = {**os.environ, "QT_SCALE_FACTOR": "2", "PYTHONPATH": str(ROOT)}
    subprocess.run([sys.executable, "-c", program], cwd=ROOT, env=environment, check=True, timeout=60)
    assert QImage(str(path)).size() == QSize(2400, 2020)


def test_live_theme_switch_equals_fresh_start(qtbot: QtBot, output: Path) -> None:
    theme.apply_theme("light")
    switched = sheet_window.window()
    save_screenshot(qtbot, switched, QSize(1280, 900), output / "sheet-before-switch.png")
    theme.apply_theme("dark", 1.1)
    QApplication.processEvents()
    first = switched.grab().toImage()
    switched.hide()
    fresh = save_screenshot(qtbot, sheet_window.window(), QSize(1280, 900), output / "sheet-after-switch.png")
    assert first.size() == fresh.size()
    different = sum(
        first.pixel(x, y) != fresh.pixel(x, y) for x in range(0, first.width(), 3) for y in range(0, first.height(), 3)
    )
    assert different < 0.002 * first.width() * first.height() / 9


def test_elided_labels_shrink_before_window_grows(qtbot: QtBot) -> None:
    page = sheet_window.window(width=1280)
    qtbot.addWidget(page)
    assert page.minimumSizeHint().width() <= 1280
    assert page.findChildren(ElidedLabel)
