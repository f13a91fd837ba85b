"""Load balancers, which depend on their servers, their HAProxy nodes and the service that they follow."""

from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache

from nasclustergui.core.events import Problem
from nasclustergui.core.i18n import _
from nasclustergui.core.object_status import members_and_nodes
from nasclustergui.core.objects import (
    ClusterObject,
    node_paths,
    open_row_action_id,
    registered_service_path,
)
from nasclustergui.core.probes import Endpoint
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.subsystems.balancer.badges import balancer_badge, server_badge
from nasclustergui.subsystems.balancer.binds import parse_binds
from nasclustergui.subsystems.balancer.model import Balancer, BalancerState

HAPROXY_PATH = "balancer/@hosts"  # The name of a load balancer cannot contain "@".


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


def virtual_ip_path(name: str) -> str:
    return resource_path("balancer", "@vip", name)


def problem_objects(state: BalancerState, problem: Problem) -> Iterator[str]:
    match problem.key.split("/")[1:]:
        case ["host" | "invalid" | "keepalived", node, *_]:
            yield from members_and_nodes(HAPROXY_PATH, [node])
        case ["address" | "mismatch" | "unanswered", name]:
            yield virtual_ip_path(name)
        case _ if any(balancer.name == problem.subject for balancer in state.balancers):
            yield balancer_path(problem.subject)
        case _:
            yield HAPROXY_PATH


def endpoint_objects(state: BalancerState, endpoint: Endpoint, failed_nodes: Sequence[str]) -> Iterator[str]:
    _subsystem, kind, name = endpoint.key.split("/", 2)
    if kind == "vip":
        yield virtual_ip_path(name)
        return
    for host in state.hosts:
        yield from map(balancer_path, _backends_by_frontend(host.raw_config).get(name, ()))
    if failed_nodes:
        yield from members_and_nodes(HAPROXY_PATH, failed_nodes)


@lru_cache(maxsize=8)
def _backends_by_frontend(config: bytes) -> Mapping[str, tuple[str, ...]]:
    return {bind.frontend: bind.backends for bind in parse_binds(config)}
