"""The problems of a Ceph cluster: its own health checks, and what those do not report or report late."""

from collections.abc import Collection, Iterator

from nasclustergui.core.events import Action, Problem, Severity, Urgency
from nasclustergui.core.failover_volumes import FAILOVER_POOL, unknown_writes_text
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.impact import CONFIRMED, Evidence, Observed
from nasclustergui.subsystems.ceph.availability import is_blocked
from nasclustergui.subsystems.ceph.cephfs.health import is_damage_reported
from nasclustergui.subsystems.ceph.check_advice import advice_for
from nasclustergui.subsystems.ceph.check_texts import check_advice, check_title, placement_remedy, room_remedy
from nasclustergui.subsystems.ceph.client_keys import key_problems
from nasclustergui.subsystems.ceph.disk_terms import copies_advice, in_disk_terms
from nasclustergui.subsystems.ceph.failover_volumes import stores_only_failover_volumes
from nasclustergui.subsystems.ceph.features import feature_functions
from nasclustergui.subsystems.ceph.manager_modules.health import is_explained_by_bcrypt, module_problems
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind, HealthCheck, HealthStatus
from nasclustergui.subsystems.ceph.placement import has_shortfall, is_blocked_by_rule, rule_problem_key, rule_problems
from nasclustergui.subsystems.ceph.safeguards.health import safeguard_problems

# Ceph rates these as warnings, although clients are blocked.
_OUTAGE_CHECKS = frozenset({"PG_AVAILABILITY", "POOL_FULL", "OBJECT_UNFOUND", "FS_WITH_FAILED_MDS"})
_CHECKS_AFTER_OSD_DOWN = frozenset({"OSD_HOST_DOWN", "OSD_RACK_DOWN", "OSD_ROOT_DOWN", "PG_DEGRADED"})
_CHECKS_OF_UNAVAILABLE_FILE_SYSTEM = frozenset({"MDS_ALL_DOWN", "FS_DEGRADED", "FS_WITH_FAILED_MDS"})
_DEGRADED_STATES = frozenset({"degraded", "undersized"})
_CAUSE_OF_CHECK = dict.fromkeys(_CHECKS_AFTER_OSD_DOWN, "OSD_DOWN") | {
    "POOL_FULL": "OSD_FULL",
    "POOL_NEARFULL": "OSD_NEARFULL",
    "POOL_BACKFILLFULL": "OSD_BACKFILLFULL",
}


def problems(state: CephState, unreachable: Collection[str] = ()) -> tuple[Problem, ...]:
    redundant = _redundant_check_codes(state)
    found = [_check_problem(state, check) for check in state.checks if check.code not in redundant]
    found += rule_problems(state)
    found += _blocklist_problems(state)
    found += key_problems(state)
    found += module_problems(state)
    found += safeguard_problems(state)
    found += _availability_problems(state)
    found += _unreported_monitor_problems(state)
    found += _unreported_osd_problems(state)
    found += _image_problems(state)
    for feature_problems in feature_functions("health", "problems"):
        found += feature_problems(state)
    if stores_only_failover_volumes(state):
        found = [in_disk_terms(state, problem) for problem in found]
    return tuple(sorted(found, key=lambda problem: (-problem.severity, -problem.urgency)))


def failover_pool_writes(state: CephState) -> Evidence:
    """Return whether the pool of the failover volumes takes writes, without which no node can mount or leave one."""
    pool = state.pool(FAILOVER_POOL)
    check_health = _("Check Ceph's health.")
    if pool is None:
        return Evidence(Observed.NOT_OBSERVED, _("Ceph lists no pool {pool}.").format(pool=FAILOVER_POOL), check_health)
    if sum(monitor.in_quorum for monitor in state.monitors) < state.quorum_size:
        advice = _("Start or add other monitors first.")
        return Evidence(Observed.NO, _("Ceph's monitors have no quorum."), advice, ("ceph/check/MON_DOWN",))
    if state.is_paused:
        reason = _("The flag “pause” blocks all clients.")
        return Evidence(Observed.NO, reason, _("Clear the flag “pause”."), ("ceph/blocked",))
    if pool.is_full:
        advice = _("Raise the quota or delete data.") if "full_quota" in pool.flags else room_remedy(state)
        keys = ("ceph/check/OSD_FULL", "ceph/check/POOL_FULL")
        return Evidence(Observed.NO, _("Ceph is full, and takes no writes."), advice, keys)
    if is_blocked(state, pool):
        reason = _("Too few of the volume's copies are online in Ceph.")
        keys = ("ceph/blocked", rule_problem_key(pool.crush_rule))
        advice = copies_advice(state) if stores_only_failover_volumes(state) else placement_remedy(state, [pool])
        return Evidence(Observed.NO, reason, advice, keys)
    placement = state.placement_groups_of(pool)
    if state.statistics_error or not placement:
        return Evidence(
            Observed.NOT_OBSERVED, unknown_writes_text(), advice_for("MGR_DOWN").remedy, ("ceph/statistics",)
        )
    if pool.name in state.unresponsive_pools or not all(groups.is_active for groups in placement):
        is_peering = any(groups.is_recovering for groups in placement)
        return Evidence(Observed.NOT_OBSERVED, unknown_writes_text(), check_health, is_passing=is_peering)
    return CONFIRMED


