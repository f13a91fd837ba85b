"""The steps that give the machine the names, firewall rules, packages and time service of the survivors. No I/O."""

from collections.abc import Iterator, Mapping

from nasclustergui.cluster.rebuild.model import NodeBaseFacts, RebuildFacts
from nasclustergui.cluster.setup.checks.ownership import OWNER_FILE, ownership_step
from nasclustergui.cluster.setup.model import SetupPart
from nasclustergui.cluster.setup.plans import completion_step
from nasclustergui.cluster.setup.steps.names import name_steps
from nasclustergui.cluster.setup.steps.time_sync import has_time_service, time_packages, time_steps, time_warnings
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.machines.firewall.addresses import revoke_sources_steps
from nasclustergui.machines.firewall.membership import FirewallChanges, find_firewall_changes
from nasclustergui.machines.firewall.model import FirewallKind
from nasclustergui.machines.packages import install_step


def require_no_other_owner(facts: RebuildFacts) -> None:
    """Raise InvalidInput if the setup has marked the machine as another node, or for another cluster."""
    owner = facts.machine.survey.owner
    if owner is not None and (owner.cluster, owner.node) != (
        _marked_cluster(facts) or facts.profile.name,
        facts.target.machine.name,
    ):
        text = _("The machine was set up as {node} of the cluster {cluster}")
        hint = _("Check the address and both names. If the machine has left that cluster, delete {file} on it.")
        raise InvalidInput(text.format(node=owner.node, cluster=owner.cluster) + ".", hint=hint.format(file=OWNER_FILE))


def uses_node_names(survivors: Mapping[str, NodeBaseFacts]) -> bool:
    """Return whether the nodes' host names are their names in the profile."""
    return all(name in survivor.system.hostnames for name, survivor in survivors.items())


def base_steps(facts: RebuildFacts) -> Iterator[Step]:
    node = facts.target.machine.name
    system = facts.machine.system
    if (cluster := _marked_cluster(facts)) and facts.machine.survey.owner is None:
        yield ownership_step(cluster, node)
    yield from _name_steps(facts)
    yield from _firewall_changes(facts).steps(blocked=())
    needs_time_service = any(has_time_service(survivor.system) for survivor in facts.survivors.values())
    packages = [package for part in facts.parts for package in part.packages]
    if needs_time_service:
        packages += time_packages(system)
    if missing := facts.packages.missing(packages):
        yield install_step(node, missing)
    if needs_time_service:
        yield from time_steps(node, system, _time_servers(facts))


def base_consequences(facts: RebuildFacts) -> Iterator[Consequence]:
    machine = facts.machine.survey
    others = [survivor.survey for survivor in facts.survivors.values()]
    yield from _firewall_changes(facts).consequences
    yield from time_warnings(machine.name, facts.machine.system, _time_servers(facts))
    others_have_firewall = any(other.firewall.kind is not FirewallKind.NONE for other in others)
    if machine.firewall.kind is FirewallKind.NONE and others_have_firewall:
        title = _("{node} has no firewall, unlike other nodes").format(node=machine.name)
        yield Consequence(Severity.WARN, title, _("If you enable one first, the plan opens the cluster's ports in it."))
    if all(other.inspection.os_version != machine.inspection.os_version for other in others):
        title = _("The machine runs {system}, unlike most others").format(system=machine.inspection.os_name)
        text = _("Install the same release everywhere, so that GlusterFS and etcd have the same version.")
        yield Consequence(Severity.WARN, title, text)


def setup_record_steps(facts: RebuildFacts) -> Iterator[Step]:
    """Record the parts that the setup has completed on the survivors, so that a later setup leaves them alone."""
    recorded = {entry for survivor in facts.survivors.values() for entry in survivor.system.completed_entries}
    missing = recorded - facts.machine.system.completed_entries
    if entries := [part.value for part in SetupPart if part in missing]:
        yield completion_step(facts.target.machine.name, entries)


def former_firewall_rule_steps(facts: RebuildFacts) -> Iterator[Step]:
    """Close the survivors' firewalls to the addresses of a replaced node, unless they are still in use."""
    target = facts.target
    unused = set(target.former.addresses).difference(facts.workstation_addresses, *target.addresses.values())
    for name, survivor in facts.survivors.items():
        yield from revoke_sources_steps(name, survivor.survey.firewall, unused)


def _marked_cluster(facts: RebuildFacts) -> str:
    """Return the cluster's name in the survivors' markers, or "" if the setup did not create it."""
    return next((node.survey.owner.cluster for node in facts.survivors.values() if node.survey.owner), "")


def _time_servers(facts: RebuildFacts) -> tuple[str, ...]:
    return max((survivor.time_servers for survivor in facts.survivors.values()), key=len)


def _name_steps(facts: RebuildFacts) -> Iterator[Step]:
    """Copy the survivors' entries for the nodes from /etc/hosts, and make a new machine's name known to them."""
    target = facts.target
    own_name = {target.machine.name.lower(): target.machine.address}
    addresses = {address for node in (target.former, target.machine, *target.survivors) for address in node.addresses}
    entries = {entry for survivor in facts.survivors.values() for entry in survivor.system.etc_hosts_entries}
    addresses |= {address for address, name in entries if name in target.unreachable}
    names = {name: address for address, name in sorted(entries) if address in addresses}
    set_hostname = uses_node_names(facts.survivors)
    yield from name_steps(target.machine.name, facts.machine.system, names | own_name, set_hostname=set_hostname)
    if target.is_replacement:
        for name, survivor in facts.survivors.items():
            yield from name_steps(name, survivor.system, own_name, set_hostname=False)


def _firewall_changes(facts: RebuildFacts) -> FirewallChanges:
    firewalls = {node.survey.name: node.survey.firewall for node in (facts.machine, *facts.survivors.values())}
    if all(firewall.kind is FirewallKind.NONE for firewall in firewalls.values()):
        return FirewallChanges()
    services = [service for part in facts.parts for service in part.services]
    target = facts.target
    return find_firewall_changes(
        target.machine.name,
        services,
        firewalls,
        target.addresses,
        target.former.addresses,
        workstation=facts.workstation_addresses,
    )
