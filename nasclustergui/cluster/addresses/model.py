"""What was read for a change of addresses or of a name."""

from collections.abc import Mapping
from dataclasses import dataclass

from nasclustergui.core.profile import Profile
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.subsystem.addresses import AddressChange, AddressMove, ChangeSteps, NameChange

DRIVER = "addresses"


@dataclass(frozen=True)
class AddressFacts:
    """`known_hosts` has the lines that accept a node's keys at its new address, if its host in the profile changes."""

    profile: Profile
    change: AddressChange
    parts: tuple[ChangeSteps, ...]
    firewalls: Mapping[str, FirewallFacts]
    known_hosts: Mapping[AddressMove, str]
    known_hosts_file: str
    ups_clients: tuple[str, ...] = ()


@dataclass(frozen=True)
class RenameFacts:
    """`is_registered` says whether the node sends heartbeats."""

    profile: Profile
    change: NameChange
    parts: tuple[ChangeSteps, ...]
    is_registered: bool
