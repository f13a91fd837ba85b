"""The session: one connected cluster, with everything that the window or a command needs to read and change it."""

import threading
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import partial
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING, Any

from nasclustergui.core.clock import wall_time
from nasclustergui.core.disks import Disk
from nasclustergui.core.errors import Cancelled, InvalidInput, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.outcome import StepOutcome
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.probes import Endpoint
from nasclustergui.core.profile import Profile
from nasclustergui.core.recipe import PlanInputReader, Replanner
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind, no_store_error, require_cluster_store_kind
from nasclustergui.execution.driver import Driver
from nasclustergui.execution.executor import Executor
from nasclustergui.execution.guard import ClusterLockGuard, NullLockGuard
from nasclustergui.local import profiles
from nasclustergui.local.audit import AuditLog, local_user_name
from nasclustergui.local.credentials import Credentials
from nasclustergui.local.paths import audit_file
from nasclustergui.local.profile_edit import edit_profile_file
from nasclustergui.local.reached_services import ReachedServices
from nasclustergui.machines.manager import NodesManager
from nasclustergui.machines.model import NodesState
from nasclustergui.recording.states import StateRecorder
from nasclustergui.registry import configured_subsystems, subsystems
from nasclustergui.remote.sampler import OnSample, Sampler
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.session.discovery import DiscoveryReader, DiscoveryState
from nasclustergui.session.plan_scope import subsystems_changed_by
from nasclustergui.session.probes.prober import MAX_ROUND_SECONDS, Prober
from nasclustergui.session.profile_driver import ProfileDriver, ProfileEdit
from nasclustergui.session.shared_settings import LOCAL_FILES_DRIVER, FilesDriver
from nasclustergui.session.state import ClusterState, ReadingAfterPlan
from nasclustergui.subsystem import Manager, Subsystem
from nasclustergui.subsystem.quotas import VolumeQuotas
from nasclustergui.subsystem.volume_options import VolumeOptions

if TYPE_CHECKING:
    from nasclustergui.core.port_redirects import PortRedirect
    from nasclustergui.recording.playback import Playback
    from nasclustergui.recording.recorder import Recorder
    from nasclustergui.remote.etcd.client import EtcdClient
    from nasclustergui.remote.keyvalue.store import KeyValueStore
    from nasclustergui.subsystem.backup_coverage import BackupCoverage
    from nasclustergui.subsystem.volume_snapshots import VolumeSnapshots

CERTIFICATES_DRIVER = "certificates"
NODE_LIST_DRIVER = "node-list"
CONNECT_TIMEOUT = 8.0  # Seconds that a one-time read, as on the command line, waits for the nodes to connect.
SAMPLE_GAP = 0.25  # Seconds between the two samples that a one-time read needs for rates.
SHORT_GRACE = 0.5  # Extra seconds for a slow node that its peers also report as offline.
LONG_GRACE = 3.0  # Extra seconds for any other slow node; enough for three lost packets.


