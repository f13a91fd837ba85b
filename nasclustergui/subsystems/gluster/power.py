"""How GlusterFS stops when a node or the whole cluster is shut down."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence
from nasclustergui.core.profile import Profile
from nasclustergui.core.resources import load_compact_script, load_script
from nasclustergui.machines.shutdown_hooks import shutdown_hook_step
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystem.power import PowerStage, PowerTask
from nasclustergui.subsystems.gluster.model import GlusterState, TaskState, VolumeStatus


def node_shutdown_steps(state: GlusterState, node: str) -> LifecycleSteps:
    """Close the bricks' connections while the network is up. With upstream's unit, the bricks would outlive it."""
    started = (volume for volume in state.volumes if volume.status is VolumeStatus.STARTED)
    if not any(brick.node == node for volume in started for brick in volume.bricks):
        return LifecycleSteps()
    step = shutdown_hook_step(
        _("Make {node} stop its bricks before its network when it shuts down").format(node=node),
        node,
        unit="nascluster-stop-bricks.service",
        script=load_script("gluster", "stop_bricks.sh"),
        runs_before=("network.target",),
        runs_after=("glusterd.service",),
    )
    return LifecycleSteps((step,))


def power_tasks(profile: Profile) -> Iterator[PowerTask]:
    """The volumes stay started, so that they come back with glusterd."""
    yield PowerTask(
        "gluster-mounts",
        PowerStage.MOUNTS,
        "GlusterFS",
        units=("nascluster-mount@*.service",),
        script=load_compact_script("gluster", "power_mounts.sh").with_prelude(
            load_compact_script("power", "mounts.sh")
        ),
        stop_title=_("Unmount the GlusterFS volumes"),
        start_title=_("Mount the GlusterFS volumes"),
    )
    yield PowerTask(
        "gluster",
        PowerStage.STORAGE,
        "GlusterFS",
        units=("glusterd.service",),
        processes=("glusterd",),
        script=load_compact_script("gluster", "power.sh"),
    )


def shutdown_consequences(state: GlusterState) -> Iterator[Consequence]:
    for volume in state.volumes:
        if any(task.state is TaskState.RUNNING for task in volume.tasks):
            title = _("GlusterFS is moving the files of {volume}").format(volume=volume.name)
            yield Consequence(Severity.CRITICAL, title, _("Wait for the rebalance or brick removal, or stop it."))
        elif volume.heal_pending:
            title = _("{volume} has files that are pending heal").format(volume=volume.name)
            yield Consequence(Severity.INFO, title, _("They may be inaccessible until all nodes have started again."))
