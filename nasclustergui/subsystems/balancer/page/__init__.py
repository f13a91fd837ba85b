"""The Load balancer page."""

from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer.page.page import BalancerPage
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner


def make(session: Session, jobs: JobRunner) -> BalancerPage:
    """Create the page for a cluster's window."""
    return BalancerPage(session.profile, BackgroundReader(jobs, lambda: session.require_manager(BALANCER)))
