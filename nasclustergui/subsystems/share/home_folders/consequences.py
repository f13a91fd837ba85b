"""What a limit per user, or the lack of one, means for the users of a share with home folders."""

from collections.abc import Iterator

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, ngettext, summarize_names
from nasclustergui.core.plan import AccessEffect, Consequence
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.share.config.parameters import user_limit
from nasclustergui.subsystems.share.home_folders.usage import homes_in
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


def shared_limit_warning(size_limit: int, limit_per_user: int) -> str:
    """Return how few users can fill a share with home folders, or "" if it has no size limit."""
    if not size_limit:
        return ""
    count = -(-size_limit // (limit_per_user or size_limit))
    if count == 1:
        return _("One user can fill the share, and then nobody can save.")
    text = ngettext(
        "{n} user can fill the share, and then nobody can save.",
        "{n} users can fill the share, and then nobody can save.",
        count,
    )
    return text.format(n=count)


def shared_limit_consequences(current: ShareSpec, spec: ShareSpec) -> Iterator[Consequence]:
    is_changed = (current.size_limit, current.user_limit) != (spec.size_limit, spec.user_limit)
    if is_changed and spec.size_limit and spec.purpose.has_user_directories:
        is_protected = 0 < spec.user_limit < spec.size_limit
        text = join_sentences(
            shared_limit_warning(spec.size_limit, spec.user_limit),
            _("Users who have no folder yet then cannot connect."),
            "" if is_protected else _("Set a limit per user that is smaller than the size limit."),
        )
        title = _("All users share the size limit of {size}").format(size=format_size(spec.size_limit))
        yield Consequence(Severity.INFO if is_protected else Severity.WARN, title, text)


def user_limit_consequences(state: ShareState, share: SmbShare, *, converts: bool) -> Iterator[Consequence]:
    """`converts` says whether existing folders may have to become btrfs subvolumes, or cease to be."""
    size = user_limit(share)
    if converts:
        title = _("Users are disconnected while their home folder is converted")
        text = _("They lose unsaved work. The files keep their permissions, and their data is not copied.")
        yield Consequence(Severity.WARN, title, text, access_effect=AccessEffect.DISCONNECTS)
    if not size:
        yield Consequence(Severity.WARN, _("All home folders lose their limits, also those that were set by hand"))
        return
    title = _("Every home folder gets the limit, and a new one at its user's first connection")
    text = _("It replaces a folder's own quota. Clients see it as the size of the drive. The recycle bin counts.")
    yield Consequence(Severity.INFO, title, text)
    if full := [printable(home.user) for home in homes_in(state, share) or () if (home.used or 0) >= size]:
        title = _("These users already have more, and can no longer save: {users}")
        yield Consequence(Severity.WARN, title.format(users=summarize_names(full)))
