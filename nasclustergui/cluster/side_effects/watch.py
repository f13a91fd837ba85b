"""Observes the cluster around each plan of a session. Runs in the plans' worker threads."""

import os
import time
from collections.abc import Callable, Collection, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.side_effects.compare import find_side_effects
from nasclustergui.cluster.side_effects.read import read_after, read_before
from nasclustergui.cluster.side_effects.scope import subsystems_to_compare
from nasclustergui.core.bugs import as_nas_error, log_bug
from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import Cancelled
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.core.side_effects import SideEffects
from nasclustergui.execution.driver import SideEffectFinder
from nasclustergui.session.probes.endpoints import have_same_lasting_probes
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState, ReadingAfterPlan

OUTAGE_CHECK_VARIABLE = "NASCLUSTERGUI_OUTAGE_CHECK"  # "off" skips the comparison on the command line.
# In seconds
MAX_POLL_AGE = 15.0  # A little more than the time between two rounds of probes.
SETTLE_TIMEOUT = 45.0  # Outlasts a CTDB recovery and GlusterFS's ping timeout.
SETTLE_INTERVAL = 2.0


class SideEffectWatch:
    """`polled_state` returns a window's latest state, which saves the reading before a plan if it is fresh."""

    def __init__(self, session: Session, polled_state: Callable[[], ClusterState] | None = None) -> None:
        self._session = session
        self._polled_state = polled_state
        self._last_plan_ended_at = 0.0
        self._concurrent_plans: dict[Job, list[Plan]] = {}  # Each running plan, and then those that ran beside it.

    @contextmanager
    def observe(self, plan: Plan, job: Job) -> Iterator[SideEffectFinder | None]:
        """Note the state before the plan. Yield the comparison, or None if the plan cannot affect clients."""
        self._session.readings_after_plan = {}
        plans = self._concurrent_plans[job] = [plan]
        for others in list(self._concurrent_plans.values()):
            if others is not plans:
                others.append(plan)
                plans.append(others[0])
        try:
            yield self._prepare_comparison(plans, job)
        finally:
            del self._concurrent_plans[job]
            self._last_plan_ended_at = wall_time()

    def _prepare_comparison(self, plans: Sequence[Plan], job: Job) -> SideEffectFinder | None:
        subsystem_ids = subsystems_to_compare(plans[0], self._session.profile)
        if not subsystem_ids:
            return None
        if self._polled_state is None and os.environ.get(OUTAGE_CHECK_VARIABLE, "").lower() == "off":
            reason = _("{variable} has turned it off.").format(variable=OUTAGE_CHECK_VARIABLE)
            return partial(SideEffects, not_compared=(reason,))
        job.report_progress(_("Checking what works before the change"))
        try:
            not_before = self._oldest_usable_time()
            before = self._fresh_polled_state(subsystem_ids, not_before) or read_before(
                self._session, plans[0], subsystem_ids, job, not_before=not_before
            )
        except Cancelled:
            raise
        except Exception as error:  # Not even a bug in a reading may prevent a repair.
            return partial(_failed_comparison, error)
        return partial(self._compare_until_settled, before, plans, job)

    def _oldest_usable_time(self) -> float:
        """Return the Unix time before which a reading is too old, or may lack the last plan's changes."""
        return max(self._last_plan_ended_at, wall_time() - MAX_POLL_AGE)

    def _fresh_polled_state(self, subsystem_ids: Collection[str], not_before: float) -> ClusterState | None:
        if self._polled_state is None:
            return None
        state = self._polled_state()
        oldest = min(state.probes.read_at, *(state.read_at.get(name, 0.0) for name in subsystem_ids))
        is_fresh = oldest > not_before
        if not is_fresh or not state.probes.is_complete or any(name in state.read_errors for name in subsystem_ids):
            return None
        endpoints = tuple(status for status in state.probes.endpoints if status.endpoint.subsystem_id in subsystem_ids)
        return ClusterState(
            profile=state.profile,
            nodes=state.nodes,
            states_by_subsystem={name: state.states_by_subsystem[name] for name in subsystem_ids},
            probes=replace(state.probes, endpoints=endpoints),
        )

    def _keep_for_closing_steps(
        self, before: ClusterState, after: ClusterState, plans: Sequence[Plan], job: Job
    ) -> None:
        """Keep the reading after the plan, and a window's polled states of the subsystems that the plan cannot affect.

        Monitoring is always read again, because the closing steps compare the installed probes.
        """
        states = {name: state for name, state in after.states_by_subsystem.items() if name not in after.read_errors}
        if self._polled_state is not None and len(plans) == 1:
            polled = self._polled_state()
            not_before = self._oldest_usable_time()
            changed = {"monitoring", *polled.read_errors, *subsystems_to_compare(plans[0], self._session.profile)}
            current = (name for name, read_at in polled.read_at.items() if name not in changed and read_at > not_before)
            states |= {name: polled.states_by_subsystem[name] for name in current if name in polled.states_by_subsystem}
        has_same_probes = len(plans) == 1 and have_same_lasting_probes(before, after)
        self._session.readings_after_plan = {job: ReadingAfterPlan(states, has_same_probes=has_same_probes)}

    def _compare_until_settled(self, before: ClusterState, plans: Sequence[Plan], job: Job) -> SideEffects:
        """Give new failures time to end by themselves. The steps are done by now, so nothing is raised."""

        def compare() -> SideEffects:
            after = read_after(self._session, plans[0], before, job)
            self._keep_for_closing_steps(before, after, plans, job)
            return find_side_effects(before, after, plans)

        job.report_progress(_("Checking for new outages"))
        effects = SideEffects()
        try:
            effects = compare()
            deadline = time.monotonic() + SETTLE_TIMEOUT
            first_failures = effects.failures
            while effects.failures and time.monotonic() < deadline:
                job.report_progress(_("Waiting for an outage to end: {title}").format(title=effects.failures[0].title))
                job.sleep(SETTLE_INTERVAL)
                latest = compare()
                # A reading that sees less than the one before does not show that the outage is over.
                if latest.failures or set(latest.not_compared) <= set(effects.not_compared):
                    effects = latest
            if first_failures and not effects.failures:
                job.add_notice(_("This outage has ended by itself: {title}").format(title=first_failures[0].title))
        except Exception as error:
            return effects.followed_by(_failed_comparison(error))
        return effects


def _failed_comparison(error: Exception) -> SideEffects:
    if isinstance(error, Cancelled):
        return SideEffects(not_compared=(_("It was cancelled after the last step."),))
    log_bug(error)
    return SideEffects(not_compared=(str(as_nas_error(error)),))
