"""The DRBD page. Its modules are imported only for a cluster that has DRBD."""

from nasclustergui.session.session import Session
from nasclustergui.subsystems.drbd.subsystem import DRBD
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.page import ServicePage


def make(session: Session, jobs: JobRunner) -> ServicePage:
    """Create the page for a cluster's window."""
    from nasclustergui.subsystems.drbd.page.page import DrbdPage

    return DrbdPage(session.profile, BackgroundReader(jobs, lambda: session.require_manager(DRBD)))
