"""What the search finds on the Load balancer page: load balancers, servers, virtual IPs and their actions."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.search import SearchItem, SearchKind
from nasclustergui.subsystems.balancer.model import BackendServer, Balancer, BalancerState, ServerStatus, VirtualIp

_action = partial(SearchItem, kind=SearchKind.ACTION)


def search_items(state: BalancerState) -> Iterator[SearchItem]:
    yield _action(_("Create load balancer…"), "balancer.create", icon="plus", keywords="create new load balancer")
    yield _action(_("Create virtual IP…"), "balancer.create-vip", icon="globe", keywords="create new virtual ip vip")
    haproxy_action = partial(_action, parent_name="HAProxy")
    yield haproxy_action(_("Edit configuration…"), "balancer.edit-config", icon="file-text", keywords="haproxy.cfg")
    yield haproxy_action(_("Configuration history…"), "balancer.versions", icon="file-diff", keywords="history")
    yield haproxy_action(
        _("Frontends, queues and certificates…"), "balancer.statistics", icon="table", keywords="statistics tls"
    )
    for balancer in state.balancers:
        yield from _balancer_items(balancer)
        for server in balancer.servers:
            yield from _server_items(balancer, server)
    for vip in state.virtual_ips:
        yield from _vip_items(vip)


def _balancer_items(balancer: Balancer) -> Iterator[SearchItem]:
    name = balancer.name
    category = _("Load balancer")
    keywords = f"load balancer haproxy backend {balancer.address}"
    yield SearchItem(name, f"balancer.open:{name}", icon="scale", category=category, keywords=keywords)
    action = partial(_action, parent_name=name, category=category)
    yield action(_("Edit…"), f"balancer.edit:{name}", icon="pencil", keywords="edit")
    yield action(_("Delete…"), f"balancer.delete:{name}", icon="trash-2", keywords="delete", destructive=True)


def _server_items(balancer: Balancer, server: BackendServer) -> Iterator[SearchItem]:
    key = f"{balancer.name}/{server.name}"
    category = _("Backend server")
    yield SearchItem(key, f"balancer.show:{key}", icon="server", category=category, keywords=server.address)
    if server.status is ServerStatus.NOT_LOADED:
        return
    action = partial(_action, parent_name=key, category=category)
    if server.status is not ServerStatus.DRAIN:
        yield action(pgettext("server", "Drain…"), f"balancer.drain:{key}", icon="log-out", keywords="drain")
    if server.status is not ServerStatus.MAINT:
        yield action(_("Maintenance…"), f"balancer.maint:{key}", icon="wrench", keywords="maintenance disable")
    if server.status in (ServerStatus.DRAIN, ServerStatus.MAINT):
        yield action(_("Enable…"), f"balancer.ready:{key}", icon="play", keywords="enable ready")
    yield action(_("Weight…"), f"balancer.weight:{key}", icon="sliders-horizontal", keywords="weight")


def _vip_items(vip: VirtualIp) -> Iterator[SearchItem]:
    title = ", ".join(vip.ips) or vip.name
    category = _("Virtual IP")
    keywords = f"virtual ip vip keepalived {vip.name}"
    yield SearchItem(title, f"balancer.address:{vip.name}", icon="globe", category=category, keywords=keywords)
    action = partial(_action, parent_name=title, category=category)
    reason = "" if vip.standby_nodes else _("No other node is ready to take over.")
    failover_action = partial(action, unavailable_reason=reason)
    yield failover_action(_("Move VIP…"), f"balancer.move-vip:{vip.name}", icon="arrow-left-right", keywords="move")
    yield failover_action(
        _("Test failover…"), f"balancer.test-vip:{vip.name}", icon="heart-pulse", keywords="test failover"
    )
    yield action(_("Edit…"), f"balancer.edit-vip:{vip.name}", icon="pencil", keywords="edit")
    yield action(_("Delete…"), f"balancer.delete-vip:{vip.name}", icon="trash-2", keywords="delete", destructive=True)
