"""Read what could collide with K3s on a machine, and the token with which agents join."""

import secrets
from dataclasses import replace
from functools import cache
from ipaddress import IPv4Interface

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.remote.kubernetes.client import KubernetesClient
from nasclustergui.remote.kubernetes.watch import parsing_response
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystems.k3s.hosts.model import K3sHost
from nasclustergui.subsystems.k3s.hosts.read import read_host
from nasclustergui.subsystems.k3s.install.model import AGENT_TOKEN_FILE, InstallTarget, InterfaceAddress, RunningCluster
from nasclustergui.subsystems.k3s.model import Kind
from nasclustergui.subsystems.k3s.read import API_COLLECTIONS
from nasclustergui.subsystems.k3s.redirects import SERVICE_LB_NODE_LABEL

_FLANNEL_ADDRESS = "flannel.alpha.coreos.com/public-ip"
_PRINT_FIRST_FILE = 'for file; do [ ! -s "$file" ] || exec cat -- "$file"; done'


def read_target(node: Node, address: str, job: Job) -> InstallTarget:
    command = shell(load_compact_script("k3s", "network.sh")).as_side_effect_free()
    tags = require_tagged_lines(node.name, node.run(command, job))
    ports = frozenset(int(socket.rpartition(":")[2]) for socket in tags.get("socket", ()) if socket)
    addresses = (InterfaceAddress(name, IPv4Interface(cidr)) for name, cidr in map(str.split, tags.get("address", ())))
    return InstallTarget(
        host=read_host(node, job),
        address=address,
        listening_ports=ports,
        routed_networks=tuple(tags.get("route", ())),
        interface_addresses=tuple(addresses),
        has_default_route="default-route" in tags,
    )


def read_running_cluster(node: Node, server: K3sHost, job: Job) -> RunningCluster:
    if not server.is_running:
        return RunningCluster()
    client = KubernetesClient(node)
    pods = API_COLLECTIONS[Kind.POD].read(client, job)
    with parsing_response():
        members = [item["metadata"] for item in client.get(Kind.NODE.collection_path(), job)["items"]]
        addresses = {member["name"]: member.get("annotations", {}).get(_FLANNEL_ADDRESS, "") for member in members}
        return RunningCluster(
            pods=tuple(pod for pod in pods if pod.redirected_ports),
            restricts_service_lb=any(SERVICE_LB_NODE_LABEL in member.get("labels", {}) for member in members),
            flannel_address=addresses.get(server.kube_node_name, ""),
        )


def read_agent_token(node: Node, server: K3sHost, cluster: str, job: Job) -> Secret:
    """Return the token of a running server or of an interrupted installation, or else a new one."""
    files = [f"{server.data_dir}/server/{name}" for name in ("agent-token", "token")] if server.is_running else []
    command = replace(shell(_PRINT_FIRST_FILE, *files, AGENT_TOKEN_FILE), include_in_recording=False)
    if token := run_checked(node, command, job).stdout.strip():
        return Secret(token)
    if server.is_running:
        raise InvalidInput(_("{file} on {node} is missing or empty.").format(file=files[-1], node=node.name))
    return Secret(_new_token(cluster))


@cache
def _new_token(cluster: str) -> str:
    """Return a random token, which stays the same when the cluster's plan is rebuilt."""
    return secrets.token_hex(32)
