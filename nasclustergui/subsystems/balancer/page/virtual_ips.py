"""A card for each virtual IP, with its master and backup nodes and its actions."""

from functools import partial

from PySide6.QtCore import Qt
from PySide6.QtWidgets import QMenu

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.balancer.actions import vip_actions
from nasclustergui.subsystems.balancer.model import VirtualIp, VrrpRouter
from nasclustergui.subsystems.balancer.page.table import BalancersSection
from nasclustergui.subsystems.balancer.vrrp_plans import plan_move_vip
from nasclustergui.ui.pages.action_set import ActionSet
from nasclustergui.ui.pages.menus import ActionsButton
from nasclustergui.ui.tables.cell import Row
from nasclustergui.ui.theme import manager as theme
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge
from nasclustergui.ui.widgets.parts import (
    FLEXIBLE_SPACE,
    Badge,
    ElidedLabel,
    Icon,
    Label,
    Panel,
    as_widget,
    clear_layout,
    col,
    fixed_space,
    row,
    stretched,
)
from nasclustergui.ui.widgets.wrap_layout import WrapLayout


def router_badge(router: VrrpRouter, is_duplicate: bool) -> StatusBadge:
    """Return the badge of a router. `is_duplicate` means that more than one node holds the virtual IP."""
    is_check_failing = router.priority < router.base_priority
    if router.holds_address and is_duplicate:
        return StatusBadge("critical", _("Duplicate master"))
    if router.state == "master":
        return StatusBadge("warn", _("Master (check failing)")) if is_check_failing else StatusBadge("ok", _("Master"))
    if router.state == "backup":
        if is_check_failing:
            return StatusBadge("warn", _("Backup (check failing)"))
        return StatusBadge("stopped", _("Backup"))
    return StatusBadge("critical", _("Fault")) if router.state == "fault" else StatusBadge("warn", _("Not running"))


class VirtualIpCard(Panel):
    """The card of one virtual IP. `section` shows its plans for review and opens its dialog."""

    def __init__(self, name: str, section: BalancersSection) -> None:
        self._move_to = partial(section.start_action, plan_move_vip, name)
        self._shown: tuple[VirtualIp, str] | None = None
        self._title = Label("", "strong")
        self._subtitle = Label("", "caption", "text_secondary")
        self._routers = WrapLayout(gap=28)
        layout = col(margins=(14, 8, 12, 8))
        super().__init__(layout)
        self.action_set = ActionSet(
            section,
            vip_actions(),
            handlers={"move-vip": self._choose_target},
            current_row=lambda: Row(name, cells=(), data=self._shown[0]) if self._shown else None,
            view=self,
        )
        self.move_button = self.action_set.create_button("move-vip", small=True)
        actions = ActionsButton(self.action_set.menu_groups)
        heading = col(FLEXIBLE_SPACE, self._title, self._subtitle, FLEXIBLE_SPACE, gap=2)
        parts = (
            Icon("globe", "accent_text"),
            heading,
            fixed_space(16),
            stretched(as_widget(self._routers)),
            self.move_button,
            actions,
        )
        layout.addLayout(row(*parts, gap=12))
        self.setFocusProxy(actions)

    def show_address(self, vip: VirtualIp, disabled_reason: str) -> None:
        """Show a new state. `disabled_reason` says why it is stale and cannot be changed, and is normally ""."""
        if (vip, disabled_reason) == self._shown:
            return
        self._shown = vip, disabled_reason
        self.action_set.update()
        ips = ", ".join(vip.ips)
        self._title.set_text(_("Virtual IP {address}").format(address=ips))
        self._subtitle.set_text(_("{name}, VRRP {number}").format(name=vip.name, number=vip.router_id))
        clear_layout(self._routers)
        is_duplicate = sum(router.holds_address for router in vip.routers) > 1
        for router in vip.routers:
            status = router_badge(router, is_duplicate)
            badge = Badge(
                DisplayState.STALE if disabled_reason else status.state,
                status.label,
                bool(disabled_reason) or status.state != "ok",
            )
            head = row(ElidedLabel(router.node, "medium"), badge, FLEXIBLE_SPACE, gap=6)
            priority = _("priority {n}").format(n=router.priority)
            if router.priority < router.base_priority:
                priority = _("priority {n} of {base}: check failing").format(
                    n=router.priority, base=router.base_priority
                )
            self._routers.addWidget(as_widget(col(head, ElidedLabel(priority, "caption", "text_secondary"), gap=2)))

    def _choose_target(self, vip: VirtualIp) -> None:
        """Move the virtual IP to the only standby node, or offer a menu if there are several."""
        nodes = vip.standby_nodes
        if len(nodes) == 1:
            self._move_to(nodes[0])
            return
        menu = QMenu(self.move_button)
        menu.setAttribute(Qt.WidgetAttribute.WA_DeleteOnClose)
        for node in nodes:
            menu.addAction(theme.icon("server"), _("To {node}…").format(node=node), partial(self._move_to, node))
        menu.popup(self.move_button.mapToGlobal(self.move_button.rect().bottomLeft()))
