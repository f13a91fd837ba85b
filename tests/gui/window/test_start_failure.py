"""The window says so if the rest of the application cannot be imported."""

from unittest.mock import Mock

import pytest
from pytestqt.qtbot import QtBot

from nasclustergui.app import BackgroundLoader
from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.ui.widgets.placeholders import ErrorPlaceholder
from nasclustergui.window.loading_page import show_loading
from nasclustergui.window.main_window import MainWindow


@pytest.mark.parametrize("error", [ImportError("libfoo.so is missing"), SystemExit("libfoo.so is missing")])
def test_failed_preload_is_shown(qtbot: QtBot, monkeypatch: pytest.MonkeyPatch, error: BaseException) -> None:
    monkeypatch.setattr("nasclustergui.registry.import_page_modules", Mock(side_effect=error))
    window = MainWindow()
    qtbot.addWidget(window)
    show_loading(window, "")
    window.show()
    BackgroundLoader(window, LaunchOptions(), Settings()).start_loading()
    qtbot.waitUntil(lambda: isinstance(window.stack.currentWidget(), ErrorPlaceholder), timeout=60_000)
    assert "libfoo.so is missing" in window.stack.currentWidget().details.console.toPlainText()
    assert window.close()
