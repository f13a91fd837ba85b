"""Check that the embedded etcd members that remain during a reboot could elect a leader."""

from collections.abc import Iterator
from functools import partial
from urllib.parse import urlsplit

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.machines.connections import Socket, can_elect_leader, disconnected_voters_effect
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.k3s.control_plane import control_plane
from nasclustergui.subsystems.k3s.hosts.read import read_host
from nasclustergui.subsystems.k3s.model import K3sState

_LOOPBACK_ADDRESSES = ("127.0.0.1", "::1")


def check_remaining_servers(
    state: K3sState, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Yield nothing if too few servers remain anyway, or if one of them cannot be asked."""
    servers = control_plane(state)
    remaining = sorted((servers.etcd_members & servers.online_servers) - nodes)
    majority = len(servers.etcd_members) // 2 + 1
    if servers.etcd_members.isdisjoint(nodes) or len(remaining) < majority:
        return
    if not set(remaining) <= set(cluster.nodes.online_names()):
        return
    sockets = gather_or_raise({name: partial(_peer_socket, cluster.nodes[name]) for name in remaining}, job)
    voters = {socket: cluster.nodes[name] for name, socket in sockets.items() if socket}
    if len(voters) == len(remaining) and not can_elect_leader(voters, majority, job):
        yield disconnected_voters_effect(
            _("The K3s servers would lose quorum"),
            remaining,
            _("Check the network and the firewall between their peer ports (usually 2380)."),
        )


def _peer_socket(node: Node, job: Job) -> Socket | None:
    """Read it from the file that K3s writes for its etcd (ETCDConfig.ToConfigFile)."""
    path = f"{read_host(node, job).data_dir}/server/db/etcd/config"
    command = Command(("sed", "-n", "s/^listen-peer-urls: *//p", path), include_in_recording=False, read_only=True)
    for url in map(urlsplit, node.run(command, job).stdout.strip().split(",")):
        if url.hostname and url.port and url.hostname not in _LOOPBACK_ADDRESSES:
            return url.hostname, url.port
    return None
