"""The GlusterFS manager: reads the pool state, runs plan steps and waits for the work that they start."""

import re
import time
from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import cache, partial
from typing import TYPE_CHECKING

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import CommandFailed, InvalidInput, NasError, OutcomeUnknown
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.recipe import PlanInputReader
from nasclustergui.core.unchanged import reuse_last_result
from nasclustergui.recording.states import record_and_replay
from nasclustergui.remote.conditional_reading import ChecksumCachedReader, FullReading
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystem import Manager
from nasclustergui.subsystem.quotas import VolumeQuotas
from nasclustergui.subsystem.volume_options import VolumeOptions
from nasclustergui.subsystems.gluster import assemble, commands
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.cli_errors import read_cli_errors
from nasclustergui.subsystems.gluster.client import GlusterClient
from nasclustergui.subsystems.gluster.commands.changes import summarize_output
from nasclustergui.subsystems.gluster.commands.misc import parse_version
from nasclustergui.subsystems.gluster.commands.peers import parse_peers
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, failed_on_non_utf8
from nasclustergui.subsystems.gluster.commands.volumes import parse_volumes, parse_volumes_plain
from nasclustergui.subsystems.gluster.drivers import CHECK_TABLE, task_waiters_by_name
from nasclustergui.subsystems.gluster.estimate import BacklogMeter
from nasclustergui.subsystems.gluster.inspection.watch import BrickInspectionWatch
from nasclustergui.subsystems.gluster.liveness.watch import LivenessWatch
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, PeerState, Volume, VolumeStatus
from nasclustergui.subsystems.gluster.parallel import gather_results_or_errors
from nasclustergui.subsystems.gluster.peer_resolver import IDENTIFY_INTERVAL, PeerResolver
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.split_brain.watch import SplitBrainWatch
from nasclustergui.subsystems.gluster.status_cache import OVERDUE_AFTER_SECONDS, StatusCache
from nasclustergui.subsystems.gluster.status_reader import StatusReader
from nasclustergui.subsystems.gluster.thin_arbiter import ThinArbiterCache
from nasclustergui.subsystems.gluster.traffic import TrafficMonitor

if TYPE_CHECKING:
    from nasclustergui.subsystem.volume_snapshots import VolumeSnapshots
    from nasclustergui.subsystems.gluster.performance.model import BrickProfile


POLL_STATUS_TIMEOUT = 2.5  # seconds that a poll waits for the brick status before continuing without it
BUSY_POOL_STATUS_TIMEOUT = 8.0  # seconds that a one-off query waits for it while no node has failed
STATUS_TIMEOUT = 20.0  # seconds to wait if the caller needs the brick status
HEAL_ATTEMPTS = 4
HEAL_RETRY_DELAY = 2.0
# The self-heal daemons do not yet know a brick that has just started, or one of them has locked the file for a moment.
TRANSIENT_HEAL_FAILURE = re.compile(
    r"Launching heal .*unsuccessful:\s*(.*brick op 'Heal' failed|Commit failed on|.*Self-heal daemon is not running)"
    r"|Healing .+ failed: ?Transport endpoint is not connected"
)

Definitions = tuple[tuple[Volume, ...], tuple[Peer, ...], str]  # the volumes, the peers and the node that listed them


