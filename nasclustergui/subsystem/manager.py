"""The manager, which does a subsystem's I/O, and the cluster as a manager sees it."""

from abc import ABC, abstractmethod
from collections.abc import Mapping
from functools import cached_property
from typing import TYPE_CHECKING, Protocol

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Event
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.profile import Profile
from nasclustergui.core.recipe import PlanInputReader
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.execution.checks import BaseDriver
from nasclustergui.subsystem.binding import overrides

if TYPE_CHECKING:
    from nasclustergui.core.port_redirects import PortRedirect
    from nasclustergui.core.probes import Endpoint, Probe
    from nasclustergui.local.credentials import Credentials
    from nasclustergui.local.reached_services import ReachedServices
    from nasclustergui.machines.manager import NodesManager
    from nasclustergui.recording.playback import Playback
    from nasclustergui.recording.recorder import Recorder
    from nasclustergui.recording.states import StateRecorder
    from nasclustergui.remote.etcd.client import EtcdClient
    from nasclustergui.remote.keyvalue.store import KeyValueStore
    from nasclustergui.remote.ssh.nodes import SshNodes
    from nasclustergui.subsystem.backup_coverage import BackupCoverage
    from nasclustergui.subsystem.quotas import VolumeQuotas
    from nasclustergui.subsystem.volume_options import VolumeOptions
    from nasclustergui.subsystem.volume_snapshots import VolumeSnapshots


class Cluster(Protocol):
    """The parts of an open cluster that a manager can use.

    Attributes:
        is_polling: True if the cluster is polled until it is closed, False if it is read once.
        nodes_manager: The nodes' manager. Its `current_state()` returns the latest samples without blocking.
        playback: The recording that is played back instead of a real cluster, if any.
        reached: The services that each vantage point has reached before.
        recorder: Receives the responses of services that are not queried over SSH.
    """

    profile: Profile
    nodes: SshNodes
    nodes_manager: NodesManager
    credentials: Credentials | None
    user: str
    is_polling: bool
    playback: Playback | None
    reached: ReachedServices
    recorder: Recorder | None

    def request_refresh(self, subsystem: str) -> None:
        """Request an early refresh of the subsystem's state. Thread-safe."""

    def known_endpoints(self) -> tuple[Endpoint, ...] | None:
        """Return the `lasting_endpoints` of all subsystems, or None unless all of them are known. Does no I/O."""

    def read_port_redirects(self, job: Job) -> tuple[PortRedirect, ...]:
        """Read the `port_redirects` of all subsystems. Raises NasError."""

    def read_volume_quotas(self, volume: str, job: Job) -> VolumeQuotas:
        """Read the quotas of a volume from the subsystem that has it. Raises NasError."""

    def read_volume_snapshots(self, volume: str, job: Job) -> VolumeSnapshots:
        """Read the snapshots of a volume from the subsystem that has it. Raises NasError."""

    def read_volume_options(self, volume: str, job: Job) -> VolumeOptions:
        """Read the options of a volume from the subsystem that has it. Raises NasError."""

    def read_backup_coverage(self, job: Job) -> BackupCoverage | None:
        """Read the backup jobs from the subsystem that has them, if there is one. Raises NasError."""

    def key_value_store(self, kind: StoreKind | None = None) -> KeyValueStore:
        """Return a store, by default the one with the data that all administrators share (see `core.store_kind`).

        May prompt for a password or token. Raises InvalidInput if the cluster has no such store, and Cancelled.
        """

    def etcd_client(self) -> EtcdClient:
        """Return the etcd client, for what only etcd can do.

        May prompt for a password. Raises InvalidInput if the cluster has no etcd, and Cancelled.
        """


class Manager[S](BaseDriver, ABC):
    """Reads the state of one service and runs the steps of its plans, in worker threads.

    For each step, the executor calls `check_precondition`, `run`, `wait_for_task` and `verify`, in that order.

    Attributes:
        runs_on_workstation: Whether its steps run on this workstation, so that they need not name a node.
        state_recorder: Stores the results of `read` in recordings. Decorate `read` with `record_and_replay`.
        playback_fallback_state: The state to show for recordings from releases that did not support the service.
    """

    runs_on_workstation = False
    state_recorder: StateRecorder | None = None
    playback_fallback_state: S | None = None

    @cached_property
    def has_event_history(self) -> bool:
        """Whether the service keeps a history of its own events."""
        return overrides(self, Manager, "past_events")

    @abstractmethod
    def read(self, job: Job) -> S:
        """Read the current state. Raises NasError if it is unavailable, and Cancelled."""

    def read_once(self, job: Job) -> S:
        """Read the state for a single use, when no later reading will pick up slow results."""
        return self.read(job)

    def reading_since(self, at: float) -> S | None:
        """Return a state as complete as that of `read_once`, if one was begun after this Unix time. Does no I/O."""
        return None

    def read_slow_details(self, state: S, job: Job) -> S:
        """Add the details that take longer to read to a state that will not be refreshed."""
        return state

    def disconnected_nodes(self, job: Job) -> frozenset[str]:
        """Return the nodes that the service considers disconnected, if it can tell without waiting for them."""
        return frozenset()

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run a step's command."""
        raise InvalidInput(_("“{command}” is not supported.").format(command=" ".join(command.argv)))

    def run_probe(self, probe: Probe, timeout: float, job: Job) -> None:
        """Run a probe whose site is MANAGER. Raise ProbeFailed if it fails; any other NasError means "not checked"."""
        raise NotImplementedError

    def add_probe_findings(self, state: S) -> S:
        """Return a state that was read before the probes ran, with what `run_probe` has found since."""
        return state

    def read_volume_quotas(self, volume: str, job: Job) -> VolumeQuotas | None:
        """Read the quotas of a volume, or return None if the service has no such volume."""
        return None

    def read_volume_snapshots(self, volume: str, job: Job) -> VolumeSnapshots | None:
        """Read the snapshots of a volume, or return None if the service has no such volume."""
        return None

    def read_volume_options(self, volume: str, job: Job) -> VolumeOptions | None:
        """Read the options of a volume, or return None if the service has no such volume."""
        return None

    def read_backup_coverage(self, job: Job) -> BackupCoverage | None:
        """Read the backup jobs, or return None if the service has none."""
        return None

    def past_events(self, job: Job) -> tuple[Event, ...]:
        """Return the events from before the window was opened, as far as the service keeps them."""
        return ()

    def plan_input_readers(self) -> Mapping[type, PlanInputReader]:
        """Return a function to re-read each type of state, so that a plan can be rebuilt just before it runs."""
        return {}

    def invalidate_cache(self) -> None:
        """Discard cached data after a change, so that the next reading queries everything."""

    def allow_retry(self) -> None:
        """Allow requests that were refused earlier to be retried, because the user asked for a refresh."""

    def apply_profile(self, profile: Profile) -> None:
        """Apply a profile that was edited while the cluster is open."""

    def etcd_client(self) -> EtcdClient:
        """Return the etcd client. Only etcd's manager implements this."""
        raise NotImplementedError

    def key_value_store(self) -> KeyValueStore:
        """Return the service's keys. Only the managers of etcd and Consul implement this."""
        raise NotImplementedError

    def close(self) -> None:
        """Stop background work without waiting for it."""
