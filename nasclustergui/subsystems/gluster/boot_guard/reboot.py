"""Find the snapshots that would keep glusterd from starting after a reboot."""

from collections.abc import Iterator
from functools import partial

from nasclustergui.core.i18n import _
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.boot_guard.health import describe_start_obstacles, install_advice
from nasclustergui.subsystems.gluster.boot_guard.plans import plan_boot_guard
from nasclustergui.subsystems.gluster.boot_guard.read import read_snapshot_stores
from nasclustergui.subsystems.gluster.model import GlusterState
from nasclustergui.subsystems.gluster.pool import Pool


def check_snapshots(
    pool: Pool, state: GlusterState, nodes: frozenset[str], cluster: str, job: Job
) -> Iterator[FailureEffect]:
    rebooting = [peer.node for peer in state.peers if peer.node in nodes and peer.connected]
    for node, store in read_snapshot_stores(pool, rebooting, job).items():
        if store.error:
            title = _("It is unknown whether glusterd on {node} would start again").format(node=node)
            yield FailureEffect(Harm.UNKNOWN, title, store.error)
        elif store.blocks_glusterd:
            yield FailureEffect(
                Harm.OUTAGE,
                _("GlusterFS on {node} would not come back after the reboot").format(node=node),
                describe_start_obstacles(store),
                install_advice(node),
                remedy_plan_factory=partial(plan_boot_guard, (store,), state, cluster),
            )