def _redundant_check_codes(state: CephState) -> set[str]:
    """Return the checks that would only repeat another problem."""
    codes = {"MGR_DOWN"}
    codes.update(check.code for check in state.checks if is_explained_by_bcrypt(state, check))
    if any(check.code == "OSD_DOWN" and not check.muted for check in state.checks):
        codes |= _CHECKS_AFTER_OSD_DOWN
    if any(is_blocked(state, pool) for pool in state.pools):
        codes.add("PG_AVAILABILITY")
    if not all(file_system.is_available for file_system in state.file_systems):
        codes |= _CHECKS_OF_UNAVAILABLE_FILE_SYSTEM
    if is_damage_reported(state):
        codes.add("MDS_DAMAGE")
    if state.flags == {"pauserd", "pausewr"} and state.pools:
        codes.add("OSDMAP_FLAGS")
    degraded_pool_ids = {groups.pool_id for groups in state.placement_groups if groups.states & _DEGRADED_STATES}
    degraded = [pool for pool in state.pools if pool.id in degraded_pool_ids]
    if degraded and all(has_shortfall(state, pool) for pool in degraded):
        codes.add("PG_DEGRADED")
    return codes


def health_check_severity(check: HealthCheck) -> Severity:
    if check.muted:
        return Severity.INFO
    return Severity.CRITICAL if check.status is HealthStatus.ERROR or check.code in _OUTAGE_CHECKS else Severity.WARN


def _details_action(tab: str, key: str = "") -> Action:
    return Action(f"ceph.{tab}", subject=key, label=_("Show details"))


def _check_problem(state: CephState, check: HealthCheck) -> Problem:
    advice = check_advice(state, check)
    nodes = _responsible_nodes(state, check.code)
    details = check.details[:2] or (check.summary,)
    causes = [f"ceph/check/{cause}"] if (cause := _CAUSE_OF_CHECK.get(check.code)) else []
    if check.code == "PG_DEGRADED" and any("autoout" in osd.flags for osd in state.osds):
        causes.append("ceph/unused-osds")
    return Problem(
        key=f"ceph/check/{check.code}",
        severity=health_check_severity(check),
        title=check_title(state, check),
        text=advice.explanation or join_sentences(*details),
        advice=(advice.remedy,),
        action=_details_action(advice.tab, check.code if advice.tab == "health" else ""),
        subject="Ceph",
        urgency=Urgency.CAUSES_OTHER_PROBLEMS if check.code in _CAUSE_OF_CHECK.values() else Urgency.NORMAL,
        silenced_with_nodes=nodes,
        caused_by_nodes=nodes,
        caused_by_problems=tuple(causes),
        silence_reason=_("This check is muted in Ceph.") if check.muted else "",
    )


def _responsible_nodes(state: CephState, code: str) -> tuple[str, ...]:
    """Return the nodes whose daemons fully explain a check, or () if that is not known."""
    nodes: set[str] = set()
    if code == "MON_DOWN":
        nodes = {monitor.node for monitor in state.monitors if not monitor.in_quorum}
    elif code == "OSD_DOWN" or code in _CHECKS_AFTER_OSD_DOWN:
        nodes = {osd.node for osd in state.osds if osd.is_in and not osd.is_up}
    elif code == "OSD_FLAGS" and not state.bucket_flags:
        nodes = {osd.node for osd in state.osds if osd.flags & {"noout", "noin", "noup", "nodown"}}
    return () if "" in nodes else tuple(sorted(nodes))


