"""Survey the machines and the network between them. Runs in a worker thread and changes nothing."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from functools import partial
from ipaddress import ip_address

from nasclustergui.cluster.setup.checks.model import (
    DEFAULT_BRICK_PORTS,
    CheckReport,
    ClusterOwner,
    InterfaceAddress,
    MachineSurvey,
    NetworkPathStatus,
    OsdUnit,
)
from nasclustergui.cluster.setup.checks.network import ports_to_probe, virtual_ip_of
from nasclustergui.cluster.setup.checks.ownership import OWNER_FILE, is_member
from nasclustergui.cluster.setup.checks.report import build_report
from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.cluster.setup.model import COMPLETED_FILE
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandTimeout, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.firewall.facts import read_firewall
from nasclustergui.machines.joining.read import measure_clock, probe_ports, read_join_facts, resolve_names
from nasclustergui.machines.scripts import parse_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.subsystems.gluster.peers.commands import node_config_command, parse_node_config

_SSH_CONNECTION = Command(("printenv", "SSH_CONNECTION"), needs_root=False, read_only=True)  # sudo would hide it
_HEADER_BYTES = {4: 28, 6: 48}  # IP and UDP, by IP version


def check_machines(
    description: ClusterDescription,
    nodes: SshNodes,
    job: Job,
    login_errors: Mapping[str, NasError],
    profile_nodes: Collection[str] = (),
) -> CheckReport:
    """Check all machines in parallel. One that cannot be read gets a finding that blocks the setup.

    `profile_nodes` are the nodes of the cluster's stored profile, which count as members if the setup created it.
    """
    job.report_progress(_("Inspecting the machines…"))
    names = [machine.name for machine in description.machines if machine.name not in login_errors]
    surveys = gather_outcomes({name: partial(survey_machine, description, nodes[name]) for name in names}, job)
    machines = [survey for survey in surveys.values() if isinstance(survey, MachineSurvey)]
    members = {machine.name for machine in machines if is_member(description.name, machine, machines)}
    if members:
        members |= {machine.name for machine in machines if machine.owner is None and machine.name in profile_nodes}
    machines = [replace(machine, is_member=machine.name in members) for machine in machines]
    job.report_progress(_("Testing the network between the machines…"))
    tasks = {
        machine.name: partial(_test_network, description, nodes[machine.name], machine, machines)
        for machine in machines
    }
    return build_report(description, {**login_errors, **surveys, **gather_outcomes(tasks, job)})


def survey_machine(description: ClusterDescription, node: Node, job: Job) -> MachineSurvey:
    preludes = (resource_text("failover", "node_facts.sh"), resource_text("setup", "owner.sh"))
    script = resource_text("setup", "survey.sh").with_prelude(*preludes)
    command = shell(script, OWNER_FILE, COMPLETED_FILE).as_side_effect_free()
    survey = parse_machine_survey(node.name, node.run(command, job))
    storage = survey.address_in(description.storage.network) if description.storage.network else None
    address = description.machine(node.name).address
    return replace(
        survey,
        address=str(ip_address(address)) if address else _default_address(survey, node.run(_SSH_CONNECTION, job)),
        storage_address=storage.ip if storage else "",
        inspection=read_join_facts(node, (), job),
        clock_offset=measure_clock(node, job),
        glusterd=parse_node_config(node.name, node.run(node_config_command(), job)),
        firewall=read_firewall(node, job),
    )


def _default_address(survey: MachineSurvey, ssh_connection: Result) -> str:
    """Return the address that SSH arrived at, or else the first one. IPv4 is preferred, as glusterd's default."""
    server_address = ssh_connection.stdout.split()[2:3]
    arrival = next((address.interface for address in survey.interfaces if address.ip in server_address), "")
    ranked = sorted(
        survey.interfaces, key=lambda item: (item.interface != arrival, ":" in item.ip, item.ip not in server_address)
    )
    return ranked[0].ip if ranked else ""


