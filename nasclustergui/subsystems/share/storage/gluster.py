"""Shares on a GlusterFS volume, which every node mounts and serves."""

from collections.abc import Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_step
from nasclustergui.subsystem.quotas import VolumeQuotas
from nasclustergui.subsystems.share.config.versions import has_unchecked_versions
from nasclustergui.subsystems.share.guards import require_admin_node, require_all_members
from nasclustergui.subsystems.share.holders.local_locks import clustered_lock_steps
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.share_spec import SizeLimitChange
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.mounts import mount_point, mount_steps, mount_unit, snapshot_mount_name
from nasclustergui.subsystems.share.probes import volume_causes
from nasclustergui.subsystems.share.storage.interface import ShareMount, ShareStorage
from nasclustergui.subsystems.share.volume_options import (
    hide_snapshots_step,
    volume_options_consequence,
    volume_options_step,
)

_QUOTA_TIMEOUT = 150.0
_HAS_NO_QUOTA = """quotas=$(gluster --mode=script --xml volume quota "$1" list) || exit
! printf %s "$quotas" | grep -qF "<path>$2</path>"
"""


class GlusterStorage(ShareStorage):
    def client_addresses(self) -> list[str]:
        return self.state.general_addresses

    def maintaining_node(self) -> str:
        admin_node = require_admin_node(self.state)
        leader = self.state.node(admin_node.ctdb_leader)
        return leader.name if leader and not leader.error else admin_node.name

    def usage_id(self, cluster: str) -> str:
        volume = self.state.volumes.get(self.volume)
        return volume.uuid if volume else ""

    def problem_causes(self, directory: str = "") -> tuple[str, ...]:
        return volume_causes(self.volume, directory)

    def prepare_share(self, directory: str, admin_node: ShareNode) -> ShareMount:
        """A mount is reused only if CTDB or a share already depends on it. Any other one may not survive a reboot."""
        state = self.state
        name = self.volume
        if not state.is_started(self.share_volume):
            raise InvalidInput(_("There is no started volume named “{volume}”.").format(volume=name), field="volume")
        assert state.ctdb is not None
        locks = clustered_lock_steps(state, admin_node.name)
        used_paths = [state.ctdb.cluster_lock, *(share.path for share in state.shares)]
        readable = [other for other in state.clustered_nodes if not other.error]
        for mount in filter(None, map(admin_node.mount_of, used_paths)):
            is_everywhere = all(mount in other.mounts for other in readable)
            if mount.volume == name and mount.is_mounted and not mount.directory and is_everywhere:
                return ShareMount(admin_node, mount.path, steps=locks.steps, consequences=locks.consequences)
        members = [member.name for member in require_all_members(state)]
        return ShareMount(
            admin_node,
            mount_point(name),
            steps=(volume_options_step(name, admin_node.name), *mount_steps(name, members), *locks.steps),
            consequences=(volume_options_consequence(name), *locks.consequences),
        )

    def size_limit_change(self, directory: str, size: int, quotas: VolumeQuotas | None = None) -> SizeLimitChange:
        if quotas is None:
            raise InvalidInput(_("A size limit needs a fixed directory on a mounted volume."), field="size_limit")
        if not directory:
            text = _("This limit would apply to the whole volume. Set it on the volume's “Quotas” tab.")
            raise InvalidInput(text, field="size_limit")
        return _as_change(quotas.size_limit_plans(f"/{directory}", size))

    def prepare_user_limits(self, directory: str, quotas: VolumeQuotas | None = None) -> SizeLimitChange:
        if quotas is None:
            raise InvalidInput(_("A size limit needs a fixed directory on a mounted volume."), field="user_limit")
        change = _as_change(quotas.user_limit_plans())
        text = _("GlusterFS checks the usage at intervals, so a user can exceed the limit by a few seconds of writing.")
        delay = Consequence(Severity.INFO, _("Gluster enforces limits with a delay"), text)
        return change._replace(consequences=(*change.consequences, delay))

    def moved_home_steps(self, node: str, path: str) -> list[Step]:
        argv = ("gluster", "--mode=script", "volume", "quota", self.volume, "remove", path)
        title = _("Remove the quota of {path}").format(path=path)
        is_gone = shell(_HAS_NO_QUOTA, self.volume, path, timeout=_QUOTA_TIMEOUT)
        step = Step(title, node, Command(argv, timeout=_QUOTA_TIMEOUT), driver="nodes")
        return [step.with_postconditions(command_succeeds(_("{path} has no quota").format(path=path), is_gone))]

    def previous_versions_steps(self, share: SmbShare, admin_node: ShareNode) -> list[Step]:
        from nasclustergui.subsystems.share.versions.steps import missing_version_service_steps

        if share.uses_libgfapi:
            raise InvalidInput(_("Previous versions need a mounted volume, but this share uses libgfapi."))
        self._require_snapshot_support()
        return list(missing_version_service_steps(self.state))

    def has_open_snapshots(self) -> bool:
        """A `.snaps` that the administrator has turned on is left alone."""
        is_used = any(map(has_unchecked_versions, self.state.shares_on(self.share_volume)))
        return (is_used and self.state.volumes[self.volume].serves_snapshots) or bool(self._nodes_with_snapshot_mount())

    def close_snapshots_steps(self, title: str) -> list[Step]:
        """The mounts go last, so that an interrupted run is still reported."""
        name = snapshot_mount_name(self.volume)
        unmount_title = _("Unmount {path}").format(path=mount_point(name))
        nodes = self._nodes_with_snapshot_mount()
        return [
            hide_snapshots_step(self.volume, require_admin_node(self.state).name, title),
            *(unit_step(node, unmount_title, UnitVerb.DISABLE_NOW, mount_unit(name)) for node in nodes),
        ]

    def _nodes_with_snapshot_mount(self) -> list[str]:
        path = mount_point(snapshot_mount_name(self.volume))
        readable = (node for node in self.state.clustered_nodes if not node.error)
        return [node.name for node in readable if any(mount.path == path for mount in node.mounts)]

    def _require_snapshot_support(self) -> None:
        volumes = (volume for node in self.state.nodes for volume in node.volumes if volume.name == self.volume)
        if any(volume.lacks_snapshot_support for volume in volumes):
            text = _("Snapshots of {volume} are not possible: its bricks are not on thin LVM or ZFS.")
            hint = _("Previous versions need snapshots. Turn them off, or choose another volume.")
            raise InvalidInput(text.format(volume=self.volume), hint=hint)


def _as_change(plans: Sequence[Plan]) -> SizeLimitChange:
    return SizeLimitChange(
        steps=tuple(step for plan in plans for step in plan.steps),
        consequences=tuple(consequence for plan in plans for consequence in plan.consequences),
        locked_resources=tuple(dict.fromkeys(resource for plan in plans for resource in plan.locked_resources)),
    )
