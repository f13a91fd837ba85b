"""Plan to close the direct ways into a volume's snapshots."""

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.storage.lookup import storage_named


def plan_close_snapshots(state: ShareState, volume: str, cluster: str) -> Plan:
    """Raises InvalidInput."""
    storage = storage_named(state, volume)
    title = _("Close the snapshots of {volume} to users").format(volume=volume)
    effect = _("NFS clients and logins can no longer open .snaps on {volume}").format(volume=volume)
    return Plan(
        title=title,
        cluster=cluster,
        steps=tuple(storage.close_snapshots_steps(title)),
        consequences=(Consequence(Severity.INFO, effect, _("You can still restore files from every snapshot.")),),
        locked_resources=("share/smb", storage.share_volume.object_path),
    )
