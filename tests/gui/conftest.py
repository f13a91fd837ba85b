"""Fixtures for widget tests: start in English with the light theme, and let no widget outlive its test."""

import faulthandler
from collections.abc import Iterator
from functools import partialmethod
from unittest.mock import Mock

import pytest
from _pytest.faulthandler import fault_handler_stderr_fd_key
from PySide6.QtCore import QCoreApplication, QEvent
from PySide6.QtWidgets import QApplication
from pytestqt.qtbot import QtBot

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import set_language
from nasclustergui.ui.garbage import GarbageCollector
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style


@pytest.fixture(scope="session", autouse=True)
def _crash_traceback(pytestconfig: pytest.Config) -> None:
    """Show only the crashed thread. A list of all threads ends after 100 idle workers, before the GUI thread."""
    faulthandler.enable(file=pytestconfig.stash[fault_handler_stderr_fd_key], all_threads=False)


@pytest.fixture(scope="session")
def _style(qapp: QApplication) -> None:
    style.install_style(qapp)


@pytest.fixture(scope="session")
def _garbage(qapp: QApplication) -> GarbageCollector:
    return GarbageCollector(qapp)


@pytest.fixture(autouse=True)
def _display(request: pytest.FixtureRequest, qapp: QApplication) -> None:
    if request.node.get_closest_marker("x11") and qapp.platformName() != "xcb":
        pytest.skip("moves the real pointer; `./run test x11` runs it on a display of its own")


@pytest.fixture(autouse=True)
def _long_waits(monkeypatch: pytest.MonkeyPatch) -> None:
    """A wait ends as soon as its condition holds. The default limit of 5 s would time the test on a busy machine."""
    monkeypatch.setattr(QtBot, "waitUntil", partialmethod(QtBot.waitUntil, timeout=30_000))


@pytest.fixture(autouse=True)
def _no_health_checks(monkeypatch: pytest.MonkeyPatch) -> None:
    """Keep the list of clusters from connecting to the made-up addresses in the tests' profiles."""
    check = Mock(side_effect=NasError("Tests do not check clusters."))
    monkeypatch.setattr("nasclustergui.window.health_monitor.check_health", check)


@pytest.fixture(autouse=True)
def _theme(qapp: QApplication, _style: None, _garbage: GarbageCollector) -> Iterator[None]:
    """Delete closed widgets explicitly; without an event loop they would live on and slow down every theme change."""
    set_language("en")
    theme.apply_theme("light")
    _garbage.start()  # As in the application: no window may be collected while Python reads Qt's window list
    yield
    for widget in qapp.topLevelWidgets():
        if widget.parent() is None:
            widget.deleteLater()
    QCoreApplication.sendPostedEvents(None, QEvent.Type.DeferredDelete)
    _garbage.stop()
