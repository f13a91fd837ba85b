"""Move the rules that accept a node's old address to its new one, or delete them."""

import re
from collections.abc import Collection, Iterable, Iterator, Mapping

from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import replace_addresses
from nasclustergui.core.plan import Step
from nasclustergui.core.ports import PortRule
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.firewall.closing import delete_rules_step
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind
from nasclustergui.machines.firewall.steps import add_and_verify_commands, rules_to_add

_SOURCE = re.compile(r'(?:saddr |from |source address=")([^\s"]+)')


def move_rules_steps(node: str, facts: FirewallFacts, replacements: Mapping[str, str]) -> Iterator[Step]:
    """Yield the steps that add the new rules and then delete the old ones. Rules that block are never touched."""
    rules = sorted(set(_accepting_rules(facts)))
    moved = {rule: new for rule in rules if (new := replace_addresses(rule, replacements)) != rule}
    if missing := [rule for rule in moved.values() if rule not in rules]:
        add, verify = add_and_verify_commands(facts, missing)
        title = _("Allow the new addresses in {firewall}").format(firewall=facts.kind)
        is_added = command_succeeds(_("The firewall has permanent rules for the new addresses"), verify, timeout=120)
        yield Step(title, node, add, driver="nodes").with_postconditions(is_added)
    if moved:
        title = _("Delete the rules for the old addresses in {firewall}").format(firewall=facts.kind)
        yield delete_rules_step(node, title, facts.kind, list(moved))


def revoke_sources_steps(
    node: str, facts: FirewallFacts, addresses: Collection[str], planned: Iterable[PortRule] = ()
) -> Iterator[Step]:
    """Yield the step that deletes the rules that accept traffic from exactly one of these addresses.

    That includes those of the `planned` rules, which earlier steps of the plan add.
    """
    accepting = (*_accepting_rules(facts), *rules_to_add(facts, planned))
    rules = {rule for rule in accepting if (source := _SOURCE.search(rule)) and source[1] in addresses}
    if rules:
        title = _("Delete the rules for the old addresses in {firewall}").format(firewall=facts.kind)
        yield delete_rules_step(node, title, facts.kind, sorted(rules))


def _accepting_rules(facts: FirewallFacts) -> Iterator[str]:
    for rule_list in () if facts.unsupported_reason else facts.rule_lists:
        for rule in rule_list.rules:
            if {"accept", "allow"}.intersection(rule.split()):
                yield f"{rule_list.name} {rule}" if facts.kind is FirewallKind.FIREWALLD else rule
