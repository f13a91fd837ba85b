"""Plans that mark OSDs out and in, and reweight, restart and scrub them. A `name` is "3" or "osd.3"."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from nasclustergui.core import units
from nasclustergui.core.check import with_preconditions
from nasclustergui.core.daemon_stop import DaemonStop
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds, unit_is_active
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.ceph import commands
from nasclustergui.subsystems.ceph.model import DRIVER, CephState, Osd
from nasclustergui.subsystems.ceph.osds.checks import OsdHas, OsdOnNode, OsdStarted
from nasclustergui.subsystems.ceph.osds.safety import (
    check_not_orchestrated,
    reason_against_emptying,
    reason_against_stopping,
    require_osd,
    require_osd_node,
)
from nasclustergui.subsystems.ceph.steps import ceph_step, restart_command
from nasclustergui.subsystems.ceph.validation import check_range

OSD_START_TIMEOUT = 600.0
# The unit allows only three starts in 30 minutes.


def _osd_plan(osd: Osd, step: Step, cluster: str, *, icon: str, undo: str, consequences: Sequence[Consequence]) -> Plan:
    # Whether it is safe to change one OSD depends on all others, so these plans never run at the same time.
    return Plan(
        title=step.title,
        cluster=cluster,
        steps=(step,),
        consequences=tuple(consequences),
        undo_text=undo,
        confirmation_name=osd.name,
        locked_resources=("ceph/osds",),
        icon=icon,
    )


def osd_map_condition(osd: Osd, description: str, expected: Mapping[str, str], timeout: float = 60.0) -> Postcondition:
    """Require values in the OSD's entry of the OSD map. `description` has the placeholder {osd}."""
    return OsdHas(osd.id, expected).as_postcondition(description.format(osd=osd.name), timeout=timeout)


def _marked_in_condition(osd: Osd) -> Postcondition:
    return osd_map_condition(osd, _("{osd} is in"), {"in": "1"})


def mark_out_step(state: CephState, osd: Osd) -> Step:
    title = _("Mark {osd} out").format(osd=osd.name)
    step = ceph_step(
        state,
        title,
        ("osd", "out", str(osd.id)),
        risk=Risk.CAUTION,
        undo=("osd", "in", str(osd.id)) if osd.is_in else (),
    )
    return step.with_postconditions(
        osd_map_condition(osd, _("{osd} is out"), {"in": "0"}), after_undo=[_marked_in_condition(osd)]
    )


def data_movement_notice(state: CephState) -> Consequence:
    if flags := sorted(state.flags & {"norebalance", "nobackfill", "norecover"}):
        return Consequence(Severity.WARN, _("Cluster flags keep the data from moving"), ", ".join(flags))
    return Consequence(
        Severity.INFO, _("Ceph moves data in the background"), _("Clients may be slower until it has finished.")
    )


@rebuildable_from_fresh_state
def plan_mark_out(state: CephState, name: str, cluster: str) -> Plan:
    osd = require_osd(state, name)
    if not osd.is_in:
        raise AlreadyInEffect(_("{osd} is already out.").format(osd=osd.name))
    consequences = [data_movement_notice(state)]
    if reason := reason_against_emptying(state, osd):
        consequences.insert(
            0, Consequence(Severity.WARN, _("Ceph may be unable to move all data off this OSD"), reason)
        )
    return _osd_plan(
        osd, mark_out_step(state, osd), cluster, icon="log-out", undo=_("Mark the OSD in."), consequences=consequences
    )


@rebuildable_from_fresh_state
def plan_mark_in(state: CephState, name: str, cluster: str) -> Plan:
    osd = require_osd(state, name)
    if osd.is_in:
        raise AlreadyInEffect(_("{osd} is already in.").format(osd=osd.name))
    consequences = [data_movement_notice(state)]
    if not osd.is_up:
        consequences.insert(
            0, Consequence(Severity.WARN, _("The OSD is down, so the data assigned to it will be degraded"))
        )
    step = ceph_step(state, _("Mark {osd} in").format(osd=osd.name), ("osd", "in", str(osd.id))).with_postconditions(
        _marked_in_condition(osd)
    )
    return _osd_plan(osd, step, cluster, icon="log-in", undo=_("Mark the OSD out."), consequences=consequences)


