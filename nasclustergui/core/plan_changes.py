"""Compares a confirmed plan with the same plan rebuilt from fresh state."""

import re
from collections.abc import Iterator

from nasclustergui.core.command import Command
from nasclustergui.core.errors import PlanOutdated
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.plan import Plan, Risk, Step, required_confirmation
from nasclustergui.core.profile import Profile

MAX_LISTED = 4  # The number of steps or warnings named in one sentence.
# A warning stays the same if only its numbers change.
_NUMBER_PATTERN = re.compile(r"\d[\d.,\s]*(?:[KMGTPE]i?B|B|%|s|min|h|d)?\b")


class PlanChanged(PlanOutdated):
    """The rebuilt `plan` differs from the confirmed one, so nothing has run. `changes` describes the differences."""

    def __init__(self, plan: Plan, changes: tuple[str, ...]) -> None:
        text = _("The cluster has changed since this plan was shown. Nothing was done. {changes}")
        super().__init__(text.format(changes=" ".join(changes)), hint=_("Review the updated plan."))
        self.plan = plan
        self.changes = changes


def describe_changes(confirmed: Plan, current: Plan, profile: Profile) -> tuple[str, ...]:
    """Describe, in sentences, what the user has not confirmed. Empty if both plans have the same steps and warnings.

    A lower risk does not require a new confirmation.
    """
    return tuple(_iter_changes(confirmed, current, profile))


def _iter_changes(confirmed: Plan, current: Plan, profile: Profile) -> Iterator[str]:
    if Risk.worst(confirmed.step_risk, current.step_risk) is not confirmed.step_risk:
        destructive = current.risk is Risk.DESTRUCTIVE
        yield _("The plan is now destructive.") if destructive else _("The plan now interrupts a service.")
    name = required_confirmation(current, profile)
    if name and name != required_confirmation(confirmed, profile):
        yield _("You must type “{name}” to confirm it.").format(name=name)
    known = {_without_numbers(title) for title in _warnings(confirmed)}
    if new := [title for title in _warnings(current) if _without_numbers(title) not in known]:
        text = ngettext("New warning: {warnings}.", "New warnings: {warnings}.", len(new))
        yield text.format(warnings="; ".join(new[:MAX_LISTED]))
    yield from _step_changes(confirmed, current)


def _warnings(plan: Plan) -> list[str]:
    return [consequence.title for consequence in plan.consequences if consequence.severity >= Severity.WARN]


def _without_numbers(title: str) -> str:
    return _NUMBER_PATTERN.sub("#", title)


def _step_changes(confirmed: Plan, current: Plan) -> Iterator[str]:
    before = [_step_key(step) for step in confirmed.steps]
    after = [_step_key(step) for step in current.steps]
    if before == after:
        return
    added = [step.title for step, key in zip(current.steps, after, strict=True) if key not in before]
    removed = [step.title for step, key in zip(confirmed.steps, before, strict=True) if key not in after]
    if added:
        text = ngettext(
            "One step was added or changed: {steps}.", "{n} steps were added or changed: {steps}.", len(added)
        )
        yield text.format(n=len(added), steps=", ".join(added[:MAX_LISTED]))
    elif removed:
        text = ngettext("One step was removed: {steps}.", "{n} steps were removed: {steps}.", len(removed))
        yield text.format(n=len(removed), steps=", ".join(removed[:MAX_LISTED]))
    else:
        yield _("The order of the steps has changed.")


def _step_key(step: Step) -> tuple[object, ...]:
    """Return what identifies a step for the comparison.

    The node of a `gluster` command is ignored, as any peer can run it.
    """
    node = "" if step.command.argv[0] == "gluster" else step.node
    return (
        node,
        _command_key(step.command),
        _command_key(step.undo_command),
        step.risk,
        step.precondition,
        step.background_task,
        dict(step.driver_args),
    )


def _command_key(command: Command | None) -> tuple[object, ...]:
    return () if command is None else (command.argv, command.stdin, command.stdin_secret)
