"""What the window shows while the application, a profile or a recording loads. Part of the first paint."""

from pathlib import Path

from PySide6.QtCore import Qt
from PySide6.QtGui import QHideEvent

from nasclustergui.core.i18n import _
from nasclustergui.recording import DEMO_RECORDING_NAME
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.badge import Icon
from nasclustergui.ui.widgets.card import BackgroundWidget
from nasclustergui.ui.widgets.labels import Label
from nasclustergui.ui.widgets.layout import FLEXIBLE_SPACE, col, row
from nasclustergui.window.main_window import MainWindow


class LoadingPage(BackgroundWidget):
    """Deletes itself when something else is shown in its place."""

    def __init__(self, text: str) -> None:
        super().__init__("canvas")
        self.text_label = Label(text, "heading", "text_secondary", align=Qt.AlignmentFlag.AlignCenter)
        self.setLayout(
            col(
                FLEXIBLE_SPACE,
                row(FLEXIBLE_SPACE, Icon("hourglass", "text_muted", 28), FLEXIBLE_SPACE),
                self.text_label,
                FLEXIBLE_SPACE,
                gap=12,
            )
        )

    def hideEvent(self, event: QHideEvent) -> None:
        if self.isHidden():
            self.deleteLater()
        super().hideEvent(event)


def loading_text(name: str) -> str:
    """Return what to say while a cluster or recording opens. `name` is its name or file, or "" if there is none."""
    if name == DEMO_RECORDING_NAME:
        return _("Opening the demo…")
    return _("Opening {name}…").format(name=Path(name).name.removesuffix(".toml")) if name else _("Loading…")


def show_loading(window: MainWindow, name: str) -> None:
    window.show_instead_of_pages(LoadingPage(loading_text(name)))
    window.status_bar.set_freshness(DisplayState.UNKNOWN, _("Loading…"), detail="")
