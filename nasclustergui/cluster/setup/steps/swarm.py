"""Steps that create the swarm and join the nodes to it. The cluster's managers are also Swarm managers."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.cluster.setup.model import SetupFacts, SetupMachineFacts, SetupPart
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.docker.model import DockerEngine, DockerState
from nasclustergui.subsystems.docker.plans import require_engine, require_manager_node
from nasclustergui.subsystems.docker.plans.swarm import join_step, plan_init


def docker_steps(machine: SetupMachineFacts) -> Iterator[Step]:
    if SetupPart.SWARM in machine.pending_parts and not machine.system.is_active_and_enabled("docker"):
        yield unit_step(machine.name, _("Start Docker"), UnitVerb.ENABLE_NOW, "docker")


def swarm_steps(facts: SetupFacts) -> LifecycleSteps:
    state = facts.docker
    if state is None:
        return LifecycleSteps()
    joining = [machine for machine in facts.machines_needing(SetupPart.SWARM) if not _is_member(state, machine)]
    joining.sort(key=lambda machine: not machine.is_manager)
    steps: list[Step] = []
    if state.swarm_id or len(joining) < len(facts.machines):
        address = require_engine(state, require_manager_node(state)).address
    else:
        first = joining.pop(0)
        address = first.address
        installed = replace(state, engines=(DockerEngine(first.name),))
        steps += plan_init(installed, first.name, address, cluster="").steps
    steps += (join_step(machine.name, address, as_manager=machine.is_manager) for machine in joining)
    return LifecycleSteps(tuple(steps))


def _is_member(state: DockerState, machine: SetupMachineFacts) -> bool:
    """Return whether the machine is in the cluster's swarm. Raises InvalidInput if it is in another one."""
    engine = state.engine(machine.name)
    if engine is None or engine.local_node_state == "inactive":
        return False
    if engine.swarm_node_id not in state.members_by_id:
        text = _("{node} is in another swarm, or is still joining this one.").format(node=machine.name)
        raise InvalidInput(text, hint=_("Try again in a moment, or run “docker swarm leave” there."))
    return True
