"""The etcd page: keys, changes, coordination, members and access control."""

from nasclustergui.session.session import Session
from nasclustergui.subsystems.etcd.node_roles.view import NodeRolesFlow
from nasclustergui.subsystems.etcd.page.configuration import ConfigurationPage
from nasclustergui.subsystems.etcd.page.section import EtcdReader
from nasclustergui.subsystems.etcd.subsystem import ETCD
from nasclustergui.ui.jobs.runner import JobRunner

FLOW = NodeRolesFlow  # the window creates this helper, which opens the promote and demote dialogs
__all__ = ["ConfigurationPage", "EtcdReader"]


def make(session: Session, jobs: JobRunner) -> ConfigurationPage:
    """Create the page for a cluster's window. If the cluster has no etcd, the tabs say so."""
    profile = session.profile
    return ConfigurationPage(EtcdReader(profile, jobs, lambda: session.require_manager(ETCD).store()))
