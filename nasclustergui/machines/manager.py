"""Read the state of the nodes: connections and metrics from cached samples, disks on request."""

import threading
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, TypeGuard

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result, check_result
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import CommandTimeout, HostKeyChanged, HostKeyUnknown, NasError, Unresponsive
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.metrics import NodeMetricsSample
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.threads import Deadline, DeadlineExceeded
from nasclustergui.machines.disks import DiskReader
from nasclustergui.machines.model import NodesState, NodeState
from nasclustergui.machines.package_errors import package_error
from nasclustergui.machines.packages import is_package_command, require_apt_for_plan
from nasclustergui.machines.python_check import require_python_for_plan
from nasclustergui.remote.sampler import MISSES_BEFORE_PROBE, OnSample, Sampler, sample_once
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.remote.ssh.node import SshNode
from nasclustergui.remote.ssh.nodes import SshNodes

if TYPE_CHECKING:
    from nasclustergui.machines.block_devices.model import DiskSurvey
    from nasclustergui.machines.details.read import MachineInspector


class NodesManager:
    """Access to the nodes of one cluster. Thread-safe."""

    def __init__(self, nodes: SshNodes, sampler: Sampler | None = None) -> None:
        """Create the manager. `sampler` replaces the default source of metrics."""
        self._nodes = nodes
        self._inspector: MachineInspector | None = None
        self.disk_reader = DiskReader()
        self._sampler = sampler or Sampler(nodes)
        self._lock = threading.Lock()
        self._disks: dict[str, tuple[Disk, ...]] = {}

    @property
    def inspector(self) -> MachineInspector:
        """The reader of hardware, SMART, update and clock data, which most commands do not need."""
        from nasclustergui.machines.details.read import MachineInspector

        with self._lock:
            if self._inspector is None:
                self._inspector = MachineInspector(self._nodes)
            return self._inspector

    def start(self, on_sample: OnSample) -> None:
        """Connect and start sampling. `on_sample(node, sample)` is called from the sampler's thread."""
        self._sampler.on_sample = on_sample
        self._sampler.start()

    # ---- Plan steps (the `Driver` protocol)

    def check_plan(self, plan: Plan, job: Job) -> None:
        require_apt_for_plan(self._nodes, plan, job)
        require_python_for_plan(self._nodes, plan, job)

    def check_precondition(self, step: Step, job: Job) -> None:
        """Do nothing: steps of this driver have no precondition."""
        assert not step.precondition, step.precondition

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run the command on the given node. Raises CommandFailed on a non-zero exit status, or NodeError."""
        if command.stdin_file and command.stdin_file.node:
            from nasclustergui.machines.program_copy import fetch_file

            content = fetch_file(self._nodes[command.stdin_file.node], command.stdin_file.path, job)
            return check_result(node, command, self._nodes[node].run(replace(command, stdin=content), job))
        if command.stdin_file:
            from nasclustergui.machines.upload import run_with_file

            return check_result(node, command, run_with_file(self._nodes[node], command, command.stdin_file, job))
        result = self._nodes[node].run(command, job)
        if result.status and is_package_command(command):
            raise package_error(node, command, result)
        return check_result(node, command, result)

    def wait_for_task(self, step: Step, job: Job) -> None:
        """Do nothing: commands of this driver start no background work to wait for."""
        assert not step.background_task, step.background_task

    def close(self) -> None:
        self._sampler.stop()

    def current_state(self) -> NodesState:
        """Return the current state. Does no I/O and never blocks, so it can be called from any thread."""
        return self._build_state({name: feed.sample for name, feed in self._sampler.feeds.items()}, from_sampler=True)

    def sample_once(self, job: Job, sample_interval: float, connect_timeout: float) -> NodesState:
        """Take one sample of each node that connects within `connect_timeout` seconds. Needs no running sampler.

        `sample_interval` is the time in seconds between the two measurements needed for rates. Unreachable nodes are
        included in the state and marked as such.
        """
        if self._sampler.sync_to_playback():  # True only for a recording, whose samples are already there.
            return self.current_state()
        self._nodes.connect_all()
        return self._build_state(
            gather_outcomes(
                {
                    node: partial(_sample_when_connected, self._nodes[node], sample_interval, connect_timeout)
                    for node in self._nodes
                },
                job,
            )
        )

    def _build_state(
        self, results: Mapping[str, NodeMetricsSample | NasError | None], from_sampler: bool = False
    ) -> NodesState:
        now = wall_time()
        states = tuple(self._build_node_state(name, results.get(name), from_sampler) for name in self._nodes)
        return NodesState(states, read_at=now, by_name={state.name: state for state in states})

    def _build_node_state(
        self, name: str, result: NodeMetricsSample | NasError | None, from_sampler: bool
    ) -> NodeState:
        sample = result if isinstance(result, NodeMetricsSample) else None
        profile = self._nodes[name].profile
        info = self._nodes.link_info(name)
        feed = self._sampler.feeds[name]
        link = info.state
        error = info.error
        if link is LinkState.CONNECTING and error is not None:
            link = LinkState.LOST  # a failed first attempt is indistinguishable from a lost connection
        if (
            link is LinkState.ONLINE
            and from_sampler
            and sample is not None
            and feed.missed_replies >= MISSES_BEFORE_PROBE
        ):
            hint = _("Check the node's console: the node may be overloaded, frozen or disconnected from the network.")
            link = LinkState.LOST
            error = CommandTimeout(name, _("connected, but not responding"), hint=hint)
        reported_error = result if isinstance(result, NasError) else error
        return NodeState(
            name=name,
            host=profile.host,
            rack=profile.rack,
            connection_state=link,
            error=str(reported_error) if reported_error else "",
            hint=_hint(reported_error) if reported_error else "",
            last_seen_at=sample.at if sample else None,
            last_sample=sample,
            os_name=feed.facts.os_name,
            kernel=feed.facts.kernel,
            cores=feed.facts.cores,
            is_unresponsive=isinstance(reported_error, Unresponsive),
            host_key_untrusted=isinstance(error, HostKeyUnknown | HostKeyChanged),
            sudo_refusal=self._nodes[name].sudo_refusals.current,
            has_new_host_key=_is_new_host_key(error),
        )

    def with_sudo_refusals(self, state: NodesState) -> NodesState:
        """Return the state with the refusals that other readings have met since it was read."""
        nodes = tuple(replace(node, sudo_refusal=self._nodes[node.name].sudo_refusals.current) for node in state.nodes)
        return replace(state, nodes=nodes, by_name={node.name: node for node in nodes})

    def survey_disks(self, node: str, job: Job) -> DiskSurvey:
        """Examine what each disk of the node holds. Raises NasError."""
        from nasclustergui.machines.block_devices.ownership import with_brick_owners
        from nasclustergui.machines.block_devices.read import read_disk_survey

        return with_brick_owners(read_disk_survey(self._nodes[node], job), self._nodes, job)

    def read_candidate_disks(self, job: Job | None = None) -> tuple[Disk, ...]:
        """Return the candidate disks for bricks. For an unreachable node, the last known disks are returned."""
        online = [name for name in self._nodes if self._nodes.link_info(name).state is LinkState.ONLINE]
        nodes = [self._nodes[name] for name in online]
        results = gather_outcomes(
            {node.name: partial(self.disk_reader.read, node, node.profile.rack) for node in nodes}, job
        )
        with self._lock:
            self._disks.update({name: disks for name, disks in results.items() if not isinstance(disks, Exception)})
            return tuple(disk for name in self._nodes for disk in self._disks.get(name, ()))


def _is_new_host_key(error: NasError | None) -> TypeGuard[HostKeyChanged]:
    return isinstance(error, HostKeyChanged) and bool(error.key_base64) and not error.jump_host


def _hint(error: NasError) -> str:
    if _is_new_host_key(error):
        offer = _("If you have reinstalled it, “nasclustergui node rebuild {node}” confirms the key and restores it.")
        return f"{error.hint} {offer.format(node=error.node)}"
    return error.hint


def _sample_when_connected(node: SshNode, gap: float, wait: float, job: Job) -> NodeMetricsSample | None:
    """Sample the node as soon as it is connected. Return None if it isn't connected within `wait` seconds."""
    try:
        with Deadline(wait, job) as deadline:
            node.link.wait_for_transport(deadline)
    except DeadlineExceeded:
        return None
    return sample_once(node, gap, job=job)
