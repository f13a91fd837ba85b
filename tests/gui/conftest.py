"""What tests of widgets share: English and the light theme at the start, and no widget that outlives its test."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from PySide6.QtCore import QCoreApplication, QEvent
from PySide6.QtWidgets import QApplication

from nasclustergui.core.i18n import set_language
from nasclustergui.ui import style, theme
from nasclustergui.ui.garbage import Garbage


@pytest.fixture(scope="session")
def _style(qapp: QApplication) -> None:
    style.setup(qapp)


@pytest.fixture(scope="session")
def _garbage(qapp: QApplication) -> Garbage:
    return Garbage(qapp)


@pytest.fixture(autouse=True)
def _theme(qapp: QApplication, _style: None, _garbage: Garbage) -> Iterator[None]:
    """Without a running event loop closed widgets would live on, and each change of the theme restyle them all."""
    set_language("en")
    theme.use("light")
    _garbage.start()  # as in the program: Qt's list of all windows must not lose one while Python reads it
    yield
    for widget in qapp.topLevelWidgets():
        if widget.parent() is None:
            widget.deleteLater()
    QCoreApplication.sendPostedEvents(None, QEvent.Type.DeferredDelete)
    _garbage.stop()
