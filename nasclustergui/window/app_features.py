"""Features that are independent of a cluster: settings, help, the About dialog, update checks and crash reports."""

from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Any

from PySide6.QtCore import QObject, Signal
from PySide6.QtWidgets import QApplication

from nasclustergui.core.i18n import _
from nasclustergui.core.settings import Settings
from nasclustergui.local.bug_log import BugLog
from nasclustergui.local.crashes import Crash, collect_crash_reports
from nasclustergui.local.paths import bugs_file, crashes_dir, updates_file
from nasclustergui.local.settings_store import update_settings
from nasclustergui.remote.updates import Release, UpdateChecker, update_channel
from nasclustergui.ui.dialogs.errors import error_report, show_error
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.window.help.launcher import HelpLauncher
from nasclustergui.window.main_window import MainWindow

if TYPE_CHECKING:
    from nasclustergui.window.updates import UpdateNotifier


class AppFeatures(QObject):
    """One per window. `settings` are the current settings. In a `smoke` test nothing is saved or reported.

    Signals:
        settings_changed: The user has changed a setting.
    """

    settings_changed = Signal()

    def __init__(self, window: MainWindow, jobs: JobRunner, settings: Settings, smoke: bool) -> None:
        super().__init__(window)
        self.settings = settings
        self._window = window
        self._jobs = jobs
        self._smoke = smoke
        self._update_checker: UpdateChecker | None = None
        self._update_notifier: UpdateNotifier | None = None
        self.help = HelpLauncher(window)
        window.settings_requested.connect(self.show_settings)
        window.about_requested.connect(self.show_about)
        window.text_size_requested.connect(self._change_text_size)

    def start(self) -> None:
        self._start_update_checks()
        if not self._smoke:
            self._jobs.submit_unlisted(
                self, lambda: collect_crash_reports(crashes_dir(), BugLog(bugs_file())), on_done=self._report_crash
            )

    def _report_crash(self, crash: Crash | None) -> None:
        if crash is not None:
            copy = partial(QApplication.clipboard().setText, error_report(crash))
            show = partial(show_error, self._window, crash)
            self._window.toasts.show(DisplayState.CRITICAL, str(crash), (_("Show"), show), (_("Copy"), copy))

    def _start_update_checks(self) -> None:
        """Check for updates if the package has an update channel and the user has enabled it."""
        channel = update_channel()
        if channel is None:
            return
        from nasclustergui.window.updates import UpdateNotifier, open_release_page, release_message

        def announce(release: Release) -> None:
            self._window.toasts.show(
                DisplayState.INFO, release_message(release), (_("Release notes"), partial(open_release_page, release))
            )

        self._update_checker = UpdateChecker(channel, updates_file())
        self._update_notifier = UpdateNotifier(self._update_checker, self._jobs, self)
        self._update_notifier.release_found.connect(announce)
        self._update_notifier.set_enabled(self.settings.updates and not self._smoke)

    def show_settings(self) -> None:
        from nasclustergui.window.settings_dialog import SettingsDialog

        dialog = SettingsDialog(self.settings, self._jobs, self._window, self._update_checker)
        dialog.changed.connect(self._on_settings)
        dialog.about_requested.connect(self.show_about)
        dialog.open()

    def _on_settings(self, settings: Settings) -> None:
        self.settings = settings
        self.settings_changed.emit()
        if self._update_notifier is not None:
            self._update_notifier.set_enabled(settings.updates)

    def _change_text_size(self, direction: int) -> None:
        """Switch to the next larger (1) or smaller (-1) text size, or to the normal one (0)."""
        scale = theme.step_text_scale(direction)
        self.save_to_settings(text_scale=round(100 * scale))

    def show_about(self) -> None:
        from nasclustergui.window.about_dialog import AboutDialog

        AboutDialog(self._jobs, self._window).open()

    def save_to_settings(self, **values: Any) -> None:
        """Save state such as the last opened cluster in the settings."""
        settings = replace(self.settings, **values)
        if settings != self.settings and not self._smoke:
            self.settings = settings
            # jobs that affect the same resource run one after the other
            self._jobs.submit_unlisted(self, partial(update_settings, **values), locked_resources=("settings",))

    def close(self) -> None:
        """Save the window geometry."""
        geometry = bytes(self._window.saveGeometry().toBase64().data()).decode()
        if not self._smoke:
            with suppress(Exception):  # a full disk must not keep the window open
                update_settings(geometry=geometry)
