"""Start the application or a bare window until its first paint: `python -m tests.bench.startup_child app|bare`."""

# Import nothing here that the bare window would not need.

import os
import sys
import time

from PySide6.QtCore import QEvent, QObject, QTimer
from PySide6.QtWidgets import QApplication, QLabel, QMainWindow, QWidget

SIZE = (1440, 900)


class FirstPaint(QObject):
    """Reports once a window has been painted and the event loop continues."""

    def eventFilter(self, watched: QObject, event: QEvent) -> bool:
        if event.type() == QEvent.Type.Paint and isinstance(watched, QWidget) and watched.isWindow():
            QApplication.instance().removeEventFilter(self)  # type: ignore[union-attr]
            QTimer.singleShot(0, report)
        return False


def report() -> None:
    """Print this process's CPU seconds and resident bytes, and exit."""
    cpu = time.process_time()
    import psutil

    print(f'{{"cpu": {cpu}, "rss": {psutil.Process().memory_info().rss}}}', flush=True)
    os._exit(0)


def main(kind: str) -> None:
    """Start the window. `report` exits the process."""
    app = QApplication(sys.argv[:1])
    watch = FirstPaint()
    app.installEventFilter(watch)
    if kind == "app":
        from nasclustergui.__main__ import _load_window
        from nasclustergui.core.settings import LaunchOptions

        _load_window().main(LaunchOptions())
    else:
        window = QMainWindow()
        window.setCentralWidget(QLabel("NAS"))
        window.resize(*SIZE)
        window.show()
        app.exec()


if __name__ == "__main__":
    main(sys.argv[1])
