"""Opens the manual from the Help menu, and with F1 in the main window and in every dialog."""

from typing import TYPE_CHECKING

from PySide6.QtCore import QObject, Qt
from PySide6.QtGui import QKeySequence, QShortcut
from PySide6.QtWidgets import QApplication, QDialog, QWidget
from shiboken6 import isValid

from nasclustergui.core.errors import NasError
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.window.help.topics import class_topic, screen_topic
from nasclustergui.window.main_window import MainWindow

if TYPE_CHECKING:
    from nasclustergui.window.help.viewer import ManualViewer

_SHORTCUT_NAME = "help"


class HelpLauncher(QObject):
    """One per main window. `viewer` is None until the manual is first opened."""

    def __init__(self, window: MainWindow) -> None:
        super().__init__(window)
        self._window = window
        self.viewer: ManualViewer | None = None
        window.help_requested.connect(self.show_context_help)
        window.manual_requested.connect(self.show_topic)
        window.closing.connect(self._discard_viewer)
        application = QApplication.instance()
        assert isinstance(application, QApplication)
        application.focusChanged.connect(self._on_focus_changed)

    def _on_focus_changed(self, _previous: QWidget | None, focused: QWidget | None) -> None:
        """Give a dialog its own F1, because a modal dialog blocks the shortcuts of the main window."""
        dialog = focused.window() if focused is not None else None
        direct_children = Qt.FindChildOption.FindDirectChildrenOnly
        if isinstance(dialog, QDialog) and dialog.findChild(QShortcut, _SHORTCUT_NAME, direct_children) is None:
            shortcut = QShortcut(QKeySequence(Qt.Key.Key_F1), dialog)
            shortcut.setObjectName(_SHORTCUT_NAME)
            shortcut.activated.connect(self.show_context_help)

    def show_context_help(self) -> None:
        """Show the topic of the active dialog, or else that of the current page."""
        active = QApplication.activeWindow()
        dialog_topic = class_topic(type(active)) if isinstance(active, QDialog) else ""
        self.show_topic(dialog_topic or screen_topic(self._window.stack.currentWidget()))

    def show_topic(self, topic: str) -> None:
        from nasclustergui.window.help.viewer import ManualViewer

        modal = QApplication.activeModalWidget()
        # Such a dialog blocks all windows but its own children.
        parent = modal if modal is not None and modal.windowModality() is Qt.WindowModality.ApplicationModal else None
        try:
            if self.viewer is None or not isValid(self.viewer) or self.viewer.parentWidget() is not parent:
                self._discard_viewer()
                self.viewer = ManualViewer(parent)
            self.viewer.setWindowState(self.viewer.windowState() & ~Qt.WindowState.WindowMinimized)
            self.viewer.show()
            self.viewer.show_topic(topic)
        except NasError as error:
            show_error(modal or self._window, error)
            return
        self.viewer.raise_()
        self.viewer.activateWindow()

    def _discard_viewer(self) -> None:
        if self.viewer is not None and isValid(self.viewer):
            self.viewer.close()
            self.viewer.deleteLater()
        self.viewer = None
