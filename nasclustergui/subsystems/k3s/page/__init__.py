"""The K3s page. Every window imports this module, so the page itself is imported only for a cluster with K3s."""

from nasclustergui.session.session import Session
from nasclustergui.subsystems.k3s.subsystem import K3S
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.page import ServicePage


def make(session: Session, jobs: JobRunner) -> ServicePage:
    from nasclustergui.subsystems.k3s.page.page import K3sPage

    return K3sPage(session.profile, BackgroundReader(jobs, lambda: session.require_manager(K3S)))
