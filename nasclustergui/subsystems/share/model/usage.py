"""How much of their limits shares and home folders use."""

from dataclasses import dataclass, replace


@dataclass(frozen=True)
class ShareUsage:
    """The space that clients see in a share with a size limit or recycle bins, in bytes.

    Attributes:
        recycled: What the recycle bins hold. None unless the share is nearly full and they could be read.
        is_recycled_partial: Whether there was no time to count all of that.
    """

    share: str
    used: int
    total: int
    recycled: int | None = None
    is_recycled_partial: bool = False


@dataclass(frozen=True)
class HomeFolder:
    """A user's folder, with the limit that it has or 0, in bytes. `used` is None unless that limit is in force."""

    name: str
    limit: int = 0
    used: int | None = None

    def with_rounded_usage(self) -> HomeFolder:
        return replace(self, used=self.used and 20 * self.used // max(1, self.limit))


@dataclass(frozen=True)
class HomeFolderReport:
    """The folders of a share with a limit per user.

    Attributes:
        folders: None if they cannot be read.
        error: Why not, or else why the node could not give all of them the limit.
    """

    share: str
    folders: tuple[HomeFolder, ...] | None = None
    error: str = ""
