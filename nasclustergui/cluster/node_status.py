"""The status shown for each node: what an administrator must know before working on it."""

from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.core.units import short_time
from nasclustergui.machines.model import NodeState
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState

# states that a subsystem can report for a node, most severe first
STATES_BY_SEVERITY = ("critical", "warn", "drain", "info", "busy")


@dataclass(frozen=True)
class NodeStatusLabel:
    """A display state such as "warn", which selects icon and colour, with its label.

    `detail` optionally continues the label, as in "Brick offline" + "in volume data".
    """

    display_state: str
    label: str
    detail: str = ""


def is_node_down(state: ClusterState, node: NodeState) -> bool:
    """Return whether users miss the node. If no node responds, the fault may as well be this workstation's."""
    return (
        node.name in state.offline_nodes - state.unreachable_but_serving_nodes
        and any(other.online for other in state.nodes.nodes)
        and not state.has_no_workload(node.name)
    )


def node_status_label(state: ClusterState, node: NodeState) -> NodeStatusLabel:
    """Return the connection problem if there is one, else the most severe subsystem status, else Online."""
    if node.connection_state is LinkState.CONNECTING:
        return NodeStatusLabel("unknown", _("Connecting"))
    if node.connection_state is LinkState.LOGIN_REFUSED:
        return NodeStatusLabel("warn", _("Login failed"), node.error.removeprefix(f"{node.name}: "))
    if node.connection_state is LinkState.LOST:
        last_seen = _("last seen {time}").format(time=short_time(node.last_seen_at)) if node.last_seen_at else ""
        return NodeStatusLabel("critical" if is_node_down(state, node) else "stale", _("Not responding"), last_seen)
    if disk_label := _disk_label(state, node.name):
        return disk_label
    with_status = [component for component in state.components_on(node.name) if component.status_text]
    if not with_status:
        return NodeStatusLabel("ok", _("Online"))
    worst = min(with_status, key=lambda component: STATES_BY_SEVERITY.index(component.node_severity))
    return NodeStatusLabel(worst.node_severity, worst.status_text, worst.status_detail)


def _disk_label(state: ClusterState, node: str) -> NodeStatusLabel | None:
    """A disk that awaits its replacement explains what its OSD or its bricks report."""
    if node not in state.discovery.data_disks:
        return None
    from nasclustergui.cluster.storage.replace_disk.inventory import troubled_disks
    from nasclustergui.cluster.storage.replace_disk.model import DataDiskStatus

    disks = troubled_disks(state, node)
    if dead := [disk for disk in disks if disk.status is DataDiskStatus.DEAD]:
        return NodeStatusLabel("critical" if dead[0].lacks_copies else "warn", _("Disk failed"), dead[0].label)
    if replaced := [disk for disk in disks if disk.status.awaits_replacement]:
        return NodeStatusLabel("warn" if replaced[0].lacks_copies else "busy", _("Replacing a disk"), replaced[0].label)
    return None
