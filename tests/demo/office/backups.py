"""The demo's snapshots and backups."""

from pathlib import Path

from tests.demo.office.commands import change
from tests.demo.office.names import ARCHIVE, BACKUP_DISK, PROJECTS
from tests.demo.office.setup import LOST_FOLDER, gluster, write_document
from tests.lab import disks
from tests.lab.backup_commands import password_option, save_sheet
from tests.lab.cluster import Lab
from tests.lab.paths import node_name

JOB = "office"
DISK_MB = 4096


def set_up_backups(lab: Lab, profile: Path) -> None:
    """Make two backups and two snapshots, between which a file changes. Then delete a folder."""
    device = disks.add_blank(lab.spec, 1, DISK_MB, BACKUP_DISK)
    lab.exec(1, "mkfs.ext4", "-q", "-L", "backup", device)
    uuid = lab.exec(1, "blkid", "-p", "-o", "value", "-s", "UUID", device).stdout.strip()
    target = (f"--target=disk:{uuid}/{JOB}", f"--node={node_name(1)}", password_option(lab, "not-in-the-recording"))
    change(profile, "backup", "create", JOB, f"--volume={ARCHIVE}", f"--volume={PROJECTS}", *target)
    for snapshot, size in (("before-update", 1_450_000), ("weekly", 1_520_000)):
        change(profile, "backup", "run", JOB)
        gluster(lab, "snapshot", "create", snapshot, PROJECTS, "no-timestamp")
        write_document(lab, PROJECTS, "town-hall/budget.ods", size)
    gluster(lab, "snapshot", "activate", "weekly")
    change(profile, "backup", "drill", JOB)
    save_sheet(lab, JOB)
    lab.exec(1, "rm", "-r", f"/mnt/{PROJECTS}/{LOST_FOLDER}")
