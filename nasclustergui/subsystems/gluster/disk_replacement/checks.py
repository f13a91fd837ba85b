"""The preconditions for resetting or replacing a brick."""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.subsystems.gluster.bricks.checks import NotOnlyGoodCopy
from nasclustergui.subsystems.gluster.disk_replacement.model import BrickStorageState, DirectoryState
from nasclustergui.subsystems.gluster.disk_replacement.storage import inspect_path
from nasclustergui.subsystems.gluster.pool import Pool


@stored_as(mount_point="mount")
@dataclass(frozen=True)
class DiskCheck(Check[Pool]):
    node: str
    path: str
    mount_point: str
    device: str

    def describe_disk_change(self, storage: BrickStorageState) -> str:
        mount = storage.mount
        text = ""
        if storage.directory_state is DirectoryState.UNREADABLE:
            text = _("The disk at {path} on {node} returns errors: {error}.")
        elif mount is None or mount.mount_point != self.mount_point:
            text = _("There is no longer a disk mounted at {mount} on {node}.")
        elif mount.device != self.device:
            text = _("A different disk is now mounted at {mount} on {node}: {device}.")
        elif storage.read_only:
            text = _("The disk at {mount} on {node} is now read-only.")
        device = mount.device if mount else ""
        return text.format(node=self.node, path=self.path, mount=self.mount_point, error=storage.error, device=device)


@stored_as(directory_state="directory", has_old_content="occupied")
@dataclass(frozen=True)
class DiskUnchanged(DiskCheck, precondition="disk_as_seen"):
    """The path has the same disk and content as when the plan was made."""

    directory_state: DirectoryState
    volume_id: str
    has_old_content: bool

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        storage = inspect_path(pool, self.node, self.path, job)
        current = (storage.directory_state, storage.volume_id, storage.has_old_content)
        planned = (self.directory_state, self.volume_id, self.has_old_content)
        text = _("{path} on {node} has changed since the plan was made.").format(path=self.path, node=self.node)
        return self.describe_disk_change(storage) or ("" if current == planned else text)


class DiskReady(DiskCheck, precondition="disk_ready"):
    """The path is an empty directory on the planned disk. GlusterFS would accept the system disk or old files."""

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        storage = inspect_path(pool, self.node, self.path, job)
        empty = storage.directory_state is DirectoryState.PRESENT and not storage.has_old_content
        text = _("{path} on {node} is not the empty directory that was prepared.")
        return self.describe_disk_change(storage) or ("" if empty else text.format(path=self.path, node=self.node))


class DiskMounted(DiskCheck, precondition="disk_mounted"):
    """The path is on the planned disk, which may have failed."""

    def find_difference(self, pool: Pool, step: Step, job: Job) -> str:
        mount = inspect_path(pool, self.node, self.path, job).mount
        if mount is not None and (mount.mount_point, mount.device) == (self.mount_point, self.device):
            return ""
        return _("{path} on {node} is not on {device}.").format(path=self.path, node=self.node, device=self.device)


@stored_as(bricks="old")
class OldBrickNotOnlyGoodCopy(NotOnlyGoodCopy, precondition="disk_not_only_copy"):
    """The same check for a step whose argument "bricks" names the replacement."""
