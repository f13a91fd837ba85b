"""The actions of the Load balancer page. "balancer.ID:SUBJECT" starts one from any view."""

from functools import partial
from typing import Any

from nasclustergui.core.actions import RowAction, dialogs_in
from nasclustergui.core.i18n import _, pgettext
from nasclustergui.subsystems.balancer import plans
from nasclustergui.subsystems.balancer.checks import STATUSES_HIDING_DRAIN
from nasclustergui.subsystems.balancer.following.plans import plan_unfollow_service
from nasclustergui.subsystems.balancer.model import (
    BackendServer,
    BalancerState,
    HaproxyNode,
    ServerStatus,
    VirtualIp,
)
from nasclustergui.subsystems.balancer.service_plans import plan_start, plan_stop
from nasclustergui.subsystems.balancer.vrrp_failover import plan_failover_test
from nasclustergui.subsystems.balancer.vrrp_plans import plan_delete_vip

_dialog = dialogs_in("nasclustergui.subsystems.balancer")
_VIP_DIALOG = _dialog("dialogs.virtual_ip:VirtualIpDialog")


def page_actions() -> list[RowAction]:
    """Return the actions of the header. The listed ones are in the HAProxy menu."""
    action = partial(RowAction, needs_no_selection=True)
    return [
        action("create", _("Create load balancer…"), "plus", button_kind="primary", is_listed=False, keywords="new"),
        action("create-vip", _("Create virtual IP…"), "globe", _VIP_DIALOG, is_listed=False, keywords="new vip"),
        action("edit-config", _("Edit configuration…"), "file-text", keywords="haproxy.cfg"),
        action("versions", _("Configuration history…"), "file-diff"),
        action(
            "statistics", _("Frontends, queues and certificates…"), "table", works_when_blocked=True, keywords="tls"
        ),
    ]


def host_action(host: HaproxyNode) -> RowAction:
    if host.running:
        return RowAction("stop", _("Stop HAProxy on {node}…").format(node=host.node), "circle-stop", plan_stop)
    return RowAction("start", _("Start HAProxy on {node}…").format(node=host.node), "play", plan_start)


def server_actions() -> list[RowAction]:
    def action(action_id: str, text: str, icon: str, **options: Any) -> RowAction:
        return RowAction(
            action_id,
            text,
            icon,
            applies_to=_is_server,
            menu_group="servers",
            unavailable_reason=lambda _state, server: why_not_change_server(action_id, server),
            selection_hint=_("Select a server."),
            **options,
        )

    set_state = partial(action, plan_or_dialog_factory=plans.plan_server_state)
    return [
        set_state("drain", pgettext("server", "Drain…"), "log-out", extra_args=("drain",), has_button=True),
        set_state("maint", _("Maintenance…"), "wrench", extra_args=("maint",), keywords="disable"),
        set_state("ready", _("Enable…"), "play", extra_args=("ready",), has_button=True),
        action(
            "weight", _("Weight…"), "sliders-horizontal", plan_or_dialog_factory=_dialog("dialogs.forms:WeightDialog")
        ),
    ]


def tree_actions() -> list[RowAction]:
    """Return the actions on the rows of the tree. Only the row of a server has data."""
    action = partial(RowAction, selection_hint=_("Select a load balancer."))
    remove = partial(action, "remove", button_kind="danger-quiet")
    return [
        action("open", _("Open"), "arrow-right", works_when_blocked=True, menu_group="open"),
        *server_actions(),
        action("add-server", _("Add server"), "plus", menu_group="servers"),
        action("edit", _("Edit…"), "pencil", has_button=True),
        remove(_("Delete…"), "trash-2", plans.plan_delete, applies_to=lambda data: not _is_server(data)),
        remove(_("Remove…"), "trash-2", plans.plan_remove_server, applies_to=_is_server, keywords="server"),
    ]


def balancer_actions() -> list[RowAction]:
    """Return the actions of the detail page. The row's data is the name of the load balancer."""
    following = partial(RowAction, menu_group="following")
    return [
        RowAction("edit", _("Edit…"), "pencil", has_button=True),
        following("follow", _("Follow a service…"), "route", _dialog("following.dialogs:FollowServiceDialog")),
        following("unfollow", _("Stop following…"), "x", plan_unfollow_service, unavailable_reason=_why_not_unfollow),
        RowAction("delete", _("Delete…"), "trash-2", plans.plan_delete, button_kind="danger-quiet"),
    ]


def vip_actions() -> list[RowAction]:
    failover = partial(RowAction, unavailable_reason=_why_no_failover)
    return [
        failover("move-vip", _("Move VIP…"), "arrow-left-right", is_listed=False),
        failover("test-vip", _("Test failover…"), "heart-pulse", plan_failover_test),
        RowAction("edit-vip", _("Edit…"), "pencil", _VIP_DIALOG),
        RowAction("delete-vip", _("Delete…"), "trash-2", plan_delete_vip, button_kind="danger-quiet"),
    ]


def why_not_change_server(action_id: str, server: BackendServer) -> str:
    if server.status is ServerStatus.NOT_LOADED:
        return _("The running HAProxy has not loaded this server.")
    if server.differing_statuses or server.status in STATUSES_HIDING_DRAIN:
        return ""
    if server.status is ServerStatus.DRAIN:
        return _("The server is already draining.") if action_id == "drain" else ""
    if server.status is ServerStatus.MAINT:
        return _("The server is already in maintenance.") if action_id == "maint" else ""
    return _("The server is neither draining nor in maintenance.") if action_id == "ready" else ""


def _is_server(data: object) -> bool:
    return isinstance(data, BackendServer)


def _why_not_unfollow(state: BalancerState, balancer: str) -> str:
    is_following = any(follower.balancer == balancer for follower in state.service_followers)
    return "" if is_following else _("The load balancer follows no service.")


def _why_no_failover(_state: BalancerState, vip: VirtualIp) -> str:
    return "" if vip.standby_nodes else _("No other node is ready to take over.")
