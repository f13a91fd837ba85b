"""The dialog that shows what fills a failover volume."""

from PySide6.QtCore import QSize

from nasclustergui.core.actions import unavailable_in_recordings
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.share.table import ShareDialogContext
from nasclustergui.subsystems.share.usage.read import failover_usage_target
from nasclustergui.ui.dialogs.frame import DialogFrame
from nasclustergui.ui.pages.action_bar import ActionBar
from nasclustergui.ui.usage.browser import UsageBrowser
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, button, col, row, stretched


class UsageDialog(DialogFrame):
    """A scan goes on when the dialog is closed. `scans` is that of `UsageBrowser`."""

    def __init__(self, context: ShareDialogContext, volume: str, directory: str, scans: dict[str, Job]) -> None:
        title = _("What fills volume {volume}").format(volume=volume)
        description = _("The largest folders, owners and files. Nothing is changed.")
        super().__init__(title, description, context.profile, QSize(1000, 600), parent=context.parent)
        self.browser = UsageBrowser(context.reader, scans)
        self.scan_button = button(_("Scan usage"), icon="scan-search", on_click=self.browser.start_scan)
        self._bar = ActionBar([self.scan_button], left_widgets=self.browser.controls)
        footer = row(FLEXIBLE_SPACE, button(_("Close"), on_click=self.reject), margins=(24, 12, 24, 12))
        self.set_body_and_footer(col(self._bar, stretched(self.browser), gap=0, margins=(12, 0, 12, 0)), footer)
        self.browser.status_changed.connect(self._show_status)
        self.browser.set_target(failover_usage_target(volume, context.profile.name))
        self.browser.open_directory(directory)

    def _show_status(self, text: str) -> None:
        reason = _("A scan is running.") if self.browser.scan else unavailable_in_recordings(None, None)
        self.scan_button.set_enabled(not reason, reason)
        self._bar.set_status(text)
