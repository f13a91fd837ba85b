"""Turn the results of discovery into proposed additions to the profile."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace

from nasclustergui.cluster.discovery.crawl import DiscoveredMachine, unused_node_name
from nasclustergui.cluster.discovery.names import preferred_node_name
from nasclustergui.core.errors import HostKeyUnknown
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.machines.daemons.catalog import ClusterService
from nasclustergui.machines.daemons.coverage import DaemonInventory
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.discovery import discovery_modules, known_services
from nasclustergui.session.gaps import unsupported_services


@dataclass(frozen=True)
class DiscoveryResult:
    """The result of discovery.

    Attributes:
        machines: Every machine that was visited or tried, under its name in `profile`.
        profile: The profile extended with everything that was found.
        additions: One line for each addition.
        notes: What the user still needs to do or know.
        service_notes: The notes that are not about a machine which could not be scanned.
        subsystems_with_notes: The IDs of the subsystems that have a note on their settings.
    """

    machines: tuple[DiscoveredMachine, ...]
    profile: Profile
    additions: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()
    service_notes: tuple[str, ...] = ()
    subsystems_with_notes: tuple[str, ...] = ()

    def services(self) -> list[tuple[ClusterService, list[str]]]:
        """Return the running services, each with its nodes."""
        pairs = (
            (service, [machine.node.name for machine in self.machines if machine.daemon_scan.daemons_of(service.id)])
            for service in known_services()
        )
        return [(service, nodes) for service, nodes in pairs if nodes]


def build_discovery_result(profile: Profile, machines: Sequence[DiscoveredMachine]) -> DiscoveryResult:
    """Extend the profile with what runs on the machines. Never removes anything. No I/O."""
    named = _assign_names(_with_confirmed_members(_without_duplicates(machines)))
    new = [
        machine
        for machine in named
        if machine.source_candidate is not None
        and (machine.error is None or machine.source_candidate.is_current_member)
    ]
    extended = replace(profile, nodes=(*profile.nodes, *(machine.node for machine in new)))
    additions = []
    if new:
        additions.append(_("Nodes: {nodes}").format(nodes=", ".join(_node_label(machine.node) for machine in new)))
    notes: list[str] = []
    subsystems_with_notes = []
    scans = {machine.node.name: machine.daemon_scan for machine in named if machine.error is None}
    for subsystem, module in discovery_modules():
        if hasattr(module, "extend_profile"):
            detections = {
                candidate.node.name: candidate.detections[subsystem.id]
                for candidate in named
                if subsystem.id in candidate.detections
            }
            extension = module.extend_profile(DaemonInventory(extended, scans), detections)
            extended = extension.profile
            additions += extension.additions
            notes += extension.notes
            if extension.notes:
                subsystems_with_notes.append(subsystem.id)
    if unsupported := [gap.service.name for gap in unsupported_services(DaemonInventory(extended, scans))]:
        note = _("The application cannot check {services}. The overall status reports this until you dismiss it.")
        notes.append(note.format(services=summarize_names(unsupported, 10)))
    machine_notes = [note for machine in named for note in _machine_notes(machine)]
    detection_errors = [text for machine in named for text in _detection_notes(machine)]
    return DiscoveryResult(
        machines=tuple(named),
        profile=extended,
        additions=tuple(additions),
        notes=(*machine_notes, *notes),
        service_notes=(*detection_errors, *notes),
        subsystems_with_notes=tuple(subsystems_with_notes),
    )


def unknown_host_keys(machines: Iterable[DiscoveredMachine]) -> list[tuple[NodeProfile, HostKeyUnknown]]:
    """Return the machines whose host key must be verified first, one per key."""
    errors = ((machine.node, machine.error) for machine in machines)
    return list({error.host: (node, error) for node, error in errors if isinstance(error, HostKeyUnknown)}.values())


def accept_host_key(profile: Profile, node: NodeProfile, error: HostKeyUnknown) -> None:
    """Store a host key that the user has verified. The machine does not have to be in the profile."""
    nodes = SshNodes(replace(profile, nodes=(replace(node, name=error.node),)))
    try:
        nodes.store_host_key(error)
    finally:
        nodes.close()


def _without_duplicates(machines: Sequence[DiscoveredMachine]) -> list[DiscoveredMachine]:
    """Drop failed attempts at a second address of a visited machine, such as one on a storage network."""
    visited = {host for machine in machines if machine.error is None for host in machine.names_and_addresses}
    return [
        candidate
        for candidate in machines
        if candidate.error is None
        or candidate.source_candidate is None
        or visited.isdisjoint(candidate.names_and_addresses)
    ]


def _with_confirmed_members(machines: Sequence[DiscoveredMachine]) -> list[DiscoveredMachine]:
    """Count a machine that was first found in a file as a member if a running service lists it too."""
    entries = (entry for machine in machines for entry in machine.neighbours if entry.is_current_member)
    member_hosts = {host for entry in entries for host in entry.hosts}
    return [
        replace(machine, source_candidate=replace(machine.source_candidate, is_current_member=True))
        if machine.source_candidate is not None and not member_hosts.isdisjoint(machine.source_candidate.hosts)
        else machine
        for machine in machines
    ]


def _assign_names(machines: Sequence[DiscoveredMachine]) -> list[DiscoveredMachine]:
    """Name the new machines after their host names and sort them by name."""
    named = [machine for machine in machines if machine.source_candidate is None]
    discovered = (machine for machine in machines if machine.source_candidate is not None)
    proposals = ((preferred_node_name(machine, machines), machine) for machine in discovered)
    for preferred_name, machine in sorted(proposals, key=lambda proposal: proposal[0]):
        name = unused_node_name(preferred_name, (candidate.node.name for candidate in named))
        named.append(replace(machine, node=replace(machine.node, name=name)))
    return named


def _machine_notes(machine: DiscoveredMachine) -> list[str]:
    if machine.error is None or machine.source_candidate is None:
        return _detection_notes(machine)
    note = _("{service} lists {node}, which could not be scanned: {error}")
    if not machine.source_candidate.is_current_member:
        note = _("{service} lists {node}, which could not be scanned and was left out: {error}")
    error = str(machine.error).removeprefix(f"{machine.name_in_error}: ")
    return [note.format(service=machine.source_candidate.found_by_service, node=_node_label(machine.node), error=error)]


def _detection_notes(machine: DiscoveredMachine) -> list[str]:
    notes = [f"{machine.node.name}: {text}" for text in machine.detection_errors.values()]
    if machine.primary_address:
        note = _(
            "{host} is an additional address of {node}. If it is a floating address, it leads to another node after a "
            "failover. Use {address} for this node instead."
        )
        notes.append(note.format(host=machine.node.host, node=machine.node.name, address=machine.primary_address))
    return notes


def _node_label(node: NodeProfile) -> str:
    return node.name if node.name == node.host else f"{node.name} ({node.host})"
