"""Postconditions shared by GlusterFS plans. `verification/driver.py` verifies them.

A `Postcondition` consists of a description, the name of the function that verifies it, and that function's arguments.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.postcondition import Postcondition, command_succeeds, observed_by_follow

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


def observed_by(follow: str, args: Mapping[str, str]) -> Postcondition:
    """Return the postcondition that holds once the step's `follow` function has waited for its work successfully.

    `args` are those of the step.
    """
    results = {
        "bitrot_healed": _("The rebuilt replicas match the good ones"),
        "bricks_up": _("All bricks of {volume} on connected peers are online"),
        "disk_heal": _("No heals are pending in the set of {brick}"),
        "disk_up": _("{brick} is online"),
        "disk_verify": _("{brick} has the same files as the other bricks of its set"),
        "georep_paused": _("All workers of the session are paused"),
        "georep_started": _("All workers of the session are active or passive"),
        "georep_stopped": _("All workers of the session are stopped"),
        "glusterd_answers": _("glusterd on {node} is responding and its bricks are online"),
        "heal": _("No heals are pending in {volume}"),
        "option_applied": _("{option} has the new value"),
        "peer_joined": _("All peers report {host} as connected"),
        "peer_left": _("No peer lists {peer} any longer"),
        "peer_mended": _("{node} is a connected peer with the pool's configuration"),
        "peer_named": _("All peers know the name {host}"),
        "rebalance": _("The rebalance of {volume} has completed without failures"),
        "rebalance_left_over": _("No rebalance process for {volume} is running on {node}"),
        "removal": _("All files have been moved off the bricks"),
        "split_brain_equal": _("All replicas of the entries are identical"),
        "split_brain_resolved": _("The entry is no longer in split-brain"),
    }
    return observed_by_follow(results[follow].format_map(args))
