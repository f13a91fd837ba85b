"""Sample load balancer states for GUI tests."""

from dataclasses import replace
from unittest.mock import Mock, patch

from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.profile import Environment, NodeProfile, Profile
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import (
    BackendServer,
    Balancer,
    BalancerState,
    HaproxyLoad,
    HaproxyNode,
    PendingConfig,
    ServerStatus,
    VirtualIp,
    VrrpRouter,
)

UP = ServerStatus.UP
DOWN = ServerStatus.DOWN
DRAIN = ServerStatus.DRAIN
MAINT = ServerStatus.MAINT
HOSTS = ("node1", "node2", "node3")
PROFILE = Profile(
    "fra-storage",
    tuple(NodeProfile(f"node{n}", f"10.20.0.{10 + n}") for n in range(1, 8)),
    environment=Environment.PROD,
    balancers=HOSTS,
)
FILE = b"""\
global
    log /dev/log local0

defaults
    mode http
    timeout connect 5s
    timeout client 1m
    timeout server 1m

# the web interface of the NAS
listen web-ui
    bind 10.20.0.100:8080
    option httpchk GET /health
    server node1 10.20.0.11:8080 check weight 100
    server node2 10.20.0.12:8080 check weight 100
    server node3 10.20.0.13:8080 check weight 100

listen smb
    mode tcp
    bind 10.20.0.100:445
    balance source
    server node1 10.20.0.11:445 check weight 100
    server node2 10.20.0.12:445 check weight 100
    server node6 10.20.0.16:445 check weight 100
"""


KEEPALIVED = b"""\
vrrp_instance VI_51 {
    state BACKUP
    interface eth0
    virtual_router_id 51
    priority %d
    virtual_ipaddress {
        10.20.0.100/24
    }
}
"""


def server(n: int, port: int, status: ServerStatus = UP, **overrides: object) -> BackendServer:
    """Return the server on node{n}, with traffic counters."""
    result = BackendServer(
        f"node{n}", f"10.20.0.{10 + n}:{port}", f"node{n}", status, seconds_in_status=8820, sessions=40 + n, weight=100
    )
    return replace(result, **overrides)  # type: ignore[arg-type]


def web() -> Balancer:
    broken = server(3, 8080, DOWN, check_status="L7STS 503", seconds_in_status=178, sessions=0, errors=12)
    servers = (server(1, 8080, rate=21, sessions=1118), server(2, 8080, rate=17, seconds_in_status=3_542_400), broken)
    return Balancer("web-ui", "web-ui", ("10.20.0.100:8080",), servers=servers, sessions=1214, rate=38, errors=12)


def smb() -> Balancer:
    servers = (server(1, 445), server(2, 445), server(6, 445, DRAIN, sessions=3, weight=0))
    return Balancer("smb", "smb", ("10.20.0.100:445",), mode="tcp", balance="source", servers=servers, sessions=88)


def nfs() -> Balancer:
    servers = (server(4, 2049), server(5, 2049), server(7, 2049, MAINT, sessions=0))
    return Balancer("nfs", "nfs", ("10.20.0.100:2049",), mode="tcp", servers=servers, sessions=19)


def api() -> Balancer:
    servers = tuple(server(n, 8080, rate=37) for n in (1, 2, 3))
    where = ("10.20.0.100:8080",)
    return Balancer("api", "web-ui", where, "/api", servers=servers, sessions=47, rate=112)


def address() -> VirtualIp:
    routers = (
        VrrpRouter("node1", "backup", priority=190, base_priority=190),
        VrrpRouter("node2", "master", holds_address=True, priority=200, base_priority=200),
        VrrpRouter("node3", "backup", priority=80, base_priority=180),
    )
    return VirtualIp("VI_51", ("10.20.0.100/24",), 51, "eth0", routers)


def busy() -> BalancerState:
    """Return a state with something of every kind and no pending configuration."""
    hosts = tuple(HaproxyNode(node, "2.6.12", running=True, uptime=3600.0, raw_config=FILE) for node in HOSTS)
    not_loaded = Balancer(
        "grafana", "grafana", ("10.20.0.100:3000",), servers=(BackendServer("node1", "10.20.0.11:3000"),)
    )
    vrrp = {router.node: KEEPALIVED % router.base_priority for router in address().routers}
    links = {f"node{n}": {"eth0": (f"10.20.0.{10 + n}/24",)} for n in (1, 2, 3)}
    return BalancerState(hosts, (web(), api(), smb(), nfs(), not_loaded), (address(),), vrrp, links)


def pending_confirmation(now: float, left: float = 102.0) -> BalancerState:
    state = busy()
    trial = PendingConfig("Change load balancer api", now + left - 180, now + left)
    return replace(state, hosts=tuple(replace(host, pending_config=trial) for host in state.hosts))


def with_traffic(requests: int, errors: int = 0) -> BalancerState:
    """Return the busy state with this many requests to web-ui since HAProxy started, and some other traffic."""
    state = busy()
    load = HaproxyLoad(connections=214, maxconn=2000, connection_rate=12, session_rate=38, idle_percent=97)
    counters = {"requests": requests, "errors": errors, "bytes_in": 900 * requests, "bytes_out": 52_000 * requests}
    first = replace(web().servers[0], **counters, response=12)
    servers = (first, *web().servers[1:])
    balancers = (replace(web(), servers=servers, **counters, failed=2 * errors, response=14), *state.balancers[1:])
    return replace(state, hosts=tuple(replace(host, load=load) for host in state.hosts), balancers=balancers)


def drifted() -> BalancerState:
    """Return a state in which the file on node3 was edited."""
    state = busy()
    return replace(state, hosts=(*state.hosts[:2], replace(state.hosts[2], raw_config=FILE + b"# by hand\n")))


def postcondition_difference(condition: Postcondition, state: BalancerState) -> str:
    """Verify the postcondition as if its nodes had reported this state."""
    manager = BalancerManager(Mock())
    with patch.object(manager, "read_nodes", return_value=state):
        return manager.verify(condition, Mock(), Job("verify"))
