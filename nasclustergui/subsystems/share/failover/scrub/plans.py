"""Plan to start, stop and schedule the scrub of a failover volume. No I/O."""

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.programs.catalog import FAILOVER_AGENT
from nasclustergui.subsystems.share.failover.scrub.texts import schedule_text
from nasclustergui.subsystems.share.model.failover_reports import ScrubPhase, ScrubReport
from nasclustergui.subsystems.share.model.state import ShareState

MAX_INTERVAL_DAYS = 365
_PROGRAM = f"{FAILOVER_AGENT.paths[0]}/nascluster-scrub"


def require_scrub_report(state: ShareState, name: str) -> ScrubReport:
    """Raises NotFound, or InvalidInput unless the volume's holder runs the service."""
    volume = state.require_failover_volume(name)
    if not volume.holder:
        raise InvalidInput(_("Failover volume {volume} is unavailable").format(volume=name))
    if volume.scrub is None:
        text = _("The scrub service does not report on {node}.").format(node=volume.holder)
        raise InvalidInput(text, hint=_("Run “cluster upgrade”, or enforce it on the Drift page."))
    return volume.scrub


def _request_step(state: ShareState, name: str, title: str, operation: str, *arguments: str) -> Step:
    command = Command(("/usr/bin/python3", "-IBXutf8", _PROGRAM, operation, name, *arguments), timeout=120.0)
    is_taken_up = Command(("test", "!", "-e", f"/run/nascluster-volumes/{name}.scrub-wake"))
    step = Step(title, state.failover_volumes[name].holder, command, driver="nodes")
    return step.with_postconditions(command_succeeds(_("The scrub service has accepted the request"), is_taken_up))


@rebuildable_from_fresh_state
def plan_start_scrub(state: ShareState, name: str, cluster: str) -> Plan:
    if require_scrub_report(state, name).is_running:
        raise AlreadyInEffect(_("Failover volume {volume} is already being scrubbed.").format(volume=name))
    title = _("Start scrubbing failover volume {volume}").format(volume=name)
    note = Consequence(
        Severity.INFO,
        _("All data is read and compared with its checksums"),
        _("That takes about six hours per terabyte, while clients go on working. The volume shows the result."),
    )
    return Plan(
        title=title,
        cluster=cluster,
        steps=(_request_step(state, name, title, "start"),),
        consequences=(note,),
        undo_text=_("Stop the scrub."),
        locked_resources=(f"share/scrub/{name}",),
        icon="shield-check",
    )


@rebuildable_from_fresh_state
def plan_stop_scrub(state: ShareState, name: str, cluster: str) -> Plan:
    if require_scrub_report(state, name).phase is not ScrubPhase.SCRUBBING:
        raise AlreadyInEffect(_("Failover volume {volume} is not being scrubbed.").format(volume=name))
    title = _("Stop scrubbing failover volume {volume}").format(volume=name)
    note = Consequence(
        Severity.INFO,
        _("This scrub does not count as passed"),
        _("The next one starts from the beginning. The schedule waits at least a day."),
    )
    return Plan(
        title=title,
        cluster=cluster,
        steps=(_request_step(state, name, title, "stop"),),
        consequences=(note,),
        undo_text=_("Start a new scrub."),
        locked_resources=(f"share/scrub/{name}",),
        icon="ban",
    )


@rebuildable_from_fresh_state
def plan_schedule_scrub(state: ShareState, name: str, days: int, cluster: str) -> Plan:
    """With 0 days, the volume is scrubbed only on request."""
    if not 0 <= days <= MAX_INTERVAL_DAYS:
        raise InvalidInput(_("Enter a number of days from 0 to {limit}.").format(limit=MAX_INTERVAL_DAYS), field="days")
    current = require_scrub_report(state, name).interval_days
    if days == current:
        raise AlreadyInEffect(_("The volume already has this schedule."))
    title = _("Set the scrub schedule of failover volume {volume}").format(volume=name)
    note = Consequence(Severity.INFO, schedule_text(days), _("Scrubs begin between 1:00 and 5:00 on the nodes' clock."))
    if not days:
        note = Consequence(Severity.WARN, schedule_text(days), _("Damage is then noticed only when a file is read."))
    return Plan(
        title=title,
        cluster=cluster,
        steps=(_request_step(state, name, title, "schedule", str(days)),),
        consequences=(note,),
        undo_text=_("Set the previous schedule: {schedule}.").format(schedule=schedule_text(current)),
        locked_resources=(f"share/scrub/{name}",),
        icon="clock",
    )
