"""Commands that prepare a machine for joining: add names to /etc/hosts and move leftover state aside.

Each command has a counterpart that undoes it. Old GlusterFS and etcd data is only renamed, never deleted.
"""

from collections.abc import Iterable, Mapping

from nasclustergui.core.command import Command
from nasclustergui.core.resources import load_script
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell

ADD_HOSTS_SCRIPT = with_replace_file(load_script("joining", "add_hosts.sh"))
REMOVE_HOSTS_SCRIPT = with_replace_file(
    r'for name do replace_file /etc/hosts sed "/ $name # nascluster\$/d" /etc/hosts || exit; done'
)
_MOVE_GLUSTER_STATE = load_script("joining", "move_gluster_state.sh")
_START_GLUSTERD = "systemctl reset-failed glusterd 2>/dev/null; systemctl start glusterd\n"
ASIDE_GLUSTER_SCRIPT = f"""[ ! -e "$1" ] || {{ echo "$1 exists already" >&2; exit 1; }}
aside=$1; {_MOVE_GLUSTER_STATE}{_START_GLUSTERD}"""
RESTORE_GLUSTER_SCRIPT = f"""[ -d "$1" ] || {{ echo "there is no $1" >&2; exit 1; }}
aside=$1.undone; {_MOVE_GLUSTER_STATE}for part in "$1"/* "$1"/.[!.]*; do \
[ ! -e "$part" ] || mv "$part" . || exit 1; done
rmdir "$1"
{_START_GLUSTERD}"""
ASIDE_ETCD_SCRIPT = r"""[ ! -e "$2" ] || { echo "$2 exists already" >&2; exit 1; }
systemctl disable --now etcd; mv "$1" "$2"
"""
RESTORE_ETCD_SCRIPT = r"""[ ! -e "$1" ] || { echo "$1 exists again" >&2; exit 1; }
mv "$2" "$1" || exit 1
[ -z "$3" ] || systemctl enable --now etcd
"""


def add_hosts_command(addresses: Mapping[str, str]) -> Command:
    """Return the command that appends marked entries to /etc/hosts. `addresses` maps names to addresses."""
    return shell(ADD_HOSTS_SCRIPT, *(word for name, address in addresses.items() for word in (address, name)))


def remove_hosts_command(names: Iterable[str]) -> Command:
    """Return the command that removes the marked entries for these names from /etc/hosts."""
    return shell(REMOVE_HOSTS_SCRIPT, *names)


def move_gluster_state_command(backup_dir: str) -> Command:
    """Return the command that stops glusterd, moves its state to `backup_dir` and starts it again.

    Afterwards the machine has a new UUID and knows no pool or volumes.
    """
    return shell(ASIDE_GLUSTER_SCRIPT, backup_dir, timeout=90.0)


def restore_gluster_command(backup_dir: str) -> Command:
    """Return the command that restores glusterd's state. State created in the meantime moves to
    `backup_dir`.undone.
    """
    return shell(RESTORE_GLUSTER_SCRIPT, backup_dir, timeout=90.0)


def move_etcd_data_command(data_dir: str, backup_dir: str) -> Command:
    """Return the command that stops and disables etcd, and renames its data directory to `backup_dir`."""
    return shell(ASIDE_ETCD_SCRIPT, data_dir, backup_dir, timeout=60.0)


def restore_etcd_command(data_dir: str, backup_dir: str, was_running: bool) -> Command:
    return shell(RESTORE_ETCD_SCRIPT, data_dir, backup_dir, "ran" if was_running else "", timeout=60.0)
