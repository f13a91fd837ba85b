"""Run gluster CLI commands on any available node, serializing locking commands and retrying while busy."""

import random
from collections.abc import Callable, Mapping
from dataclasses import dataclass

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result, check_result
from nasclustergui.core.errors import LockBusy, NasError, NodeError, NotRecorded, OutcomeUnknown, ServiceDown
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.threads import AdaptiveSemaphore
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.gluster.commands.changes import require_change_succeeded
from nasclustergui.subsystems.gluster.commands.response import TIMEOUT_PATTERN, GlusterResponse

FAULT_COOLDOWN = 20.0  # seconds for which a node that failed is tried last
READ_ATTEMPTS = 6  # about 8 s
CHANGE_ATTEMPTS = 9  # about 20 s
MAX_RETRY_DELAY = 4.0  # seconds


@dataclass(frozen=True)
class NodeFault:
    """Why and when (Unix time) a command could not be run on a node, and whether the node was unreachable."""

    occurred_at: float
    message: str
    hint: str = ""
    unreachable: bool = False


class GlusterClient:
    """A thread-safe client that runs gluster commands on whichever node is available.

    Attributes:
        non_pool_nodes: Nodes of the profile that belong to no pool or to a different one. They are queried last and
            never make a change on behalf of another node.
    """

    non_pool_nodes: frozenset[str] = frozenset()

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._locking_slot = AdaptiveSemaphore(1)
        self._faults: dict[str, NodeFault] = {}
        self._cli_suspects: set[str] = set()
        self._last_good = ""

    @property
    def faults_by_node(self) -> Mapping[str, NodeFault]:
        """A copy of the latest failure of each node. A successful command clears the node's entry."""
        return dict(self._faults)

    def take_cli_suspects(self) -> frozenset[str]:
        """Return the reachable nodes on which the CLI has failed since the last call, other than by a timeout.

        Unlike a fault, this is not cleared by a script that succeeds on the node.
        """
        suspects = frozenset(self._cli_suspects)
        self._cli_suspects -= suspects
        return suspects

    def nodes_by_preference(self, preferred_node: str = "") -> tuple[str, ...]:
        """Return all nodes in the order to try them: the preferred one, the last good one, connected ones, recently
        failed ones.
        """
        names = dict.fromkeys((preferred_node, self._last_good, *self._nodes.online_names(), *self._nodes))
        known = [name for name in names if name in set(self._nodes)]
        return tuple(
            sorted(
                known,
                key=lambda name: (name in self.non_pool_nodes and name != preferred_node, self._failed_recently(name)),
            )
        )

    def prefer_node(self, name: str) -> None:
        self._last_good = name

    def prefer_other_than(self, name: str) -> None:
        """Start the following queries on the next best node, if there is one."""
        self.prefer_node(next((other for other in self.nodes_by_preference() if other != name), name))

    def query[T](
        self, command: Command, parse: Callable[[GlusterResponse], T], job: Job, *, preferred_node: str = ""
    ) -> tuple[T, str]:
        """Run a read-only command on one node after another, and return the first result and the node that gave it.

        Raises:
            CommandFailed: GlusterFS rejected the command.
            LockBusy: The lock was held during all attempts.
            ServiceDown: glusterd is not available.
            UnexpectedOutput: The output could not be parsed.
            NodeError: No node could be used.
            Cancelled: The job was cancelled.
        """
        errors: dict[str, NasError] = {}
        for name in self.nodes_by_preference(preferred_node):
            try:
                parsed = self._run_with_retries(
                    name, command=command.as_side_effect_free(), parse=parse, job=job, attempts=READ_ATTEMPTS
                )
            except (NodeError, ServiceDown) as error:
                job.raise_if_cancelled()
                if command.lock_name and is_glusterd_timeout(error):
                    raise  # glusterd is waiting for another node, so any other node would block too
                self._record_fault(name, error)
                errors[name] = error
            else:
                self._last_good = name
                return parsed, name
        raise self._combine_errors(errors)

    def query_node[T](self, name: str, command: Command, parse: Callable[[GlusterResponse], T], job: Job) -> T:
        """Run a read-only command on this specific node. Raises the same errors as `query`."""
        try:
            return self._run_with_retries(
                name, command=command.as_side_effect_free(), parse=parse, job=job, attempts=READ_ATTEMPTS
            )
        except (NodeError, ServiceDown) as error:
            self._record_fault(name, error)
            raise

    def run_change(self, name: str, command: Command, job: Job) -> Result:
        """Run a change on the node, falling back to another node only if the command was certainly not sent.

        Raises:
            CommandFailed: GlusterFS rejected the command, whatever the exit status.
            OutcomeUnknown: No response arrived.
        """
        errors: dict[str, NasError] = {}
        for node in self.nodes_by_preference(name):
            if node != name and node in self.non_pool_nodes:
                continue
            if node != name:
                job.write_output(node, _("{node} is unavailable; using {other} instead.").format(node=name, other=node))
            try:
                return self._run_with_retries(
                    name=node, command=command, parse=_check_accepted, job=job, attempts=CHANGE_ATTEMPTS
                )
            except (NodeError, ServiceDown) as error:
                if is_glusterd_timeout(error):
                    raise OutcomeUnknown(str(error), hint=error.hint, details=error.details) from error
                self._record_fault(node, error)
                if isinstance(error, NodeError) and error.may_have_been_sent:
                    raise
                errors[node] = error
        raise self._combine_errors(errors)

    def run_change_on_node(self, name: str, command: Command, job: Job) -> Result:
        """Run a change that is not a gluster command, such as creating a directory, on this specific node.

        Raises:
            CommandFailed: The exit status reports a failure.
            NodeError: The node could not be used. `may_have_been_sent` tells whether the outcome is unknown.
        """
        return check_result(name, command, self._nodes[name].run(command, job))

    def _run_with_retries[T](
        self, name: str, command: Command, parse: Callable[[GlusterResponse], T], job: Job, attempts: int
    ) -> T:
        """Run the command on one node, retrying with randomized backoff while another client holds the lock."""
        for attempt in range(attempts):
            try:
                return self._run_once(name, command, parse, job)
            except LockBusy:
                if attempt == attempts - 1:
                    raise
            job.sleep(min(MAX_RETRY_DELAY, 0.25 * 2**attempt) * random.uniform(0.5, 1.5))
        raise AssertionError("unreachable")

    def _run_once[T](self, name: str, command: Command, parse: Callable[[GlusterResponse], T], job: Job) -> T:
        if command.lock_name:
            with self._locking_slot.hold_slot(job):
                result = self._nodes[name].run(command, job)
        else:
            result = self._nodes[name].run(command, job)
        parsed = parse(GlusterResponse(command, result, name))
        self._faults.pop(name, None)
        return parsed

    def _record_fault(self, name: str, error: NasError) -> None:
        self._faults[name] = NodeFault(wall_time(), str(error), error.hint, isinstance(error, NodeError))
        if is_cli_failure(error):
            self._cli_suspects.add(name)

    def _failed_recently(self, name: str) -> bool:
        fault = self._faults.get(name)
        return fault is not None and wall_time() - fault.occurred_at < FAULT_COOLDOWN

    def _combine_errors(self, errors: Mapping[str, NasError]) -> NasError:
        """Combine the errors of all nodes into one. A single error is returned unchanged."""
        if len(errors) == 1 or (errors and all(isinstance(error, NotRecorded) for error in errors.values())):
            return next(iter(errors.values()))
        hints = [error.hint for error in errors.values() if error.hint]
        ordered = {name: errors[name] for name in self._nodes if name in errors}
        text = _("GlusterFS cannot be queried on any node ({reasons})").format(reasons=_group_reasons(ordered))
        hint = hints[0] if hints else _("Check that the nodes are powered on and that glusterd is running.")
        return ServiceDown(text, hint=hint, details="\n".join(str(error) for error in errors.values()))


def _group_reasons(errors: Mapping[str, NasError]) -> str:
    """Group the errors by reason, such as "node1, node2: glusterd is not running; node3: no connection"."""
    nodes: dict[str, list[str]] = {}
    for name, error in errors.items():
        nodes.setdefault(str(error).removeprefix(f"{name}: "), []).append(name)
    return "; ".join(f"{', '.join(names)}: {reason}" for reason, names in nodes.items())


def is_glusterd_timeout(error: NasError) -> bool:
    """Return whether glusterd accepted the command but did not respond in time, possibly waiting for another node."""
    return isinstance(error, ServiceDown) and bool(TIMEOUT_PATTERN.search(error.details))


def is_cli_failure(response: object) -> bool:
    """Return whether this is the error of a gluster CLI that cannot start or cannot connect to glusterd."""
    return isinstance(response, ServiceDown) and not is_glusterd_timeout(response)


def _check_accepted(answer: GlusterResponse) -> Result:
    require_change_succeeded(answer)
    return answer.result
