"""Who may use a share. No I/O."""

from nasclustergui.cluster.file_server.shares.model import SharePeople
from nasclustergui.core.access.model import Rights
from nasclustergui.core.access.texts import principal_text
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.access.grants import direct_grants
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


def share_people(state: ShareState, share: SmbShare) -> SharePeople:
    """Someone whose rights differ between the nodes is listed with the most."""
    writers: dict[str, None] = {}
    readers: dict[str, None] = {}
    refused: dict[str, None] = {}
    unchecked: dict[str, None] = {}
    for grant in direct_grants(state, share):
        rights = grant.rights if share.has_user_directories else grant.top_rights
        if grant.note:
            unchecked[grant.note] = None
        if rights is not Rights.NOT_CHECKED:
            if grant.folder_rights is None and not share.has_user_directories:
                unchecked[_("the folder's permissions")] = None
            name = principal_text(grant)
            if rights.can_write:
                writers[name] = None
            elif rights.can_read:
                readers[name] = None
            else:
                refused[name] = None
    return SharePeople(
        writers=tuple(writers),
        readers=tuple(name for name in readers if name not in writers),
        refused=tuple(name for name in refused if name not in writers and name not in readers),
        unchecked=tuple(unchecked),
    )
