"""Which restricted shares still give rights to “other”, as those of earlier releases do."""

import re
import stat

from nasclustergui.subsystems.share.model.share_spec import COMMON_GROUP
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState

_DEFAULT_MODES = {
    "create mask": "0744",
    "directory mask": "0755",
    "force create mode": "0",
    "force directory mode": "0",
}


def closed_masks(share: SmbShare) -> dict[str, str]:
    """Return the parameters that must change so that new files and folders give nothing to others."""
    values = {name: share.parameter_value(name, default) for name, default in _DEFAULT_MODES.items()}
    return {name: f"{value[:-1]}0" for name, value in values.items() if re.fullmatch("[0-7]*[1-7]", value)}


def has_common_group(share: SmbShare) -> bool:
    """Return whether the users reach the files through the forced group, so that they need no rights for others."""
    return share.parameter_value("force group") == COMMON_GROUP and "acl_xattr" not in share.vfs_modules


def nested_names(state: ShareState, share: SmbShare) -> list[str]:
    """Return the shares and exports of subdirectories."""
    directories = {other.name: other.directory for other in state.shares if other.volume == share.volume}
    directories |= {export.path: export.directory for export in state.nfs.exports if export.volume == share.volume}
    prefix = f"{share.directory}/".lstrip("/")
    return [name for name, directory in directories.items() if directory and directory.startswith(prefix)]


def is_open_to_others(state: ShareState, share: SmbShare) -> bool:
    """Return whether a restricted share needs, and can have, the plan that closes it."""
    if share.folder_acl is None or not (share.in_registry and share.volume and share.parameter_value("valid users")):
        return False
    is_open = bool(share.folder_acl.mode & (stat.S_IROTH | stat.S_IWOTH) or closed_masks(share))
    return is_open and has_common_group(share) and not nested_names(state, share)
