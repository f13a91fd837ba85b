"""Read Consul through the agents of the profile, and run the steps of its plans."""

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import Cancelled, NasError, NotRecorded, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.plan import Plan, Step
from nasclustergui.core.probes import Probe
from nasclustergui.core.profile import NodeProfile
from nasclustergui.core.recipe import PlanInputReader, Replanner
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.core.threads import AdaptiveSemaphore
from nasclustergui.execution.checks import CheckTable
from nasclustergui.keyvalue.nodes.model import NodeRecords
from nasclustergui.local.credentials import Credentials
from nasclustergui.machines.addresses import NODE_ADDRESSES_SCRIPT
from nasclustergui.recording.states import record_and_replay
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.remote.consul.connect import cluster_client
from nasclustergui.remote.consul.kv import ConsulStore
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystem import Cluster, Manager
from nasclustergui.subsystems.consul import endpoints
from nasclustergui.subsystems.consul.access import read_token_access
from nasclustergui.subsystems.consul.agent_comparison import AgentComparison
from nasclustergui.subsystems.consul.coordination.stores import ConsulStores
from nasclustergui.subsystems.consul.drivers import DRIVERS
from nasclustergui.subsystems.consul.membership.records import read_node_records
from nasclustergui.subsystems.consul.model import AclResource, ConsulCheck, ConsulSession, ConsulState, TokenAccess
from nasclustergui.subsystems.consul.node_matching import with_profile_nodes
from nasclustergui.subsystems.consul.read import DatacenterReader, read_agent_checks, read_locks
from nasclustergui.subsystems.consul.recovery.model import QuorumSurvey
from nasclustergui.subsystems.consul.recovery.read import survey_quorum
from nasclustergui.subsystems.consul.server_ports import ServerPortCheck
from nasclustergui.subsystems.consul.split_brain import SplitBrainCheck, writes_keys

MAX_AGENT_QUERIES = 3
_ADDRESSES = Command(
    ("sh", "-c", NODE_ADDRESSES_SCRIPT), timeout=3.0, needs_root=False, include_in_recording=False, read_only=True
)


