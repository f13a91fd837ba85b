"""Visit every page, dialog and menu in each language and text size, checking for unnamed, clipped or untranslated text.

Set WALK_PICTURES=FOLDER to save a screenshot of each.
"""

from __future__ import annotations

import functools
import gettext
import itertools
import os
import re
import sys
import traceback
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path

import pytest
from PySide6.QtCore import QSize
from PySide6.QtGui import QDesktopServices
from PySide6.QtWidgets import QMenu, QWidget
from shiboken6 import isValid

from nasclustergui.core import i18n
from nasclustergui.core.settings import Settings
from nasclustergui.ui.screen_size import ASSUMED_PANEL_SIZE, WINDOW_FRAME_SIZE
from nasclustergui.ui.theme import manager as theme
from nasclustergui.window import about_dialog
from nasclustergui.window.cluster_opener import ClusterOpener
from tests.gui import all_dialogs, dialog_scenes, widget_checks
from tests.gui.walk import Walk
from tests.gui.whole_window import open_window, settle
from tests.support.recording_scenes import recording

pytestmark = pytest.mark.extended

# text scale and available screen size, by theme
APPEARANCES = {"light": (1.0, QSize(1440, 900)), "dark": (2.0, QSize(1920, 1032))}
# Each walk takes minutes. These two include the longest texts at the largest size.
WALKS_IN_CI = (("en", "light"), ("de", "dark"))
WALKS = [
    pytest.param(*walk, marks=() if walk in WALKS_IN_CI else pytest.mark.long)
    for walk in itertools.product(i18n.languages(), APPEARANCES)
]
SMALL_SCREEN = QSize(1366, 768) - ASSUMED_PANEL_SIZE - WINDOW_FRAME_SIZE
PARTS = functools.cache(about_dialog.read_licensed_components)  # the same in every language
EXAMPLE_ERRORS = (StopIteration, ValueError, KeyError)  # errors caused by generated examples that do not fit together


class MarkingCatalogue(gettext.NullTranslations):
    """A catalogue that adds a zero-width marker to every translation of its fallback."""

    def gettext(self, message: str) -> str:
        return _marked(super().gettext(message))

    def pgettext(self, context: str, message: str) -> str:
        return _marked(super().pgettext(context, message))

    def ngettext(self, singular: str, plural: str, n: int) -> str:
        return _marked(super().ngettext(singular, plural, n))


def _marked(text: str) -> str:
    """Mark both ends, because some texts are shown in two parts around a name."""
    return widget_checks.MARK + text + widget_checks.MARK


@pytest.fixture
def language(request: pytest.FixtureRequest) -> Iterator[str]:
    """Switch to the language, with markers."""
    i18n.set_language(request.param)
    plain = i18n._translations
    i18n._translations = MarkingCatalogue()
    i18n._translations.add_fallback(plain)
    yield request.param
    i18n._translations = plain
    i18n.set_language("en")


def _save_screenshot(window: QWidget, name: str) -> None:
    folder = os.environ.get("WALK_PICTURES")
    if folder:
        window.grab().save(str(Path(folder, re.sub(r"\W+", "-", name)[-120:] + ".png")))


def delete_dialog(dialog: QWidget) -> None:
    """Delete a dialog that the test created. Leftover dialogs slow down everything that follows."""
    if isValid(dialog):
        dialog.deleteLater()


def reopen_volume(opener: ClusterOpener) -> None:
    """Show the volume's page again. Unlike a button's errors, those of this call do not pass through the hook."""
    if opener.workspace is not None:
        with suppress(*EXAMPLE_ERRORS):
            opener.workspace.run_action("gluster.healing:data")


@pytest.mark.qt_no_exception_capture
@pytest.mark.qt_log_ignore("does not support grabbing the keyboard", extend=True)
@pytest.mark.parametrize(("language", "look"), WALKS, indirect=["language"])
def test_every_page(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, language: str, look: str) -> None:
    scale, size = APPEARANCES[look]
    check_everything(monkeypatch, tmp_path, f"{language}-{look}", look, scale, size, widget_checks.all_flaws)


@pytest.mark.qt_no_exception_capture
@pytest.mark.qt_log_ignore("does not support grabbing the keyboard", extend=True)
@pytest.mark.long
@pytest.mark.parametrize("language", ["de"], indirect=True)
def test_largest_text_on_a_small_screen(monkeypatch: pytest.MonkeyPatch, tmp_path: Path, language: str) -> None:
    """Texts may be elided here, but every window fits the screen and every table shows a row."""

    def find_flaws(window: QWidget) -> list[str]:
        return [*widget_checks.find_oversized(window, SMALL_SCREEN), *widget_checks.find_squeezed_tables(window)]

    check_everything(
        monkeypatch, tmp_path, f"{language}-small", look="dark", scale=2.0, size=SMALL_SCREEN, find_flaws=find_flaws
    )


def check_everything(
    monkeypatch: pytest.MonkeyPatch,
    tmp_path: Path,
    picture_prefix: str,
    look: str,
    scale: float,
    size: QSize,
    find_flaws: Callable[[QWidget], list[str]],
) -> None:
    """Visit every page, dialog and menu, and fail with all the flaws that were found."""
    found: dict[str, str] = {}
    unexpected: list[str] = []

    def see(window: QWidget, path: str) -> None:
        if isinstance(window, QMenu):
            assert all(action.text() or action.isSeparator() for action in window.actions()), path
            found.update(dict.fromkeys(widget_checks.find_untranslated(window), path))
            return
        _save_screenshot(window, f"{picture_prefix}-{path}")
        for flaw in find_flaws(window):
            found.setdefault(flaw, path)

    def failed(_kind: object, error: BaseException, _trace: object) -> None:
        if not isinstance(error, EXAMPLE_ERRORS) and "Mock" not in str(error):
            unexpected.append("".join(traceback.format_exception(error)))

    monkeypatch.setattr(sys, "excepthook", failed)
    theme.apply_theme(look, scale)
    monkeypatch.setattr(about_dialog, "read_licensed_components", PARTS)
    monkeypatch.setattr(QDesktopServices, "openUrl", lambda _url: True)  # "Open in Grafana" would start a browser
    opener = open_window(monkeypatch, size)
    # reapplied whenever a setting is changed
    opener.app_features.settings = Settings(theme=look, text_scale=round(100 * scale))
    opener.main_window.setUpdatesEnabled("WALK_PICTURES" in os.environ)  # painting is only needed for screenshots
    walk = Walk(opener.main_window, see, lambda: settle(opener.jobs))
    walk.reopen = functools.partial(reopen_volume, opener)
    walk.visit_all_pages()
    for n, dialog in enumerate(dialog_scenes.unreachable_dialogs(opener, tmp_path)):
        dialog.open()
        walk.visit_opened(f"{type(dialog).__name__} {n}")
        delete_dialog(dialog)
    opener.open_recording(recording(tmp_path / "office.nasrec"))
    walk.settle()
    see(opener.main_window, "recording")
    assert opener.player is not None
    opener.player.compare()
    walk.visit_opened("compare")
    for dialog in all_dialogs.remaining_dialogs(walk.dialogs, opener.main_window, opener.jobs):
        dialog.open()
        walk.visit_opened(type(dialog).__name__)
        delete_dialog(dialog)
    opener.show_welcome()
    walk.settle()
    see(opener.main_window, "welcome")
    opener.main_window.close()
    assert (theme.theme_name(), theme.text_scale_factor()) == (look, scale)
    assert not found, "\n".join(f"{flaw}   [{path}]" for flaw, path in found.items())
    assert not unexpected, "\n".join(unexpected)
