"""Load balancers, which depend on their servers, their HAProxy nodes and the service that they follow."""

from __future__ import annotations

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.core.objects import (
    ClusterObject,
    node_paths,
    open_row_action_id,
    registered_service_path,
)
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.subsystems.balancer.badges import balancer_badge, server_badge
from nasclustergui.subsystems.balancer.model import Balancer, BalancerState


def balancer_path(row_key: str) -> str:
    """Return the path of a load balancer such as "web", or of a server such as "web/node3"."""
    return resource_path("balancer", row_key)


def cluster_objects(state: BalancerState) -> Iterator[ClusterObject]:
    hosts = node_paths(host.node for host in state.hosts)
    for balancer in state.balancers:
        servers = list(_servers(balancer))
        followed = state.service_follower_settings(balancer.name)
        service = [registered_service_path(followed.store, followed.service)] if followed else []
        yield ClusterObject(
            path=balancer_path(balancer.name),
            name=balancer.name,
            category=_("Load balancer"),
            icon="scale",
            open_action_id=f"balancer.open:{balancer.name}",
            status=balancer_badge(balancer),
            depends_on=[*(server.path for server in servers), *service, *hosts],
        )
        yield from servers


def _servers(balancer: Balancer) -> Iterator[ClusterObject]:
    category = _("Backend server")
    for server in balancer.servers:
        key = f"{balancer.name}/{server.name}"
        yield ClusterObject(
            path=balancer_path(key),
            name=key,
            category=category,
            icon="server",
            open_action_id=open_row_action_id(f"balancer.show:{key}", key),
            status=server_badge(server),
            depends_on=node_paths([server.node]),
        )
