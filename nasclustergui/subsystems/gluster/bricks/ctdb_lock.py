"""Move CTDB's cluster lock before sets are removed. It is always locked, so GlusterFS would never migrate it."""

from collections.abc import Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.internal_names import CLUSTER_LOCK
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.plan import Consequence, Risk, Step
from nasclustergui.subsystems.gluster.bricks.checks import FileNotOnBricks, same_bricks
from nasclustergui.subsystems.gluster.bricks.removal import validated_set_indices
from nasclustergui.subsystems.gluster.checks import NoTaskRunning, VolumeStarted
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.plans.steps import gluster_step

LOCK_PATH = f"{CLUSTER_LOCK}/lock"
FAILOVER_OPTION = "server.tcp-user-timeout"  # The setup of clustered SMB sets it on the volume that gets the lock.
_TIMEOUT = 300.0


def move_lock_steps(volume: Volume, bricks: Sequence[str], node: str, state: GlusterState) -> list[Step]:
    path = _lock_path(volume, state)
    if not path:
        return []
    program = bundled_script("gluster", "move_cluster_lock.py")
    leaving_sets = map(str, validated_set_indices(volume, bricks))
    step = gluster_step(
        _("Move CTDB's cluster lock if necessary"),
        node,
        Command(("python3", "-ISc", program, volume.name, path, *leaving_sets), timeout=_TIMEOUT),
        preconditions=[VolumeStarted(volume.name), same_bricks(volume), NoTaskRunning(volume.name)],
        undo_text=_("Nothing to undo"),
        risk=Risk.CAUTION,
        export_success_marker="",
    )
    has_left = FileNotOnBricks(volume.name, tuple(bricks), path)
    return [step.with_postconditions(has_left.as_postcondition(_("The lock is not on the bricks to remove")))]


def move_lock_consequences(volume: Volume, state: GlusterState) -> list[Consequence]:
    if not _lock_path(volume, state):
        return []
    text = _("If CTDB's cluster lock is on this volume and has to move, CTDB elects its leader again.")
    return [Consequence(Severity.INFO, _("Shares may pause for some seconds"), text)]


def _lock_path(volume: Volume, state: GlusterState) -> str:
    """Return the path at which the volume may have the lock, or ""."""
    configured = (guard.ctdb_locks.get(volume.name) for guard in state.guards.values())
    return next(filter(None, configured), LOCK_PATH if FAILOVER_OPTION in volume.options else "")
