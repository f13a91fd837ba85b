"""The problems of the referrals with which every node leads clients to a failover volume's shares."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.events import Action, Problem, Resolution, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.objects import failover_volume_path
from nasclustergui.subsystems.share.model.failover import AgentPhase, FailoverVolume, agent_unit
from nasclustergui.subsystems.share.model.state import ShareState


def referral_problems(state: ShareState) -> Iterator[Problem]:
    volumes = state.failover_volumes.values()
    for volume in volumes:
        for node in volume.agents:
            if shares := _refused_shares(state, volume, node):
                yield _stale_referral_problem(volume, node, shares)
    nodes = sorted({node for volume in volumes for node, agent in volume.agents.items() if agent.ignores_referrals})
    if nodes and len(state.public_addresses) > 1:
        text = _("Samba on {nodes} does not refer clients to the node that holds a volume.")
        yield Problem(
            key="share/failover-referrals",
            severity=Severity.WARN,
            title=_("Shares on failover volumes open only at their volume's address"),
            text=text.format(nodes=summarize_names(nodes)),
            advice=(_("Run “cluster upgrade”, or enforce it on the Drift page."),),
            action=Action("cluster.update", subject="", label=_("Update cluster…")),
            resolution=Resolution.MANUAL,
        )


def _refused_shares(state: ShareState, volume: FailoverVolume, node: str) -> Sequence[str]:
    """Return the shares that the node should serve, but refers to the volume.

    A running agent drops the referral of a share that has moved within a second, so only a silent one counts.
    """
    agent = volume.agents[node]
    if node == volume.holder:
        return agent.referred_shares
    if agent.phase is not AgentPhase.SILENT:
        return ()
    holders = {other.share_volume: other.holder for other in state.failover_volumes.values()}
    served = {share.name for share in state.shares if holders.get(share.share_volume, node) == node}
    return [name for name in agent.referred_shares if name in served]


def _stale_referral_problem(volume: FailoverVolume, node: str, shares: Sequence[str]) -> Problem:
    title = _("{node} refuses shares that it should serve: {shares}")
    advice = _("Run “systemctl restart {unit}” on {node}. A mounted volume stays mounted.")
    return Problem(
        key=f"{failover_volume_path(volume.name)}/referrals/{node}",
        severity=Severity.CRITICAL,
        title=title.format(node=node, shares=summarize_names(shares)),
        text=_("It still refers their clients to failover volume {volume}.").format(volume=volume.name),
        advice=(advice.format(unit=agent_unit(volume.name), node=node),),
        action=Action("share.failover", subject=volume.name, label=_("Show volume")),
        subject=volume.name,
        fails_clients=True,
    )
