"""Read a K3s cluster through one of its servers, and run the steps of its plans."""

import re
import threading
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import Cancelled, NasError, NodeError, NotRecorded, ServiceDown
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise, gather_outcomes
from nasclustergui.core.plan import Step
from nasclustergui.core.recipe import PlanInputReader
from nasclustergui.execution.checks import CheckTable
from nasclustergui.recording.states import record_and_replay
from nasclustergui.remote.kubernetes.client import ApiError, KubernetesClient
from nasclustergui.remote.kubernetes.watch import CollectionWatch
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystem import Cluster, Manager
from nasclustergui.subsystems.k3s.controllers import read_expired_leases, stalled_controllers
from nasclustergui.subsystems.k3s.hosts.cache import HostCache
from nasclustergui.subsystems.k3s.model import ApiServer, K3sState, Kind
from nasclustergui.subsystems.k3s.node_matching import NodeMatcher
from nasclustergui.subsystems.k3s.read import API_COLLECTIONS, ObjectsByKind, build_state

READY_TIMEOUT = 8.0  # Without a quorum, requests hang instead of failing.
_FAILED_CHECK = re.compile(r"\[-\](\S+)")


class K3sManager(Manager[K3sState]):
    """Stays with one API server while it is ready, and otherwise fails over to the next."""

    check_table = CheckTable(
        "nasclustergui.subsystems.k3s", "deletion.checks", "drain.checks", "hosts.checks", "workloads.checks"
    )

    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self._matcher = NodeMatcher(cluster)
        self._hosts = HostCache(cluster.nodes)
        self._lock = threading.Lock()
        self._clients: dict[str, KubernetesClient] = {}
        self._watches: dict[str, CollectionWatch[Any]] = {}
        self._current_server = ""
        self._closed = False

    # ---- Servers

    def client_for_node(self, profile_node: str) -> KubernetesClient:
        """Return the client for the API server on one node."""
        if self.cluster.playback is not None:
            raise NotRecorded(profile_node)
        return self._clients.setdefault(profile_node, KubernetesClient(self.cluster.nodes[profile_node]))

    def find_ready_client(self, job: Job) -> KubernetesClient:
        """Return the client of a server that is ready now. Raises NasError if there is none."""
        errors: list[NasError] = []
        for name in self._servers_by_preference():
            try:
                self._check_ready(name, job)
            except NasError as error:
                errors.append(error)
            else:
                self._current_server = name
                return self.client_for_node(name)
        raise _no_server_error(errors)

    def _servers_by_preference(self) -> list[str]:
        return sorted(self.cluster.profile.k3s.nodes, key=lambda name: name != self._current_server)

    def _check_ready(self, profile_node: str, job: Job) -> None:
        """Raise NasError unless the server is ready. A watch just stays silent when its server loses the datastore."""
        try:
            self.client_for_node(profile_node).request("GET", "/readyz", job, timeout_seconds=READY_TIMEOUT)
        except ApiError as error:
            if not (checks := _FAILED_CHECK.findall(error.stderr)):
                raise
            message = _("The API server on {node} fails its readiness check “{check}”.")
            raise ServiceDown(message.format(node=profile_node, check=checks[0]), details=error.details) from error

    # ---- Reading

    @record_and_replay
    def read(self, job: Job) -> K3sState:
        """Read the state, from the watches if the cluster stays open."""
        return self._read(self._watched_objects if self.cluster.is_polling else _listed_objects, job)

    def read_once(self, job: Job) -> K3sState:
        """List all objects, so that the state includes every change that has been acknowledged."""
        if self.cluster.playback is not None or not self.cluster.is_polling:
            return self.read(job)
        return self._read(_listed_objects, job)

    def read_state_from_watches(self, job: Job) -> K3sState:
        """Read from the watches also on the command line, for a command that reads many times."""
        return self._read(self._watched_objects, job)

    def _read(self, read_objects: Callable[[KubernetesClient, Job], ObjectsByKind], job: Job) -> K3sState:
        errors = gather_outcomes(
            {name: partial(self._check_ready, name) for name in self.cluster.profile.k3s.nodes}, job
        )
        for name in self._servers_by_preference():
            if errors.get(name) is not None:
                continue
            try:
                objects = read_objects(self.client_for_node(name), job)
                leaderless, server_time = read_expired_leases(self.client_for_node(name), job)
            except (ServiceDown, NodeError, ApiError) as error:
                errors[name] = error
                continue
            self._current_server = name
            nodes = self._matcher.annotate(objects[Kind.NODE], self.client_for_node(name), job)
            now = server_time or wall_time()  # The objects have the cluster's times, which may differ from ours.
            state = build_state({**objects, Kind.NODE: nodes}, now)
            state = replace(
                state,
                read_at=wall_time(),
                stalled_controllers=stalled_controllers(state, leaderless, now),
                queried_server=name,
                api_servers=tuple(ApiServer(server, str(error or "")) for server, error in errors.items()),
            )
            return self._hosts.annotate(state, job)
        raise _no_server_error([error for error in errors.values() if error is not None])

    def _watched_objects(self, client: KubernetesClient, job: Job) -> ObjectsByKind:
        with self._lock:
            if self._closed:
                raise Cancelled
            for kind, collection in API_COLLECTIONS.items():
                watch = self._watches.get(kind)
                if watch is not None and watch.client is client and not watch.has_ended:
                    continue
                if watch is not None:
                    watch.stop()
                self._watches[kind] = CollectionWatch(collection, client)
            watches = dict(self._watches)
        return {kind: watch.snapshot(job) for kind, watch in watches.items()}

    def invalidate_cache(self) -> None:
        self._hosts.expire()

    def close(self) -> None:
        with self._lock:
            self._closed = True
            for watch in self._watches.values():
                watch.stop()

    # ---- Plan steps

    def plan_input_readers(self) -> Mapping[type, PlanInputReader]:
        from nasclustergui.subsystems.k3s.drivers import plan_input_readers
        from nasclustergui.subsystems.k3s.replacements import ReplacementCheck, check_replacements

        return {
            K3sState: lambda _old, replanner: replanner.read_cached(K3sState, self.read_once),
            ReplacementCheck: lambda old, replanner: check_replacements(
                self, replanner.read_cached(K3sState, self.read_once), old.node_names, replanner.job
            ),
            **plan_input_readers(self.find_ready_client, self.cluster.nodes),
        }

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run the command with the driver for its first arguments, or else over SSH."""
        from nasclustergui.subsystems.k3s.drivers import DRIVER_TABLES

        if (run := DRIVER_TABLES.runner_for(command.argv)) is None:
            return run_checked(self.cluster.nodes[node], command, job)
        return run(self, node, command, job)

    def wait_for_task(self, step: Step, job: Job) -> None:
        from nasclustergui.subsystems.k3s.drivers import DRIVER_TABLES

        if step.background_task:
            DRIVER_TABLES.task_waiters[step.background_task](self, step, job)


def _listed_objects(client: KubernetesClient, job: Job) -> ObjectsByKind:
    objects = gather_or_raise(
        {kind: partial(collection.read, client) for kind, collection in API_COLLECTIONS.items()}, job
    )
    if len(objects) < len(API_COLLECTIONS):  # The user has dismissed a password prompt.
        raise Cancelled
    return objects


def _no_server_error(errors: Sequence[NasError]) -> NasError:
    if errors and isinstance(errors[0], NotRecorded):
        return errors[0]
    default_hint = _("Running pods are not stopped by this. Check “systemctl status k3s” on the servers.")
    return ServiceDown(
        join_sentences(_("No K3s server is ready."), *map(str, errors)),
        hint=next((error.hint for error in errors if error.hint), default_hint),
        details="\n".join(error.details for error in errors if error.details),
    )
