"""Builds the plan that undoes a finished change from the undo commands of its steps.

Two entries in a step's `args` affect its undo:

- "undo": `UNDO_ONLY_WHILE_RUNNING` if the undo only stops work in progress, such as a rebalance.
- "undo_check": the precondition that the driver checks before the undo, with "old" and "new" swapped.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import AccessEffect, Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import TASK_WAITER_VERIFIER

UNDO_ONLY_WHILE_RUNNING = "only while it runs"
_DESTRUCTIVE_VERBS = frozenset({"delete", "detach", "disable"})  # Disabling quotas discards their limits.
_INTERRUPTING_VERBS = frozenset({"stop", "pause", "deactivate", "remove", "revoke", "off"})


def undo_plan(plan: Plan) -> Plan | None:
    """Return the plan that reverses a finished one, or None unless every step can still be undone.

    Undo commands that are shell scripts do not qualify: they clean up after a cancelled plan, and only then.
    """
    steps = tuple(_undo_step(step) for step in reversed(plan.steps) if step.undo_command is not None)
    if not steps or len(steps) != len(plan.steps) or not all(map(_is_undoable_later, plan.steps)):
        return None
    if not any(step.postconditions for step in steps):
        reason = _("The original plan does not say how to verify its undo.")
        steps = (*steps[:-1], replace(steps[-1], unverified_reason=reason))
    can_redo = all(step.undo_command is not None for step in steps)
    undo = _("Apply the change again.") if can_redo else _("The change must be planned again.")
    return Plan(
        title=_undo_title(plan.title),
        cluster=plan.cluster,
        steps=steps,
        consequences=(*plan.undo_gains, *_consequences(Risk.worst(*(step.risk for step in steps)))),
        undo_text=undo,
        confirmation_name=plan.confirmation_name,
        locked_resources=plan.locked_resources,
        estimated_seconds=plan.estimated_seconds,
        icon="undo-2",
        takes_cluster_lock=plan.takes_cluster_lock,
        undo_gains=tuple(each for each in plan.access_changes if each.access_effect is not AccessEffect.DISCONNECTS),
    )


def cleanup_steps(steps: Sequence[Step]) -> tuple[Step, ...]:
    """Return steps that undo the given ones in reverse order. They run however the plan ends."""
    undo_steps = (_undo_step(step) for step in reversed(steps) if step.undo_command is not None)
    return tuple(
        replace(
            step,
            undo_command=None,
            undo_text="",
            undo_title="",
            undo_postconditions=(),
            precondition="",
            is_cleanup=True,
        )
        for step in undo_steps
    )


def _is_undoable_later(step: Step) -> bool:
    script = step.undo_command is not None and step.undo_command.argv[:1] == ("sh",)
    return not script and step.driver_args.get("undo") != UNDO_ONLY_WHILE_RUNNING


def _undo_step(step: Step) -> Step:
    assert step.undo_command is not None
    risk = _undo_risk(step, step.undo_command)
    has_hidden_input = step.command.has_secret or step.command.stdin  # Input that is not in the arguments.
    # An undo step never waits for a background task, so it cannot verify what only that wait observes.
    verifiable = tuple(condition for condition in step.postconditions if condition.verifier != TASK_WAITER_VERIFIER)
    redo = None if has_hidden_input or risk is Risk.DESTRUCTIVE else step.command
    return replace(
        step,
        title=step.undo_title or _undo_title(step.title),
        undo_title=step.title if step.undo_title else "",
        file_change=None,
        daemon_stop=None,
        command=step.undo_command,
        risk=risk,
        undo_text=_("Undo: apply the change again") if redo else _("Cannot be undone"),
        undo_command=redo,
        precondition=step.driver_args.get("undo_check", ""),
        background_task="",
        auto_confirmed_prompts=(),
        driver_args=_swap_old_and_new(step.driver_args),
        postconditions=step.undo_postconditions,
        undo_postconditions=verifiable if redo else (),
        unverified_reason="",
        parallel_group="",
    )


def _undo_risk(step: Step, undo: Command) -> Risk:
    if "new" in step.driver_args:  # A setting, whose value could be mistaken for a verb.
        return step.risk
    arguments = {str(word) for word in undo.argv}
    if arguments & _DESTRUCTIVE_VERBS:
        return Risk.DESTRUCTIVE
    return Risk.worst(Risk.CAUTION if arguments & _INTERRUPTING_VERBS else Risk.SAFE, step.risk)


def _swap_old_and_new(args: Mapping[str, str]) -> dict[str, str]:
    """Swap the old and the new value. An empty value counts as not set."""
    if not {"old", "new"} <= args.keys():
        return dict(args)
    was_set = {"was_set": "yes" if args["new"] else ""} if "was_set" in args else {}
    return {**args, **was_set, "old": args["new"], "new": args["old"]}


def _undo_title(title: str) -> str:
    """Add the prefix "Undo:" to a title, or remove it if it is already there."""
    template = _("Undo: {title}")
    before, _place, after = template.partition("{title}")
    if title.startswith(before) and title.endswith(after):
        return title.removeprefix(before).removesuffix(after)
    return template.format(title=title)


def _consequences(risk: Risk) -> tuple[Consequence, ...]:
    restored = Consequence(Severity.INFO, _("The previous state is restored"))
    if risk is Risk.DESTRUCTIVE:
        title = _("The resources that the change created are deleted")
        return (Consequence(Severity.CRITICAL, title, _("All data stored in these resources is lost as well.")),)
    if risk is Risk.CAUTION:
        return (Consequence(Severity.WARN, _("Access to the affected resources may be interrupted")), restored)
    return (restored,)
