"""Read the machine and the survivors. Nothing is changed. Call it in a worker thread."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import partial
from ipaddress import ip_address

from nasclustergui.cluster.administrators.read import read_key_admission
from nasclustergui.cluster.power.ups.read_new_nodes import read_ups_extension
from nasclustergui.cluster.rebuild.base_system import uses_node_names
from nasclustergui.cluster.rebuild.consul_login import read_consul_login_steps
from nasclustergui.cluster.rebuild.model import (
    UNFINISHED_FILE,
    NodeBaseFacts,
    RebuildFacts,
    RebuildRequest,
    incomplete_subsystems,
)
from nasclustergui.cluster.setup.checks.read import survey_machine
from nasclustergui.cluster.setup.checks.system import check_clock
from nasclustergui.cluster.setup.description import ClusterDescription, MachineDescription
from nasclustergui.cluster.setup.read import read_system_facts
from nasclustergui.cluster.setup.steps.names import is_named
from nasclustergui.cluster.setup.steps.time_sync import TIMESYNCD, read_time_servers_command
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput, NasError, NodeError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.firewall.facts import read_source_addresses, read_workstation_addresses
from nasclustergui.machines.joining.read import resolve_names
from nasclustergui.machines.packages import read_packages
from nasclustergui.registry import configured_subsystems
from nasclustergui.remote.node import run_checked
from nasclustergui.session.session import Session
from nasclustergui.subsystem.rebuild import NodeIdentity, RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystems.consul.subsystem import CONSUL


def describe_node(session: Session, name: str) -> ClusterDescription:
    """Describe one node for the setup's login and checks."""
    return ClusterDescription(session.profile.name, (MachineDescription(name, session.nodes[name].host),))


def read_rebuild_facts(session: Session, request: RebuildRequest, job: Job) -> RebuildFacts:
    job.report_progress(_("Inspecting the machines…"))
    name = request.machine
    nodes = _read_nodes(session, request, job)
    target = _read_target(session, request, nodes, job)
    machine = nodes.pop(name)
    _require_suitable_machine(session, target, machine)
    parts = tuple(_read_parts(session, target, job))
    if session.has_subsystem(CONSUL) and CONSUL.id not in incomplete_subsystems(parts):
        parts += (read_consul_login_steps(session, target, job),)
    session.invalidate_cache()  # Otherwise the managers remember that a service is missing while the plan installs it.
    packages = (TIMESYNCD, *(package for part in parts for package in part.packages))
    return RebuildFacts(
        profile=session.read_stored_profile(),
        target=target,
        host=session.nodes[name].host,
        machine=machine,
        survivors=nodes,
        packages=read_packages(session.nodes[name], packages, job),
        parts=parts,
        workstation_addresses=read_workstation_addresses(session.nodes[name], job),
        ups=read_ups_extension(session, [name], job, former=target.former),
        administrator_keys=read_key_admission(session, [name], job),
    )


def _read_nodes(session: Session, request: RebuildRequest, job: Job) -> dict[str, NodeBaseFacts]:
    """Read the machine, and the other nodes that can be logged in to."""
    nodes = {}
    tasks = {name: partial(read_node_base, session, name) for name in session.nodes}
    for name, result in gather_outcomes(tasks, job).items():
        if not isinstance(result, NasError):
            nodes[name] = result
        elif name == request.machine or not isinstance(result, NodeError):
            raise result
    if request.former != request.machine and request.former in nodes:
        hint = _("Switch it off if it is to be replaced. If it was reinstalled, rebuild it instead.")
        raise InvalidInput(_("{node} still responds.").format(node=request.former), hint=hint)
    if len(nodes) < 2:
        hint = _("Start the other nodes. If all of them have lost their systems, restore the cluster from its backup.")
        raise InvalidInput(_("No other node responds, so there is nothing to restore from."), hint=hint)
    return nodes


def read_node_base(session: Session, name: str, job: Job) -> NodeBaseFacts:
    node = session.nodes[name]
    return NodeBaseFacts(
        survey=survey_machine(describe_node(session, name), node, job),
        system=read_system_facts(node, job),
        time_servers=tuple(node.run(read_time_servers_command(), job).stdout.split()),
    )


