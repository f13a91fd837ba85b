"""Start the Qt application: show the window first, then do the slow work."""

import os
import signal
import sys
import threading
import time
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

from PySide6.QtCore import (
    QEvent,
    QLibraryInfo,
    QObject,
    QSize,
    Qt,
    QTimer,
    QtMsgType,
    Signal,
    qInstallMessageHandler,
    qWarning,
)
from PySide6.QtGui import QFileOpenEvent, QIcon
from PySide6.QtWidgets import QApplication

import nasclustergui.ui.pyside_features  # noqa: F401
from nasclustergui.core import bugs
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, set_language
from nasclustergui.core.resources import bundled_path
from nasclustergui.core.settings import LaunchOptions, Settings
from nasclustergui.local import display
from nasclustergui.local.bug_log import BugLog
from nasclustergui.local.crashes import CrashFile
from nasclustergui.local.paths import bugs_file, crashes_dir
from nasclustergui.local.settings_store import load_settings
from nasclustergui.recording import RECORDING_SUFFIX
from nasclustergui.ui import qt_translations
from nasclustergui.ui.dialogs.bugs import BugDialogs
from nasclustergui.ui.pyside_types import prepare_for_background_imports
from nasclustergui.ui.screen_size import set_initial_size
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme import style
from nasclustergui.window.loading_page import show_loading
from nasclustergui.window.main_window import APP_NAME, MainWindow

if TYPE_CHECKING:
    from nasclustergui.window.cluster_opener import ClusterOpener

DEFAULT_SIZE = QSize(1440, 900)
LOAD_DELAY_MS = 20  # delay after the first paint, so that the window is visible before loading starts
SETTLE_MS = 200  # how long the smoke test lets the window paint before its screenshot and exit
# seconds for which the smoke test waits until every subsystem has been read once
SMOKE_TIMEOUT = float(os.environ.get("NAS_SMOKE_SECONDS", "30"))


class Application(QApplication):
    """Emits `file_opened` with the path of a double-clicked file, which macOS delivers as an event."""

    file_opened = Signal(object)

    def event(self, event: QEvent) -> bool:
        if isinstance(event, QFileOpenEvent) and event.file():
            self.file_opened.emit(Path(event.file()))
            return True
        return super().event(event)


class BackgroundLoader(QObject):
    """Imports the remaining modules in a thread once the window is visible, then starts the `ClusterOpener`."""

    _loaded = Signal()
    _failed = Signal(object)

    def __init__(self, window: MainWindow, launch: LaunchOptions, settings: Settings) -> None:
        super().__init__(window)
        self._window = window
        self._launch = launch
        self._settings = settings
        self.opener: ClusterOpener | None = None
        self._loaded.connect(self._on_loaded, Qt.ConnectionType.QueuedConnection)
        self._failed.connect(self._on_failed, Qt.ConnectionType.QueuedConnection)

    def open_file(self, path: Path) -> None:
        """Open a double-clicked file, or remember it if loading has not finished."""
        if self.opener is not None:
            self.opener.open_file(path)
        elif path.suffix.lower() == RECORDING_SUFFIX:
            self._launch = replace(self._launch, recording=str(path))
        else:
            self._launch = replace(self._launch, cluster=str(path))

    def start_loading(self) -> None:
        """Import the heavy modules in a thread, so that the window stays responsive."""
        prepare_for_background_imports()
        threading.Thread(target=self._load, name="import", daemon=True).start()

    def _load(self) -> None:
        try:
            import nasclustergui.window.cluster_opener  # noqa: F401  # imported only to preload it
            from nasclustergui.registry import import_page_modules

            import_page_modules()
        except BaseException as error:  # also a library's SystemExit, which would end the thread silently
            self._failed.emit(error)
        else:
            self._loaded.emit()

    def _on_failed(self, error: BaseException) -> None:
        """Show why the application cannot start, instead of loading forever."""
        from nasclustergui.ui.widgets.placeholders import ErrorPlaceholder

        bugs.log_bug(error)
        details = bugs.format_traceback(error)
        if self._launch.smoke:
            qWarning(details)
            QApplication.exit(1)
            return
        hint = _("A part of the application is missing or damaged. Reinstall the application.")
        page = ErrorPlaceholder(NasError(_("The application could not be loaded."), hint=hint, details=details))
        page.retry_requested.connect(self.start_loading)
        self._window.show_instead_of_pages(page)
        self._window.status_bar.set_disconnected()

    def _on_loaded(self) -> None:
        from nasclustergui.window.cluster_opener import ClusterOpener

        try:
            self.opener = ClusterOpener(self._window, self._launch, self._settings)
            self.opener.start()
        except Exception as error:
            self._on_failed(error)
            return
        if self._launch.smoke:
            SmokeTest(self, self._window, self.opener, self._launch)


