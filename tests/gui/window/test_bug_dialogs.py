"""A bug is shown once, whichever thread raises it."""

import threading

import pytest
from PySide6.QtGui import QGuiApplication
from PySide6.QtWidgets import QApplication, QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.local.paths import crashes_dir
from nasclustergui.ui.dialogs.bugs import BugDialogs
from nasclustergui.ui.dialogs.errors import ErrorDialog
from nasclustergui.ui.widgets.buttons import Button
from nasclustergui.window.cluster_opener import ClusterOpener
from nasclustergui.window.main_window import MainWindow


def raised_error(text: str) -> Exception:
    try:
        raise KeyError(text)
    except KeyError as error:
        return error


def visible_error_dialogs() -> list[ErrorDialog]:
    return [w for w in QApplication.allWidgets() if isinstance(w, ErrorDialog) and w.isVisible()]


def test_repeated_bug_opens_one_dialog_with_copyable_details(qtbot: QtBot, capsys: pytest.CaptureFixture[str]) -> None:
    window = QWidget()
    qtbot.addWidget(window)
    window.show()
    presenter = BugDialogs()
    threads = [threading.Thread(target=lambda: presenter.show(raised_error("paint"))) for _ in range(30)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    qtbot.waitUntil(lambda: len(visible_error_dialogs()) == 1)
    assert capsys.readouterr().err.count("KeyError: 'paint'") == 1
    (dialog,) = visible_error_dialogs()
    copy = next(b for b in dialog.findChildren(Button) if b.text() == "Copy details")
    assert copy.isVisible()
    copy.click()
    assert "KeyError: 'paint'" in QGuiApplication.clipboard().text()
    dialog.accept()
    presenter.show(raised_error("paint"))
    QApplication.processEvents()
    assert visible_error_dialogs() == []


def test_crash_is_reported_at_the_next_start(qtbot: QtBot) -> None:
    left = crashes_dir() / "999999999.txt"
    left.parent.mkdir(parents=True)
    left.write_text("nasclustergui 0.1.0\nFatal Python error: Segmentation fault\n  in paint\n")
    frame = MainWindow()
    qtbot.addWidget(frame)
    frame.show()
    ClusterOpener(frame, LaunchOptions(), Settings()).start()
    qtbot.waitUntil(lambda: bool(frame.toasts.visible_toasts))
    (toast,) = frame.toasts.visible_toasts
    assert toast.text.startswith("The application quit unexpectedly")
    assert toast.is_persistent
    links = {button.text(): button for button in toast.findChildren(Button)}
    links["Copy"].click()
    assert "in paint" in QGuiApplication.clipboard().text()
    links["Show"].click()
    (dialog,) = visible_error_dialogs()
    assert "in paint" in dialog.details.console.toPlainText()
    dialog.accept()
    frame.close()
