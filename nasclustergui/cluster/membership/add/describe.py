"""Describe a running cluster as the setup needs it, from what its nodes have now. Runs in worker threads."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from functools import partial
from ipaddress import ip_address, ip_network

from nasclustergui.cluster.setup.checks.ownership import OWNER_FILE
from nasclustergui.cluster.setup.checks.read import survey_machine
from nasclustergui.cluster.setup.description import (
    ClusterDescription,
    FailoverVolumeDescription,
    MachineDescription,
    ServicesDescription,
    StorageDescription,
)
from nasclustergui.cluster.setup.model import COMPLETED_FILE, SetupPart, SystemFacts
from nasclustergui.cluster.setup.read import read_system_facts
from nasclustergui.cluster.setup.steps.balancer import VIRTUAL_IP_NAME
from nasclustergui.cluster.setup.steps.time_sync import read_time_servers_command
from nasclustergui.core.errors import NasError
from nasclustergui.core.ip_addresses import is_ip_address, is_loopback
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise, gather_outcomes
from nasclustergui.core.profile import NodeProfile, NodeRole
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.machines.block_devices.model import DeviceState
from nasclustergui.machines.heartbeat.files import SETTINGS_PATH
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.remote.node import Node
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.balancer.vrrp_plans import read_vip_spec
from nasclustergui.subsystems.docker.subsystem import DOCKER
from nasclustergui.subsystems.logs.collect.read import read_log_collection
from nasclustergui.subsystems.monitoring.alerts.delivery import find_alerting_nodes
from nasclustergui.subsystems.monitoring.scraping.smartd import runs_smartd
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.subsystem import SHARE

_PRINT_SETUP_TRACES = """[ ! -e "$1" ] || echo @marked
! grep -qsx base "$2" || echo @complete
[ ! -e "$3" ] || echo @heartbeat
echo @end"""


@dataclass(frozen=True)
class SetupHistory:
    """What the setup has left on the nodes that respond.

    Attributes:
        can_extend: Whether the setup created the cluster, and can give a machine its etcd login.
        unfinished_nodes: The nodes on which a setup has started but not finished, or that are only in the profile.
    """

    can_extend: bool = False
    unfinished_nodes: tuple[str, ...] = ()


@dataclass(frozen=True)
class PresentCluster:
    """The members as a description. With `joins_ceph`, it has failover volumes besides GlusterFS."""

    description: ClusterDescription
    joins_ceph: bool = False


def may_have_setup_history(session: Session) -> bool:
    """Return whether the profile fits a cluster that the setup can extend. Does no I/O."""
    profile = session.profile
    uses_certificates = bool(profile.etcd.cert) and not profile.etcd.user
    has_storage = profile.gluster or bool(profile.ceph.nodes and profile.share.nodes)
    return uses_certificates and has_storage and cluster_store_kind(profile) is StoreKind.ETCD


def read_setup_history(session: Session, job: Job) -> SetupHistory:
    if not may_have_setup_history(session):
        return SetupHistory()
    results = gather_outcomes({name: partial(_read_traces, session.nodes[name]) for name in session.nodes}, job)
    traces = {name: result for name, result in results.items() if not isinstance(result, NasError)}
    if not any("complete" in tags for tags in traces.values()):
        return SetupHistory()
    # A node that has joined without the setup has a heartbeat, but no mark.
    unfinished = (name for name, tags in traces.items() if "complete" not in tags and tags != {"heartbeat"})
    return SetupHistory(can_extend=True, unfinished_nodes=tuple(unfinished))


def _read_traces(node: Node, job: Job) -> set[str]:
    tags = run_tagged_script(node, job, _PRINT_SETUP_TRACES, OWNER_FILE, COMPLETED_FILE, SETTINGS_PATH)
    return {"marked", "complete", "heartbeat"}.intersection(tags)


def describe_machine(node: NodeProfile) -> MachineDescription:
    role = NodeRole(node.role or NodeRole.WORKER)
    return MachineDescription(
        node.name, node.host, role=role, rack=node.rack, user=node.user, port=node.port, jump=node.jump
    )


def describe_cluster(session: Session, new_node: str, job: Job) -> PresentCluster:
    """Describe the members, which are all nodes but the new one. Raises NasError if one cannot be read."""
    profile = session.profile
    members = [node for node in profile.nodes if node.name != new_node]
    systems = gather_or_raise(
        {node.name: partial(read_system_facts, session.nodes[node.name]) for node in members}, job
    )
    machines = tuple(replace(describe_machine(node), address=_known_address(node.name, systems)) for node in members)
    shares = session.require_manager(SHARE).read(job) if session.has_subsystem(SHARE) else ShareState()
    description = ClusterDescription(
        profile.name,
        machines,
        environment=profile.environment,
        location=profile.location,
        time_servers=tuple(session.nodes[members[0].name].run(read_time_servers_command(), job).stdout.split()),
        ssh=profile.ssh,
        services=_read_services(session, systems.values(), job),
    )
    if profile.gluster:
        volumes = {volume for system in systems.values() for volume in system.volumes}
        return PresentCluster(_with_gluster(description, session, shares, volumes, job), joins_ceph=shares.uses_ceph)
    volumes_by_name = sorted(shares.failover_volumes.items())
    first = next((FailoverVolumeDescription(name, volume.address) for name, volume in volumes_by_name), None)
    return PresentCluster(replace(description, failover_volume=first or FailoverVolumeDescription()))


def _known_address(node: str, systems: Mapping[str, SystemFacts]) -> str:
    """Return the address that all nodes have for the name in /etc/hosts, or ""."""
    entries = (entry for system in systems.values() for entry in system.etc_hosts_entries)
    addresses = {address for address, name in entries if name == node and not is_loopback(address)}
    return addresses.pop() if len(addresses) == 1 else ""


def _read_services(session: Session, systems: Iterable[SystemFacts], job: Job) -> ServicesDescription:
    """Services count whether the setup or a later plan has added them, and not once they are removed."""
    monitoring = session.require_manager(MONITORING).read(job)
    alerting_nodes = find_alerting_nodes(monitoring)
    systems = tuple(systems)
    runs_docker = any("docker" in system.active_units for system in systems)
    has_virtual_ip = any(SetupPart.VIRTUAL_IP in system.completed_entries for system in systems)
    return ServicesDescription(
        virtual_ip=_read_virtual_ip(session, job) if has_virtual_ip and session.has_subsystem(BALANCER) else "",
        swarm=runs_docker and bool(session.require_manager(DOCKER).read(job).swarm_id),
        prometheus=bool(alerting_nodes),
        notifications=len(alerting_nodes) > 1,
        disk_monitoring=bool(alerting_nodes) and any(map(runs_smartd, monitoring.nodes)),
        logs=read_log_collection(session.nodes, job).collector is not None,
    )


def _read_virtual_ip(session: Session, job: Job) -> str:
    state = session.require_manager(BALANCER).read(job)
    exists = any(virtual_ip.name == VIRTUAL_IP_NAME for virtual_ip in state.virtual_ips)
    return read_vip_spec(state, VIRTUAL_IP_NAME).address if exists else ""


def _with_gluster(
    description: ClusterDescription, session: Session, shares: ShareState, volumes: Iterable[str], job: Job
) -> ClusterDescription:
    """The members' prepared disks decide whether the new ones get thin LVM."""
    names = [machine.name for machine in description.storage_machines]
    surveys = gather_or_raise({name: partial(session.nodes_manager.survey_disks, name) for name in names}, job)
    prepared = {
        name: tuple(device.path for device in survey.devices if device.state is DeviceState.PREPARED)
        for name, survey in surveys.items()
    }
    addresses = tuple(entry.address for entry in shares.public_addresses)
    return replace(
        description,
        machines=tuple(replace(machine, disks=prepared.get(machine.name, ())) for machine in description.machines),
        storage=StorageDescription(network=_read_storage_network(description, session.nodes[names[0]], job)),
        services=replace(description.services, volume=min(volumes, default=""), smb_addresses=addresses),
    )


def _read_storage_network(description: ClusterDescription, member: Node, job: Job) -> str:
    """Return the network of the pool's peers, unless it is the one in which the nodes know each other's names."""
    survey = survey_machine(description, member, job)
    own = survey.find_interface_address(survey.address)
    peers = [ip_address(peer) for peer in survey.glusterd.peers if is_ip_address(peer)]
    others = (each.network for each in survey.interfaces if own is not None and each.network != own.network)
    return next((network for network in others if any(peer in ip_network(network) for peer in peers)), "")
