"""The facts from which an installation of K3s is planned."""

from dataclasses import dataclass, field
from ipaddress import IPv4Interface
from typing import NamedTuple

from nasclustergui.core.command import Secret
from nasclustergui.subsystems.k3s.hosts.model import K3sHost
from nasclustergui.subsystems.k3s.model import Pod

K3S_BINARY_PATH = "/usr/local/bin/k3s"
AGENT_TOKEN_FILE = "/etc/rancher/k3s/agent-token"
POD_NETWORK = "10.42.0.0/16"
SERVICE_NETWORK = "10.43.0.0/16"


class InterfaceAddress(NamedTuple):
    interface: str
    address: IPv4Interface


@dataclass(frozen=True)
class RunningCluster:
    """What an existing K3s cluster means for the nodes that join it.

    Attributes:
        pods: Those with host ports.
        restricts_service_lb: Whether ServiceLB runs only on labelled nodes.
        flannel_address: The server's address for the pod network, if it uses Flannel.
    """

    pods: tuple[Pod, ...] = ()
    restricts_service_lb: bool = False
    flannel_address: str = ""


@dataclass(frozen=True)
class InstallTarget:
    """A machine, with the TCP ports in use on it and the networks to which it has routes."""

    host: K3sHost
    address: str
    listening_ports: frozenset[int] = frozenset()
    routed_networks: tuple[str, ...] = ()
    interface_addresses: tuple[InterfaceAddress, ...] = ()
    has_default_route: bool = True

    @property
    def name(self) -> str:
        return self.host.profile_node


@dataclass(frozen=True)
class InstallFacts:
    """The server, which may exist already, and the machines that are to join it.

    Attributes:
        haproxy_nodes: The names of the cluster's HAProxy nodes.
    """

    server: InstallTarget
    agents: tuple[InstallTarget, ...]
    agent_token: Secret
    haproxy_nodes: tuple[str, ...] = ()
    running_cluster: RunningCluster = field(default_factory=RunningCluster)

    @property
    def targets_to_install(self) -> tuple[InstallTarget, ...]:
        return tuple(target for target in (self.server, *self.agents) if not target.host.is_running)
