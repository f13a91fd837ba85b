"""Run the application with the given arguments, and show its pages one after the other until it is killed."""

import itertools
import sys

from PySide6.QtCore import QTimer

from nasclustergui.__main__ import main
from nasclustergui.app import Application
from nasclustergui.window.main_window import MainWindow

PAGE_MS = 3000
# It collects log entries until it holds 50,000. That takes hours and would look like a leak.
SKIPPED_PAGES = ("logs",)
_turns = itertools.count()


def show_next_page() -> None:
    for window in Application.topLevelWidgets():
        if isinstance(window, MainWindow) and window.pages:
            page_ids = [page_id for page_id in window.pages if page_id not in SKIPPED_PAGES]
            window.show_page(page_ids[next(_turns) % len(page_ids)])


if __name__ == "__main__":
    app = Application(sys.argv[:1])
    timer = QTimer(interval=PAGE_MS)
    timer.timeout.connect(show_next_page)
    timer.start()
    sys.exit(main())
