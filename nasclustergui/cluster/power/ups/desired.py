"""The UPS's part in the desired state of the nodes, and in the removal of one."""

from collections.abc import Iterator, Mapping

from nasclustergui.cluster.power.ups.plans import removal_steps
from nasclustergui.cluster.power.ups.read_new_nodes import read_ups_extension
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence
from nasclustergui.machines.ups import NutState, read_nut_states
from nasclustergui.session.session import Session
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystem.desired import NeedCause, NodeNeed


def read_ups_needs(session: Session, job: Job) -> Iterator[NodeNeed]:
    """Yield what a rebuild would give each node without NUT."""
    states = read_nut_states([session.nodes[name] for name in session.nodes], job)
    if not any(nut.is_managed for nut in states.values()):
        return
    for node, nut in states.items():
        if nut.is_managed or nut.foreign_files or nut.error:
            continue
        extension = read_ups_extension(session, [node], job)
        if extension.steps:
            *steps, last = extension.steps
            yield NodeNeed(
                key=f"nodes/ups/{node}",
                title=_("UPS"),
                node=node,
                cause=NeedCause.NEW_NODE,
                steps=(*steps, last.with_postconditions(*extension.postconditions)),
                consequences=extension.consequences,
            )


def ups_leave_steps(states: Mapping[str, NutState], node: str) -> LifecycleSteps:
    """Refuse to remove the node with the data cable. Any other must no longer run the cluster's shutdown script."""
    own = states[node]
    clients = [nut for name, nut in states.items() if name != node and nut.is_managed]
    advice = _("Connect the data cable to another node, remove the UPS setup, and set it up again there.")
    if own.is_managed_server and clients:
        title = _("The other nodes learn of a power failure from {node}.").format(node=node)
        return LifecycleSteps(blockers=(Problem("ups/leave", Severity.CRITICAL, title, advice),))
    if own.error and clients and not any(nut.is_logged_in for nut in clients):
        warning = Consequence(Severity.WARN, _("The nodes no longer shut down on low battery"), advice)
        return LifecycleSteps(consequences=(warning,))
    return LifecycleSteps(tuple(removal_steps(node, own)) if own.is_managed and not own.foreign_files else ())