def _availability_problems(state: CephState) -> Iterator[Problem]:
    if state.statistics_error:
        advice = advice_for("MGR_DOWN")
        # With an OSD down, the missing data could hide an outage.
        could_hide_outage = any(osd.is_in and not osd.is_up for osd in state.osds)
        managers = state.daemons_of(DaemonKind.MANAGER)
        active = summarize_names(manager.node or manager.name for manager in managers if not manager.is_standby)
        location = _("The active manager is on {node}.").format(node=active) if active else ""
        yield Problem(
            key="ceph/statistics",
            severity=Severity.CRITICAL if could_hide_outage else Severity.WARN,
            title=_("Ceph's usage and placement groups are unknown"),
            text=join_sentences(state.statistics_error, location),
            advice=(advice.remedy,),
            action=_details_action(advice.tab),
            subject="Ceph",
        )
    # Ceph raises PG_AVAILABILITY only after a minute.
    blocked = [pool for pool in state.pools if is_blocked(state, pool) and not is_blocked_by_rule(state, pool)]
    if blocked:
        advice = advice_for("PG_AVAILABILITY")
        yield Problem(
            key="ceph/blocked",
            severity=Severity.CRITICAL,
            title=_("Ceph blocks I/O to {pools}").format(pools=summarize_names(pool.name for pool in blocked)),
            text=_("The flag “pause” blocks all clients.") if state.is_paused else advice.explanation,
            advice=(_("Clear the flag “pause”.") if state.is_paused else placement_remedy(state, blocked),),
            action=_details_action(advice.tab),
            subject="Ceph",
            urgency=Urgency.SERVICE_OUTAGE,
        )


def _blocklist_problems(state: CephState) -> Iterator[Problem]:
    if addresses := state.blocklisted_addresses:
        command = "ceph osd blocklist range rm" if "/" in addresses[0] else "ceph osd blocklist rm"
        advice = _("Unless they are fenced on purpose, remove the entries, as with “{command} {address}”.")
        yield Problem(
            key="ceph/blocklist",
            severity=Severity.WARN,
            title=_("Ceph refuses all clients at {addresses}").format(addresses=summarize_names(addresses)),
            text=_("These addresses are on the OSDs' blocklist, so their clients can neither read nor write."),
            advice=(advice.format(command=command, address=addresses[0]),),
            action=_details_action("health"),
            subject="Ceph",
        )


def _unreported_monitor_problems(state: CephState) -> Iterator[Problem]:
    """Report monitors that are out of quorum before Ceph does. They are not probed, since clients avoid them."""
    is_reported = any(check.code == "MON_DOWN" for check in state.checks)
    if not is_reported and not all(monitor.in_quorum for monitor in state.monitors):
        yield _check_problem(state, HealthCheck("MON_DOWN", HealthStatus.WARNING, summary=""))


def _unreported_osd_problems(state: CephState) -> Iterator[Problem]:
    """Report the OSDs that OSD_DOWN leaves out. Ceph returns to HEALTH_OK once it has rebuilt a failed disk's data."""
    osds = [osd for osd in state.osds if osd.is_unused]
    if not osds:
        return
    has_failed = any("autoout" in osd.flags for osd in osds)
    yield Problem(
        key="ceph/unused-osds",
        severity=Severity.WARN if has_failed else Severity.INFO,
        title=_("Ceph is not using {osds}").format(osds=summarize_names(osd.name for osd in osds)),
        text=_("Ceph's health status ignores OSDs that are down and out, or have never started."),
        advice=(_("Start, replace or remove these OSDs."),),
        action=_details_action("osds"),
        subject="Ceph",
        urgency=Urgency.CAUSES_OTHER_PROBLEMS if has_failed else Urgency.NORMAL,
        caused_by_nodes=tuple(sorted({osd.node for osd in osds})) if all(osd.node for osd in osds) else (),
    )


def _image_problems(state: CephState) -> Iterator[Problem]:
    # The images of a pool that serves no I/O cannot be listed either, which is not a problem of its own.
    stopped = {pool.name for pool in state.pools if is_blocked(state, pool)} | state.unresponsive_pools
    for pool, error in state.image_errors.items():
        if pool in stopped:
            continue
        yield Problem(
            key=f"ceph/images/{pool}",
            severity=Severity.WARN,
            title=_("The images of pool {pool} cannot be listed").format(pool=pool),
            text=error,
            advice=(_("Check Ceph's health."),),
            action=_details_action("images"),
            subject=pool,
        )
    if unreadable := [image for image in state.images if image.error]:
        yield Problem(
            key="ceph/unreadable-images",
            severity=Severity.WARN,
            title=_("RBD cannot open {images}").format(images=summarize_names(image.spec for image in unreadable)),
            text=join_sentences(unreadable[0].error),
            advice=(_("Check whether the image's creation or deletion was interrupted."),),
            action=_details_action("images", unreadable[0].spec),
            subject="Ceph",
        )
