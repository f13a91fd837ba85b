"""The Shares and People pages. Every window imports this module, so they are imported only if there are shares."""

from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.page import ServicePage


def make(session: Session, jobs: JobRunner) -> ServicePage:
    from nasclustergui.subsystems.share.page.page import SharesPage

    return SharesPage(session.profile, BackgroundReader(jobs, lambda: session.require_manager(SHARE)))


def make_further_pages(session: Session, jobs: JobRunner) -> list[ServicePage]:
    from nasclustergui.subsystems.share.users.page import PeoplePage

    return [PeoplePage(session.profile, BackgroundReader(jobs, lambda: session.require_manager(SHARE)))]
