"""Which node a rescue can run on, or runs on. No I/O."""

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.share.model.ctdb import CtdbFlag
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState

MOUNT_ROOT = "/srv/rescue"


def rescuing_node(state: ShareState) -> ShareNode | None:
    return next((node for node in state.nodes if any(agent.rescue for agent in node.volume_agents)), None)


def lost_nodes(state: ShareState) -> list[str]:
    """A reinstalled node answers, but has no volume."""
    return [node.name for node in state.nodes if node.error or not node.volume_agents]


def require_survivor(state: ShareState) -> ShareNode:
    """Return the only node that is left. Raises InvalidInput while another one answers, also if only to that node."""
    answering = [node for node in state.nodes if node.volume_agents and not node.error]
    if not answering:
        raise InvalidInput(_("No responding node has a failover volume."))
    members = state.ctdb.members if state.ctdb else ()
    connected = (member.node for member in members if CtdbFlag.DISCONNECTED not in member.flags)
    alive = sorted({*(node.name for node in answering), *connected})
    if len(alive) > 1 or len(lost_nodes(state)) < 2:
        text = _("A rescue is for the last node that is left, but these nodes still answer: {nodes}.")
        hint = _("Repair Ceph and CTDB on them. The volumes then return by themselves.")
        raise InvalidInput(text.format(nodes=summarize_names(alive)), hint=hint)
    return answering[0]


def is_serving_copy(node: ShareNode, volume: str) -> bool:
    """The rescue's Samba ends as soon as one of the services ends that its files come from."""
    reports = (agent.rescue for agent in node.volume_agents if agent.definition.name == volume)
    return node.smbd_running and any(report and report.is_mounted for report in reports)


def client_address(node: ShareNode) -> str:
    return next((address for address in node.addresses if "." in address and not address.startswith("127.")), node.name)
