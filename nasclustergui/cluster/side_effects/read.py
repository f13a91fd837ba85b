"""Reads and probes the part of the cluster that a plan can affect. Runs in worker threads."""

import math
from collections.abc import Collection
from contextlib import closing
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.side_effects.scope import endpoints_to_probe
from nasclustergui.core.errors import Cancelled, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes, time_limited_job
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import CERTIFICATES_DRIVER, CONNECT_TIMEOUT, Session
from nasclustergui.session.state import ClusterState

# In seconds. The limits before a plan are short, so that a broken cluster does not hold up its own repair.
READ_LIMIT_BEFORE = 15.0
PROBE_LIMIT_BEFORE = 8.0
READ_LIMIT_AFTER = 30.0


def read_before(
    session: Session, plan: Plan, subsystem_ids: Collection[str], job: Job, *, not_before: float = math.inf
) -> ClusterState:
    """A reading that began after the Unix time `not_before`, such as that for planning, is not repeated."""
    state = _read_subsystems(session, subsystem_ids, READ_LIMIT_BEFORE, job, not_before=not_before)
    probes = session.prober.probe_once(
        state, job, select=partial(endpoints_to_probe, plan), time_limit=PROBE_LIMIT_BEFORE
    )
    return replace(state, probes=probes)


def read_after(session: Session, plan: Plan, before: ClusterState, job: Job) -> ClusterState:
    """Read again what could be read before, with new connections if the plan has changed how they are made."""
    from nasclustergui.cluster.credentials.model import DRIVER as CREDENTIALS_DRIVER  # Slow to import.

    has_new_login = any(step.driver in (CERTIFICATES_DRIVER, CREDENTIALS_DRIVER) for step in plan.steps)
    if has_new_login or session.profile.nodes != before.profile.nodes:
        with closing(Session(session.read_stored_profile(), session.credentials)) as fresh:
            return _read_again(fresh, plan, before, job)
    session.invalidate_cache(plan)
    return _read_again(session, plan, before, job)


def _read_again(session: Session, plan: Plan, before: ClusterState, job: Job) -> ClusterState:
    state = _read_subsystems(session, before.states_by_subsystem, READ_LIMIT_AFTER, job)
    # The earlier state of a service that no longer responds still names the endpoints to probe.
    stale = {name: before.states_by_subsystem[name] for name in state.read_errors}
    state = replace(state, states_by_subsystem={**stale, **state.states_by_subsystem})
    return replace(state, probes=session.prober.probe_once(state, job, select=partial(endpoints_to_probe, plan)))


def _read_subsystems(
    session: Session, subsystem_ids: Collection[str], time_limit: float, job: Job, *, not_before: float = math.inf
) -> ClusterState:
    if not session.is_polling:
        session.nodes.connect_all(wait=CONNECT_TIMEOUT)
    managers = {name: manager for name, manager in session.managers().items() if name in subsystem_ids}

    def read(name: str, inner: Job) -> object:
        if (recent := managers[name].reading_since(not_before)) is not None:
            return recent
        with time_limited_job(inner, time_limit) as limited:
            try:
                return gather_outcomes({name: managers[name].read_once}, limited)[name]
            except Cancelled:
                return NasError(_("It did not respond in time."))

    return session.state_from_readings(gather_outcomes({name: partial(read, name) for name in managers}, job))