class SmokeTest(QObject):
    """Smoke test for packages: waits for real content, optionally takes a screenshot, and exits."""

    def __init__(self, parent: QObject, window: MainWindow, opener: ClusterOpener, launch: LaunchOptions) -> None:
        super().__init__(parent)
        self._window = window
        self._opener = opener
        self._launch = launch
        self._deadline = time.monotonic() + SMOKE_TIMEOUT
        self._timer = QTimer(self, interval=200)
        self._timer.timeout.connect(self._check_ready)
        self._timer.start()

    def _check_ready(self) -> None:
        workspace = self._opener.workspace
        is_ready = workspace is not None and not workspace.controller.state.never_read_subsystems
        if is_ready or (not (self._launch.cluster or self._launch.recording) and self._opener.welcome is not None):
            self._finish(0)
        elif time.monotonic() > self._deadline:
            self._finish(1)

    def _finish(self, status: int) -> None:
        self._timer.stop()
        QTimer.singleShot(SETTLE_MS, lambda: self._exit(status))

    def _exit(self, status: int) -> None:
        if self._launch.shot and not self._window.grab().save(self._launch.shot):
            status = 1
        self._opener.close()
        QApplication.exit(status)


def main(launch: LaunchOptions) -> int:
    """Open the window, run until it is closed, and return the exit status."""
    settings, _problem = load_settings()
    set_language(launch.language or settings.language or None)
    app = QApplication.instance() or _create_application()
    assert isinstance(app, QApplication)
    crashes = CrashFile(crashes_dir())
    crashes.start_capture()
    qt_translations.install_qt_translations(app)
    dialogs = BugDialogs()
    bugs.install_hooks(BugLog(bugs_file()).write, dialogs.show)
    app.setApplicationName("nasclustergui")
    app.setApplicationDisplayName(APP_NAME)
    app.setDesktopFileName("org.nasclustergui.NasClusterGui")
    app.setWindowIcon(QIcon(str(bundled_path("icons", "app.svg"))))
    style.install_style(app)
    theme.apply_theme(launch.theme or settings.theme, settings.text_scale / 100.0, settings.reduce_motion)
    window = MainWindow()
    if not window.restore_saved_geometry(settings.geometry):
        set_initial_size(window, DEFAULT_SIZE)
    show_loading(window, launch.recording or launch.cluster)
    loader = BackgroundLoader(window, launch, settings)
    if isinstance(app, Application):
        app.file_opened.connect(loader.open_file)
    window.first_painted.connect(lambda: QTimer.singleShot(LOAD_DELAY_MS, loader.start_loading))
    window.show()
    _close_on_signals(window)
    status = app.exec()
    crashes.stop_capture()
    return status


def _create_application() -> QApplication:
    """Create the application. If there is no display, explain why and exit instead of letting Qt abort."""
    messages: list[str] = []

    def handle_message(kind: QtMsgType, _context: object, text: str) -> None:
        if kind is QtMsgType.QtFatalMsg:
            plugins = Path(QLibraryInfo.path(QLibraryInfo.LibraryPath.PluginsPath), "platforms")
            display.exit_with_error(display.window_error("\n".join(messages), plugins))
        messages.append(text)

    qInstallMessageHandler(handle_message)
    try:
        return Application(sys.argv[:1])
    finally:
        qInstallMessageHandler(None)
        for text in messages:
            qWarning(text)


def _close_on_signals(window: MainWindow) -> None:
    """Make SIGINT and SIGTERM close the window as its close button does, at the next timer tick."""
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: QTimer.singleShot(0, window.close))
