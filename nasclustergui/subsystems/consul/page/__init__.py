"""The Consul page. Every window imports this module, so the page itself is imported only where it is used."""

from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.subsystem import CONSUL
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.page import ServicePage


def make(session: Session, jobs: JobRunner) -> ServicePage:
    from nasclustergui.subsystems.consul.page.page import ConsulPage

    return ConsulPage(session.profile, BackgroundReader(jobs, lambda: session.require_manager(CONSUL)))
