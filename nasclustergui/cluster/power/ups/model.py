"""The settings and facts of a UPS setup."""

import secrets
from collections.abc import Mapping
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from nasclustergui.cluster.power.model import PowerFacts, ShutdownFacts
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.secret import Secret
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.ups import NutState
from nasclustergui.subsystem.power import PowerStage
from nasclustergui.subsystem.rebuild import NodeIdentity

DEFAULT_DRIVER = "usbhid-ups"
DEFAULT_PORT = "auto"


def _new_password() -> Secret:
    return Secret(secrets.token_hex(16))


@dataclass(frozen=True)
class AttachedUpsSpec:
    """A UPS whose data cable is connected to a node. `options` are further settings for ups.conf, as NAME[=VALUE]."""

    node: str
    driver: str = DEFAULT_DRIVER
    port: str = DEFAULT_PORT
    options: tuple[str, ...] = ()
    primary_password: Secret = field(default_factory=_new_password)
    secondary_password: Secret = field(default_factory=_new_password)


@dataclass(frozen=True)
class UpsLogin:
    """How upsmon reaches a UPS on a NUT server. `address` is UPS@HOST[:PORT]."""

    address: str
    user: str
    password: Secret
    is_primary: bool = False

    @property
    def host(self) -> str:
        return urlsplit(f"//{self.address}").hostname or ""


@dataclass(frozen=True)
class UpsFacts:
    """The cluster, and by node: NUT, the firewall and the permanent addresses."""

    cluster: ShutdownFacts
    nut: Mapping[str, NutState]
    firewalls: Mapping[str, FirewallFacts] = field(default_factory=dict)
    addresses: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    nodes_without_apt: tuple[str, ...] = ()


@dataclass(frozen=True)
class UpsSettings:
    """What all protected nodes share. `driver_settings` is the text of ups.conf, or "" for an outside server."""

    login: UpsLogin
    stage_seconds: Mapping[PowerStage, int]
    driver_settings: str = ""


@dataclass(frozen=True)
class UpsExtensionFacts:
    """A protected cluster and its new nodes. `former` is the node that is being rebuilt or replaced."""

    new_nodes: tuple[str, ...]
    settings: UpsSettings
    power: PowerFacts
    nut: Mapping[str, NutState]
    addresses: Mapping[str, tuple[str, ...]]
    firewalls: Mapping[str, FirewallFacts] = field(default_factory=dict)
    nodes_without_apt: tuple[str, ...] = ()
    former: NodeIdentity | None = None

    @property
    def server(self) -> str:
        """The node with the UPS, or "" if that is none of the other nodes that respond."""
        return next(
            (name for name, nut in self.nut.items() if nut.is_managed_server and name not in self.new_nodes), ""
        )


@dataclass(frozen=True)
class UpsExtension:
    """The UPS's part in a plan for new nodes. The postconditions belong at the end of that plan."""

    steps: tuple[Step, ...] = ()
    consequences: tuple[Consequence, ...] = ()
    postconditions: tuple[Postcondition, ...] = ()
