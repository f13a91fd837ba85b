"""What plans about nodes touch, and which subsystems a plan may have changed. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.things import share, thing


def machines(node: str, steps: Iterable[Step]) -> tuple[str, ...]:
    """The node's own system, and that of every other one on which something changes: its names, its services.

    Its bricks are not among them: work on those may take days.
    """
    others = (step.node for step in steps if step.node and step.driver != "gluster")  # that may run its CLI anywhere
    return tuple(thing("node", name, "system") for name in dict.fromkeys((node, *others)))


def coming_or_going(node: str, steps: Iterable[Step]) -> tuple[str, ...]:
    """All of the node, its bricks too, and the systems of the others."""
    return (thing("node", node), *machines(node, steps)[1:])


def changed_by(plan: Plan, subsystems: Collection[str]) -> set[str]:
    """Those of them that it may have changed. A step that is none of theirs may do anything to a machine."""
    drivers = {step.driver for step in plan.steps}
    anything = not drivers <= set(subsystems)
    return {name for name in subsystems if anything or name in drivers or share(plan.touches, (name,))}
