"""Generate the fstab(5) line or systemd.mount(5) unit that mounts a volume on a client. Nothing is executed."""

import re
import shlex
from dataclasses import dataclass

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.subsystems.gluster.model import GlusterState, PeerState
from nasclustergui.subsystems.gluster.placement import preferred_host_name

DEBIAN_PACKAGE = "glusterfs-client"  # also on Ubuntu
RPM_PACKAGE = "glusterfs-fuse"  # Fedora, RHEL and SUSE
_NEEDS_ESCAPE = re.compile(rb"[^A-Za-z0-9:_.]")  # characters that must be escaped in a unit name


@dataclass(frozen=True)
class ClientMount:
    """The mount of a volume on a client.

    Attributes:
        servers: At least one. The client fetches the volfile from the first server that is reachable.
        mount_point: The mount point, as returned by `validate_mount_point`.
    """

    volume: str
    servers: tuple[str, ...]
    mount_point: str

    @property
    def source(self) -> str:
        """The mount source, such as "node1:/data"."""
        return f"{self.servers[0]}:/{self.volume}"

    @property
    def options(self) -> str:
        """The mount options: wait for the network, and use all other nodes as backup volfile servers."""
        others = ":".join(f"[{name}]" if ":" in name else name for name in self.servers[1:])
        return "_netdev" + (f",backup-volfile-servers={others}" if others else "")

    @property
    def mount_command(self) -> str:
        """The command that mounts the volume until the client reboots."""
        return shlex.join(("mount", "-t", "glusterfs", self.source, self.mount_point))

    @property
    def fstab_line(self) -> str:
        """The fstab line. Nothing needs escaping, because `validate_mount_point` rejects white space."""
        return f"{self.source} {self.mount_point} glusterfs defaults,{self.options} 0 0"

    @property
    def fstab_command(self) -> str:
        """The command that mounts the volume after the fstab line has been added."""
        point = shlex.quote(self.mount_point)
        return f"mkdir -p {point} && mount {point}"

    @property
    def unit_name(self) -> str:
        """The unit name that systemd requires for this mount point."""
        return unit_name(self.mount_point)

    @property
    def unit_file(self) -> str:
        """The content of the unit file. "%" is escaped because it starts a specifier."""
        source, mount_point, options = (
            text.replace("%", "%%") for text in (self.source, self.mount_point, self.options)
        )
        return f"""[Unit]
Description=GlusterFS volume {self.volume}

[Mount]
What={source}
Where={mount_point}
Type=glusterfs
Options={options}

[Install]
WantedBy=remote-fs.target
"""

    @property
    def unit_command(self) -> str:
        """The command that mounts the volume now and at every boot, after the unit file has been saved."""
        return f"systemctl daemon-reload && systemctl enable --now {shlex.quote(self.unit_name)}"


def build_client_mount(volume: str, state: GlusterState, point: str) -> ClientMount:
    """Build the mount with all nodes of the pool as servers, starting with those that hold the volume's bricks.

    Raises InvalidInput for the field "point".
    """
    volume_state = state.volume(volume)
    bricks = [brick.host for brick in volume_state.bricks] if volume_state is not None else []
    usable = [peer for peer in state.peers if peer.state in (PeerState.CONNECTED, PeerState.DISCONNECTED)]
    names = [preferred_host_name(peer, state) for peer in usable]
    ordered = sorted(names, key=lambda name: bricks.index(name) if name in bricks else len(bricks))
    return ClientMount(volume, tuple(dict.fromkeys(ordered)), validate_mount_point(point))


def unit_name(path: str) -> str:
    """Return the same name as `systemd-escape --path --suffix=mount`. See systemd.unit(5) for the rules."""
    parts = [part for part in path.encode().split(b"/") if part]
    escaped = b"-".join(_NEEDS_ESCAPE.sub(lambda match: rb"\x%02x" % ord(match[0]), part) for part in parts).decode()
    if escaped.startswith("."):
        escaped = rf"\x2e{escaped[1:]}"
    return f"{escaped or '-'}.mount"


# mount.glusterfs passes the mount point on without quoting, so the shell splits it at spaces and expands "*" and "?".
# No escaping in fstab or in a unit can prevent that.
ALLOWED_PUNCTUATION = frozenset("/-_.+=@,~:%")


def validate_mount_point(path: str) -> str:
    """Return the mount point without redundant slashes. Raises InvalidInput for the field "point"."""
    path = path.strip()
    if not path.startswith("/"):
        raise _invalid(_("The directory must start with /."))
    parts = [part for part in path.split("/") if part]
    if not parts or {".", ".."} & set(parts):
        raise _invalid(_("Enter a directory other than /, without “.” or “..”."))
    invalid_char = next((char for char in path if not (char.isalnum() or char in ALLOWED_PUNCTUATION)), "")
    if invalid_char.isspace():
        raise _invalid(_("GlusterFS cannot mount on a directory with a space in its name."))
    if invalid_char:
        text = _("GlusterFS cannot mount on a directory with “{character}” in its name.")
        raise _invalid(text.format(character=printable(invalid_char)))
    return "/" + "/".join(parts)


def _invalid(message: str) -> InvalidInput:
    return InvalidInput(message, field="point")
