"""The Load balancer page: a banner, the virtual IPs, the tree of load balancers and servers, and charts."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial

from PySide6.QtCore import Qt
from PySide6.QtGui import QShowEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.history import MetricHistory
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.balancer import plans
from nasclustergui.subsystems.balancer.dialogs.configuration import HaproxyConfigDialog
from nasclustergui.subsystems.balancer.dialogs.forms import ConfigDriftDialog
from nasclustergui.subsystems.balancer.dialogs.statistics import HaproxyStatisticsDialog, StatisticsTab
from nasclustergui.subsystems.balancer.dialogs.versions import ConfigHistoryDialog
from nasclustergui.subsystems.balancer.dialogs.virtual_ip import VirtualIpDialog
from nasclustergui.subsystems.balancer.following.dialogs import FollowServiceDialog
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import BalancerState, VirtualIp
from nasclustergui.subsystems.balancer.page.banner import BalancerBanner
from nasclustergui.subsystems.balancer.page.detail import BalancerDetail
from nasclustergui.subsystems.balancer.page.rows import subtitle_text
from nasclustergui.subsystems.balancer.page.service_menu import HaproxyMenu
from nasclustergui.subsystems.balancer.page.statistics import (
    COUNTERS,
    GAUGES,
    TrafficPane,
    load_recorded_traffic,
    record_traffic,
)
from nasclustergui.subsystems.balancer.page.table import BalancersSection
from nasclustergui.subsystems.balancer.page.virtual_ips import VirtualIpCard
from nasclustergui.subsystems.balancer.service_plans import plan_start
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.detail_page import SUMMARY_TAB
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import Button, as_widget, button, col


class BalancerPage(ServicePage):
    """The page does no I/O: it receives states and emits plans.

    Attributes:
        history: The traffic of all load balancers and servers.
        detail: The detail page, once one has been opened.
    """

    page_id = "balancer"

    def __init__(self, profile: Profile, reader: BackgroundReader[BalancerManager] | None = None) -> None:
        super().__init__()
        self._state: BalancerState | None = None
        self._error: NasError | None = None
        self.history = MetricHistory(COUNTERS, GAUGES)
        self._needs_recorded_traffic = profile.is_recording
        self._traffic_job = Job("read")
        self.body = BalancersSection(profile, reader or BackgroundReader(), self.history)
        self.body.open_requested.connect(self.open_balancer)
        self.connect_sections(self.body)
        self.detail: BalancerDetail | None = None
        self.vip_cards: dict[str, VirtualIpCard] = {}
        self._cards_layout = col(gap=8)
        self._cards = as_widget(self._cards_layout)
        self.create_button = button(_("Create load balancer…"), "primary", "plus", on_click=self.create_new)
        open_vip_dialog = partial(self.body.open_dialog, VirtualIpDialog)
        self.create_vip_button = button(_("Create virtual IP…"), icon="globe", on_click=open_vip_dialog)
        self._profile = profile
        self.haproxy_menu_button = button("HAProxy", has_menu=True)
        self.haproxy_menu_button.setMenu(HaproxyMenu(self.body, self._show_statistics))
        self.banner = BalancerBanner()
        # The window routes this page's actions back to `run_action`.
        self.banner.action_requested.connect(self.command_requested)
        self.traffic = TrafficPane(self.body.tree, self.history)
        self.body.details_pane = self.traffic
        tabs = [Tab("balancers", _("Load balancers"), self.body)]
        self.set_page_layout(PageLayout(_("Load balancers"), tabs, banners=[self.banner, self._cards]))
        self.page_layout.detail_closed.connect(self._update_cards_visibility)
        self._cards.hide()
        self.traffic.hide()
        self._update_buttons()

    # ---- Called by the window

    def header_actions(self) -> list[QWidget]:
        return [self.haproxy_menu_button, self.create_vip_button, self.create_button]

    def set_state(self, state: BalancerState | None, error: NasError | None = None) -> None:
        if state is self._state and error is self._error:
            return  # this is called whenever any subsystem has been polled
        # Playback repeats a state until the next recorded one. Charting the repeats would show a rate of 0.
        is_repeated = error is None and self._error is None and state == self._state
        self._state = state
        self._error = error
        if state is not None and not is_repeated:
            record_traffic(self.history, wall_time(), None if error else state)
        self.body.set_state(state or BalancerState(), error)
        self._update_buttons()
        if state is not None:
            self.set_subtitle(subtitle_text(state))
            self.banner.show_state(None if error else state)
            self._show_virtual_ips(state.virtual_ips)
            self.traffic.setVisible(bool(state.balancers))
            self.traffic.refresh()
        self._update_detail()
        if isinstance(self.body.dialog, HaproxyStatisticsDialog):
            self.body.dialog.show_state(self.body.state, self.body.disabled_reason)

    def on_playback_seek(self) -> None:
        self._needs_recorded_traffic = True
        if self.isVisible():
            self._load_recorded_traffic()

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        if self._needs_recorded_traffic:
            self._load_recorded_traffic()

    def create_new(self) -> None:
        if self.create_button.isEnabled():
            self.body.create_new()

    def run_action(self, action: str) -> bool:
        """Run an action such as "balancer.open:web", "balancer.drain:web/node3" or "balancer.confirm"."""
        action_id, _colon, subject = action.removeprefix("balancer.").partition(":")
        if not action.startswith("balancer.") or self._state is None:
            return False
        handlers: dict[str, Callable[[], object]] = {
            "create": partial(self._press, self.create_button),
            "create-vip": partial(self._press, self.create_vip_button),
            "versions": partial(self.body.open_dialog, ConfigHistoryDialog, self.body.reader),
            "edit-config": partial(self.body.open_dialog, HaproxyConfigDialog, self.body.reader),
            "follow": partial(self.body.open_dialog, FollowServiceDialog, subject),
            "drift": self._resolve_drift,
            "confirm": partial(self.body.propose_plan, plans.plan_confirm),
            "revert": partial(self.body.propose_plan, plans.plan_revert),
            "start": partial(self.body.propose_plan, plan_start, subject),
            "statistics": self._show_statistics,
            "certificates": partial(self._show_statistics, StatisticsTab.CERTIFICATES),
        }
        if action_id in handlers:
            handlers[action_id]()
            return True
        if action_id == "open":
            return self.open_balancer(subject)
        return self._run_row_action(action_id, subject) or self._run_vip_action(action_id, subject)

    def open_balancer(self, name: str) -> bool:
        """Show the detail page of a load balancer. Return False if it does not exist."""
        if self.body.state.balancer(name) is None:
            return False
        if self.detail is None:
            self.detail = BalancerDetail(self._profile, self.body.reader, self.history)
            self.connect_sections(self.detail.servers_section)
        self.detail.show_balancer(name)
        self.detail.tabs.show_tab(SUMMARY_TAB)
        self.page_layout.open_detail(self.detail)
        self._update_detail()
        self._update_cards_visibility()
        return True

    def select_row(self, key: str) -> bool:
        """Show the tree with a row such as "web" or "web/node3" selected. Return False if it does not exist."""
        self.page_layout.close_detail()
        self.page_layout.tabs.filter_field.clear()
        self.body.status_filter.setCurrentIndex(0)
        return self.body.tree.select_key(key)

    # ---- Display

    def _update_detail(self) -> None:
        """Update the open detail page, or close it if its load balancer is gone."""
        if self.detail is None or self.page_layout.detail is None:
            return
        if self.body.state.balancer(self.detail.name) is None:
            self.page_layout.close_detail()
        else:
            self.detail.set_state(self.body.state, self._error)

    def _update_cards_visibility(self) -> None:
        self._cards.setVisible(bool(self.vip_cards) and self.page_layout.detail is None)

    def _load_recorded_traffic(self) -> None:
        """Fill the charts from the recording. If that fails, they start at the playback position."""
        self._needs_recorded_traffic = False
        self._traffic_job.cancel()
        self._traffic_job = self.body.reader.read(
            self, load_recorded_traffic, self._on_recorded_traffic, on_failed=lambda _error: None
        )

    def _on_recorded_traffic(self, history: MetricHistory | None) -> None:
        if history is not None:
            self.history.replace_readings(history)
            self.body.update_rows()
            self.traffic.refresh()
            self._update_detail()

    def _update_buttons(self) -> None:
        self.haproxy_menu_button.set_enabled(
            self._state is not None, self.body.disabled_reason if self._state is None else ""
        )
        for widget in (self.create_button, self.create_vip_button):
            widget.set_enabled(not self.body.disabled_reason, self.body.disabled_reason)

    def _show_virtual_ips(self, addresses: Iterable[VirtualIp]) -> None:
        by_name = {vip.name: vip for vip in addresses}
        for name in self.vip_cards.keys() - by_name.keys():
            self.vip_cards.pop(name).deleteLater()
        for name, vip in by_name.items():
            if name not in self.vip_cards:
                self.vip_cards[name] = VirtualIpCard(name, self.body)
                self._cards_layout.addWidget(self.vip_cards[name])
            self.vip_cards[name].show_address(vip, self.body.disabled_reason)
        self._update_cards_visibility()

    # ---- Actions

    def _run_row_action(self, action_id: str, key: str) -> bool:
        """Select a row, and press the button that the action stands for."""
        body = self.body
        buttons = {
            "edit": body.edit_button,
            "delete": body.delete_button,
            "drain": body.drain_button,
            "maint": body.maint_button,
            "ready": body.ready_button,
            "weight": body.weight_button,
        }
        if action_id not in ("show", *buttons) or not self.select_row(key):
            return False
        if action_id in buttons:
            self._press(buttons[action_id])
        return True

    def _run_vip_action(self, action_id: str, name_or_ip: str) -> bool:
        """Focus the card of a virtual IP, and press the button that the action stands for."""
        vip = next((vip for vip in self.body.state.virtual_ips if name_or_ip in (vip.name, *vip.ips)), None)
        if vip is None:
            return False
        card = self.vip_cards[vip.name]
        buttons = {
            "move-vip": card.move_button,
            "test-vip": card.test_failover_button,
            "edit-vip": card.edit_button,
            "delete-vip": card.delete_button,
        }
        if action_id not in ("address", "open-vip", *buttons):
            return False
        self.page_layout.close_detail()
        card.setFocus(Qt.FocusReason.TabFocusReason)
        if action_id in buttons:
            self._press(buttons[action_id])
        return True

    def _press(self, action_button: Button) -> None:
        """Click a button, or say why it is disabled."""
        if action_button.isEnabled():
            action_button.click()
        else:
            self.toast_requested.emit(DisplayState.WARNING, action_button.toolTip())

    def _show_statistics(self, tab: StatisticsTab = StatisticsTab.FRONTENDS) -> None:
        dialog = HaproxyStatisticsDialog(self._profile, self.window(), tab)
        dialog.show_state(self.body.state, self.body.disabled_reason)
        self.body.show_dialog(dialog)

    def _resolve_drift(self) -> None:
        """Let the user select the correct configuration.

        If all files are equal, plan a reload: some node runs an older one.
        """
        state = self.body.state
        if state.hosts_with_config_drift:
            self.body.open_dialog(ConfigDriftDialog)
        else:
            self.body.propose_plan(plans.plan_copy_config, next(host.node for host in state.configurable_hosts))
