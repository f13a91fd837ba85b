"""Add rules to ufw, which loads and saves them in one go."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.ports import AllowedTraffic
from nasclustergui.machines.firewall.model import FirewallFacts
from nasclustergui.machines.scripts import shell

# Rules for known sources go first. Rules for everybody go last, so that banned addresses stay banned.
_ADD = """for rule; do
  case $rule in *from*) ufw prepend $rule ;; *) ufw $rule ;; esac || exit
done"""
_VERIFY = """added=$(ufw show added | sed "s/ comment '.*//")
for rule; do echo "$added" | grep -qxF "ufw $rule" || { echo "$rule" >&2; exit 1; }; done"""


def parse_rules(lines: Sequence[str]) -> frozenset[str]:
    """Parse the rule lines of `ufw show added`."""
    return frozenset(line.removeprefix("ufw ").partition(" comment '")[0] for line in lines)


def missing_rules(facts: FirewallFacts, opening: AllowedTraffic) -> Iterator[str]:
    ports = opening.ports.replace("-", ":")
    is_anywhere = opening.source is None or opening.source.prefixlen == 0
    if not ports:
        rule = "allow to any proto vrrp" if is_anywhere else f"allow from {opening.source_text} proto vrrp"
    elif is_anywhere:
        rule = f"allow {ports}/{opening.protocol}"
    else:
        rule = f"allow from {opening.source_text} to any port {ports} proto {opening.protocol}"
    if not any(rule in rule_list.rules for rule_list in facts.rule_lists):
        yield rule


def add_and_verify_commands(_facts: FirewallFacts, rules: Sequence[str]) -> tuple[Command, Command]:
    return shell(_ADD, *rules, timeout=600), shell(_VERIFY, *rules)
