"""Registers etcd as a subsystem. Loaded at startup, so it must not import the client or the features.

Among the node roles, a "manager" is a node that runs an etcd member, and a "worker" is one that does not. `lazy_hook`
binds a hook to the function of the same name in the given module, which is imported on first use.
"""

from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import closing
from math import nan
from typing import Any

from nasclustergui.core.errors import InvalidInput, NasError, StoreError
from nasclustergui.core.events import Action, Event, Problem
from nasclustergui.core.i18n import _, ngettext, pgettext
from nasclustergui.core.impact import FailureEffect
from nasclustergui.core.job import Job
from nasclustergui.core.profile import NodeRole, Profile
from nasclustergui.core.units import DASH, short_time
from nasclustergui.execution.guard import ClusterLockGuard, NullLockGuard
from nasclustergui.keyvalue.nodes.hooks import drain_components, drain_notes, missing_heartbeats, registered_roles
from nasclustergui.machines.model import NodeState
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import (
    Chart,
    Cluster,
    NodeAction,
    NodeActionGroup,
    NodeComponent,
    OverviewTile,
    Role,
    Subsystem,
    lazy_hook,
)
from nasclustergui.subsystem.rebuild import RebuildSteps, RebuildTarget
from nasclustergui.subsystems.etcd import health
from nasclustergui.subsystems.etcd.events import events_between
from nasclustergui.subsystems.etcd.impact import critical_node_sets, impact
from nasclustergui.subsystems.etcd.model import EtcdState, Member, root_only_info_text
from nasclustergui.subsystems.etcd.service import EtcdService


