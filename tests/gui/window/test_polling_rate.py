"""The polling rate's event filter at the end of its window's life."""

import gc

from PySide6.QtWidgets import QWidget
from pytestqt.qtbot import QtBot

from nasclustergui.window.polling_status import PollingRate


class PolledWindow(QWidget):
    def __init__(self) -> None:
        super().__init__()
        self.polling = PollingRate(self, (), self)


def test_shown_window_can_be_garbage_collected(qtbot: QtBot) -> None:
    window = PolledWindow()
    window.show()
    destroyed: list[bool] = []
    window.destroyed.connect(lambda: destroyed.append(True))
    with qtbot.captureExceptions() as exceptions:
        del window
        gc.collect()
    assert destroyed
    assert not exceptions
