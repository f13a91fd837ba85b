"""The problems of the referrals with which every node leads clients to a failover volume's shares."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Resolution, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.objects import failover_volume_path
from nasclustergui.subsystems.share.model.failover import FailoverVolume, agent_unit
from nasclustergui.subsystems.share.model.state import ShareState


def referral_problems(state: ShareState) -> Iterator[Problem]:
    volumes = state.failover_volumes.values()
    for volume in volumes:
        if volume.holder and volume.agents[volume.holder].referred_shares:
            yield _stale_referral_problem(volume)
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


def _stale_referral_problem(volume: FailoverVolume) -> Problem:
    """A running agent removes such a referral within a second."""
    title = _("{node} refuses the shares of failover volume {volume}")
    text = _("It holds the volume, but still refers clients elsewhere for {shares}.")
    advice = _("Run “systemctl restart {unit}” on {node}. A mounted volume stays mounted.")
    return Problem(
        key=f"{failover_volume_path(volume.name)}/referrals",
        severity=Severity.CRITICAL,
        title=title.format(node=volume.holder, volume=volume.name),
        text=text.format(shares=summarize_names(volume.agents[volume.holder].referred_shares)),
        advice=(advice.format(unit=agent_unit(volume.name), node=volume.holder),),
        action=Action("share.failover", subject=volume.name, label=_("Show volume")),
        subject=volume.name,
        fails_clients=True,
    )
