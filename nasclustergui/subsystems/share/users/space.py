"""The space that one person uses."""

from collections.abc import Sequence
from dataclasses import dataclass

from nasclustergui.core.job import Job
from nasclustergui.core.usage import UsageReport, normalize_directory
from nasclustergui.machines.usage.history import find_last_report
from nasclustergui.machines.usage.scan import MAX_ENTRIES
from nasclustergui.subsystems.share.config.parameters import user_limit
from nasclustergui.subsystems.share.home_folders.usage import UserHome, home_folders_of
from nasclustergui.subsystems.share.manager import ShareManager
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.storage.lookup import storage_for
from nasclustergui.subsystems.share.users.shares import ShareAccess


@dataclass(frozen=True)
class OwnedFiles:
    """What a person owned below one directory of a volume at its last usage scan.

    Attributes:
        size: In bytes. None without a scan, or if the scan does not name all owners.
        scanned_at: A Unix time, or None without a scan.
        is_exact: Whether the scan has counted every file, once.
    """

    volume: str
    directory: str = "/"
    size: int | None = None
    scanned_at: float | None = None
    is_exact: bool = True


def list_home_folders(state: ShareState, name: str, shares: Sequence[ShareAccess]) -> list[UserHome]:
    """Return the person's folders that have a limit, including those that the first connection will create."""
    admitting = {access.share for access in shares if access.grant.rights.can_read}
    possible = {access.share for access in shares}
    homes = {home.share: home for home in home_folders_of(state, name)}
    for share in state.shares:
        if share.name in admitting and (limit := user_limit(share)):
            homes.setdefault(share.name, UserHome(share.name, name, limit, used=0))
    return [home for home in homes.values() if home.share in possible or home.is_enforced is not None]


def read_owned_files(manager: ShareManager, state: ShareState, name: str, job: Job) -> list[OwnedFiles]:
    """Return at least one entry for each volume with a share. Raises Cancelled."""
    volumes = sorted({share.volume for share in state.shares if share.volume})
    return [owned for volume in volumes for owned in _owned_files(manager, state, volume, name, job)]


def _owned_files(manager: ShareManager, state: ShareState, volume: str, name: str, job: Job) -> list[OwnedFiles]:
    """Use the scan of the whole volume or, without one, those of its shares."""
    volume_id = storage_for(state, state.share_volume(volume)).usage_id(manager.cluster.profile.name)
    of_shares = sorted({normalize_directory(share.directory) for share in state.shares if share.volume == volume})
    found: list[OwnedFiles] = []
    for directory in dict.fromkeys(("/", *of_shares)):
        job.raise_if_cancelled()
        is_counted = any(directory.startswith(owned.directory.rstrip("/") + "/") for owned in found)
        if not is_counted and (
            report := find_last_report(manager.nodes, volume, volume_id, directory, lists=("owners",))
        ):
            size = _owned_size(report, name)
            found.append(OwnedFiles(volume, directory, size, report.scanned_at, is_exact=report.is_exact))
    return found or [OwnedFiles(volume)]


def _owned_size(report: UsageReport, name: str) -> int | None:
    """An owner whose name the node could not look up is listed by its ID, and may be this person."""
    sizes = [owner.size for owner in report.owners if owner.name.lower() == name.lower()]
    if not sizes and (len(report.owners) >= MAX_ENTRIES or any(owner.name.isdecimal() for owner in report.owners)):
        return None
    return sum(sizes)
