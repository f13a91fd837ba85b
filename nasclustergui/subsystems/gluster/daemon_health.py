"""Detect faults that leave all bricks online: lost peer connections, blocked ports, and failed daemons or CLIs."""

from collections import Counter
from collections.abc import Iterator, Sequence

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.self_heal import is_heal_daemon_disabled


def peer_connection_problems(state: GlusterState) -> Iterator[Problem]:
    """Report each lost connection once, under the peer that most nodes have lost."""
    connections = state.lost_peer_connections
    while connections:
        name, _count = Counter(sorted(peer for _node, peer in connections)).most_common(1)[0]
        others = sorted({end for connection in connections if name in connection for end in connection} - {name})
        connections = tuple(connection for connection in connections if name not in connection)
        yield Problem(
            key=f"gluster/peer-connection/{name}",
            severity=Severity.WARN,
            title=_("Peer {node} is disconnected from {nodes}").format(node=name, nodes=summarize_names(others)),
            text=_(
                "Other peers still reach these nodes. Changes made on one of them may fail or not reach the others, "
                "and self-heal between them may not work."
            ),
            advice=(
                _("Run “gluster peer status” on each of these nodes."),
                _("Check the network, name resolution and firewall (TCP port 24007) between them."),
            ),
            action=Action("gluster.peers", name, _("Show peer")),
            subject=name,
            hidden_by_outage_of=name,
        )


def cli_problems(state: GlusterState) -> Iterator[Problem]:
    """Report each connected peer on which the gluster command does not work."""
    for node, error in state.cli_errors.items():
        text = _("The other peers are connected to this node, but its checks cannot run ({reason}).")
        yield Problem(
            key=f"gluster/cli/{node}",
            severity=Severity.WARN,
            title=_("The gluster command fails on {node}").format(node=node),
            text=text.format(reason=error.removeprefix(f"{node}: ")),
            advice=(
                _("Run “gluster pool list” on {node}.").format(node=node),
                _("If it cannot connect, restart glusterd. If it cannot start, reinstall the GlusterFS packages."),
            ),
            action=Action("gluster.peers", node, _("Show peer")),
            subject=node,
            hidden_by_outage_of=node,
        )


def blocked_port_problems(state: GlusterState) -> Iterator[Problem]:
    """Report each node with running bricks that another node cannot connect to."""
    for node, blocked in group_by_key((port.node, port) for port in state.blocked_ports).items():
        ports = sorted({item.port for item in blocked})
        sources = summarize_names(sorted({item.tested_from for item in blocked}))
        volumes = [
            volume.name
            for volume in state.volumes
            if any(brick.node == node and brick.port in ports for brick in volume.bricks)
        ]
        text = _(
            "From {sources}, glusterd on {node} is reachable, but running bricks of {volumes} are not. "
            "New mounts and self-heal may be unable to use these bricks."
        )
        text = text.format(sources=sources, node=node, volumes=summarize_names(volumes))
        yield blocked_ports_problem(node, ports, text)


def blocked_ports_problem(node: str, ports: Sequence[int], text: str) -> Problem:
    title = ngettext("Brick port {ports} on {node} is blocked", "Brick ports {ports} on {node} are blocked", len(ports))
    remedy = _(
        "In the firewall on {node} and in any network firewalls, allow the TCP ports from base-port to max-port "
        "in glusterd.vol (by default 49152-60999) for all nodes and clients."
    )
    return Problem(
        key=f"gluster/brick-ports/{node}",
        severity=Severity.WARN,
        title=title.format(ports=summarize_names([str(port) for port in ports]), node=node),
        text=text,
        advice=(remedy.format(node=node),),
        action=Action("gluster.peers", node, _("Show peer")),
        subject=node,
        hidden_by_outage_of=node,
    )


def heal_daemon_problems(state: GlusterState) -> Iterator[Problem]:
    """Report each node whose self-heal daemon has stopped although one of its bricks needs it."""
    for node in state.stopped_heal_daemons:
        volumes = [volume.name for volume in state.volumes if _lacks_heal_daemon(volume, node)]
        if not volumes:
            continue
        text = _("Pending heals recorded on this node's bricks of {volumes} are not processed automatically.")
        start = _("Start the self-heal daemon on {nodes}: gluster volume start {volume} force.")
        yield Problem(
            key=f"gluster/heal-daemon/{node}",
            severity=Severity.WARN,
            title=_("The self-heal daemon on {node} is not running").format(node=node),
            text=text.format(volumes=summarize_names(volumes)),
            advice=(
                start.format(nodes=node, volume=volumes[0]),
                _("If it exits again, check /var/log/glusterfs/glustershd.log."),
            ),
            action=Action("gluster.healing", volumes[0], _("Show self-heal")),
            subject=node,
            hidden_by_outage_of=node,
        )


def _lacks_heal_daemon(volume: Volume, node: str) -> bool:
    has_online_brick = any(brick.online and brick.node_or_host == node for brick in volume.bricks)
    return has_online_brick and volume.shd_online.get(node) is False and not is_heal_daemon_disabled(volume)
