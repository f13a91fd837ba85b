"""The Logs page."""

from nasclustergui.session.session import Session
from nasclustergui.subsystems.logs.page.page import LogsPage
from nasclustergui.subsystems.logs.read.loki import loki_of_profile
from nasclustergui.ui.jobs.runner import JobRunner

__all__ = ["LogsPage"]


def make(session: Session, jobs: JobRunner) -> LogsPage:
    return LogsPage(
        session.nodes,
        [node.name for node in session.profile.nodes],
        jobs,
        loki_of_profile(session.profile, session.nodes),
    )
