"""Poll the details of all machines every few minutes, and of one machine whenever its tabs are viewed."""

from collections.abc import Callable, Iterable
from functools import partial

from PySide6.QtCore import QObject, QTimer, Signal

from nasclustergui.cluster.disks.alerts import disk_alerts
from nasclustergui.cluster.nodes.machine.health import disk_errors
from nasclustergui.core.job import Job
from nasclustergui.machines.block_devices.data_disks import NodeDataDisks
from nasclustergui.machines.details.model import MachineDetails
from nasclustergui.machines.details.read import MachineInspector
from nasclustergui.session.state import ClusterState
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.poller import Poller
from nasclustergui.ui.jobs.runner import JobRunner

POLL_INTERVAL_MS = 600_000  # disks fail over days and clocks drift over hours, so this is often enough
FIRST_POLL_DELAY_MS = 30_000  # delay after a node comes online, when it is still busy
RETRY_DELAY_MS = 60_000  # delay until a node that a poll could not read is tried once more
SEEK_DEBOUNCE_MS = 300  # delay after a jump in a recording
DEADLINE_MS = 300_000  # time limit for one poll of all machines


class MachineMonitor(QObject):
    """Reads machine details in worker threads.

    The `MachineInspector` caches the results, and `readings` returns them.
    """

    changed = Signal()

    def __init__(self, machines: MachineInspector, jobs: JobRunner, parent: QObject | None = None) -> None:
        super().__init__(parent)
        self._inspector = machines
        self._reader: BackgroundReader[MachineInspector] = BackgroundReader(jobs, lambda: machines)
        self._names: tuple[str, ...] = ()
        self._online: frozenset[str] = frozenset()
        self._running_jobs: dict[tuple[str, str], Job] = {}
        self._symptoms: dict[tuple[str, str], frozenset[object]] = {}
        self._closed = False
        read_all = lambda job: machines.read_all(sorted(self._online), job)  # noqa: E731
        self._poller = Poller(jobs, read_all, POLL_INTERVAL_MS, name="machines", deadline_ms=DEADLINE_MS, parent=self)
        self._poller.result_ready.connect(lambda _state: self.changed.emit())
        self._retry_timer = QTimer(self, singleShot=True, interval=RETRY_DELAY_MS)
        self._retry_timer.timeout.connect(self._read_failed_nodes)
        self._poller.result_ready.connect(lambda _state: self._retry_timer.start())
        self._delayed_poll = QTimer(self, singleShot=True)
        self._delayed_poll.timeout.connect(self.poll_all)

    def readings(self) -> dict[str, MachineDetails]:
        latest = ((name, self._inspector.cached_details(name)) for name in self._names)
        return {name: reading for name, reading in latest if reading is not None}

    def set_state(self, state: ClusterState) -> None:
        """Track the nodes, and schedule a poll when one comes online. Read a node whose disk fails or recovers."""
        self._names = tuple(node.name for node in state.nodes.nodes)
        online = frozenset(node.name for node in state.nodes.nodes if node.online)
        if online - self._online and not self._delayed_poll.isActive():
            self._delayed_poll.start(FIRST_POLL_DELAY_MS)
        self._online = online
        alerts = disk_alerts(state)
        for node in state.nodes.nodes:
            if node.online:
                unreadable = (item.mount for item in node.filesystems if item.is_unreadable)
                usages = state.discovery.data_disks.get(node.name, NodeDataDisks()).usages
                changing = [usage for usage in usages if usage.condition.is_dead or usage.replacement]
                errors = (*disk_errors(state, node.name), *unreadable, *changing)
                self._read_on_change(node.name, "facts", errors, self._inspector.read_facts)
                faults = (alert.labels for alert in alerts if alert.subject == node.name)
                self._read_on_change(node.name, "disks", (*faults, *changing), self._inspector.read_smart)

    def _read_on_change(
        self, name: str, part: str, symptoms: Iterable[object], work: Callable[[str, Job], None]
    ) -> None:
        key = (name, part)
        current = frozenset(symptoms)
        if current != self._symptoms.get(key, frozenset()) and key not in self._running_jobs:
            self._symptoms[key] = current
            self._read(name, part, work)

    def _read_failed_nodes(self) -> None:
        for name, reading in self.readings().items():
            if reading.error:
                self._read(name, "facts", self._inspector.read_facts)
            if reading.error or reading.smart_error:
                self._read(name, "disks", self._inspector.read_smart)

    def reset(self) -> None:
        """Discard the cache after a jump in a recording, and poll again once the user stops dragging."""
        self._inspector.clear_cache()
        self._delayed_poll.start(SEEK_DEBOUNCE_MS)

    def poll_all(self) -> None:
        if not self._closed:
            self._poller.poll_now()  # only has an effect once started, so the first poll is not made twice
            self._poller.start()

    def read_tab(self, name: str, tab: str, force: bool = False) -> None:
        """Read the data for a node's tab, and the other nodes' data that it is compared with. Reads never overlap."""
        self._read(name, "facts", self._inspector.read_facts)
        if tab == "disks":
            self._read(name, "disks", self._inspector.read_smart)
        elif tab == "software":
            self._read(name, "updates", partial(self._inspector.read_updates, force=force))
        for other in sorted(self._online - {name}) if tab in ("network", "software") else ():
            self._read(other, "facts", self._inspector.read_facts)

    def is_reading(self, name: str) -> bool:
        return any(node == name for node, _part in self._running_jobs)

    def _read(self, name: str, part: str, work: Callable[[str, Job], None]) -> None:
        key = (name, part)
        if key in self._running_jobs or self._closed or name not in self._online:
            return

        def ended(_outcome: object) -> None:
            self._running_jobs.pop(key, None)
            if not self._closed:
                self.changed.emit()

        self._running_jobs[key] = self._reader.read(self, lambda _machines, job: work(name, job), ended, ended)

    def close(self) -> None:
        self._closed = True
        self._delayed_poll.stop()
        self._retry_timer.stop()
        self._poller.stop()
        for job in self._running_jobs.values():
            job.cancel()
        self._running_jobs.clear()
