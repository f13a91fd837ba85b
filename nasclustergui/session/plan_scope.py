"""The resource paths of plans about nodes, and the subsystems that a plan may have changed. No I/O.

A plan lists the resources that it changes as paths in `Plan.locked_resources`. Plans whose paths overlap never run
together. These are not file paths: "node/NAME/system" stands for a node's /etc/hosts and systemd units, and "node/NAME"
for everything on that node.
"""

from collections.abc import Collection, Iterable

from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.resource_paths import resource_path, resources_overlap


def system_resource_paths(node: str, steps: Iterable[Step]) -> tuple[str, ...]:
    """Return the system paths (host names, services) of the node and of every other node that the steps change.

    Bricks are not included, because work on them can take days.
    """
    # A GlusterFS step only uses its node to run the gluster CLI, and does not change that node's system.
    others = (step.node for step in steps if step.node and step.driver != "gluster")
    return tuple(resource_path("node", name, "system") for name in dict.fromkeys((node, *others)))


def membership_resource_paths(node: str, steps: Iterable[Step]) -> tuple[str, ...]:
    """Return the paths for adding or removing a node: the node, its bricks, and the other nodes' systems."""
    _own_system, *other_systems = system_resource_paths(node, steps)
    return (resource_path("node", node), *other_systems)


def subsystems_changed_by(plan: Plan, subsystems: Collection[str]) -> set[str]:
    """Return the subsystems that the plan may have changed. A step that belongs to none of them may affect all."""
    drivers = {step.driver for step in plan.steps}
    affects_all = not drivers <= set(subsystems)
    return {
        name
        for name in subsystems
        if affects_all or name in drivers or resources_overlap(plan.locked_resources, (name,))
    }
