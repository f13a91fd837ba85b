"""Steps, checks and consequences shared by GlusterFS plans.

A plan lists the resource paths that it changes, such as "gluster/data/settings". Plans with overlapping paths run one
after another.
"""

import time
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.impact import tolerated_failures_text
from nasclustergui.core.plan import TOLERATED_FAILURE, Consequence, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import plan_time
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.core.undo import UNDO_ONLY_WHILE_RUNNING
from nasclustergui.subsystems.gluster import commands, postconditions
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.checks import (
    NoTaskRunning,
    Preconditions,
    RebalanceRunning,
    VolumeStarted,
    same_started_volume,
    same_volume,
)
from nasclustergui.subsystems.gluster.layout import BrickSpec
from nasclustergui.subsystems.gluster.model import (
    Brick,
    GlusterState,
    PeerState,
    Task,
    TaskKind,
    TaskState,
    Volume,
    VolumeStatus,
)
from nasclustergui.subsystems.gluster.rebalance.checks import NoOrphanedRebalance
from nasclustergui.subsystems.gluster.replicas.checks import CopiesCompared
from nasclustergui.subsystems.gluster.safety import minimal_outage_node_sets

DRIVER = "gluster"
SUCCESS_MARKER = "<opRet>0</opRet>"  # exported scripts check for this, because a rejected command also exits with 0
KILL_BRICK_SCRIPT = (
    '[ "$(cat "/proc/$1/comm" 2>/dev/null)" != glusterfsd ] || kill -KILL "$1"'  # the PID may have been reused
)

# The CLI's confirmation prompts, which --mode=script answers with yes.
REPLICA_2_PROMPT = (
    "Replica 2 volumes are prone to split-brain. Use Arbiter or Replica 3 to avoid this. Do you still want to continue?"
)
STOP_PROMPT = "Stopping volume will make its data inaccessible. Do you want to continue?"
DELETE_PROMPT = "Deleting volume will erase all information about the volume. Do you want to continue?"


def volume_resources(volume: str, *parts: str) -> tuple[str, ...]:
    """Return the resource paths for parts of a volume; by default its settings.

    The parts are "settings", "bricks" (membership and status), "rebalance" (migration between sets) and "heal". A
    rebalance can take days, so a plan that ends one, by stopping it or the volume, must not list "rebalance".
    """
    return tuple(f"{whole_volume_resource(volume)}/{part}" for part in parts or ("settings",))


def whole_volume_resource(volume: str) -> str:
    """Return the resource path of the entire volume."""
    return f"{DRIVER}/{volume}"


def brick_resources(bricks: Iterable[BrickSpec]) -> tuple[str, ...]:
    """Return the resource paths of new brick directories, so that no other plan uses them or removes their nodes."""
    return tuple(resource_path("node", brick.node_or_host, "bricks", brick.path) for brick in bricks)


def gluster_step(
    title: str,
    node: str,
    command: Command,
    preconditions: Preconditions = (),
    driver_args: Mapping[str, str] | None = None,
    undo_text: str = "",
    undo: Command | None = None,
    *,
    risk: Risk = Risk.SAFE,
    background_task: str = "",
    auto_confirmed_prompt: str = "",
    export_success_marker: str = SUCCESS_MARKER,
) -> Step:
    """Create a `Step` for the gluster driver.

    Args:
        preconditions: The checks that are tested in order just before the command.
        driver_args: The data that `background_task` needs, in addition to the fields of the preconditions.
        background_task: The name of the function that waits for the work that the command starts.
        auto_confirmed_prompt: The confirmation that script mode answers with yes.
        export_success_marker: Text that the output must contain when the plan is exported as a script.
    """
    prompts = (auto_confirmed_prompt,) if auto_confirmed_prompt else ()
    step = Step(
        title=title,
        node=node,
        command=command,
        driver=DRIVER,
        risk=risk,
        undo_text=undo_text,
        undo_command=undo,
        background_task=background_task,
        auto_confirmed_prompts=prompts,
        driver_args=driver_args or {},
        export_success_marker=export_success_marker,
    )
    step = with_preconditions(step, *preconditions)
    if not background_task:
        return step
    return step.with_postconditions(postconditions.task_postcondition(background_task, step.driver_args))


