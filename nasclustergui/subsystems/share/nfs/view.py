"""The table of NFS exports."""

from collections.abc import Sequence

from PySide6.QtWidgets import QApplication

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import N_, _, join_sentences
from nasclustergui.core.objects import (
    nfs_export_path,
)
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.columns import ExportRow, export_columns, export_rows, mount_command
from nasclustergui.subsystems.share.nfs.consequences import stale_content_warning
from nasclustergui.subsystems.share.table import ShareStateTable
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import Column
from nasclustergui.ui.widgets.buttons import Button


class ExportsTable(ShareStateTable[ExportRow]):
    tab = "nfs"
    title = N_("NFS exports")
    details_stay_below = True

    def __init__(self, reader: BackgroundReader[ShareManager], profile: Profile) -> None:
        super().__init__(reader, profile)
        self.details_pane = self.row_details.create_pane()
        self._setup_button = self.action_set.create_button("setup", "primary")
        self._adopt_button = self.action_set.create_button("adopt")
        self._create_button = self.action_set.create_button("create", "primary")
        self.action_requested.connect(lambda _id, _row: QApplication.clipboard().setText(self.status_text()))
        self.action_set.handlers["restore-files"] = self._restore_files

    def _restore_files(self, row: ExportRow) -> None:
        self.command_requested.emit(f"restore.files:export{row.path}")

    def columns(self, state: ShareState) -> list[Column[ExportRow]]:
        return export_columns()

    def items(self, state: ShareState) -> Sequence[ExportRow]:
        return export_rows(state)

    def item_key(self, item: ExportRow) -> str:
        return item.path

    def object_path(self, row: Row) -> str:
        return nfs_export_path(row.key)

    def describe_row(self, row: Row) -> RowDescription:
        assert isinstance(row.data, ExportRow)
        export = row.data.export
        facts = []
        if export is not None:
            facts = [
                (_("Served by"), ", ".join(self.state.nfs.serving_nodes(export))),
                (_("Mount command"), mount_command(self.state, export)),
            ]
            if export.share_volume.lost_updates_reason:
                limit = stale_content_warning()
                facts.append((_("Known limit"), join_sentences(limit.title, limit.text)))
        return RowDescription(_("NFS export"), nfs_export_path(row.key), facts)

    def read_error(self, state: ShareState) -> NasError | None:
        errors = [server.error for server in state.nfs.servers]
        return NasError(errors[0]) if errors and all(errors) else None

    def status_text(self) -> str:
        config = self.state.nfs.config if self.state else None
        export = config.find_export(self.tree.current_key()) if config else None
        return mount_command(self.state, export) if export else ""

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        text = _("An export lets Linux and macOS clients mount a volume or one of its directories.")
        if self.state.nfs.config is None:
            return "folder", _("NFS is not set up"), text, [self._setup_button, self._adopt_button]
        return "folder", _("No NFS exports"), text, [self._create_button]
