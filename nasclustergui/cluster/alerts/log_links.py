"""Link an event to the logs of the affected nodes at that time.

A "command" here is an action string for the window, such as "logs.at:TIME:NODES", not a shell command.
"""

from nasclustergui.registry import subsystems
from nasclustergui.session.state import ClusterState

SUBJECT_LOGS = "logs.about"
NODE_LOGS = "logs.at"


def subject_logs_command(at: float, subject: str) -> str:
    """Return the command that shows the logs around `at`. `subject` is a node, a volume, a service or ""."""
    return f"{SUBJECT_LOGS}:{at:.0f}:{subject}"


def node_logs_command(at: float, nodes: tuple[str, ...]) -> str:
    """Return the command that shows the logs of `nodes` (all if empty) around `at`."""
    return f"{NODE_LOGS}:{at:.0f}:{','.join(nodes)}"


def resolve_logs_command(command: str, state: ClusterState) -> str:
    """Resolve the subject of a `subject_logs_command` to its nodes. Other commands are returned unchanged."""
    verb, _colon, rest = command.partition(":")
    if verb != SUBJECT_LOGS:
        return command
    at, _colon, subject = rest.partition(":")
    return node_logs_command(float(at), nodes_for_subject(subject, state))


def nodes_for_subject(subject: str, state: ClusterState) -> tuple[str, ...]:
    """Return the node itself, or the nodes that host the volume or service. Empty means the whole cluster."""
    names = [node.name for node in state.profile.nodes]
    if subject in names:
        return (subject,)
    service = next((subsystem for subsystem in subsystems() if subject in (subsystem.id, subsystem.name)), None)
    if service is not None:
        subsystem_state = state.state_of(service)
        components = (
            tuple(service.node_components(subsystem_state, state.profile)) if subsystem_state is not None else ()
        )
    else:
        components = tuple(
            component
            for name in names
            for component in state.components_on(name)
            if subject and component.belongs_to == subject
        )
    return tuple(
        dict.fromkeys(component.node for component in components if component.name and component.node in names)
    )
