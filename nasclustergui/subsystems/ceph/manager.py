"""Read Ceph's state and run the steps of its plans."""

import shlex
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Any

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Step
from nasclustergui.core.probes import Probe
from nasclustergui.core.profile import CephProfile, Profile
from nasclustergui.core.recipe import PlanInputReader
from nasclustergui.execution.checks import CheckTable
from nasclustergui.recording.states import record_and_replay
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystem import Cluster, Manager
from nasclustergui.subsystems.ceph import hosts
from nasclustergui.subsystems.ceph.cephfs.prober import FILE_SYSTEM_PROBE, FileSystemProber
from nasclustergui.subsystems.ceph.client import CephClient, CephTimeout
from nasclustergui.subsystems.ceph.features import PACKAGE, feature_functions, feature_modules
from nasclustergui.subsystems.ceph.image_listing import RbdReader
from nasclustergui.subsystems.ceph.inventory import ImageInventory
from nasclustergui.subsystems.ceph.listing import BackgroundListing, ListingContext
from nasclustergui.subsystems.ceph.model import DRIVER, CephHost, CephState
from nasclustergui.subsystems.ceph.pool_prober import PoolProber
from nasclustergui.subsystems.ceph.read import ClusterReader
from nasclustergui.subsystems.ceph.s3.prober import S3_ROUND_TRIP, run_round_trip
from nasclustergui.subsystems.ceph.safeguards.port_filter import CephAccessFacts

if TYPE_CHECKING:
    from nasclustergui.subsystems.ceph.cephfs.hosts import MetadataHost

_CHECK_MODULES = (
    "flags.checks",
    "images.checks",
    "manager_modules.checks",
    "metrics.checks",
    "node_removal.checks",
    "osds.checks",
    "pools.checks",
)


