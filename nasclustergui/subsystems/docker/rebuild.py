"""Give a rebuilt node its place in the swarm. See docs/design/rebuild.md."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.service_catalog import DOCKER, ServiceNodes
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.rebuild import RebuildSteps, RebuildTarget, rebuild_obstacle
from nasclustergui.subsystems.docker import postconditions
from nasclustergui.subsystems.docker.commands import docker
from nasclustergui.subsystems.docker.manager import DockerManager
from nasclustergui.subsystems.docker.model import DockerEngine, DockerState, SwarmNode
from nasclustergui.subsystems.docker.plans import docker_step, require_engine, require_manager_node, warning_consequence
from nasclustergui.subsystems.docker.plans.swarm import join_step

# Set on the lost node's entry together with its demotion, so that an interrupted rebuild still knows the role.
FORMER_MANAGER_LABEL = "nascluster.former-manager"


def read_rebuild_steps(cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
    return rebuild_steps(DockerManager(cluster).read(job), target)


def rebuild_steps(state: DockerState, target: RebuildTarget) -> RebuildSteps:
    """The lost node's entry is the only record of its role and labels, so it is removed last."""
    machine = target.machine.name
    survivors = [engine for engine in state.engines if engine.node in target.survivor_names]
    if all(engine.local_node_state == "inactive" for engine in survivors):
        errors = [engine.error for engine in survivors if engine.error and not engine.docker_missing]
        return _left_out(target, *errors) if errors else RebuildSteps()
    entries = _lost_entries(state, target)
    if not entries and state.queried_manager:
        return RebuildSteps()
    try:
        manager = require_manager_node(state, exclude=machine)
    except InvalidInput as error:
        advice = _("Then join {node} to the swarm.").format(node=machine)
        return _left_out(target, error.message_with_hint, advice)
    if not entries:
        return _left_out(target, _("No Swarm manager is responding."))
    engine = state.engine(machine) or DockerEngine(machine)
    has_joined = engine.swarm_node_id in state.members_by_id
    if not has_joined and engine.local_node_state != "inactive":
        text = _("{node} is in another swarm, or is still joining this one.").format(node=machine)
        raise InvalidInput(text, hint=_("Try again in a moment, or run “docker swarm leave” there."))
    former = max(entries, key=lambda entry: (_was_manager(entry), len(entry.labels)))
    steps = [_demote_step(manager, entry) for entry in entries if entry.is_manager]
    if not has_joined:
        steps += _join_steps(target, former, require_engine(state, manager).address)
    if not has_joined or state.members_by_id[engine.swarm_node_id].availability == "pause":
        other_ids = sorted(state.members_by_id.keys() - {engine.swarm_node_id})
        steps.append(_settings_step(manager, target, former, other_ids))
    title = _("Remove the old entry of {node} from the swarm").format(node=target.former.name)
    remove = docker_step(
        title, manager, docker("node", "rm", "--force", *(entry.id for entry in entries)), risk=Risk.CAUTION
    )
    steps.append(remove.with_postconditions(postconditions.members_removed(entries)))
    lost = warning_consequence(
        _("The Docker volumes and standalone containers of {node} are not restored").format(node=target.former.name),
        _("Its tasks start with empty volumes. Its daemon.json, local images and node ID are lost as well."),
    )
    members = (other.node for other in survivors if other.swarm_node_id in state.members_by_id)
    return RebuildSteps(
        packages=() if engine.is_usable else DOCKER.packages,
        services=(ServiceNodes(DOCKER, (machine, *members)),),
        steps=tuple(steps),
        consequences=(lost,),
    )


def _left_out(target: RebuildTarget, *advice: str) -> RebuildSteps:
    title = _("{node} is not restored in the swarm.").format(node=target.former.name)
    return RebuildSteps(left_out=(rebuild_obstacle("docker", title, *advice),))


def _lost_entries(state: DockerState, target: RebuildTarget) -> list[SwarmNode]:
    """Return the former node's entries. A host name alone does not condemn an entry that is in use."""
    live_ids = {engine.swarm_node_id for engine in state.engines}
    return [
        member
        for member in state.members
        if member.id not in live_ids
        and member.profile_node in ("", target.former.name, target.machine.name)
        and (
            target.former.is_known_as(member.address)
            or (target.former.is_known_as(member.hostname) and not member.ready)
        )
    ]


def _was_manager(entry: SwarmNode) -> bool:
    return entry.is_manager or FORMER_MANAGER_LABEL in dict(entry.labels)


def _demote_step(manager: str, entry: SwarmNode) -> Step:
    """Take the lost manager out of Raft first, so that the new one does not raise the quorum."""
    command = docker("node", "update", "--role", "worker", "--label-add", f"{FORMER_MANAGER_LABEL}=true", entry.id)
    has_left_raft = command_succeeds(
        postconditions.role_description(entry.name, "worker"),
        docker("node", "inspect", "--format", "{{if .ManagerStatus}}manager{{else}}worker{{end}}", entry.id),
        expected_output="worker",
        timeout=60.0,
    )
    title = _("Demote {node} to worker").format(node=entry.name)
    return docker_step(title, manager, command).with_postconditions(has_left_raft)


def _join_steps(target: RebuildTarget, former: SwarmNode, manager_address: str) -> Iterator[Step]:
    """Join paused, because without its labels the node could get tasks that they rule out."""
    machine = target.machine.name
    yield unit_step(machine, _("Start Docker"), UnitVerb.ENABLE_NOW, "docker")
    join = join_step(machine, manager_address, as_manager=_was_manager(former), paused=True)
    yield replace(join, undo_command=None, undo_text="", undo_postconditions=())  # Leaving would add another entry.


def _settings_step(manager: str, target: RebuildTarget, former: SwarmNode, other_ids: list[str]) -> Step:
    script = load_compact_script("docker", "update_joined_node.sh")
    selector = (" ".join(target.machine.addresses), " ".join(other_ids))
    labels = (f"--label-add={name}={value}" for name, value in former.labels if name != FORMER_MANAGER_LABEL)
    update = shell(script, "update", *selector, f"--availability={former.availability}", *labels)
    is_updated = command_succeeds(
        _("{node} is ready and has its former availability").format(node=target.machine.name),
        shell(script, "inspect", *selector, "--format={{.Status.State}} {{.Spec.Availability}}"),
        expected_output=f"ready {former.availability}",
    )
    title = _("Restore the labels and availability of {node}").format(node=target.machine.name)
    return docker_step(title, manager, update).with_postconditions(is_updated)
