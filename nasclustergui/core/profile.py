"""Cluster profiles: how to connect to a cluster and how to label it."""

from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from enum import StrEnum
from typing import Any
from urllib.parse import urlsplit

from nasclustergui.core.i18n import _


class Environment(StrEnum):
    """How critical a cluster is. The window's banner shows it."""

    PROD = "prod"
    TEST = "test"
    LAB = "lab"


class NodeRole(StrEnum):
    """A node's role in the cluster, as written in the profile and registered in etcd."""

    MANAGER = "manager"  # a worker that is also an etcd member
    WORKER = "worker"  # storage and containers
    EDGE = "edge"  # containers only; not a GlusterFS peer
    COMPUTE_ONLY = EDGE  # says what an edge node is


@dataclass(frozen=True)
class SshDefaults:
    """SSH settings for nodes that do not override them.

    Attributes:
        user: If empty, the user from ~/.ssh/config, or root.
        port: If 0, the port from ~/.ssh/config, or 22.
        identity_files: Private keys to try after the agent's. If empty, those from ~/.ssh/config and the default ones.
        known_hosts: The file of accepted host keys. If empty, ~/.ssh/known_hosts and the application's own file.
        config: An ssh_config file. None means ~/.ssh/config, and "" means no file.
    """

    user: str = ""
    port: int = 0
    identity_files: tuple[str, ...] = ()
    known_hosts: str = ""
    config: str | None = None
    agent: bool = True


@dataclass(frozen=True)
class NodeProfile:
    """One node of a profile. Empty fields use the defaults.

    Attributes:
        host: An address, a host name or an alias from ~/.ssh/config.
        rack: The failure domain, which groups nodes in the topology.
        role: A `NodeRole` value, or "" to use the role registered in etcd.
        jump: A ProxyJump chain, "user@host:port,…". If empty, the one from ~/.ssh/config.
    """

    name: str
    host: str
    user: str = ""
    port: int = 0
    rack: str = ""
    role: str = ""
    jump: str = ""
    identity_files: tuple[str, ...] = ()


@dataclass(frozen=True)
class EtcdProfile:
    """How to connect to etcd. Without endpoints, the application works without etcd and says so.

    Attributes:
        endpoints: For example "https://10.0.0.1:2379" or "10.0.0.1:2379".
        ca: The CA certificate's PEM file, or "".
        cert: The client certificate's PEM file, or "".
        key: The client key's PEM file, or "".
        user: The etcd user. The password is stored in the keyring.
    """

    endpoints: tuple[str, ...] = ()
    ca: str = ""
    cert: str = ""
    key: str = ""
    user: str = ""


class ServerKind(StrEnum):
    """A server that a profile can name. The value is its section in the profile."""

    PROMETHEUS = "prometheus"
    LOKI = "loki"


@dataclass(frozen=True)
class ServerProfile:
    """How to connect to an existing Prometheus or Loki. The password or token is stored in the keyring.

    Attributes:
        url: Including any sub-path. If empty, the server is looked for on the nodes.
        node: The node through whose SSH connection it is reached, or "" to connect directly.
        user: The user for basic authentication, or "".
        token: Whether to log in with a bearer token.
        ca: The CA certificate's PEM file, or "" for the system's CAs.
        tenant: The value of the X-Scope-OrgID header, or "".
        node_label: The label that names the node, or "" for the usual ones.
    """

    url: str = ""
    node: str = ""
    user: str = ""
    token: bool = False
    ca: str = ""
    tenant: str = ""
    node_label: str = ""

    @property
    def port(self) -> int:
        url = urlsplit(self.url)
        return url.port or (443 if url.scheme == "https" else 80)


class NodeService(StrEnum):
    """A service that a cluster has only if the profile lists its nodes. The value is its section in the profile."""

    CEPH = "ceph"
    CONSUL = "consul"
    DRBD = "drbd"
    K3S = "k3s"
    SHARE = "share"


@dataclass(frozen=True)
class ServiceProfile:
    """The section of a `NodeService`. `nodes` are the names of the nodes on which the service is queried."""

    nodes: tuple[str, ...] = ()


@dataclass(frozen=True)
class CephProfile(ServiceProfile):
    """How to query Ceph. Its `nodes` are the admin nodes, which have the admin keyring.

    Attributes:
        command: The command line that runs `ceph`, such as "cephadm shell -- ceph". If empty, plain `ceph`.
        rbd_command: The same for `rbd`. If empty, it is derived from `command`.
    """

    command: str = ""
    rbd_command: str = ""


