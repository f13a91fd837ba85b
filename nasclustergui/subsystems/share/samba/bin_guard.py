"""The guard that keeps smbd from deleting what it cannot move to a recycle bin. See docs/design/recycle-bins.md."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Step, in_parallel
from nasclustergui.machines.programs.catalog import RECYCLE_BIN_CLEANER
from nasclustergui.machines.programs.steps import forced_removal_step, program_step
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.share.config.recycle_bins import nodes_without_bin_guard
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.samba.restart import restart_outdated_smbd_step, samba_restart_consequence


def guard_installation_steps(nodes: Iterable[str]) -> tuple[Step, ...]:
    """Install the guard, which works from the next start of smbd. The timer that empties the bins stays as it is."""
    title = _("Install the guard of the recycle bins")
    steps = (replace(program_step(RECYCLE_BIN_CLEANER, node, title), driver_args=SHOW_STDIN) for node in nodes)
    return in_parallel(title, steps)


def guard_removal_step(node: str) -> Step:
    """Remove it together with the timer. An smbd that keeps running refuses what it cannot move to a bin."""
    return forced_removal_step(RECYCLE_BIN_CLEANER, node)


def missing_guard_steps(state: ShareState, shares: Iterable[SmbShare]) -> LifecycleSteps:
    """Start the guard where these shares lack it, on one node after the other. The status reports an offline one."""
    nodes = nodes_without_bin_guard(state, shares)
    if not nodes:
        return LifecycleSteps()
    steps = (*guard_installation_steps(nodes), *map(restart_outdated_smbd_step, nodes))
    return LifecycleSteps(steps, (samba_restart_consequence(),))


def bin_guard_needs(state: ShareState) -> Iterator[NodeNeed]:
    for node in nodes_without_bin_guard(state, state.shares):
        yield NodeNeed(
            key=f"share/bin-guard/{node}",
            title=RECYCLE_BIN_CLEANER.label,
            node=node,
            cause=NeedCause.NEW_NODE,
            steps=(*guard_installation_steps([node]), restart_outdated_smbd_step(node)),
            consequences=(samba_restart_consequence(),),
        )