@rebuildable_from_fresh_state
def plan_reweight(state: CephState, name: str, weight: float, cluster: str) -> Plan:
    """Plan to set the override weight, rounded to two decimals."""
    osd = require_osd(state, name)
    check_range(weight, low=0.01, high=1, label=_("Weight"), field="weight")
    if not osd.is_in:
        raise InvalidInput(_("{osd} is out.").format(osd=osd.name), hint=_("Mark the OSD in."))
    new = f"{weight:.2f}"
    old = f"{osd.reweight:.2f}"
    if new == old:
        raise AlreadyInEffect(_("{osd} already has this weight.").format(osd=osd.name))
    title = _("Reweight {osd} to {weight}").format(osd=osd.name, weight=units.format_decimal(weight, 2))
    reweight = ("osd", "reweight", str(osd.id))
    step = ceph_step(state, title, (*reweight, new), risk=Risk.CAUTION, undo=(*reweight, str(osd.reweight)))
    description = _("{osd} has the requested weight")
    step = step.with_postconditions(
        osd_map_condition(osd, description, {"weight": new}),
        after_undo=[osd_map_condition(osd, description, {"weight": old})],
    )
    return _osd_plan(
        osd,
        step,
        cluster,
        icon="scale",
        undo=_("Set the previous values again."),
        consequences=[data_movement_notice(state)],
    )


@rebuildable_from_fresh_state
def plan_restart_osd(state: CephState, name: str, cluster: str, *, force: bool = False) -> Plan:
    osd = require_osd(state, name)
    check_not_orchestrated(
        state,
        cephadm_alternative=f"ceph orch daemon restart {osd.name}",
        microceph_alternative="snap restart microceph.osd",
    )
    consequences = []
    if reason := reason_against_stopping(state, osd):
        if not force:
            raise InvalidInput(reason, hint=_("Resolve this first, or force the restart."))
        consequences.append(Consequence(Severity.CRITICAL, _("Clients may hang until the OSD is up again"), reason))
    elif osd.is_up:
        consequences.append(
            Consequence(Severity.INFO, _("All pools stay available, with less redundancy during the restart"))
        )
    if osd.is_up and "noup" in state.flags_of(osd):
        raise InvalidInput(_("The flag noup would keep {osd} down.").format(osd=osd.name))
    has_started = OsdStarted(osd.id, osd.node).as_postcondition(
        _("{osd} has started").format(osd=osd.name), timeout=OSD_START_TIMEOUT
    )
    # The OSD map may still describe the old process, but only the new one can respond.
    responds = command_succeeds(
        _("{osd} responds").format(osd=osd.name),
        commands.ceph(state.profile, "tell", osd.name, "version"),
        node=state.admin_node,
        timeout=OSD_START_TIMEOUT,
    )
    unit = f"ceph-osd@{osd.id}"
    step = Step(
        title=_("Restart {osd}").format(osd=osd.name),
        node=require_osd_node(osd),
        command=restart_command(unit, timeout=OSD_START_TIMEOUT),
        driver=DRIVER,
        risk=Risk.CAUTION,
        postconditions=(
            unit_is_active(unit),
            has_started,
            responds,
            osd_map_condition(osd, _("{osd} is up"), {"up": "1"}),
        ),
        daemon_stop=DaemonStop(unit, promises_takeover=True) if osd.is_up and not force else None,
    )
    step = with_preconditions(step, OsdOnNode(osd.id, osd.uuid, osd.node))
    return _osd_plan(
        osd, step, cluster, icon="rotate-cw", undo=_("Nothing needs to be undone."), consequences=consequences
    )


@rebuildable_from_fresh_state
def plan_scrub(state: CephState, name: str, cluster: str, *, deep: bool = False) -> Plan:
    osd = require_osd(state, name)
    if not osd.is_up:
        raise InvalidInput(_("{osd} is down.").format(osd=osd.name))
    title = _("Request a deep scrub of {osd}") if deep else _("Request a scrub of {osd}")
    step = ceph_step(state, title.format(osd=osd.name), ("osd", "deep-scrub" if deep else "scrub", str(osd.id)))
    step = replace(
        step, unverified_reason=_("Ceph schedules the scrub itself, and reports any damage as a health check.")
    )
    effect = (
        _("All data is read and compared with its other copies")
        if deep
        else _("The objects' sizes and attributes are compared with their other copies")
    )
    note = Consequence(Severity.INFO, effect, _("This covers the placement groups for which the OSD is the primary."))
    return _osd_plan(osd, step, cluster, icon="scan-search", undo=_("Nothing needs to be undone."), consequences=[note])
