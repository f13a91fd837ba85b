"""The Data tab of the Protection page."""

from collections.abc import Callable, Sequence
from functools import partial

from nasclustergui.cluster.file_server.protection.actions import protection_actions
from nasclustergui.cluster.file_server.protection.columns import protection_columns
from nasclustergui.cluster.file_server.protection.model import DataKind, Protection, ProtectionFacts
from nasclustergui.cluster.file_server.protection.read import read_protection_facts, volume_queries
from nasclustergui.cluster.file_server.protection.report import protection_report
from nasclustergui.core.i18n import N_, _
from nasclustergui.core.objects import (
    failover_volume_path,
    nfs_export_path,
    open_row_action_id,
    smb_share_path,
    volume_path,
)
from nasclustergui.core.profile import Profile
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.backup.actions import SHEET_ACTION
from nasclustergui.subsystems.backup.health import SHOW_JOB_ACTION
from nasclustergui.subsystems.backup.objects import job_path
from nasclustergui.subsystems.ceph.cephfs.model import FILE_SYSTEMS_TAB
from nasclustergui.subsystems.ceph.object_paths import ceph_path
from nasclustergui.subsystems.drbd.objects import drbd_resource_path
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.columns import build_rows
from nasclustergui.ui.widgets.parts import Button, Row

_FACTS_INTERVAL_MS = 60_000
_FACTS_TIMEOUT_MS = 60_000
_PATH_FUNCTIONS: dict[DataKind, Callable[[str], str]] = {
    DataKind.VOLUME: volume_path,
    DataKind.FAILOVER_VOLUME: failover_volume_path,
    DataKind.SMB_SHARE: smb_share_path,
    DataKind.NFS_EXPORT: nfs_export_path,
    DataKind.CEPH_IMAGE: partial(ceph_path, "images"),
    DataKind.CEPH_FILE_SYSTEM: partial(ceph_path, FILE_SYSTEMS_TAB),
    DataKind.DRBD_RESOURCE: drbd_resource_path,
}


class ProtectionTable(ActionTable):
    """Lists `items`, which follow from the cluster's state, the snapshots and the folders on the bricks."""

    filter_placeholder = N_("Filter volumes and shares")

    def __init__(self, reader: BackgroundReader[Session], profile: Profile) -> None:
        tree = build_table(_("Protection"), protection_columns(), flat=True, sort_by_severity=False)
        super().__init__(
            reader,
            profile,
            loading_text=_("Reading cluster status…"),
            tree=tree,
            rows_factory=_rows,
            actions=protection_actions(),
        )
        self.items: list[Protection] = []
        self._cluster_state = ClusterState(profile)
        self._facts = self.add_polled_query(
            lambda session, job: read_protection_facts(session, self._cluster_state, job),
            self._show_items,
            interval_ms=_FACTS_INTERVAL_MS,
            timeout_ms=_FACTS_TIMEOUT_MS,
        )
        self.action_set.handlers = {
            "restore": self._restore,
            "sheet": lambda item: self.command_requested.emit(f"{SHEET_ACTION}:{item.job}"),
            "job": lambda item: self.command_requested.emit(open_row_action_id(SHOW_JOB_ACTION, item.job)),
        }

    def show_cluster(self, state: ClusterState) -> None:
        has_other_queries = volume_queries(state) != volume_queries(self._cluster_state)
        self._cluster_state = state
        if has_other_queries:
            self._facts.refresh()
        self._show_items()

    def describe_row(self, row: Row) -> RowDescription:
        item = row.data
        assert isinstance(item, Protection)
        data = [_PATH_FUNCTIONS[item.kind](item.name)] if item.kind in _PATH_FUNCTIONS else []
        return RowDescription(_("Protection"), depends_on=[*data, *([job_path(item.job)] if item.job else [])])

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        return "shield", _("No data found"), _("Volumes, shares and other storage are listed here."), ()

    def _show_items(self) -> None:
        state = self._cluster_state
        facts = None if self._facts.error else self._facts.value
        self.items = protection_report(state, facts or ProtectionFacts())
        if self.items or all(subsystem.id in state.read_errors for subsystem in state.never_read_subsystems):
            self.show_state(self.items)

    def _restore(self, item: Protection) -> None:
        assert item.source is not None
        subjects = {DataKind.SMB_SHARE: f"share/{item.name}", DataKind.NFS_EXPORT: f"export/{item.name.lstrip('/')}"}
        subject = subjects.get(item.kind, item.source.volume)
        self.command_requested.emit(f"restore.files:{subject}")


def _rows(items: list[Protection], _stale: bool) -> list[Row]:
    columns = protection_columns()
    return [row for item in items for row in build_rows(columns, [item], lambda each: each.key, item.stale)]
