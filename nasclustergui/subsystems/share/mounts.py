"""Mount the GlusterFS volumes that hold shares, now and at every boot."""

from collections.abc import Iterable
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds, unit_is_enabled
from nasclustergui.core.resources import load_script
from nasclustergui.core.share_volume import GLUSTER_ROOT, GlusterShareVolume
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell
from nasclustergui.machines.units import UnitVerb, unit_command
from nasclustergui.subsystems.share.model.nodes import ShareNode


class CacheOption(NamedTuple):
    """A mount option, with its default and the value that turns its cache off."""

    name: str
    default: str
    uncached: str


_UNIT_DIRECTORY = "/etc/systemd/system"
_SNAPSHOT_SUFFIX = ".snapshots"  # The name of a volume cannot contain a dot.
# Over TCP, a client leaves for the other peers when its glusterd stops, and never returns. `mount` cannot use a socket.
# The transport must follow the server, which resets it. The client would take the socket's path for snapd's host name.
_CLIENT = (
    "glusterfs --process-name fuse --volfile-server=/run/glusterd.socket --volfile-server-transport=unix "
    "--xlator-option=*-snapd-client.remote-host=localhost"
)
# Each of these caches can hide another node's change from the next operation. See docs/design/share-coherence.md.
CACHE_OPTIONS = (
    CacheOption("entry-timeout", default="1", uncached="0"),
    CacheOption("negative-timeout", default="0", uncached="0"),
    CacheOption("attribute-timeout", default="1", uncached="0"),
    CacheOption("xlator-option=*-md-cache.md-cache-timeout", default="1", uncached="0"),
    CacheOption("direct-io-mode", default="auto", uncached="enable"),
)
UNCACHED_OPTIONS = tuple(f"{option.name}={option.uncached}" for option in CACHE_OPTIONS)
# Unlike an entry in /etc/fstab, a service keeps trying. After a power cut, the bricks are not online at first.
_UNIT = f"""\
[Unit]
Description=GlusterFS volume %i for shares
Wants=network-online.target
After=network-online.target remote-fs.target glusterd.service
ConditionPathIsMountPoint=!{GLUSTER_ROOT}/%i
StartLimitIntervalSec=0

[Service]
Type=forking
ExecStart={_CLIENT} {{options}} --volfile-id=/%i {GLUSTER_ROOT}/%i
ExecStartPost=/usr/bin/test -d {GLUSTER_ROOT}/%i
ExecStopPost=-/bin/umount --lazy {GLUSTER_ROOT}/%i
Restart=always
RestartSec=3

[Install]
WantedBy=multi-user.target
"""
_IS_MOUNTED = (
    'findmnt -n -t fuse.glusterfs -o SOURCE --mountpoint "$1" | grep -q "[:/]$2$" && stat -f "$1" >/dev/null ||\n'
    '{ journalctl -q -n 5 -o cat -u "$3" >&2; exit 1; }'
)


def snapshot_mount_name(volume: str) -> str:
    """Return the name of the second mount through which earlier releases let Samba read the volume's snapshots."""
    return volume + _SNAPSHOT_SUFFIX


def volume_of_mount(name: str) -> str:
    return name.removesuffix(_SNAPSHOT_SUFFIX)


def mount_point(name: str) -> str:
    return GlusterShareVolume(name).mount_point


def mount_unit(name: str) -> str:
    """Return the mount's service. It fails and restarts for as long as the volume is unavailable."""
    return f"nascluster-mount@{name}.service"


def mount_steps(volume: str, nodes: Iterable[str]) -> tuple[Step, ...]:
    """Return the steps that set up the mount on these members of the pool. They are safe to repeat."""
    names = {"volume": volume, "path": mount_point(volume)}
    title = _("Mount volume {volume} at {path}").format(**names)
    unit = mount_unit(volume)
    options = " ".join(f"--{option}" for option in ("acl", *UNCACHED_OPTIONS))
    content = _UNIT.format(options=options).encode()
    script = with_replace_file(load_script("share", "mount.sh"))
    path = f"{_UNIT_DIRECTORY}/{mount_unit('')}"  # The template for all volumes
    mount = shell(script, mount_point(volume), unit, path, str(len(content)), stdin=content, timeout=120.0)
    is_mounted = command_succeeds(
        _("Volume {volume} is mounted at {path}").format(**names),
        shell(_IS_MOUNTED, mount_point(volume), volume, unit),
        timeout=90.0,
    )
    steps = (Step(title, node, mount, driver="nodes", driver_args=SHOW_STDIN) for node in nodes)
    return in_parallel(title, (step.with_postconditions(is_mounted, unit_is_enabled(unit)) for step in steps))


def unmount_command(*names: str) -> Command:
    """Return the command that reverses `mount_steps` on a node."""
    return unit_command(UnitVerb.DISABLE_NOW, *map(mount_unit, names))


def volume_root(node: ShareNode, volume: str) -> str:
    """Return where the node has mounted the whole volume, or ""."""
    paths = [
        mount.path
        for mount in node.mounts
        if mount.volume == volume and mount.is_mounted and not mount.directory and not mount.path.endswith(".snapshots")
    ]
    return mount_point(volume) if mount_point(volume) in paths else min(paths, default="")
