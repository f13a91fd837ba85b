"""The swarm's part of the plans that add a node to the cluster, drain it, undrain it or remove it. No I/O."""

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Risk
from nasclustergui.machines.service_catalog import DOCKER, SWARM_PORT, ServiceNodes
from nasclustergui.subsystem import LifecycleEvent, LifecycleSteps
from nasclustergui.subsystems.docker.model import Availability, DockerState
from nasclustergui.subsystems.docker.plans.swarm import join_address, plan_availability, plan_join, plan_leave


def lifecycle_steps(state: DockerState, node: str, event: LifecycleEvent) -> LifecycleSteps:
    """Return the swarm steps for a node that joins, is drained, is undrained or leaves.

    If the swarm cannot be changed, a removal is blocked. Other events proceed with a warning.
    """
    member = state.member_on(node)
    engine = state.engine(node)
    if (
        not state.swarm_id
        or (member is None) != (event == LifecycleEvent.JOIN)  # only a non-member can join; the rest need a member
        or engine is None
        or (engine.docker_missing and event != LifecycleEvent.LEAVE)  # a dead member may never have been seen running
    ):
        return LifecycleSteps()
    try:
        if member is None:
            plan = plan_join(state, (node,), as_manager=False, cluster="")
        elif event == LifecycleEvent.LEAVE:
            plan = plan_leave(state, member.name, cluster="")
        else:
            availability = Availability.ACTIVE if event == LifecycleEvent.UNDRAIN else Availability.DRAIN
            plan = plan_availability(state, member.name, availability, cluster="")
    except AlreadyInEffect:
        return LifecycleSteps()
    except InvalidInput as error:
        if event == LifecycleEvent.LEAVE:
            return LifecycleSteps(blockers=(Problem("docker/leave", Severity.CRITICAL, str(error), error.hint),))
        title = _("The swarm steps are skipped: {reason}").format(reason=str(error).rstrip("."))
        return LifecycleSteps(consequences=(Consequence(Severity.WARN, title, error.hint),))
    if event == LifecycleEvent.LEAVE and plan.risk is Risk.DESTRUCTIVE:
        title = _("Removing {node} would destroy the swarm")
        text = _("Promote another node first, or destroy the swarm separately.")
        return LifecycleSteps(blockers=(Problem("docker/leave", Severity.CRITICAL, title.format(node=node), text),))
    if member is not None:
        return LifecycleSteps(plan.steps, plan.consequences)
    swarm_nodes = (node, *(other.profile_node for other in state.members_by_id.values() if other.profile_node))
    return LifecycleSteps(
        plan.steps,
        plan.consequences,
        required_ports=((join_address(state), SWARM_PORT),),
        joined_services=(ServiceNodes(DOCKER, swarm_nodes),),
    )
