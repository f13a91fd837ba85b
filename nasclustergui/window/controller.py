"""Keep the state of one cluster up to date: poll, merge the readings, detect events and run plans."""

import math
import threading
import time
from collections import deque
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial
from itertools import chain
from typing import Any

from PySide6.QtCore import QObject, Qt, Signal, Slot

from nasclustergui.cluster.alerts.event_nodes import EventNodeMatcher
from nasclustergui.cluster.maintenance.status import (
    RunningMaintenance,
    find_running_maintenance,
    mark_expected_events,
    with_maintenance,
)
from nasclustergui.cluster.probes.outages import OutageTracker
from nasclustergui.cluster.verdict import HeadlineTracker, HealthVerdict, compute_verdict, find_problems
from nasclustergui.core.bugs import as_nas_error
from nasclustergui.core.clock import wall_time
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import LockHeld, OutcomeUnknown
from nasclustergui.core.events import Event, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job, JobState
from nasclustergui.core.metrics import NodeMetricsSample
from nasclustergui.core.plan import Plan
from nasclustergui.core.plan_changes import PlanChanged
from nasclustergui.core.postcondition import PostconditionFailed
from nasclustergui.core.probes import ProbesState
from nasclustergui.core.series import SeriesStore
from nasclustergui.machines import health as nodes_health
from nasclustergui.machines.details.model import MachineDetails
from nasclustergui.machines.model import NodesState
from nasclustergui.registry import configured_subsystems
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.session.discovery import DiscoveryReader, DiscoveryState
from nasclustergui.session.probes.prober import PROBES_ID
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.poller import Poller
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.timers import repeating_timer, single_shot_timer
from nasclustergui.window.event_log import EventLog, PlaybackEventLog

NODE_TICK_MS = 1000
REFRESH_INTERVAL_MS = 3000
DISK_POLL_MS = 30_000
DISK_DEADLINE_MS = 120_000  # longer than a survey that waits for a hung disk
DISCOVERY_POLL_MS = 20_000
DISCOVERY_DEADLINE_MS = 60_000  # longer than the scan and etcd timeouts, so that their own errors are shown
DISK_READ_DELAY_MS = 500  # nodes connect one by one; read the disks once for all that connect within this time
PLAYBACK_DEBOUNCE_MS = 20
MERGE_DELAY_MS = 200  # how long one subsystem's reading waits for the others, so that they are evaluated together
# time left to a running read once all nodes are offline; it would otherwise wait for each in turn
OFFLINE_DEADLINE_MS = 2000
MAX_VERDICT_AGE = 6.0  # seconds after which the verdict is recomputed even if only samples have arrived


