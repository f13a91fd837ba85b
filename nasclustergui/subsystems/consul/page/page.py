"""The Consul page: the services, nodes, servers and sessions of the selected datacenter."""

from collections.abc import Sequence
from functools import partial

from PySide6.QtCore import Signal
from PySide6.QtGui import QHideEvent, QShowEvent
from PySide6.QtWidgets import QComboBox, QWidget

from nasclustergui.core.cluster_lock import LockStatus
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.keyvalue.cluster_lock.view import ClusterLockPanel
from nasclustergui.subsystems.consul import wording
from nasclustergui.subsystems.consul.actions import cluster_actions
from nasclustergui.subsystems.consul.health import error_action
from nasclustergui.subsystems.consul.manager import ConsulManager
from nasclustergui.subsystems.consul.model import ConsulState, TokenAccess
from nasclustergui.subsystems.consul.page.key_tabs import KeyTabs
from nasclustergui.subsystems.consul.page.tables import (
    ConsulTable,
    NodesTable,
    ServersTable,
    ServicesTable,
    SessionsTable,
    remote_datacenter_text,
)
from nasclustergui.subsystems.consul.tables import ConsulTab, tab_titles
from nasclustergui.ui.dialogs.errors import show_error
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.poller import Poller
from nasclustergui.ui.pages.action_set import command_button
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.menus import ActionsButton, MenuEntry, MenuGroups
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.tables.action_table import RowAction
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import FLEXIBLE_SPACE, Banner, ProblemBanner, as_widget, button, combo, row

REMOTE_INTERVAL_MS = 5000
_PROBLEMS_WITHOUT_BANNER = ("consul/service", "consul/node/", "consul/check/", "consul/read")
_Reading = tuple[ConsulState | None, NasError | None]


