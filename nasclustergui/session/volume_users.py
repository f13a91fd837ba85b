"""Names the shares of a volume in a plan on the command line, which does not poll them as the window does."""

from __future__ import annotations

from dataclasses import replace

from nasclustergui.console.job_runner import run_query
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.session import Session


def with_affected_shares(session: Session, plan: Plan) -> Plan:
    shares = next((subsystem for subsystem in configured_subsystems(session.profile) if subsystem.id == "share"), None)
    if shares is None:
        return plan
    try:
        consequence = shares.plan_consequence(
            run_query(session, _("Read the shares"), session.require_manager(shares).read), plan
        )
    except NasError as error:
        consequence = Consequence(Severity.WARN, _("It is unknown whether shares use the volume"), str(error))
    return replace(plan, consequences=(consequence, *plan.consequences)) if consequence else plan
