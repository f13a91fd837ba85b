"""When quotas can block a heal.

Since GlusterFS 9, self-heal moves an outdated directory into a hidden one. If the directory was deleted, the quota
translator never answers that rename, and the daemon hangs. Without the hidden directory, a directory that was moved
comes back empty. The nodes' comparison after each heal repairs that, while nothing can repair the hang.
"""

from nasclustergui.core.gluster_switches import is_on
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.model import GlusterState, Volume, is_quota_enabled
from nasclustergui.subsystems.gluster.versions import major_versions

ANONYMOUS_INODE = "cluster.use-anonymous-inode"
_FIRST_RELEASE = 9


def can_quota_block_heals(volume: Volume, state: GlusterState) -> bool:
    return (
        volume.replica > 1
        and is_quota_enabled(volume.options)
        and is_on(volume.options.get(ANONYMOUS_INODE, "yes"))
        and all(major >= _FIRST_RELEASE for major in major_versions([state.version, *state.versions.values()]))
    )


def heals_can_leave_empty_directories(volume: Volume) -> bool:
    return volume.replica > 1 and not is_on(volume.options.get(ANONYMOUS_INODE, "yes"))


def blocked_heals_text() -> str:
    text = _(
        "With quotas and {option}, directories that were deleted or replaced while a brick was offline may never heal."
    )
    return text.format(option=ANONYMOUS_INODE)


def blocked_heals_advice(volume: Volume) -> str:
    text = _("Turn the option off, and have the copies compared: nasclustergui gluster volume heal {volume}")
    return text.format(volume=volume.name)