class GlusterManager(Manager[GlusterState]):
    """The thread-safe GlusterFS manager of one cluster.

    Attributes:
        cluster_name: The profile name.
        pool: The handle through which features access the pool from worker threads.
    """

    check_table = CHECK_TABLE

    def __init__(
        self,
        nodes: Nodes,
        node_names: Mapping[str, str],
        cluster: str,
        *,
        is_polled: Callable[[], bool] = lambda: False,
    ) -> None:
        """`node_names` maps additional host names and addresses to node names in the profile.

        While `is_polled`, `read` first checks whether the volumes and peers have changed, which pays off over time.
        """
        self.cluster_name = cluster
        self._profile_nodes = tuple(nodes)
        self._node_by_host = (
            {name: name for name in nodes} | {nodes[node].host: node for node in nodes} | dict(node_names)
        )
        self._client = GlusterClient(nodes)
        self._is_polled = is_polled
        self._definitions = ChecksumCachedReader[Definitions](
            commands.definitions_checksum(), on_timeout=self._client.prefer_other_than
        )
        self._resolve_brick_nodes = reuse_last_result(assemble.resolve_brick_nodes)
        self._merge_status = reuse_last_result(assemble.merge_status)
        self._peer_resolver = PeerResolver(self._client, nodes, self._node_by_host)
        self._reader = StatusReader(self._client, self._profile_nodes)
        self._status_cache = StatusCache(self._reader)
        self._split_brain_watch = SplitBrainWatch(nodes)
        self._thin_arbiters = ThinArbiterCache(self._client, self._node_by_host)
        self._volumes: tuple[Volume, ...] = ()  # from the latest reading
        self._heal_meters: dict[str, BacklogMeter] = {}  # by volume UUID
        self._versions: dict[str, str] = {}  # by node
        self._pool_searched_at = -IDENTIFY_INTERVAL
        self._standalone: tuple[str, ...] = ()
        self.pool = Pool(
            client=self._client,
            nodes=nodes,
            read_volumes_and_peers=self._read_without_status,
            read_full_state=partial(self._read_with_liveness, status_timeout=STATUS_TIMEOUT),
            gluster_version_of=self._version,
        )
        self._traffic = TrafficMonitor(self._read_profile_counters)
        self._liveness = LivenessWatch(self.pool)
        self._inspections = BrickInspectionWatch(self.pool)

    @record_and_replay
    def read(self, job: Job, status_timeout: float = POLL_STATUS_TIMEOUT) -> GlusterState:
        """Read the pool state. Volumes and peers are current; the brick status dates from `status_read_at`.

        Reading the brick status needs glusterd's lock, so it is done in the background at most every few seconds. This
        call waits up to `status_timeout` seconds for it. Raises NasError if no node can be queried, or Cancelled.
        """
        volumes, peers, queried_node = self._poll_volumes_and_peers(job)
        peers = self._peer_resolver.resolve(peers, queried_node, job)
        resolved = self._thin_arbiters.fill_in_thin_arbiters(
            self._resolve_brick_nodes(volumes, peers, self._node_by_host), job
        )
        disconnected = tuple(peer.node for peer in peers if peer.node and peer.state is PeerState.DISCONNECTED)
        self._reader.pool_nodes = tuple(peer.node for peer in peers if peer.node and peer.state is PeerState.CONNECTED)
        self._status_cache.refresh(resolved, disconnected, self._client.faults_by_node)
        self._status_cache.wait(status_timeout, job)
        reading = self._status_cache.latest_reading
        late = self._status_cache.is_overdue
        faults = self._client.faults_by_node
        unreachable = {name for name, fault in faults.items() if fault.unreachable} if reading.error or late else set()
        refreshing = late and not reading.error
        merged = self._merge_status(
            volumes=resolved,
            peers=peers,
            reading=replace(
                reading, read_at=0.0, lock_held_seconds=None
            ),  # these differ every time, but are not merged
            unreachable_nodes=unreachable,
            refreshing=refreshing,
        )
        merged = assemble.with_split_brain(merged, self._split_brain_watch.counts)
        merged = self._with_heal_progress(merged, reading.read_at)
        if not reading.error:
            self._liveness.start_if_due(merged)
        self._inspections.start_if_due(merged, reading.working_disks)
        self._inspections.inspect_snapshots_if_due(merged, peers)
        self._inspections.inspect_tls_if_due(merged, peers)
        self._inspections.poll_verifications(merged, job)
        guards = self._inspections.poll_guards(merged, peers, job)
        merged = tuple(self._inspections.apply(self._liveness.findings.apply(volume)) for volume in merged)
        self._volumes = merged = assemble.reuse_unchanged(self._volumes, merged)
        self._split_brain_watch.check_stuck_volumes(merged)
        self._traffic.sample_if_due(merged)
        peer_names = assemble.connected_peer_names(peers)
        return GlusterState(
            volumes=merged,
            peers=tuple(sorted(peers, key=self._peer_sort_key)),
            version=reading.versions.get(queried_node) or self._version(queried_node, job),
            versions=reading.versions,
            queried_node=queried_node,
            read_at=wall_time(),
            status_read_at=reading.read_at,
            status_error=reading.error or (_("GlusterFS is slow to report the brick status.") if late else ""),
            status_hint=reading.hint
            or (_("Another tool may be holding the glusterd lock, or a node may be hung.") if late else ""),
            blocking_nodes=reading.blocking_nodes,
            hung_nodes=reading.hung_nodes,
            heal_errors=dict(reading.heal_errors),
            node_errors={name: fault.message for name, fault in faults.items()},
            cli_errors=read_cli_errors(self._client, self._reader.pool_nodes, job),
            traffic=self._traffic.rates,
            snapshot_stores=self._inspections.snapshot_stores,
            guards=guards,
            tls_nodes=self._inspections.tls_nodes,
            standalone_nodes=self._standalone if len(peers) < 2 else (),
            lost_peer_connections=assemble.lost_peer_connections(reading, peer_names),
            stopped_heal_daemons=tuple(
                sorted(peer_names[uuid] for uuid in reading.stopped_heal_daemons if uuid in peer_names)
            ),
            blocked_ports=self._liveness.ports.blocked_ports(merged),
            nodes_without_glusterd=tuple(
                node for node in disconnected if node in faults and not faults[node].unreachable
            ),
        )

    def read_once(self, job: Job) -> GlusterState:
        """Read the state for a one-off query. As no later poll follows, wait for the slow parts."""
        state = self._read_awaiting_status(job)
        is_only_late = state.status_error and not state.node_errors and not self._status_cache.latest_reading.error
        if is_only_late:  # Another administrator's query may hold glusterd's lock for a few seconds.
            state = self._read_with_liveness(job, status_timeout=BUSY_POOL_STATUS_TIMEOUT)
        return self._with_split_brain(state, job)

    def _read_awaiting_status(self, job: Job) -> GlusterState:
        """Read the state, waiting until the brick status has either arrived or counts as overdue."""
        return self._read_with_liveness(job, status_timeout=OVERDUE_AFTER_SECONDS + 0.5)

    def _with_split_brain(self, state: GlusterState, job: Job) -> GlusterState:
        """Find out which pending heals are split-brain, which does not heal by itself, and add the counts."""
        self._split_brain_watch.check_pending_volumes(state.volumes, job)
        return replace(state, volumes=assemble.with_split_brain(state.volumes, self._split_brain_watch.counts))

    def _read_with_liveness(self, job: Job, status_timeout: float) -> GlusterState:
        """Read the state, including the results of the liveness probes and inspections that are due or running."""
        findings = self._liveness.findings, self._inspections.findings
        state = self.read(job, status_timeout=status_timeout)
        self._liveness.wait(job)
        self._inspections.wait(job)
        blocked_ports = self._liveness.ports.blocked_ports(state.volumes)
        has_same_findings = (self._liveness.findings, self._inspections.findings) == findings
        is_current = has_same_findings and state.blocked_ports == blocked_ports
        return state if is_current else self.read(job)

    def disconnected_nodes(self, job: Job) -> frozenset[str]:
        return frozenset(
            peer.node for peer in self._read_without_status(job).peers if peer.state is PeerState.DISCONNECTED
        )

    def read_slow_details(self, state: GlusterState, job: Job) -> GlusterState:
        """Read again if the brick status is incomplete, because the lock was busy or a node has just booted."""
        started = (volume for volume in state.volumes if volume.status is VolumeStatus.STARTED)
        incomplete = not state.status_read_at or any(
            brick.online is None for volume in started for brick in volume.bricks
        )
        return self._with_split_brain(self.pool.read_full_state(job), job) if incomplete else state

    def read_volume_quotas(self, volume: str, job: Job) -> VolumeQuotas | None:
        from nasclustergui.subsystems.gluster.quota.plans import QuotaTarget
        from nasclustergui.subsystems.gluster.quota.read import read_quota

        state = self.read_for_planning(job)
        found = state.volume(volume)
        return QuotaTarget(found, read_quota(self.pool, found, job), state, self.cluster_name) if found else None

    def read_volume_snapshots(self, volume: str, job: Job) -> VolumeSnapshots | None:
        from nasclustergui.subsystems.gluster.snapshots.brick_storage import read_brick_storage
        from nasclustergui.subsystems.gluster.snapshots.plans.precaution import SnapshotTarget
        from nasclustergui.subsystems.gluster.snapshots.read import read_inventory

        state = self.read_for_planning(job)
        found = state.volume(volume)
        if found is None:
            return None
        storages = read_brick_storage(self.pool, [found], job)[volume]
        return SnapshotTarget(found, read_inventory(self.pool, job), storages, state, self.cluster_name)

    def read_volume_options(self, volume: str, job: Job) -> VolumeOptions | None:
        from nasclustergui.subsystems.gluster.options.plans import OptionTarget
        from nasclustergui.subsystems.gluster.options.read import read_options

        state = self.read_for_planning(job)
        found = state.volume(volume)
        if found is None:
            return None
        return OptionTarget(found, read_options(self.pool, volume, found.options, job), state, self.cluster_name)

    def read_for_planning(self, job: Job) -> GlusterState:
        """Read the state with a brick status that is newer than this call, unless GlusterFS is too slow."""
        started_at = wall_time()
        self._definitions.invalidate_cache()
        self._inspections.mark_guards_due()
        for _attempt in range(2):  # the first reading may have started before this call
            self._status_cache.mark_due()
            state = self._read_awaiting_status(job)
            if state.status_error or state.status_read_at >= started_at:
                break
        return state

    def check_source(self) -> Pool:
        """Return a pool that reads the volumes and peers once, so that a step's preconditions see the same state."""
        return replace(self.pool, read_volumes_and_peers=cache(self._read_without_status))

    def _read_without_status(self, job: Job) -> GlusterState:
        """Read only the volumes and peers, which does not need glusterd's lock."""
        volumes, peers, queried_node = self._query_volumes_and_peers(job).value
        peers = self._peer_resolver.resolve(peers, queried_node, job)
        resolved = assemble.resolve_brick_nodes(volumes, peers, self._node_by_host)
        return GlusterState(resolved, peers, queried_node=queried_node, read_at=wall_time())

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run a step's command.

        A command other than `gluster` runs on exactly this node and is judged by its exit status.

        Raises:
            CommandFailed: The command was rejected.
            OutcomeUnknown: No response arrived.
        """
        if command.argv[0] != "gluster":
            return self._client.run_change_on_node(node, command, job)
        try:
            for _attempt in range(HEAL_ATTEMPTS - 1):
                try:
                    return self._client.run_change(node, command, job)
                except CommandFailed as error:
                    if not TRANSIENT_HEAL_FAILURE.search(error.details):
                        raise
                job.sleep(HEAL_RETRY_DELAY)
            return self._client.run_change(node, command, job)
        except OutcomeUnknown as error:
            blocked = self._reader.find_blocking_nodes(Job("probe", unlisted=True, is_poll=True))
            error.hint = join_sentences(blocked.message if blocked else "", error.hint)
            raise
        finally:
            self._expire_after_change(is_volume_change="volume" in command.argv)

    def describe_result(self, command: Command, result: Result) -> tuple[str, ...]:
        return summarize_output(command, result)

    def wait_for_task(self, step: Step, job: Job) -> None:
        """Wait for the work named in `step.background_task` to end. Raises NasError if it failed."""
        from nasclustergui.subsystems.gluster.follow import TaskProgressWaiter

        follower = TaskProgressWaiter(self._client, partial(self.read, status_timeout=STATUS_TIMEOUT))
        volume = step.driver_args.get("volume", "")
        try:
            match step.background_task:
                case WaitFor.REBALANCE_FINISHED:
                    from nasclustergui.subsystems.gluster.rebalance.not_moved import explain_not_moved

                    explain = partial(explain_not_moved, self.pool, volume, job=job, includes_skipped=False)
                    follower.wait_for_rebalance(volume, job, explain)
                case WaitFor.HEAL_FINISHED:
                    from nasclustergui.subsystems.gluster.heal.stall import find_stall_cause
                    from nasclustergui.subsystems.gluster.replicas.comparison_wait import wait_after_heal

                    find_cause = partial(find_stall_cause, self.pool, volume, job)
                    follower.wait_for_heal(
                        volume, full=bool(step.driver_args.get("full")), job=job, find_cause=find_cause
                    )
                    wait_after_heal(self.pool, volume, job)
                case WaitFor.BRICKS_ONLINE:
                    follower.wait_for_bricks(volume, job)
                case other if other in task_waiters_by_name():
                    task_waiters_by_name()[other](self.pool, step, job)
                case other:
                    raise InvalidInput(_("Cannot follow the progress of “{work}”.").format(work=other))
        finally:
            self._expire_after_change(is_volume_change="volume" in step.driver_args)

    def plan_input_readers(self) -> Mapping[type, PlanInputReader]:
        """Return the functions that read a plan's inputs again when it is rebuilt, by the type of the input."""
        from nasclustergui.subsystems.gluster.readers import plan_input_readers

        return plan_input_readers(self.pool, self.read_for_planning)

    def invalidate_cache(self) -> None:
        self._definitions.invalidate_cache()
        self._status_cache.expire()
        self._peer_resolver.expire()
        self._liveness.mark_due()
        self._inspections.mark_due()

    def _expire_after_change(self, *, is_volume_change: bool) -> None:
        """Expire the cached status after a command.

        The cached peer names expire too, except after a `volume` command, which cannot rename peers.
        """
        self._definitions.invalidate_cache()
        self._status_cache.expire()
        self._inspections.mark_due()
        if not is_volume_change:
            self._peer_resolver.expire()

    def close(self) -> None:
        self._status_cache.close()
        self._split_brain_watch.close()
        self._traffic.close()
        self._liveness.close()
        self._inspections.close()

    def _poll_volumes_and_peers(self, job: Job) -> Definitions:
        """Like `_query_volumes_and_peers`, but reuse the last result if the node confirms that it is unchanged."""
        node = next(iter(self._client.nodes_by_preference()), "")
        if not (self._is_polled() and node) or node in self._client.faults_by_node:
            self._definitions.invalidate_cache()
            return self._query_volumes_and_peers(job).value
        return self._definitions.read(self.pool.nodes[node], partial(self._query_volumes_and_peers, job), job)

    def _query_volumes_and_peers(self, job: Job) -> FullReading[Definitions]:
        """Read the volumes and peers as seen by one node."""
        results: dict[Command, Result] = {}

        def query[T](command: Command, parse: Callable[[GlusterResponse], T], node: str = "") -> tuple[T, str]:
            def keep_and_parse(response: GlusterResponse) -> T:
                results[command] = response.result
                return parse(response)

            return self._client.query(command, keep_and_parse, job, preferred_node=node)

        peers, queried_node = query(commands.pool_list(), parse_peers)
        is_alone = len(peers) < 2 and len(self._profile_nodes) > 1
        if is_alone and time.monotonic() - self._pool_searched_at >= IDENTIFY_INTERVAL:
            peers, queried_node = self._find_largest_pool(peers, queried_node, job)
        volumes, volume_source = query(commands.volume_info(), _parse_volumes_or_none, queried_node)
        if volumes is None:  # a single path that is not UTF-8 empties the XML output for all volumes
            volumes, volume_source = query(commands.volume_info(xml=False), parse_volumes_plain, queried_node)
        assert volumes is not None
        if volume_source != queried_node:  # the first node failed between the two queries
            peers, queried_node = query(commands.pool_list(), parse_peers, volume_source)
        return FullReading((volumes, peers, queried_node), queried_node, results, cacheable=not is_alone)

    def _find_largest_pool(self, peers: tuple[Peer, ...], queried_node: str, job: Job) -> tuple[tuple[Peer, ...], str]:
        """Find the largest pool among all nodes, because a node without peers may simply not have joined yet."""
        others = [
            name
            for name in self._client.nodes_by_preference()
            if name != queried_node and name not in self._client.faults_by_node
        ]
        command = commands.pool_list()
        answers = gather_results_or_errors(
            {node: partial(self._client.query_node, node, command, parse_peers, job) for node in others}
        )
        pools = {queried_node: peers} | {
            node: answer for node, answer in answers.items() if not isinstance(answer, NasError)
        }
        largest = max(pools, key=lambda name: len(pools[name]))
        self._pool_searched_at = time.monotonic() if len(pools[largest]) < 2 else -IDENTIFY_INTERVAL
        self._standalone = tuple(name for name in self._profile_nodes if name in pools)
        self._client.prefer_node(largest)
        return pools[largest], largest

    def _peer_sort_key(self, peer: Peer) -> tuple[int, str]:
        """Sort in profile order, with unknown peers last."""
        return (
            self._profile_nodes.index(peer.node) if peer.node in self._profile_nodes else len(self._profile_nodes),
            peer.hostnames[0],
        )

    def _with_heal_progress(self, volumes: tuple[Volume, ...], at: float) -> tuple[Volume, ...]:
        """Return the volumes with their peak heal backlog and estimated remaining heal time."""
        pending = {volume.uuid: volume.heal_pending for volume in volumes if volume.heal_pending}
        self._heal_meters = {uuid: self._heal_meters.get(uuid) or BacklogMeter() for uuid in pending}
        for uuid, meter in self._heal_meters.items():
            if at > meter.updated_at:  # skip a reading that was already added
                meter.add(at, pending[uuid])
        progress = {uuid: (meter.peak, meter.estimate.seconds_left_range) for uuid, meter in self._heal_meters.items()}

        def with_progress(volume: Volume) -> Volume:
            peak, seconds_left = progress[volume.uuid]
            return replace(volume, peak_heal_backlog=peak, heal_seconds_left=seconds_left)

        return tuple(with_progress(volume) if volume.uuid in progress else volume for volume in volumes)

    def _read_profile_counters(self, volume: str, job: Job) -> tuple[BrickProfile, ...]:
        from nasclustergui.subsystems.gluster.performance.read import read_profile_counters

        return read_profile_counters(self.pool, volume, job)

    def _version(self, node: str, job: Job) -> str:
        if node not in self._versions:
            try:
                self._versions[node] = self._client.query_node(node, commands.version(), parse_version, job)
            except NasError:
                return ""
        return self._versions[node]


def _parse_volumes_or_none(response: GlusterResponse) -> tuple[Volume, ...] | None:
    return None if failed_on_non_utf8(response) else parse_volumes(response)