@dataclass(frozen=True)
class ConsulProfile(ServiceProfile):
    """How to connect to Consul. Its `nodes` run agents of one datacenter. The ACL token is stored in the keyring.

    Attributes:
        port: The port of the agents' API, or 0 for Consul's usual one.
        tls: Whether that port uses HTTPS.
        ca_file: The CA certificate's PEM file on the nodes, or "" for this workstation's CAs.
        cert_file: The client certificate's PEM file on the nodes, or "".
        key_file: The client key's PEM file on the nodes, or "".
        server_name: The name in the agents' certificates, or "" for "localhost".
        anonymous: Whether to work without a token although ACLs are enabled.
        cluster_store: Whether the cluster's own keys are in Consul although the profile also has etcd.
    """

    port: int = 0
    tls: bool = False
    ca_file: str = ""
    cert_file: str = ""
    key_file: str = ""
    server_name: str = ""
    anonymous: bool = False
    cluster_store: bool = False

    @property
    def api_port(self) -> int:
        return self.port or (8501 if self.tls else 8500)


@dataclass(frozen=True)
class Profile:
    """The description of one cluster.

    Attributes:
        name: Unique among the profiles.
        colour: The banner colour as "#RRGGBB", or "" for the environment's default.
        read_only: Whether the executor refuses all plans.
        location: Free text, such as "Frankfurt".
        balancers: The names of the HAProxy nodes.
        playback_mode_message: For a recording, a sentence that says so. Empty for a real cluster.
        gluster: Whether the cluster uses GlusterFS.
        round_trips: Whether probes write and read back test data. `probe setup` creates the places for it.
    """

    name: str
    nodes: tuple[NodeProfile, ...]
    environment: Environment = Environment.PROD
    colour: str = ""
    read_only: bool = False
    location: str = ""
    balancers: tuple[str, ...] = ()
    ssh: SshDefaults = field(default_factory=SshDefaults)
    etcd: EtcdProfile = field(default_factory=EtcdProfile)
    playback_mode_message: str = ""
    prometheus: ServerProfile = field(default_factory=ServerProfile)
    loki: ServerProfile = field(default_factory=ServerProfile)
    ceph: CephProfile = field(default_factory=CephProfile)
    drbd: ServiceProfile = field(default_factory=ServiceProfile)
    k3s: ServiceProfile = field(default_factory=ServiceProfile)
    gluster: bool = True
    consul: ConsulProfile = field(default_factory=ConsulProfile)
    share: ServiceProfile = field(default_factory=ServiceProfile)
    round_trips: bool = False

    @property
    def is_recording(self) -> bool:
        """Whether it stands for a recording that is played back, not for a real cluster."""
        return bool(self.playback_mode_message)

    @property
    def read_only_reason(self) -> str:
        """A sentence on why changes are not allowed, or "" if they are."""
        if self.is_recording or not self.read_only:
            return self.playback_mode_message
        return _("The profile of {cluster} is read-only.").format(cluster=self.name)

    def server(self, kind: ServerKind) -> ServerProfile:
        return self.loki if kind is ServerKind.LOKI else self.prometheus

    def service(self, service: NodeService) -> ServiceProfile:
        section: ServiceProfile = getattr(self, service)
        return section

    def node(self, name: str) -> NodeProfile | None:
        return next((node for node in self.nodes if node.name == name), None)

    @property
    def node_names_by_host(self) -> dict[str, str]:
        """A mapping from each node's address and name to its name."""
        return {host: node.name for node in self.nodes for host in (node.host, node.name)}


def with_etcd_endpoint(profile: Profile, url: str) -> Profile:
    known = profile.etcd.endpoints
    return profile if url in known else replace(profile, etcd=replace(profile.etcd, endpoints=(*known, url)))


def without_etcd_endpoint(profile: Profile, url: str) -> Profile:
    """Remove an etcd endpoint, unless it is the last one: a profile without endpoints means a cluster without etcd."""
    remaining = tuple(known for known in profile.etcd.endpoints if known != url)
    return replace(profile, etcd=replace(profile.etcd, endpoints=remaining)) if remaining else profile


def with_server(profile: Profile, kind: ServerKind, server: ServerProfile) -> Profile:
    return replace(profile, loki=server) if kind is ServerKind.LOKI else replace(profile, prometheus=server)


def with_service_nodes(profile: Profile, service: NodeService, nodes: Iterable[str]) -> Profile:
    """Replace the list of the service's nodes."""
    sections: dict[str, Any] = {service.value: replace(profile.service(service), nodes=tuple(nodes))}
    return replace(profile, **sections)


def with_role(profile: Profile, node: str, role: str) -> Profile:
    nodes = tuple(replace(entry, role=role) if entry.name == node else entry for entry in profile.nodes)
    return replace(profile, nodes=nodes)


def with_balancer(profile: Profile, node: str) -> Profile:
    return profile if node in profile.balancers else replace(profile, balancers=(*profile.balancers, node))


def with_node(profile: Profile, node: NodeProfile) -> Profile:
    return replace(profile, nodes=(*profile.nodes, node))


def without_node(profile: Profile, name: str) -> Profile:
    """Remove a node, but not its etcd endpoint."""
    for service in NodeService:
        remaining = (node for node in profile.service(service).nodes if node != name)
        profile = with_service_nodes(profile, service, remaining)
    balancers = tuple(entry for entry in profile.balancers if entry != name)
    return replace(profile, nodes=tuple(entry for entry in profile.nodes if entry.name != name), balancers=balancers)
