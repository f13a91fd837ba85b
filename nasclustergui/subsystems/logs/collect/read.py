"""Read the log collection setup from the nodes."""

from functools import partial

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import load_script
from nasclustergui.machines.addresses import floating_addresses
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.logs.collect.model import (
    DEFAULT_RETENTION_DAYS,
    SENDER_ROLE,
    LogCollectionState,
    NodeLogSetup,
)

_SCRIPT = load_script("logs", "read_collection.sh")


def read_log_collection(nodes: Nodes, job: Job) -> LogCollectionState:
    """Read the setup of all nodes. Raises Cancelled."""
    results = gather_outcomes({name: partial(_read_node, nodes[name]) for name in nodes}, job)
    setups = tuple(result for result in results.values() if isinstance(result, NodeLogSetup))
    unreachable = tuple((name, result) for name, result in results.items() if isinstance(result, NasError))
    return LogCollectionState(setups, unreachable)


def _read_node(node: Node, job: Job) -> NodeLogSetup:
    result = node.run(shell(_SCRIPT), job)
    tags = parse_tagged_lines(result)
    if not tags:
        raise unexpected_output_error(node.name, result)
    values_by_tag = {tag: values[0] for tag, values in tags.items()}
    days = values_by_tag.get("days", "")
    (role, _blank, role_details) = values_by_tag.get("role", "").partition(" ")
    addresses = values_by_tag.get("addresses", "").split()
    source = values_by_tag.get("source", "")
    floating = floating_addresses(tags.get("interface", ())) - {source}
    return NodeLogSetup(
        node=node.name,
        addresses=tuple(address for address in addresses if address not in floating),
        missing_packages=tuple(tags.get("missing", ())),
        role=role,
        collector_address=role_details.rpartition(" ")[2] if role == SENDER_ROLE else "",
        service_active=values_by_tag.get("active") == "active",
        retention_days=int(days) if days.isdigit() else DEFAULT_RETENTION_DAYS,
        config_digest=values_by_tag.get("digest", ""),
        is_loki_listening="loki" in values_by_tag,
        has_promtail="promtail" in values_by_tag,
        has_docker="docker" in values_by_tag,
        promtail_digest=values_by_tag.get("to_loki", ""),
        promtail_active=values_by_tag.get("sends") == "active",
        floating_addresses=tuple(address for address in addresses if address in floating),
        source_address=source,
        has_collected_logs="has_collected" in values_by_tag,
        has_managed_loki_or_alloy="loki_setup" in values_by_tag,
        allowed_senders=tuple(values_by_tag.get("admitted", "").split()),
    )
