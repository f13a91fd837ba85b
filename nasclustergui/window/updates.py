"""Check for a newer version if the user has enabled it. Updates are only announced, never installed."""

from PySide6.QtCore import QObject, QUrl, Signal
from PySide6.QtGui import QDesktopServices
from PySide6.QtWidgets import QCheckBox, QWidget

from nasclustergui.core.bugs import as_nas_error
from nasclustergui.core.i18n import _
from nasclustergui.remote.updates import Release, UpdateChecker
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.timers import repeating_timer
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Label, as_widget, button, col, row, stretched

DUE_POLL_MS = 3_600_000  # how often to test whether a check is due


class UpdateNotifier(QObject):
    """Emits `release_found` with a newer release. Errors are ignored, and the check is repeated the next day."""

    release_found = Signal(object)

    def __init__(self, updates: UpdateChecker, jobs: JobRunner, parent: QObject) -> None:
        super().__init__(parent)
        self._checker = updates
        self._jobs = jobs
        self._timer = repeating_timer(self, DUE_POLL_MS, self._check_if_due)

    def set_enabled(self, enabled: bool) -> None:
        if not enabled:
            self._timer.stop()
        elif not self._timer.isActive():
            self._timer.start()
            self._check_if_due()

    def _check_if_due(self) -> None:
        def work() -> Release | None:
            return self._checker.check() if self._checker.is_due() else None

        self._jobs.submit_unlisted(self, work, on_done=self._on_checked)

    def _on_checked(self, release: Release | None) -> None:
        if release is not None and release.is_newer and self._timer.isActive():
            self.release_found.emit(release)


def release_message(release: Release) -> str:
    return _("Version {version} is available. {notes}").format(version=release.version, notes=release.notes)


def open_release_page(release: Release) -> None:
    QDesktopServices.openUrl(QUrl(release.address))


class UpdatesField(QWidget):
    """The settings field for update checks, with a button to check now."""

    def __init__(self, updates: UpdateChecker, jobs: JobRunner, enabled: bool) -> None:
        super().__init__()
        self._checker = updates
        self._jobs = jobs
        self._release: Release | None = None
        self.check_box = QCheckBox(_("Check for updates once a day"))
        self.check_box.setChecked(enabled)
        about = _("Contacts {host}. Sends nothing about you or your clusters, and installs nothing.")
        self.status: Label = Label(about.format(host=updates.channel.host), "caption", "text_muted", wrap=True)
        self.check_button = button(_("Check now"), "quiet", "refresh-cw", small=True, on_click=self.check_now)
        self.release_notes_button = button(_("Release notes"), "link", small=True, on_click=self._open)
        self.release_notes_button.hide()
        self.setLayout(
            col(
                row(self.check_box, FLEXIBLE_SPACE, self.check_button),
                as_widget(row(stretched(self.status), self.release_notes_button)),
                gap=2,
            )
        )

    def check_now(self) -> None:
        self.check_button.set_enabled(False, disabled_reason=_("Checking…"))
        self._jobs.submit_unlisted(self, self._checker.check, on_done=self._on_checked, on_failed=self._on_failed)

    def _show_status(self, text: str, release: Release | None = None) -> None:
        self._release = release
        self.check_button.set_enabled(True)
        self.status.set_text(text)
        self.release_notes_button.setVisible(release is not None)

    def _on_checked(self, release: Release) -> None:
        if release.is_newer:
            self._show_status(release_message(release), release)
        else:
            self._show_status(_("This is the latest version."))

    def _on_failed(self, error: Exception) -> None:
        self._show_status(as_nas_error(error).message_with_hint)

    def _open(self) -> None:
        if self._release is not None:
            open_release_page(self._release)
