"""Who may reach GlusterFS: the sources for the firewalls, and auth.allow for the volumes."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from nasclustergui.cluster.setup.model import SetupFacts, SetupMachineFacts, SetupPart
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.ports import PortRule
from nasclustergui.machines.firewall.membership import common_sources
from nasclustergui.machines.firewall.steps import has_rule
from nasclustergui.machines.service_catalog import GLUSTERFS
from nasclustergui.subsystems.gluster.client_access import address_patterns, allow_steps
from nasclustergui.subsystems.gluster.tls.model import LOOPBACK


def is_restricted(facts: SetupFacts) -> bool:
    """Return whether the description or an earlier run restricts access. Leaving out the key opens nothing."""
    has_key = facts.description.storage.client_networks is not None
    return has_key or bool(facts.pool_member.allow_lists or _admitted_sources(facts))


def gluster_port_rules(facts: SetupFacts, machine: SetupMachineFacts) -> tuple[PortRule, ...]:
    if not (machine.is_storage and facts.description.uses_gluster):
        return ()
    is_new = SetupPart.BASE in machine.pending_parts
    if not is_restricted(facts):
        return GLUSTERFS.client_ports if is_new else ()
    nodes = facts.machines if is_new else facts.machines_needing(SetupPart.BASE)
    inherited = _admitted_sources(facts) if is_new else ()
    sources = tuple(dict.fromkeys((*_addresses(nodes), *_networks(facts), *inherited)))
    return tuple(replace(rule, sources=sources) for rule in GLUSTERFS.client_ports) if sources else ()


def restrict_first_volume_steps(facts: SetupFacts) -> Iterator[Step]:
    volume = facts.description.services.volume
    if is_restricted(facts) and volume not in facts.pool_member.allow_lists:
        loopback = [LOOPBACK] if facts.uses_gluster_tls else []
        entries = (*_addresses(facts.machines), *loopback, *address_patterns(_networks(facts)))
        yield from allow_steps(volume, facts.pool_member.name, entries)


def admit_steps(facts: SetupFacts) -> Iterator[Step]:
    """Yield the steps that add new machines and networks to the volumes that are already restricted."""
    entries = (*_addresses(facts.machines_needing(SetupPart.BASE)), *address_patterns(_networks(facts)))
    for volume, current in facts.pool_member.allow_lists.items():
        yield from allow_steps(volume, facts.pool_member.name, entries, current)


def reject_late_restriction(facts: SetupFacts) -> None:
    """Refuse client networks for a cluster whose volumes are open, since that would lock out working clients."""
    member = facts.pool_member
    started_volumes = member.system.volumes - member.system.never_started_volumes
    is_in_use = SetupPart.BASE not in member.pending_parts and bool(started_volumes)
    has_key = facts.description.storage.client_networks is not None
    if has_key and is_in_use and not (member.allow_lists or _admitted_sources(facts)):
        text = _("The setup does not restrict volumes that are already in use.")
        hint = _("Leave out the restriction, and set the volumes' auth.allow option instead.")
        raise InvalidInput(text, field="storage.client_networks", hint=hint)


def access_consequences(facts: SetupFacts) -> Iterator[Consequence]:
    new_machines = [machine for machine in facts.machines_needing(SetupPart.BASE) if machine.is_storage]
    if not (new_machines and facts.description.uses_gluster):
        return
    open_text = _("Anyone who can reach these ports can mount a volume, unless its auth.allow option restricts access.")
    if not is_restricted(facts) and facts.uses_gluster_tls:
        return
    if not is_restricted(facts):
        yield Consequence(Severity.WARN, _("The ports of GlusterFS are opened to all addresses"), open_text)
        return
    has_allow_list = facts.needs_first_volume or bool(facts.pool_member.allow_lists)
    unfiltered = [machine.name for machine in new_machines if _may_be_open(machine)]
    if unfiltered and not facts.uses_gluster_tls:
        title = _("The setup cannot close the ports of GlusterFS on {nodes}").format(nodes=summarize_names(unfiltered))
        text = _("auth.allow refuses mounts from other addresses. Only a firewall also keeps them away from glusterd.")
        if has_allow_list:
            yield Consequence(Severity.INFO, title, text)
        else:
            yield Consequence(Severity.WARN, title, open_text)
    if facts.needs_first_volume and not facts.pool_member.allow_lists:
        title = _("Only the nodes can mount {volume}")
        if _networks(facts):
            title = _("Only the nodes and {networks} can mount {volume}")
        title = title.format(volume=facts.description.services.volume, networks=", ".join(_networks(facts)))
        yield Consequence(Severity.OK, title, _("This does not affect SMB and NFS clients."))
    elif not _networks(facts) and not _admitted_sources(facts) and len(unfiltered) < len(new_machines):
        yield Consequence(Severity.WARN, _("The new firewall rules for GlusterFS admit only the nodes"))


def _may_be_open(machine: SetupMachineFacts) -> bool:
    firewall = machine.firewall
    return bool(firewall.unsupported_reason) or any(has_rule(firewall, rule) for rule in GLUSTERFS.client_ports)


def _admitted_sources(facts: SetupFacts) -> tuple[str, ...]:
    """Return the sources to which the completed machines' firewalls restrict GlusterFS."""
    completed = [machine for machine in facts.storage_machines if SetupPart.BASE not in machine.pending_parts]
    return common_sources([machine.firewall for machine in completed], GLUSTERFS.client_ports)


def _addresses(machines: Iterable[SetupMachineFacts]) -> list[str]:
    return [address for machine in machines for address in (machine.storage_address, machine.address)]


def _networks(facts: SetupFacts) -> tuple[str, ...]:
    return facts.description.storage.client_networks or ()
