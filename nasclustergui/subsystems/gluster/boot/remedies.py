"""Explains why a file system is not mounted at boot, and whether a plan can change that."""

from dataclasses import replace

from nasclustergui.core.i18n import _
from nasclustergui.machines.fstab import BOOT_OPTIONS
from nasclustergui.subsystems.gluster.boot.model import BootObstacle, MountEntry, ObstacleCause


def has_remedy(obstacle: BootObstacle) -> bool:
    """Return whether `plan_mount_at_boot` can remove this reason for a missing mount."""
    by_command = (ObstacleCause.UNIT_DISABLED, ObstacleCause.ZFS_CANMOUNT, ObstacleCause.ZFS_SERVICE)
    return obstacle.cause in by_command or fstab_entry(obstacle) is not None


def fstab_entry(obstacle: BootObstacle) -> MountEntry | None:
    """Return the entry that restores the current mount, or None if fstab is not the cause or no stable name
    is known.
    """
    mount = obstacle.mount
    if obstacle.cause is ObstacleCause.NOAUTO and mount.fstab_entry is not None:
        remaining_options = tuple(option for option in mount.fstab_entry.options if option != "noauto")
        return replace(mount.fstab_entry, options=tuple(dict.fromkeys((*remaining_options, *BOOT_OPTIONS))))
    if obstacle.cause is ObstacleCause.SHARED_UUID and mount.fstab_entry is not None and mount.stable_source:
        return replace(mount.fstab_entry, source=mount.stable_source)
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
    return MountEntry(mount.stable_source, fstype, options) if mount.stable_source else None


def explain_obstacle(obstacle: BootObstacle) -> tuple[str, str]:
    """Return the cause and the remedy, one sentence each."""
    texts = {
        ObstacleCause.NOT_CONFIGURED: (
            _("{target} is neither in /etc/fstab nor mounted by an enabled mount unit."),
            _("Add the file system to /etc/fstab."),
        ),
        ObstacleCause.NOAUTO: (_("{target} has the option noauto in /etc/fstab."), _("Remove that option.")),
        ObstacleCause.OTHER_SOURCE: (
            _("{target} is configured to mount {configured}, but something else is currently mounted there."),
            _("Correct its entry in /etc/fstab or its mount unit."),
        ),
        ObstacleCause.SHARED_UUID: (
            _("{target} is mounted by a UUID or label that its snapshots share, so one may be mounted instead."),
            _("Mount it by the name of its logical volume."),
        ),
        ObstacleCause.UNIT_DISABLED: (_("The mount unit {unit} is not enabled."), _("Run: systemctl enable {unit}")),
        ObstacleCause.UNIT_MASKED: (_("The mount unit {unit} is masked."), _("Run: systemctl unmask {unit}")),
        ObstacleCause.COVERED: (
            _("/etc/fstab mounts {subject} over the brick, whose files are currently on {target}."),
            _("Move the brick to that disk, or remove the entry."),
        ),
        ObstacleCause.VOLATILE: (
            _("{target} is an in-memory file system: its files are lost on reboot."),
            _("Replace the brick with one on a disk."),
        ),
        ObstacleCause.ZFS_CANMOUNT: (
            _("The ZFS dataset {source} is not mounted automatically."),
            _("Run: zfs set canmount=on {source}"),
        ),
        ObstacleCause.ZFS_SERVICE: (
            _("zfs-mount.service is not enabled, so nothing mounts {target}."),
            _("Run: systemctl enable zfs-mount.service zfs.target"),
        ),
        ObstacleCause.NOT_IN_CRYPTTAB: (
            _("{target} is on the encrypted device {subject}, which /etc/crypttab does not open at boot."),
            _("Add it to /etc/crypttab, with a key file and without noauto."),
        ),
        ObstacleCause.NEEDS_PASSPHRASE: (
            _("{target} is on {subject}, which is encrypted and asks for a passphrase at boot."),
            _("Configure a key file, or be at the console during the reboot."),
        ),
    }
    mount = obstacle.mount
    entry = mount.fstab_entry or mount.unit_entry
    values = {
        "target": mount.target,
        "source": mount.current_mount.source,
        "configured": entry.source if entry else "",
        "unit": mount.unit,
        "subject": obstacle.subject,
    }
    text, advice = texts[obstacle.cause]
    return text.format(**values), advice.format(**values)
