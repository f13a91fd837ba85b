"""The base class of the tabs of the Ceph page."""

from collections.abc import Callable, Sequence
from typing import Any

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.ceph.actions import row_actions
from nasclustergui.subsystems.ceph.descriptions import describe_row
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.object_paths import ceph_path
from nasclustergui.subsystems.ceph.pools.groups import PoolGroup, pool_status_path
from nasclustergui.subsystems.ceph.search import tab_titles
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.row_details import RowDescription
from nasclustergui.ui.pages.section import build_table
from nasclustergui.ui.tables.action_table import ActionTable
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.tables.columns import Column


class CephTable(ActionTable):
    """The table of one tab. It keeps its buttons while it is empty, and shows `empty_text` instead of rows."""

    checks_menu_actions_lazily = True

    def __init__(
        self,
        reader: BackgroundReader[CephManager],
        profile: Profile,
        *,
        tab: str,
        table_columns: Sequence[Column[Any]],
        build_rows: Callable[[CephState, bool], list[Row]],
        empty_text: str = "",
        is_tree: bool = False,
        has_pane: bool = False,
    ) -> None:
        name = f"Ceph: {tab_titles()[tab]}"
        tree = build_table(name, table_columns, flat=not is_tree, sort_by_severity=tab == "health")
        actions = row_actions().get(tab, [])
        super().__init__(
            reader, profile, loading_text=_("Loading Ceph data…"), tree=tree, rows_factory=build_rows, actions=actions
        )
        self.tab = tab
        self._empty_text = empty_text
        self._bar.setVisible(bool(actions))
        if has_pane:
            self.details = self.row_details.create_pane()
            self.details_pane = self.details

    def show_state(self, state: CephState | None, error: NasError | None = None) -> None:
        super().show_state(state, error)
        if state is not None:
            self.tree.set_placeholder(_("Unknown") if error else self.placeholder_text(state))

    def object_path(self, row: Row) -> str:
        if isinstance(row.data, PoolGroup):
            return pool_status_path(row.data)
        return "" if row.data is None else ceph_path(self.tab, row.key)

    def describe_row(self, row: Row) -> RowDescription:
        return describe_row(self.state, self.tab, row)

    def placeholder_text(self, state: CephState) -> str:
        """Return what is shown instead of rows."""
        if self.tab not in ("images", "trash"):
            return self._empty_text
        if not state.images_loaded:
            return _("Listing the images…")
        return next(iter(state.image_errors.values()), self._empty_text)
