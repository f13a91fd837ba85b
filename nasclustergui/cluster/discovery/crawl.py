"""Discover a cluster's machines by starting from the known ones and asking their services for other members."""

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from types import ModuleType

from nasclustergui.cluster.discovery.floating_address import find_primary_address
from nasclustergui.core.errors import Cancelled, HostKeyUnknown, NasError, NodeError, Unreachable
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.profile import NodeProfile, Profile
from nasclustergui.core.profile_validation import is_host
from nasclustergui.core.resources import load_script
from nasclustergui.local.credentials import Credentials
from nasclustergui.machines.daemons.detection import DetectedPeer, ServiceDetection, is_loopback_or_wildcard
from nasclustergui.machines.daemons.model import NodeDaemons
from nasclustergui.machines.daemons.read import read_daemons
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node
from nasclustergui.remote.ssh.host_keys import SSH_PORT
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.remote.ssh.route import SshConfig
from nasclustergui.session.discovery import discovery_modules, known_services

MAX_MACHINES = 250

_IDENTIFY_SCRIPT = load_script("machine", "identify.sh")


@dataclass(frozen=True)
class NodeCandidate:
    """A machine that a service lists as a member.

    Attributes:
        hosts: Its names and addresses.
        found_by_service: The name of the service.
        is_current_member: Whether it is a current member. False if it only appears in a configuration file.
        aliases: Its member name and further names of its addresses. They are never connected to.
    """

    hosts: tuple[str, ...]
    found_by_service: str
    is_current_member: bool = True
    aliases: tuple[str, ...] = ()


@dataclass(frozen=True)
class DiscoveredMachine:
    """The result of visiting one machine.

    Attributes:
        node: The login settings that were used.
        error: Why the visit failed. If set, only `node` and `source_candidate` are known.
        source_candidate: How it was found, or None for a node that was given.
        daemon_scan: Its running cluster daemons, listening ports and addresses.
        detections: What each service reported, by subsystem id.
        detection_errors: Why a service could not be queried, by subsystem id. The texts leave out the
            node's name, which is provisional during the visit.
        neighbours: The machines that its services list.
        primary_address: The address to use instead, if the login went through what may be a floating address.
    """

    node: NodeProfile
    error: NasError | None = None
    source_candidate: NodeCandidate | None = None
    hostname: str = ""
    boot_id: str = ""
    daemon_scan: NodeDaemons = field(default_factory=NodeDaemons)
    detections: Mapping[str, ServiceDetection] = field(default_factory=dict)
    detection_errors: Mapping[str, str] = field(default_factory=dict)
    neighbours: tuple[NodeCandidate, ...] = ()
    primary_address: str = ""

    @property
    def name_in_error(self) -> str:
        """Return the name with which the error's message starts. It is provisional for a machine that was found."""
        return self.error.node if isinstance(self.error, NodeError) else self.node.name

    @property
    def has_borrowed_hostname(self) -> bool:
        """Return whether its services list another machine under its host name, as on a clone that was not renamed."""
        own = {self.node.host, *self.daemon_scan.addresses}
        namesakes = (entry.hosts for entry in self.neighbours if self.hostname.lower() in map(str.lower, entry.hosts))
        return any(own.isdisjoint(hosts) and any(map(is_ip_address, hosts)) for hosts in namesakes)

    @property
    def names_and_addresses(self) -> set[str]:
        """Return every name and address by which a service may refer to this machine."""
        hosts = {self.node.host, self.node.name, *self.daemon_scan.addresses}
        if not self.has_borrowed_hostname:
            hosts.add(self.hostname)
        hosts.update(self.source_candidate.hosts if self.source_candidate else ())
        return {host.lower() for host in hosts if host}


def discover_machines(
    profile: Profile, nodes: SshNodes, credentials: Credentials | None, job: Job
) -> tuple[DiscoveredMachine, ...]:
    """Visit the profile's nodes through `nodes`, then every machine they refer to. Read-only.

    Raises:
        NasError: The cluster is too large.
        Cancelled: The job was cancelled.
    """
    machines = _visit_all(nodes, profile.nodes, job)
    visited = [machine for machine in machines if machine.error is None]
    if not visited:
        return tuple(machines)
    login = _LoginTemplate(visited[0].node, nodes, SshConfig(profile.ssh))
    while candidates := _new_candidates(machines):
        if len(machines) + len(candidates) > MAX_MACHINES:
            text = _("The services list more than {n} machines.").format(n=MAX_MACHINES)
            raise NasError(text, hint=_("Create the profile manually."))
        for machine in _visit_candidates(candidates, login, profile, credentials, job=job):
            _add_machine(machines, machine)
    return tuple(machines)


