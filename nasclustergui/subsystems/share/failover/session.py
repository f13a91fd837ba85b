"""Prepare a session for creating a failover volume, which may also be the cluster's first use of shares."""

from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.failover.read import FailoverFacts, with_ceph_facts
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.state import DRIVER
from nasclustergui.subsystems.share.setup.read import read_facts_for_plan


def read_creation_facts(session: Session, job: Job) -> FailoverFacts:
    """The session reads them again before the plan runs. Raises NasError."""
    session.plan_input_readers[FailoverFacts] = lambda _old, replanner: read_creation_facts(session, replanner.job)
    provide_share_driver(session)
    return with_ceph_facts(read_facts_for_plan(session, job), session, job)


def provide_share_driver(session: Session) -> None:
    """Let the session run the shares' steps and checks before its profile lists any share node."""
    if session.profile.share.nodes:
        session.drivers.builtin.pop(DRIVER, None)
    else:
        session.drivers.builtin[DRIVER] = ShareManager(session)
