"""The GlusterFS subsystem's interface to the rest of the application."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import closing
from itertools import pairwise
from math import nan
from typing import TYPE_CHECKING

from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Action, Event, Problem
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.impact import FailureEffect, FailureScenario
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.probes import Endpoint
from nasclustergui.core.profile import Profile
from nasclustergui.core.state_cache import cached_while_unchanged
from nasclustergui.core.units import short_time
from nasclustergui.machines.model import NodeState
from nasclustergui.subsystem import Chart, Cluster, NodeComponent, OverviewTile, Subsystem, lazy_hook
from nasclustergui.subsystem.desired import NeedCause
from nasclustergui.subsystem.rebuild import RebuildSteps, RebuildTarget
from nasclustergui.subsystems.gluster import health
from nasclustergui.subsystems.gluster.endpoints import endpoints
from nasclustergui.subsystems.gluster.events import events_between
from nasclustergui.subsystems.gluster.impact import failure_effects
from nasclustergui.subsystems.gluster.model import GlusterState, VolumeStatus
from nasclustergui.subsystems.gluster.node_components import (
    describe_file_impact,
    is_still_serving,
    node_components,
    nodes_outside_pool,
)

if TYPE_CHECKING:
    from nasclustergui.subsystems.gluster.manager import GlusterManager

from nasclustergui.core.units import DASH
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.quorum_rules import Access, volume_access
from nasclustergui.subsystems.gluster.safety import outage_node_combinations
from nasclustergui.subsystems.gluster.space import health_cache_key

_ENDPOINT_VERBS = ("start", "stop", "add-brick", "remove-brick", "replace-brick", "reset-brick")


def _inaccessible_volumes(state: GlusterState) -> Iterator[str]:
    for volume in state.volumes:
        if volume.status is VolumeStatus.STARTED and Access.NONE in volume_access(volume):
            yield volume.name


_cached_inaccessible_volumes = cached_while_unchanged(_inaccessible_volumes, key=health_cache_key)
_cached_problems = cached_while_unchanged(health.find_problems)
_cached_effects = cached_while_unchanged(failure_effects)
_cached_critical_sets = cached_while_unchanged(outage_node_combinations, key=health_cache_key)
_cached_components = cached_while_unchanged(node_components)
_cached_endpoints = cached_while_unchanged(endpoints, key=health_cache_key)


class GlusterSubsystem(Subsystem[GlusterState, "GlusterManager"]):
    id = "gluster"
    name = "GlusterFS"
    power_tasks = lazy_hook("power")
    data_copies = lazy_hook("copies")
    node_shutdown_steps = lazy_hook("power")
    shutdown_consequences = lazy_hook("power")
    # Each of these hooks is the function of the same name in the given module, which is imported on first use.
    backup_services = lazy_hook("backup.services")
    backup_items = lazy_hook("backup.services")
    read_address_steps = lazy_hook("address_change")
    read_rename_steps = lazy_hook("address_change")
    topology_rows = lazy_hook("topology")
    capacities = lazy_hook("topology")
    total_capacity = lazy_hook("topology")
    status_json = lazy_hook("status_text")
    print_status_tables = lazy_hook("status_text")
    read_corrections = lazy_hook("corrections")
    read_node_needs = lazy_hook("desired")
    read_lifecycle_steps = lazy_hook("desired")
    drifts = lazy_hook("drift")
    cluster_objects = lazy_hook("objects")
    problem_objects = lazy_hook("objects")
    search_items = lazy_hook("search")
    search_sources = lazy_hook("search")
    diagnose = lazy_hook("diagnosis")
    probe_setup_steps = lazy_hook("round_trips")

    def create_manager(self, cluster: Cluster) -> GlusterManager:
        """Create the manager. This and the following hooks are documented in `Subsystem`."""
        from nasclustergui.subsystems.gluster.manager import GlusterManager

        return GlusterManager(
            cluster.nodes,
            cluster.profile.node_names_by_host,
            cluster.profile.name,
            is_polled=lambda: cluster.is_polling,
        )

    def not_configured_error(self, profile: Profile) -> InvalidInput | None:
        if profile.gluster:
            return None
        hint = _("Select “Uses GlusterFS” in the cluster settings.")
        return InvalidInput(_("GlusterFS is turned off in the cluster profile."), hint=hint)

    def problems(self, state: GlusterState, unreachable: Collection[str]) -> tuple[Problem, ...]:
        if state.status_error:  # Not cached, because the problem's text contains the time of the last status.
            return health.find_problems(state)
        return _cached_problems(state)

    def endpoints(self, state: GlusterState, profile: Profile) -> tuple[Endpoint, ...]:
        return _cached_endpoints(state, profile)

    def lasting_endpoints(self, state: GlusterState, profile: Profile) -> tuple[Endpoint, ...] | None:
        hosts = {brick.host_uuid for volume in state.volumes for brick in volume.bricks}
        return self.endpoints(state, profile) if hosts.isdisjoint(state.disconnected_uuids) else None

    def need_causes(self, plan: Plan) -> Iterator[NeedCause]:
        words = (pair for step in plan.steps for pair in pairwise(step.command.argv))
        if any(noun == "volume" and verb in _ENDPOINT_VERBS for noun, verb in words):
            yield NeedCause.ENDPOINTS

    def impact(self, state: GlusterState, scenario: FailureScenario) -> tuple[FailureEffect, ...]:
        return _cached_effects(state, scenario)

    def critical_node_sets(self, state: GlusterState, losses: int) -> tuple[frozenset[str], ...]:
        return _cached_critical_sets(state, losses)

    def read_rebuild_steps(self, cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
        from nasclustergui.subsystems.gluster.rebuild.read import read_peer_steps

        with closing(self.create_manager(cluster)) as manager:
            return read_peer_steps(manager, cluster, target, job)

    def check_reboot(
        self, state: GlusterState, manager: GlusterManager, cluster: Cluster, nodes: frozenset[str], job: Job
    ) -> list[FailureEffect]:
        from nasclustergui.subsystems.gluster.boot.glusterd import check_glusterd
        from nasclustergui.subsystems.gluster.boot.reboot import check_mounts
        from nasclustergui.subsystems.gluster.boot_guard.reboot import check_snapshots
        from nasclustergui.subsystems.gluster.liveness.reboot import probe_liveness_effects
        from nasclustergui.subsystems.gluster.replicas.comparison_wait import check_comparisons

        mounts = check_mounts(manager.pool, state, nodes, manager.cluster_name, job=job)
        glusterd = check_glusterd(manager.pool, state, nodes, job)
        snapshots = check_snapshots(manager.pool, state, nodes, manager.cluster_name, job)
        liveness = probe_liveness_effects(manager.pool, state, nodes, job)
        return [*mounts, *glusterd, *snapshots, *liveness, *check_comparisons(manager.pool, state, nodes, job)]

    def check_daemon_stop(
        self, manager: GlusterManager, cluster: Cluster, node: str, stop: DaemonStop, job: Job
    ) -> list[FailureEffect]:
        from nasclustergui.subsystems.gluster.boot.glusterd import check_glusterd

        if stop.unit != "glusterd" or not stop.restarts:
            return []
        return list(check_glusterd(manager.pool, manager.read(job), frozenset({node}), job))

    def pending_recovery(
        self,
        before: GlusterState | None,
        state: GlusterState,
        manager: GlusterManager,
        cluster: Cluster,
        node: str,
        job: Job,
    ) -> list[str]:
        from nasclustergui.subsystems.gluster.liveness.reboot import clients_not_reconnected

        return list(clients_not_reconnected(manager.pool, before, state, node, job=job))

    def events(self, before: GlusterState, state: GlusterState) -> tuple[Event, ...]:
        return events_between(before, state)

    def next_action(self, plan: Plan) -> tuple[str, Action] | None:
        from nasclustergui.subsystems.gluster.volumes.plans.create import volume_name_created_by

        volume = volume_name_created_by(plan)
        if not volume:
            return None
        text = _("Volume {volume} is ready").format(volume=volume)
        return text, Action("gluster.mount", volume, _("Show mount instructions"))

    def setup_suggestion(self, state: GlusterState, outside: Sequence[str]) -> tuple[str, str, Action] | None:
        """Suggest forming a pool first, and then creating a volume. `outside` lists the nodes not in the pool."""
        if state.volumes:
            return None
        if outside and len(state.peers) < 2:
            title = ngettext("{nodes} is not in the pool yet", "{nodes} are not in the pool yet", len(outside))
            explanation = _("To tolerate a node failure, a volume needs disks on several nodes. Join the nodes first.")
            join = Action("node.join", outside[0], _("Join {node}…").format(node=outside[0]))
            return title.format(nodes=", ".join(outside)), explanation, join
        explanation = _("A volume combines disks on several nodes into one file system that clients can mount.")
        return (
            _("First step: create a volume"),
            explanation,
            Action("gluster.create", subject="", label=_("Create volume…")),
        )

    def outage_text(self, state: GlusterState | None, node: NodeState, unreachable: Collection[str]) -> str:
        return describe_file_impact(state, node, unreachable)

    def is_serving(self, state: GlusterState, node: NodeState) -> bool:
        return is_still_serving(state, node)

    def node_components(self, state: GlusterState, profile: Profile) -> Iterator[NodeComponent]:
        return iter(_cached_components(state, profile))

    def incomplete_nodes(self, state: GlusterState, profile: Profile) -> Mapping[str, str]:
        return nodes_outside_pool(state, profile)

    def online_nodes(self, state: GlusterState) -> frozenset[str]:
        return frozenset(peer.node for peer in state.peers if peer.connected)

    def overview_tiles(self, state: GlusterState | None, error: NasError | None) -> tuple[OverviewTile, ...]:
        volumes = OverviewTile("layers", _("Volumes"), DASH)
        if state is None:
            return (volumes._replace(tooltip_detail=_("no data yet"), display_state="unknown"),)
        started = [volume for volume in state.volumes if volume.status is VolumeStatus.STARTED]
        return (_volumes_tile(volumes, state, started, read_failed=error is not None),)

    def charts(self) -> Mapping[str, tuple[Chart, ...]]:
        def traffic_series(name: str) -> Callable[[GlusterState], dict[str, float]]:
            def values(state: GlusterState) -> dict[str, float]:
                by_volume = {volume: getattr(traffic, name) for volume, traffic in state.traffic.items()}
                return {volume: nan if value is None else value for volume, value in by_volume.items()}

            return values

        charts = (
            Chart("gluster.heal", _("Files pending heal"), unit="", values_of=_pending_heal_values),
            Chart("gluster.used", _("Used"), "%", _used_percent_values),
            Chart("gluster.read", _("Client reads"), "B/s", traffic_series("read")),
            Chart("gluster.written", _("Client writes"), "B/s", traffic_series("written")),
            Chart("gluster.latency", _("Read/write latency"), "ms", traffic_series("latency")),
        )
        return {_("Volumes"): charts}

    def awaited_data_text(self, state: GlusterState | None) -> str:
        if state is None:
            return _("the volumes")
        started = any(volume.status is VolumeStatus.STARTED for volume in state.volumes)
        return _("the brick status") if started and not state.status_read_at else ""

    def health_summary(self, state: GlusterState) -> str:
        running = sum(volume.status is VolumeStatus.STARTED for volume in state.volumes)
        if not running:
            return _("No volume is started") if state.volumes else _("No volumes yet")
        text = ngettext(
            "{n} volume started with all bricks online", "{n} volumes started with all bricks online", running
        )
        return text.format(n=running)

    def stale_parts_text(self, state: GlusterState) -> str:
        if not state.status_error:
            return ""
        if not state.status_read_at:
            return _("brick status not read yet")
        return _("brick status as of {time}").format(time=short_time(state.status_read_at))

    def version(self, state: GlusterState) -> str:
        return f"GlusterFS {state.version}" if state.version else ""

    def settings(self, state: GlusterState) -> Mapping[str, str]:
        settings: dict[str, str] = {}
        for volume in state.volumes:
            values = {_("bricks"): ", ".join(brick.name for brick in volume.bricks), **volume.options}
            settings |= {f"{volume.name}: {name}": value for name, value in values.items()}
        return settings

    def partial_read_error(self, state: GlusterState) -> NasError | None:
        return NasError(state.status_error, hint=state.status_hint) if state.status_error else None


def _pending_heal_values(state: GlusterState) -> dict[str, float]:
    """Return the heal backlog of each started volume that supports self-heal."""
    running = [volume for volume in state.volumes if volume.status is VolumeStatus.STARTED and volume.set_size > 1]
    return {volume.name: nan if volume.heal_pending is None else volume.heal_pending for volume in running}


def _used_percent_values(state: GlusterState) -> dict[str, float]:
    """Return the percentage used of each started volume.

    It is NaN while the brick status, and so the size, is stale.
    """
    percentages = {}
    for volume in (volume for volume in state.volumes if volume.status is VolumeStatus.STARTED):
        size = volume.usable_bytes
        free = volume.available_bytes
        percentages[volume.name] = (
            100 * (1 - free / size) if size and free is not None and not state.status_error else nan
        )
    return percentages


def _volumes_tile(tile: OverviewTile, state: GlusterState, started: list[Volume], read_failed: bool) -> OverviewTile:
    """Fill in the volumes tile: how many are started, and whether all their bricks are online."""
    if not state.volumes and not read_failed:
        return tile._replace(value="0", tooltip_detail=_("none created yet"))
    unit = _("of {total} started").format(total=len(state.volumes)) if state.volumes else ""
    tile = tile._replace(value=str(len(started)), unit=unit)
    if read_failed:
        return tile._replace(
            tooltip_detail=_("as of {time}").format(time=short_time(state.read_at)), display_state="stale", stale=True
        )
    if state.status_error:
        footer = _("bricks as of {time}").format(time=short_time(state.status_read_at)) if state.status_read_at else ""
        return tile._replace(tooltip_detail=footer or _("brick status unknown"), display_state="stale")
    if inaccessible := ", ".join(_cached_inaccessible_volumes(state)):
        return tile._replace(
            tooltip_detail=_("files inaccessible: {volumes}").format(volumes=inaccessible), display_state="critical"
        )
    if degraded := ", ".join(
        volume.name for volume in started if any(brick.online is False for brick in volume.bricks)
    ):
        return tile._replace(
            tooltip_detail=_("bricks offline: {volumes}").format(volumes=degraded), display_state="warn"
        )
    if suspect := ", ".join(volume.name for volume in started if volume.suspect_bricks):
        return tile._replace(
            tooltip_detail=_("suspect bricks: {volumes}").format(volumes=suspect), display_state="warn"
        )
    if any(brick.online is None for volume in started for brick in volume.bricks):
        return tile._replace(tooltip_detail=_("brick status unknown"), display_state="unknown")
    return tile._replace(tooltip_detail=_("all bricks online") if started else "", display_state="ok")


SUBSYSTEM = GLUSTER = GlusterSubsystem()
