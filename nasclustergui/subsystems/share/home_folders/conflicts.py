"""What does not work with home folders that are btrfs subvolumes, as they are with a limit on a failover volume."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.share_volume import VolumeFeature
from nasclustergui.subsystems.share.config.parameters import size_limit, user_limit
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


def has_subvolume_homes(share: SmbShare) -> bool:
    return share.share_volume.supports(VolumeFeature.SUBVOLUMES) and bool(user_limit(share))


def subvolume_home_problems(state: ShareState, shares: Sequence[SmbShare]) -> Iterator[Problem]:
    """Yield the conflicts in which one of `shares` takes part. They replace the state's shares of their names."""
    names = {share.name for share in shares}
    all_shares = [*shares, *(share for share in state.shares if share.name not in names)]
    for homes in filter(has_subvolume_homes, all_shares):
        for other, text in _conflicts(state, homes, all_shares):
            if names & {homes.name, other}:
                yield Problem(
                    key=f"share/smb/{homes.name}/homes-conflict/{other}",
                    severity=Severity.WARN,
                    title=_("The limit per user in share {name} conflicts with another setting").format(
                        name=homes.name
                    ),
                    text=text.format(name=other),
                    advice=(_("Remove one of the two."),),
                    action=Action("share.smb", subject=homes.name, label=_("Show share")),
                    subject=homes.name,
                )


def _conflicts(state: ShareState, homes: SmbShare, shares: Sequence[SmbShare]) -> Iterator[tuple[str, str]]:
    location = (homes.volume, homes.directory)
    for share in (share for share in shares if (share.volume, share.directory) == location):
        if size_limit(share):
            yield (
                share.name,
                _("On a failover volume, the size limit of share {name} would not count the home folders."),
            )
        elif "recycle" in share.vfs_modules and not share.has_user_directories:
            yield share.name, _("Files that are deleted through share {name} could not reach its recycle bin.")
    for export in state.nfs.exports:
        if (export.volume, export.directory) == location:
            yield export.path, _("The NFS export {name} would not reach the home folders.")
