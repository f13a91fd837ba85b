"""The steps that mount the surviving bricks, and later the volumes."""

from collections.abc import Iterator, Sequence
from functools import partial

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.machines.block_devices import commands
from nasclustergui.machines.block_devices.bricks import read_brick_directories, search_bricks
from nasclustergui.machines.block_devices.remount import LVM_PACKAGES, activate_lvm_step
from nasclustergui.machines.fstab import BOOT_OPTIONS, unescape_mount_path
from nasclustergui.machines.fstab_steps import restore_fstab_step
from nasclustergui.machines.packages import install_step
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Node
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.backup import RestoreSteps, RestoreTarget
from nasclustergui.subsystems.gluster.backup.disks import (
    LocatedBrick,
    MachineDisks,
    SavedBrick,
    check_other_bricks,
    locate_bricks,
    require_current_layout,
)

# The bricks are still starting.
_MOUNT_VOLUME = 'for try in $(seq 40); do mountpoint -q "$1" && exit; mount "$1" || sleep 3; done; mountpoint "$1"'


def read_pool_steps(cluster: Cluster, target: RestoreTarget, job: Job) -> RestoreSteps:
    job.report_progress(_("Looking for the bricks…"))
    bricks = [
        SavedBrick.parse(node, line) for node, saved in target.saved.items() for line in saved.facts.get("brick", ())
    ]
    for brick in bricks:
        _require_restorable(brick, target)
    machines = gather_or_raise({name: partial(_read_disks, cluster.nodes[name], bricks) for name in target.saved}, job)
    located = locate_bricks(bricks, machines)
    left_out = check_other_bricks(located, machines, target.created_at)
    require_current_layout(located)
    steps: list[Step] = []
    for node, disks in machines.items():
        if disks.search.inactive_lvm:
            steps += (install_step(node, LVM_PACKAGES), activate_lvm_step(node, disks.search.inactive_lvm))
        by_mount_point = {item.saved.mount_point: item for item in located if item.saved.node == node}
        steps += (step for path in sorted(by_mount_point) for step in _disk_steps(by_mount_point[path]))
    return RestoreSteps(preparation=tuple(steps), consequences=tuple(map(_describe, located)), left_out=tuple(left_out))


def _require_restorable(brick: SavedBrick, target: RestoreTarget) -> None:
    target.require_address(brick.node, brick.host)
    if "/run/gluster/snaps/" in brick.path:
        text = _("{brick} was restored from a snapshot, so it cannot be mounted again automatically.")
        raise InvalidInput(text.format(brick=brick.name))


def _read_disks(node: Node, bricks: Sequence[SavedBrick], job: Job) -> MachineDisks:
    paths = [brick.path for brick in bricks if brick.node == node.name]
    # Sampling the files of every snapshot would take too long. Such bricks are sampled once they are mounted.
    search = search_bricks(node, job, with_samples=not any(brick.is_on_lvm for brick in bricks))
    return MachineDisks(search, read_brick_directories(node, paths, job))


def _describe(item: LocatedBrick) -> Consequence:
    if item.directory is None:
        title = _("Bricks on logical volumes can only be checked after LVM has been installed")
        return Consequence(Severity.INFO, title, _("If they do not match the backup, the restore stops there."))
    disk = item.filesystem.device if item.filesystem else item.saved.mount_point
    return Consequence(Severity.OK, _("{brick} was found on {disk}").format(brick=item.saved.name, disk=disk))


def _disk_steps(item: LocatedBrick) -> Iterator[Step]:
    filesystem = item.filesystem
    if filesystem is None:
        return
    node = item.saved.node
    path = item.saved.mount_point
    # The snapshots of a logical volume have its UUID.
    source = filesystem.device if filesystem.device.startswith("/dev/mapper/") else f"UUID={filesystem.uuid}"
    options = ",".join(dict.fromkeys((*filter(None, item.saved.mount_options.split(",")), *BOOT_OPTIONS)))
    yield restore_fstab_step(node, f"{source} {path} {filesystem.type} {options} 0 0")
    if filesystem.mount_point != path:
        names = {"disk": filesystem.device, "path": path}
        expected = _("{disk} is mounted at {path}").format(**names)
        is_mounted = command_succeeds(expected, commands.read_mounted_uuid(path), expected_output=filesystem.uuid)
        title = _("Mount {disk} at {path}").format(**names)
        yield Step(title, node, commands.mount(path), driver="nodes").with_postconditions(is_mounted)


def client_mount_steps(_cluster: Cluster, target: RestoreTarget, _job: Job) -> RestoreSteps:
    """Restore the volumes' entries in /etc/fstab, and mount those that were mounted."""
    steps = []
    for node, saved in target.saved.items():
        for line in saved.facts.get("fstab", ()):
            source, escaped_path, *_others = line.split()
            path = unescape_mount_path(escaped_path)
            steps.append(restore_fstab_step(node, line))
            if escaped_path.rstrip("/") in saved.facts.get("mounted", ()):
                title = _("Mount volume {volume} at {path}").format(
                    volume=source.rpartition(":")[2].lstrip("/"), path=path
                )
                steps.append(Step(title, node, shell(_MOUNT_VOLUME, path, timeout=600.0), driver="nodes"))
    return RestoreSteps(after_start=tuple(steps))
