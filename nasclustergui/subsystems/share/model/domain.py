"""What the user asks of a domain join, and what the nodes know about the domain."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from nasclustergui.core.command import Secret
from nasclustergui.machines.packages import PackageFacts

DOMAIN_PACKAGES = ("winbind", "libnss-winbind", "smbclient")
DEFAULT_USER = "Administrator"


@dataclass(frozen=True)
class DomainLogin:
    """A user of the domain who may create and delete computer accounts."""

    user: str
    password: Secret


@dataclass(frozen=True)
class DomainJoinSpec:
    """How to join.

    Attributes:
        organizational_unit: Where the computer account is created, from the top down, such as "Servers/Storage".
        id_range: The Unix IDs for the domain's accounts as "FIRST-LAST". "" is the configured or the default range.
        reuses_account: Whether a computer account of the cluster's name may be taken over.
    """

    login: DomainLogin
    organizational_unit: str = ""
    id_range: str = ""
    updates_dns: bool = True
    reuses_account: bool = False


@dataclass(frozen=True)
class ComputerAccount:
    """A server's identity in a domain. `name` is its NetBIOS name, and `workgroup` that of the domain."""

    name: str
    realm: str
    workgroup: str

    @property
    def dns_name(self) -> str:
        return f"{self.name}.{self.realm}".lower()


@dataclass(frozen=True)
class DomainController:
    """A controller as one node sees it. `clock_offset` is the number of seconds by which the node is ahead."""

    name: str
    address: str
    workgroup: str = ""
    clock_offset: int | None = None
    closed_ports: tuple[str, ...] = ()

    @property
    def label(self) -> str:
        return f"{self.name} ({self.address})"


@dataclass(frozen=True)
class DomainLookup:
    """What one node reaches of a domain. `host_addresses` are those that DNS has for the server's name."""

    realm: str
    dns_servers: tuple[str, ...] = ()
    answering_dns_server: str = ""
    controllers: tuple[DomainController, ...] = ()
    host_addresses: tuple[str, ...] = ()

    @property
    def best_controller(self) -> DomainController | None:
        return min(self.controllers, key=lambda controller: len(controller.closed_ports), default=None)


@dataclass(frozen=True)
class DomainFacts:
    """The input of the plans besides the state, by node."""

    realm: str
    lookups: Mapping[str, DomainLookup]
    packages: Mapping[str, PackageFacts] = field(default_factory=dict)


@dataclass(frozen=True)
class DomainAccount:
    """A user or group. `name` is written as in a share's lists, with the domain and with @ before a group."""

    name: str
    is_group: bool
    display_name: str = ""
