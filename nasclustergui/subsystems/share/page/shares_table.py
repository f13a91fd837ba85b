"""The table of SMB shares, and the details of the selected one."""

from collections.abc import Callable, Sequence
from functools import partial

from PySide6.QtWidgets import QWidget

from nasclustergui.core.access.texts import route_text
from nasclustergui.core.i18n import N_, _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.objects import (
    smb_share_path,
)
from nasclustergui.core.profile import Profile
from nasclustergui.core.snapshot_schedules import describe_schedule
from nasclustergui.core.text import printable
from nasclustergui.core.unchanged import reuse_last_result
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.share.access.grants import other_routes
from nasclustergui.subsystems.share.availability import serving_nodes, share_failure_reason, share_statuses
from nasclustergui.subsystems.share.changes.dialog import ChangesDialog
from nasclustergui.subsystems.share.config.parameters import share_purpose, share_spec
from nasclustergui.subsystems.share.config.subvolumes import share_schedules, share_subvolume
from nasclustergui.subsystems.share.guards import config_read_error, require_admin_node
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.permissions.dialogs import EffectiveAccessDialog
from nasclustergui.subsystems.share.sessions.view import ShareFilesTable
from nasclustergui.subsystems.share.size_limits.usage import usage_text
from nasclustergui.subsystems.share.smb.columns import ShareFigures, columns_with_figures, session_count
from nasclustergui.subsystems.share.smb.connect_dialog import ConnectDialog
from nasclustergui.subsystems.share.smb.presets import purpose_title
from nasclustergui.subsystems.share.table import ShareStateTable
from nasclustergui.subsystems.share.usage.dialogs import UsageDialog
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.tables.cell import EMPTY_CELL, Row
from nasclustergui.ui.tables.columns import Column
from nasclustergui.ui.tables.row_cache import RowCache
from nasclustergui.ui.widgets.facts import Fact
from nasclustergui.ui.widgets.parts import Button

_NO_FIGURES = ShareFigures(EMPTY_CELL, None, EMPTY_CELL)


class SharesTable(ShareStateTable[SmbShare]):
    """The layer above the subsystems adds what the volumes, the backups and the monitoring know.

    Attributes:
        figures_of: Returns a share's size and protection.
        cards_of: Builds the cards that lead the page of the share with this name.
    """

    tab = "smb"
    title = N_("SMB shares")
    details_stay_below = True
    read_error = staticmethod(config_read_error)

    def __init__(self, reader: BackgroundReader[ShareManager], profile: Profile) -> None:
        self.figures_of: Callable[[SmbShare], ShareFigures] = lambda _share: _NO_FIGURES
        self.cards_of: Callable[[str], Sequence[QWidget]] = lambda _name: ()
        self._facts_of = reuse_last_result(_share_facts)
        self._row_cache = RowCache[SmbShare]((), self.item_key)
        super().__init__(reader, profile)
        self._usage_scans: dict[str, Job] = {}
        self.details = self.row_details.create_pane()
        self.details_pane = self.details
        self._create_button = self.action_set.create_button("create", "primary")
        self._setup_button = self.action_set.create_button("setup", "primary")
        self.action_set.handlers["effective-access"] = self._show_effective_access
        self.action_set.handlers["connect"] = self._show_how_to_connect
        self.action_set.handlers["restore-files"] = self._restore_files
        self.action_set.handlers["rollback"] = self._go_back_in_time
        self.action_set.handlers["usage"] = self._show_usage
        self.action_set.handlers["file-log"] = self._show_file_log

    def columns(self, state: ShareState) -> list[Column[SmbShare]]:
        return columns_with_figures(state, self.figures_of)

    def items(self, state: ShareState) -> Sequence[SmbShare]:
        return state.shares

    def item_key(self, item: SmbShare) -> str:
        return item.name

    def require_dialogs_available(self) -> None:
        require_admin_node(self.state)

    def empty_state(self) -> tuple[str, str, str, Sequence[Button]]:
        if not self.state.clustered_nodes:
            return "share-2", _("No SMB shares"), _("Samba is not clustered on these nodes."), [self._setup_button]
        text = _("A share offers a directory of a volume to Windows, macOS and Linux clients.")
        return "share-2", _("No SMB shares"), text, [self._create_button]

    def object_path(self, row: Row) -> str:
        return smb_share_path(row.key)

    def describe_row(self, row: Row) -> RowDescription:
        assert isinstance(row.data, SmbShare)
        return RowDescription(_("SMB share"), smb_share_path(row.key), self._facts_of(self.state, row.data))

    def create_row_cards(self, row: Row) -> Sequence[QWidget]:
        return self.cards_of(row.key)

    def create_row_tabs(self, row: Row) -> Sequence[Tab]:
        return [Tab(ShareFilesTable.tab, _("Open files"), partial(ShareFilesTable, self, self._profile, row.key))]

    def _build_rows(self, state: ShareState, stale: bool) -> list[Row]:
        statuses = share_statuses(state)
        self._row_cache.columns = self.columns(state)
        return self._row_cache.build(
            state.shares,
            stale=stale,
            inputs_of=lambda share: (
                statuses[share.name],
                self.figures_of(share),
                session_count(state, share),
                state.import_status(share.name),
            ),
        )

    def _restore_files(self, share: SmbShare) -> None:
        self.command_requested.emit(f"restore.files:share/{share.name}")

    def _go_back_in_time(self, share: SmbShare) -> None:
        self.command_requested.emit(f"restore.rollback:{share.name}")

    def _show_usage(self, share: SmbShare) -> None:
        if share.is_on_failover_volume:
            self.show_dialog(self.build_action_dialog(UsageDialog, share.volume, share.directory, self._usage_scans))
        else:
            self.command_requested.emit(f"gluster.usage:{share.volume}//{share.directory}")

    def _show_effective_access(self, share: SmbShare) -> None:
        self.show_dialog(self.build_action_dialog(EffectiveAccessDialog, share.name))

    def _show_file_log(self, share: SmbShare) -> None:
        dialog = self.build_action_dialog(ChangesDialog, share.name)
        dialog.plan_ready.connect(self.plan_proposed)
        dialog.command_requested.connect(self.command_requested)
        self.show_dialog(dialog)

    def _show_how_to_connect(self, share: SmbShare) -> None:
        self.show_dialog(self.build_action_dialog(ConnectDialog, share.name))


