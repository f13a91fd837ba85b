"""Asks the subsystems what their round trips need. Runs in worker threads."""

from functools import partial
from typing import Any

from nasclustergui.cluster.probes.model import RoundTripSteps
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.session import Session
from nasclustergui.subsystem import LifecycleSteps, Subsystem
from nasclustergui.subsystem.lifecycle import concatenate_steps


def read_round_trip_steps(session: Session, job: Job, *, enable: bool) -> RoundTripSteps:
    """Raises Cancelled, or the NasError of a subsystem that cannot be read."""
    session.plan_input_readers[RoundTripSteps] = lambda _old, replanner: read_round_trip_steps(
        session, replanner.job, enable=enable
    )
    tasks = {
        subsystem.id: partial(_read_subsystem_steps, session, subsystem, enable)
        for subsystem in configured_subsystems(session.profile)
        if subsystem.has_round_trips
    }
    return RoundTripSteps(session.profile, concatenate_steps(list(gather_or_raise(tasks, job).values())))


def _read_subsystem_steps(session: Session, subsystem: Subsystem[Any, Any], enable: bool, job: Job) -> LifecycleSteps:
    manager = session.require_manager(subsystem)
    return subsystem.probe_setup_steps(manager.read_once(job), manager, session, job, enable=enable)
