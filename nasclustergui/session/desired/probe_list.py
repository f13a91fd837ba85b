"""Update the nodes' list of probes without asking. Runs in worker threads. See docs/design/desired-state.md."""

from dataclasses import replace

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.session.desired.needs import plan_needs, read_ignored_keys, read_needs
from nasclustergui.session.session import Session
from nasclustergui.subsystem.desired import NeedCause


def update_probe_list(session: Session, job: Job) -> bool:
    """Read the cluster, and replace the list where it is stale. Return whether any node needed that.

    Raises NasError if more than the list is amiss, and LockHeld instead of waiting.
    """
    session.invalidate_cache()
    report = read_needs(session, session.read_probed_subsystems({}, job), job, only_alerting=True)
    if report.errors:
        raise next(iter(report.errors.values()))
    needs = [need for need in report.needs if need.cause is NeedCause.ENDPOINTS]
    if not needs:
        return False
    ignored = read_ignored_keys(session, job)
    if any(not need.is_routine or need.key in ignored for need in needs):
        raise NasError(_("The probes cannot be updated automatically."))
    plan = replace(
        plan_needs(needs, session.profile.name),
        title=_("Update the list of probes (automatic)"),
        author=session.user,
        has_closing_steps=False,
    )
    try:
        session.executor.run(plan, job)
    finally:
        session.invalidate_cache(plan)
    return True