class Etcd(Subsystem[EtcdState, EtcdService]):
    """The etcd subsystem: cluster configuration, members and node heartbeats."""

    id = name = "etcd"
    power_tasks = lazy_hook("power")
    check_daemon_stop = lazy_hook("boot_readiness")
    start_postconditions = lazy_hook("power")
    impact = staticmethod(impact)
    critical_node_sets = staticmethod(critical_node_sets)
    backup_services = lazy_hook("backup")
    read_address_steps = lazy_hook("address_change")
    read_rename_steps = lazy_hook("address_change")
    endpoints = lazy_hook("endpoints")
    topology_rows = lazy_hook("topology")
    cluster_objects = lazy_hook("objects")
    problem_objects = lazy_hook("objects")
    endpoint_objects = lazy_hook("objects")
    search_items = lazy_hook("search")
    search_sources = lazy_hook("search")

    def create_manager(self, cluster: Cluster) -> EtcdService:
        return EtcdService(cluster)

    def not_configured_error(self, profile: Profile) -> InvalidInput | None:
        """Return an error if the profile has no endpoints, which means that the cluster has no etcd."""
        if profile.etcd.endpoints:
            return None
        hint = _("Install etcd with “Add service”, or add its endpoints in the cluster settings.")
        return InvalidInput(_("The cluster's profile has no etcd endpoint."), hint=hint)

    def create_cluster_lock(self, cluster: Cluster, manager: EtcdService | None) -> ClusterLockGuard:
        """Return the cluster lock, which is a key in etcd."""
        return manager.guard if manager is not None else NullLockGuard(_("The cluster's profile has no etcd endpoint."))

    def problems(self, state: EtcdState, unreachable: Collection[str]) -> tuple[Problem, ...]:
        return health.problems(state, unreachable)

    def events(self, before: EtcdState, state: EtcdState) -> tuple[Event, ...]:
        return events_between(before, state)

    def read_rebuild_steps(self, cluster: Cluster, target: RebuildTarget, job: Job) -> RebuildSteps:
        from nasclustergui.subsystems.etcd.rebuild.read import read_member_steps

        with closing(self.create_manager(cluster)) as manager:
            return read_member_steps(manager.store(), cluster, target, job)

    def check_reboot(
        self, state: EtcdState, manager: EtcdService, cluster: Cluster, nodes: frozenset[str], job: Job
    ) -> Iterator[FailureEffect]:
        from nasclustergui.subsystems.etcd.reboot import check_reboot

        return check_reboot(manager.store(), state, nodes, job)

    def error_action(self, error: Exception) -> Action | None:
        if not isinstance(error, StoreError) or not error.permission_denied:
            return None
        return Action("config.access", "sign-in", _("Log in…"))

    def node_components(self, state: EtcdState, profile: Profile) -> Iterator[NodeComponent]:
        """Yield the members and the drain markers stored in etcd."""
        yield from (_member_component(member) for member in state.members if member.node)
        yield from drain_components(state.node_records)

    def node_actions(self) -> tuple[NodeAction, ...]:
        actions = (
            NodeAction("roles.promote", "crown", _("Promote to manager…"), why_not_promote),
            NodeAction("roles.demote", "circle-arrow-down", _("Demote to worker…"), why_not_demote),
            NodeAction("roles.demote", "undo-2", _("Clean up etcd…"), why_not_clean_up),
        )
        return tuple(action._replace(group=NodeActionGroup.MEMBERSHIP) for action in actions)

    def roles(self, state: EtcdState) -> Mapping[str, Role]:
        """Return each node's current or last registered role. A voting member that never registered is a manager."""
        members = {
            member.node or member.name: Role("" if member.is_learner else NodeRole.MANAGER, is_leader=member.is_leader)
            for member in state.members
        }
        registered = registered_roles(state.node_records)
        leader = {node for node, role in members.items() if role.is_leader}
        return members | {node: role._replace(is_leader=node in leader) for node, role in registered.items()}

    def drained_nodes(self, state: EtcdState) -> Mapping[str, str]:
        return drain_notes(state.node_records)

    def incomplete_nodes(self, state: EtcdState, profile: Profile) -> Mapping[str, str]:
        return missing_heartbeats(state.node_records)

    def online_nodes(self, state: EtcdState) -> frozenset[str]:
        return state.node_records.registered_nodes

    def responding_nodes(self, state: EtcdState) -> frozenset[str]:
        return frozenset(member.node for member in state.members if member.healthy and member.node)

    def overview_tiles(self, state: EtcdState | None, error: NasError | None) -> tuple[OverviewTile, ...]:
        return (_leader_tile(state, stale=error is not None),)

    def charts(self) -> Mapping[str, tuple[Chart, ...]]:
        """Return the member charts. The Raft term increases with each leader election."""

        charts = (
            Chart("etcd.latency", _("Response time"), "ms", _member_series("response_seconds", factor=1000)),
            Chart("etcd.size", _("Database size"), "MiB", _member_series("db_size", factor=2**-20)),
            Chart("etcd.term", _("Leader elections (Raft term)"), unit="", values_of=_member_series("raft_term")),
        )
        return {"etcd": charts}

    def health_summary(self, state: EtcdState) -> str:
        if not state.members:
            return ""
        n = len(state.members)
        text = ngettext("{n} of {total} etcd member online", "{n} of {total} etcd members online", n)
        return text.format(n=_online_members(state), total=n)

    def sidebar_status(self, state: EtcdState, error: NasError | None) -> tuple[str, bool]:
        """Return the sidebar's text and whether etcd is healthy."""
        if state.members_require_root:
            return "", error is None and state.has_leader
        healthy = 0 if error is not None else _online_members(state)
        text = _("etcd {healthy} of {members}").format(healthy=healthy, members=len(state.members))
        return text, healthy == len(state.members) and state.has_leader

    def connection_test_result(self, state: EtcdState) -> tuple[bool, str]:
        text = f"{_online_count_text(state.quorum.online_voters, state.quorum.voters)}."
        if state.leader is not None:
            text += " " + _("The leader is {node}.").format(node=state.leader.label)
        elif state.has_leader:
            text = root_only_info_text(state) if state.members_require_root else f"{text} {root_only_info_text(state)}"
        return state.quorum.online_voters == state.quorum.voters, text

    def version(self, state: EtcdState) -> str:
        versions = sorted({member.version for member in state.members if member.version})
        return f"etcd {'/'.join(versions)}" if versions else "etcd"

    def node_json(self, state: EtcdState | None, node: str) -> dict[str, Any]:
        return {"etcd_role": (state.role(node) if state is not None else "") or None}


