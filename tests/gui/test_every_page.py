"""Visit every page, dialog and menu in each language and text size, checking for unnamed, clipped or untranslated text.

The first test of a language and appearance walks through the window, and the others use its findings.
Set WALK_PICTURES=FOLDER to save a screenshot of each.
"""

import functools
import gettext
import itertools
import os
import re
import sys
import traceback
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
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
from tests.gui.widget_checks import find_squeezed_tables, find_truncated, find_unnamed, find_untranslated
from tests.support.recording_scenes import recording

pytestmark = [
    pytest.mark.extended,
    pytest.mark.qt_no_exception_capture,
    pytest.mark.qt_log_ignore("does not support grabbing the keyboard", extend=True),
]

# text scale and available screen size, by theme
APPEARANCES = {"light": (1.0, QSize(1440, 900)), "dark": (2.0, QSize(1920, 1032))}
# Each walk takes minutes. These two include the longest texts at the largest size.
WALKS_IN_CI = (("en", "light"), ("de", "dark"))
WALKS = [
    pytest.param(walk, id="-".join(walk), marks=() if walk in WALKS_IN_CI else pytest.mark.long)
    for walk in itertools.product(i18n.languages(), APPEARANCES)
]
SMALL_SCREEN = QSize(1366, 768) - ASSUMED_PANEL_SIZE - WINDOW_FRAME_SIZE
PARTS = functools.cache(about_dialog.read_licensed_components)  # the same in every language
EXAMPLE_ERRORS = (StopIteration, ValueError, KeyError)  # errors caused by generated examples that do not fit together
Check = Callable[[QWidget, Sequence[QWidget]], list[str]]  # finds flaws in a window, given its visible controls
CHECKS = (find_unnamed, find_truncated, find_untranslated, find_squeezed_tables)


class Findings:
    """What one walk found.

    Attributes:
        flaws: For each check, its flaws and the path on which each was first seen.
        errors: The tracebacks of unexpected exceptions.
    """

    def __init__(self) -> None:
        self.flaws: dict[Check, dict[str, str]] = defaultdict(dict)
        self.errors: list[str] = []

    def run_checks(self, checks: Sequence[Check], window: QWidget, path: str) -> None:
        controls = list(widget_checks.visible_controls(window))  # collected only once, because that is the slow part
        for check in checks:
            for flaw in check(window, controls):
                self.flaws[check].setdefault(flaw, path)

    def assert_no_flaws(self, *checks: Check) -> None:
        lines = [f"{flaw}   [{path}]" for check in checks for flaw, path in self.flaws[check].items()]
        assert not lines, "\n".join(lines)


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


@contextmanager
def marked_language(language: str) -> Iterator[None]:
    """Switch to the language, with markers."""
    i18n.set_language(language)
    plain = i18n._translations
    i18n._translations = MarkingCatalogue()
    i18n._translations.add_fallback(plain)
    try:
        yield
    finally:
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


@pytest.fixture(scope="module")
def finished_walks() -> dict[tuple[str, str], Findings]:
    """The walks run within a test, because a fixture of the module would not have the tests' own home and theme."""
    return {}


@pytest.fixture(params=WALKS)
def findings(
    request: pytest.FixtureRequest,
    finished_walks: dict[tuple[str, str], Findings],
    monkeypatch: pytest.MonkeyPatch,
    tmp_path: Path,
) -> Findings:
    language, look = request.param
    if (language, look) not in finished_walks:
        scale, size = APPEARANCES[look]
        with marked_language(language):
            found = check_everything(monkeypatch, tmp_path, f"{language}-{look}", look, scale, size, CHECKS)
        finished_walks[language, look] = found
    return finished_walks[language, look]


def test_every_control_has_a_name_and_is_reached_by_keyboard(findings: Findings) -> None:
    findings.assert_no_flaws(find_unnamed)


def test_no_text_is_truncated(findings: Findings) -> None:
    findings.assert_no_flaws(find_truncated)


def test_every_text_is_translated(findings: Findings) -> None:
    findings.assert_no_flaws(find_untranslated)


def test_every_table_has_room_for_a_row(findings: Findings) -> None:
    findings.assert_no_flaws(find_squeezed_tables)


def test_no_click_raises_an_exception(findings: Findings) -> None:
    assert not findings.errors, "\n".join(findings.errors)


@pytest.mark.long
def test_largest_text_on_a_small_screen(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """Texts may be elided here, but every window fits the screen and every table shows a row."""

    def find_oversized(window: QWidget, _controls: Sequence[QWidget]) -> list[str]:
        return widget_checks.find_oversized(window, SMALL_SCREEN)

    checks = (find_oversized, find_squeezed_tables)
    with marked_language("de"):
        findings = check_everything(
            monkeypatch, tmp_path, "de-small", look="dark", scale=2.0, size=SMALL_SCREEN, checks=checks
        )
    findings.assert_no_flaws(*findings.flaws)
    assert not findings.errors, "\n".join(findings.errors)


def check_everything(
    monkeypatch: pytest.MonkeyPatch,
    tmp_path: Path,
    picture_prefix: str,
    look: str,
    scale: float,
    size: QSize,
    checks: Sequence[Check],
) -> Findings:
    """Visit every page, dialog and menu. Menus are only checked for untranslated text."""
    findings = Findings()

    def see(window: QWidget, path: str) -> None:
        if isinstance(window, QMenu):
            assert all(action.text() or action.isSeparator() for action in window.actions()), path
            findings.run_checks([find_untranslated], window, path)
            return
        _save_screenshot(window, f"{picture_prefix}-{path}")
        findings.run_checks(checks, window, path)

    def failed(_kind: object, error: BaseException, _trace: object) -> None:
        if not isinstance(error, EXAMPLE_ERRORS) and "Mock" not in str(error):
            findings.errors.append("".join(traceback.format_exception(error)))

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
    return findings
