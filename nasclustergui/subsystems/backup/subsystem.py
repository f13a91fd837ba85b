"""The backup subsystem's interface to the rest of the application."""

from typing import TYPE_CHECKING

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem import Cluster, Subsystem, lazy_hook
from nasclustergui.subsystems.backup.model import BackupState

if TYPE_CHECKING:
    from nasclustergui.subsystems.backup.manager import BackupManager


class BackupSubsystem(Subsystem[BackupState, "BackupManager"]):
    id = "backup"
    name = "Backup"
    problems = lazy_hook("health")
    events = lazy_hook("health")
    drifts = lazy_hook("drift")
    power_tasks = lazy_hook("power")
    backup_services = lazy_hook("backup")
    backup_items = lazy_hook("backup")
    describe_backup_item = lazy_hook("backup")
    read_address_steps = lazy_hook("address_change")
    read_rename_steps = lazy_hook("address_change")
    read_node_needs = lazy_hook("rebuild")
    read_rebuild_steps = lazy_hook("rebuild")
    read_lifecycle_steps = lazy_hook("lifecycle")
    next_action = lazy_hook("actions")
    plan_consequence = lazy_hook("bucket_users")
    cluster_objects = lazy_hook("objects")
    problem_objects = lazy_hook("objects")
    search_items = lazy_hook("search")
    status_json = lazy_hook("status_text")
    print_status = lazy_hook("status_text")

    def create_manager(self, cluster: Cluster) -> BackupManager:
        from nasclustergui.subsystems.backup.manager import BackupManager

        return BackupManager(cluster)

    def not_configured_error(self, profile: Profile) -> InvalidInput | None:
        if profile.gluster or (profile.share.nodes and profile.ceph.nodes):
            return None
        hint = _("Select “Uses GlusterFS” in the cluster settings.")
        return InvalidInput(_("Backup jobs require GlusterFS or a failover volume."), hint=hint)


SUBSYSTEM = BACKUP = BackupSubsystem()
