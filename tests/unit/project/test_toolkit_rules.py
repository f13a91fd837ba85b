"""Rules for the UI toolkit: only bundled icons, no style sheets, and a licence next to every bundled resource."""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

from nasclustergui.core.resources import bundled_path
from tests.support.source import calls

ICONS = {path.stem for path in bundled_path("icons").glob("*.svg")}
# function name -> position of the icon name argument
ICON_ARGUMENT_POSITIONS = {
    "Icon": 0,
    "icon": 0,
    "draw_icon": 1,
    "draw_line_icon": 1,
    "button": 2,
    "Button": 2,
    "Empty": 0,
    "PageEntry": 1,
}


def named_icons() -> Iterator[tuple[Path, str]]:
    for path, function, call in calls():
        names = [k.value for k in call.keywords if k.arg == "icon"]
        position = ICON_ARGUMENT_POSITIONS.get(function)
        if function == "Cell" and len(call.args) > 2:
            position = 2
        if position is not None and len(call.args) > position:
            names.append(call.args[position])
        for name in names:
            if isinstance(name, ast.Constant) and isinstance(name.value, str) and name.value:
                yield path, name.value


def test_every_used_icon_is_bundled() -> None:
    named = list(named_icons())
    assert len(named) > 30
    assert [(path.name, name) for path, name in named if name not in ICONS] == []


def test_no_style_sheets_are_used() -> None:
    assert [path.name for path, function, _call in calls() if function == "setStyleSheet"] == []


def test_texts_of_the_window_spell_no_modifier_keys() -> None:
    """macOS has other ones, so a shortcut is inserted with `native_shortcut_text`. A terminal has Ctrl everywhere."""
    texts = [
        argument.value
        for path, function, call in calls()
        if function in ("_", "N_", "ngettext", "pgettext") and "cli" not in (path.stem, path.parent.name)
        for argument in call.args
        if isinstance(argument, ast.Constant) and isinstance(argument.value, str)
    ]
    assert len(texts) > 1000
    assert [text for text in texts if re.search(r"\b(Ctrl|Alt|Shift)\+", text)] == []


def test_fonts_and_icons_have_licences() -> None:
    fonts = bundled_path("fonts")
    icons = bundled_path("icons")
    families = {path.name.split("_")[0] for path in fonts.glob("*.ttf")}
    assert families == {path.name.removesuffix("-OFL.txt") for path in fonts.glob("*-OFL.txt")}
    assert "ISC License" in (icons / "LICENSE").read_text(encoding="utf-8")
