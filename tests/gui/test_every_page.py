"""Every page, dialog and menu, in each language, as small and as large as texts go: named, whole, translatable.

WALK_PICTURES=FOLDER leaves a picture of each place.
"""

from __future__ import annotations

import functools
import os
import re
import sys
import traceback
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from PySide6.QtCore import QSize
from PySide6.QtWidgets import QMenu, QWidget
from shiboken6 import isValid

from nasclustergui.core import i18n
from nasclustergui.core.settings import Settings
from nasclustergui.ui import theme
from nasclustergui.window import about_dialog
from tests.gui import all_dialogs, dialog_scenes, flaws
from tests.gui.recording_scenes import recording
from tests.gui.walk import Walk
from tests.gui.whole_window import open_window, settle

LOOKS = {"light": (1.0, QSize(1440, 900)), "dark": (2.0, QSize(1920, 1032))}  # text size, and the room of the screen
PARTS = functools.cache(about_dialog.parts)  # the same in each language
MADE_UP = (StopIteration, ValueError, KeyError)  # what examples that don't fit each other end in


class Marked(dict[str, Any]):
    """A catalogue; what passes through `_()` gets a mark that takes no room."""

    def get(self, key: str, default: Any = None) -> Any:
        """As `dict.get`."""
        found = super().get(key, default)
        return _marked(found) if isinstance(found, str) else list(map(_marked, found))


def _marked(text: str) -> str:
    """At both ends: some texts are shown in two parts, with a name between them."""
    return flaws.MARK + text + flaws.MARK


@pytest.fixture(params=i18n.languages())
def language(request: pytest.FixtureRequest) -> Iterator[str]:
    """The program speaks it, with marks."""
    i18n.set_language(request.param)
    plain = i18n._texts
    i18n._texts = Marked(plain)
    yield request.param
    i18n._texts = plain
    i18n.set_language("en")


def _picture(window: QWidget, name: str) -> None:
    folder = os.environ.get("WALK_PICTURES")
    if folder:
        window.grab().save(str(Path(folder, re.sub(r"\W+", "-", name)[-120:] + ".png")))


def end(dialog: QWidget) -> None:
    """Delete one that the program didn't open; each that is left makes all that follows slower."""
    if isValid(dialog):
        dialog.deleteLater()


@pytest.mark.qt_no_exception_capture
@pytest.mark.qt_log_ignore("does not support grabbing the keyboard", extend=True)
@pytest.mark.parametrize("look", LOOKS)
def test_every_page(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, language: str, look: str) -> None:
    found: dict[str, str] = {}
    unexpected: list[str] = []
    scale, size = LOOKS[look]

    def see(window: QWidget, way: str) -> None:
        if isinstance(window, QMenu):
            assert all(action.text() or action.isSeparator() for action in window.actions()), way
            found.update(dict.fromkeys(flaws.untranslated(window), way))
            return
        _picture(window, f"{language}-{look}-{way}")
        for flaw in flaws.every(window):
            found.setdefault(flaw, way)

    def failed(_kind: object, error: BaseException, _trace: object) -> None:
        if not isinstance(error, MADE_UP) and "Mock" not in str(error):
            unexpected.append("".join(traceback.format_exception(error)))

    monkeypatch.setattr(sys, "excepthook", failed)
    theme.use(look, scale)
    monkeypatch.setattr(about_dialog, "parts", PARTS)
    behind = open_window(monkeypatch, size)
    behind.program.settings = Settings(theme=look, text_scale=round(100 * scale))  # used anew when one is changed
    behind.frame.setUpdatesEnabled("WALK_PICTURES" in os.environ)  # nobody looks
    walk = Walk(behind.frame, see, lambda: settle(behind.jobs))
    walk.reopen = lambda: behind.space is not None and behind.space.run_action("gluster.healing:data")
    walk.everywhere()
    for n, dialog in enumerate(dialog_scenes.scenes(behind, tmp_path)):
        dialog.open()
        walk.see(f"{type(dialog).__name__} {n}")
        end(dialog)
    behind.open_recording(recording(tmp_path / "office.nasrec"))
    walk.settle()
    see(behind.frame, "recording")
    assert behind.player is not None
    behind.player.compare()
    walk.see("compare")
    for dialog in all_dialogs.rest(walk.dialogs, behind.frame, behind.jobs):
        dialog.open()
        walk.see(type(dialog).__name__)
        end(dialog)
    behind.show_welcome()
    walk.settle()
    see(behind.frame, "welcome")
    behind.frame.close()
    assert (theme.name(), theme.scale()) == (look, scale)
    assert not found, "\n".join(f"{flaw}   [{way}]" for flaw, way in found.items())
    assert not unexpected, "\n".join(unexpected)
