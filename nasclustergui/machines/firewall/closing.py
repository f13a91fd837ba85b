"""Delete the firewall rules that the application added for a port."""

from collections.abc import Collection, Iterator
from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.ports import PortRule
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_script
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.firewall import firewalld, nftables, ufw
from nasclustergui.machines.firewall.model import FirewallFacts, FirewallKind
from nasclustergui.machines.scripts import shell

_NFT_DELETE = with_replace_file(load_script("firewall", "nft_delete.sh") + f'nft_delete "$rule" {nftables.RULES_FILE}')
_NFT_EXISTS = f'{{ nft list ruleset; cat {nftables.RULES_FILE}; }} | grep -F "comment ${{rule##* comment }}"'
_FIREWALLD = 'firewall-cmd --zone="${rule%% *}" --ACTION-rich-rule="${rule#* }"'
# For each firewall: the rules of an opening, the script that deletes $rule, and one that succeeds if it exists.
_BACKENDS = {
    FirewallKind.NFTABLES: (nftables.missing_rules, _NFT_DELETE, _NFT_EXISTS),
    FirewallKind.UFW: (ufw.missing_rules, "ufw delete $rule", 'ufw show added | grep -xF "ufw $rule"'),
    FirewallKind.FIREWALLD: (
        firewalld.missing_rules,
        f"{_FIREWALLD} --permanent && {_FIREWALLD}".replace("ACTION", "remove"),
        f"{_FIREWALLD} --permanent || {_FIREWALLD}".replace("ACTION", "query"),
    ),
}


def close_port_steps(node: str, facts: FirewallFacts, port: int, sources: Collection[str]) -> Iterator[Step]:
    """Yield the step that deletes the rules for these addresses, if there are any."""
    if not sources or facts.kind not in _BACKENDS:
        return
    missing_rules, _delete, _exists = _BACKENDS[facts.kind]
    without_rules = replace(facts, rule_lists=tuple(replace(item, rules=frozenset()) for item in facts.rule_lists))
    rules = sorted(
        rule
        for opening in PortRule(port, sources=tuple(sources)).traffic_per_source()
        for rule in set(missing_rules(without_rules, opening)).difference(missing_rules(facts, opening))
    )
    if rules:
        title = _("Delete the rules for port {port} in {firewall}").format(port=port, firewall=facts.kind)
        yield replace(delete_rules_step(node, title, facts.kind, rules), undo_text=_("Undo: run the setup again"))


def delete_rules_step(node: str, title: str, kind: FirewallKind, rules: Collection[str]) -> Step:
    """Return the step that deletes rules, which are in the firewall's own notation."""
    _missing_rules, delete, exists = _BACKENDS[kind]
    command = shell(f"for rule; do {delete} || exit; done", *rules, timeout=600)
    verify = shell(f"for rule; do if {exists}; then exit 1; fi; done", *rules, timeout=600)
    step = Step(title, node, command, driver="nodes", risk=Risk.CAUTION)
    return step.with_postconditions(command_succeeds(_("The firewall rules are deleted"), verify, timeout=120))
