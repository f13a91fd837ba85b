"""What every CTDB member must have for the failover volumes."""

from collections.abc import Iterator

from nasclustergui.core.i18n import _
from nasclustergui.machines.packages import install_step
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.share.holders.consequences import durability_consequence
from nasclustergui.subsystems.share.holders.facts import PACKAGES
from nasclustergui.subsystems.share.holders.steps import agent_installation_steps, definition_steps
from nasclustergui.subsystems.share.model.failover import AgentPhase
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.samba.bin_guard import guard_installation_steps
from nasclustergui.subsystems.share.samba.restart import samba_restart_consequence


def failover_needs(state: ShareState) -> Iterator[NodeNeed]:
    for volume in state.failover_volumes.values():
        for node in (node.name for node in state.clustered_nodes if not node.error):
            agent = volume.agents.get(node)
            is_working = agent and agent.definition == volume.definition and agent.phase is not AgentPhase.SILENT
            flushes_changes = agent and agent.flushes_changes
            restarts_samba = not agent or not flushes_changes or agent.ignores_referrals
            if is_working and not restarts_samba:
                continue
            yield NodeNeed(
                key=f"share/failover/{volume.name}/{node}",
                title=_("Failover volume {volume}").format(volume=volume.name),
                node=node,
                cause=NeedCause.NEW_NODE,
                steps=(
                    install_step(node, PACKAGES),
                    *guard_installation_steps([node]),  # So that one restart of smbd serves both
                    *agent_installation_steps(node),
                    *definition_steps(node, volume.definition, restart=True),
                ),
                consequences=(
                    *([samba_restart_consequence()] if restarts_samba else ()),
                    *(() if flushes_changes else [durability_consequence()]),
                ),
            )