def visit(node: Node, job: Job) -> DiscoveredMachine:
    """Scan one machine and ask each of its services for its neighbours. Raises NasError if the scan fails."""
    scan = read_daemons(node, job, known_services())
    detections: dict[str, ServiceDetection] = {}
    failures: dict[str, str] = {}
    candidates: list[NodeCandidate] = []
    for subsystem, module in discovery_modules():
        if hasattr(module, "detect") and any(scan.daemons_of(service.id) for service in module.SERVICES):
            try:
                detections[subsystem.id] = module.detect(node, scan, job)
            except NasError as error:
                reason = error.message_with_hint.removeprefix(f"{node.name}: ")
                failures[subsystem.id] = f"{subsystem.name}: {reason}"
        if subsystem.id in detections:
            peers = detections[subsystem.id].peers
        elif peers := _stored_peers(module, node, scan, job):
            failures.setdefault(subsystem.id, _("{service} is set up, but not running.").format(service=subsystem.name))
        for peer in peers:
            hosts = tuple(host for host in peer.hosts if is_host(host) and not is_loopback_or_wildcard(host))
            labels = (peer.member_name,) if is_host(peer.member_name) else ()
            candidates.append(NodeCandidate(hosts, subsystem.name, peer.is_current_member, aliases=labels))
    names = sorted({host for candidate in candidates for host in candidate.hosts})
    result = node.run(replace(shell(_IDENTIFY_SCRIPT, *names), needs_root=False, include_in_recording=False), job)
    tags = parse_tagged_lines(result)
    if not tags.get("hostname") or not tags.get("boot"):
        raise unexpected_output_error(node.name, result)
    resolved = dict(line.partition(" ")[::2] for line in tags.get("resolved", ()))
    aliases = {words[0]: words[1:] for words in map(str.split, tags.get("aliases", ())) if words}
    return DiscoveredMachine(
        node=node.profile,
        hostname=tags["hostname"][0],
        boot_id=tags["boot"][0],
        daemon_scan=scan,
        detections=detections,
        detection_errors=failures,
        neighbours=tuple(_with_lookups(candidate, resolved, aliases) for candidate in candidates if candidate.hosts),
        primary_address=find_primary_address(tags.get("login", [""])[0], tags.get("interface", ())),
    )


def _stored_peers(module: ModuleType, node: Node, scan: NodeDaemons, job: Job) -> tuple[DetectedPeer, ...]:
    """Return the members in the files of a service that cannot be asked. Empty if those cannot be read either."""
    if scan.is_unconfigured or not hasattr(module, "read_stored_peers"):
        return ()
    try:
        return tuple(module.read_stored_peers(node, job))
    except NasError:
        return ()


def unused_node_name(host: str, used_names: Iterable[str]) -> str:
    """Return an unused node name for a host name or an address."""
    short = host if is_ip_address(host) else host.partition(".")[0]
    stem = re.sub(r"[^\w.-]+", "-", short).strip(".-")[:56] or "node"
    used = {name.casefold() for name in used_names}
    names = (stem if number == 1 else f"{stem}-{number}" for number in range(1, len(used) + 2))
    return next(name for name in names if name.casefold() not in used)


class _LoginTemplate:
    """Derives the login settings for neighbours from those of the first node."""

    def __init__(self, first: NodeProfile, nodes: SshNodes, config: SshConfig) -> None:
        self._config = config
        self._by_name = replace(first, rack="", role="")
        self._by_address = self._by_name
        self._prefers_addresses = is_ip_address(first.host)
        route = nodes.route(first.name)
        if route.target.host != first.host:  # an ssh_config alias, whose settings do not apply to other addresses
            target = route.target
            jumps = ",".join(f"{hop.user}@{_bracketed(hop.alias or hop.host)}:{hop.port}" for hop in route.hops[:-1])
            keys = tuple(map(str, target.identity_files)) if target.has_explicit_keys else ()
            port = 0 if target.port == 22 else target.port
            self._by_address = replace(self._by_name, user=target.user, port=port, jump=jumps, identity_files=keys)

    def attempts(self, candidate: NodeCandidate, name: str) -> list[NodeProfile]:
        """Return the login settings to try, starting with the address style of the first node."""
        hosts = sorted(candidate.hosts, key=lambda host: is_ip_address(host) != self._prefers_addresses)
        attempts = []
        for host in hosts:
            login = replace(self._by_address if is_ip_address(host) else self._by_name, name=name, host=host)
            attempts.append(login)
            if self._has_other_configured_port(login):
                attempts.append(replace(login, port=0))
        return attempts

    def _has_other_configured_port(self, login: NodeProfile) -> bool:
        """Return whether the SSH settings have a port for this host, which the first node's port overrides."""
        if not login.port:
            return False
        try:
            return self._config.route(replace(login, port=0)).target.port not in (login.port, SSH_PORT)
        except Unreachable:  # The attempt with the first node's port reports this.
            return False


