"""The packages, units and ports of the services that the application can install. Ports are declared only here."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

from nasclustergui.core.ports import IpProtocol, ListeningService, PortRule

GLUSTERD_PORT = 24007
BRICK_PORTS = PortRule(first=49152, last=60999)  # Each brick picks a random one.
CEPH_MONITOR_PORTS = (3300, 6789)
CEPH_DAEMON_PORTS = PortRule(first=6800, last=7568)  # Managers, OSDs and metadata servers
CEPH_TABLE = "inet nascluster_ceph"  # The application's nftables table, which guards only these
ETCD_CLIENT_PORT = 2379
ETCD_PEER_PORT = 2380
SWARM_PORT = 2377
SWARM_GOSSIP_PORT = 7946
K3S_API_PORT = 6443
KUBELET_PORT = 10250
PROMETHEUS_PORT = 9090
ALERTMANAGER_PORT = 9093
ALERTMANAGER_GOSSIP_PORT = 9094
ALERTMANAGER_TABLE = "inet nascluster_alertmanager"  # The application's nftables table, which guards only these two
NODE_EXPORTER_PORT = 9100  # Only on the loopback interface
GRAFANA_PORT = 3000
RELP_PORT = 2514
LOKI_PORT = 3100
SMB_PORT = 445
CTDB_PORT = 4379
NFS_PORT = 2049
NUT_PORT = 3493


@dataclass(frozen=True)
class ServiceDefinition:
    """What a service needs on a node.

    Attributes:
        packages: Their Debian names.
        peer_ports: The ports that only the cluster's nodes connect to.
        client_ports: The ports that clients or administrators' workstations connect to as well.
        has_port_filter: Whether a table of the application decides who connects, so that firewalls need not.
    """

    key: str
    title: str
    packages: tuple[str, ...]
    units: tuple[str, ...]
    peer_ports: tuple[PortRule, ...] = ()
    client_ports: tuple[PortRule, ...] = ()
    has_port_filter: bool = False

    def port_rules(self, peers: Sequence[str], clients: Sequence[str] = ()) -> tuple[PortRule, ...]:
        """Return the firewall rules for these addresses or networks. Without `clients`, clients may be anywhere."""
        client_sources = (*peers, *clients) if clients else ()
        return (*(replace(rule, sources=client_sources) for rule in self.client_ports), *self.peer_rules(peers))

    def peer_rules(self, peers: Sequence[str]) -> tuple[PortRule, ...]:
        """Return the firewall rules for the peer ports alone."""
        return tuple(replace(rule, sources=tuple(peers)) for rule in self.peer_ports) if peers else ()

    def listening_on(
        self, nodes: Iterable[str], *, peers: Iterable[str], clients: Iterable[str] = ()
    ) -> ListeningService:
        """Declare that the peer ports listen on `nodes`, for the nodes `peers` and the networks `clients`."""
        return ListeningService(self.title, self.peer_ports, tuple(nodes), tuple(peers), tuple(clients))


class ServiceNodes(NamedTuple):
    """A service and the names of the nodes that run it."""

    service: ServiceDefinition
    nodes: tuple[str, ...]


GLUSTERFS = ServiceDefinition(
    key="glusterfs",
    title="GlusterFS",
    packages=("glusterfs-server", "glusterfs-client", "attr"),
    units=("glusterd",),
    client_ports=(PortRule(GLUSTERD_PORT), BRICK_PORTS),
)
CEPH = ServiceDefinition(
    key="ceph",
    title="Ceph",
    packages=("ceph-mon", "ceph-mgr", "ceph-osd"),
    units=("ceph.target",),
    client_ports=(*map(PortRule, CEPH_MONITOR_PORTS), CEPH_DAEMON_PORTS),
)
ETCD = ServiceDefinition(
    key="etcd",
    title="etcd",
    packages=("etcd-server", "etcd-client"),
    units=("etcd",),
    peer_ports=(PortRule(ETCD_PEER_PORT),),
    client_ports=(PortRule(ETCD_CLIENT_PORT),),
)
# Its ports are those of the load balancers that are created later.
HAPROXY = ServiceDefinition(key="haproxy", title="HAProxy", packages=("haproxy",), units=("haproxy",))
KEEPALIVED = ServiceDefinition(
    key="keepalived",
    title="keepalived",
    packages=("keepalived",),
    units=("keepalived",),
    peer_ports=(PortRule(protocol=IpProtocol.VRRP),),
)
DOCKER = ServiceDefinition(
    key="docker",
    title="Docker",
    packages=("docker.io", "docker-cli"),
    units=("docker",),
    peer_ports=(
        PortRule(SWARM_PORT),
        PortRule(SWARM_GOSSIP_PORT),
        PortRule(SWARM_GOSSIP_PORT, protocol=IpProtocol.UDP),
        PortRule(4789, protocol=IpProtocol.UDP),
    ),
)
K3S = ServiceDefinition(
    key="k3s",
    title="K3s",
    packages=(),
    units=("k3s", "k3s-agent"),
    peer_ports=(PortRule(K3S_API_PORT), PortRule(KUBELET_PORT), PortRule(8472, protocol=IpProtocol.UDP)),
)
PROMETHEUS = ServiceDefinition(
    key="prometheus",
    title="Prometheus",
    packages=("prometheus",),
    units=("prometheus",),
    peer_ports=(PortRule(PROMETHEUS_PORT),),
)
# Its only peer is the other one of the central node and the standby node.
ALERTMANAGER_PAIR = ServiceDefinition(
    key="alertmanager",
    title="Alertmanager",
    packages=("prometheus-alertmanager",),
    units=("prometheus-alertmanager",),
    peer_ports=(
        PortRule(first=ALERTMANAGER_PORT, last=ALERTMANAGER_GOSSIP_PORT),
        PortRule(ALERTMANAGER_GOSSIP_PORT, protocol=IpProtocol.UDP),
    ),
)
RSYSLOG = ServiceDefinition(
    key="rsyslog",
    title="rsyslog",
    packages=("rsyslog", "rsyslog-relp", "logrotate"),
    units=("nascluster-logs",),
    peer_ports=(PortRule(RELP_PORT),),
)
SAMBA = ServiceDefinition(
    key="smb",
    title="Samba/CTDB",
    packages=("samba", "ctdb", "ethtool"),  # Without ethtool, CTDB takes every interface to be down.
    units=("ctdb",),
    peer_ports=(PortRule(CTDB_PORT),),
    client_ports=(PortRule(SMB_PORT),),
)
LOKI = ServiceDefinition(key="loki", title="Loki", packages=(), units=(), peer_ports=(PortRule(LOKI_PORT),))
NUT = ServiceDefinition(key="nut", title="NUT", packages=(), units=(), peer_ports=(PortRule(NUT_PORT),))
NFS = ServiceDefinition(key="nfs", title="NFS", packages=(), units=(), client_ports=(PortRule(NFS_PORT),))
SERVICES = (
    GLUSTERFS,
    CEPH,
    ETCD,
    KEEPALIVED,
    DOCKER,
    K3S,
    PROMETHEUS,
    ALERTMANAGER_PAIR,
    RSYSLOG,
    SAMBA,
    LOKI,
    NUT,
    NFS,
)
