"""Read all DRBD nodes in parallel and run plan steps on them."""

import threading
from collections.abc import Callable, Mapping
from functools import partial
from typing import TYPE_CHECKING

from nasclustergui.core.command import Command, Result, check_result
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Step
from nasclustergui.core.recipe import PlanInputReader
from nasclustergui.execution.checks import CheckTable
from nasclustergui.recording.states import record_and_replay
from nasclustergui.subsystem import Cluster, Manager
from nasclustergui.subsystems.drbd.driver import RESYNC_TASK, wait_for_resync
from nasclustergui.subsystems.drbd.merge import build_state
from nasclustergui.subsystems.drbd.model import DrbdState
from nasclustergui.subsystems.drbd.parse import NodeSnapshot
from nasclustergui.subsystems.drbd.read import NodeWatcher

if TYPE_CHECKING:
    from nasclustergui.subsystems.drbd.disks.model import InspectedResource


class DrbdManager(Manager[DrbdState]):
    """While the cluster is open in the window, the nodes send their changes, so a reading needs no command."""

    check_table = CheckTable("nasclustergui.subsystems.drbd.checks", "preconditions", "postconditions")

    def __init__(self, cluster: Cluster) -> None:
        self.nodes = cluster.nodes
        self._cluster = cluster
        self._watchers: dict[str, NodeWatcher] = {}
        self._lock = threading.Lock()

    @record_and_replay
    def read(self, job: Job) -> DrbdState:
        """Return the current state. If no node can be read, raise the error of the first one."""
        return self._read_nodes(NodeWatcher.read_cached if self._cluster.is_polling else NodeWatcher.read_fresh, job)

    def read_fresh(self, job: Job) -> DrbdState:
        """Like `read`, but ask every node now."""
        if self._cluster.playback is not None:
            return self.read(job)
        return self._read_nodes(NodeWatcher.read_fresh, job)

    def read_once(self, job: Job) -> DrbdState:
        self.invalidate_cache()
        return self.read(job)

    def inspect(self, name: str, job: Job) -> InspectedResource:
        """Read the state and the backing disks of one resource. Raises NasError."""
        from nasclustergui.subsystems.drbd.disks.read import inspect_resource

        return inspect_resource(self.nodes, self.read_fresh(job), name, job)

    def _read_nodes(self, read_node: Callable[[NodeWatcher, Job], NodeSnapshot], job: Job) -> DrbdState:
        watchers = self._update_watchers()
        results = gather_outcomes({name: partial(read_node, watcher) for name, watcher in watchers.items()}, job)
        errors = [result for result in results.values() if isinstance(result, NasError)]
        if errors and len(errors) == len(results):
            raise errors[0]
        snapshots = [
            watchers[name].snapshot_with_error(result) if isinstance(result, NasError) else result
            for name, result in results.items()
        ]
        return build_state(snapshots)

    def _update_watchers(self) -> dict[str, NodeWatcher]:
        """Return a watcher for each DRBD node of the profile, which may have been edited."""
        names = self._cluster.profile.drbd.nodes
        on_change = partial(self._cluster.request_refresh, "drbd")
        with self._lock:
            previous = self._watchers
            for name in previous.keys() - names:
                previous[name].close()
            self._watchers = {
                name: previous.get(name) or NodeWatcher(self.nodes[name], on_change)
                for name in names
                if name in self.nodes
            }
            return self._watchers

    def invalidate_cache(self) -> None:
        for watcher in self._watchers.values():
            watcher.expire()

    allow_retry = invalidate_cache

    def close(self) -> None:
        for watcher in self._watchers.values():
            watcher.close()

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run a command on the node. Raises CommandFailed or a NodeError."""
        return check_result(node, command, self.nodes[node].run(command, job))

    def wait_for_task(self, step: Step, job: Job) -> None:
        if step.background_task == RESYNC_TASK:
            wait_for_resync(self.nodes[step.node], step, job)

    def plan_input_readers(self) -> Mapping[type, PlanInputReader]:
        from nasclustergui.subsystems.drbd.disks.model import InspectedResource

        return {
            DrbdState: lambda _old, replanner: replanner.read_cached(DrbdState, self.read_fresh),
            InspectedResource: lambda old, replanner: self.inspect(old.name, replanner.job),
        }
