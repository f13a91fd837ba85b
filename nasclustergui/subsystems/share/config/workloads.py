"""The workload profiles. docs/design/share-speed.md has the measurements behind them."""

from collections.abc import Mapping
from enum import StrEnum

from nasclustergui.core.i18n import _


class WorkloadProfile(StrEnum):
    GENERAL = "general"
    OFFICE = "office"
    MEDIA = "media"
    VIRTUAL_MACHINES = "vm"


EA_SUPPORT = "ea support"
ASK_SHARE_MODE = "smbd search ask sharemode"
STRICT_RENAME = "strict rename"  # A single Samba 4.22 has it by default, but a clustered one does not.
# The parameters of every new SMB share
DEFAULT_SHARE_PARAMETERS = {ASK_SHARE_MODE: "no", STRICT_RENAME: "yes"}
_SHARE_PARAMETERS = {WorkloadProfile.OFFICE: {EA_SUPPORT: "no"}}
_MORE_EVENT_THREADS = {"client.event-threads": "4", "server.event-threads": "4"}
_VOLUME_OPTIONS = {
    WorkloadProfile.MEDIA: _MORE_EVENT_THREADS,
    # From GlusterFS's group "virt", without sharding, which cannot be undone, and without its quorum and timeouts.
    WorkloadProfile.VIRTUAL_MACHINES: {**_MORE_EVENT_THREADS, "performance.low-prio-threads": "32"},
}


def share_parameters(profile: WorkloadProfile) -> dict[str, str | None]:
    """Return every parameter that a profile decides, with None for those that this one leaves at Samba's default."""
    return {**_with_others_unset(_SHARE_PARAMETERS, profile), **DEFAULT_SHARE_PARAMETERS}


def volume_options(profile: WorkloadProfile) -> dict[str, str | None]:
    """Like `share_parameters`, for GlusterFS."""
    return _with_others_unset(_VOLUME_OPTIONS, profile)


def _with_others_unset(
    table: Mapping[WorkloadProfile, Mapping[str, str]], profile: WorkloadProfile
) -> dict[str, str | None]:
    own = table.get(profile, {})
    return {name: own.get(name) for settings in table.values() for name in settings}


def profile_title(profile: WorkloadProfile) -> str:
    return {
        WorkloadProfile.GENERAL: _("General use"),
        WorkloadProfile.OFFICE: _("Office files"),
        WorkloadProfile.MEDIA: _("Large media files"),
        WorkloadProfile.VIRTUAL_MACHINES: _("Virtual machines"),
    }[profile]


def profile_description(profile: WorkloadProfile) -> str:
    return {
        WorkloadProfile.GENERAL: _("The settings of a new share."),
        WorkloadProfile.OFFICE: _("Many small files, and folders with many entries."),
        WorkloadProfile.MEDIA: _("Large files that are read and written from start to end."),
        WorkloadProfile.VIRTUAL_MACHINES: _("Disk images with many small writes."),
    }[profile]
