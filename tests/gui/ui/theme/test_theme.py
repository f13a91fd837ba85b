"""The theme: live switching, scaling with the text size, and following the desktop."""

import pytest
from PySide6.QtCore import QSize, Qt
from PySide6.QtGui import QFontDatabase, QFontInfo, QImage
from PySide6.QtWidgets import QApplication, QCheckBox, QFocusFrame, QLineEdit, QMenu, QPushButton, QVBoxLayout, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.ui.theme import icons, style, tokens
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.manager import STATE_ICON_AND_COLOR, STATE_SORT_RANK
from nasclustergui.ui.widgets.parts import Badge, Button, Label, Panel, Tree, col


def colors_of(widget: QWidget) -> set[str]:
    image = widget.grab().toImage().convertToFormat(QImage.Format.Format_RGB32)
    return {image.pixelColor(x, y).name() for x in range(0, image.width(), 2) for y in range(image.height())}


def test_fonts_are_the_bundled_ones() -> None:
    theme.font("mono")  # Loaded on first use
    assert {tokens.SANS, tokens.MONO} <= set(QFontDatabase.families())
    assert QFontInfo(theme.font("body")).family() == tokens.SANS
    assert QFontInfo(theme.font("mono")).family() == tokens.MONO
    assert theme.font("title").pixelSize() == 20


def test_installing_style_twice_changes_nothing(qapp: QApplication) -> None:
    before = qapp.style()
    style.install_style(qapp)
    assert qapp.style() is before


@pytest.mark.parametrize("name", tokens.THEMES)
def test_a_live_switch_repaints_what_is_on_screen(qtbot: QtBot, name: str) -> None:
    text = Label("Volume data", "heading")
    badge = Badge("critical", "Disk failed")
    card = Panel(col(text, badge, Button("Delete", "danger"), margins=(8, 8, 8, 8)))
    qtbot.addWidget(card)
    card.show()
    theme.apply_theme(name)
    seen = colors_of(card)
    colors = tokens.THEMES[name]
    for role in ("surface", "text", "critical", "critical_fill"):
        assert colors[role].lower() in seen, role


def test_text_size_scales_fonts_buttons_and_rows(qtbot: QtBot) -> None:
    button = Button("Edit…")
    text = Label("Edit…")
    tree = Tree([("Name", -1), ("Size", 84)])
    for widget in (button, text, tree):
        qtbot.addWidget(widget)
    before = button.sizeHint(), text.sizeHint().height(), tree.header().height()
    theme.apply_theme("light", 1.5)
    assert button.sizeHint().height() == 48
    assert button.sizeHint().width() > before[0].width() * 1.25
    assert text.sizeHint().height() > before[1]
    assert (tree.header().height(), tree.columnWidth(1)) == (45, 126)
    theme.apply_theme("light", 9.0)
    assert theme.text_scale_factor() == 2.0


def test_reduce_motion_stops_all_motion() -> None:
    assert theme.animations_enabled()
    theme.apply_theme("light", 1.0, reduce_motion=True)
    assert not theme.animations_enabled()


def test_system_theme_follows_desktop(monkeypatch: pytest.MonkeyPatch, qapp: QApplication) -> None:
    monkeypatch.setattr(theme, "system_theme", lambda: "dark")
    theme.apply_theme("system")
    assert theme.theme_name() == "dark"
    monkeypatch.setattr(theme, "system_theme", lambda: "contrast-light")
    qapp.styleHints().colorSchemeChanged.emit(Qt.ColorScheme.Light)
    assert theme.theme_name() == "contrast-light"
    theme.apply_theme("dark")
    qapp.styleHints().colorSchemeChanged.emit(Qt.ColorScheme.Light)
    assert theme.theme_name() == "dark"


def test_every_state_has_an_icon_colours_and_a_rank() -> None:
    assert set(STATE_ICON_AND_COLOR) == set(STATE_SORT_RANK)
    for state, (icon, role) in STATE_ICON_AND_COLOR.items():
        assert icons.svg_source(icon)
        assert theme.state_color(state).isValid()
        assert theme.state_tint(state) != theme.state_color(state), role


def test_icons_of_menus_follow_the_theme(qtbot: QtBot) -> None:
    icon = theme.icon("trash-2", "text")
    light = icon.pixmap(QSize(32, 32)).toImage()
    theme.apply_theme("dark")
    dark = icon.pixmap(QSize(32, 32)).toImage()
    assert light.size() == dark.size()
    assert light != dark
    menu = QMenu()
    qtbot.addWidget(menu)
    menu.addAction(icon, "Delete…")
    assert tokens.THEMES["dark"]["text"].lower() in colors_of(menu)


def test_an_icon_that_is_not_bundled_is_an_error() -> None:
    with pytest.raises(FileNotFoundError):
        icons.pixmap("no-such-icon", "#000000", 16)


def test_focus_ring_appears_for_keyboard_but_not_mouse(qtbot: QtBot) -> None:
    window = QWidget()
    layout = QVBoxLayout(window)
    first = QPushButton("One")
    second = QPushButton("Two")
    check = QCheckBox("Three")
    for widget in (first, second, check):
        layout.addWidget(widget)
    qtbot.addWidget(window)
    window.show()
    window.activateWindow()
    qtbot.waitUntil(window.isActiveWindow)
    qtbot.mouseClick(second, Qt.MouseButton.LeftButton)
    assert not [f for f in window.findChildren(QFocusFrame) if f.widget() is not None]
    second.setFocus()
    qtbot.keyClick(second, Qt.Key.Key_Tab)
    rings = [f for f in window.findChildren(QFocusFrame) if f.isVisible()]
    assert [ring.widget() for ring in rings] == [check]
    assert rings[0].geometry() == check.geometry().adjusted(-3, -3, 3, 3)


def test_an_invalid_field_is_outlined_in_red(qtbot: QtBot) -> None:
    field = QLineEdit("My Volume")
    qtbot.addWidget(field)
    field.setProperty("invalid", True)
    assert tokens.THEMES["light"]["critical"].lower() in colors_of(field)


def test_wrapped_label_height_follows_its_text(qtbot):
    text = Label("brick " * 40, wrap=True)
    qtbot.addWidget(text)
    high = text.heightForWidth(200)
    assert text.heightForWidth(200) == high > text.heightForWidth(400)
    text.set_text("brick")
    low = text.heightForWidth(200)
    assert low < high
    text.setText("brick " * 40)
    assert text.heightForWidth(200) == high
