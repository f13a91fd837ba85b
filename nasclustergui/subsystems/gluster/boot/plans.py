"""The plan that configures a brick's file system to be mounted at boot."""

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.resource_paths import resource_path
from nasclustergui.machines.fstab import WRITE_FSTAB_SCRIPT
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_command
from nasclustergui.subsystems.gluster.boot.checks import MountedAtBoot
from nasclustergui.subsystems.gluster.boot.model import BootObstacle, MountFacts, ObstacleCause
from nasclustergui.subsystems.gluster.boot.remedies import fstab_entry
from nasclustergui.subsystems.gluster.plans.steps import DRIVER, timestamp_suffix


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
            step = fstab_step(node, obstacle)
    description = _("{path} is mounted at boot").format(path=mount.target)
    step = step.with_postconditions(MountedAtBoot(mount.target).as_postcondition(description))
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


def fstab_step(node: str, obstacle: BootObstacle) -> Step:
    entry = fstab_entry(obstacle)
    if entry is None:
        raise InvalidInput(_("The mount of {path} must be configured manually.").format(path=obstacle.mount.target))
    target = _escape_field(obstacle.mount.target)
    line = f"{_escape_field(entry.source)} {target} {entry.fstype} {_escape_field(','.join(entry.options))} 0 0"
    backup = f"/etc/fstab.before-{timestamp_suffix()}"
    return Step(
        title=_("Write to /etc/fstab: {line}").format(line=line),
        node=node,
        command=shell(WRITE_FSTAB_SCRIPT, target, line, backup),
        driver=DRIVER,
        risk=Risk.CAUTION,
        undo_text=_("The previous file is kept as {name}").format(name=backup),
    )


def _enable_step(node: str, *units: str) -> Step:
    return Step(
        title=_("Enable {unit}").format(unit=units[0]),
        node=node,
        command=unit_command(UnitVerb.ENABLE, *units),
        driver=DRIVER,
        undo_text=_("Reversible"),
        undo_command=unit_command(UnitVerb.DISABLE, units[0]),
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
