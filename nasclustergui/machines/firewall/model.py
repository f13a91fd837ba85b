"""What is known about a node's firewall."""

from dataclasses import dataclass
from enum import StrEnum


class FirewallKind(StrEnum):
    NONE = "none"
    NFTABLES = "nftables"
    UFW = "ufw"
    FIREWALLD = "firewalld"
    IPTABLES = "iptables"  # recognised, but never changed


@dataclass(frozen=True)
class RuleList:
    """A place that must accept incoming traffic: an nftables chain, a firewalld zone or ufw's user rules.

    Attributes:
        name: Of a chain, as in "inet filter input", or of a zone.
        rules: The rules that are both loaded and saved for the next boot, in the firewall's own notation.
        sources: The sources that are bound to a zone.
        has_interfaces: Whether a zone handles the traffic from sources that are bound to no zone.
        accepts_all: Whether a zone needs no rules.
    """

    name: str
    rules: frozenset[str] = frozenset()
    sources: tuple[str, ...] = ()
    has_interfaces: bool = True
    accepts_all: bool = False


@dataclass(frozen=True)
class FirewallFacts:
    """The firewall of a node.

    Attributes:
        unsupported_reason: Why its rules cannot be interpreted, if so. Ports must then be opened by hand.
        config_file: The file from which nftables is loaded at boot.
    """

    kind: FirewallKind = FirewallKind.NONE
    unsupported_reason: str = ""
    rule_lists: tuple[RuleList, ...] = ()
    config_file: str = ""
