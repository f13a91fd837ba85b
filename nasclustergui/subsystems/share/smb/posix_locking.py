"""Pass SMB locks on to the volume only where NFS needs them, because such a lock ends a durable handle."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.subsystems.share.guards import require_admin_node
from nasclustergui.subsystems.share.model import ShareState, SmbShare, parse_smb_bool
from nasclustergui.subsystems.share.nfs.model import NfsExport
from nasclustergui.subsystems.share.smb.parameters import has_application_defaults
from nasclustergui.subsystems.share.smb.steps import share_parameter_step

POSIX_LOCKING = "posix locking"


def posix_locking_change(state: ShareState, share: SmbShare, exports: Iterable[NfsExport]) -> dict[str, str | None]:
    """Return the parameter if it must change, with None for Samba's default, which is "yes".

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


def posix_locking_steps(state: ShareState, changed: NfsExport, exports: Iterable[NfsExport]) -> Iterator[Step]:
    """Adjust the shares that overlap a new or deleted export. `exports` are all that exist afterwards."""
    exports = tuple(exports)
    for share in state.shares:
        if share.volume == changed.volume and share.overlaps(changed.directory):
            for name, value in posix_locking_change(state, share, exports).items():
                yield share_parameter_step(require_admin_node(state).name, share, name, value)


def posix_locking_consequences(steps: Sequence[Step]) -> Iterator[Consequence]:
    """Say what the steps for a new export mean for SMB clients."""
    if steps:
        title = _("In the SMB shares of these files, locked files no longer survive a reconnection")
        text = _("Samba passes its locks on to the volume for NFS. Connected clients do so after they reconnect.")
        yield Consequence(Severity.INFO, title, text)
