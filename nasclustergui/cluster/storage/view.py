"""The two tables of the Storage page."""

from collections.abc import Sequence

from nasclustergui.cluster.storage.actions import ADD_SPACE_ACTION, REPLACE_DISK_ACTION, disk_actions, volume_actions
from nasclustergui.cluster.storage.columns import storage_disk_columns, volume_columns
from nasclustergui.cluster.storage.model import StorageDisk, StorageVolume
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.profile import Profile
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_description import RowDescription
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import Button


class StorageDisksTable(ActionTable):
    """All disks of all nodes, the worst first."""

    filter_placeholder = N_("Filter")

    def __init__(self, profile: Profile) -> None:
        super().__init__(
            BackgroundReader(),
            profile,
            loading_text=_("Reading the disks…"),
            tree=build_table(_("Disks"), storage_disk_columns(), flat=True),
            rows_factory=_disk_rows,
            actions=disk_actions(),
        )
        self.action_set.handlers = {
            "replace": self._replace,
            "node": lambda item: self.command_requested.emit(f"nodes.disks:{item.disk.node}"),
        }

    def describe_row(self, row: Row) -> RowDescription:
        assert isinstance(row.data, StorageDisk)
        disk = row.data.disk
        facts = [(_("Device"), disk.device.path), (_("File systems"), ", ".join(disk.device.mounts))]
        return RowDescription(_("Disk"), disk.path, [(name, value) for name, value in facts if value])

    def _replace(self, item: StorageDisk) -> None:
        self.command_requested.emit(f"{REPLACE_DISK_ACTION}:{item.disk.node}:{item.disk.device.serial}")


class StorageVolumesTable(ActionTable):
    def __init__(self, profile: Profile) -> None:
        super().__init__(
            BackgroundReader(),
            profile,
            loading_text=_("Reading cluster status…"),
            tree=build_table(_("Volumes"), volume_columns(), flat=True),
            rows_factory=_volume_rows,
            actions=volume_actions(),
        )
        self.action_set.handlers = {
            "add-space": lambda volume: self.command_requested.emit(f"{ADD_SPACE_ACTION}:{volume.name}"),
            "show": lambda volume: self.command_requested.emit(volume.open_action_id),
        }

    def object_path(self, row: Row) -> str:
        assert isinstance(row.data, StorageVolume)
        return row.data.object_path

    def describe_row(self, row: Row) -> RowDescription:
        return RowDescription(_("Volume"), depends_on=[self.object_path(row)])

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        return "database", _("No volumes"), _("GlusterFS volumes and failover volumes are listed here."), ()


def _disk_rows(items: Sequence[StorageDisk], _stale: bool) -> list[Row]:
    columns = storage_disk_columns()
    return [
        row for item in items for row in build_rows(columns, [item], lambda each: each.disk.name, item.disk.is_stale)
    ]


def _volume_rows(volumes: Sequence[StorageVolume], _stale: bool) -> list[Row]:
    columns = volume_columns()
    return [row for item in volumes for row in build_rows(columns, [item], lambda each: each.name, item.is_stale)]
