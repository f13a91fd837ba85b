"""Names the shares and backup jobs that a plan affects on the command line, which does not poll as the window does."""

from dataclasses import replace

from nasclustergui.console.job_runner import run_query
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.session import Session


def with_affected_shares(session: Session, plan: Plan) -> Plan:
    unknown = _("It is unknown whether shares use the volume")
    return _with_consequence(session, plan, "share", activity=_("Read the shares"), unknown_title=unknown)


def with_affected_backups(session: Session, plan: Plan) -> Plan:
    unknown = _("It is unknown whether backup jobs depend on this")
    return _with_consequence(session, plan, "backup", activity=_("Read the backup jobs"), unknown_title=unknown)


def _with_consequence(session: Session, plan: Plan, subsystem_id: str, *, activity: str, unknown_title: str) -> Plan:
    subsystem = next((each for each in configured_subsystems(session.profile) if each.id == subsystem_id), None)
    if subsystem is None:
        return plan
    try:
        state = run_query(session, activity, session.require_manager(subsystem).read)
        consequence = subsystem.plan_consequence(state, plan)
    except NasError as error:
        consequence = Consequence(Severity.WARN, unknown_title, str(error))
    return replace(plan, consequences=(consequence, *plan.consequences)) if consequence else plan
