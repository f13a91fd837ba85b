"""The Load balancer page: a banner, the virtual IPs, the tree of load balancers and servers, and charts."""

from collections.abc import Callable, Iterable, Sequence
from functools import partial

from PySide6.QtCore import Qt
from PySide6.QtGui import QShowEvent
from PySide6.QtWidgets import QWidget

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Problem
from nasclustergui.core.history import MetricHistory
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.balancer import plans
from nasclustergui.subsystems.balancer.actions import host_action, vip_actions
from nasclustergui.subsystems.balancer.dialogs.forms import ConfigDriftDialog
from nasclustergui.subsystems.balancer.dialogs.statistics import HaproxyStatisticsDialog, StatisticsTab
from nasclustergui.subsystems.balancer.following.dialogs import FollowServiceDialog
from nasclustergui.subsystems.balancer.following.plans import plan_unfollow_service
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import BalancerState, VirtualIp
from nasclustergui.subsystems.balancer.page.banner import BalancerBanner
from nasclustergui.subsystems.balancer.page.detail import BalancerDetail
from nasclustergui.subsystems.balancer.page.rows import subtitle_text
from nasclustergui.subsystems.balancer.page.statistics import (
    COUNTERS,
    GAUGES,
    TrafficPane,
    load_recorded_traffic,
    record_traffic,
)
from nasclustergui.subsystems.balancer.page.table import BalancersSection
from nasclustergui.subsystems.balancer.page.virtual_ips import VirtualIpCard
from nasclustergui.subsystems.balancer.service_plans import plan_start, plan_stop
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.detail_page import SUMMARY_TAB
from nasclustergui.ui.pages.layout import PageLayout
from nasclustergui.ui.pages.menus import ActionsButton, MenuEntry, MenuGroups
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.tabs import Tab
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.widgets.parts import ProblemBanner, as_widget, col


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
        self.create_button = self.body.page_actions.create_button("create")
        self.create_vip_button = self.body.page_actions.create_button("create-vip")
        self._profile = profile
        self.haproxy_menu_button = ActionsButton(self._haproxy_menu_groups, "HAProxy", small=False)
        self.banner = BalancerBanner()
        # The window routes this page's actions back to `run_action`.
        self.banner.action_requested.connect(self.command_requested)
        self.probe_banner = ProblemBanner()
        self.probe_banner.action_requested.connect(self.command_requested)
        self.traffic = TrafficPane(self.body.tree, self.history)
        self.body.details_pane = self.traffic
        tabs = [Tab("balancers", _("Load balancers"), self.body)]
        self.set_page_layout(
            PageLayout(_("Load balancers"), tabs, banners=[self.banner, self.probe_banner], cards=[self._cards])
        )
        self.page_layout.view_changed.connect(self._update_cards_visibility)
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
            self.body.dialog.show_state(self.body.state, self.body.blocked_reason())

    def set_problems(self, problems: Sequence[Problem]) -> None:
        super().set_problems(problems)
        self.probe_banner.show_problem(next((item for item in problems if item.key.startswith("probes/")), None))

    def on_playback_seek(self) -> None:
        self._needs_recorded_traffic = True
        if self.isVisible():
            self._load_recorded_traffic()

    def showEvent(self, event: QShowEvent) -> None:
        super().showEvent(event)
        if self._needs_recorded_traffic:
            self._load_recorded_traffic()

    def create_new(self) -> None:
        self.create_button.click()

    def run_action(self, action: str) -> bool:
        """Run an action such as "balancer.open:web", "balancer.drain:web/node3" or "balancer.confirm"."""
        action_id, _colon, subject = action.removeprefix("balancer.").partition(":")
        if not action.startswith("balancer.") or self._state is None:
            return False
        handlers: dict[str, Callable[[], object]] = {
            "follow": partial(self._start_unless_blocked, FollowServiceDialog, subject),
            "unfollow": partial(self._start_unless_blocked, plan_unfollow_service, subject),
            "drift": self._resolve_drift,
            "confirm": partial(self.body.start_action, plans.plan_confirm),
            "revert": partial(self.body.start_action, plans.plan_revert),
            "start": partial(self._start_unless_blocked, plan_start, subject),
            "stop": partial(self._start_unless_blocked, plan_stop, subject),
            "certificates": partial(self.body.show_statistics, StatisticsTab.CERTIFICATES),
        }
        if action_id in handlers:
            handlers[action_id]()
            return True
        if action_id == "open":
            return self.open_balancer(subject)
        if action_id in ("address", "open-vip") or any(action.id == action_id for action in vip_actions()):
            return self._run_vip_action(action_id, subject)
        return self.body.page_actions.trigger(action_id) or self._run_row_action(action_id, subject)

    def open_balancer(self, name: str) -> bool:
        """Show the detail page of a load balancer. Return False if it does not exist."""
        if self.body.state.balancer(name) is None:
            return False
        if self.detail is None:
            self.detail = BalancerDetail(self._profile, self.body.reader, self.history)
            self.connect_sections(self.detail.servers_section)
            self.detail.servers_section.open_requested.connect(self.open_balancer)
        self.detail.show_balancer(name)
        self.detail.tabs.show_tab(SUMMARY_TAB)
        self.page_layout.open_detail(self.detail)
        self._update_detail()
        return True

    def select_row(self, key: str) -> bool:
        """Show the tree with a row such as "web" or "web/node3" selected. Return False if it does not exist."""
        self.page_layout.close_detail()
        self.page_layout.tabs.filter_field.clear()
        self.body.status_filter.setCurrentIndex(0)
        return self.body.tree.select_key(key)

    # ---- Display

    def _update_detail(self) -> None:
        if self.detail is not None and self.page_layout.detail is not None:
            self.detail.set_state(self.body.state, self._error)

    def _update_cards_visibility(self) -> None:
        self._cards.setVisible(bool(self.vip_cards) and self.page_layout.visible_detail() is None)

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
            self._state is not None, self.body.blocked_reason() if self._state is None else ""
        )

    def _show_virtual_ips(self, addresses: Iterable[VirtualIp]) -> None:
        by_name = {vip.name: vip for vip in addresses}
        for name in self.vip_cards.keys() - by_name.keys():
            self.vip_cards.pop(name).deleteLater()
        for name, vip in by_name.items():
            if name not in self.vip_cards:
                self.vip_cards[name] = VirtualIpCard(name, self.body)
                self._cards_layout.addWidget(self.vip_cards[name])
            self.vip_cards[name].show_address(vip, self.body.blocked_reason())
        self._update_cards_visibility()

    # ---- Actions

    def _haproxy_menu_groups(self) -> MenuGroups:
        body = self.body
        host_entries = []
        for host in body.state.hosts:
            action = host_action(host)
            assert action.plan_or_dialog_factory is not None
            build_plan = partial(body.build_action_plan, action.plan_or_dialog_factory, host.node)
            reason = body.blocked_reason() or body.planning_error(build_plan)
            host_entries.append(MenuEntry(action.icon, action.text, partial(body.propose, build_plan), reason))
        return [*body.page_actions.menu_groups(), host_entries]

    def _start_unless_blocked(self, plan_or_dialog_factory: Callable[..., object], subject: str) -> None:
        if reason := self.body.blocked_reason():
            self.toast_requested.emit(DisplayState.WARNING, reason)
        else:
            self.body.start_action(plan_or_dialog_factory, subject)

    def _run_row_action(self, action_id: str, key: str) -> bool:
        """Select a row and start the action on it. "show" only selects, and without a key only shows the tree."""
        if action_id == "show":
            return self.select_row(key) or not key
        return self.select_row(key) and self.body.action_set.trigger("remove" if action_id == "delete" else action_id)

    def _run_vip_action(self, action_id: str, name_or_ip: str) -> bool:
        """Focus the card of a virtual IP, and start the action if it is one of the card's."""
        vip = next((vip for vip in self.body.state.virtual_ips if name_or_ip in (vip.name, *vip.ips)), None)
        if vip is None:
            return False
        card = self.vip_cards[vip.name]
        self.page_layout.close_detail()
        card.setFocus(Qt.FocusReason.TabFocusReason)
        card.action_set.trigger(action_id)
        return True

    def _resolve_drift(self) -> None:
        """Let the user select the correct configuration.

        If all files are equal, plan a reload: some node runs an older one.
        """
        state = self.body.state
        if state.hosts_with_config_drift:
            self.body.start_action(ConfigDriftDialog)
        else:
            self.body.start_action(plans.plan_copy_config, next(host.node for host in state.configurable_hosts))
