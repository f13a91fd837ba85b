"""Keep failover volumes with different addresses on different nodes. CTDB balances addresses, not volumes."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Resolution, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.objects import failover_volume_path
from nasclustergui.subsystems.share.availability import judge_volume
from nasclustergui.subsystems.share.model.failover import FailoverVolume
from nasclustergui.subsystems.share.model.state import ShareState


def volume_address_count(state: ShareState, node: str) -> int:
    return len({volume.address for volume in state.failover_volumes.values() if volume.address_node == node})


def move_targets(state: ShareState, volume: FailoverVolume) -> list[str]:
    """Return the nodes to which the volume can move, those with the fewest volumes and addresses first."""
    others = judge_volume(state, volume).standby_nodes
    return sorted(others, key=lambda node: (volume_address_count(state, node), len(state.addresses_on(node))))


def better_holder(state: ShareState, volume: FailoverVolume) -> str:
    """Return the node to which a move would spread the volumes more evenly, or ""."""
    count = volume_address_count(state, volume.holder) if volume.holder else 0
    targets = move_targets(state, volume) if count > 1 else []
    return targets[0] if targets and volume_address_count(state, targets[0]) < count - 1 else ""


def placement_problems(state: ShareState) -> Iterator[Problem]:
    last_by_holder = {volume.holder: volume for volume in state.failover_volumes.values()}
    for holder, volume in last_by_holder.items():
        if node := better_holder(state, volume):
            names = summarize_names(other.name for other in state.failover_volumes.values() if other.holder == holder)
            advice = _("To spread the load, move {volume} to {node}.")
            yield Problem(
                key=f"{failover_volume_path(volume.name)}/placement",
                severity=Severity.INFO,
                title=_("{node} holds more failover volumes than it needs to").format(node=holder),
                text=_("It serves {volumes}.").format(volumes=names),
                advice=(advice.format(volume=volume.name, node=node),),
                action=Action("share.failover.move", subject=volume.name, label=_("Move…")),
                subject=volume.name,
                resolution=Resolution.MANUAL,
            )
