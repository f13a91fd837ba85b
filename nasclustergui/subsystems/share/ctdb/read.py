"""Read the addresses that CTDB has on each node."""

import base64
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from ipaddress import IPv4Interface, ip_address

from nasclustergui.core.errors import (
    InvalidInput,
)
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.resources import load_script
from nasclustergui.machines.addresses import (
    TAGGED_INTERFACES_SCRIPT,
    permanent_ipv4_interfaces,
)
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.subsystem import Cluster


@dataclass(frozen=True)
class CtdbAddresses:
    """One node's configuration.

    Attributes:
        nodes_text, public_text: The contents of its files `nodes` and `public_addresses`.
        interfaces: The network interface of each permanent IPv4 address.
        loaded: The floating addresses that the running CTDB may give it.
        ports: Those of SMB and NFS on which it listens.
    """

    node: str
    nodes_text: str
    public_text: str
    interfaces: Mapping[IPv4Interface, str]
    loaded: tuple[str, ...] = ()
    ports: tuple[str, ...] = ()
    is_active: bool = True

    @property
    def private(self) -> list[str]:
        return listed_addresses(self.nodes_text)

    @property
    def floating(self) -> list[str]:
        return listed_addresses(self.public_text)

    @property
    def own(self) -> set[str]:
        return {str(interface.ip) for interface in self.interfaces}

    def interface_for(self, address: str) -> IPv4Interface | None:
        return next((own for own in self.interfaces if ip_address(address) in own.network), None)


def listed_addresses(text: str) -> list[str]:
    return re.findall(r"^[ \t]*([^\s#/]+)", text, re.MULTILINE)


def read_ctdb_addresses(cluster: Cluster, job: Job) -> tuple[CtdbAddresses, ...]:
    """Read those share nodes that have a CTDB configuration. Raises NasError if one does not respond."""
    command = shell(load_script("share", "address_facts.sh").with_prelude(TAGGED_INTERFACES_SCRIPT))
    results = gather_or_raise(
        {name: partial(cluster.nodes[name].run, command) for name in cluster.profile.share.nodes}, job
    )
    nodes = (_parse(name, require_tagged_lines(name, result)) for name, result in results.items())
    return tuple(node for node in nodes if node.private)


def _parse(node: str, tags: Mapping[str, list[str]]) -> CtdbAddresses:
    def text(tag: str) -> str:
        return base64.b64decode("".join(tags.get(tag, ()))).decode("utf-8", "surrogateescape")

    return CtdbAddresses(
        node=node,
        nodes_text=text("nodes"),
        public_text=text("public"),
        interfaces=permanent_ipv4_interfaces(tags.get("interface", ())),
        loaded=tuple(tags.get("loaded", ())),
        ports=tuple(tags.get("port", ())),
        is_active="active" in tags,
    )


def require_all_members(nodes: Sequence[CtdbAddresses], listed: Iterable[str]) -> None:
    """Raise InvalidInput if one of the private addresses belongs to none of the nodes."""
    if missing := [address for address in listed if not any(address in node.own for node in nodes)]:
        raise InvalidInput(
            _("These CTDB nodes are unreachable or not set up: {nodes}.").format(nodes=", ".join(missing))
        )
