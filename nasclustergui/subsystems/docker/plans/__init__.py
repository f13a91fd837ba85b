"""Helpers shared by the pure functions that plan Docker changes."""

from collections.abc import Iterable, Mapping

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.subsystems.docker.error_messages import leaderless_advice
from nasclustergui.subsystems.docker.model import DockerEngine, DockerState, SwarmNode, SwarmService

DRIVER = "docker"


def info_consequence(title: str, text: str = "") -> Consequence:
    return Consequence(Severity.INFO, title, text)


def warning_consequence(title: str, text: str = "") -> Consequence:
    return Consequence(Severity.WARN, title, text)


def docker_step(
    title: str,
    node: str,
    command: Command,
    /,
    *,
    undo: Command | None = None,
    risk: Risk = Risk.SAFE,
    background_task: str = "",
    driver_args: Mapping[str, str] | None = None,
) -> Step:
    """Build a Docker step.

    `background_task` names the function in driver.py that waits for its work to finish, and that reads `driver_args`.
    """
    undo_text = ""
    if undo:
        undo_text = _("Reversible")
    elif risk is Risk.DESTRUCTIVE:
        undo_text = _("Cannot be undone")
    return Step(
        title=title,
        node=node,
        command=command,
        driver=DRIVER,
        risk=risk,
        undo_text=undo_text,
        undo_command=undo,
        background_task=background_task,
        driver_args=driver_args or {},
    )


def docker_plan(
    title: str,
    cluster: str,
    locked_resource: Iterable[str],
    steps: Iterable[Step],
    consequences: Iterable[Consequence],
    undo: str = "",
) -> Plan:
    """Build a Docker plan.

    `locked_resource` identifies what it changes, such as ("service", "web"). Its last part is the
    name to type if confirmation is required.
    """
    names = tuple(locked_resource)
    ordered = sort_by_severity(consequences)
    undo = undo or _("Make the reverse change.")
    cancel_effect = _("Even if you cancel, Docker continues what it has already started.")
    name = names[-1] if len(names) > 1 else ""
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(steps),
        consequences=ordered,
        undo_text=undo,
        confirmation_name=name,
        locked_resources=(resource_path(DRIVER, *names),),
        cancel_effect_text=cancel_effect,
        icon="container",
    )


def require_manager_node(state: DockerState, *, exclude: str = "") -> str:
    """Return the node on which to run swarm commands: the first responding manager that is not excluded.

    Raise InvalidInput if the swarm cannot be changed.
    """
    if not state.swarm_id:
        raise InvalidInput(_("These nodes are not in a swarm."), hint=_("Create a swarm first."))
    if not state.has_quorum and state.locked_nodes:
        text = join_sentences(_("The swarm cannot be changed while its managers are locked"))
        raise InvalidInput(text, hint=_("Unlock {nodes}.").format(nodes=", ".join(state.locked_nodes)))
    if state.is_leaderless:
        raise InvalidInput(
            _("The swarm has no leader, so it cannot be changed at the moment."), hint=leaderless_advice()
        )
    if not state.has_quorum:
        text = _("The swarm has lost quorum, so it cannot be changed.")
        raise InvalidInput(text, hint=_("Bring the managers back online, or force a new cluster from a remaining one."))
    for engine in state.engines:  # some may belong to another swarm
        if (
            engine.is_manager
            and engine.is_usable
            and engine.swarm_node_id in state.members_by_id
            and engine.node != exclude
        ):
            return engine.node
    raise InvalidInput(_("No other Swarm manager is responding."))


def require_engine(state: DockerState, node: str) -> DockerEngine:
    """Return the node's engine. Raise InvalidInput if it is unavailable."""
    engine = state.engine(node)
    if engine is None or not engine.is_usable:
        text = engine.error if engine and engine.error else _("Docker is not installed on {node}.").format(node=node)
        raise InvalidInput(text, field="nodes")
    return engine


def not_in_swarm_error(state: DockerState, message: str, *, field: str) -> InvalidInput:
    """Return NotFound for something that the swarm lacks, or another error if the swarm could not be read."""
    may_have_swarm = bool(state.swarm_id) or any(engine.error for engine in state.engines)
    if may_have_swarm and not state.queried_manager:
        return InvalidInput(_("No Swarm manager is responding."))
    return NotFound(message, field=field)


def require_service(state: DockerState, name: str) -> SwarmService:
    """Return the service with that name, or raise NotFound."""
    if service := state.services_by_name.get(name):
        return service
    raise not_in_swarm_error(state, _("There is no service “{name}”.").format(name=name), field="name")


def require_member(state: DockerState, name: str) -> SwarmNode:
    """Return the swarm node with that name or ID, or raise NotFound."""
    if match := next((member for member in state.members if name in (member.name, member.id)), None):
        return match
    raise not_in_swarm_error(state, _("{node} is not in the swarm.").format(node=name), field="node")
