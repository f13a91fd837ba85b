"""Probes for the domain accounts that a share names. Samba silently ignores a misspelt, renamed or deleted one."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.probes import Probe, ProbeLevel, ProbeSite
from nasclustergui.subsystems.share.config.admission import needs_domain_lookup
from nasclustergui.subsystems.share.config.parameters import USER_LISTS, parse_list
from nasclustergui.subsystems.share.domain.endpoints import PROBLEM_KEY_PREFIX
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.probes import node_causes

_INTERVAL = 120.0


def domain_name_probes(node: ShareNode, share: SmbShare) -> Iterator[Probe]:
    """Names without which nobody can connect fail the share. Any other wrong name is a warning."""
    required = [
        parse_list(share.parameter_value("valid users")),
        (share.parameter_value("force user"),),
        ("@" + share.parameter_value("force group").removeprefix("+"),),
    ]
    for entries in required:
        if entries and all(needs_domain_lookup(node, entry) for entry in entries):
            yield lookup_probe(node, share, entries, needs_all=False)
    if others := [entry for entry in domain_entries(node, share) if (entry,) not in required]:
        target = _("A user list of SMB share {name}").format(name=share.name)
        yield replace(lookup_probe(node, share, others, needs_all=True), target=target, is_advisory=True)


def domain_entries(node: ShareNode, share: SmbShare) -> list[str]:
    entries = {entry for parameter in USER_LISTS for entry in parse_list(share.parameter_value(parameter))}
    return sorted(entry for entry in entries if needs_domain_lookup(node, entry))


def lookup_probe(node: ShareNode, share: SmbShare, entries: Sequence[str], *, needs_all: bool) -> Probe:
    separator = node.global_parameters.get("winbind separator", "\\")
    advice = _(
        "Search the domain for the name. Write a user as {example} and a group as @{example}. "
        "winbind can take 5 minutes to notice a new account."
    )
    return Probe(
        "smb_names.exist_on_member",
        _("SMB share {name}").format(name=share.name),
        {"entries": list(entries), "separator": separator, "needs_all": needs_all},
        level=ProbeLevel.ACCESS,
        site=ProbeSite.NODE,
        node=node.name,
        interval=_INTERVAL,
        explained_by=(PROBLEM_KEY_PREFIX, f"share/nodes/{node.name}/winbind", *node_causes(node.name)),
        advice=advice.format(example=f"{node.global_parameters.get('workgroup', 'WORKGROUP')}{separator}NAME"),
    )