class ConsulPage(ServicePage):
    """Receives the states of the cluster's own datacenter, and polls another one itself while that is shown.

    Attributes:
        datacenter: The selected datacenter, or "" for the cluster's own.
        tables: The tabs that show the state, by ID.

    Signals:
        datacenter_changed: Carries the new `datacenter`.
    """

    datacenter_changed = Signal(str)
    page_id = "consul"

    def __init__(self, profile: Profile, reader: BackgroundReader[ConsulManager] | None = None) -> None:
        super().__init__()
        self.datacenter = ""
        self._reader = reader or BackgroundReader()
        self._readings: dict[str, _Reading] = {"": (None, None)}
        self._general_problem: Problem | None = None
        self._remote_poller: Poller | None = None
        self._cluster_actions = {action.id: action for action in cluster_actions()}
        self.tables: dict[str, ConsulTable] = {
            table.tab: table(self._reader, profile)
            for table in (ServicesTable, NodesTable, ServersTable, SessionsTable)
        }
        self.connect_sections(*self.tables.values())
        self._has_cluster_lock = cluster_store_kind(profile) is StoreKind.CONSUL
        self.cluster_lock = ClusterLockPanel(lambda: self.command_requested.emit("operation.break"))
        self.tables[ConsulTab.SESSIONS].add_header(self.cluster_lock)
        token_button = button(_("Enter token…"), small=True, on_click=self._log_in)
        self.token_banner = Banner(DisplayState.INFO, _("Log in to Consul"), buttons=[token_button])
        self.banner = ProblemBanner()
        self.banner.action_requested.connect(self.command_requested)
        tabs = [Tab(tab, title, self.tables[tab]) for tab, title in tab_titles().items()]
        self.set_page_layout(PageLayout(_("Consul views"), tabs, banners=[self.token_banner, self.banner]))
        self.tabs = self.page_layout.tabs
        self.tabs.tab_changed.connect(self._update_view)
        self.key_tabs = KeyTabs(self, profile, self._reader)
        self.datacenter_changed.connect(self.key_tabs.reopen)
        self._has_etcd = bool(profile.etcd.endpoints)
        self.datacenter_selector = combo([(_("Datacenter"), "")], _("Datacenter"))
        self.datacenter_selector.setToolTip(_("Datacenter"))
        self.datacenter_selector.setSizeAdjustPolicy(QComboBox.SizeAdjustPolicy.AdjustToContents)
        self._selector_box = as_widget(row(FLEXIBLE_SPACE, self.datacenter_selector))
        self.datacenter_selector.currentIndexChanged.connect(self._on_datacenter_selected)
        self.cluster_button = ActionsButton(self._cluster_menu, _("Cluster"), small=False)
        self.register_button = command_button(self._cluster_actions["register"], self.run_action)
        self._update_view()

    # ---- Called by the window

    def header_actions(self) -> list[QWidget]:
        return [self._selector_box, self.cluster_button, self.register_button]

    def set_state(self, state: ConsulState | None, error: NasError | None = None) -> None:
        shown_state, shown_error = self._readings[""]
        if state is not shown_state or error is not shown_error:
            self._readings[""] = (state, error)
            if state is not None:
                self._offer_datacenters(state)
            self.update_when_shown(self._update_view)

    def set_problems(self, problems: Sequence[Problem]) -> None:
        super().set_problems(problems)
        general = (problem for problem in problems if not problem.key.startswith(_PROBLEMS_WITHOUT_BANNER))
        self._general_problem = next(general, None)
        self._update_banner()

    def set_lock_status(self, view: LockStatus) -> None:
        self.cluster_lock.show_status(view)

    def create_new(self) -> None:
        if self.tabs.current_id == "keys":
            self.key_tabs.open_keys().create_new()
        elif self.register_button.isEnabled():
            self.run_action("consul.register")

    def reload_data(self) -> None:
        self._reader.invalidated.emit()

    def refresh_now(self) -> None:
        if self._remote_poller is not None:
            self._remote_poller.poll_now()
        self.reload_data()

    def shut_down(self) -> None:
        self.key_tabs.shut_down()
        self._stop_remote_poller()

    def run_action(self, action: str) -> bool:
        """Run an action. "consul.show:TAB/KEY" selects a row; the key is optional."""
        if not action.startswith("consul."):
            return False
        action_id, _colon, subject = action.removeprefix("consul.").partition(":")
        tab, _slash, key = subject.partition("/")
        if action_id == "login":
            self._log_in()
        elif action_id in self._cluster_actions:
            self._start_cluster_action(self._cluster_actions[action_id])
        elif action_id == "key":
            self.select_datacenter("")
            self.key_tabs.open_keys().select(subject)
        elif action_id == "copy-keys":
            self.command_requested.emit("store.copy")
        elif action_id == "keys-new":
            self.key_tabs.open_keys().create_new()
        elif action_id == "changes":
            self.key_tabs.start_prefix_action(subject)
        elif action_id == "datacenter":
            self.select_datacenter(subject)
        elif action_id == "tab" and tab in self.tabs.ids:  # Keeps the filter, and with it the selected key
            self.tabs.show_tab(tab)
        elif action_id == "show" and tab in self.tabs.ids:
            self._show_row(tab, key)
        else:
            return False
        return True

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        self._start_remote_poller()

    def hideEvent(self, event: QHideEvent) -> None:
        super().hideEvent(event)
        self._stop_remote_poller()

    # ---- Datacenters

    def select_datacenter(self, name: str) -> None:
        self.datacenter_selector.setCurrentIndex(max(0, self.datacenter_selector.findData(name)))

    def _offer_datacenters(self, state: ConsulState) -> None:
        selector = self.datacenter_selector
        selector.setItemText(0, state.datacenter)
        for datacenter in state.datacenters:
            if datacenter.name != state.datacenter and selector.findData(datacenter.name) < 0:
                selector.addItem(datacenter.name, datacenter.name)

    def _on_datacenter_selected(self) -> None:
        self.datacenter = self.datacenter_selector.currentData()
        for table in self.tables.values():
            table.clear()
        self._start_remote_poller()
        self._update_view()
        self.datacenter_changed.emit(self.datacenter)

    def _start_remote_poller(self) -> None:
        self._stop_remote_poller()
        if not (name := self.datacenter):
            return
        self._readings[name] = (None, None)
        self._remote_poller = self._reader.create_poller(
            self, lambda manager, job: manager.read_datacenter(name, job), REMOTE_INTERVAL_MS, name="consul-datacenter"
        )
        if self._remote_poller is not None:
            self._remote_poller.result_ready.connect(partial(self._on_remote_result, name))
            self._remote_poller.failed.connect(partial(self._on_remote_result, name))
            self._remote_poller.start()

    def _stop_remote_poller(self) -> None:
        if self._remote_poller is not None:
            self._remote_poller.stop()
            self._remote_poller.deleteLater()
            self._remote_poller = None

    def _on_remote_result(self, datacenter: str, result: ConsulState | NasError) -> None:
        last_state, _error = self._readings[datacenter]
        self._readings[datacenter] = (last_state, result) if isinstance(result, NasError) else (result, None)
        self._update_view()

    # ---- Display

    def _update_banner(self) -> None:
        _state, error = self._readings[""]
        needs_token = error is not None and error_action(error) is not None
        self.token_banner.setVisible(needs_token)
        self.banner.show_problem(None if needs_token or self.datacenter else self._general_problem)

    def _update_view(self) -> None:
        self.cluster_lock.setVisible(self._has_cluster_lock and not self.datacenter)
        self._update_banner()
        state, error = self._readings[self.datacenter]
        if error is not None:
            self.set_subtitle(_("API unavailable"))
        elif state is not None:
            totals = (
                wording.health_summary(state),
                wording.failure_tolerance_text(state),
                wording.service_count_text(state),
            )
            self.set_subtitle(" · ".join(totals))
        else:
            self.set_subtitle("")
        if (table := self.tables.get(self.tabs.current_id)) is not None:
            table.show_state(state, error)
        reason = self._unavailable_reason()
        self.register_button.set_enabled(not reason, reason)

    def _unavailable_reason(self) -> str:
        state, error = self._readings[""]
        if self.datacenter:
            return remote_datacenter_text()
        if error is not None:
            return error.message_with_hint
        return _("Loading Consul data…") if state is None else ""

    def _show_row(self, tab: str, key: str) -> None:
        self.select_datacenter("")
        self.tabs.show_tab(tab)
        self.tabs.filter_field.clear()
        self._update_view()
        if key and tab in self.tables:
            self.tables[tab].tree.select_key(key)

    # ---- Actions

    def _cluster_menu(self) -> MenuGroups:
        login, *changes = [
            MenuEntry(action.icon, action.text, partial(self.command_requested.emit, action.command))
            for action in self._cluster_actions.values()
            if action.id != "register"
        ]
        if self._has_etcd:
            changes.append(
                MenuEntry(
                    "copy", _("Copy keys between etcd and Consul…"), partial(self.command_requested.emit, "store.copy")
                )
            )
        return [[login], [] if self.datacenter else changes]

    def _start_cluster_action(self, action: RowAction) -> None:
        """Start it in the cluster's own datacenter. Its state is None if Consul has never responded."""
        assert action.plan_or_dialog_factory is not None
        self.select_datacenter("")
        table = self.tables[ConsulTab.SERVERS]
        table.show_state(*self._readings[""])
        table.start_action(action.plan_or_dialog_factory, *action.extra_args)

    def _log_in(self) -> None:
        self._reader.read(
            self,
            lambda manager, job: manager.log_in(manager.cluster.credentials, job),
            on_done=self._on_logged_in,
            on_failed=lambda error: show_error(self.window(), error),
        )

    def _on_logged_in(self, _access: TokenAccess) -> None:
        self.toast_requested.emit(DisplayState.OK, _("Consul accepted the token."))
        self.command_requested.emit("consul.read")
        self.key_tabs.reopen(self.datacenter)
        self.reload_data()
