"""The presets for new shares: their names, and the settings that they start with."""

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.config.change_log import suggests_change_log
from nasclustergui.subsystems.share.model.share_spec import SharePurpose, ShareSpec
from nasclustergui.subsystems.share.model.state import ShareState


def purpose_title(purpose: SharePurpose) -> str:
    return {
        SharePurpose.TEAM: _("Team folder"),
        SharePurpose.WINDOWS: _("Permissions managed from Windows"),
        SharePurpose.HOMES: _("Home directories"),
        SharePurpose.TIME_MACHINE: _("Time Machine backups"),
        SharePurpose.ARCHIVE: _("Read-only archive"),
    }[purpose]


def purpose_description(purpose: SharePurpose) -> str:
    return {
        SharePurpose.TEAM: _("All users work on the same files."),
        SharePurpose.WINDOWS: _("Administrators grant access to each folder in File Explorer."),
        SharePurpose.HOMES: _("Each user sees only a private directory."),
        SharePurpose.TIME_MACHINE: _("Macs back up to a private directory of their user."),
        SharePurpose.ARCHIVE: _("Users can read the files, but not change them."),
    }[purpose]


def preset_spec(state: ShareState, purpose: SharePurpose, *, name: str = "", volume: str = "") -> ShareSpec:
    return ShareSpec(
        name,
        volume,
        directory=name,
        audit=suggests_change_log(state, name, purpose),
        purpose=purpose,
        read_only=purpose is SharePurpose.ARCHIVE,
        common_group=purpose.allows_common_group,
        macos=purpose is SharePurpose.TIME_MACHINE or _suggests_macos(state, name),
        hide_from_others=True,
    )


def _suggests_macos(state: ShareState, name: str) -> bool:
    """Follow the other shares, because a Mac negotiates the extensions once for the whole server."""
    existing = state.find_share(name)  # So that a repeated command describes the same share.
    shares = [existing] if existing else [share for share in state.shares if share.is_cluster_wide]
    is_installed = not any(node.missing_modules(["fruit", "streams_xattr"]) for node in state.clustered_nodes)
    return is_installed and all("fruit" in share.vfs_modules for share in shares)