def _share_facts(state: ShareState, share: SmbShare) -> list[Fact]:
    spec = share_spec(share)
    purpose = share_purpose(share)
    subvolume = share_subvolume(state, share)
    faults = {node.name: share_failure_reason(node, share) for node in state.nodes if node.name in share.nodes}
    return [
        Fact(_("Comment"), printable(spec.comment)),
        *([Fact(_("Purpose"), purpose_title(purpose))] if purpose else []),
        *([Fact(_("Administrators"), printable(", ".join(spec.admins)))] if spec.admins else []),
        *([Fact(_("Size limit"), usage_text(state, share))] if spec.size_limit else []),
        *([Fact(_("Limit per user"), format_size(spec.user_limit))] if spec.user_limit else []),
        *([Fact(_("Hidden share"), _("yes"))] if spec.hidden else []),
        Fact(_("Path"), printable(share.path)),
        Fact(_("Other routes"), summarize_names(map(route_text, other_routes(state, share)))),
        Fact(_("Served by"), ", ".join(serving_nodes(state, share))),
        *(Fact(node, printable(fault)) for node, fault in faults.items() if fault),
        Fact(_("Recycle bin"), _("yes") if spec.recycle_bin else _("no")),
        *([Fact(_("Days in the recycle bin"), str(spec.recycle_days))] if spec.recycle_days else []),
        Fact(_("Previous versions"), _("yes") if spec.previous_versions else _("no")),
        *(Fact(_("Snapshots"), describe_schedule(schedule)) for schedule in share_schedules(share).values()),
        *(
            [Fact(_("Space of its snapshots"), format_size(size))]
            if subvolume and (size := subvolume.snapshot_bytes)
            else []
        ),
        *([Fact(_("Copy-on-write"), _("no"))] if subvolume and not subvolume.copies_on_write else []),
        Fact(_("macOS support"), _("yes") if spec.macos else _("no")),
        Fact(_("Encryption required"), _("yes") if spec.require_encryption else _("no")),
        *([Fact(_("Flush every write"), _("yes"))] if spec.flush_writes else []),
        *([Fact(_("Fast writes"), _("yes"))] if spec.fast_writes else []),
        Fact(_("Defined in"), _("Samba's registry") if share.in_registry else "smb.conf"),
    ]