def start_step(
    volume: str, node: str, preconditions: Preconditions, *, force: bool = False, undo: Command | None = None
) -> Step:
    title = (_("Start offline bricks of {volume}") if force else _("Start volume {volume}")).format(volume=volume)
    undo_text = _("Undo: stop the volume") if undo else _("Nothing to undo")
    command = commands.volume_start(volume, force)
    step = gluster_step(
        title,
        node,
        command,
        preconditions,
        driver_args={"volume": volume},
        undo_text=undo_text,
        undo=undo,
        background_task=WaitFor.BRICKS_ONLINE,
    )
    undo_postconditions = [postconditions.volume_stopped(volume)] if undo else []
    return step.with_postconditions(postconditions.volume_started(volume), after_undo=undo_postconditions)


def kill_brick_step(volume: str, brick: Brick) -> Step:
    """Create a step that kills a hung brick process. glusterd does not start a new one while it exists."""
    pid = str(brick.pid)
    step = Step(
        title=_("Kill the hung process of {brick}").format(brick=brick.name),
        node=brick.node,
        command=Command(("sh", "-c", KILL_BRICK_SCRIPT, "sh", pid)),
        driver=DRIVER,
        risk=Risk.CAUTION,
        undo_text=_("Cannot be undone"),
    )
    step = with_preconditions(step, VolumeStarted(volume))
    description = _("The process of {brick} has exited").format(brick=brick.name)
    return step.with_postconditions(command_succeeds(description, Command(("test", "!", "-e", f"/proc/{pid}"))))


def stop_step(volume: Volume, node: str, extra_preconditions: Preconditions = ()) -> Step:
    title = _("Stop volume {volume}").format(volume=volume.name)
    undo_text = _("Undo: start the volume")
    command = commands.volume_stop(volume.name)
    undo = commands.volume_start(volume.name)
    step = gluster_step(
        title,
        node,
        command,
        preconditions=[*same_started_volume(volume), *extra_preconditions],
        undo_text=undo_text,
        undo=undo,
        risk=Risk.CAUTION,
        auto_confirmed_prompt=STOP_PROMPT,
    )
    step = with_preconditions(step, before_undo=[same_volume(volume)])
    return step.with_postconditions(
        postconditions.volume_stopped(volume.name), after_undo=[postconditions.volume_started(volume.name)]
    )


def stop_rebalance_steps(volume: Volume, node: str) -> tuple[Step, ...]:
    if running_rebalance(volume) is None:
        return ()
    title = _("Stop the rebalance of {volume}")
    undo_text = _("The rebalance can be started again")
    title = title.format(volume=volume.name)
    command = commands.volume_rebalance(volume.name, "stop")
    step = gluster_step(
        title,
        node,
        command,
        preconditions=[RebalanceRunning(volume.name)],
        undo_text=undo_text,
    )
    return (step.with_postconditions(postconditions.no_rebalance(volume.name)),)


def rebalance_step(volume: str, node: str, fix_layout: bool) -> Step:
    title = (_("Fix the layout of {volume}") if fix_layout else _("Rebalance {volume}")).format(volume=volume)
    command = commands.volume_rebalance(volume, "start", fix_layout)
    undo = commands.volume_rebalance(volume, "stop")
    # The undo only stops the rebalance, so it is not offered once that has finished.
    args = {"undo": UNDO_ONLY_WHILE_RUNNING}
    compared = [] if fix_layout else [CopiesCompared(volume)]
    return gluster_step(
        title,
        node,
        command,
        preconditions=[VolumeStarted(volume), NoTaskRunning(volume), NoOrphanedRebalance(volume), *compared],
        driver_args=args,
        undo_text=_("Can be stopped at any time"),
        undo=undo,
        background_task=WaitFor.REBALANCE_FINISHED,
    )


def add_bricks_step(
    volume: Volume,
    bricks: Sequence[BrickSpec],
    node: str,
    preconditions: Preconditions,
    undo_text: str,
    *,
    replica: int = 0,
    arbiter: int = 0,
    force: bool = False,
) -> Step:
    """Create the add-brick step."""
    names = [brick.name for brick in bricks]
    title = ngettext("Add {n} brick to {volume}", "Add {n} bricks to {volume}", len(names))
    title = title.format(n=len(names), volume=volume.name)
    command = commands.volume_add_brick(volume.name, names, replica=replica, arbiter=arbiter, force=force)
    prompt = REPLICA_2_PROMPT if replica == 2 else ""
    step = gluster_step(
        title,
        node,
        command,
        preconditions,
        undo_text=undo_text,
        risk=Risk.CAUTION,
        auto_confirmed_prompt=prompt,
    )
    step = step.with_postconditions(postconditions.has_bricks(volume.name, names, set_size=replica or volume.set_size))
    if volume.status is VolumeStatus.STARTED:
        step = step.with_postconditions(postconditions.bricks_respond(volume.name, names))
    return step


