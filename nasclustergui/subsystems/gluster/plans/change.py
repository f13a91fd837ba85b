"""A helper for the most common kind of plan: a single gluster command on a single volume."""

from collections.abc import Sequence
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.plan import Consequence, Plan, Risk
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.subsystems.gluster.checks import Preconditions
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.plans.steps import (
    SUCCESS_MARKER,
    gluster_step,
    pick_command_node,
    volume_resources,
)


def plan_change(
    volume: Volume,
    state: GlusterState,
    cluster: str,
    title: str,
    command: Command,
    consequences: Sequence[Consequence],
    *,
    icon: str,
    preconditions: Preconditions,
    undo: Command | None = None,
    undo_text: str = "",
    undo_advice: str = "",
    risk: Risk = Risk.SAFE,
    auto_confirmed_prompt: str = "",
    background_task: str = "",
    estimated_seconds: float | None = 3.0,
    cancel_effect_text: str = "",
    locked_resources: tuple[str, ...] = (),
    export_success_marker: str = SUCCESS_MARKER,
    postconditions: Sequence[Postcondition] = (),
    undo_postconditions: Sequence[Postcondition] = (),
    unverified_reason: str = "",
) -> Plan:
    """Return a plan that runs one gluster command on a volume.

    Args:
        preconditions: The checks that are tested in order just before the command.
        background_task: The name of the function that waits for the work that the command starts.
        undo: The command that reverses the step if the job is cancelled during it.
        undo_text: A short note beside the step on whether or how it can be undone, such as "Undo: stop the volume".
        undo_advice: A sentence that tells the user how to reverse the whole plan.
        auto_confirmed_prompt: The CLI's confirmation prompt, which script mode answers with yes.
        estimated_seconds: The estimated duration.
        cancel_effect_text: A sentence on what cancelling the plan leaves behind.
        locked_resources: The resource paths locked against other plans. Defaults to the volume's settings.
        export_success_marker: Text that the output must contain when the plan is exported as a script.
        postconditions: The command's postconditions.
        undo_postconditions: The postconditions of its undo.
        unverified_reason: Why there can be no postcondition.
    """
    node = pick_command_node(state)
    step = gluster_step(
        title,
        node,
        command,
        preconditions,
        undo_text=undo_text,
        undo=undo,
        risk=risk,
        background_task=background_task,
        auto_confirmed_prompt=auto_confirmed_prompt,
        export_success_marker=export_success_marker,
    )
    step = replace(
        step.with_postconditions(*postconditions, after_undo=undo_postconditions), unverified_reason=unverified_reason
    )
    return Plan(
        title=title,
        cluster=cluster,
        steps=(step,),
        consequences=tuple(consequences),
        undo_text=undo_advice,
        confirmation_name=volume.name,
        locked_resources=locked_resources or volume_resources(volume.name),
        estimated_seconds=estimated_seconds,
        cancel_effect_text=cancel_effect_text,
        icon=icon,
    )
