"""Keep quotas from blocking heals, and brick changes from stopping the quota daemon. No I/O."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.core.resources import load_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.checks import VolumeExists, VolumeStarted
from nasclustergui.subsystems.gluster.layout import BrickSpec
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, VolumeStatus, is_quota_enabled
from nasclustergui.subsystems.gluster.options.read import set_option_command
from nasclustergui.subsystems.gluster.plans.steps import gluster_step, pick_command_node, volume_resources
from nasclustergui.subsystems.gluster.postconditions import option_is
from nasclustergui.subsystems.gluster.quota.blocked_heals import ANONYMOUS_INODE, can_quota_block_heals
from nasclustergui.subsystems.gluster.quota.checks import QuotaDaemonsRun
from nasclustergui.subsystems.gluster.quota.read import COUNT_LISTENING_SOCKETS, LISTENING_SOCKET_PATTERN
from nasclustergui.subsystems.gluster.replicas.program import parallel_install_steps

_DAEMON_START_TIMEOUT = 45.0  # seconds
_DAEMON_REPAIR_TIMEOUT = 300.0


@rebuildable_from_fresh_state
def plan_unblock_heals(volume: Volume, state: GlusterState, cluster: str) -> Plan:
    steps = tuple(unblock_heals_steps(volume, state))
    if not steps:
        raise AlreadyInEffect(_("Quotas do not block the heals of this volume."))
    text = _(
        "A directory that was moved while a brick was offline then arrives there empty. "
        "The nodes notice that when the heal ends, and fill it."
    )
    return Plan(
        title=steps[-1].title,
        cluster=cluster,
        steps=steps,
        consequences=(Consequence(Severity.OK, _("Deleted and replaced directories can be healed"), text),),
        undo_text=_("Reset {option} after disabling quotas.").format(option=ANONYMOUS_INODE),
        confirmation_name=volume.name,
        locked_resources=volume_resources(volume.name),
        estimated_seconds=2.0,
        cancel_effect_text=_("Even if you cancel, the option may already be off."),
        icon="heart-pulse",
    )


def unblock_heals_steps(volume: Volume, state: GlusterState, node: str = "") -> Iterator[Step]:
    """Yield the steps that turn anonymous inodes off, and install the comparison that makes this safe."""
    if can_quota_block_heals(volume, state):
        reachable = (brick for brick in volume.bricks if brick.node and brick.host_uuid not in state.disconnected_uuids)
        yield from parallel_install_steps(brick.node for brick in reachable)
        step = gluster_step(
            _("Keep quotas from blocking the heals of {volume}").format(volume=volume.name),
            node or pick_command_node(state),
            set_option_command(volume.name, ANONYMOUS_INODE, "no"),
            [VolumeExists(volume.name)],
            undo_text=_("Stays off"),
        )
        yield step.with_postconditions(option_is(volume.name, ANONYMOUS_INODE, "no"))


def restart_quota_daemon_steps(changed: Volume, state: GlusterState, node: str = "") -> Iterator[Step]:
    """Yield the step that must follow the commit of replace-brick or reset-brick on `changed`.

    Both stop the quota daemon, which serves all volumes, and start it again only if `changed` has quotas.
    """
    if volume := _volume_to_start(changed, state):
        step = gluster_step(
            _("Start the quota daemon again"),
            node or pick_command_node(state),
            commands.volume_start(volume.name, force=True),
            [VolumeStarted(volume.name)],
            undo_text=_("Nothing to undo"),
        )
        yield with_quota_daemon_check(step, volume)


def repair_quota_daemon_steps(volume: Volume, added: Sequence[BrickSpec]) -> Iterator[Step]:
    """Yield the steps that must run between add-brick and the rebalance or heal that fills the new bricks.

    glusterd starts a new quota daemon without waiting for the old one, which may still have the socket.
    The repair would also start offline bricks, so with any of those it is left to the administrator.
    """
    if not _enforces_quotas(volume) or _count_offline_bricks(volume):
        return
    script = load_script("gluster", "repair_quota_daemon.sh")
    command = shell(script, volume.name, LISTENING_SOCKET_PATTERN, timeout=_DAEMON_REPAIR_TIMEOUT)
    nodes = [brick.node for brick in volume.bricks] + [brick.node for brick in added]
    for node in dict.fromkeys(filter(None, nodes)):
        step = gluster_step(
            _("Restart the quota daemon if necessary"),
            node,
            command,
            [VolumeStarted(volume.name)],
            undo_text=_("Nothing to undo"),
            export_success_marker="",
        )
        yield step.with_postconditions(command_succeeds(_("The quota daemon is listening"), COUNT_LISTENING_SOCKETS))


def with_quota_daemon_check(step: Step, volume: Volume) -> Step:
    description = _("The quota daemon is running on the nodes of {volume}").format(volume=volume.name)
    return step.with_postconditions(
        QuotaDaemonsRun(volume.name).as_postcondition(description, timeout=_DAEMON_START_TIMEOUT)
    )


def quota_daemon_consequences(changed: Volume, state: GlusterState) -> Iterator[Consequence]:
    if volume := _volume_to_start(changed, state):
        names = summarize_names([each.name for each in _volumes_with_quota(state)])
        title = _("Writes may pause briefly on volumes with quotas: {volumes}").format(volumes=names)
        text = _("GlusterFS stops the quota daemon. Starting it again also starts any offline bricks of {volume}.")
        severity = Severity.WARN if _count_offline_bricks(volume) else Severity.INFO
        yield Consequence(severity, title, text.format(volume=volume.name))


def _volume_to_start(changed: Volume, state: GlusterState) -> Volume | None:
    if is_quota_enabled(changed.options):
        return None
    return min(_volumes_with_quota(state), key=_count_offline_bricks, default=None)


def _volumes_with_quota(state: GlusterState) -> list[Volume]:
    return [each for each in state.volumes if _enforces_quotas(each)]


def _enforces_quotas(volume: Volume) -> bool:
    return volume.status is VolumeStatus.STARTED and is_quota_enabled(volume.options)


def _count_offline_bricks(volume: Volume) -> int:
    return sum(brick.online is False for brick in volume.bricks)
