"""Why a failover volume is not served, and why a node could not take it over."""

from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.text import printable
from nasclustergui.subsystems.share.model.failover import AgentPhase, FailoverVolume, VolumeAgent, agent_unit

MOVING_PHASES = (AgentPhase.WAITING, AgentPhase.MOUNTING, AgentPhase.RELEASING, AgentPhase.STANDBY)


def agent_fault(volume: FailoverVolume, node: str) -> str:
    """Return why the node could not mount the volume, or would not release it, or ""."""
    agent = volume.agents.get(node)
    if agent is None:
        return _("It lacks the definition of failover volume {volume}.").format(volume=volume.name)
    if agent.definition.address != volume.address:
        text = _("It expects failover volume {volume} at {address}.")
        return text.format(volume=volume.name, address=agent.definition.address)
    if agent.phase is AgentPhase.SILENT:
        return _("{unit} is stopped or does not respond.").format(unit=agent_unit(volume.name))
    if agent.phase is AgentPhase.STUCK:
        text = _("It cannot unmount failover volume {volume}.").format(volume=volume.name)
        return join_sentences(text, printable(agent.error))
    return printable(agent.ceph_error)


def outage_reason(volume: FailoverVolume) -> str:
    """Return why clients do not reach the volume, or "" if they do."""
    node = volume.address_node
    if volume.holder:
        return ""
    if not node:
        return _("No node holds {address}.").format(address=volume.address)
    agent = volume.agents.get(node)
    reason = join_sentences(_phase_text(volume, agent) if agent else "", agent_fault(volume, node))
    return f"{node}: {reason}"


def _phase_text(volume: FailoverVolume, agent: VolumeAgent) -> str:
    if agent.phase is AgentPhase.FAILED:
        return join_sentences(_("It cannot mount the volume."), printable(agent.error))
    if agent.phase is AgentPhase.HUNG:
        return _("Writes to the volume do not finish.")
    previous = [name for name, other in volume.agents.items() if other.phase is AgentPhase.RELEASING]
    if agent.phase is AgentPhase.WAITING and previous:
        return _("It waits until {node} has written everything and unmounted the volume.").format(node=previous[0])
    if agent.phase in (*MOVING_PHASES, AgentPhase.MOUNTED):
        return _("It has not mounted the volume yet.")
    return ""
