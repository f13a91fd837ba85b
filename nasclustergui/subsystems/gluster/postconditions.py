"""Postconditions shared by GlusterFS plans. `verification/driver.py` verifies them.

A `Postcondition` consists of a description, the name of the function that verifies it, and that function's arguments.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.postcondition import Postcondition, command_succeeds, verified_by_task_waiter
from nasclustergui.subsystems.gluster.step_conditions import WaitFor

BRICK_START_TIMEOUT = 45.0  # seconds


def volume_started(volume: str) -> Postcondition:
    description = _("Volume {volume} is started").format(volume=volume)
    return Postcondition(description, "volume_status_is", {"volume": volume, "started": "yes"})


def volume_stopped(volume: str) -> Postcondition:
    description = _("Volume {volume} is stopped").format(volume=volume)
    return Postcondition(description, "volume_status_is", {"volume": volume, "started": ""})


def volume_exists(volume: str) -> Postcondition:
    return Postcondition(_("Volume {volume} exists").format(volume=volume), "volume_status_is", {"volume": volume})


def volume_deleted(volume: str) -> Postcondition:
    return Postcondition(_("Volume {volume} does not exist").format(volume=volume), "volume_gone", {"volume": volume})


def has_bricks(volume: str, bricks: Sequence[str], *, set_size: int = 0) -> Postcondition:
    """Require that the bricks belong to the volume and, if `set_size` is given, that its sets have that size."""
    description = ngettext("{bricks} is a brick of {volume}", "{bricks} are bricks of {volume}", len(bricks))
    args = {"volume": volume, "present": "\n".join(bricks), "set_size": str(set_size or "")}
    return Postcondition(description.format(bricks=summarize_names(bricks), volume=volume), "bricks_are", args)


def lacks_bricks(volume: str, bricks: Sequence[str], *, set_size: int = 0) -> Postcondition:
    description = ngettext(
        "{bricks} is no longer part of {volume}", "{bricks} are no longer part of {volume}", len(bricks)
    )
    args = {"volume": volume, "absent": "\n".join(bricks), "set_size": str(set_size or "")}
    return Postcondition(description.format(bricks=summarize_names(bricks), volume=volume), "bricks_are", args)


def bricks_respond(volume: str, bricks: Sequence[str]) -> Postcondition:
    description = ngettext("{bricks} is online and responding", "{bricks} are online and responding", len(bricks))
    args = {"volume": volume, "bricks": "\n".join(bricks)}
    return Postcondition(
        description.format(bricks=summarize_names(bricks)), "bricks_respond", args, timeout=BRICK_START_TIMEOUT
    )


def brick_stopped(volume: str, brick: str) -> Postcondition:
    args = {"volume": volume, "brick": brick}
    return Postcondition(_("{brick} is stopped").format(brick=brick), "brick_stopped", args)


def no_rebalance(volume: str) -> Postcondition:
    description = _("No rebalance of {volume} is running").format(volume=volume)
    return Postcondition(description, "task_ended", {"volume": volume, "task": "rebalance"})


def no_removal(volume: str) -> Postcondition:
    description = _("No bricks are being removed from {volume}").format(volume=volume)
    return Postcondition(description, "task_ended", {"volume": volume, "task": "remove-brick"})


def option_is(scope: str, option: str, value: str | None) -> Postcondition:
    """Require that an option of a volume, or of "all", has this value. None means its default."""
    text = _("{option} has its default value") if value is None else _("{option} is {value}")
    args = {"volume": scope, "option": option} | ({} if value is None else {"value": value})
    return Postcondition(text.format(option=option, value=value), "option_is", args)


def option_is_off(volume: str, option: str) -> Postcondition:
    """Require that an option that defaults to off is either off or unset."""
    description = _("{option} is {value}").format(option=option, value="off")
    return Postcondition(description, "option_is", {"volume": volume, "option": option, "value": "off", "unset": "ok"})


def peer_is_member(host: str, *, member: bool) -> Postcondition:
    text = _("{host} is in the pool") if member else _("{host} is not in the pool")
    return Postcondition(text.format(host=host), "peer_membership", {"host": host, "member": "yes" if member else ""})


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
