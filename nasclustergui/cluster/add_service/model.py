"""The facts from which the installation of a service is planned."""

from dataclasses import dataclass
from typing import Any

from nasclustergui.core.command import LocalFile
from nasclustergui.core.profile import Profile
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.packages import PackageFacts


@dataclass(frozen=True)
class ServiceNodeFacts:
    """What was found on one node.

    Attributes:
        address: The IP address at which it accepted the SSH connection.
        running_units: Those of the service's units that are active and enabled.
    """

    name: str
    address: str
    packages: PackageFacts
    firewall: FirewallFacts
    running_units: frozenset[str] = frozenset()


@dataclass(frozen=True)
class ServiceFacts:
    """A request to add a service, and what was found in the cluster.

    Attributes:
        service: The key of its installer.
        selected_names: The names of the nodes that are to run it.
        nodes: All nodes that could be read, which includes the selected ones.
        installer_details: The result of the installer's `read_details`.
    """

    profile: Profile
    service: str
    selected_names: tuple[str, ...]
    nodes: tuple[ServiceNodeFacts, ...]
    installer_details: Any = None
    binary: LocalFile | None = None

    @property
    def selected_nodes(self) -> tuple[ServiceNodeFacts, ...]:
        return tuple(node for node in self.nodes if node.name in self.selected_names)
