"""The table of the snapshots on failover volumes."""

from collections.abc import Sequence

from nasclustergui.core.i18n import N_, _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subvolumes.columns import (
    SnapshotRow,
    snapshot_columns,
    snapshot_rows,
    snapshots_read_error,
)
from nasclustergui.subsystems.share.table import ShareStateTable
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.widgets.parts import Button


class SnapshotsTable(ShareStateTable[SnapshotRow]):
    tab = "snapshots"
    title = N_("Snapshots")
    columns = staticmethod(snapshot_columns)
    read_error = staticmethod(snapshots_read_error)

    def __init__(self, reader: BackgroundReader[ShareManager], profile: Profile) -> None:
        super().__init__(reader, profile)
        self.action_set.handlers["restore-files"] = self._restore_files

    def _restore_files(self, row: SnapshotRow) -> None:
        self.command_requested.emit(f"restore.files:{row.volume}@{row.snapshot.name}//{row.subvolume}")

    def items(self, state: ShareState) -> Sequence[SnapshotRow]:
        return snapshot_rows(state)

    def item_key(self, item: SnapshotRow) -> str:
        return f"{item.directory}/{item.snapshot.name}"

    def row_arguments(self, key: str) -> tuple[str, str]:
        row = next(row for row in self.items(self.state) if self.item_key(row) == key)
        return row.owner, row.snapshot.name

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        text = _(
            "Create or schedule snapshots in the menu of a share on a failover volume. "
            "Other volumes have theirs on their own page."
        )
        return "camera", _("No snapshots"), text, []
