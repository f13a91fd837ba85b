"""The state of log collection on each node, and the configuration files it needs."""

import hashlib
import json
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from urllib.parse import quote

from nasclustergui.core.errors import NasError
from nasclustergui.core.resources import resource_text

DEFAULT_RETENTION_DAYS = 30
COLLECTOR_ROLE = "collects"
SENDER_ROLE = "sends"


@dataclass(frozen=True)
class NodeLogSetup:
    """The log collection setup of one node.

    Attributes:
        addresses: Its permanent IP addresses.
        missing_packages: The required Debian packages that are not installed.
        role: The collector role, the sender role, or "" if it is not set up.
        collector_address: The address it forwards to.
        service_active: Whether its log service is running.
        retention_days: The retention of collected logs.
        config_digest: The SHA-256 of its rsyslog configuration.
        is_loki_listening: Whether Loki is listening on it.
        has_promtail: Whether Promtail is installed.
        has_docker: Whether Docker is present.
        promtail_digest: The SHA-256 of our Promtail configuration, or "" if there is none.
        promtail_active: Whether our Promtail service is running.
        floating_addresses: The addresses it holds temporarily, such as a virtual IP.
        source_address: The source address of its connection to the collector.
        allowed_senders: The addresses that it accepts logs from, as the collector.
        has_collected_logs: Whether it stores logs of other nodes, possibly from an earlier time as the collector.
        has_managed_loki_or_alloy: Whether the application has set up Loki or Alloy on it.
    """

    node: str
    addresses: tuple[str, ...] = ()
    missing_packages: tuple[str, ...] = ()
    role: str = ""
    collector_address: str = ""
    service_active: bool = False
    retention_days: int = DEFAULT_RETENTION_DAYS
    config_digest: str = ""
    is_loki_listening: bool = False
    has_promtail: bool = False
    has_docker: bool = False
    promtail_digest: str = ""
    promtail_active: bool = False
    floating_addresses: tuple[str, ...] = ()
    source_address: str = ""
    allowed_senders: tuple[str, ...] = ()
    has_collected_logs: bool = False
    has_managed_loki_or_alloy: bool = False


@dataclass(frozen=True)
class LogCollectionState:
    """The log collection setup of the cluster. `node_errors` has the nodes that could not be read."""

    setups: tuple[NodeLogSetup, ...] = ()
    node_errors: tuple[tuple[str, NasError], ...] = ()

    @property
    def collector(self) -> NodeLogSetup | None:
        return next((setup for setup in self.setups if setup.role == COLLECTOR_ROLE), None)


def address_of(state: LogCollectionState, node: str) -> str:
    """Return the node's address that senders already use, or else its first one, or "" if it has none."""
    setup = next((other for other in state.setups if other.node == node), NodeLogSetup(node))
    in_use = (
        other.collector_address
        for other in state.setups
        if other.collector_address in (*setup.addresses, *setup.floating_addresses)
    )
    return next(in_use, next(iter(setup.addresses), ""))


def collector_config(senders: Iterable[NodeLogSetup]) -> str:
    """Return the rsyslog configuration of the collector."""
    return _collector_config_for(address for sender in senders for address in sender.addresses)


def _collector_config_for(addresses: Iterable[str]) -> str:
    quoted = ", ".join(f'"{address}"' for address in addresses)
    return resource_text("logs", "collect.conf").replace("@ADDRESSES@", quoted)


def allowlist_matches(collector: NodeLogSetup, senders: Sequence[NodeLogSetup]) -> bool:
    """Return whether the collector's configuration admits every sender, and no address outside the cluster.

    The result does not depend on which node currently holds a floating address, such as a virtual IP.
    """
    if collector.config_digest == digest(collector_config(senders)):
        return True
    if collector.config_digest != digest(_collector_config_for(collector.allowed_senders)):
        return False
    needed = {
        address
        for sender in senders
        for address in ((sender.source_address,) if sender.source_address else sender.addresses)
    }
    known = {address for setup in (collector, *senders) for address in (*setup.addresses, *setup.floating_addresses)}
    return needed <= set(collector.allowed_senders) <= known


def sender_config(node: str, address: str) -> str:
    """Return the rsyslog configuration of a sender."""
    return (
        resource_text("logs", "send.conf")
        .replace("@ADDRESS@", address)
        .replace("@NODE@", collected_directory_name(node))
    )


def promtail_config(setup: NodeLogSetup, address: str) -> str:
    """Return a node's Promtail configuration."""
    text: str = resource_text("logs", "promtail.yml")
    if setup.has_docker:
        text += resource_text("logs", "promtail-docker.yml")
    host = f"[{address}]" if ":" in address else address
    name = json.dumps(setup.node, ensure_ascii=False)
    return text.replace("@ADDRESS@", address).replace("@HOST@", host).replace("@NODE@", name)


def collected_directory_name(node: str) -> str:
    """Return the name of the directory that holds a node's logs on the collector."""
    return quote(node, safe="")


def digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()