class Session:
    """One cluster. Creating it does no I/O; `start()` begins connecting and `close()` stops everything.

    Attributes:
        nodes: The SSH connections.
        nodes_manager: Reads the state of the nodes.
        discovery_reader: Detects the daemons on the nodes.
        prober: Checks the endpoints as a client would.
        user: The local user, for the audit log and jobs.
        cluster_lock: The cluster lock.
        file: The profile's file, which plans may edit, or None.
        is_polling: Whether the cluster is polled until the session is closed.
        drivers: The objects that run the steps of plans, by the name in `Step.driver`.
        plan_input_readers: By type, the functions with which `replan` re-reads data that spans several subsystems.
        on_change: Called from a background thread with a subsystem's ID when its state has changed. Set it before
            `start`.
        playback: The recording that is replayed, or None for a live cluster.
        recorder: Records what is read; see `start_recording`.
        readings_after_plan: By its job, what the check for new outages has read since the latest plan ended.
    """

    def __init__(
        self,
        profile: Profile,
        credentials: Credentials | None = None,
        *,
        nodes: SshNodes | None = None,
        sampler: Sampler | None = None,
        cluster_lock: ClusterLockGuard | None = None,
    ) -> None:
        """Pass `nodes` to use connections that were started during startup, or stand-ins for them.

        `cluster_lock` is that of another session, whose window would otherwise report someone else's change.
        """
        self.profile = profile
        self.credentials = credentials
        self.user = local_user_name()
        self.nodes = nodes or SshNodes(profile, credentials)
        self.nodes_manager = NodesManager(self.nodes, sampler)
        self.playback: Playback | None = None
        self.recorder: Recorder | None = None
        self.reached = ReachedServices(profile.name)
        self.file: Path | None = None
        self.is_polling = False
        self.readings_after_plan: dict[Job, ReadingAfterPlan] = {}
        self.discovery_reader = DiscoveryReader(self)
        self.prober = Prober(self)
        self._closed = False
        self.on_change: Callable[[str], None] = lambda _subsystem: None
        self._managers: dict[str, Manager[Any]] = {}
        self._lock = threading.RLock()
        self.audit = AuditLog(audit_file())
        self.cluster_lock = cluster_lock or self._create_guard()
        self.drivers = SessionDrivers(self)
        self.plan_input_readers: dict[type, PlanInputReader] = {}
        self.executor = Executor(
            drivers=self.drivers,
            audit=self.audit,
            profile=profile,
            cluster_lock_guard=self.cluster_lock,
            replan=self.replan,
            preflight=self._check_before_first_step,
            closer=_SessionCloser(self),
            check_step=self._check_daemon_stop,
        )

    def _check_daemon_stop(self, step: Step, job: Job) -> None:
        if step.daemon_stop is not None:
            from nasclustergui.session.daemon_stop import require_safe_stop

            require_safe_stop(self, step.node, step.daemon_stop, job)

    def _check_before_first_step(self, plan: Plan, job: Job) -> None:
        from nasclustergui.machines.programs.downgrade import refuse_downgrades

        refuse_downgrades(self.nodes, plan, job)
        self._preflight(plan, job)

    def _preflight(self, plan: Plan, job: Job) -> None:
        """Let a subclass refuse a plan just before its first step."""

    def _create_guard(self) -> ClusterLockGuard:
        for subsystem in subsystems():
            if subsystem.id == cluster_store_kind(self.profile) and subsystem.has_cluster_lock:
                return subsystem.create_cluster_lock(self, self.manager(subsystem))
        return NullLockGuard(str(no_store_error()), is_configured=False)

    # ---- Subsystems

    def has_subsystem(self, subsystem: Subsystem[Any, Any]) -> bool:
        return subsystem.not_configured_error(self.profile) is None

    def require_manager[S, M: Manager[Any]](self, subsystem: Subsystem[S, M]) -> M:
        """Return the subsystem's manager, the object that reads its state and runs its plan steps.

        Raises InvalidInput, with a hint, if the cluster does not have the service.
        """
        error = subsystem.not_configured_error(self.profile)
        if error is not None:
            raise error
        manager = self.manager(subsystem)
        if manager is None:
            raise InvalidInput(_("{service} has no state to read.").format(service=subsystem.name))
        return manager

    def manager[S, M: Manager[Any]](self, subsystem: Subsystem[S, M]) -> M | None:
        """Return the subsystem's manager, or None if it has none in this cluster."""
        if not subsystem.has_state or not self.has_subsystem(subsystem):
            return None
        with self._lock:
            if subsystem.id not in self._managers:
                manager = None if self._closed else subsystem.create_manager(self)
                if manager is None:
                    raise Cancelled
                manager.state_recorder = StateRecorder(
                    subsystem=subsystem.id,
                    name=subsystem.name,
                    read_method=type(manager).read,
                    source=self,
                    fallback_state=manager.playback_fallback_state,
                )
                self._managers[subsystem.id] = manager
            return self._managers[subsystem.id]  # type: ignore[return-value]  # Created by this subsystem.

    def managers(self) -> dict[str, Manager[Any]]:
        by_id = {subsystem.id: self.manager(subsystem) for subsystem in configured_subsystems(self.profile)}
        return {name: manager for name, manager in by_id.items() if manager is not None}

    def etcd_client(self) -> EtcdClient:
        """Return the etcd client; see `subsystem.Cluster`."""
        return self._store_manager(StoreKind.ETCD).etcd_client()

    def key_value_store(self, kind: StoreKind | None = None) -> KeyValueStore:
        """Return a store, by default the cluster's own; see `subsystem.Cluster`."""
        return self._store_manager(kind or require_cluster_store_kind(self.profile)).key_value_store()

    def _store_manager(self, kind: StoreKind) -> Manager[Any]:
        manager: Manager[Any] = self.require_manager(
            next(subsystem for subsystem in subsystems() if subsystem.id == kind)
        )
        return manager

    def known_endpoints(self) -> tuple[Endpoint, ...] | None:
        return self.prober.known_endpoints

    def read_port_redirects(self, job: Job) -> tuple[PortRedirect, ...]:
        return tuple(
            redirect
            for subsystem in configured_subsystems(self.profile)
            if subsystem.has_port_redirects
            for redirect in subsystem.port_redirects(self.require_manager(subsystem).read(job))
        )

    def read_volume_quotas(self, volume: str, job: Job) -> VolumeQuotas:
        return self._read_from_volume_owner(volume, lambda manager: manager.read_volume_quotas(volume, job))

    def read_volume_snapshots(self, volume: str, job: Job) -> VolumeSnapshots:
        return self._read_from_volume_owner(volume, lambda manager: manager.read_volume_snapshots(volume, job))

    def read_volume_options(self, volume: str, job: Job) -> VolumeOptions:
        return self._read_from_volume_owner(volume, lambda manager: manager.read_volume_options(volume, job))

    def read_backup_coverage(self, job: Job) -> BackupCoverage | None:
        subsystems = (subsystem for subsystem in configured_subsystems(self.profile) if subsystem.has_state)
        return next(filter(None, (self.require_manager(each).read_backup_coverage(job) for each in subsystems)), None)

    def _read_from_volume_owner[T](self, volume: str, read: Callable[[Manager[Any]], T | None]) -> T:
        for subsystem in configured_subsystems(self.profile):
            if subsystem.has_state and (found := read(self.require_manager(subsystem))):
                return found
        raise InvalidInput(_("There is no started volume named “{volume}”.").format(volume=volume))

    def request_refresh(self, subsystem: str) -> None:
        """Request an early refresh of the subsystem with this ID."""
        self.on_change(subsystem)

    # ---- Changes

    def change_profile(self, change: ProfileEdit) -> None:
        """Edit the active profile and its file, if any, preserving other edits to the file. Call it in a worker thread.

        Raises InvalidInput without changing anything if that is not possible.
        """
        if self.file is not None:
            edit_profile_file(self.file, change)
        self.profile = change(self.profile)
        self.executor.profile = self.profile
        with self._lock:
            managers = tuple(self._managers.values())
        for manager in managers:
            manager.apply_profile(self.profile)

    def read_stored_profile(self) -> Profile:
        """Read the profile from its file, or return the active one if there is no file. Raises InvalidInput."""
        return self.profile if self.file is None else profiles.read_profile(self.file)

    def replan(self, plan: Plan, job: Job) -> Plan:
        """Rebuild the plan from the cluster's current state. Call it in a worker thread.

        Raises InvalidInput if the plan is no longer possible, NasError if the cluster cannot be read, or Cancelled.
        """
        from nasclustergui.machines.block_devices.model import DiskSurvey

        readers: dict[type, PlanInputReader] = {
            DiskSurvey: lambda old, replanner: self.nodes_manager.survey_disks(old.node, replanner.job)
        }
        readers |= self.plan_input_readers
        for manager in self.managers().values():
            readers |= manager.plan_input_readers()
        return self.with_open_ports(Replanner(readers, job).replan(plan), job)

    def with_open_ports(self, plan: Plan, job: Job) -> Plan:
        """Add the steps that open the ports of the plan's listening services. Call it in a worker thread."""
        if not plan.listening_services or self.playback is not None:
            return plan
        from nasclustergui.machines.firewall import listening

        return listening.with_open_ports(
            plan, listening.read_cluster_firewalls(self.nodes, plan.listening_services, job)
        )

    def invalidate_cache(self, plan: Plan | None = None) -> None:
        """Discard cached data: all of it, or that of the subsystems that the plan may have changed."""
        managers = self.managers()
        for name in managers if plan is None else subsystems_changed_by(plan, managers):
            managers[name].invalidate_cache()
        if plan is None or any(step.driver not in managers for step in plan.steps):
            self.nodes_manager.disk_reader.clear_cache()
            self.discovery_reader.data_disk_watcher.expire()

    # ---- Reading

    def start_recording(self, recorder: Recorder) -> None:
        """Record the cluster's responses until `close`. Call it before the first reading."""
        self.recorder = recorder
        self.nodes.start_recording(recorder)

    def start(self, on_sample: OnSample) -> None:
        """Start connecting and sampling in the background. `on_sample` is called from a background thread."""
        self.is_polling = True
        for name in self.nodes:
            self.nodes[name].prepare_for_polling()
        self.nodes.connect_all()
        self.nodes_manager.start(on_sample)

    def read_disks(self, job: Job | None = None) -> tuple[Disk, ...]:
        """Return the nodes' disks. `ClusterState.annotate_disks_with_volumes` adds which volumes use them."""
        return self.nodes_manager.read_candidate_disks(job)

    def connect_and_read_disks(self, job: Job) -> tuple[Disk, ...]:
        """Wait for the nodes to connect, then return their disks."""
        self.nodes.connect_all(wait=CONNECT_TIMEOUT)
        return self.read_disks(job)

    def skip_slow_nodes(self) -> None:
        """Keep offline nodes from delaying a single reading, as on the command line, for longer than necessary."""

        def offline_nodes(job: Job) -> frozenset[str]:
            return frozenset(name for manager in self.managers().values() for name in manager.disconnected_nodes(job))

        arguments = (self.nodes, offline_nodes, CONNECT_TIMEOUT, Job("skip-slow-nodes", unlisted=True))
        threading.Thread(target=skip_slow_nodes, args=arguments, name="skip-slow-nodes", daemon=True).start()

    def read_all(self, job: Job) -> ClusterState:
        """Read everything once, in parallel, for the command line. Failures are returned in `errors`."""
        self.nodes.connect_all()
        tasks: dict[str, Callable[[Job], Any]] = {
            "nodes": lambda inner: self.nodes_manager.sample_once(
                inner, sample_interval=SAMPLE_GAP, connect_timeout=CONNECT_TIMEOUT
            )
        }
        for subsystem in configured_subsystems(self.profile):
            if subsystem.has_state:
                tasks[subsystem.id] = partial(self._read_once, subsystem)
        tasks["discovery"] = self.discovery_reader.read_once
        results = gather_outcomes(tasks, job)
        scan = results.pop("discovery", None)
        errors = {name: result for name, result in results.items() if isinstance(result, NasError)}
        states = {name: result for name, result in results.items() if name not in errors}
        read_at = dict.fromkeys(states, wall_time())
        nodes = states.pop("nodes", None)
        nodes_state = nodes if isinstance(nodes, NodesState) else self.nodes_manager.current_state()
        discovery = scan if isinstance(scan, DiscoveryState) else DiscoveryState()
        state = ClusterState(
            profile=self.profile,
            nodes=self.nodes_manager.with_sudo_refusals(nodes_state),
            states_by_subsystem=states,
            read_errors=errors,
            read_at=read_at,
            discovery=discovery,
        )
        if (
            not state.coverage_gaps
        ):  # No unchecked services, so there is no need to ask the store which ones were dismissed.
            return state
        return replace(state, discovery=self.discovery_reader.add_dismissals(discovery, job))

    def read_probed_subsystems(self, known_states: Mapping[str, Any], job: Job) -> ClusterState:
        """Read the subsystems that have endpoints or watch them, except those whose states are given by their ID."""
        self.nodes.connect_all()
        tasks = {
            subsystem.id: partial(self._read_once, subsystem)
            for subsystem in configured_subsystems(self.profile)
            if (subsystem.has_endpoints or subsystem.can_watch_endpoints) and subsystem.id not in known_states
        }
        return self.state_from_readings({**known_states, **gather_outcomes(tasks, job)})

    def state_from_readings(self, results: Mapping[str, Any]) -> ClusterState:
        """Combine the subsystems' states or errors, given by their ID, with what is known of the nodes."""
        errors = {name: result for name, result in results.items() if isinstance(result, NasError)}
        return ClusterState(
            profile=self.profile,
            nodes=self.nodes_manager.current_state(),
            states_by_subsystem={name: result for name, result in results.items() if name not in errors},
            read_errors=errors,
        )

    def _read_once[S](self, subsystem: Subsystem[S, Any], job: Job) -> S:
        """Create the manager in the thread that reads it, so that no subsystem waits for another's imports."""
        state: S = self.require_manager(subsystem).read_once(job)
        return state

    def read_all_with_details(self, job: Job) -> ClusterState:
        """Like `read_all`, but also read the slow details that a one-time health assessment needs."""
        state = self.read_all(job)
        if not all(node.online for node in state.nodes.nodes):  # A service might block waiting for the offline node.
            return state
        managers = self.managers()
        return replace(
            state,
            states_by_subsystem={
                name: managers[name].read_slow_details(reading, job)
                for name, reading in state.states_by_subsystem.items()
            },
        )

    def read_endpoints(self, job: Job) -> tuple[Endpoint, ...] | None:
        """Read everything once, and return the `known_endpoints`."""
        self.prober.note_endpoints(self.read_all(job))
        return self.known_endpoints()

    def add_probe_results(self, state: ClusterState, job: Job, time_limit: float = MAX_ROUND_SECONDS) -> ClusterState:
        """Probe the endpoints of a state that was read once, and return it with the results."""
        probes = self.prober.probe_once(state, job, time_limit=time_limit)
        self.prober.note_endpoints(state)
        managers = self.managers()
        states = {
            name: managers[name].add_probe_findings(reading) if name in managers else reading
            for name, reading in state.states_by_subsystem.items()
        }
        return replace(state, states_by_subsystem=states, probes=probes)

    def close(self) -> None:
        """Close all connections, streams and threads without waiting."""
        self.executor.begin_shutdown()
        self.prober.close()
        with self._lock:
            self._closed = True
            managers = tuple(self._managers.values())
        for manager in managers:
            manager.close()
        self.nodes_manager.close()
        self.nodes.close()
        if self.recorder is not None:
            self.recorder.close_in_background()


