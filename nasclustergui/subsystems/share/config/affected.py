"""The keys of the endpoints whose access a change of one user or share can alter. See `Plan.affected_endpoints`."""

from nasclustergui.subsystems.share.config.admission import admitted_users
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


def endpoints_admitting_others(before: ShareState, after: ShareState) -> tuple[str, ...]:
    """Include the shares for which the local accounts do not tell. The nodes have the same accounts."""
    keys = []
    for share in before.shares:
        old, new = (
            next((admitted_users(node, share) for node in state.nodes if node.name in share.nodes), None)
            for state in (before, after)
        )
        if old is None or old != new:
            keys.append(f"share/smb/{share.name}")
    return tuple(keys)


def endpoints_sharing_files(state: ShareState, changed: SmbShare) -> tuple[str, ...]:
    """Include the changed share, and those whose volume is not known."""
    shares = (
        share
        for share in (changed, *state.shares)
        if not share.volume or (share.volume == changed.volume and changed.overlaps(share.directory))
    )
    exports = (
        export for export in state.nfs.exports if export.volume == changed.volume and changed.overlaps(export.directory)
    )
    return (*(f"share/smb/{share.name}" for share in shares), *(f"share/nfs/{export.name}" for export in exports))
