"""Headlines and advice for Ceph's health checks that name the objects concerned."""

import re
from collections.abc import Iterable, Sequence

from nasclustergui.core.failover_volumes import FAILOVER_POOL
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.units import DASH, format_count, format_size
from nasclustergui.subsystems.ceph.availability import is_clean
from nasclustergui.subsystems.ceph.check_advice import CheckAdvice, advice_for
from nasclustergui.subsystems.ceph.disk_terms import add_space_advice
from nasclustergui.subsystems.ceph.failover_volumes import stores_only_failover_volumes
from nasclustergui.subsystems.ceph.model import CephState, HealthCheck, Osd, Pool
from nasclustergui.subsystems.ceph.placement import shortfall_advice

PLACEMENT_CHECKS = frozenset({"PG_AVAILABILITY", "PG_DEGRADED", "OBJECT_UNFOUND"})
_NAME_IN_DETAIL = re.compile(r"\b(?:osd\.\d+|(?:mon|mds)\.[\w.-]*\w)|(?<=[Pp]ool ')[^']+|(?<=^fs )\S+")


def osds_with_nodes(osds: Iterable[Osd]) -> str:
    """Name OSDs as in "osd.2, osd.5 on node3"."""
    return _with_nodes([(osd.name, osd.node or osd.host) for osd in osds])


def _with_nodes(daemons: Sequence[tuple[str, str]]) -> str:
    names = summarize_names(name for name, _node in daemons)
    if not all(node for _name, node in daemons):
        return names
    return _("{target} on {nodes}").format(target=names, nodes=summarize_names(node for _name, node in daemons))


def check_title(state: CephState, check: HealthCheck) -> str:
    """Return a headline that names what the check concerns. Ceph's own summary mostly just counts."""
    if check.code == "OSD_DOWN" and (osds := [osd for osd in state.osds if osd.is_in and not osd.is_up]):
        return ngettext("{osds} is down", "{osds} are down", len(osds)).format(osds=osds_with_nodes(osds))
    if check.code == "OSD_FULL" and (osds := [osd for osd in state.osds if "full" in osd.flags]):
        return ngettext("{osds} is full", "{osds} are full", len(osds)).format(osds=osds_with_nodes(osds))
    monitors = [(f"mon.{monitor.name}", monitor.node) for monitor in state.monitors if not monitor.in_quorum]
    if check.code == "MON_DOWN" and monitors:
        title = ngettext("{monitors} is out of quorum", "{monitors} are out of quorum", len(monitors))
        return title.format(monitors=_with_nodes(monitors))
    if check.code == "POOL_FULL" and (pools := _pools_at_quota(state)):
        title = ngettext(
            "Ceph pool {pools} has reached its quota", "Ceph pools {pools} have reached their quotas", len(pools)
        )
        return title.format(pools=summarize_names(pool.name for pool in pools))
    if check.code in PLACEMENT_CHECKS:
        names = [pool.name for pool in _unclean_pools(state)]
    else:
        names = [match[0] for line in check.details if (match := _NAME_IN_DETAIL.search(line))]
    unmentioned = summarize_names(name for name in names if name not in check.summary)
    return f"Ceph: {check.summary} ({unmentioned})" if unmentioned else f"Ceph: {check.summary}"


def check_advice(state: CephState, check: HealthCheck) -> CheckAdvice:
    """Return the advice for a check, with the next step that fits this state."""
    advice = advice_for(check.code)
    if check.code in PLACEMENT_CHECKS:
        return advice._replace(remedy=placement_remedy(state, _unclean_pools(state)))
    if check.code == "POOL_FULL" and (pools := _pools_at_quota(state)):
        quotas = summarize_names(f"{pool.name}: {_quota_text(pool)}" for pool in pools)
        return advice._replace(
            explanation=_("Clients cannot write. The quota is {quotas}.").format(quotas=quotas),
            remedy=_("Raise the quota or delete data."),
        )
    if check.code == "POOL_FULL" or advice.remedy == advice_for("OSD_FULL").remedy:
        return advice._replace(remedy=room_remedy(state))
    if check.code == "OSD_DOWN":
        return _down_osds_advice(state, advice)
    if check.code == "OSDMAP_FLAGS" and state.is_paused:
        return advice._replace(
            explanation=_("The flag “pause” blocks all clients."), remedy=_("Clear the flag “pause”.")
        )
    return advice


def room_remedy(state: CephState) -> str:
    """Return how Ceph gets room. Where each node has a copy of the failover volumes, a single OSD gives them none."""
    if stores_only_failover_volumes(state):
        return add_space_advice()
    pool = state.pool(FAILOVER_POOL)
    if pool is None or pool.size < len({osd.host for osd in state.osds if osd.is_in}):
        return advice_for("OSD_FULL").remedy
    remedy = _("Add an OSD to every node whose OSDs are full or nearly full, since each node stores a copy.")
    return remedy if pool.is_full else join_sentences(remedy, _("Or delete data."))  # A hung volume deletes nothing.


def _down_osds_advice(state: CephState, advice: CheckAdvice) -> CheckAdvice:
    if not all(_can_rebuild(state, pool) for pool in state.pools):
        explanation = _("The copies on these OSDs are unavailable, and Ceph has no other place to rebuild them.")
        return advice._replace(explanation=explanation)
    if state.pool(FAILOVER_POOL):  # The room that they need may keep Ceph from marking an OSD out.
        return advice._replace(explanation=_("The copies on these OSDs are unavailable."))
    return advice


def _can_rebuild(state: CephState, pool: Pool) -> bool:
    """Return whether the running OSDs are in enough failure domains for all copies. By default, those are hosts."""
    running = [osd for osd in state.osds if osd.is_up and osd.is_in]
    rule = state.rule_of(pool)
    if rule is None or not rule.failure_domain:
        return len({osd.host for osd in running}) >= pool.size
    return sum(any(osd.id in domain for osd in running) for domain in rule.domains) >= pool.size


def placement_remedy(state: CephState, pools: Sequence[Pool]) -> str:
    """Return what makes the placement groups of these pools active and clean again."""
    if down := [osd for osd in state.osds if osd.is_in and not osd.is_up]:
        return _("Bring {osds} back up.").format(osds=osds_with_nodes(down))
    if advice := next(filter(None, (shortfall_advice(state, pool) for pool in pools)), ""):
        return advice
    placement = [groups for pool in pools for groups in state.placement_groups_of(pool)]
    if any(groups.is_recovering and groups.is_active for groups in placement):
        if flags := sorted(state.flags & {"norecover", "nobackfill"}):
            return _("Clear the flag “{flag}”, which suspends the recovery.").format(flag=flags[0])
        return _("Wait until the placement groups are clean.")
    if down := [osd for osd in state.osds if not osd.is_up]:
        return _("Bring {osds} back up.").format(osds=osds_with_nodes(down))
    return _("No OSD is down. Check the network between the OSDs, and ask a placement group with “ceph pg ID query”.")


def _unclean_pools(state: CephState) -> list[Pool]:
    return [
        pool for pool in state.pools if not all(is_clean(state, groups) for groups in state.placement_groups_of(pool))
    ]


def _pools_at_quota(state: CephState) -> list[Pool]:
    return [pool for pool in state.pools if "full_quota" in pool.flags]


def _quota_text(pool: Pool) -> str:
    objects = ngettext("{n} object", "{n} objects", pool.quota_objects).format(n=format_count(pool.quota_objects))
    limits = ((pool.quota_bytes, format_size(pool.quota_bytes)), (pool.quota_objects, objects))
    return " / ".join(text for limit, text in limits if limit) or DASH
