"""Put a saved line back into /etc/fstab."""

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.resources import load_script
from nasclustergui.machines.fstab import WRITE_FSTAB_SCRIPT, unescape_mount_path
from nasclustergui.machines.scripts import shell

# The second script needs the mount point in the notation of /etc/fstab.
_ADD_MOUNT = load_script("disks", "add_mount_point.sh") + 'set -- "$4" "$2" "$3"\n' + WRITE_FSTAB_SCRIPT


def restore_fstab_step(node: str, line: str) -> Step:
    path = line.split()[1].rstrip("/")
    write = shell(_ADD_MOUNT, unescape_mount_path(path), line, "/etc/fstab.before-restore", path)
    expected = _("/etc/fstab lists {path}").format(path=path)
    is_listed = command_succeeds(expected, Command(("grep", "-qxF", "--", line, "/etc/fstab")))
    return Step(_("Add {path} to /etc/fstab").format(path=path), node, write, driver="nodes").with_postconditions(
        is_listed
    )
