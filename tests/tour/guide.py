"""The tour guide, which prints a caption and takes a screenshot at each station."""

import sys
import time
from collections.abc import Callable
from pathlib import Path

from PySide6.QtWidgets import QWidget

from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.ui.theme import manager as theme
from tests.lab.app import App, pause
from tests.lab.cluster import Lab

SETTLE_MS = 350  # time for hover effects, expansion and the last repaint to finish


class TourGuide:
    """Drives one window through the tour.

    Attributes:
        folder: Where screenshots are saved.
        shown: The names of the screenshots so far.
    """

    def __init__(self, app: App, lab: Lab, folder: Path) -> None:
        self.app = app
        self.lab = lab
        self.folder = folder
        self.shown: list[str] = []
        self._started_at = time.monotonic()

    def station(self, name: str, caption: str, widget: QWidget | None = None) -> None:
        """Take a screenshot of the window or the given dialog, and print its caption."""
        pause(SETTLE_MS)
        picture = f"{len(self.shown) + 1:02}-{name}"
        path = self.app.shot(self.folder, picture, widget)
        self.shown.append(picture)
        print(f"{time.monotonic() - self._started_at:4.0f} s  {caption}  → {path.name}", flush=True)

    def print_caption(self, caption: str) -> None:
        """Print a line without a screenshot."""
        print(f"{time.monotonic() - self._started_at:4.0f} s  {caption}", flush=True)

    def run_for(self, seconds: float) -> None:
        """Keep the application running for a while, so that charts fill."""
        pause(int(seconds * 1000))

    def wait_for_volume(
        self, name: str, condition: Callable[[Volume], object], what: str, seconds: float = 90
    ) -> Volume:
        """Wait until the application's view of the volume satisfies the condition."""
        return self.app.wait_volume(name, condition, what, seconds)

    def set_jobs_visible(self, visible: bool) -> None:
        """Show or hide the jobs dock."""
        if visible:
            self.app.workspace.dock.show_on_request()
        else:
            self.app.workspace.dock.hide()

    def close_toasts(self) -> None:
        """Close all toasts."""
        for toast in self.app.frame.toasts.visible_toasts:
            toast.close_toast()

    def set_appearance(self, theme_name: str, size: tuple[int, int]) -> None:
        """Set the theme and the window size."""
        theme.apply_theme(theme_name)
        self.app.frame.resize(*size)
        pause(SETTLE_MS)

    def report_failure(self, error: BaseException) -> None:
        """Report where the tour failed, with a final screenshot."""
        self.app.shot(self.folder, "failed")
        print(f"The tour failed: {error}\nLast screenshot: {self.folder / 'failed.png'}", file=sys.stderr)
