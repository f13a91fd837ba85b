"""The Load balancer page: a banner, the virtual IPs, the tree of load balancers and servers, and charts."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QWidget

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystems.balancer import plans
from nasclustergui.subsystems.balancer.dialogs.forms import ConfigDriftDialog
from nasclustergui.subsystems.balancer.dialogs.statistics import HaproxyStatisticsDialog, StatisticsTab
from nasclustergui.subsystems.balancer.dialogs.versions import ConfigHistoryDialog
from nasclustergui.subsystems.balancer.dialogs.virtual_ip import VirtualIpDialog
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import BalancerState, VirtualIp
from nasclustergui.subsystems.balancer.page.banner import BalancerBanner
from nasclustergui.subsystems.balancer.page.rows import subtitle_text
from nasclustergui.subsystems.balancer.page.service_menu import HaproxyMenu
from nasclustergui.subsystems.balancer.page.statistics import TrafficPane
from nasclustergui.subsystems.balancer.page.table import BalancersSection
from nasclustergui.subsystems.balancer.page.virtual_ips import VirtualIpCard
from nasclustergui.subsystems.balancer.service_plans import plan_start
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.pages.page import ServicePage
from nasclustergui.ui.pages.section import build_splitter
from nasclustergui.ui.widgets.parts import Panel, button, col


class BalancerPage(ServicePage):
    """The page does no I/O: it receives states and emits plans."""

    page_id = "balancer"

    def __init__(self, profile: Profile, reader: BackgroundReader[BalancerManager] | None = None) -> None:
        super().__init__()
        self._state: BalancerState | None = None
        self._error: NasError | None = None
        self.body = BalancersSection(profile, reader or BackgroundReader())
        self.body.plan_proposed.connect(self.plan_proposed)
        self.body.stack.retry.connect(lambda: self.command.emit("balancer.read"))
        self.vip_cards: dict[str, VirtualIpCard] = {}
        self._cards_layout = col(gap=8)
        self.create_button = button(_("Create load balancer…"), "primary", "plus", on_click=self.create_new)
        open_vip_dialog = partial(self.body.open_dialog, VirtualIpDialog)
        self.create_vip_button = button(_("Create virtual IP…"), icon="globe", on_click=open_vip_dialog)
        open_versions = partial(self.body.open_dialog, ConfigHistoryDialog, self.body.reader)
        self.versions_button = button("", icon="file-diff", tip=_("Configuration history…"), on_click=open_versions)
        self._profile = profile
        self.haproxy_menu_button = button("HAProxy", menu=True)
        self.haproxy_menu_button.setMenu(HaproxyMenu(self.body, self._show_statistics))
        self.banner = BalancerBanner()
        self.banner.action_requested.connect(self.command)  # the window routes this page's actions back to `run_action`
        table = Panel(col((self.body, 1), gap=0, margins=(1, 1, 1, 8)))
        self.statistics = TrafficPane(self.body.tree)
        parts = build_splitter({table: 3, self.statistics: 2})
        self.setLayout(col(self.banner, self._cards_layout, (parts, 1), gap=12, margins=(24, 4, 24, 12)))
        self._update_buttons()

    # ---- Called by the window

    def header_actions(self) -> list[QWidget]:
        return [
            self.versions_button,
            self.haproxy_menu_button,
            self.statistics.button,
            self.create_vip_button,
            self.create_button,
        ]

    def set_state(self, state: BalancerState | None, error: NasError | None = None) -> None:
        if state is self._state and error is self._error:
            return  # called after every reading of any subsystem
        self._state = state
        self._error = error
        self.body.set_state(state or BalancerState(), error)
        self._update_buttons()
        if state is not None:
            self.set_subtitle(subtitle_text(state))
            self.banner.show_state(None if error else state)
            self._show_virtual_ips(state.virtual_ips)
            self.statistics.add_reading(state, error)
        if isinstance(self.body.dialog, HaproxyStatisticsDialog):
            self.body.dialog.show_state(self.body.state, self.body.disabled_reason)

    def focus_filter(self) -> None:
        self.body.filter.setFocus(Qt.FocusReason.ShortcutFocusReason)

    def create_new(self) -> None:
        if self.create_button.isEnabled():
            self.body.create_new()

    def run_action(self, action: str) -> bool:
        """Run an action such as "balancer.show:web/node3", "balancer.address:VI_51" or "balancer.confirm"."""
        action_id, _colon, subject = action.removeprefix("balancer.").partition(":")
        handlers: dict[str, Callable[[], object]] = {
            "drift": self._resolve_drift,
            "confirm": partial(self.body.propose_plan, plans.plan_confirm),
            "revert": partial(self.body.propose_plan, plans.plan_revert),
            "versions": self.versions_button.click,
            "start": partial(self.body.propose_plan, plan_start, subject),
            "certificates": partial(self._show_statistics, StatisticsTab.CERTIFICATES),
        }
        if action_id == "address" and subject in self.vip_cards:
            handlers[action_id] = self.vip_cards[subject].move_button.setFocus
        if not action.startswith("balancer.") or self._state is None:
            return False
        if action_id == "show":
            return self.body.select_row(subject)
        if action_id in handlers:
            handlers[action_id]()
        return action_id in handlers

    # ---- Display

    def _update_buttons(self) -> None:
        self.haproxy_menu_button.set_enabled(
            self._state is not None, self.body.disabled_reason if self._state is None else ""
        )
        for widget in (self.create_button, self.create_vip_button, self.versions_button):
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

    # ---- Actions

    def _show_statistics(self, tab: StatisticsTab = StatisticsTab.FRONTENDS) -> None:
        dialog = HaproxyStatisticsDialog(self._profile, self.window(), tab)
        dialog.show_state(self.body.state, self.body.disabled_reason)
        self.body.show_dialog(dialog)

    def _resolve_drift(self) -> None:
        """Let the user select the correct configuration.

        If all files are equal, plan a reload: some node runs an older one.
        """
        state = self.body.state
        if state.differing_hosts:
            self.body.open_dialog(ConfigDriftDialog)
        else:
            self.body.propose_plan(plans.plan_copy_config, next(host.node for host in state.usable_hosts))
