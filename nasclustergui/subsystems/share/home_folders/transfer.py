"""What a limit per user means for a home folder that moves into another user's."""

import posixpath

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.share.home_folders.usage import UserHome, home_folders_of
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.storage.lookup import storage_of


def require_room(state: ShareState, share: SmbShare, user: str, new_owner: str) -> None:
    """Raises InvalidInput if both users' files are known to exceed the limit."""
    source = _home_of(state, share, user)
    if source is None or not source.used:
        return
    target = _home_of(state, share, new_owner)
    taken = target.used if target else None
    free = max(0, source.limit - (taken or 0))
    if source.used >= free:
        text = _("The home folder of {user} in {share} takes up {size}, but {owner} has only {free} left.")
        sizes = {"size": format_size(source.used), "free": format_size(free)}
        raise InvalidInput(
            text.format(user=user, share=share.name, owner=new_owner, **sizes),
            hint=_("Raise the share's limit per user first, or choose another owner."),
            field="new_owner",
        )


def limit_removal_steps(state: ShareState, share: SmbShare, node: str, user: str, new_owner: str) -> list[Step]:
    """A limit that moved with its folder would outlast later changes of the share's."""
    source = _home_of(state, share, user)
    if source is None or not source.is_enforced:
        return []
    return storage_of(state, share).moved_home_steps(node, posixpath.join("/", share.directory, new_owner, user))


def _home_of(state: ShareState, share: SmbShare, user: str) -> UserHome | None:
    return next((home for home in home_folders_of(state, user) if home.share == share.name), None)
