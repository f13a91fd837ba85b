"""The plan that configures a brick's file system to be mounted at boot."""

from __future__ import annotations

from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.fstab import BOOT_OPTIONS, WRITE_FSTAB_SCRIPT
from nasclustergui.subsystems.gluster.boot.model import BootObstacle, MountEntry, MountFacts, ObstacleCause
from nasclustergui.subsystems.gluster.plans.steps import DRIVER, timestamp_suffix
from nasclustergui.subsystems.gluster.pool import shell_command


def has_remedy(obstacle: BootObstacle) -> bool:
    """Return whether `plan_mount_at_boot` can remove this reason for a missing mount."""
    by_command = (ObstacleCause.UNIT_DISABLED, ObstacleCause.ZFS_CANMOUNT, ObstacleCause.ZFS_SERVICE)
    return obstacle.cause in by_command or fstab_entry(obstacle) is not None


def plan_mount_at_boot(obstacle: BootObstacle, node: str, cluster: str) -> Plan:
    """Plan the change of fstab, systemd or ZFS that removes the obstacle. Nothing is mounted or unmounted."""
    mount = obstacle.mount
    match obstacle.cause:
        case ObstacleCause.UNIT_DISABLED:
            step = _enable_step(node, mount.unit)
        case ObstacleCause.ZFS_SERVICE:
            step = _enable_step(node, "zfs-mount.service", "zfs.target")
        case ObstacleCause.ZFS_CANMOUNT:
            step = _canmount_step(node, mount)
        case _:
            step = _fstab_step(node, obstacle)
    description = _("{path} is mounted at boot").format(path=mount.target)
    step = step.with_postconditions(Postcondition(description, "mounted_at_boot", {"path": mount.target}))
    return Plan(
        title=_("Mount {path} at boot on {node}").format(path=mount.target, node=node),
        cluster=cluster,
        steps=(step,),
        consequences=(Consequence(Severity.OK, _("Nothing is mounted or unmounted now; the bricks keep running")),),
        undo_text=step.undo_text,
        confirmation_name=node,
        locked_resources=(resource_path("node", node, "mounts"),),
        estimated_seconds=2.0,
        icon="hard-drive",
    )


def fstab_entry(obstacle: BootObstacle) -> MountEntry | None:
    """Return the entry that restores the current mount, or None if fstab is not the cause or no stable name
    is known.
    """
    mount = obstacle.mount
    if obstacle.cause is ObstacleCause.NOAUTO and mount.fstab_entry is not None:
        remaining_options = tuple(option for option in mount.fstab_entry.options if option != "noauto")
        return replace(mount.fstab_entry, options=tuple(dict.fromkeys((*remaining_options, *BOOT_OPTIONS))))
    in_fstab = obstacle.cause is ObstacleCause.OTHER_SOURCE and mount.unit_entry is None
    if obstacle.cause is not ObstacleCause.NOT_CONFIGURED and not in_fstab:
        return None
    if mount.bind_source_path:
        return MountEntry(mount.bind_source_path, "none", ("bind", *BOOT_OPTIONS))
    fstype = mount.current_mount.fstype
    if mount.fsroot != "/" and fstype != "btrfs":
        return None
    options = (*(option for option in mount.current_mount.options if option != "seclabel"), *BOOT_OPTIONS)
    if mount.backing_file:
        return MountEntry(mount.backing_file, fstype, ("loop", *options))
    if fstype == "zfs":
        return (
            MountEntry(mount.current_mount.source, fstype, BOOT_OPTIONS)
            if mount.zfs_properties.get("mountpoint") == "legacy"
            else None
        )
    return MountEntry(f"UUID={mount.tags['UUID']}", fstype, options) if "UUID" in mount.tags else None


def _fstab_step(node: str, obstacle: BootObstacle) -> Step:
    entry = fstab_entry(obstacle)
    if entry is None:
        raise InvalidInput(_("The mount of {path} must be configured manually.").format(path=obstacle.mount.target))
    target = _escape_field(obstacle.mount.target)
    line = f"{_escape_field(entry.source)} {target} {entry.fstype} {_escape_field(','.join(entry.options))} 0 0"
    backup = f"/etc/fstab.before-{timestamp_suffix()}"
    return Step(
        title=_("Write to /etc/fstab: {line}").format(line=line),
        node=node,
        command=shell_command(WRITE_FSTAB_SCRIPT, target, line, backup),
        driver=DRIVER,
        risk=Risk.CAUTION,
        undo_text=_("The previous file is kept as {name}").format(name=backup),
    )


def _enable_step(node: str, *units: str) -> Step:
    return Step(
        title=_("Enable {unit}").format(unit=units[0]),
        node=node,
        command=Command(("systemctl", "enable", "--", *units)),
        driver=DRIVER,
        undo_text=_("Reversible"),
        undo_command=Command(("systemctl", "disable", "--", units[0])),
    )


def _canmount_step(node: str, mount: MountFacts) -> Step:
    dataset = mount.current_mount.source
    previous = mount.zfs_properties.get("canmount", "noauto")
    return Step(
        title=_("Set canmount=on for {dataset}").format(dataset=dataset),
        node=node,
        command=Command(("zfs", "set", "canmount=on", dataset)),
        driver=DRIVER,
        undo_text=_("Reversible"),
        undo_command=Command(("zfs", "set", f"canmount={previous}", dataset)),
    )


def _escape_field(field: str) -> str:
    """Escape an fstab field: white space and backslashes are written in octal."""
    return "".join(f"\\{ord(char):03o}" if char in " \t\n\\" else char for char in field)
