"""Group problems into alerts: one for each cause, together with its consequences."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from nasclustergui.core.errors import NodeError
from nasclustergui.core.events import Problem, Severity
from nasclustergui.core.i18n import ngettext, summarize_names
from nasclustergui.machines.health import ALL_UNREACHABLE_KEY, connection_refusal_title
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.state import ClusterState

# Faults that are noticed within this many seconds count as simultaneous, since each subsystem is read on its own.
SIMULTANEOUS_SECONDS = 60.0


@dataclass(frozen=True)
class AlertGroup:
    """A cause and the problems that follow from it. The window shows and counts it as one alert.

    Attributes:
        title: The title of the cause, or one that names all nodes that failed together.
        consequences: The other problems, most severe first.
    """

    cause: Problem
    title: str
    consequences: tuple[Problem, ...] = ()

    @property
    def problems(self) -> tuple[Problem, ...]:
        return (self.cause, *self.consequences)

    @property
    def worst_problem(self) -> Problem:
        """The most severe problem. The cause wins a tie."""
        return max(self.problems, key=lambda problem: problem.severity)

    @property
    def severity(self) -> Severity:
        return self.worst_problem.severity

    @property
    def needs_attention(self) -> bool:
        """Whether the alert is counted. Silenced alerts, information and work in progress are only listed."""
        return self.severity >= Severity.UNKNOWN

    @property
    def unreachable_nodes(self) -> tuple[str, ...]:
        return tuple(problem.unreachable_node for problem in self.problems if problem.unreachable_node)


def group_problems(problems: Sequence[Problem], state: ClusterState) -> tuple[AlertGroup, ...]:
    """Group the sorted result of `find_problems`, most severe first. Each problem is in exactly one group."""
    causes = _CauseFinder(problems, state)
    members: dict[str, list[Problem]] = {}
    for problem in problems:
        members.setdefault(causes.root_cause(problem).key, []).append(problem)
    groups = []
    for key, group in members.items():
        cause = next(problem for problem in group if problem.key == key)
        consequences = tuple(problem for problem in group if problem is not cause)
        groups.append(AlertGroup(cause, _group_title(cause, group, state), consequences))
    return tuple(groups)


def nodes_explaining(problem: Problem) -> frozenset[str]:
    """Return the nodes whose joint outage would explain the problem. Empty if no outage would."""
    single_node = (problem.hidden_by_outage_of,) if problem.hidden_by_outage_of else ()
    return frozenset(problem.caused_by_nodes or problem.silenced_with_nodes or single_node)


def began_before(problem: Problem, at: float | None) -> bool:
    """Return whether the problem is clearly older than the Unix time `at`, so that nothing then can have caused it."""
    return problem.since is not None and at is not None and problem.since < at - SIMULTANEOUS_SECONDS


def _group_title(cause: Problem, problems: Iterable[Problem], state: ClusterState) -> str:
    names = {problem.unreachable_node for problem in problems}
    nodes = [node for node in state.nodes.nodes if node.name in names]
    if not cause.unreachable_node or len(nodes) < 2:
        return cause.title
    if nodes[0].connection_state is LinkState.LOGIN_REFUSED:
        return connection_refusal_title(nodes)
    title = ngettext("{names} is not responding", "{names} are not responding", len(nodes))
    return title.format(names=summarize_names(node.name for node in nodes))


class _CauseFinder:
    """Finds the problem that explains another one. A problem whose cause is in doubt stays an alert of its own."""

    def __init__(self, problems: Sequence[Problem], state: ClusterState) -> None:
        self._state = state
        self._by_key = {problem.key: problem for problem in problems}
        # The running maintenance. The problems that it explains are `due_to_maintenance` too, but they are silenced.
        self._maintenance = next(
            (problem for problem in problems if problem.due_to_maintenance and not problem.silence_reason), None
        )
        links = {node.name: node.connection_state for node in state.nodes.nodes}
        connection_problems = [problem for problem in problems if problem.unreachable_node]
        self._refusals = [
            item for item in connection_problems if links.get(item.unreachable_node) is LinkState.LOGIN_REFUSED
        ]
        # A node on which a service still responds is not down, so it explains no other failure.
        self._outages: Mapping[str, Problem] = {
            problem.unreachable_node: problem
            for problem in sorted(connection_problems, key=_start_time)
            if links.get(problem.unreachable_node) is LinkState.LOST
            and problem.unreachable_node not in state.unreachable_but_serving_nodes
        }

    def root_cause(self, problem: Problem) -> Problem:
        """Follow the chain of causes to its beginning. In a circular chain, each problem stands for itself."""
        visited = {problem.key}
        current = problem
        while (cause := self._direct_cause(current)) is not None and cause.key != current.key:
            if cause.key in visited:
                return problem
            visited.add(cause.key)
            current = cause
        return current

    def _direct_cause(self, problem: Problem) -> Problem | None:
        if problem.due_to_maintenance:
            return self._maintenance
        if problem.unreachable_node:
            return self._by_key.get(ALL_UNREACHABLE_KEY) or self._first_of_same_failure(problem)
        named_causes = (self._by_key[key] for key in problem.caused_by_problems if key in self._by_key)
        return (
            self._cause_of_failed_reading(problem)
            or self._node_outage(problem)
            or self._failed_disk(problem)
            or next((cause for cause in named_causes if not began_before(problem, cause.since)), None)
        )

    def _first_of_same_failure(self, problem: Problem) -> Problem | None:
        """Return the first node that went down at the same time, or refused the login for the same reason."""
        if problem.unreachable_node not in self._outages:
            same_reason = (other for other in self._refusals if other.text == problem.text)
            return next(same_reason, None) if problem in self._refusals else None
        simultaneous = (
            other
            for other in self._outages.values()
            if other.due_to_maintenance == problem.due_to_maintenance and not began_before(other, problem.since)
        )
        return next(simultaneous)

    def _cause_of_failed_reading(self, problem: Problem) -> Problem | None:
        """Explain an unreadable subsystem if no node can be reached."""
        subsystem_id, _slash, kind = problem.key.partition("/")
        if kind != "read" or any(node.online for node in self._state.nodes.nodes):
            return None
        refusals = self._refusals if isinstance(self._state.read_errors.get(subsystem_id), NodeError) else []
        return self._by_key.get(ALL_UNREACHABLE_KEY) or next(iter((*self._outages.values(), *refusals)), None)

    def _node_outage(self, problem: Problem) -> Problem | None:
        """If all nodes that are responsible for the problem are down, return the outage of the last one to fail."""
        nodes = nodes_explaining(problem)
        if not nodes or not nodes <= self._outages.keys():
            return None
        outages = [outage for node, outage in self._outages.items() if node in nodes]
        return None if began_before(problem, outages[0].since) else outages[-1]

    def _failed_disk(self, problem: Problem) -> Problem | None:
        """Return the problem of the disk that holds all failed parts of the problem's subject, such as its bricks."""
        if len(problem.caused_by_nodes) != 1:
            return None
        node = problem.caused_by_nodes[0]
        reading = self._state.machine_details.get(node)
        failed = {
            component.key
            for component in self._state.components_on(node)
            if component.belongs_to == problem.subject and component.row_severity == "critical"
        }
        if reading is None or not failed:
            return None
        from nasclustergui.cluster.nodes.machine.health import components_on_disk

        for smart in reading.smart or ():
            disk_problem = self._by_key.get(f"nodes/{node}/smart/{smart.device}")
            on_disk = components_on_disk(self._state, node, reading.facts, smart.device)
            if disk_problem is not None and failed <= {component.key for component in on_disk}:
                return disk_problem
        return None


def _start_time(problem: Problem) -> float:
    return problem.since or 0.0
