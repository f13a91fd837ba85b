"""The preconditions and postconditions of geo-replication steps."""

from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import from_args
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.core.units import DASH
from nasclustergui.subsystems.gluster.geo_replication.model import GeoSession, WorkerStatus, parse_target
from nasclustergui.subsystems.gluster.geo_replication.read import read_config, read_sessions
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.verification.checks import same_value


class SessionGoal(StrEnum):
    EXISTS = "exists"
    ABSENT = "absent"
    RUNNING = "running"
    STOPPED = "stopped"
    PAUSED = "paused"


WORKER_STATES = {
    SessionGoal.RUNNING: frozenset({WorkerStatus.ACTIVE, WorkerStatus.PASSIVE}),
    SessionGoal.STOPPED: frozenset({WorkerStatus.STOPPED, WorkerStatus.CREATED}),
    SessionGoal.PAUSED: frozenset({WorkerStatus.PAUSED}),
}


@dataclass(frozen=True)
class SessionName:
    """The session that a step changes."""

    volume: str
    target: str  # "user@host::volume"

    def read(self, pool: Pool, job: Job) -> GeoSession | None:
        target = parse_target(self.target)
        return next((session for session in read_sessions(pool, self.volume, job) if session.target == target), None)


class GeoSessionExists(SessionName, Check[Pool], precondition="georep_exists"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        text = _("The geo-replication session from {volume} to {target} no longer exists.")
        return "" if self.read(pool, job) else text.format(volume=self.volume, target=self.target)


class GeoSessionAbsent(SessionName, Check[Pool], precondition="georep_absent"):
    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        text = _("A session from {volume} to {target} has been created in the meantime.")
        return text.format(volume=self.volume, target=self.target) if self.read(pool, job) else ""


@stored_as(goal="state")
@dataclass(frozen=True)
class GeoSessionIs(Check[Pool], postcondition="georep_session_is"):
    goal: SessionGoal

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        session = from_args(SessionName, step.driver_args).read(pool, job)
        if session is None:
            return "" if self.goal is SessionGoal.ABSENT else _("Gluster lists no such session.")
        if self.goal is SessionGoal.EXISTS or session.statuses <= WORKER_STATES.get(self.goal, frozenset()):
            return ""
        return describe_wrong_state(session)


@dataclass(frozen=True)
class GeoSettingIs(Check[Pool], postcondition="georep_setting_is"):
    option: str
    value: str

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        name = from_args(SessionName, step.driver_args)
        session = GeoSession(name.volume, parse_target(name.target), workers=())
        actual = read_config(pool, session, job).get(self.option.replace("-", "_"), "")
        if same_value(actual, self.value):
            return ""
        return _("{option} is {value}.").format(option=self.option, value=actual or DASH)


def describe_wrong_state(session: GeoSession | None) -> str:
    workers = session.workers if session else ()
    states = ", ".join(f"{worker.node} {worker.status.value or worker.raw_status}" for worker in workers)
    return _("The session is not in the requested state: {states}.").format(states=states or _("status unknown"))
