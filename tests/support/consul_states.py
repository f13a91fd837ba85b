"""States of a Consul datacenter with three servers and a client, healthy and with faults."""

from dataclasses import replace
from typing import Any

from nasclustergui.core.profile import ConsulProfile
from nasclustergui.subsystems.consul.model import (
    NODE_MAINTENANCE_CHECK,
    SERF_CHECK,
    AclResource,
    BlockedPort,
    CheckStatus,
    ConsulCheck,
    ConsulInstance,
    ConsulNode,
    ConsulServer,
    ConsulSession,
    ConsulState,
    Datacenter,
    MemberStatus,
    TokenAccess,
)
from tests.support import cluster_scenes

PROFILE = replace(cluster_scenes.PROFILE, consul=ConsulProfile(("node1", "node2", "node3")))
VERSION = "1.7.3"


def node(n: int) -> ConsulNode:
    name = f"node{n}"
    serf = ConsulCheck(name, SERF_CHECK, "Serf Health Status", CheckStatus.PASSING, output="Agent alive and reachable")
    return ConsulNode(
        name, f"10.77.0.1{n}", MemberStatus.ALIVE, profile_node=name, is_server=n <= 3, version=VERSION, checks=(serf,)
    )


def server(n: int) -> ConsulServer:
    return ConsulServer(
        name=f"node{n}",
        address=f"10.77.0.1{n}:8300",
        status=MemberStatus.ALIVE,
        profile_node=f"node{n}",
        version=VERSION,
        in_raft=True,
        is_voter=True,
        is_leader=n == 1,
        autopilot_healthy=True,
    )


def instance(name: str, n: int, port: int = 445, status: CheckStatus = CheckStatus.PASSING) -> ConsulInstance:
    output = "dial tcp {}: connect: connection refused" if status.is_failing else "TCP connect {}: Success"
    check = ConsulCheck(
        node=f"node{n}",
        id=f"service:{name}",
        name=f"Service '{name}' check",
        status=status,
        output=output.format(f"10.77.0.1{n}:{port}"),
        service_id=name,
        service_name=name,
    )
    return ConsulInstance(
        f"node{n}",
        id=name,
        name=name,
        address=f"10.77.0.1{n}",
        port=port,
        tags=("nas",),
        status=status,
        checks=(check,),
    )


def healthy(**changes: Any) -> ConsulState:
    state = ConsulState(
        datacenter="dc1",
        queried_agent="node1",
        has_leader=True,
        bootstrap_expect=3,
        token_access=TokenAccess(acls_enabled=True, has_token=True),
        datacenters=(
            Datacenter("dc1", server_count=3, alive_server_count=3),
            Datacenter("dc2", server_count=1, alive_server_count=1),
        ),
        servers=tuple(map(server, (1, 2, 3))),
        nodes=tuple(map(node, (1, 2, 3, 4))),
        instances=(instance("smb", 1), instance("smb", 2), instance("web", 4, port=443)),
        sessions=(ConsulSession("533fd702-7ace-02cf-7984-2a7418103b9b", "backup", "node2", ttl="15s"),),
        read_at=1_800_000_000.0,
    )
    return replace(state, **changes)


def with_third_server(**changes: Any) -> ConsulState:
    third = replace(server(3), **changes)
    nodes = (node(1), node(2), replace(node(3), status=third.status), node(4))
    return healthy(servers=(server(1), server(2), third), nodes=nodes)


def with_client(**changes: Any) -> ConsulState:
    return healthy(nodes=(node(1), node(2), node(3), replace(node(4), **changes)))


SERVER_REMOVED = with_third_server(status=MemberStatus.LEFT, in_raft=False, is_voter=False, autopilot_healthy=None)
QUORUM_LOST = healthy(
    has_leader=False,
    servers=(replace(server(1), is_leader=False), *(replace(server(n), status=MemberStatus.FAILED) for n in (2, 3))),
)
NO_TOKEN = healthy(
    token_access=TokenAccess(acls_enabled=True, restricted_resources=tuple(AclResource)),
    servers=tuple(replace(server(n), status=MemberStatus.UNKNOWN, autopilot_healthy=None) for n in (1, 2, 3)),
    nodes=(),
    instances=(),
    sessions=(),
)
INSTANCE_FAILING = healthy(instances=(*healthy().instances, instance("smb", 3, status=CheckStatus.CRITICAL)))
MAINTENANCE = ConsulCheck("node4", NODE_MAINTENANCE_CHECK, "Node Maintenance Mode", CheckStatus.MAINTENANCE)
TROUBLES = {
    "Consul server removed by autopilot": SERVER_REMOVED,
    "Consul server forgotten": healthy(servers=(server(1), server(2))),
    "Consul server lagging": with_third_server(autopilot_healthy=False),
    "Consul quorum lost": QUORUM_LOST,
    "Consul token missing": NO_TOKEN,
    "Consul client stopped": with_client(status=MemberStatus.LEFT, checks=()),
    "Consul node in maintenance": with_client(checks=(MAINTENANCE,)),
    "Consul node check failing": with_client(checks=(ConsulCheck("node4", "disk", "Disk", CheckStatus.WARNING),)),
    "Consul instance failing": INSTANCE_FAILING,
    "Consul services down": healthy(
        instances=tuple(instance(f"app{n}", 1, status=CheckStatus.CRITICAL) for n in range(11))
    ),
    "Consul datacenter down": healthy(datacenters=(Datacenter("dc1"), Datacenter("dc2", server_count=1))),
    "Consul split": healthy(split_brain_agents=("node3",)),
    "Consul leader cut off": healthy(blocked_ports=(BlockedPort("node1", 8300, ("node2", "node3")),)),
    "Consul followers cut off": healthy(blocked_ports=(BlockedPort("node2", 8300, ("node3",)),)),
    "Consul catalog incomplete": healthy(unlisted_services={"node3": ("smb",)}),
    "Consul catalog outdated": healthy(unsynced_agents=("node3",)),
}