def parse_machine_survey(node: str, result: Result) -> MachineSurvey:
    """Parse the output of survey.sh. Raises UnexpectedOutput."""
    tags = parse_tagged_lines(result)
    try:
        free_space = (line.partition(" ") for line in tags["free-kib"])
        listeners = (line.partition(" ") for line in tags.get("listener", ()))
        osds = (line.split() for line in tags.get("osd", ()))
        base_port, max_port = DEFAULT_BRICK_PORTS
        return MachineSurvey(
            node,
            distribution=tags["distribution"][0],
            tools=frozenset(tags.get("tool", ())),
            cores=int(tags["cores"][0]),
            memory_bytes=int(tags["memory-kib"][0]) * 1024,
            free_bytes_by_mount={path: int(kib) * 1024 for kib, _space, path in free_space},
            interfaces=tuple(_parse_address(line) for line in tags.get("address", ())),
            programs_by_port={int(port): program for port, _space, program in listeners},
            owner=_parse_owner(tags["owner"], node) if "owner" in tags else None,
            is_set_up="set-up" in tags,
            has_failover_volume="failover-volume" in tags,
            missing_drivers=tuple(tags.get("missing-driver", ())),
            has_ceph_configuration="ceph-configuration" in tags,
            has_ceph_filter="ceph-filter" in tags,
            osds_by_disk={disk: OsdUnit(unit, is_active=state == "active") for unit, state, disk in osds},
            cloud_init_manages_hosts="generated-hosts" in tags,
            masked_units=frozenset(unit.removesuffix(".service") for unit in tags.get("masked", ())),
            brick_port_range=(int(tags.get("base-port", [base_port])[-1]), int(tags.get("max-port", [max_port])[-1])),
        )
    except (KeyError, ValueError) as error:
        raise unexpected_output_error(node, result) from error


def _parse_address(line: str) -> InterfaceAddress:
    cidr, interface, mtu, kind = line.split()
    return InterfaceAddress(cidr, interface, mtu=int(mtu), is_dynamic=kind == "dynamic")


def _test_network(
    description: ClusterDescription, node: Node, machine: MachineSurvey, machines: Sequence[MachineSurvey], job: Job
) -> MachineSurvey:
    """Test the paths and ports. The SSH port is left out, since OpenSSH penalises connections without a login."""
    payload_sizes = {}
    ports: list[tuple[str, int]] = []
    for other in machines:
        for source, target in machine.address_pairs_with(other):
            payload_sizes[target.ip] = source.mtu - _HEADER_BYTES[ip_address(target.ip).version]
            ports += [
                (target.ip, port)
                for port, program in ports_to_probe(description, other).items()
                if target.ip == (other.address if program == "etcd" else other.storage_address or other.address)
            ]
    virtual_ip = virtual_ip_of(description)
    all_were_read = len(machines) == len(description.machines)  # Otherwise the missing one may hold the address.
    if virtual_ip and all_were_read and machine.address_in(description.services.virtual_ip):
        payload_sizes.setdefault(virtual_ip, 1)  # One byte is enough to find out whether the address is in use.
    return replace(
        machine,
        resolved_names=_resolve_names(node, [other.name for other in machines], job),
        network_paths=_probe_paths(node, payload_sizes, job),
        outbound_ports=probe_ports(node, ports, job),
    )


def _resolve_names(node: Node, names: Sequence[str], job: Job) -> dict[str, tuple[str, ...]]:
    try:
        return resolve_names(node, names, job)
    except CommandTimeout:  # DNS does not answer, so it gives no wrong addresses either.
        return {}


def _probe_paths(node: Node, payload_sizes: Mapping[str, int], job: Job) -> dict[str, NetworkPathStatus]:
    arguments = (str(word) for pair in payload_sizes.items() for word in pair)
    result = node.run(shell(resource_text("setup", "paths.sh"), *arguments, timeout=60.0), job)
    try:
        return {
            ip: NetworkPathStatus(status) for ip, status in map(str.split, parse_tagged_lines(result).get("path", ()))
        }
    except ValueError as error:
        raise unexpected_output_error(node.name, result) from error


def _parse_owner(lines: Sequence[str], described_name: str) -> ClusterOwner:
    return ClusterOwner(cluster=lines[0], node=described_name if described_name in lines[1:] else lines[-1])