def _visit_all(nodes: SshNodes, profiles: Sequence[NodeProfile], job: Job) -> list[DiscoveredMachine]:
    nodes.connect_all()
    visit_results = gather_outcomes({node.name: partial(visit, nodes[node.name]) for node in profiles}, job)
    if len(visit_results) < len(profiles):  # the user cancelled a password prompt
        raise Cancelled
    results = ((node, visit_results[node.name]) for node in profiles)
    return [
        DiscoveredMachine(node, error=answer) if isinstance(answer, NasError) else answer for node, answer in results
    ]


def _new_candidates(machines: Sequence[DiscoveredMachine]) -> list[NodeCandidate]:
    """Return the candidates that have not been tried, merging those that share a name or an address."""
    known = {host for machine in machines for host in machine.names_and_addresses}
    merged: list[NodeCandidate] = []
    for candidate in (candidate for machine in machines for candidate in machine.neighbours):
        if any(host.lower() in known for host in candidate.hosts):
            continue
        overlapping = [other for other in merged if not set(other.hosts).isdisjoint(candidate.hosts)]
        if not overlapping:
            merged.append(candidate)
            continue
        hosts = tuple(dict.fromkeys(host for other in (*overlapping, candidate) for host in other.hosts))
        confirmed = any(other.is_current_member for other in (*overlapping, candidate))
        aliases = tuple(dict.fromkeys(alias for other in (*overlapping, candidate) for alias in other.aliases))
        merged[merged.index(overlapping[0])] = NodeCandidate(hosts, overlapping[0].found_by_service, confirmed, aliases)
        merged = [other for other in merged if other not in overlapping[1:]]
    return merged


def _visit_candidates(
    candidates: Sequence[NodeCandidate],
    login: _LoginTemplate,
    profile: Profile,
    credentials: Credentials | None,
    job: Job,
) -> list[DiscoveredMachine]:
    """Visit the candidates in parallel. A machine that is unreachable under one name is tried under the next."""
    by_name: dict[str, NodeCandidate] = {}
    for candidate in candidates:
        by_name[unused_node_name(candidate.hosts[0], by_name)] = candidate
    attempts = {name: login.attempts(candidate, name) for name, candidate in by_name.items()}
    results: dict[str, list[DiscoveredMachine]] = {}
    while batch := tuple(remaining.pop(0) for remaining in attempts.values() if remaining):
        nodes = SshNodes(replace(profile, nodes=batch), credentials)
        try:
            machines = _visit_all(nodes, batch, job)
        finally:
            nodes.close()
        for machine in machines:
            name = machine.node.name
            results.setdefault(name, []).append(replace(machine, source_candidate=by_name[name]))
            if not isinstance(machine.error, Unreachable | HostKeyUnknown):
                attempts[name].clear()
    return _best_attempts(list(results.values()))


def _best_attempts(attempts_by_machine: Sequence[Sequence[DiscoveredMachine]]) -> list[DiscoveredMachine]:
    """Return the attempt at each machine that got furthest.

    A machine that is down keeps its name or its address, whichever has led to the others.
    """
    answered = (attempt for attempts in attempts_by_machine for attempt in attempts if _attempt_progress(attempt))
    working_styles = {is_ip_address(attempt.node.host) for attempt in answered}

    def rank(attempt: DiscoveredMachine) -> tuple[int, bool]:
        return _attempt_progress(attempt), is_ip_address(attempt.node.host) in working_styles

    return [max(attempts, key=rank) for attempts in attempts_by_machine]


def _attempt_progress(machine: DiscoveredMachine) -> int:
    """Rank a connection attempt by how far it got."""
    if isinstance(machine.error, HostKeyUnknown):
        return 1
    return 0 if isinstance(machine.error, Unreachable) else 2


def _add_machine(machines: list[DiscoveredMachine], new: DiscoveredMachine) -> None:
    """Add a machine. If it is already known under another address, only record the new address."""
    assert new.source_candidate is not None
    for index, known in enumerate(machines):
        same_identity = new.error is None and (new.hostname, new.boot_id) == (known.hostname, known.boot_id)
        if same_identity:
            addresses = (*known.daemon_scan.addresses, *new.source_candidate.hosts)
            machines[index] = replace(known, daemon_scan=replace(known.daemon_scan, addresses=addresses))
            return
    machines.append(new)


def _with_lookups(
    candidate: NodeCandidate, resolved: Mapping[str, str], aliases: Mapping[str, Sequence[str]]
) -> NodeCandidate:
    addresses = (resolved.get(host, "") for host in candidate.hosts)
    usable = (address for address in addresses if is_ip_address(address) and not is_loopback_or_wildcard(address))
    hosts = tuple(dict.fromkeys((*candidate.hosts, *usable)))
    names = (name for host in hosts for name in aliases.get(host, ()) if is_host(name))
    return replace(candidate, hosts=hosts, aliases=tuple(dict.fromkeys((*candidate.aliases, *names))))


def _bracketed(host: str) -> str:
    return f"[{host}]" if ":" in host else host
