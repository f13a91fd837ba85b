"""What the search finds on the Load balancer page: load balancers, servers, virtual IPs and their actions."""

from collections.abc import Iterable, Iterator

from nasclustergui.core.actions import RowAction, action_items
from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    open_row_action_id,
)
from nasclustergui.core.search import SearchItem
from nasclustergui.subsystems.balancer import actions
from nasclustergui.subsystems.balancer.model import Balancer, BalancerState


def search_items(state: BalancerState) -> Iterator[SearchItem]:
    def command_items(
        declared: Iterable[RowAction], subject: str, name: str, category: str = "", data: object = None
    ) -> Iterator[SearchItem]:
        for action in declared:
            command = f"balancer.{action.id}:{subject}".removesuffix(":")
            reason = action.unavailable_reason(state, data) if action.unavailable_reason else ""
            (item,) = action_items([action], command, name, category)
            yield item._replace(row_action_id="", unavailable_reason=reason)

    yield from command_items(actions.page_actions(), subject="", name="HAProxy")
    for host in state.hosts:
        yield from command_items([actions.host_action(host)], host.node, name="")
    category = _("Load balancer")
    yield from action_items(actions.tree_actions(), "balancer.show", "HAProxy", category)
    for balancer in state.balancers:
        name = balancer.name
        keywords = f"load balancer haproxy backend {balancer.address}"
        yield SearchItem(name, f"balancer.open:{name}", icon="scale", category=category, keywords=keywords)
        yield from command_items(actions.balancer_actions(), name, name, category, data=name)
        yield from _server_items(balancer)
    category = _("Virtual IP")
    for vip in state.virtual_ips:
        title = ", ".join(vip.ips) or vip.name
        keywords = f"virtual ip vip keepalived {vip.name}"
        yield SearchItem(title, f"balancer.address:{vip.name}", icon="globe", category=category, keywords=keywords)
        yield from command_items(actions.vip_actions(), vip.name, title, category, data=vip)


def _server_items(balancer: Balancer) -> Iterator[SearchItem]:
    """Yield the servers and their available actions, from templates because there can be thousands."""
    category = _("Backend server")
    templates = list(action_items(actions.server_actions(), place="", parent_name="", category=category))
    for server in balancer.servers:
        key = f"{balancer.name}/{server.name}"
        open_action_id = open_row_action_id(f"balancer.show:{key}", key)
        yield SearchItem(key, open_action_id, icon="server", category=category, keywords=server.address)
        for item in templates:
            if not actions.why_not_change_server(item.row_action_id, server):
                yield item._replace(action_id=f"balancer.{item.row_action_id}:{key}", parent_name=key, row_action_id="")
