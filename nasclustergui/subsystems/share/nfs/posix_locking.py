"""Adjust the locking of the SMB shares that overlap an export."""

from collections.abc import Iterable, Iterator, Sequence

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.subsystems.share.config.posix_locking import posix_locking_change
from nasclustergui.subsystems.share.guards import require_admin_node
from nasclustergui.subsystems.share.model.nfs import NfsExport
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.samba.steps import share_parameter_step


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
