"""What a subsystem finds out by querying its daemon on a node, which does not have to be in a profile."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from ipaddress import ip_address

from nasclustergui.core.profile import Profile


@dataclass(frozen=True)
class DetectedPeer:
    """Another machine that a service lists as a member.

    Attributes:
        hosts: Its host names and addresses, as known to the service.
        is_current_member: False if it only appears in a configuration file, which may be outdated.
        member_name: The service's label for it, if that need not be a host name.
    """

    hosts: tuple[str, ...]
    is_current_member: bool = True
    member_name: str = ""


@dataclass(frozen=True)
class ServiceDetection:
    """What one service reported on one node.

    `settings` holds the values needed to extend a profile, without secrets.
    """

    peers: tuple[DetectedPeer, ...] = ()
    settings: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class ProfileProposal:
    """A profile as extended by a subsystem.

    Attributes:
        additions: What was added, one line each.
        notes: What the user still has to do or know, as sentences.
    """

    profile: Profile
    additions: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()


def is_loopback_or_wildcard(host: str) -> bool:
    """Return whether the host is a loopback or wildcard address, and so doesn't identify another machine."""
    try:
        address = ip_address(host)
    except ValueError:
        return host == "localhost"
    return address.is_loopback or address.is_unspecified