class CephManager(Manager[CephState]):
    check_table = CheckTable(PACKAGE, *_CHECK_MODULES, *feature_modules("checks"))

    def __init__(self, cluster: Cluster) -> None:
        self.nodes = cluster.nodes
        self._cluster = cluster
        self._fsid = ""
        self._last_admin_node = ""
        context = ListingContext(cluster.nodes, lambda: self._client, lambda: cluster.request_refresh(DRIVER))
        self._inventory = ImageInventory(context)
        self._listings: list[BackgroundListing[Any]] = [self._inventory]
        self._listings += (create(context) for create in feature_functions("inventory", "create_listing"))
        self._connect(cluster.profile.ceph)

    def _connect(self, profile: CephProfile) -> None:
        self._client = CephClient(self.nodes, profile)
        self._reader = ClusterReader(self._client)
        self._pool_prober = PoolProber(self.nodes, profile)
        self._file_system_prober = FileSystemProber(profile)

    def _reconnect(self, profile: CephProfile) -> None:
        self._client.close()
        self._pool_prober.close()
        self._connect(profile)

    # ---- Reading

    @record_and_replay
    def read(self, job: Job, *, fresh_listings: bool = False) -> CephState:
        """Read the state. Unless `fresh_listings` is set, images, buckets and the like are those last listed."""
        try:
            state = self._reader.read(self._inventory.hosts(job), job)
        except CephTimeout as error:
            raise self._quorum_error(error, job) from error
        self._check_same_cluster(state)
        self._fsid = state.fsid
        self._last_admin_node = state.admin_node
        state = self.add_probe_findings(state)
        if fresh_listings:
            gather_or_raise({type(each).__name__: partial(each.refresh, state) for each in self._listings}, job)
        elif self._cluster.is_polling:
            for listing in self._listings:
                listing.refresh_in_background(state)
        for listing in self._listings:
            state = listing.add_to(state)
        return state

    def read_once(self, job: Job) -> CephState:
        return self.read(job, fresh_listings=True)

    @property
    def client(self) -> CephClient:
        """The connection for queries. It knows the admin node that answered last, and the profile."""
        return self._client

    def query(self, *arguments: str, job: Job) -> Any:
        """Run a read-only `ceph` command and return its parsed answer."""
        query = shlex.join(arguments)
        return self._client.query([query], job)[query]

    def query_rbd(self, *arguments: str, job: Job) -> Any:
        """Run a read-only `rbd` command and return its parsed answer."""
        return self.rbd_reader(job).query(*arguments)

    def rbd_reader(self, job: Job) -> RbdReader:
        return RbdReader(self.nodes[self._client.node], self._client.profile, job)

    def read_host(self, node: str, job: Job) -> CephHost:
        return hosts.read_host(self.nodes[node], self._fsid, job)

    def with_current_hosts(self, state: CephState, job: Job) -> CephState:
        """Return the state with the nodes as they are now. A poll lists them only in the background."""
        return replace(state, hosts=hosts.read_hosts(self.nodes, state.hosts, state.fsid, job))

    def read_access_facts(self, job: Job) -> CephAccessFacts:
        from nasclustergui.subsystems.ceph.safeguards.read import read_access_facts

        return read_access_facts(self.nodes, self.with_current_hosts(self.read(job), job), job)

    def read_metadata_host(self, node: str, job: Job) -> MetadataHost:
        from nasclustergui.subsystems.ceph.cephfs.hosts import read_metadata_host

        return read_metadata_host(self.nodes[node], self.nodes[self._client.node], job)

    def _check_same_cluster(self, state: CephState) -> None:
        """Refuse a fail-over to a node of another Ceph cluster, and try the first admin node again next time."""
        if self._last_admin_node not in ("", state.admin_node) and state.fsid != self._fsid:
            self._reconnect(self._client.profile)
            text = _("These nodes belong to different Ceph clusters: {nodes}.")
            raise ServiceDown(text.format(nodes=summarize_names([self._last_admin_node, state.admin_node])))

    def _quorum_error(self, timeout: CephTimeout, job: Job) -> ServiceDown:
        if running := hosts.nodes_running_monitor(self.nodes, job):
            evidence = _("A monitor is running on {nodes}.").format(nodes=summarize_names(running))
        else:
            evidence = _("No running monitor was found.")
        advice = _("More than half of the monitors must run and reach each other. Start those that are stopped.")
        if running:
            advice = join_sentences(advice, _("If all of them run, check the network and the load of their nodes."))
        text = _("Ceph's monitors do not respond. They have probably lost quorum.")
        return ServiceDown(join_sentences(text, evidence), hint=advice, details=str(timeout))

    # ---- Probes

    def run_probe(self, probe: Probe, timeout: float, job: Job) -> None:
        if probe.kind == FILE_SYSTEM_PROBE:
            self._file_system_prober.run(self.nodes[self._client.node], timeout, job, **probe.arguments)
        elif probe.kind == S3_ROUND_TRIP:
            run_round_trip(self.nodes, self._client.profile, timeout, job, **probe.arguments)
        else:
            self._pool_prober.run(self._client.node, timeout, job, **probe.arguments)

    def add_probe_findings(self, state: CephState) -> CephState:
        return replace(
            state,
            unresponsive_pools=self._pool_prober.unresponsive_pools(),
            unresponsive_file_systems=self._file_system_prober.unresponsive_file_systems(),
        )

    # ---- Plans

    def run(self, node: str, command: Command, job: Job) -> Result:
        return run_checked(self.nodes[node], command, job)

    def wait_for_task(self, step: Step, job: Job) -> None:
        """Wait for the step's background task, which names a precondition that itself waits until it holds."""
        self.check_precondition(replace(step, precondition=step.background_task), job)

    def plan_input_readers(self) -> Mapping[type, PlanInputReader]:
        from nasclustergui.subsystems.ceph.cephfs.hosts import MetadataHost

        return {
            CephState: lambda _old, replanner: replanner.read_cached(CephState, self.read_once),
            CephAccessFacts: lambda _old, replanner: self.read_access_facts(replanner.job),
            MetadataHost: lambda old, replanner: self.read_metadata_host(old.node, replanner.job),
        }

    # ---- The session

    def invalidate_cache(self) -> None:
        for listing in self._listings:
            listing.expire()

    def allow_retry(self) -> None:
        self.invalidate_cache()

    def apply_profile(self, profile: Profile) -> None:
        self.invalidate_cache()
        if profile.ceph != self._client.profile:
            self._last_admin_node = ""
            self._reconnect(profile.ceph)

    def close(self) -> None:
        self.invalidate_cache()
        self._client.close()
        self._pool_prober.close()
