"""The table of NFS exports."""

from __future__ import annotations

from collections.abc import Sequence

from PySide6.QtWidgets import QApplication

from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.nfs.columns import ExportRow, export_columns, export_rows, mount_command
from nasclustergui.subsystems.share.nfs.dialogs import NfsExportDialog, NfsSetupDialog
from nasclustergui.subsystems.share.nfs.plans import plan_delete_export
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable, RowAction
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.buttons import Button, button


class ExportsTable(ActionTable):
    def __init__(self, reader: BackgroundReader[ShareManager], profile: Profile) -> None:
        super().__init__(
            reader=reader,
            profile=profile,
            loading_text=_("Loading exports…"),
            tree=build_table(_("NFS exports"), export_columns()),
            rows=lambda state, stale: build_rows(export_columns(), export_rows(state), lambda row: row.path, stale),
            actions=(
                RowAction("create", _("Create export…"), "plus", NfsExportDialog, kind="primary", table_wide=True),
                RowAction("edit", _("Edit…"), "pencil", NfsExportDialog, applies_to=_is_managed),
                RowAction("copy", _("Copy mount command"), "copy", applies_to=_is_managed, button=False),
                RowAction("setup", _("Set up NFS…"), "wrench", NfsSetupDialog, table_wide=True, button=False),
                RowAction("remove", _("Delete…"), "trash-2", plan_delete_export, applies_to=_is_managed, kind="danger"),
            ),
        )
        self._setup_button = button(_("Set up NFS…"), "primary", on_click=lambda: self.press("setup"))
        self._create_button = button(_("Create export…"), "primary", on_click=lambda: self.press("create"))
        self.action_requested.connect(lambda _id, _row: QApplication.clipboard().setText(self.status_text()))

    def status_text(self) -> str:
        row = self.tree.current_row()
        return mount_command(self.state, row.data.export) if row and _is_managed(row.data) else ""

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        text = _("An export lets Linux and macOS clients mount a volume or one of its directories.")
        if self.state.nfs.config is None:
            return "folder", _("NFS is not set up"), text, [self._setup_button]
        return "folder", _("No NFS exports"), text, [self._create_button]


def _is_managed(row: ExportRow) -> bool:
    return row.export is not None
