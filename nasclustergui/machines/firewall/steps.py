"""Plan the opening of ports.

Steps only ever add rules that accept traffic. They never enable, reload or flush a firewall, so they cannot lock out
SSH.
"""

from collections.abc import Iterable, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.ports import AllowedTraffic, PortRule
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.firewall import firewalld, nftables, ufw
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind

# For each firewall: the rules that an opening still needs, and the two commands that add and verify rules.
_BACKENDS = {
    FirewallKind.NFTABLES: (nftables.missing_rules, nftables.add_and_verify_commands),
    FirewallKind.UFW: (ufw.missing_rules, ufw.add_and_verify_commands),
    FirewallKind.FIREWALLD: (firewalld.missing_rules, firewalld.add_and_verify_commands),
}


def firewall_steps(node: str, facts: FirewallFacts, rules: Iterable[PortRule]) -> tuple[Step, ...]:
    """Return the steps that open the ports, now and after a reboot.

    There are none if the rules exist, no firewall is active, or it cannot be interpreted (see `firewall_warnings`).
    """
    missing = rules_to_add(facts, rules)
    if not missing:
        return ()
    add, verify = add_and_verify_commands(facts, list(missing))
    names = {"ports": _port_list(missing.values()), "firewall": facts.kind}
    step = Step(
        title=_("Open {ports} in {firewall}").format(**names),
        node=node,
        command=add,
        driver="nodes",
        undo_text=_("Undo: delete the firewall rules"),
    )
    description = _("{firewall} has permanent rules for {ports}").format(**names)
    return (step.with_postconditions(command_succeeds(description, verify, timeout=120)),)


def rules_to_add(facts: FirewallFacts, rules: Iterable[PortRule]) -> dict[str, AllowedTraffic]:
    """Return what `firewall_steps` adds, in the firewall's own notation, each with the traffic that it allows."""
    if facts.unsupported_reason or facts.kind not in _BACKENDS:
        return {}
    missing_rules, _commands = _BACKENDS[facts.kind]
    return {rule: opening for opening in _openings(rules) for rule in missing_rules(facts, opening)}


def add_and_verify_commands(facts: FirewallFacts, rules: Sequence[str]) -> tuple[Command, Command]:
    """Return the two commands for rules in the firewall's own notation."""
    _missing_rules, commands = _BACKENDS[facts.kind]
    return commands(facts, rules)


def has_rule(facts: FirewallFacts, rule: PortRule) -> bool:
    """Return whether the firewall is inactive or has this very rule. Other rules may accept the traffic as well."""
    if facts.unsupported_reason:
        return False
    if facts.kind not in _BACKENDS:
        return True
    missing_rules, _commands = _BACKENDS[facts.kind]
    return not any(any(missing_rules(facts, opening)) for opening in rule.traffic_per_source())


def firewall_warnings(node: str, facts: FirewallFacts, rules: Iterable[PortRule]) -> tuple[Consequence, ...]:
    """Return a warning if the ports have to be opened by hand."""
    ports = _port_list(_openings(rules)) if facts.unsupported_reason else ""
    if not ports:
        return ()
    title = _("The firewall of {node} is left unchanged").format(node=node)
    advice = _("Make sure that the firewall allows {ports}.").format(ports=ports)
    return (Consequence(Severity.WARN, title, join_sentences(facts.unsupported_reason, advice)),)


def port_labels(rules: Iterable[PortRule]) -> tuple[str, ...]:
    """Return the distinct ports of the rules, such as "9090/tcp"."""
    return tuple(dict.fromkeys(opening.label for opening in _openings(rules)))


def _openings(rules: Iterable[PortRule]) -> list[AllowedTraffic]:
    return [opening for rule in rules for opening in rule.traffic_per_source()]


def _port_list(openings: Iterable[AllowedTraffic]) -> str:
    return ", ".join(dict.fromkeys(opening.label for opening in openings))
