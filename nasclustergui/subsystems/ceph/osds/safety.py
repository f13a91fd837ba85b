"""Decide whether an OSD can be stopped or emptied."""

import re

from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.failover_volumes import NEARFULL_RATIO, usable_bytes
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.ceph.availability import is_clean, pool_availability
from nasclustergui.subsystems.ceph.model import CephState, Osd, PlacementGroups
from nasclustergui.subsystems.ceph.reservation import claimed_bytes, volume_disks
from nasclustergui.subsystems.ceph.verification import does_not_exist_text

_SOURCELESS_STATES = frozenset({"down", "incomplete", "recovery_unfound", "backfill_unfound"})


def require_osd(state: CephState, name: str) -> Osd:
    """Return the OSD called "3" or "osd.3". Raises InvalidInput."""
    match = re.fullmatch(r"(?:osd\.)?([0-9]{1,9})", name.strip(), re.IGNORECASE)
    if match is None:
        raise InvalidInput(_("“{name}” does not have the form {form}.").format(name=name, form="osd.N"))
    osd = state.osd(int(match[1]))
    if osd is None:
        raise NotFound(does_not_exist_text(f"osd.{match[1]}"))
    return osd


def check_not_orchestrated(state: CephState, *, cephadm_alternative: str, microceph_alternative: str) -> None:
    """Raise InvalidInput, with the command to use instead, if another tool manages the daemons."""
    text = _("{tool} manages the daemons of this cluster.")
    hint = _("Use “{command}” instead.")
    if state.uses_cephadm or "cephadm" in state.profile.command:
        raise InvalidInput(text.format(tool="cephadm"), hint=hint.format(command=cephadm_alternative))
    if "microceph" in state.profile.command:
        raise InvalidInput(text.format(tool="MicroCeph"), hint=hint.format(command=microceph_alternative))


def require_osd_node(osd: Osd) -> str:
    if not osd.node:
        raise InvalidInput(_("The host of {osd} is not a node of the profile.").format(osd=osd.name))
    return osd.node


def reason_against_stopping(state: CephState, osd: Osd) -> str:
    """Return why I/O may stop while the OSD is down, or ""."""
    if not osd.is_up:
        return ""
    if state.statistics_error:
        return _("The state of the placement groups is unknown.")
    if "nodown" in state.flags_of(osd):
        return _("The flag nodown would keep clients waiting for {osd}.").format(osd=osd.name)
    outcomes = {pool.name: pool_availability(state, pool, frozenset({osd.id})) for pool in state.pools}
    pools = [name for name, outcome in outcomes.items() if outcome.blocked_pgs or outcome.uncertain_pgs]
    text = _("Without {osd}, I/O may stop in these pools: {pools}.")
    return text.format(osd=osd.name, pools=summarize_names(pools)) if pools else ""


def reason_against_giving_up(state: CephState, osd: Osd) -> str:
    """Return why the copies on the OSD may still be needed, or "". One that runs is needed while any is missing."""
    placement = state.placement_groups
    unknown = _("It is not known yet whether the other copies are complete.")
    if state.statistics_error or (state.pools and not placement):
        return unknown
    if osd.is_up:
        are_complete = all(is_clean(state, groups) for groups in placement if osd.id in groups.acting)
        is_needed = not are_complete or bool(reason_against_stopping(state, osd))
        return _("The other copies are not complete, so this disk is still needed.") if is_needed else ""
    has_unfound = any(check.code == "OBJECT_UNFOUND" for check in state.checks)
    if has_unfound or any(_lacks_source(state, groups) for groups in placement):
        return _("Some data has no current copy online, and may be only on this disk.")
    # Groups that have peered but have too few copies to serve clients still recover.
    have_peered = all(groups.states & {"active", "peered"} and "stale" not in groups.states for groups in placement)
    return "" if have_peered else unknown


def _lacks_source(state: CephState, groups: PlacementGroups) -> bool:
    is_abandoned = bool(groups.acting) and groups.acting.isdisjoint(state.running_osd_ids)
    return is_abandoned or not groups.states.isdisjoint(_SOURCELESS_STATES)


def reason_against_emptying(state: CephState, osd: Osd) -> str:
    """Return why the other OSDs cannot take over the OSD's data, or "".

    This is an estimate that assumes one copy per host. Only Ceph decides when an OSD is safe to destroy.
    """
    if state.statistics_error:
        return _("The state of the placement groups is unknown.")
    if not state.pools:
        return ""
    pool_with_most_copies = max(state.pools, key=lambda pool: pool.size)
    targets = [
        other for other in state.osds if other.id != osd.id and other.is_up and other.is_in and other.crush_weight
    ]
    too_few = len(targets) < pool_with_most_copies.size
    if osd.host and len({osd.host, *(other.host for other in targets)}) == pool_with_most_copies.size:
        targets = [other for other in targets if other.host == osd.host]  # Every other host already has a copy.
    if too_few or not targets:
        text = _("Without {osd}, too few hosts or OSDs remain for pool {pool} (size {size}).")
        return text.format(osd=osd.name, pool=pool_with_most_copies.name, size=pool_with_most_copies.size)
    free_bytes = sum(max(0.0, NEARFULL_RATIO * (other.size or 0) - (other.used or 0)) for other in targets)
    if (osd.used or 0) > free_bytes:
        return _("The data of {osd} would make the remaining OSDs nearly full.").format(osd=osd.name)
    disks = volume_disks(state)
    if disks.pop(osd.id, None) and (claimed_bytes(state) or 0) > usable_bytes(list(disks.values())):
        return _("Without {osd}, the failover volumes could fill the remaining OSDs.").format(osd=osd.name)
    return ""
