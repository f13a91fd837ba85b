"""The postconditions that GlusterFS plans share: the checks of `verification` with their descriptions."""

from collections.abc import Mapping, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.postcondition import Postcondition, command_succeeds, verified_by_task_waiter
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.model import TaskKind
from nasclustergui.subsystems.gluster.verification.checks import (
    BricksAre,
    BricksRespond,
    BrickStopped,
    OptionIs,
    PeerMembership,
    TaskEnded,
    VolumeGone,
    VolumeStatusIs,
)

BRICK_START_TIMEOUT = 45.0  # seconds


def volume_started(volume: str) -> Postcondition:
    return VolumeStatusIs(volume, started=True).as_postcondition(_("Volume {volume} is started").format(volume=volume))


def volume_stopped(volume: str) -> Postcondition:
    return VolumeStatusIs(volume, started=False).as_postcondition(_("Volume {volume} is stopped").format(volume=volume))


def volume_exists(volume: str) -> Postcondition:
    return VolumeStatusIs(volume).as_postcondition(_("Volume {volume} exists").format(volume=volume))


def volume_deleted(volume: str) -> Postcondition:
    return VolumeGone(volume).as_postcondition(_("Volume {volume} does not exist").format(volume=volume))


def has_bricks(volume: str, bricks: Sequence[str], *, set_size: int = 0) -> Postcondition:
    """Require that the bricks belong to the volume and, if `set_size` is given, that its sets have that size."""
    description = ngettext("{bricks} is a brick of {volume}", "{bricks} are bricks of {volume}", len(bricks))
    check = BricksAre(volume, set_size or None, present=tuple(bricks))
    return check.as_postcondition(description.format(bricks=summarize_names(bricks), volume=volume))


def lacks_bricks(volume: str, bricks: Sequence[str], *, set_size: int = 0) -> Postcondition:
    description = ngettext(
        "{bricks} is no longer part of {volume}", "{bricks} are no longer part of {volume}", len(bricks)
    )
    check = BricksAre(volume, set_size or None, absent=tuple(bricks))
    return check.as_postcondition(description.format(bricks=summarize_names(bricks), volume=volume))


def bricks_respond(volume: str, bricks: Sequence[str]) -> Postcondition:
    description = ngettext("{bricks} is online and responding", "{bricks} are online and responding", len(bricks))
    check = BricksRespond(volume, tuple(bricks))
    return check.as_postcondition(description.format(bricks=summarize_names(bricks)), timeout=BRICK_START_TIMEOUT)


def brick_stopped(volume: str, brick: str) -> Postcondition:
    return BrickStopped(volume, brick).as_postcondition(_("{brick} is stopped").format(brick=brick))


def no_rebalance(volume: str) -> Postcondition:
    description = _("No rebalance of {volume} is running").format(volume=volume)
    return TaskEnded(volume, TaskKind.REBALANCE).as_postcondition(description)


def no_removal(volume: str) -> Postcondition:
    description = _("No bricks are being removed from {volume}").format(volume=volume)
    return TaskEnded(volume, TaskKind.REMOVE_BRICK).as_postcondition(description)


def option_is(scope: str, option: str, value: str | None) -> Postcondition:
    """Require that an option of a volume, or of "all", has this value. None means its default."""
    text = _("{option} has its default value") if value is None else _("{option} is {value}")
    return OptionIs(scope, option, value).as_postcondition(text.format(option=option, value=value))


def option_is_off(volume: str, option: str) -> Postcondition:
    """Require that an option that defaults to off is either off or unset."""
    description = _("{option} is {value}").format(option=option, value="off")
    return OptionIs(volume, option, "off", may_be_unset=True).as_postcondition(description)


def peer_is_member(host: str, *, member: bool) -> Postcondition:
    text = _("{host} is in the pool") if member else _("{host} is not in the pool")
    return PeerMembership(host, member).as_postcondition(text.format(host=host))


def directory_exists(path: str) -> Postcondition:
    return command_succeeds(_("The directory {path} exists").format(path=path), Command(("test", "-d", path)))


def path_is_free(path: str) -> Postcondition:
    return command_succeeds(_("{path} does not exist").format(path=path), Command(("test", "!", "-e", path)))


def task_postcondition(background_task: str, args: Mapping[str, str]) -> Postcondition:
    """Return the postcondition that holds once the step's `background_task` has finished successfully.

    `args` are those of the step.
    """
    results = {
        WaitFor.BITROT_HEALED: _("The rebuilt replicas match the good ones"),
        WaitFor.BRICKS_ONLINE: _("All bricks of {volume} on connected peers are online"),
        WaitFor.NEW_BRICK_HEALED: _("No heals are pending in the set of {brick}"),
        WaitFor.NEW_BRICK_ONLINE: _("{brick} is online"),
        WaitFor.NEW_BRICK_VERIFIED: _("{brick} has the same files as the other bricks of its set"),
        WaitFor.GEO_SESSION_PAUSED: _("All workers of the session are paused"),
        WaitFor.GEO_SESSION_STARTED: _("All workers of the session are active or passive"),
        WaitFor.GEO_SESSION_STOPPED: _("All workers of the session are stopped"),
        WaitFor.GLUSTERD_RESPONDING: _("glusterd on {node} is responding and its bricks are online"),
        WaitFor.HEAL_FINISHED: _("No heals are pending in {volume}"),
        WaitFor.OPTION_APPLIED: _("{option} has the new value"),
        WaitFor.PEER_JOINED: _("All peers report {host} as connected"),
        WaitFor.PEER_LEFT: _("No peer lists {peer} any longer"),
        WaitFor.PEER_REPAIRED: _("{node} is a connected peer with the pool's configuration"),
        WaitFor.PEER_HOSTNAME_KNOWN: _("All peers know the name {host}"),
        WaitFor.REBALANCE_FINISHED: _("The rebalance of {volume} has completed without failures"),
        WaitFor.ORPHANED_REBALANCE_FINISHED: _("No rebalance process for {volume} is running on {node}"),
        WaitFor.BRICKS_DRAINED: _("All files have been moved off the bricks"),
        WaitFor.COPIES_IDENTICAL: _("All replicas of the entries are identical"),
        WaitFor.SPLIT_BRAIN_RESOLVED: _("The entry is no longer in split-brain"),
    }
    return verified_by_task_waiter(results[background_task].format_map(args))
