"""A helper for the most common kind of plan: a single gluster command on a single volume."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.plans.steps import SUCCESS_MARKER, command_node, gluster_step, volume_resources


def plan_change(
    volume: Volume,
    state: GlusterState,
    cluster: str,
    title: str,
    command: Command,
    consequences: Sequence[Consequence],
    *,
    icon: str,
    check: str = "same_volume volume_started",
    args: Mapping[str, str] | None = None,
    undo: Command | None = None,
    undo_text: str = "",
    undo_advice: str = "",
    risk: Risk = Risk.SAFE,
    prompt: str = "",
    follow: str = "",
    seconds: float | None = 3.0,
    cancel: str = "",
    touches: tuple[str, ...] = (),
    expect: str = SUCCESS_MARKER,
    verify: Sequence[Postcondition] = (),
    verify_undo: Sequence[Postcondition] = (),
    unverified: str = "",
) -> Plan:
    """Return a plan that runs one gluster command on a volume.

    Args:
        check: The names of the preconditions that are tested just before the command, separated by spaces.
        follow: The name of the function that waits for the work that the command starts.
        args: Arguments for `check` and `follow`, in addition to the volume's name and UUID.
        undo: The command that reverses the step if the job is cancelled during it.
        undo_text: A short note beside the step on whether or how it can be undone, such as "Undo: stop the volume".
        undo_advice: A sentence that tells the user how to reverse the whole plan.
        prompt: The CLI's confirmation prompt, which script mode answers with yes.
        seconds: The estimated duration.
        cancel: A sentence on what cancelling the plan leaves behind.
        touches: The resource paths that the plan locks against other plans. Defaults to the volume's settings.
        expect: Text that the output must contain when the plan is exported as a script.
        verify: The command's postconditions.
        verify_undo: The postconditions of its undo.
        unverified: Why there can be no postcondition.
    """
    step_args = {"volume": volume.name, "id": volume.uuid, **(args or {})}
    node = command_node(state)
    step = gluster_step(
        title,
        node,
        command,
        check,
        args=step_args,
        undo_text=undo_text,
        undo=undo,
        risk=risk,
        follow=follow,
        prompt=prompt,
        expect=expect,
    )
    step = replace(step.verified_by(*verify, undo=verify_undo), unverified=unverified)
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=tuple(consequences),
        undo=undo_advice,
        confirmation_name=volume.name,
        touches=touches or volume_resources(volume.name),
        seconds=seconds,
        cancel_effect=cancel,
        icon=icon,
    )
