"""Commands and steps that change systemd units."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from enum import StrEnum

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.postcondition import Postcondition, unit_is_active, unit_is_enabled
from nasclustergui.machines.postconditions import unit_is_disabled, unit_is_stopped
from nasclustergui.machines.scripts import shell

UNIT_TIMEOUT = 180.0  # Seconds. By default, systemd allows a unit 90 to stop and 90 to start.
DAEMON_RELOAD = Command(("systemctl", "daemon-reload"))
_ENABLE_AND_RESTART = 'systemctl daemon-reload && systemctl enable "$@" && systemctl restart "$@"'


class UnitVerb(StrEnum):
    """What to do with a unit. Except for ENABLE_AND_RESTART, the values are the arguments of `systemctl`."""

    START = "start"
    STOP = "stop"
    RESTART = "restart"
    RELOAD = "reload"
    RESET_FAILED = "reset-failed"
    ENABLE = "enable"
    DISABLE = "disable"
    ENABLE_NOW = "enable --now"
    DISABLE_NOW = "disable --now"
    ENABLE_AND_RESTART = "enable and restart"  # Reloads systemd first, so that newly written files take effect.


_PROMISED_STATES: Mapping[UnitVerb, tuple[Callable[[str], Postcondition], ...]] = {
    UnitVerb.START: (unit_is_active,),
    UnitVerb.STOP: (unit_is_stopped,),
    UnitVerb.RESTART: (unit_is_active,),
    UnitVerb.RELOAD: (unit_is_active,),
    UnitVerb.RESET_FAILED: (),
    UnitVerb.ENABLE: (unit_is_enabled,),
    UnitVerb.DISABLE: (unit_is_disabled,),
    UnitVerb.ENABLE_NOW: (unit_is_active, unit_is_enabled),
    UnitVerb.DISABLE_NOW: (unit_is_stopped, unit_is_disabled),
    UnitVerb.ENABLE_AND_RESTART: (unit_is_active, unit_is_enabled),
}


def unit_command(verb: UnitVerb, *units: str, wait: bool = True, timeout: float = UNIT_TIMEOUT) -> Command:
    """Return the `systemctl` command. Without `wait`, it returns as soon as systemd has queued the job."""
    options = [] if wait else ["--no-block"]
    if any(unit.startswith("-") for unit in units):
        options.append("--")
    if verb is UnitVerb.ENABLE_AND_RESTART:
        return shell(_ENABLE_AND_RESTART, *options, *units, timeout=timeout)
    return Command(("systemctl", *verb.split(), *options, *units), timeout=timeout)


def unit_step(
    node: str,
    title: str,
    verb: UnitVerb,
    *units: str,
    undo: UnitVerb | None = None,
    undo_text: str = "",
    risk: Risk = Risk.SAFE,
    wait: bool = True,
    timeout: float = UNIT_TIMEOUT,
    driver: str = "nodes",
) -> Step:
    """Return a step that runs `unit_command` and verifies the state that the verb promises.

    `undo` is the verb that restores the earlier state. Without `wait`, the caller must add the postconditions.
    """
    step = Step(
        title,
        node,
        unit_command(verb, *units, wait=wait, timeout=timeout),
        driver=driver,
        risk=risk,
        undo_text=undo_text,
        postconditions=_postconditions(verb, units) if wait else (),
    )
    if undo is None:
        return step
    return replace(
        step,
        undo_text=undo_text or _("Reversible"),
        undo_command=unit_command(undo, *units, timeout=timeout),
        undo_postconditions=_postconditions(undo, units),
    )


def _postconditions(verb: UnitVerb, units: Sequence[str]) -> tuple[Postcondition, ...]:
    return tuple(require(unit) for unit in units for require in _PROMISED_STATES[verb])
