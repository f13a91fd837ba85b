"""Compute from acting sets and `min_size` what the loss of OSDs does to a pool.

`ceph osd ok-to-stop` is not used, because some releases approve a stop that blocks I/O.
"""

from dataclasses import dataclass

from nasclustergui.subsystems.ceph.model import CephState, PlacementGroups, Pool

# In these states, a member of the acting set may lack objects or hold damaged ones.
_INCOMPLETE_STATES = frozenset(
    {"recovering", "recovery_wait", "recovery_toofull", "recovery_unfound", "backfill_unfound", "inconsistent"}
)


@dataclass
class PoolAvailability:
    """Numbers of placement groups.

    Attributes:
        blocked_pgs: Would have fewer than `min_size` OSDs, and so serve neither reads nor writes.
        uncertain_pgs: Their OSDs are unknown, or the remaining ones may not have all objects.
        degraded_pgs: Would lose a copy but keep serving.
    """

    total_pgs: int = 0
    blocked_pgs: int = 0
    uncertain_pgs: int = 0
    degraded_pgs: int = 0


def pool_availability(
    state: CephState, pool: Pool, lost_osds: frozenset[int], already_lost: frozenset[int] = frozenset()
) -> PoolAvailability:
    """Count what losing these OSDs changes. Those `already_lost` count as down, although Ceph lists them as up."""
    running = state.running_osd_ids
    stopping = lost_osds & running
    remaining = running - lost_osds - already_lost
    reported = state.placement_groups_of(pool)
    if not reported:
        return PoolAvailability(total_pgs=pool.pg_num, uncertain_pgs=max(1, pool.pg_num) if stopping else 0)
    availability = PoolAvailability(total_pgs=sum(groups.count for groups in reported))
    for groups in reported:
        is_affected = not groups.acting.isdisjoint(stopping)
        if is_affected and len(groups.acting & remaining) < pool.min_size:
            availability.blocked_pgs += groups.count
        elif (is_affected and not has_complete_copies(groups)) or (stopping and _may_depend_on_any_osd(groups)):
            availability.uncertain_pgs += groups.count
        elif is_affected:
            availability.degraded_pgs += groups.count
    return availability


def has_complete_copies(groups: PlacementGroups) -> bool:
    """Return whether each OSD of the acting set has all objects."""
    lacks_objects = "degraded" in groups.states and "undersized" not in groups.states
    return groups.is_active and not lacks_objects and groups.states.isdisjoint(_INCOMPLETE_STATES)


def _may_depend_on_any_osd(groups: PlacementGroups) -> bool:
    """Return whether the acting set is unknown, or data may still have to come from OSDs outside it."""
    return not groups.states.isdisjoint({"unknown", "peering", "activating", "recovering", "recovery_wait"})


def osd_ids_on(state: CephState, nodes: frozenset[str]) -> frozenset[int]:
    return frozenset(osd.id for osd in state.osds if osd.node in nodes)


def inactive_pg_count(state: CephState, pool: Pool) -> int:
    """Count the placement groups that block I/O now. The moments of peering and creation do not count."""
    running = state.running_osd_ids
    return sum(
        groups.count
        for groups in state.placement_groups_of(pool)
        if groups.states & {"down", "incomplete"} or (groups.acting and len(groups.acting & running) < pool.min_size)
    )


def is_blocked(state: CephState, pool: Pool) -> bool:
    """Return whether Ceph's maps show that the pool serves no I/O, or not all of it."""
    return state.is_paused or bool(inactive_pg_count(state, pool)) or usable_domain_count(state, pool) == 0


def usable_domain_count(state: CephState, pool: Pool) -> int | None:
    """Count the failure domains that the pool's CRUSH rule finds, or return None if the rule is unknown.

    OSDs that are down count, because they are reported by themselves.
    """
    if (rule := state.rule_of(pool)) is None:
        return None
    unused = {osd.id for osd in state.osds if osd.is_up and not osd.is_in}
    return sum(not domain <= unused for domain in rule.domains)


def is_clean(state: CephState, groups: PlacementGroups) -> bool:
    """Return whether the groups are clean. The manager's report can be older than the failure of an OSD."""
    return groups.is_clean and groups.acting <= state.running_osd_ids
