"""Postconditions of the steps that prepare a machine for joining, and of their undo steps."""

from collections.abc import Iterable, Mapping

from nasclustergui.core.i18n import _
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.machines.scripts import shell

# On failure, each script prints what it found instead.
_RESOLVES = r"""while [ "$2" ]; do
  getent ahosts "$1" | cut -d' ' -f1 | grep -qxF -- "$2" || { echo "$1: $(getent hosts "$1" || echo -)"; exit 1; }
  shift 2
done"""
_NOT_IN_HOSTS = 'for name do ! grep -F -- " $name # nascluster" /etc/hosts || exit 1; done'
_ETCD_DATA_IS_MOVED = """ls -d -- "$2" >/dev/null || exit 1
[ ! -e "$1" ] || { ls -d -- "$1"; exit 1; }
! systemctl is-active etcd"""
_GLUSTERD_IS_RESET = """ls -d -- "$1" >/dev/null || exit 1
! find /var/lib/glusterd/peers /var/lib/glusterd/vols -mindepth 1 -maxdepth 1 2>/dev/null | grep ."""
_RENAMED_BACK = """ls -d -- "$1" >/dev/null || exit 1
[ ! -e "$2" ] || { ls -d -- "$2"; exit 1; }"""


def names_resolve(node: str, addresses: Mapping[str, str]) -> Postcondition:
    description = _("{node} resolves {names}").format(node=node, names=", ".join(addresses))
    words = (word for pair in addresses.items() for word in pair)
    return command_succeeds(description, shell(_RESOLVES, *words), timeout=5.0)


def names_are_removed(node: str, names: Iterable[str]) -> Postcondition:
    listed = list(names)
    description = _("/etc/hosts on {node} has no added entry for {names}").format(node=node, names=", ".join(listed))
    return command_succeeds(description, shell(_NOT_IN_HOSTS, *listed), timeout=2.0)


def etcd_data_is_moved(data_dir: str, backup_path: str) -> Postcondition:
    description = _("The old etcd is stopped, and its data is in {path}").format(path=backup_path)
    return command_succeeds(description, shell(_ETCD_DATA_IS_MOVED, data_dir, backup_path))


def glusterd_is_reset(backup_path: str) -> Postcondition:
    description = _("glusterd has no peers or volumes, and its old state is in {path}").format(path=backup_path)
    return command_succeeds(description, shell(_GLUSTERD_IS_RESET, backup_path))


def is_renamed_back(path: str, backup_path: str) -> Postcondition:
    description = _("{path} is restored").format(path=path)
    return command_succeeds(description, shell(_RENAMED_BACK, path, backup_path))


def file_is_private(path: str) -> Postcondition:
    description = _("{path} exists and is readable by root only").format(path=path)
    return command_succeeds(
        description, shell('test -s "$1" && stat -c "%U %a" -- "$1"', path), expected_output="root 600"
    )
