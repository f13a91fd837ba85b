"""Read the lost node's object, the machine, and what it needs to join."""

from contextlib import closing

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.job import Job
from nasclustergui.core.program_path import path_script
from nasclustergui.machines.config_copy import read_files
from nasclustergui.machines.files import parse_settings
from nasclustergui.machines.program_copy import find_program_to_copy
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.rebuild import NodeIdentity, RebuildSteps, RebuildTarget
from nasclustergui.subsystem.rebuild_refusals import left_to_administrator, require_address
from nasclustergui.subsystems.k3s.commands import DRIVER
from nasclustergui.subsystems.k3s.hosts.model import K3sHost
from nasclustergui.subsystems.k3s.hosts.read import read_host
from nasclustergui.subsystems.k3s.install.model import K3S_BINARY_PATH, InstallFacts, InstallTarget
from nasclustergui.subsystems.k3s.install.network import flannel_endpoint
from nasclustergui.subsystems.k3s.install.read import read_agent_token, read_running_cluster, read_target
from nasclustergui.subsystems.k3s.manager import K3sManager
from nasclustergui.subsystems.k3s.model import K3sState, KubeNode
from nasclustergui.subsystems.k3s.rebuild.model import LOST_NODE_FILE, K3sRebuildFacts, LostKubeNode
from nasclustergui.subsystems.k3s.rebuild.plans import describe_lost_node, joined_node_steps, joining_steps
from nasclustergui.subsystems.k3s.rebuild.template import read_template


def read_rebuild_steps(cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    machine = cluster.nodes[target.machine.name]
    host = read_host(machine, job)
    if cluster.profile.k3s.nodes == (target.former.name,) and (target.is_replacement or not host.unit):
        text = _("{node} was the only K3s server in the profile, so no other node has the Kubernetes objects.")
        hint = _("Restore K3s there from a snapshot first. To go on without it, remove K3s from the cluster settings.")
        raise InvalidInput(text.format(node=target.former.name), hint=hint)
    with closing(K3sManager(cluster)) as manager:
        state = manager.read_once(job)
    record = read_files(machine, [LOST_NODE_FILE], job).get(LOST_NODE_FILE)
    if record:
        lost = parse_settings(LostKubeNode, record.text, node=machine.name, path=LOST_NODE_FILE)
    elif former := _find_node(state, target.former):
        lost = describe_lost_node(state, former)
    elif target.former.name in cluster.profile.k3s.nodes and not host.is_running:
        has_etcd = any(node.is_etcd_member for node in state.nodes)
        lost = LostKubeNode(target.machine.hostname.lower(), uid="", is_server=True, is_etcd_member=has_etcd)
    else:
        return RebuildSteps()
    current = _find_node(state, target.machine)
    if current and current.is_ready and host.is_running:
        return joined_node_steps(state, target, lost, current) if record or target.is_replacement else RebuildSteps()
    if host.has_foreign_config or (host.unit and not record):
        text = _("{node} has an installation of K3s that is not a ready node of this cluster.")
        return left_to_administrator(DRIVER, text.format(node=machine.name))
    return _read_joining_steps(cluster, target, state, lost, job)


def _find_node(state: K3sState, node: NodeIdentity) -> KubeNode | None:
    unmatched = (member for member in state.nodes if not member.profile_node)
    known = (member for member in unmatched if any(map(node.is_known_as, (member.name, *member.addresses))))
    return state.node_by_profile_name(node.name) or next(known, None)


def _read_joining_steps(
    cluster: Cluster, target: RebuildTarget, state: K3sState, lost: LostKubeNode, job: Job
) -> RebuildSteps:
    ready = [node for node in state.nodes if node.is_ready and node.profile_node in target.survivor_names]
    peers = [node for node in ready if (node.is_server, node.is_etcd_member) == (lost.is_server, lost.is_etcd_member)]
    if lost.runs_server and not peers:
        return left_to_administrator(DRIVER, _("No other K3s server with the same roles is ready."))
    server = _read_server(cluster, target, state, job)
    server_node = cluster.nodes[server.name]
    source = cluster.nodes[peers[0].profile_node] if peers else server_node
    machine_node = cluster.nodes[target.machine.name]
    address = require_address(target, lost.address, "K3s") if lost.address else target.closest_address(server.address)
    machine = read_target(machine_node, address, job)
    token = _read_token(cluster, server.host, job, for_server=lost.runs_server)
    running_cluster = read_running_cluster(server_node, server.host, job)
    endpoint = flannel_endpoint(InstallFacts(server, (machine,), token, running_cluster=running_cluster), machine)
    program = run_checked(source, shell(f"{path_script('k3s')}; command -v k3s"), job).stdout.strip()
    facts = K3sRebuildFacts(
        state=state,
        lost=lost,
        machine=machine,
        server=server,
        template=read_template(source, read_host(source, job), job, has_same_role=bool(peers)),
        token=token,
        flannel_interface=endpoint.interface if endpoint else "",
        program=find_program_to_copy(source, program, machine_node, K3S_BINARY_PATH, job),
    )
    return joining_steps(facts, target)


def _read_server(cluster: Cluster, target: RebuildTarget, state: K3sState, job: Job) -> InstallTarget:
    for server in state.api_servers:
        name = server.profile_node
        if name in target.survivor_names and not server.error:
            member = state.node_by_profile_name(name)
            addresses = (*(member.addresses if member else ()), *target.addresses[name])
            return InstallTarget(read_host(cluster.nodes[name], job), next(filter(is_ip_address, addresses)))
    raise InvalidInput(_("No K3s server is ready."))


def _read_token(cluster: Cluster, server: K3sHost, job: Job, *, for_server: bool) -> Secret:
    node = cluster.nodes[server.profile_node]
    if not for_server:
        return read_agent_token(node, server, cluster.profile.name, job)
    command = Command(("cat", f"{server.data_dir}/server/token"), include_in_recording=False)
    return Secret(run_checked(node, command, job).stdout.strip())
