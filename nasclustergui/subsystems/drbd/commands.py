"""The commands that change a resource on a node."""

from nasclustergui.core.command import Command
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.drbd.model import Mount, Peer, Resource, ResourceRole, Volume

STATE_CHANGE_TIMEOUT = 180.0  # A state change waits for the peer, and possibly for a fencing handler.
FILE_SYSTEM_TIMEOUT = 1800.0  # Unmounting writes all cached data, and mounting may replay a journal.

# Both scripts do nothing if their goal is reached, so that they can roll back a step that was interrupted.
_MOUNT = """! findmnt --source "$1" --mountpoint "$2" >/dev/null || exit 0
! mountpoint -q "$2" || { echo "Another file system is mounted at $2." >&2; exit 1; }
mkdir -p "$2" && mount "$5" -t "$3" -o "$4" "$1" "$2\""""
# A running probe holds the lock, and would make the file system busy. See resources/probes/probe_drbd.py.
_UNMOUNT = """findmnt --source "$1" --mountpoint "$2" >/dev/null || exit 0
[ "$(findmnt -n --mountpoint "$2" | wc -l)" = 1 ] || { echo "Another file system is mounted at $2." >&2; exit 1; }
{ flock -w 20 9; umount "$2"; } 9<"/sys/block/${1##*/}\""""
# The complete output contains the shared secret, so it must not leave the node.
_READ_OPTION = """drbdsetup show --show-defaults "$1" |
  sed -n "s/^[[:space:]]*$2[[:space:]]*\\([^;]*\\);.*/\\1/p" | tr -d '"' | sort -u"""


def drbdadm(resource: Resource, *arguments: str, volume: int | None = None, peer: Peer | None = None) -> Command:
    """Return `drbdadm ARGUMENTS RESOURCE`, optionally for one volume or, with DRBD 9, for one connection."""
    target = resource.drbd_name
    if peer:
        target += f":{_peer_name(resource, peer)}"
    if volume is not None:
        target += f"/{volume}"
    return Command(("drbdadm", *arguments, target), timeout=STATE_CHANGE_TIMEOUT)


def _peer_name(resource: Resource, peer: Peer) -> str:
    """Return the peer's host name if it has one, because drbdadm 9.34 crashes on a connection's own name."""
    host = resource.replica(peer.node).host_config
    if host and host.names and peer.connection_name not in host.names:
        return host.names[0]
    return peer.connection_name


def first_sync(resource: Resource, volume: int, *, is_version_9: bool) -> Command:
    """Return the command that copies a new volume from the primary, on which DRBD 9 ignores `primary --force`."""
    if is_version_9:
        return drbdadm(resource, "new-current-uuid", "--force-resync", volume=volume)
    return drbdadm(resource, "primary", "--force", volume=volume)


def up_with_rollback(resource: Resource) -> Command:
    """Return the command that brings up a new resource. If `drbdadm up` alone fails, it leaves a part of it running."""
    return shell('drbdadm up "$1" || { drbdadm down "$1"; exit 1; }', resource.drbd_name, timeout=STATE_CHANGE_TIMEOUT)


def change_role_with_rollback(resource: Resource, role: ResourceRole, *options: str) -> Command:
    """Return a role change for several volumes. DRBD 8.4 changes one at a time, and stops at the first failure."""
    script = 'drbdadm "$@" || { drbdadm secondary "$2"; exit 1; }'
    if role is ResourceRole.SECONDARY:
        script = 'drbdadm "$@" || { drbdadm primary "$2"; exit 1; }'
    return shell(script, role.lower(), resource.drbd_name, *options, timeout=STATE_CHANGE_TIMEOUT)


def verify(resource: Resource, volume: Volume, option: str, *, peer: Peer, is_version_9: bool) -> Command:
    """Return the command that starts a verification, or moves its stop sector, which 8.4's drbdadm cannot do.

    Without the peer's name, DRBD 9 would try all peers and fail at the first diskless one.
    """
    if is_version_9:
        return drbdadm(resource, "verify", option, volume=volume.number, peer=peer)
    return Command(("drbdsetup", "verify", str(volume.minor), option), timeout=STATE_CHANGE_TIMEOUT)


def mount(device: str, target: Mount) -> Command:
    mode = "-r" if target.is_read_only else "-w"  # Without -w, mount falls back to read-only if auto-promote fails.
    return shell(_MOUNT, device, target.path, target.file_system, target.options, mode, timeout=FILE_SYSTEM_TIMEOUT)


def unmount(device: str, target: Mount) -> Command:
    return shell(_UNMOUNT, device, target.path, timeout=FILE_SYSTEM_TIMEOUT)


def find_mount(device: str, target: Mount) -> Command:
    return Command(("findmnt", "--source", device, "--mountpoint", target.path), read_only=True)


def read_running_option(resource: Resource, option: str) -> Command:
    return shell(_READ_OPTION, resource.drbd_name, option).as_side_effect_free()


def edit_configuration(file: str, resource: Resource, action: str, *arguments: str) -> Command:
    """Return the command that edits a file on the node. See resources/drbd/edit_config.pl for the actions."""
    script = load_compact_script("drbd", "edit_config.pl")
    return Command(("perl", "-e", script, file, resource.drbd_name, action, *arguments), timeout=STATE_CHANGE_TIMEOUT)
