"""The etcd connection of an open cluster. The client is created on first use.

gRPC is slow to import and the user may have to enter a password, so etcd's features are imported only where they are
used.
"""

import os
import threading
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Any, NamedTuple

from nasclustergui.core.command import Command, Result, Secret
from nasclustergui.core.errors import Cancelled, NasError, StoreError
from nasclustergui.core.events import Event
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Step
from nasclustergui.core.probes import Probe
from nasclustergui.core.profile import EtcdProfile, Profile
from nasclustergui.core.recipe import PlanInputReader
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.keyvalue.cluster_lock.guard import StoreLockGuard
from nasclustergui.recording.states import record_and_replay
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.subsystem import Cluster, Manager
from nasclustergui.subsystems.etcd import endpoints
from nasclustergui.subsystems.etcd.diagnosis.model import EtcdOutage, MemberCondition
from nasclustergui.subsystems.etcd.drivers import CHECKS
from nasclustergui.subsystems.etcd.model import EtcdState

if TYPE_CHECKING:
    from nasclustergui.remote.etcd.client import EtcdClient
    from nasclustergui.remote.etcd.users import SecondaryLogin
    from nasclustergui.subsystems.etcd.certificates.expiry import CertificateExpiryCache, ExpiryReading, ExpiryTimes
    from nasclustergui.subsystems.etcd.coordination.holdings import HeldLeases
    from nasclustergui.subsystems.etcd.manager import EtcdManager
    from nasclustergui.subsystems.etcd.peer_links import MemberPairs, PeerLinkCheck
    from nasclustergui.subsystems.etcd.store import EtcdHandle

_SHOW_LOCK_ACTION = "config.coordination:operation"  # "config" is the etcd page, and "operation" the cluster lock.
_DIAGNOSIS_TIMEOUT = 6.0  # Seconds. It follows a failed reading, and both must fit into one poll.


class _Connection(NamedTuple):
    client: EtcdClient
    manager: EtcdManager


