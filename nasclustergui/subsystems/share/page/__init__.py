"""The Shares page. Every window imports this module, so the page itself is imported only for a cluster with shares."""

from __future__ import annotations

from nasclustergui.session.session import Session
from nasclustergui.subsystems.share.subsystem import SHARE
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.page import ServicePage


def make(session: Session, jobs: JobRunner) -> ServicePage:
    from nasclustergui.subsystems.share.page.page import SharesPage

    return SharesPage(session.profile, BackgroundReader(jobs, lambda: session.require_manager(SHARE)))
