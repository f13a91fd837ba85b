"""Tell a plan that revokes an S3 key or deletes objects which backup jobs depend on them."""

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.object_storage import access_key_resource, bucket_resource
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.subsystems.backup.model import BackupState, TargetKind


def plan_consequence(state: BackupState, plan: Plan) -> Consequence | None:
    targets = {status.name: status.job.target for status in state.jobs if status.job.target.kind is TargetKind.S3}
    resources = plan.locked_resources
    if jobs := [name for name, target in targets.items() if bucket_resource(target.bucket) in resources]:
        title = _("Backup jobs use a bucket of this name: {jobs}").format(jobs=summarize_names(jobs))
        return Consequence(Severity.CRITICAL, title, _("If any object of a repository is deleted, backups are lost."))
    if jobs := [name for name, target in targets.items() if access_key_resource(target.access_key) in resources]:
        title = _("Backup jobs use a key that stops working: {jobs}").format(jobs=summarize_names(jobs))
        return Consequence(Severity.CRITICAL, title, _("They fail until you edit them and enter a working key."))
    return None
