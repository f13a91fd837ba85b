"""The Ceph page. It is imported only for a cluster that has Ceph."""

from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.s3.flow import NewKeyFlow
from nasclustergui.subsystems.ceph.subsystem import CEPH
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from nasclustergui.ui.jobs.runner import JobRunner
from nasclustergui.ui.pages.page import ServicePage

FLOW = NewKeyFlow  # The window creates this helper and tells it when a plan has ended.


def make(session: Session, jobs: JobRunner) -> ServicePage:
    from nasclustergui.subsystems.ceph.page.page import CephPage

    return CephPage(session.profile, BackgroundReader(jobs, lambda: session.require_manager(CEPH)))