class ClusterController(QObject):
    """Holds the state of one open cluster. Lives in the GUI thread and does no I/O there.

    Attributes:
        state: The current cluster state.
        verdict: The cluster's overall status.
        disks: The disks that can hold bricks.
        problems: The current problems, most severe first.
        event_log: The past events.
        series_store: The metric series of every node.
        pollers: The poller of each subsystem, by id.

    Signals:
        changed: The state, verdict, events or disks have changed.
        node_samples_changed: Only the nodes' samples have changed, and they do not affect the verdict.
        ticked: Emitted every second, after new samples were added to `series_store`.
        plan_ended: Carries the job, the plan, and the error or None.
    """

    changed = Signal()
    node_samples_changed = Signal()
    ticked = Signal()
    plan_ended = Signal(object, object, object)
    _link_changed = Signal()  # emitted from worker threads
    _subsystem_changed = Signal(str)  # emitted from worker threads; carries a subsystem id

    def __init__(
        self, session: Session, jobs: JobRunner, parent: QObject | None = None, interval_ms: int = REFRESH_INTERVAL_MS
    ) -> None:
        """Create the controller. `interval_ms` is the refresh interval of each subsystem."""
        super().__init__(parent)
        self.session = session
        self.jobs = jobs
        self.state = ClusterState(session.profile)
        self.verdict: HealthVerdict = compute_verdict(self.state, ())
        self.problems: tuple[Problem, ...] = ()
        self.disks: tuple[Disk, ...] = ()
        self.series_store = SeriesStore()
        self.event_log = PlaybackEventLog(session) if session.playback is not None else EventLog(session)
        self._maintenance: RunningMaintenance | None = None
        self._headlines = HeadlineTracker()  # turns each new headline of the verdict into an event
        self._outages = OutageTracker()
        self._read_before_seek: set[str] = set()  # subsystems not yet read at the new playback position
        self._samples: deque[tuple[str, NodeMetricsSample]] = deque()
        # readings and their arrival times, not yet merged into `state`
        self._pending_readings: dict[str, tuple[object, float]] = {}
        self._evaluated_at = 0.0
        self._changing_jobs: set[Job] = set()  # those of the unfinished plans that take the cluster lock
        self._node_verdict_inputs = _verdict_inputs(self.state.nodes)
        self._gap_keys: set[str] = set()  # discovered services and nodes that no subsystem checks
        self._disks_without_usage: tuple[Disk, ...] = ()
        self._disk_inputs: tuple[object, ...] = ()  # the inputs from which `disks` was computed
        self._link_signal_pending = threading.Event()  # set while a `_link_changed` signal is queued
        self._unsubscribe: Callable[[], None] = lambda: None
        self._subsystems = {subsystem.id: subsystem for subsystem in configured_subsystems(session.profile)}
        self.pollers = {
            name: Poller(jobs, manager.read, interval_ms, name=name, parent=self, align_to_interval=True)
            for name, manager in session.managers().items()
        }
        self.disk_poller = Poller(
            jobs, session.read_disks, DISK_POLL_MS, name="disks", deadline_ms=DISK_DEADLINE_MS, parent=self
        )
        self.discovery_poller: Poller | None = None
        self.probe_poller: Poller | None = None
        self._disk_read_timer = single_shot_timer(self, DISK_READ_DELAY_MS, self.disk_poller.poll_now)
        self._tick_timer = repeating_timer(self, NODE_TICK_MS, self._on_tick)
        self._playback_timer = single_shot_timer(self, PLAYBACK_DEBOUNCE_MS, self._evaluate)
        self._merge_timer = single_shot_timer(self, MERGE_DELAY_MS, self._merge)
        for name, poller in self.pollers.items():
            poller.result_ready.connect(partial(self._on_read, name))
            poller.failed.connect(partial(self._on_read_failed, name))
        self.disk_poller.result_ready.connect(self._on_disks)
        self._subsystem_changed.connect(self._on_subsystem_changed, Qt.ConnectionType.QueuedConnection)
        self._link_changed.connect(self._read_nodes, Qt.ConnectionType.QueuedConnection)

    @property
    def events(self) -> tuple[Event, ...]:
        """The events since the window was opened, or up to the playback time, newest first."""
        return self.event_log.events

    @property
    def runs_plan(self) -> bool:
        """Whether a plan that takes the cluster lock is waiting or running. That includes its closing steps."""
        return bool(self._changing_jobs)

    def watch_discovery(self, reader: DiscoveryReader) -> None:
        """Start scanning the nodes for cluster daemons.

        The cluster is not healthy until the first scan has finished.
        """
        interval_ms = DISCOVERY_POLL_MS if self.session.playback is None else REFRESH_INTERVAL_MS
        self.state = replace(self.state, discovery=DiscoveryState())
        self.discovery_poller = Poller(
            self.jobs, reader.read, interval_ms, name="discovery", deadline_ms=DISCOVERY_DEADLINE_MS, parent=self
        )
        self.discovery_poller.result_ready.connect(self._on_discovery)
        self.discovery_poller.failed.connect(lambda _error: self._merge(discovery=DiscoveryState()))
        self.discovery_poller.start()

    def watch_probes(self) -> None:
        """Start probing the endpoints. The cluster is not healthy until each has been probed once."""
        self.state = replace(self.state, probes=ProbesState())
        self.probe_poller = Poller(
            self.jobs,
            lambda job: self.session.prober.poll(self.state, job),
            REFRESH_INTERVAL_MS,
            name=PROBES_ID,
            parent=self,
        )
        self.probe_poller.result_ready.connect(self._on_probes)
        self.probe_poller.failed.connect(lambda _error: self._merge(probes=ProbesState()))
        self.probe_poller.start()

    def _poll_probes(self) -> None:
        if self.probe_poller is not None:
            self.probe_poller.poll_now()

    def _on_probes(self, probes: ProbesState) -> None:
        if probes == self.state.probes:
            return
        if self.session.playback is None:
            self._add_events(self._outages.update(probes))
        self._merge(probes=probes)

    def _scan_again(self) -> None:
        if self.discovery_poller is not None:
            self.discovery_poller.poll_now()

    def _on_discovery(self, discovery: DiscoveryState) -> None:
        before = self.state.discovery.scans
        changed = any(name in before and before[name].daemons != scan.daemons for name, scan in discovery.scans.items())
        self._merge(discovery=discovery)
        if changed and self.session.playback is None:  # a subsystem may have cached that a node lacks its service
            self.session.invalidate_cache()
            for poller in self.pollers.values():
                poller.poll_now()

    def start(self) -> None:
        self._unsubscribe = self.session.nodes.add_connection_listener(lambda _name, _info: self._signal_link_change())
        self.session.on_change = self._subsystem_changed.emit
        self.session.start(lambda name, sample: self._samples.append((name, sample)))
        for poller in (*self.pollers.values(), self.disk_poller):
            poller.start()
        self._tick_timer.start()
        self._on_tick()

    def _signal_link_change(self) -> None:
        """Report a connection change from any thread, coalescing changes that have not been handled yet."""
        if not self._link_signal_pending.is_set():
            self._link_signal_pending.set()
            self._link_changed.emit()

    def stop(self) -> None:
        """Stop polling and close the session without waiting."""
        self._tick_timer.stop()
        self._disk_read_timer.stop()
        self._playback_timer.stop()
        self._merge_timer.stop()
        for poller in (*self.pollers.values(), self.disk_poller):
            poller.stop()
        if self.discovery_poller is not None:
            self.discovery_poller.stop()
        if self.probe_poller is not None:
            self.probe_poller.stop()
        self._unsubscribe()
        self.session.close()

    def read_now(self) -> None:
        """Refresh everything now (F5), including nodes that are waiting to reconnect."""
        self.session.nodes.retry_now()
        for manager in self.session.managers().values():
            manager.allow_retry()
        self._poll_again()

    def _poll_again(self, after: Plan | None = None) -> None:
        """Invalidate cached readings and poll again. With `after`, invalidate only what that plan affects."""
        self.session.invalidate_cache(after)
        for poller in self.pollers.values():
            poller.poll_now()
        self._scan_again()
        if self.probe_poller is not None:
            self.session.prober.probe_soon()
            self.probe_poller.poll_now()
        # A service's own command-line tool never formats or mounts disks.
        if after is None or any(step.node and step.command.argv[:1] != (step.driver,) for step in after.steps):
            self.disk_poller.poll_now()

    @property
    def is_reading(self) -> bool:
        others = (self.discovery_poller, self.probe_poller)
        scanning = any(poller is not None and poller.job is not None for poller in others)
        return self._playback_timer.isActive() or self._merge_timer.isActive() or self._is_polling or scanning

    @property
    def _is_polling(self) -> bool:
        return any(poller.job is not None for poller in self.pollers.values())

    @property
    def _is_verdict_current(self) -> bool:
        """Whether the verdict is recent and belongs to the current profile. Always false during playback."""
        is_recent = time.monotonic() - self._evaluated_at < MAX_VERDICT_AGE
        return is_recent and self.state.profile is self.session.profile and self.session.playback is None

    def on_playback_seek(self) -> None:
        """Read the new position of a recording at once. The previous states are shown only until then."""
        self._read_before_seek = {*self.state.states_by_subsystem}
        self._samples.clear()
        self.series_store.truncate_after(wall_time())
        self._poll_again()
        self._on_tick()

    @Slot(str)
    def _on_subsystem_changed(self, name: str) -> None:
        if name == PROBES_ID:
            self._poll_probes()
        else:
            self.pollers[name].poll_now()

    @Slot()
    def _on_tick(self) -> None:
        self._drain_samples()
        self._read_nodes()
        if find_running_maintenance(self.session, self.state) != self._maintenance:
            self._evaluate()
        self.ticked.emit()

    def _drain_samples(self) -> None:
        while self._samples:
            self.series_store.record(*self._samples.popleft())
        now = wall_time()
        for node in self.state.nodes.nodes:
            if node.connection_state is LinkState.LOST and node.last_sample is not None:
                self.series_store.record_gap(node.name, now)

    @Slot()
    def _read_nodes(self) -> None:
        self._link_signal_pending.clear()  # clear first, so that any later change is signalled again
        new = self.session.nodes_manager.current_state()
        if new == self.state.nodes:  # a paused recording
            return
        was_online = _online_names(self.state.nodes)
        online = _online_names(new)
        events = nodes_health.change_events(self.state.nodes, new) if self.state.nodes.nodes else ()
        inputs_before = self._node_verdict_inputs
        self._node_verdict_inputs = _verdict_inputs(new)
        if self._is_verdict_current and not events and self._node_verdict_inputs == inputs_before:
            self.state = replace(self.state, nodes=new)
            self.node_samples_changed.emit()
            return
        self._add_events(events)
        self._merge(nodes=new)
        # during playback, states follow the recording's clock
        if was_online == online or self.session.playback is not None:
            return
        # the readings may be outdated now that the online nodes have changed
        for name, manager in self.session.managers().items():
            if name in self.state.states_by_subsystem:
                manager.invalidate_cache()
            self.pollers[name].poll_now()
            if not online and self._subsystems[name].overview_tiles(self.state.states_by_subsystem.get(name), None):
                self.pollers[name].shorten_deadline(OFFLINE_DEADLINE_MS)  # so that its tile does not stay green
        if online - was_online:
            self._scan_again()
        if not was_online:  # whatever made all nodes unreachable may be over
            self.session.nodes.retry_unless_refused(
                node.name for node in new.nodes if node.connection_state is LinkState.LOST
            )
        if online - was_online and not self._disk_read_timer.isActive():
            self._disk_read_timer.start()

    def _add_events(self, events: tuple[Event, ...]) -> None:
        if events:
            maintenance = find_running_maintenance(self.session, self.state)
            self.event_log.add(tuple(mark_expected_events(events, maintenance, EventNodeMatcher(self.session.profile))))

    def _on_read(self, name: str, new: object) -> None:
        if name in self._pending_readings:
            self._merge()  # do not lose the events between the two readings
        self._pending_readings[name] = new, wall_time()
        if self.session.playback is not None or not self._is_polling:
            self._merge()
        elif not self._merge_timer.isActive():
            self._merge_timer.start()

    def _apply_pending_readings(self) -> None:
        readings = self._pending_readings
        self._pending_readings = {}
        for name, reading in readings.items():
            self._apply_reading(name, *reading)

    def _apply_reading(self, name: str, new: object, now: float) -> None:
        subsystem = self._subsystems[name]
        before = self.state.states_by_subsystem.get(name)
        if name in self._read_before_seek:
            self._read_before_seek.discard(name)
        elif before is not None:
            self._add_events(subsystem.events(before, new))
            # the subsystem sees these nodes again before our next connection attempt
            reappeared = subsystem.online_nodes(new) - subsystem.online_nodes(before)
            offline = (node.name for node in self.state.nodes.nodes if not node.online)
            self.session.nodes.retry_unless_refused(name for name in offline if name in reappeared)
        for chart in chain(*subsystem.charts().values()):
            for series_name, value in chart.values_of(new).items():
                self.series_store.append(series_name, chart.id, now, value)
        errors = {key: error for key, error in self.state.read_errors.items() if key != name}
        read_at = {**self.state.read_at, name: now}
        self.state = replace(
            self.state,
            states_by_subsystem={**self.state.states_by_subsystem, name: new},
            read_errors=errors,
            read_at=read_at,
        )

    def _record_chart_gap(self, name: str) -> None:
        """Mark the subsystem's series as unknown, so that their last values do not look current."""
        last_state = self.state.states_by_subsystem.get(name)
        if last_state is None:
            return
        now = wall_time()
        for chart in chain(*self._subsystems[name].charts().values()):
            for series_name in chart.values_of(last_state):
                self.series_store.append(series_name, chart.id, now, math.nan)

    def _on_read_failed(self, name: str, error: Exception) -> None:
        self._apply_pending_readings()
        self._record_chart_gap(name)
        errors = {**self.state.read_errors, name: as_nas_error(error)}  # polling never opens a dialog
        if name in self._read_before_seek:
            self._read_before_seek.discard(name)
            states = dict(self.state.states_by_subsystem)
            read_at = dict(self.state.read_at)
            del states[name], read_at[name]
            recorded = self.session.managers()[name].state_recorder
            state, at = recorded.last_good_state_and_time if recorded is not None else (None, 0.0)
            if state is not None:  # show the last good state beside the error, as it was shown live
                states[name] = state
                read_at[name] = at
            self._merge(read_errors=errors, states_by_subsystem=states, read_at=read_at)
        else:
            self._merge(read_errors=errors)

    def _on_disks(self, disks: tuple[Disk, ...]) -> None:
        self._disks_without_usage = disks
        self._merge()

    def _merge(self, **fields: Any) -> None:
        """Update fields of the state and everything derived from them."""
        self._merge_timer.stop()
        self._apply_pending_readings()
        self.state = replace(self.state, profile=self.session.profile, **fields)
        if "probes" not in fields and not self.state.probes.is_complete and self.state.probes.available:
            self._poll_probes()  # The first results should not wait for the next poll.
        if self.session.playback is None:
            self._evaluate()
        elif not self._is_polling:  # while the user drags, readings arrive in bursts
            self._playback_timer.start()

    def _evaluate(self) -> None:
        self._evaluated_at = time.monotonic()
        self._update_disks()
        gap_keys = {gap.key for gap in self.state.coverage_gaps}
        if gap_keys - self._gap_keys:  # the scan may be older than the reading that contradicts it
            self._scan_again()
        self._gap_keys = gap_keys
        self._maintenance = find_running_maintenance(self.session, self.state)
        problems = self.event_log.with_start_times(find_problems(self.state))
        self.problems = with_maintenance(problems, self._maintenance)
        self.verdict = compute_verdict(self.state, self.problems)
        self.event_log.add(self._headlines.update(self.verdict, wall_time()))
        self.changed.emit()

    def _update_disks(self) -> None:
        """Derive what uses each disk, unless the disks and the components on their nodes are unchanged."""
        disks = self._disks_without_usage
        inputs = (disks, [self.state.components_on(disk.node) for disk in disks])
        if inputs != self._disk_inputs:
            self.disks = self.state.annotate_disks_with_volumes(disks)
        self._disk_inputs = inputs

    def set_leftovers(self, subsystem: str, nodes: frozenset[str]) -> None:
        """Record the nodes that still hold files or configuration of a subsystem to which they no longer belong."""
        self.state = replace(self.state, nodes_with_leftovers={**self.state.nodes_with_leftovers, subsystem: nodes})
        self.changed.emit()

    def merge_machine_readings(self, readings: Mapping[str, MachineDetails]) -> None:
        """Merge new machine details, from which problems such as failing disks and wrong clocks are derived."""
        self._merge(machine_details=readings)

    def run_plan(
        self, plan: Plan, confirmation: str, wait: bool = False, runner: Callable[..., object] | None = None
    ) -> Job:
        """Run a confirmed plan as a job, serialized with other jobs that touch the same resources.

        With `wait`, wait indefinitely for another administrator's cluster lock. See `Flow.plan_runner` for `runner`.
        """
        plan = plan.with_author(self.session.user)
        job = Job(plan.title, plan.locked_resources, started_by=self.session.user, icon=plan.icon)
        job.cancel_effect_text = plan.cancel_effect_text
        started = Event(wall_time(), Severity.INFO, _("Started: {title}").format(title=plan.title))
        self.event_log.add(plan_events=(started,))
        if plan.takes_cluster_lock:
            self._changing_jobs.add(job)
        end = partial(self._on_plan_end, job, plan)
        run = partial(
            runner or self.session.executor.run,
            plan,
            typed_confirmation=confirmation,
            lock_timeout=None if wait else 0.0,
        )
        return self.jobs.submit(self, job, run, lambda _outcomes: end(None), end, lambda: end(None))

    def _on_plan_end(self, job: Job, plan: Plan, error: Exception | None) -> None:
        self._changing_jobs.discard(job)
        if isinstance(error, LockHeld | PlanChanged):
            severity = Severity.INFO
            title = _("Not run: {title}")
        elif isinstance(error, PostconditionFailed):
            severity = Severity.CRITICAL
            title = _("Applied, but not in effect: {title}")
        elif error is not None:
            unknown = isinstance(error, OutcomeUnknown)
            severity = Severity.CRITICAL
            title = _("Outcome unknown: {title}") if unknown else _("Failed: {title}")
        elif job.state is JobState.CANCELLED:
            severity = Severity.INFO
            title = _("Cancelled: {title}")
        elif job.side_effects.outages:
            severity = Severity.CRITICAL
            title = _("New outage after: {title}")
        elif job.side_effects.failed_checks:
            severity = Severity.CRITICAL
            title = _("Check failed after: {title}")
        else:
            severity = Severity.OK
            title = _("Done: {title}")
        text = " ".join(filter(None, (str(error or job.result_text), *job.side_effects.lines())))
        event = Event(wall_time(), severity, title.format(title=plan.title), text)
        self.event_log.add(plan_events=(event,))
        self._poll_again(plan)
        self.plan_ended.emit(job, plan, error)
        self.changed.emit()


def _verdict_inputs(state: NodesState) -> tuple[object, ...]:
    """Return the part of the nodes' state that affects the verdict. Metrics count only if they cause a problem."""
    nodes = [{**vars(node), "last_sample": node.last_sample is None, "last_seen_at": None} for node in state.nodes]
    return nodes, nodes_health.problems(state)


def _online_names(state: NodesState) -> set[str]:
    return {node.name for node in state.nodes if node.online}