class ConsulManager(Manager[ConsulState]):
    check_table = CheckTable(
        "nasclustergui.subsystems.consul", "checks", "keys.checks", "membership.checks", "snapshots.checks"
    )
    runs_on_workstation = True

    def __init__(self, cluster: Cluster, client: ConsulClient | None = None) -> None:
        self.cluster = cluster
        self._client = client or cluster_client(lambda: cluster.profile, cluster.nodes)
        self.stores = ConsulStores(cluster, lambda: self.client)
        self._agent_queries = AdaptiveSemaphore(MAX_AGENT_QUERIES)
        self._readers: dict[str, DatacenterReader] = {}
        self._comparison = AgentComparison(self._client)
        self._port_check = ServerPortCheck(self._client, cluster)
        self._split_brain_check = SplitBrainCheck()
        self._node_records = NodeRecords(StoreKind.CONSUL)
        self._node_addresses: dict[str, list[str]] = {}

    @property
    def client(self) -> ConsulClient:
        """The client for the profile's agents. Raises NotRecorded in a recording."""
        if self.cluster.playback is not None:
            raise NotRecorded("Consul")
        return self._client

    def key_value_store(self, datacenter: str = "") -> ConsulStore:
        return self.stores.get(datacenter)

    def close(self) -> None:
        self.stores.close()

    # ---- Reading

    def read(self, job: Job) -> ConsulState:
        try:
            state = self._read(job)
        except NasError as error:
            self.stores.cluster_lock_guard.mark_unavailable(str(error))
            raise
        self.stores.refresh_cluster_lock(job, has_leader=state.has_leader)
        return state

    @record_and_replay
    def _read(self, job: Job) -> ConsulState:
        state = self.read_datacenter("", job)
        state = self._comparison.cross_check_with_agents(state, self.cluster.nodes.online_names(), job)
        state = replace(state, blocked_ports=self._port_check.find_blocked_ports(state, job))
        records = read_node_records(self._node_records, state, self.cluster.profile, self.key_value_store(), job)
        self._node_records = records
        return replace(state, node_records=records, own_lock_keys_by_session=self.stores.own_lock_keys_by_session())

    def read_datacenter(self, name: str, job: Job) -> ConsulState:
        """Read any datacenter, or the profile's own for "". The result is not recorded."""
        state = self._readers.setdefault(name, DatacenterReader(self.client, name, find_agent_at=self._node_at)).read(
            job
        )
        if state.is_remote_datacenter:
            return state
        hosts = {node.address for node in state.nodes}
        self._read_unknown_addresses((node for node in self.cluster.profile.nodes if node.host not in hosts), job)
        return with_profile_nodes(state, self.cluster.profile, self._node_addresses)

    def _node_at(self, host: str, job: Job) -> str:
        """Return the profile's node that has this IP address, or ""."""
        nodes = self.cluster.profile.nodes
        if not any(node.host == host for node in nodes):
            self._read_unknown_addresses(nodes, job)
        return next((node.name for node in nodes if host in (node.host, *self._node_addresses.get(node.name, ()))), "")

    def _read_unknown_addresses(self, nodes: Iterable[NodeProfile], job: Job) -> None:
        online = self.cluster.nodes.online_names()
        unasked = [node.name for node in nodes if node.name in online and node.name not in self._node_addresses]
        gather_outcomes({node: partial(self._read_addresses, node) for node in unasked}, job)

    def _read_addresses(self, node: str, job: Job) -> None:
        self._node_addresses[node] = self.cluster.nodes[node].run(_ADDRESSES, job).stdout.split()

    def read_latest_check_output(
        self, state: ConsulState, checks: Sequence[ConsulCheck], job: Job
    ) -> list[ConsulCheck]:
        """Ask each check's own agent, because the catalog gets new output only with a new status or after 5 minutes."""
        if self.cluster.playback is not None:
            return list(checks)
        nodes = {check.node for check in checks}
        tasks = {
            node.name: partial(self._read_agent_checks, node.profile_node)
            for node in state.nodes
            if node.name in nodes and node.profile_node and node.is_alive
        }
        outputs = {
            (check.node, check.id, check.status): check.output
            for latest in gather_outcomes(tasks, job).values()
            if not isinstance(latest, NasError)
            for check in latest
        }
        return [
            replace(check, output=outputs.get((check.node, check.id, check.status), check.output)) for check in checks
        ]

    def _read_agent_checks(self, node: str, job: Job) -> list[ConsulCheck]:
        with self._agent_queries.hold_slot(job):
            return read_agent_checks(self.client.for_node(node), job)

    def read_sessions_with_locks(self, state: ConsulState, job: Job) -> Sequence[ConsulSession]:
        if not state.sessions or self.cluster.playback is not None:
            return state.sessions
        locks = read_locks(self.client, job, state.datacenter if state.is_remote_datacenter else "")
        no_locks = () if state.token_access.can_read_all(AclResource.KEY) else None
        return [replace(session, locks=tuple(locks.get(session.id, ())) or no_locks) for session in state.sessions]

    def run_probe(self, probe: Probe, timeout: float, job: Job) -> None:
        endpoints.run_probe(self.client, probe, timeout, job)

    def survey_quorum(self, job: Job) -> QuorumSurvey:
        return survey_quorum(self.cluster, self.client, job)

    def log_in(self, credentials: Credentials | None, job: Job) -> TokenAccess:
        """Ask for a token and use it from now on. One that Consul does not know leaves the old one in place."""
        client = self.client
        token = (credentials or Credentials()).replace_consul_token(
            self.cluster.profile.name, verify=lambda token: read_token_access(client.with_token(token), job)
        )
        if token is None:
            raise Cancelled
        client.token_source.fixed_token = token
        self.invalidate_cache()
        return read_token_access(client, job)

    def invalidate_cache(self) -> None:
        self._readers.clear()
        self._comparison.expire()
        self._port_check.expire()
        self._split_brain_check.expire()

    def allow_retry(self) -> None:
        self.invalidate_cache()

    # ---- Plan steps

    def plan_input_readers(self) -> Mapping[type, PlanInputReader]:
        return {ConsulState: self._read_again, QuorumSurvey: lambda _old, replanner: self.survey_quorum(replanner.job)}

    def _read_again(self, old: ConsulState, replanner: Replanner) -> ConsulState:
        if old.is_remote_datacenter:
            return self.read_datacenter(old.datacenter, replanner.job)
        return replanner.read_cached(ConsulState, self.read_once)

    def check_plan(self, plan: Plan, job: Job) -> None:
        if not any(map(writes_keys, plan.steps)):
            return
        self._split_brain_check.expire()
        with suppress(StoreError):  # The plan may bring the agents back. Each write is checked again.
            self._split_brain_check.require_single_cluster(self.client, self.cluster.nodes.online_names(), job)

    def check_precondition(self, step: Step, job: Job) -> None:
        if writes_keys(step):
            self._split_brain_check.require_single_cluster(self.client, self.cluster.nodes.online_names(), job)
        super().check_precondition(step, job)

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run the command with the driver for its first arguments, or else over SSH."""
        if (run := DRIVERS.runner_for(command.argv)) is None:
            return run_checked(self.cluster.nodes[node], command, job)
        return run(self, node, command, job)

    def wait_for_task(self, step: Step, job: Job) -> None:
        if step.background_task:
            DRIVERS.task_waiters[step.background_task](self, step, job)
