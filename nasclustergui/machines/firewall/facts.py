"""Find out which firewall is active on a node, and what it already accepts."""

from collections.abc import Mapping, Sequence
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.addresses import TAGGED_INTERFACES_SCRIPT, permanent_addresses
from nasclustergui.machines.firewall import firewalld, nftables, ufw
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind, RuleList
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.node import Node

Tags = Mapping[str, Sequence[str]]


def read_firewall(node: Node, job: Job | None = None) -> FirewallFacts:
    """Read the node's firewall without changing it. Raises NasError."""
    result = node.run(shell(load_compact_script("firewall", "read.sh"), nftables.RULES_FILE, timeout=120), job)
    tags = require_tagged_lines(node.name, result)
    return parse_firewall(tags)


def read_firewalls(nodes: Mapping[str, Node], job: Job) -> dict[str, FirewallFacts]:
    """Read the firewalls in parallel, and omit those that cannot be read. Return none unless one is active."""
    results = gather_outcomes({name: partial(read_firewall, node) for name, node in nodes.items()}, job)
    firewalls = {name: result for name, result in results.items() if isinstance(result, FirewallFacts)}
    return firewalls if any(firewall.kind is not FirewallKind.NONE for firewall in firewalls.values()) else {}


def read_source_addresses(nodes: Mapping[str, Node], job: Job) -> dict[str, tuple[str, ...]]:
    """Return each node's permanent addresses or, if it cannot be read, the address from the profile."""

    def read(node: Node, job: Job) -> tuple[str, ...]:
        result = node.run(shell(f"{TAGGED_INTERFACES_SCRIPT}echo @end").as_side_effect_free(), job)
        return permanent_addresses(require_tagged_lines(node.name, result).get("interface", ()))

    results = gather_outcomes({name: partial(read, node) for name, node in nodes.items()}, job)
    from_profile = {name: (node.host,) for name, node in nodes.items() if is_ip_address(node.host)}
    return from_profile | {name: result for name, result in results.items() if not isinstance(result, NasError)}


def parse_firewall(tags: Tags) -> FirewallFacts:
    """Interpret the output of resources/firewall/read.sh."""
    front_ends = [kind for kind in (FirewallKind.FIREWALLD, FirewallKind.UFW) if kind in tags]
    kind = front_ends[0] if front_ends else FirewallKind.NFTABLES
    if len(front_ends) > 1:
        return FirewallFacts(kind, unsupported_reason=_("Both firewalld and ufw are active."))
    try:
        chains = list(nftables.blocking_chains(tags["ruleset"][0])) if "ruleset" in tags else []
        return _front_end_facts(kind, chains, tags) if front_ends else _nftables_facts(chains, tags)
    except ValueError, LookupError, TypeError:
        return FirewallFacts(
            kind, unsupported_reason=_("The rules of {firewall} cannot be read.").format(firewall=kind)
        )


def _front_end_facts(kind: FirewallKind, chains: Sequence[nftables.BlockingChain], tags: Tags) -> FirewallFacts:
    for chain in chains:
        if chain.hook != "input":
            return FirewallFacts(kind, unsupported_reason=_other_hook_problem(chain))
        is_managed = chain.name.startswith("inet firewalld ") or any(name.startswith("ufw") for name in chain.targets)
        if not is_managed:
            problem = _("The chain “{chain}” filters traffic in addition to {firewall}.")
            return FirewallFacts(kind, unsupported_reason=problem.format(chain=chain.name, firewall=kind))
    if kind is FirewallKind.UFW:
        return FirewallFacts(kind, rule_lists=(RuleList("user", ufw.parse_rules(tags.get("added", ()))),))
    zones = firewalld.parse_zones(tags["runtime"], tags["permanent"], default_zone=tags["firewalld"][0])
    return FirewallFacts(kind, rule_lists=zones)


def _nftables_facts(chains: Sequence[nftables.BlockingChain], tags: Tags) -> FirewallFacts:
    kind = FirewallKind.NFTABLES
    if "iptables" in tags:
        return FirewallFacts(
            FirewallKind.IPTABLES, unsupported_reason=_("Incoming traffic is filtered by plain iptables rules.")
        )
    if not chains and "filters_at_boot" in tags:
        return FirewallFacts(kind, unsupported_reason=_("nftables filters nothing now, but will after the next boot."))
    if not chains:
        return FirewallFacts()
    for chain in chains:
        if chain.hook != "input":
            return FirewallFacts(kind, unsupported_reason=_other_hook_problem(chain))
        if chain.name not in tags.get("boot_chain", ()):
            problem = _("The chain “{chain}” filters traffic, but nftables.service would not load it at boot.")
            return FirewallFacts(kind, unsupported_reason=problem.format(chain=chain.name))
    rule_lists = tuple(RuleList(chain.name, nftables.loaded_rules(chain, tags.get("saved", ()))) for chain in chains)
    return FirewallFacts(kind, rule_lists=rule_lists, config_file=tags["config"][0])


def _other_hook_problem(chain: nftables.BlockingChain) -> str:
    return _("The chain “{chain}” drops traffic at the {hook} hook.").format(chain=chain.name, hook=chain.hook)


def read_workstation_addresses(node: Node, job: Job) -> tuple[str, ...]:
    """Return the address from which the node sees this workstation connect, if it is known."""
    command = Command(("sh", "-c", 'echo "${SSH_CONNECTION%% *}"'), needs_root=False)
    return tuple(filter(is_ip_address, node.run(command, job).stdout.split()))