def _member_series(attribute: str, factor: float = 1.0) -> Callable[[EtcdState], dict[str, float]]:
    """Return a function that extracts one attribute of each member from a state. Unknown values become NaN."""

    def values(state: EtcdState) -> dict[str, float]:
        by_member = {member.label: getattr(member, attribute) for member in state.members}
        return {label: nan if value is None else value * factor for label, value in by_member.items()}

    return values


def _member_component(member: Member) -> NodeComponent:
    if not member.healthy:
        row = ("stale", _("Not responding"), member.error)
    elif member.is_leader:
        row = ("ok", _("Leader"), "")
    else:
        row = ("ok", _("Learner") if member.is_learner else _("Member"), "")
    return NodeComponent(
        member.node,
        name=_("etcd member"),
        icon="key-round",
        key=f"etcd/{member.id}",
        row_status=row,
        outage_affects_users=True,
        unresponsive=not member.healthy,
        removal_blocker=_("{node} is an etcd member: demote it first.").format(node=member.node),
    )


def _online_members(state: EtcdState) -> int:
    """Return the number of members that are online, including learners."""
    return sum(member.healthy for member in state.members)


def _online_count_text(n: int, total: int) -> str:
    return ngettext("{n} of {total} member online", "{n} of {total} members online", total).format(n=n, total=total)


def _leader_tile(state: EtcdState | None, *, stale: bool) -> OverviewTile:
    """Return the overview tile with the leader and the number of members online."""
    tile = OverviewTile("crown", _("etcd leader"), DASH)
    if state is None:
        return tile._replace(tooltip_detail=_("no data yet"), display_state="unknown")
    footer = _online_count_text(_online_members(state), len(state.members))
    all_online = _online_members(state) == len(state.members)
    status = "ok" if all_online else "warn"
    if stale:
        footer = _("as of {time}").format(time=short_time(state.read_at))
        status = "stale"
    if not state.has_leader:
        return tile._replace(
            value=pgettext("leader", "none"),
            tooltip_detail=footer,
            display_state="stale" if stale else "critical",
            stale=stale,
        )
    if state.leader is None:
        footer = _("only root may see the members") if state.members_require_root and not stale else footer
        return tile._replace(
            value=_("hidden"), unit=_("from this user"), tooltip_detail=footer, display_state=status, stale=stale
        )
    return tile._replace(
        value=state.leader.node or state.leader.name, tooltip_detail=footer, display_state=status, stale=stale
    )


SUBSYSTEM = ETCD = Etcd()


def why_not_promote(state: ClusterState, node: NodeState) -> str:
    """Return why the node cannot be promoted to manager, or "" if it can be attempted."""
    if reason := _etcd_unavailable_reason(state):
        return reason
    if _etcd_role(state, node) in ("leader", "member") and state.role(node.name) == NodeRole.MANAGER:
        return _("{node} is already a manager.").format(node=node.name)
    return "" if node.online else _("{node} is not responding.").format(node=node.name)


def why_not_demote(state: ClusterState, node: NodeState) -> str:
    """Return why the node cannot be demoted, or "". An offline node can: it is then only removed from etcd."""
    not_a_member = _("{node} is not an etcd member.").format(node=node.name)
    return _etcd_unavailable_reason(state) or ("" if _etcd_role(state, node) else not_a_member)


def why_not_clean_up(state: ClusterState, node: NodeState) -> str:
    """Return why there is nothing to clean up, or "". Leftovers are the etcd service or data of a former member."""
    has_leftovers = node.name in state.nodes_with_leftovers.get("etcd", ())
    return _etcd_unavailable_reason(state) or ("" if has_leftovers else _("The node has no etcd leftovers."))


def _etcd_role(state: ClusterState, node: NodeState) -> str:
    etcd: EtcdState | None = state.states_by_subsystem.get("etcd")
    return etcd.role(node.name) if etcd is not None else ""


def _etcd_unavailable_reason(state: ClusterState) -> str:
    if not state.profile.etcd.endpoints:
        return _("The profile has no etcd configured.")
    return (
        _("etcd is not responding.") if "etcd" in state.read_errors or "etcd" not in state.states_by_subsystem else ""
    )
