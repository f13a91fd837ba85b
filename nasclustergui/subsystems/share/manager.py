"""Read the share nodes and run plan steps on them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result, check_result
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.recipe import Reader
from nasclustergui.recording.states import recorded
from nasclustergui.subsystem import Cluster, Manager
from nasclustergui.subsystems.share.drivers import DRIVERS
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.read import POLL_TIMEOUT, READ_TIMEOUT, SambaReader


class ShareManager(Manager[ShareState]):
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.nodes = cluster.nodes
        self._samba = SambaReader(cluster.nodes)

    @recorded
    def read(self, job: Job) -> ShareState:
        return self._read(job, POLL_TIMEOUT if self.cluster.live else READ_TIMEOUT)

    def read_fresh(self, job: Job) -> ShareState:
        """Like `read`, but use nothing that is cached, and wait longer for slow nodes."""
        self.expire()
        return self._read(job, READ_TIMEOUT) if self.cluster.playback is None else self.read(job)

    def read_once(self, job: Job) -> ShareState:
        self.expire()
        return self.read(job)

    def _read(self, job: Job, timeout: float) -> ShareState:
        state = self._samba.read(self.cluster.profile, job, timeout)
        return replace(state, read_at=wall_time())

    def expire(self) -> None:
        self._samba.expire()

    allow_retry = expire

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run a command on the node. Raises CommandFailed or a NodeError."""
        return check_result(node, command, self.nodes[node].run(command, job))

    def check(self, step: Step, job: Job) -> None:
        if step.check:
            DRIVERS.checks[step.check](self, step, job)

    def follow(self, step: Step, job: Job) -> None:
        if step.follow:
            DRIVERS.follows[step.follow](self, step, job)

    def verify(self, condition: Postcondition, step: Step, job: Job) -> str:
        observed: str = DRIVERS.verifiers[condition.verifier](self, condition, job)
        return observed

    def plan_input_readers(self) -> Mapping[type, Reader]:
        return {
            ShareState: lambda _old, replanner: replanner.read_once(ShareState, self.read_fresh),
        }
