"""How much of the limit per user each home folder takes up."""

from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.share.config.parameters import user_limit
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.usage import HomeFolder, HomeFolderReport
from nasclustergui.subsystems.share.size_limits.usage import MAX_BLOCK_BYTES, NEARLY_FULL_PERCENT, is_on_sharded_volume


@dataclass(frozen=True)
class UserHome:
    """One user's folder in a share with a limit per user. Sizes are in bytes.

    Attributes:
        user: The name of the folder, which is that of the Unix user, such as "alice" or "OFFICE\\\\alice".
        used: None if it is unknown.
        is_enforced: Whether the folder has the share's limit and clients see it. None if that is unknown.
    """

    share: str
    user: str
    limit: int
    used: int | None = None
    is_enforced: bool | None = None

    @property
    def is_full(self) -> bool:
        """btrfs reserves room for each write, so it refuses them shortly before the limit."""
        return self.used is not None and self.limit - self.used < min(2**20, self.limit / 20)

    @property
    def is_nearly_full(self) -> bool:
        return self.used is not None and 100 * self.used >= NEARLY_FULL_PERCENT * self.limit


def home_report(state: ShareState, share: SmbShare) -> HomeFolderReport | None:
    return next((report for report in state.home_folders if report.share == share.name), None)


def homes_in(state: ShareState, share: SmbShare) -> list[UserHome] | None:
    """Return the existing folders of a share with a limit per user, or None if they are unknown."""
    report = home_report(state, share)
    if report is None or report.folders is None:
        return None
    limit = user_limit(share)
    is_counted = not is_on_sharded_volume(state, share)

    def user_home(folder: HomeFolder) -> UserHome:
        is_enforced = abs(folder.limit - limit) < MAX_BLOCK_BYTES and folder.used is not None
        return UserHome(share.name, folder.name, limit, folder.used if is_counted else None, is_enforced)

    return [user_home(folder) for folder in report.folders]


def home_folders_of(state: ShareState, user: str) -> list[UserHome]:
    """Return the user's folder in each share with a limit per user. One that does not exist yet is left out."""
    found: list[UserHome] = []
    for share in filter(user_limit, state.shares):
        homes = homes_in(state, share)
        if homes is None:
            found.append(UserHome(share.name, user, user_limit(share)))
        else:
            found += (home for home in homes if home.user.lower() == user.lower())
    return found


def has_unenforced_homes(state: ShareState, share: SmbShare) -> bool:
    return any(not home.is_enforced for home in homes_in(state, share) or ())


def home_usage_text(home: UserHome) -> str:
    limit = format_size(home.limit)
    if home.is_enforced is False:
        return _("limit of {size} not enforced").format(size=limit)
    if home.used is None:
        return _("{size}, usage unknown").format(size=limit)
    if home.used == home.limit:  # `statfs` reports no more than the limit.
        return _("{size} or more, full").format(size=limit)
    return _("{used} of {size}").format(used=format_size(home.used), size=limit)
