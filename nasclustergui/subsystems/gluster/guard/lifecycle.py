"""Give a joining or rebuilt peer the brick guard if the other nodes have it."""

from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.gluster.guard.model import NodeGuard
from nasclustergui.subsystems.gluster.guard.plans import install_guard_steps
from nasclustergui.subsystems.gluster.guard.read import read_guards


def read_missing_guard_steps(nodes: Nodes, node: str, job: Job) -> tuple[Step, ...]:
    guards = read_guards(nodes, nodes.online_names(), previous={}, job=job)
    own = guards.get(node, NodeGuard())
    if own.is_current or not any(guard.version for guard in guards.values()):
        return ()
    return tuple(install_guard_steps(node, own.version))