class EtcdService(Manager[EtcdState]):
    """Reads etcd's state and runs its plan steps, by delegating to an `EtcdManager` that is created on first use.

    Creating the client may prompt for a password, so never call it in the GUI thread.
    """

    check_table = CHECKS
    runs_on_workstation = True

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self.guard = StoreLockGuard(
            StoreKind.ETCD, self.etcd_client, user=cluster.user, show_lock_action=_SHOW_LOCK_ACTION
        )
        self._has_password = False
        self._login_refused = False
        self._needs_reconnect = False
        self._closed = False
        self._lock = threading.Lock()
        self._connection: _Connection | None = None
        # An optional login as another etcd user, for operations that require root. It outlives a recreated client.
        self._second_login: SecondaryLogin | None = None
        self._expiry_cache: CertificateExpiryCache | None = None
        self._link_check: PeerLinkCheck | None = None
        self._loaded_file_times: tuple[float, ...] = ()

    def read(self, job: Job) -> EtcdState:
        """Read the state of etcd. Raises StoreError, or InvalidInput for an invalid endpoint or file."""
        return self._read_with_lock_status(job, may_connect=False)

    def _read_with_lock_status(self, job: Job, *, may_connect: bool) -> EtcdState:
        try:
            state = self._read(job, may_connect=may_connect)
        except NasError as error:
            self.guard.mark_unavailable(str(error.__cause__ if isinstance(error, EtcdOutage) else error))
            raise
        if self._cluster.playback is not None:
            self.guard.reset()  # playback may have jumped back in time
        self.guard.refresh(state.has_leader, job)
        return state

    def read_once(self, job: Job) -> EtcdState:
        """Also read the certificates' expiry times, which a window reads in the background."""
        if self._cluster.is_polling or self._cluster.playback is not None:
            return self.read(job)
        self.manager()  # Any password prompt comes first, and only once.
        tasks: dict[str, Callable[[Job], Any]] = {
            "state": partial(self._read_with_lock_status, may_connect=True),
            "expiry": self._read_expiry_times,
        }
        results = gather_outcomes(tasks, job)
        state = results.get("state", Cancelled())
        if not isinstance(state, EtcdState):
            raise state
        expiry = results.get("expiry")
        if expiry is None or isinstance(expiry, Exception):
            return state
        return replace(state, certificate_expiries=expiry.times)

    def _read_expiry_times(self, job: Job) -> ExpiryReading:
        from nasclustergui.subsystems.etcd.certificates.expiry import read_expiry_times

        return read_expiry_times(self.etcd_client(), self._cluster.nodes, job, probe_all=self._cluster.is_polling)

    def invalidate_cache(self) -> None:
        if self._expiry_cache is not None:
            self._expiry_cache.expire()

    @record_and_replay
    def _read(self, job: Job, *, may_connect: bool) -> EtcdState:
        if self._needs_reconnect:
            self._disconnect()
        try:
            state = self.manager().read(job)
        except NasError as error:
            self._record_login_result(isinstance(error, StoreError) and error.login_failed)
            self._reconnect_if_renewed()
            if hint := self._certificate_hint(error):
                error.hint = hint
            elif outage := self._diagnose(error, job, may_connect=may_connect):
                raise outage from error
            raise
        if not all(member.healthy for member in state.members):
            self._reconnect_if_renewed()
        self._record_login_result(state.login_refused)
        return replace(state, disconnected_followers=self._find_disconnected_followers(state, job))

    def _certificate_hint(self, error: NasError) -> str:
        """Return advice if this workstation's certificates are why etcd cannot be read, or ""."""
        from nasclustergui.subsystems.etcd.certificates.read import expired_certificate_hint, replaced_authority_hint

        etcd = self._cluster.profile.etcd
        # The client points to the settings only if all members respond, so asking them again does not block.
        has_tls_failed = (
            isinstance(error, StoreError) and bool(error.settings_section) and self._cluster.playback is None
        )
        return expired_certificate_hint(etcd) or (replaced_authority_hint(etcd) if has_tls_failed else "")

    def _diagnose(self, error: NasError, job: Job, *, may_connect: bool) -> EtcdOutage | None:
        """Ask the nodes why etcd does not respond. Return None if they cannot tell."""
        from nasclustergui.subsystems.etcd.diagnosis.advice import explain_outage
        from nasclustergui.subsystems.etcd.diagnosis.read import diagnose_members, endpoint_nodes

        cluster = self._cluster
        if cluster.playback is not None or not isinstance(error, StoreError) or not error.is_outage:
            return None
        if not may_connect and all(
            cluster.nodes.link_info(name).state is not LinkState.ONLINE for name in cluster.nodes
        ):
            return None  # A command that only needs etcd must not ask for an SSH login.
        members = diagnose_members(cluster.nodes, endpoint_nodes(cluster.profile), job, timeout=_DIAGNOSIS_TIMEOUT)
        if all(member.condition is MemberCondition.UNKNOWN for member in members):
            return None
        return explain_outage(error, members)

    def _find_disconnected_followers(self, state: EtcdState, job: Job) -> MemberPairs:
        from nasclustergui.subsystems.etcd.peer_links import PeerLinkCheck

        if self._cluster.playback is not None:
            return ()
        self._link_check = self._link_check or PeerLinkCheck()
        return self._link_check.find_disconnected(state, self._cluster.profile.etcd, self._cluster.nodes, job)

    def _reconnect_if_renewed(self) -> None:
        """Load renewed certificates after a failure. A working client is kept, since it may hold locks."""
        if self._certificate_file_times() != self._loaded_file_times:
            self._needs_reconnect = True

    def _certificate_file_times(self) -> tuple[float, ...]:
        etcd = self._cluster.profile.etcd
        try:
            return tuple(os.path.getmtime(path) for path in (etcd.ca, etcd.cert) if path)
        except OSError, ValueError:
            return ()

    def store(self) -> EtcdHandle:
        return self.manager().store

    def etcd_client(self) -> EtcdClient:
        return self.store().client

    def key_value_store(self) -> EtcdClient:
        return self.etcd_client()

    def manager(self) -> EtcdManager:
        """Return the manager, connecting on the first call."""
        with self._lock:
            if self._closed:
                raise Cancelled
            if self._connection is None:
                self._connection = self._connect()
            return self._connection.manager

    def _connect(self) -> _Connection:
        from nasclustergui.remote.etcd.users import SecondaryLogin
        from nasclustergui.subsystems.etcd.manager import EtcdManager

        cluster = self._cluster
        profile = self._cluster.profile
        password = self._get_password(profile)
        self._has_password = password is not None
        self._loaded_file_times = self._certificate_file_times()
        client = self._create_client(profile.etcd, password)
        self._second_login = self._second_login or SecondaryLogin(self._create_client)
        manager = EtcdManager(
            client=client,
            node_names_by_host=profile.node_names_by_host,
            nodes=cluster.nodes,
            admin_login=self._second_login,
            get_certificate_expiries=self._certificate_check(),
            holds_cluster_keys=lambda: cluster_store_kind(cluster.profile) is StoreKind.ETCD,
        )
        if cluster.is_polling and cluster.playback is None:  # the watches end when the client is closed
            manager.watch(self._on_change)
            self.guard.start_watch(client, self._on_change)
        if client.recorder is not None:
            client.recorder.start(lambda job: read_tabs_for_recording(manager.store, job))
        return _Connection(client, manager)

    def _certificate_check(self) -> Callable[[], ExpiryTimes]:
        """Return a function that gives the certificates' expiry times, which are read in the background.

        A one-off command would exit before the first result and uses `read_once`.
        """
        if not self._cluster.is_polling:
            return lambda: ()
        from nasclustergui.subsystems.etcd.certificates.expiry import CertificateExpiryCache

        self._expiry_cache = CertificateExpiryCache(
            lambda: self._read_expiry_times(Job("certificates", unlisted=True, is_poll=True))
        )
        return self._expiry_cache

    def _create_client(self, profile: EtcdProfile, password: Secret | None) -> EtcdClient:
        """Create a client for etcd, or one that replays the open recording."""
        from nasclustergui.remote.etcd.client import EtcdClient

        if self._cluster.playback is not None:
            from nasclustergui.recording.playback_etcd import PlaybackEtcdClient

            return PlaybackEtcdClient(self._cluster.playback)
        client = EtcdClient(profile, password)
        if self._cluster.recorder is not None:
            from nasclustergui.recording.etcd_recorder import EtcdRecorder

            client.recorder = EtcdRecorder(self._cluster.recorder, client)
        return client

    def _get_password(self, profile: Profile) -> Secret | None:
        prompt = getattr(self._cluster.credentials, "etcd_password", None)
        return prompt(profile.etcd.user, profile.name) if profile.etcd.user and prompt else None

    def _on_change(self) -> None:
        """Request a refresh after the nodes' registration keys or etcd's members changed."""
        self._cluster.request_refresh("etcd")

    def allow_retry(self) -> None:
        """If the login was rejected, prompt for the password again at the next read."""
        self._needs_reconnect = self._login_refused

    def _record_login_result(self, refused: bool) -> None:
        """Track the login result. A rejected password is discarded, also from the keyring."""
        credentials = self._cluster.credentials
        profile = self._cluster.profile
        if refused and self._has_password and not self._login_refused and credentials is not None:
            credentials.forget_rejected("etcd_password", profile.etcd.user, profile.name)
        self._login_refused = refused

    def _disconnect(self) -> None:
        with self._lock:
            self._needs_reconnect = False
            connection = self._connection
            self._connection = None
        if connection is not None:
            connection.client.close()

    def apply_profile(self, profile: Profile) -> None:
        """Switch to the profile's endpoints and certificates if they have changed."""
        with self._lock:
            connection = self._connection
        if connection is not None and profile.etcd.endpoints != connection.client.profile.endpoints:
            connection.client.use_endpoints(profile.etcd.endpoints)
        if connection is not None and profile.etcd.cert != connection.client.profile.cert:
            connection.client.use_certificates_of(profile.etcd)
            if self._second_login and (second_client := self._second_login.client(profile.etcd.endpoints)):
                second_client.use_certificates_of(profile.etcd)
            self._loaded_file_times = self._certificate_file_times()

    def past_events(self, job: Job) -> tuple[Event, ...]:
        """Return the past events of nodes registering and losing their heartbeat."""
        from nasclustergui.subsystems.etcd.registration import read_past_events

        client = self.store().client
        return tuple(
            event for node in self._cluster.profile.nodes for event in read_past_events(client, node.name, job)
        )

    def plan_input_readers(self) -> Mapping[type, PlanInputReader]:
        """Return the functions that read a plan's inputs again when it is rebuilt, by the type of the input."""
        from nasclustergui.subsystems.etcd.manager import plan_input_readers

        return plan_input_readers(self.store)

    def check_source(self) -> EtcdHandle:
        return self.store()

    def run(self, node: str, command: Command, job: Job) -> Result:
        return self.manager().run(node, command, job)

    def wait_for_task(self, step: Step, job: Job) -> None:
        """Wait for the background work that the step has started."""
        self.manager().wait_for_task(step, job)

    def run_probe(self, probe: Probe, timeout: float, job: Job) -> None:
        """Use the connection of the last reading, so that a probe neither prompts nor repeats a rejected password."""
        connection = self._connection
        if connection is None or self._login_refused:
            raise StoreError(_("The application is not logged in to etcd."))
        endpoints.run_probe(connection.client, probe, timeout, job)

    def close(self) -> None:
        """Release held locks and leases, and close the client."""
        with self._lock:
            self._closed = True
            connection = self._connection
        if self._second_login is not None:
            self._second_login.close()
        if connection is not None:
            self._release_and_close(connection.client, connection.manager.store.held_leases)

    def _release_and_close(self, client: EtcdClient, held_leases: HeldLeases) -> None:
        """Close the client, after releasing in the background whatever is still held."""
        if not self.guard.is_held and not held_leases.all():
            client.close()
            return

        def release() -> None:
            self.guard.close()
            held_leases.close()
            client.close()

        threading.Thread(target=release, name="etcd-release", daemon=True).start()


def read_tabs_for_recording(store: EtcdHandle, job: Job) -> None:
    """Read the data that only individual tabs load, so that a recording contains it. Raises Cancelled."""
    from nasclustergui.subsystems.etcd.access import read as access
    from nasclustergui.subsystems.etcd.coordination import read as coordination
    from nasclustergui.subsystems.etcd.keyspace import EtcdKeySpace

    for read in (coordination.read_coordination, access.read_access, EtcdKeySpace.readable_ranges):
        with suppress(NasError):
            read(store, job)
