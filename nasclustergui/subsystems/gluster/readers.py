"""Functions that re-read the inputs of GlusterFS plans before they are rebuilt. They run in worker threads.

Slow readings (per-brick heal entries, split-brain entries, checksums) are not included. The steps that depend on them
check them in their preconditions.

A plan is rebuilt from fresh state by a `Replanner`. `replanner(old)` returns the current version of one input, and
`read_once` shares one query among the inputs of the same plan.
"""

from collections.abc import Callable, Mapping
from dataclasses import replace
from functools import partial

from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.recipe import PlanInputReader, Replanner
from nasclustergui.subsystems.gluster.benchmark.model import FioStatus
from nasclustergui.subsystems.gluster.benchmark.read import read_fio_status
from nasclustergui.subsystems.gluster.boot_guard.model import SnapshotStore
from nasclustergui.subsystems.gluster.boot_guard.read import read_snapshot_stores
from nasclustergui.subsystems.gluster.clients.read import read_connected_clients
from nasclustergui.subsystems.gluster.connected_clients import ConnectedClients
from nasclustergui.subsystems.gluster.geo_replication.model import GeoSession
from nasclustergui.subsystems.gluster.geo_replication.read import read_sessions
from nasclustergui.subsystems.gluster.model import GlusterState, Peer, Volume
from nasclustergui.subsystems.gluster.options.model import POOL_SCOPE, OptionSet
from nasclustergui.subsystems.gluster.options.plans import OptionTarget
from nasclustergui.subsystems.gluster.options.read import read_options
from nasclustergui.subsystems.gluster.peers import diagnosis
from nasclustergui.subsystems.gluster.peers.model import PeerPreflight
from nasclustergui.subsystems.gluster.peers.read import run_preflight, survey_pool
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.quota.plans import QuotaTarget
from nasclustergui.subsystems.gluster.quota.read import read_quota
from nasclustergui.subsystems.gluster.snapshots.boot_mounts import SharedUuidMounts, read_shared_uuid_mounts
from nasclustergui.subsystems.gluster.snapshots.model import Snapshot, SnapshotInventory
from nasclustergui.subsystems.gluster.snapshots.plans.precaution import SnapshotTarget
from nasclustergui.subsystems.gluster.snapshots.read import read_inventory
from nasclustergui.subsystems.gluster.snapshots.schedule import ScheduleStatus, read_schedules
from nasclustergui.subsystems.gluster.snapshots.schedule_plans import peers_in_failover_order
from nasclustergui.subsystems.gluster.thin_pools.model import ThinPoolSpace
from nasclustergui.subsystems.gluster.thin_pools.read import read_pool_space


def plan_input_readers(pool: Pool, read: Callable[[Job], GlusterState]) -> Mapping[type, PlanInputReader]:
    """Return the function that re-reads each input type. `read` returns the full state including brick status."""

    def state(replanner: Replanner) -> GlusterState:
        return replanner.read_cached(GlusterState, read)

    def volume(name: str, replanner: Replanner, uuid: str = "") -> Volume:
        current = _require(state(replanner).volume(name), _("Volume {volume} no longer exists.").format(volume=name))
        if uuid and current.uuid != uuid:
            raise InvalidInput(
                _("{volume} is no longer the same volume as when the plan was made.").format(volume=name)
            )
        return current

    def peer(old: Peer, replanner: Replanner) -> Peer:
        current = next((peer for peer in state(replanner).peers if peer.uuid == old.uuid), None)
        return _require(current, _("{host} is no longer a member of the pool.").format(host=old.hostnames[0]))

    def options(old: OptionSet, replanner: Replanner) -> OptionSet:
        explicit = {} if old.scope == POOL_SCOPE else volume(old.scope, replanner).options
        return read_options(pool, old.scope, explicit, replanner.job)

    def quota(old: QuotaTarget, replanner: Replanner) -> QuotaTarget:
        fresh_volume = replanner(old.volume)
        return replace(
            old, volume=fresh_volume, quota=read_quota(pool, fresh_volume, replanner.job), state=replanner(old.state)
        )

    def inventory(replanner: Replanner) -> SnapshotInventory:
        return replanner.read_cached(SnapshotInventory, partial(read_inventory, pool))

    def snapshot(old: Snapshot, replanner: Replanner) -> Snapshot:
        current = inventory(replanner).by_name(old.name)
        matching = current if current is not None and current.uuid == old.uuid else None
        return _require(matching, _("Snapshot {snapshot} no longer exists.").format(snapshot=old.name))

    def schedule(old: ScheduleStatus, replanner: Replanner) -> ScheduleStatus:
        current = read_schedules(pool, [peer.node for peer in peers_in_failover_order(state(replanner))], replanner.job)
        matching = (
            candidate for candidate in current if (candidate.volume, candidate.period) == (old.volume, old.period)
        )
        return next(matching, ScheduleStatus(old.volume, old.period, ()))

    def session(old: GeoSession, replanner: Replanner) -> GeoSession:
        current = next(
            (session for session in read_sessions(pool, old.volume, replanner.job) if session.target == old.target),
            None,
        )
        return _require(current, _("The session to {target} no longer exists.").format(target=old.target))

    return {
        GlusterState: lambda _old, replanner: state(replanner),
        Volume: lambda old, replanner: volume(old.name, replanner, old.uuid),
        Peer: peer,
        ConnectedClients: lambda old, replanner: (
            read_connected_clients(pool, volume(old.volume, replanner), replanner.job) if old.volume else old
        ),
        FioStatus: lambda old, replanner: read_fio_status(pool, old.nodes, replanner.job),
        OptionSet: options,
        OptionTarget: lambda old, replanner: replace(
            old, volume=replanner(old.volume), options=replanner(old.options), state=replanner(old.state)
        ),
        QuotaTarget: quota,
        SnapshotInventory: lambda _old, replanner: inventory(replanner),
        Snapshot: snapshot,
        SnapshotTarget: lambda old, replanner: replace(
            old, volume=replanner(old.volume), inventory=replanner(old.inventory), state=replanner(old.state)
        ),
        SnapshotStore: lambda old, replanner: read_snapshot_stores(pool, [old.node], replanner.job)[old.node],
        ScheduleStatus: schedule,
        SharedUuidMounts: lambda old, replanner: read_shared_uuid_mounts(
            pool, [volume(name, replanner) for name in old.volumes], replanner.job
        ),
        ThinPoolSpace: lambda old, replanner: read_pool_space(pool, old.pool, replanner.job),
        GeoSession: session,
        PeerPreflight: lambda old, replanner: run_preflight(pool, old.host, state(replanner), replanner.job),
        diagnosis.PeerDiagnosis: lambda _old, replanner: diagnosis.diagnose_peers(
            survey_pool(pool, replanner.job), state(replanner)
        ),
    }


def _require[T](current: T | None, message: str) -> T:
    """Return the value, or raise NotFound with the given message if it is None."""
    if current is None:
        raise NotFound(message)
    return current
