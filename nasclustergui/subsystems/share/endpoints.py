"""The endpoints of the shares and exports. See docs/design/shares.md."""

from __future__ import annotations

from nasclustergui.core.probes import Endpoint
from nasclustergui.core.profile import Profile
from nasclustergui.core.state_cache import cached_while_unchanged
from nasclustergui.subsystems.share.model import ShareState
from nasclustergui.subsystems.share.nfs.endpoints import nfs_endpoints
from nasclustergui.subsystems.share.smb.endpoints import smb_endpoints


@cached_while_unchanged
def endpoints(state: ShareState, profile: Profile) -> list[Endpoint]:
    return [*smb_endpoints(state, profile), *nfs_endpoints(state, profile)]
