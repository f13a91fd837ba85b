"""Whether Samba passes a share's locks on to the volume."""

from collections.abc import Iterable

from nasclustergui.subsystems.share.config.parameters import has_application_defaults
from nasclustergui.subsystems.share.model.nfs import NfsExport
from nasclustergui.subsystems.share.model.shares import SmbShare, parse_smb_bool
from nasclustergui.subsystems.share.model.state import ShareState

POSIX_LOCKING = "posix locking"


def posix_locking_change(state: ShareState, share: SmbShare, exports: Iterable[NfsExport]) -> dict[str, str | None]:
    """Return the parameter if it must change, with None for Samba's default, which is "yes".

    SMB locks are passed on to the volume only where NFS needs them, because such a lock ends a durable handle.
    The application never stores "yes", so that is the administrator's choice, like any value in [global].
    """
    is_global = any(POSIX_LOCKING in node.global_parameters for node in state.clustered_nodes)
    if is_global or not (share.in_registry and share.volume and has_application_defaults(share.parameters)):
        return {}
    value = share.parameters.get(POSIX_LOCKING)
    is_exported = any(export.volume == share.volume and share.overlaps(export.directory) for export in exports)
    if is_exported or any(server.has_unmanaged_server for server in state.nfs.servers):
        return {} if value is None or parse_smb_bool(value) else {POSIX_LOCKING: None}
    are_exports_unknown = state.nfs.config is None and any(server.error for server in state.nfs.servers)
    return {POSIX_LOCKING: "no"} if value is None and not are_exports_unknown else {}
