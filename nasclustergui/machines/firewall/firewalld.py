"""Add rich rules to firewalld's runtime and permanent configuration. A reload would discard other runtime changes."""

from collections.abc import Iterator, Sequence
from ipaddress import ip_network

from nasclustergui.core.command import Command
from nasclustergui.core.ports import AllowedTraffic, Network
from nasclustergui.core.resources import load_script
from nasclustergui.machines.firewall.model import FirewallFacts, RuleList
from nasclustergui.machines.scripts import shell

_FUNCTIONS = load_script("firewall", "firewalld_rules.sh")


def parse_zones(runtime: Sequence[str], permanent: Sequence[str], default_zone: str) -> tuple[RuleList, ...]:
    """Parse the stripped lines of `firewall-cmd --list-all-zones`, without and with --permanent."""
    saved = _lines_by_zone(permanent)
    zones = []
    for name, lines in _lines_by_zone(runtime).items():
        settings = {key: value.split() for key, _colon, value in (line.partition(":") for line in lines)}
        zone = RuleList(
            name=name,
            rules=frozenset(line for line in lines if line.startswith("rule ") and line in saved.get(name, ())),
            sources=tuple(settings["sources"]),
            has_interfaces=bool(settings["interfaces"]) or name == default_zone,
            accepts_all=settings["target"] == ["ACCEPT"],
        )
        zones.append(zone)
    if not any(zone.has_interfaces for zone in zones):
        raise ValueError("the default zone is not listed")
    return tuple(zones)


def _lines_by_zone(lines: Sequence[str]) -> dict[str, list[str]]:
    zones: dict[str, list[str]] = {}
    current: list[str] = []
    for line, following in zip(lines, [*lines[1:], ""], strict=False):
        if following.startswith("target:"):
            current = zones.setdefault(line.split()[0], [])
        else:
            current.append(line)
    return zones


def missing_rules(facts: FirewallFacts, opening: AllowedTraffic) -> Iterator[str]:
    match = f'port port="{opening.ports}" protocol="{opening.protocol}"' if opening.ports else 'protocol value="vrrp"'
    if opening.source is not None:
        match = f'family="ipv{opening.source.version}" source address="{opening.source_text}" {match}'
    rule = f"rule {match} accept"
    for zone in facts.rule_lists:
        if _may_handle(zone, opening.source) and not zone.accepts_all and rule not in zone.rules:
            yield f"{zone.name} {rule}"


def _may_handle(zone: RuleList, source: Network | None) -> bool:
    """Return whether traffic from the source may arrive in the zone. Banned sources stay banned."""
    if zone.has_interfaces:
        return True
    return zone.name not in ("drop", "block") and any(_may_overlap(bound, source) for bound in zone.sources)


def _may_overlap(bound: str, source: Network | None) -> bool:
    try:
        return source is None or source.overlaps(ip_network(bound, strict=False))
    except ValueError:  # an ipset or a MAC address
        return True


def add_and_verify_commands(_facts: FirewallFacts, rules: Sequence[str]) -> tuple[Command, Command]:
    add = shell(_FUNCTIONS + 'for_each_zone add "$@"', *rules, timeout=600)
    return add, shell(_FUNCTIONS + 'for_each_zone verify "$@"', *rules, timeout=120)