class _SessionCloser:
    """The session's `PlanCloser`. Its module builds on this one, and is imported with the first plan."""

    _MODULE = "nasclustergui.session.desired.closing"

    def __init__(self, session: Session) -> None:
        self._session = session

    def announce(self, plan: Plan, job: Job) -> Plan:
        plan = self._session.with_open_ports(plan, job)
        announced: Plan = import_module(self._MODULE).announce_closing(self._session, plan, job)
        return announced

    def close(self, plan: Plan, job: Job, outcomes: list[StepOutcome]) -> None:
        import_module(self._MODULE).close_plan(self._session, plan, job, outcomes)

    def close_failed(self, plan: Plan, job: Job) -> None:
        import_module(self._MODULE).close_failed_plan(self._session, plan, job)


class SessionDrivers(Mapping[str, Driver]):
    """The drivers for plan steps, by name. `builtin` holds those that belong to no subsystem."""

    def __init__(self, session: Session) -> None:
        self._session = session
        profile = ProfileDriver(session.change_profile, session.read_stored_profile)
        self.builtin: dict[str, Driver] = {
            "nodes": session.nodes_manager,
            "profile": profile,
            LOCAL_FILES_DRIVER: FilesDriver(session),
        }

    def __getitem__(self, name: str) -> Driver:
        if name == CERTIFICATES_DRIVER:
            from nasclustergui.session.certificate_driver import CertificateDriver  # Slow to import.

            return CertificateDriver(self._session)
        if name == NODE_LIST_DRIVER:
            from nasclustergui.session.node_list.driver import NodeListDriver

            return NodeListDriver(self._session)
        return self.builtin[name] if name in self.builtin else self._session.managers()[name]

    def __iter__(self) -> Iterator[str]:
        return iter((*self.builtin, CERTIFICATES_DRIVER, NODE_LIST_DRIVER, *self._session.managers()))

    def __len__(self) -> int:
        return len(tuple(iter(self)))


def skip_slow_nodes(
    nodes: SshNodes, offline_nodes: Callable[[Job], Collection[str]], max_wait: float, job: Job
) -> None:
    """Wait up to `max_wait` seconds for all nodes, but give up early on those that are offline or hung.

    `offline_nodes` asks the subsystems which nodes they see as disconnected, so that a single reading need not wait for
    a full timeout.
    """
    slow_nodes = nodes.wait_for_connections(SHORT_GRACE, max_wait)
    if not slow_nodes:
        return

    def skip_reported_nodes() -> None:  # In parallel, because glusterd may itself wait for a hung node.
        with suppress(NasError, Cancelled):
            reported_offline = offline_nodes(job)
            nodes.stop_waiting_for(name for name in slow_nodes if name in reported_offline)

    threading.Thread(target=skip_reported_nodes, name="skip-offline-nodes", daemon=True).start()
    nodes.stop_waiting_for(nodes.wait_for_connections(LONG_GRACE, max_wait))
