"""The steps that install the program for limits per user, and that run it."""

from collections.abc import Collection, Iterable

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.units import format_size
from nasclustergui.machines.programs.catalog import USER_LIMITS
from nasclustergui.machines.programs.steps import forced_removal_step, program_step
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystems.share.config.parameters import user_limit
from nasclustergui.subsystems.share.model.shares import USER_LIMIT_PROGRAM, SmbShare

TIMER = "nascluster-homes.timer"


def installation_steps(nodes: Iterable[str]) -> tuple[Step, ...]:
    """The steps are safe to repeat."""
    title = _("Install the program for limits per user")
    steps = []
    for node in nodes:
        steps.append(program_step(USER_LIMITS, node, title))
        start_title = _("Start and enable {unit}").format(unit=TIMER)
        steps.append(unit_step(node, start_title, UnitVerb.ENABLE_AND_RESTART, TIMER))
    return in_parallel(title, steps)


def installation_steps_for(shares: Collection[SmbShare], nodes: Iterable[str]) -> tuple[Step, ...]:
    return installation_steps(nodes) if any(map(user_limit, shares)) else ()


def program_removal_step(node: str) -> Step:
    return forced_removal_step(USER_LIMITS, node)


def apply_step(node: str, share: SmbShare, *, risk: Risk = Risk.SAFE) -> Step:
    """Give all existing folders the share's limit per user, or none. The registry must have that setting already."""
    size = user_limit(share)

    def command(operation: str, timeout: float | None) -> Command:
        return Command((*USER_LIMIT_PROGRAM, operation, "--", share.name, share.path, str(size)), timeout=timeout)

    title = _("Limit each folder in {path} to {size}") if size else _("Remove the limits of the folders in {path}")
    expected = _("Each folder in {path} has a limit of {size}") if size else _("No folder in {path} has a limit")
    texts = {"path": share.path, "size": format_size(size)}
    step = Step(title.format(**texts), node, command("apply", timeout=None), driver="nodes", risk=risk)
    return step.with_postconditions(command_succeeds(expected.format(**texts), command("has-limit", timeout=60.0)))
