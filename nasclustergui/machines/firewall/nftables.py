"""Interpret an nftables rule set, and add rules to it.

A packet must pass every input chain, so a table of our own could not open anything. The rules are inserted into the
administrator's chains instead, and saved in a file that the boot configuration includes.
"""

import json
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from nasclustergui.core.command import Command
from nasclustergui.core.ports import AllowedTraffic
from nasclustergui.core.resources import load_compact_script, load_script
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import ALERTMANAGER_TABLE, CEPH_TABLE

RULES_FILE = "/etc/nascluster-firewall.nft"
_VRRP_PROTOCOL = 112
_IP_FAMILIES = ("inet", "ip", "ip6")
_DENIES = re.compile(r'"(?:drop|reject)":|"name": "REJECT"|"xt": null')
_JUMP_TARGET = re.compile(r'"(?:jump|goto)": \{"target": "([^"]+)"')
_MATCHES_SOURCE = re.compile(r'"op": "==", "left": \{"payload": \{"protocol": "ip6?", "field": "saddr"')
_VERIFY = load_script("firewall", "nft_verify.sh")


@dataclass(frozen=True)
class BlockingChain:
    """A base chain that may block the cluster's traffic, with the comments of its rules and the chains it calls."""

    name: str
    hook: str
    comments: frozenset[str]
    targets: frozenset[str]


def blocking_chains(ruleset: str) -> Iterator[BlockingChain]:
    """Parse `nft --json list ruleset`. Raises ValueError, LookupError or TypeError if it is malformed.

    A chain that only bans certain sources, as fail2ban's does, is not blocking.
    """
    items = json.loads(ruleset)["nftables"]
    rules: dict[tuple[str, str], list[Any]] = {}
    for rule in (item["rule"] for item in items if "rule" in item):
        rules.setdefault((f"{rule['family']} {rule['table']}", rule["chain"]), []).append(rule)
    for chain in (item["chain"] for item in items if "chain" in item):
        if "hook" not in chain or chain["hook"] == "forward" or chain["family"] not in _IP_FAMILIES:
            continue
        table = f"{chain['family']} {chain['table']}"
        if table in (ALERTMANAGER_TABLE, CEPH_TABLE):
            continue
        reachable = [chain["name"]]
        denies = False
        for name in reachable:  # Grows as jumps are found.
            for rule in rules.get((table, name), ()):
                text = json.dumps(rule["expr"])
                reachable += set(_JUMP_TARGET.findall(text)).difference(reachable)
                denies |= bool(_DENIES.search(text)) and not _MATCHES_SOURCE.search(text)
        if chain.get("policy") == "drop" or (denies and chain["hook"] == "input"):
            comments = frozenset(rule.get("comment", "") for rule in rules.get((table, chain["name"]), ()))
            yield BlockingChain(f"{table} {chain['name']}", chain["hook"], comments, frozenset(reachable[1:]))


def loaded_rules(chain: BlockingChain, saved_rules: Sequence[str]) -> frozenset[str]:
    """Return those lines of the rules file whose comment is in the running chain."""
    return frozenset(rule for rule in saved_rules if rule.rpartition(" comment ")[2].strip('"') in chain.comments)


def missing_rules(facts: FirewallFacts, opening: AllowedTraffic) -> Iterator[str]:
    match = f"{opening.protocol} dport {opening.ports}" if opening.ports else f"meta l4proto {_VRRP_PROTOCOL}"
    families: tuple[str, ...] = _IP_FAMILIES
    if opening.source is not None:
        family = "ip" if opening.source.version == 4 else "ip6"
        families = ("inet", family)
        match = f"{family} saddr {opening.source_text} {match}"
    for chain in facts.rule_lists:
        rule = f'insert rule {chain.name} {match} accept comment "nascluster {opening.label} {opening.source_text}"'
        if chain.name.split()[0] in families and rule not in chain.rules:
            yield rule


def add_and_verify_commands(facts: FirewallFacts, rules: Sequence[str]) -> tuple[Command, Command]:
    is_loaded = load_compact_script("firewall", "nft_is_loaded.sh")
    args = (facts.config_file, RULES_FILE, *rules)
    add = shell(with_replace_file(is_loaded + load_compact_script("firewall", "nft_add.sh")), *args, timeout=300)
    return add, shell(is_loaded + _VERIFY, *args)
