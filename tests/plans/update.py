"""Example plans that update a cluster."""

from collections.abc import Iterator

from nasclustergui.cluster.update.plans import UpdateFacts, plan_update_cluster
from nasclustergui.core.plan import Plan
from nasclustergui.subsystem.desired import NeedCause, NodeNeed
from nasclustergui.subsystems.gluster.boot_guard.program import boot_guard_steps

NEED = NodeNeed(
    "gluster/program/node1/boot-guard", "Boot guard", "node1", NeedCause.NEW_NODE, boot_guard_steps("node1")
)


def examples() -> Iterator[Plan]:
    yield plan_update_cluster(UpdateFacts(needs=(NEED,)), "lab")
