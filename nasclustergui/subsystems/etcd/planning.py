"""Builds etcd's steps and plans."""

from collections.abc import Iterable, Mapping

from nasclustergui.core.check import with_preconditions
from nasclustergui.core.command import Command
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.subsystems.etcd.checks import EtcdCheck
from nasclustergui.subsystems.etcd.postconditions import postconditions_of

DRIVER = "etcd"  # the ID of the subsystem that runs these steps


def etcd_step(
    title: str,
    command: Command,
    undo_text: str = "",
    undo_command: Command | None = None,
    risk: Risk = Risk.SAFE,
    preconditions: Iterable[EtcdCheck] = (),
    driver_args: Mapping[str, str] | None = None,
    *,
    background_task: str = "",
    node: str = "",
) -> Step:
    """Build a step that runs on `node` or, by default, on this workstation.

    For a step that runs on this workstation, the postconditions are derived from its command.
    """
    result = Step(
        title=title,
        node=node,
        command=command,
        driver=DRIVER,
        risk=risk,
        undo_text=undo_text,
        undo_command=undo_command,
        background_task=background_task,
        driver_args=driver_args or {},
    )
    result = with_preconditions(result, *preconditions)
    if node:
        return result
    return result.with_postconditions(*postconditions_of(command), after_undo=postconditions_of(undo_command))


def etcd_plan(
    cluster: str,
    step_or_steps: Step | Iterable[Step],
    consequences: Iterable[Consequence],
    undo_text: str = "",
    cancel_effect: str = "",
    title: str = "",
    *,
    icon: str,
    locked_resources: tuple[str, ...] = (),
    estimated_seconds: float | None = 1,
    confirmation_name: str = "",
    rollback_on_failure: bool = False,
    takes_cluster_lock: bool = True,
) -> Plan:
    """Build a plan. Its title defaults to that of the first step.

    `undo_text` describes how to undo the plan, and `cancel_effect_text` what cancelling it midway leaves behind.
    """
    steps = (step_or_steps,) if isinstance(step_or_steps, Step) else tuple(step_or_steps)
    name = title or steps[0].title
    consequences = tuple(consequences)
    return Plan(
        title=name,
        cluster=cluster,
        steps=steps,
        consequences=consequences,
        undo_text=undo_text,
        confirmation_name=confirmation_name,
        locked_resources=locked_resources,
        estimated_seconds=estimated_seconds,
        cancel_effect_text=cancel_effect,
        icon=icon,
        rollback_on_failure=rollback_on_failure,
        takes_cluster_lock=takes_cluster_lock,
    )