def _read_target(
    session: Session, request: RebuildRequest, nodes: Mapping[str, NodeBaseFacts], job: Job
) -> RebuildTarget:
    former_host = session.nodes.route(request.former).target.host
    witness = next(name for name in nodes if name != request.machine)
    resolved = resolve_names(session.nodes[witness], [*session.nodes, former_host], job)
    own_addresses = read_source_addresses({name: session.nodes[name] for name in nodes}, job)

    def known_addresses(host: str) -> list[str]:
        addresses = (host,) if is_ip_address(host) else resolved.get(host, ())
        return [address for address in addresses if not ip_address(address).is_loopback]

    def identify(name: str) -> NodeIdentity:
        own = (nodes[name].survey.address, *own_addresses.get(name, ()))
        preferred = [address for address in known_addresses(name) if address in own]
        return NodeIdentity(name, tuple(dict.fromkeys((*preferred, *own))))

    machine = former = identify(request.machine)
    if (expected := known_addresses(machine.name)) and machine.address not in expected:
        text = _("The other nodes know {node} as {address}, but the machine does not have that address.")
        hint = _("Give it that address, or replace the node by a machine with another name.")
        raise InvalidInput(text.format(node=machine.name, address=expected[0]), hint=hint)
    if request.former != request.machine:
        addresses = (*known_addresses(request.former), *known_addresses(former_host))
        if not addresses:
            text = _("The address of {node} is missing.").format(node=request.former)
            raise InvalidInput(text, hint=_("Enter its IP address in the profile."))
        former = NodeIdentity(request.former, tuple(dict.fromkeys(addresses)))
    target = RebuildTarget(
        former,
        machine,
        survivors=tuple(identify(name) for name in nodes if name != machine.name),
        unreachable=tuple(name for name in session.nodes if name not in nodes and name != former.name),
        blank_disks=request.blank_disks,
        is_resumed=_is_resumed(session, request, job),
    )
    addresses = tuple(dict.fromkeys((target.new_host(former.address), *machine.addresses)))
    hostname = _read_final_hostname(session, machine.name, nodes, job)
    return replace(target, machine=replace(machine, addresses=addresses, hostname=hostname))


def _read_final_hostname(session: Session, name: str, nodes: Mapping[str, NodeBaseFacts], job: Job) -> str:
    """Return the host name that the machine has after the plan's base steps."""
    survivors = {other: facts for other, facts in nodes.items() if other != name}
    if uses_node_names(survivors) and not is_named(name, nodes[name].system):
        return name
    return run_checked(session.nodes[name], Command(("uname", "-n"), read_only=True), job).stdout.strip()


def _is_resumed(session: Session, request: RebuildRequest, job: Job) -> bool:
    former = session.nodes[request.machine].run(Command(("cat", UNFINISHED_FILE), read_only=True), job).stdout.strip()
    if former != request.former and session.profile.node(former):
        text = _("{node} has begun to take the place of {former}.").format(node=request.machine, former=former)
        raise InvalidInput(text, hint=_("Finish that first."))
    return bool(former)


def _require_suitable_machine(session: Session, target: RebuildTarget, machine: NodeBaseFacts) -> None:
    name = target.machine.name
    for other in (target.former, *target.survivors):
        if other.name != name and other.address in target.machine.addresses:
            raise InvalidInput(_("That is the address of {node}.").format(node=other.name), field="host")
    require_correct_clock(session, name, machine)


def require_correct_clock(session: Session, name: str, machine: NodeBaseFacts) -> None:
    for result in check_clock(describe_node(session, name), machine.survey, ()):
        if result.severity is Severity.CRITICAL:
            raise InvalidInput(f"{name}: {result.text}.", hint=result.remedy)


def _read_parts(session: Session, target: RebuildTarget, job: Job) -> Iterator[RebuildSteps]:
    for subsystem in configured_subsystems(session.profile):
        if subsystem.has_rebuild_steps:
            job.report_progress(_("Reading {service}…").format(service=subsystem.name))
            part = subsystem.read_rebuild_steps(session, target, job)
            unused_disks = tuple(disk for disk in target.blank_disks if disk not in part.used_disks)
            member_ids = {**target.member_ids, subsystem.id: part.member_id}
            target = replace(target, blank_disks=unused_disks, member_ids=member_ids)
            yield part
        elif subsystem.has_state:
            title = _("{service} cannot be restored automatically.").format(service=subsystem.name)
            yield RebuildSteps(
                left_out=(rebuild_obstacle(subsystem.id, title, _("If the node ran it, set it up again.")),)
            )
