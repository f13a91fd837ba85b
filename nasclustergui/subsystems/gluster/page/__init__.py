"""The GlusterFS page: volumes and peers."""

from nasclustergui.core.i18n import _
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.page.context import StorageContext
from nasclustergui.subsystems.gluster.page.storage import StoragePage
from nasclustergui.subsystems.gluster.subsystem import GLUSTER
from nasclustergui.ui.jobs.runner import JobRunner

__all__ = ["StorageContext", "StoragePage"]


def make(session: Session, jobs: JobRunner) -> StoragePage:
    profile = session.profile
    page = StoragePage(
        profile.name, context=StorageContext(profile.name, profile, jobs, session.require_manager(GLUSTER).pool)
    )
    page.set_loading(_("Reading volumes from {n} nodes…").format(n=len(profile.nodes)))
    return page
