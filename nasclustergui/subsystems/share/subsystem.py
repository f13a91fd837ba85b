"""The shares' interface to the rest of the application. A cluster without shares imports only this module."""

from __future__ import annotations

from typing import TYPE_CHECKING

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile
from nasclustergui.subsystem import Cluster, Subsystem

if TYPE_CHECKING:
    from nasclustergui.subsystems.share.manager import ShareManager
    from nasclustergui.subsystems.share.model import ShareState  # noqa: F401


class ShareSubsystem(Subsystem["ShareState", "ShareManager"]):
    id = "share"
    name = "SMB/NFS"

    def connect(self, cluster: Cluster) -> ShareManager:
        from nasclustergui.subsystems.share.manager import ShareManager

        return ShareManager(cluster)

    def absence_error(self, profile: Profile) -> InvalidInput | None:
        if profile.share.nodes:
            return None
        hint = _("Set up clustered SMB, or list the nodes that serve shares in the cluster settings.")
        return InvalidInput(_("The cluster profile lists no share nodes."), hint=hint)


SUBSYSTEM = SHARE = ShareSubsystem()
