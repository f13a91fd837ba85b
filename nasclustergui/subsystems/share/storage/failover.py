"""Shares on a failover volume, which only its holder mounts and serves."""

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystem.quotas import VolumeQuotas
from nasclustergui.subsystems.share.config.domain import volume_dns_name
from nasclustergui.subsystems.share.guards import require_holder
from nasclustergui.subsystems.share.model.failover import failover_volume_id
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.share_spec import SizeLimitChange
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import DRIVER
from nasclustergui.subsystems.share.storage.interface import ShareMount, ShareStorage

# btrfs assigns new device numbers at each mount, so a file's ID could equal that of a file on another node. Despite its
# name, this adds the node to the ID and disables no lock: all clients of the volume are on one node.
FILE_ID_PARAMETERS = {"fileid:algorithm": "next_module", "fileid:nolock_all_inodes": "yes"}
_FIRST_VERSION_CLOSING_SNAPSHOTS = 3  # Of nascluster-subvolumes
_CREATE_SUBVOLUME = 'mountpoint "$1" >&2 && umask 022 && { [ -e "$2" ] || btrfs subvolume create "$2"; }'


class FailoverStorage(ShareStorage):
    def client_addresses(self) -> list[str]:
        return [self.state.require_failover_volume(self.volume).address]

    def dns_name(self) -> str:
        return volume_dns_name(self.state, self.volume)

    def working_nodes(self) -> tuple[ShareNode]:
        return (require_holder(self.state, self.volume),)

    def changing_node(self) -> ShareNode:
        return require_holder(self.state, self.volume)

    def recycle_bin_obstacle(self, share_directory: str) -> str:
        """Samba deletes a file for good if it cannot rename it, and btrfs renames none into another subvolume."""
        if share_directory:
            return ""
        return _("A share of a whole failover volume cannot have a recycle bin. Other shares' files cannot reach it.")

    def maintaining_node(self) -> str:
        return self.changing_node().name

    def usage_id(self, cluster: str) -> str:
        return failover_volume_id(self.volume, cluster)

    def problem_causes(self, directory: str = "") -> tuple[str, ...]:
        return (f"{self.share_volume.object_path}/unavailable", f"{self.share_volume.object_path}/space")

    def prepare_share(self, directory: str, admin_node: ShareNode) -> ShareMount:
        """A top-level directory becomes a subvolume, so that it can have snapshots and a limit of its own."""
        from nasclustergui.subsystems.share.holders.consequences import address_consequence

        volume = self.state.require_failover_volume(self.volume)
        (holder,) = self.working_nodes()
        path = self.share_volume.mount_point
        return ShareMount(
            holder,
            path,
            FILE_ID_PARAMETERS,
            steps=(_subvolume_step(holder.name, path, directory.partition("/")[0]),) if directory else (),
            consequences=(address_consequence(volume.address),),
        )

    def previous_versions_steps(self, share: SmbShare, admin_node: ShareNode) -> list[Step]:
        from nasclustergui.subsystems.share.subvolumes.steps import previous_versions_steps

        return previous_versions_steps(self.state, share)

    def has_open_snapshots(self) -> bool:
        volume = self.state.require_failover_volume(self.volume)
        report = volume.subvolume_report
        has_snapshots = any(subvolume.snapshots for subvolume in (volume.subvolumes or {}).values())
        return has_snapshots and report is not None and report.program_version < _FIRST_VERSION_CLOSING_SNAPSHOTS

    def close_snapshots_steps(self, title: str) -> list[Step]:
        from nasclustergui.subsystems.share.subvolumes.steps import close_snapshots_steps

        return close_snapshots_steps(self.state, self.volume, title)

    def size_limit_change(self, directory: str, size: int, quotas: VolumeQuotas | None = None) -> SizeLimitChange:
        from nasclustergui.subsystems.share.subvolumes.limit_plans import size_limit_change

        return size_limit_change(self.state, self.volume, directory, size)

    def prepare_user_limits(self, directory: str, quotas: VolumeQuotas | None = None) -> SizeLimitChange:
        from nasclustergui.subsystems.share.subvolumes.limit_plans import prepare_user_limits

        return prepare_user_limits(self.state, self.volume, directory)


def _subvolume_step(node: str, mount_point: str, name: str) -> Step:
    path = f"{mount_point}/{name}"
    command = shell(_CREATE_SUBVOLUME, mount_point, path, timeout=90.0)
    step = Step(_("Create the subvolume {path}").format(path=path), node, command, DRIVER)
    return step.with_postconditions(
        command_succeeds(_("{path} exists").format(path=path), Command(("test", "-d", path)))
    )
