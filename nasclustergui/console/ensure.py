"""Idempotent changes: the `--ensure` option and the `changed` field.

The rules are the same for every command that makes a change. A plan function raises AlreadyInEffect if there is nothing
to do, and NameTaken if the name belongs to something else. Without `--ensure` both count as invalid input. With it, the
first is a success without changes, and the second has its own exit status.
"""

from argparse import Namespace
from collections.abc import Iterable
from typing import Any

from nasclustergui.console.exit_codes import Exit, exit_code
from nasclustergui.console.terminal import print_json, print_line
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NasError, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.outcome import StepOutcome, StepState
from nasclustergui.core.plan import Plan

# Commands whose goal is that the named object no longer exists.
_REMOVAL_COMMANDS = frozenset(
    {
        "delete",
        "deregister",
        "detach",
        "force-leave",
        "remove",
        "remove-server",
        "revoke",
        "undo-join",
    }
)


def is_already_ensured(options: Namespace, error: NasError) -> bool:
    """Return whether `--ensure` was given and the error means that the requested state is already in effect."""
    if not getattr(options, "ensure", False):
        return False
    return isinstance(error, AlreadyInEffect) or (isinstance(error, NotFound) and _is_removal(options))


def exit_status(options: Namespace, error: NasError) -> Exit:
    if getattr(options, "ensure", False) and isinstance(error, NameTaken):
        return Exit.TAKEN
    return exit_code(error)


def cause_for_ensure_option(error: NasError) -> InvalidInput | None:
    """Return the error's cause if it matters to `--ensure`, or None.

    Just before a plan runs, it is rebuilt under the cluster lock. That may reveal that someone else has already made
    the change or taken the name.
    """
    cause = error.__cause__
    return cause if isinstance(cause, AlreadyInEffect | NameTaken | NotFound) else None


def reject_noop_plan(plan: Plan) -> None:
    """Raise AlreadyInEffect if every step equals its own undo command, which means that it changes nothing."""
    if plan.steps and all(step.undo_command == step.command for step in plan.steps):
        raise AlreadyInEffect(_("Already in effect: {plan}.").format(plan=plan.title))


def made_changes(outcomes: Iterable[StepOutcome]) -> bool | None:
    """Return whether the steps changed anything, or None if that is unknown."""
    outcomes = tuple(outcomes)
    if any(outcome.state in (StepState.DONE, StepState.NOT_IN_EFFECT) for outcome in outcomes):
        return True
    return None if any(_may_have_changed(outcome) for outcome in outcomes) else False


def print_unchanged(options: Namespace, text: str, **extra: Any) -> Exit:
    """Print the result of a command that had nothing to do. Keyword arguments are added to the JSON output."""
    if options.json:
        print_json({"state": "done", "changed": False, "reason": text, "steps": [], **extra})
    elif options.script:
        print_line("#!/bin/sh")
        print_line("# " + _("Nothing to do: {reason}").format(reason=text))
    else:
        print_line(text)
    return Exit.OK


def _is_removal(options: Namespace) -> bool:
    subcommand = options.kind
    nested_subcommand = getattr(options, "action", "")
    words = {subcommand, nested_subcommand}
    if "geo-replication" in words:
        words = set(options.words[1:2])  # Its second positional argument is the action.
    return bool(words & _REMOVAL_COMMANDS)


def _may_have_changed(outcome: StepOutcome) -> bool:
    """Return whether the step's outcome is unknown, or it failed after its command succeeded."""
    started = outcome.state in (StepState.UNKNOWN, StepState.RUNNING)
    return started or (outcome.state is StepState.FAILED and outcome.exit_code == 0)