def heal_step(
    volume: str, node: str, title: str, full: bool, background_task: str = WaitFor.HEAL_FINISHED, **extra_args: str
) -> Step:
    """Create the heal step. `extra_args` are passed to the `background_task` function that waits for the heal."""
    args = {**extra_args, "full": "yes" if full else ""}
    command = commands.volume_heal(volume, full)
    undo_text = _("Nothing to undo")
    return gluster_step(
        title,
        node,
        command,
        preconditions=[VolumeStarted(volume)],
        driver_args=args,
        undo_text=undo_text,
        background_task=background_task,
        export_success_marker="successful",
    )


def judged_by_verification(heal: Step) -> Step:
    """Let a heal step go on if a node does not start its crawl. A `verify_brick_step` must follow.

    The other nodes' self-heal daemons still fill the brick.
    """
    return replace(heal, driver_args={**heal.driver_args, TOLERATED_FAILURE: "Commit failed on"})


def verify_brick_step(volume: str, node: str, brick: str) -> Step:
    return gluster_step(
        _("Verify {brick}").format(brick=brick),
        node,
        commands.volume_heal_info(volume, "summary"),
        preconditions=[VolumeStarted(volume)],
        driver_args={"volume": volume, "brick": brick},
        undo_text=_("Read-only"),
        background_task=WaitFor.NEW_BRICK_VERIFIED,
        export_success_marker="",
    )


def timestamp_suffix() -> str:
    """Return the time at which the plan was first built, as a suffix for renamed files and directories."""
    return time.strftime("%Y%m%d-%H%M%S", time.localtime(plan_time()))


def rebalance_consequence() -> Consequence:
    text = _("Files remain readable and writable. The bricks and the network are under higher load until it finishes.")
    return Consequence(Severity.BUSY, _("Files are moved until all sets are filled evenly"), text)


def fault_tolerance_consequence(volume: Volume) -> Consequence:
    """Describe which node failures a planned volume tolerates."""
    critical = minimal_outage_node_sets(volume)
    nodes = {brick.node_or_host for brick in volume.bricks}
    single_point_of_failure = any(len(names) == 1 for names in critical)
    text = _("While that node is offline, clients lose access to files.") if single_point_of_failure else ""
    return Consequence(
        Severity.WARN if single_point_of_failure else Severity.OK, tolerated_failures_text(critical, len(nodes)), text
    )


def lost_access_consequence(volume: Volume) -> Consequence:
    title = _("Clients lose access to all files of {volume}").format(volume=volume.name)
    return Consequence(Severity.CRITICAL, title, _("Programs with open files on the volume get errors."))


def running_rebalance(volume: Volume) -> Task | None:
    kinds = (TaskKind.REBALANCE, TaskKind.FIX_LAYOUT)
    return next((task for task in volume.tasks if task.state is TaskState.RUNNING and task.kind in kinds), None)


def require_started(volume: Volume) -> None:
    if volume.status is not VolumeStatus.STARTED:
        raise InvalidInput(
            _("Volume {volume} is not started.").format(volume=volume.name), hint=_("Start the volume first.")
        )


def require_no_task(volume: Volume) -> None:
    if running_rebalance(volume):
        text = _("A rebalance of {volume} is running.").format(volume=volume.name)
        raise InvalidInput(text, hint=_("Wait until it has finished, or stop it."))
    require_no_removal(volume)


def require_no_removal(volume: Volume) -> None:
    # A removal counts in any state ("not started" means that its nodes are offline). GlusterFS drops it from the status
    # once it is stopped or committed.
    if any(task.kind is TaskKind.REMOVE_BRICK for task in volume.tasks):
        text = _("Bricks are being removed from {volume}.").format(volume=volume.name)
        raise InvalidInput(text, hint=_("Commit or stop the removal first."))


def pick_command_node(state: GlusterState) -> str:
    """Return the node to run commands on: the one that was queried last, or else any connected node of the profile."""
    connected = [peer.node for peer in state.peers if peer.node and peer.state is PeerState.CONNECTED]
    node = state.queried_node or next(iter(connected), "")
    if not node:
        text = _("None of the profile's nodes is a connected peer of the pool.")
        raise InvalidInput(text, hint=_("Connect to the cluster first."))
    return node
