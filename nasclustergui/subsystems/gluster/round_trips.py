"""The steps that create and remove the directory in which a volume's round trips write."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystem import Cluster, LifecycleSteps
from nasclustergui.subsystems.gluster.endpoints import ROUND_TRIP_DIRECTORY, can_have_round_trips, is_option_on
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.plans.steps import DRIVER
from nasclustergui.subsystems.gluster.pool import query_in_parallel
from nasclustergui.subsystems.gluster.quorum_rules import Access, volume_access

if TYPE_CHECKING:
    from nasclustergui.subsystems.gluster.manager import GlusterManager

MOUNT_TIMEOUT = 60.0  # seconds
OPTIONS_THAT_FORBID_CHANGES = ("features.read-only", "features.worm", "server.all-squash", "server.root-squash")


def probe_setup_steps(
    state: GlusterState, manager: GlusterManager, cluster: Cluster, job: Job, *, enable: bool
) -> LifecycleSteps:
    bricks = {volume.name: brick for volume in state.volumes if (brick := _representative_brick(volume))}

    def has_directory(name: str) -> bool:
        return not manager.pool.run_on_node(bricks[name].node, _test_command(bricks[name], exists=True), job).status

    found, _errors = query_in_parallel(bricks, has_directory)
    pending = [volume for volume in state.volumes if found.get(volume.name, False) != enable]
    return directory_steps(pending, enable=enable)


def directory_steps(volumes: Sequence[Volume], *, enable: bool) -> LifecycleSteps:
    """Return a step for each of the volumes that can be changed now, and a note on the others."""
    steps = []
    skipped = []
    for volume in volumes:
        brick = _representative_brick(volume)
        if brick and _is_writable(volume) and (can_have_round_trips(volume) or not enable):
            steps.append(directory_step(volume.name, brick, create=enable))
        else:
            skipped.append(volume.name)
    if not skipped:
        return LifecycleSteps(tuple(steps))
    if enable:
        title = _("No round trips for {volumes}")
        text = _(
            "A volume must be started and writable for root, and must use neither geo-replication nor the trash "
            "directory."
        )
    else:
        title = _("The probes' directory remains in {volumes}")
        text = _("Repeat the removal when the volume is started and writable.")
    note = Consequence(Severity.INFO, title.format(volumes=summarize_names(skipped)), text)
    return LifecycleSteps(tuple(steps), consequences=(note,))


def _representative_brick(volume: Volume) -> Brick | None:
    """Return a brick that shows whether the directory exists. Every brick has all directories."""
    usable = [brick for brick in volume.bricks if brick.node]
    return max(usable, key=lambda brick: bool(brick.online), default=None)


def _is_writable(volume: Volume) -> bool:
    is_accessible = volume.status is VolumeStatus.STARTED and min(volume_access(volume)) is Access.FULL
    return is_accessible and not any(is_option_on(volume, name) for name in OPTIONS_THAT_FORBID_CHANGES)


def _test_command(brick: Brick, *, exists: bool) -> Command:
    test = ("-d",) if exists else ("!", "-e")
    return Command(("test", *test, f"{brick.path}/{ROUND_TRIP_DIRECTORY}"))


def directory_step(volume: str, brick: Brick, *, create: bool) -> Step:
    def command(verb: str) -> Command:
        script = load_compact_script("gluster", "round_trip_directory.sh")
        return shell(script, verb, volume, ROUND_TRIP_DIRECTORY, timeout=MOUNT_TIMEOUT)

    exists = command_succeeds(_("The directory exists"), _test_command(brick, exists=True))
    is_gone = command_succeeds(_("The directory is gone"), _test_command(brick, exists=False))
    title = _("Create {directory} in volume {volume}") if create else _("Remove {directory} from volume {volume}")
    step = Step(
        title=title.format(directory=ROUND_TRIP_DIRECTORY, volume=volume),
        node=brick.node,
        command=command("create" if create else "remove"),
        driver=DRIVER,
        undo_command=command("remove" if create else "create"),
    )
    if create:
        return step.with_postconditions(exists, after_undo=[is_gone])
    return step.with_postconditions(is_gone, after_undo=[exists])
