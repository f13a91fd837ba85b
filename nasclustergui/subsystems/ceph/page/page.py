"""The Ceph page: health, OSDs, pools, images and daemons."""

from collections.abc import Sequence
from functools import partial
from pkgutil import resolve_name

from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Event, Problem
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.profile import Profile
from nasclustergui.core.series import SeriesStore
from nasclustergui.subsystems.ceph import columns
from nasclustergui.subsystems.ceph.features import PACKAGE, feature_tabs
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.page import rows
from nasclustergui.subsystems.ceph.page.tables import HealthTable, ImageTable, PoolTable
from nasclustergui.subsystems.ceph.search import tab_titles
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.subsystems.ceph.table import CephTable
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.widgets.parts import ProblemBanner

# The problems that no row explains, by the start of their keys
_BANNER_PROBLEMS = (
    "probes/",
    "ceph/statistics",
    "ceph/blocked",
    "ceph/images/",
    "ceph/rule/",
    "ceph/osd-contact/",
    "ceph/blocklist",
    "ceph/manager-modules",
    "ceph/safeguards/",
)


class CephPage(ServicePage):
    """`tables` has the table of each tab."""

    page_id = "ceph"

    def __init__(self, profile: Profile, reader: BackgroundReader[CephManager] | None = None) -> None:
        super().__init__()
        reader = reader or BackgroundReader()
        self._state: CephState | None = None
        self._error: NasError | None = None
        self._create_table = partial(CephTable, reader, profile, empty_text=_("No entries."))
        self._feature_tabs = feature_tabs()
        self.health = HealthTable(reader, profile)
        self.pools = PoolTable(reader, profile)
        self.images = ImageTable(reader, profile)
        tables = (
            self.health,
            self._create_table(
                tab="osds",
                table_columns=columns.osd_columns(),
                build_rows=rows.OsdRowBuilder(),
                is_tree=True,
                has_pane=True,
            ),
            self.pools,
            self.images,
            self._create_table(tab="trash", table_columns=columns.trash_columns(), build_rows=rows.trash_rows),
            self._create_table(tab="daemons", table_columns=columns.daemon_columns(), build_rows=rows.daemon_rows),
            *(
                resolve_name(f"{PACKAGE}.{tab.feature}.view:create_table")(tab.id, reader, profile)
                for tab in self._feature_tabs
            ),
        )
        self.tables: dict[str, CephTable] = {}
        self.banner = ProblemBanner()
        self.banner.action_requested.connect(self.command_requested)
        tabs = [self._register(table) for table in tables]
        self.set_page_layout(PageLayout(_("Ceph views"), tabs, banners=[self.banner]))
        self.tabs = self.page_layout.tabs
        self.tabs.tab_changed.connect(lambda _tab: self._update_table())
        self._show_feature_tabs(CephState())

    def _show_feature_tabs(self, state: CephState) -> None:
        for tab in self._feature_tabs:
            self.tabs.set_tab_visible(tab.id, tab.is_shown(state))

    def _register(self, table: CephTable) -> Tab:
        self.tables[table.tab] = table
        self.connect_sections(table)
        return Tab(table.tab, tab_titles()[table.tab], table)

    def set_state(self, state: CephState | None, error: NasError | None = None) -> None:
        if state is self._state and error is self._error:  # Called after every poll of any subsystem
            return
        self._state = state
        self._error = error
        if state is not None:
            self.set_subtitle(_subtitle(state))
            self._show_feature_tabs(state)
        self.update_when_shown(self._update_table)

    def set_cluster(self, nodes: object, series_store: SeriesStore, events: Sequence[Event]) -> None:
        self.health.charts.show_series(series_store)

    def on_playback_seek(self) -> None:
        super().on_playback_seek()
        self.health.charts.on_playback_seek()

    def set_problems(self, problems: Sequence[Problem]) -> None:
        super().set_problems(problems)
        self.banner.show_problem(
            next((problem for problem in problems if problem.key.startswith(_BANNER_PROBLEMS)), None)
        )

    def reload_data(self) -> None:
        self.images.used_bytes.clear()

    def refresh_now(self) -> None:
        self.reload_data()

    def create_new(self) -> None:
        self.tables[self.tabs.current_id].trigger_action("create")

    def run_action(self, action: str) -> bool:
        """Run an action: "ceph.osds:3" selects a row of a tab, and "ceph.osds.out:3" also presses a button."""
        target, _colon, key = action.removeprefix("ceph.").partition(":")
        tab, _dot, action_id = target.partition(".")
        if not action.startswith("ceph.") or tab not in self.tables:
            return False
        self.tabs.show_tab(tab)
        self.tabs.filter_field.clear()
        self._update_table()
        table = self.tables[tab]
        if key and not table.tree.select_key(key):
            return False
        return not action_id or table.trigger_action(action_id)

    def _update_table(self) -> None:
        self.tables[self.tabs.current_id].show_state(self._state, self._error)


def _subtitle(state: CephState) -> str:
    parts = (
        CEPH.version(state),
        ngettext("{n} OSD", "{n} OSDs", len(state.osds)).format(n=len(state.osds)),
        ngettext("{n} pool", "{n} pools", len(state.pools)).format(n=len(state.pools)),
        _("read through {node}").format(node=state.admin_node),
    )
    return " · ".join(parts)
