"""Find out which file system a container really sees behind each bind mount.

A bind mount keeps whatever was at its source when the container started. If a shared file system is mounted later, or
not at all, the container uses the directory beneath the mount point, and Docker reports nothing.
"""

import re
from collections.abc import Callable, Iterator, Sequence
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.subsystems.docker.model import BindMount, Container, DockerState

SHARED_FILESYSTEM_TYPES = frozenset(
    {
        *("nfs", "nfs4", "cifs", "smb3", "glusterfs", "fuse.glusterfs", "ceph", "fuse.ceph", "fuse.ceph-fuse"),
        *("gfs2", "ocfs2", "lustre", "virtiofs"),
    }
)
_SYSTEM_DIRECTORIES = ("/proc/", "/sys/", "/dev/", "/run/", "/var/run/", "/etc/", "/var/lib/docker/")


class MountInfo(NamedTuple):
    """A line of /proc/PID/mountinfo."""

    mount_point: str
    filesystem: str
    device: str


class BindMountReading(NamedTuple):
    """The bind mounts of a node's containers, and when to read them again (monotonic clock)."""

    next_read_at: float = 0.0
    container_ids: frozenset[str] = frozenset()
    bind_mounts: tuple[BindMount, ...] = ()


def data_binds(container: Container) -> list[tuple[str, str]]:
    """Return the source and destination of a running container's bind mounts that may hold data."""
    binds = container.binds if container.state == "running" else ()
    return [
        (source, destination)
        for source, destination in binds
        if source != "/" and not f"{source}/".startswith(_SYSTEM_DIRECTORIES)
    ]


def mount_table_command(pid: int | None = None) -> Command:
    """Print the mount table of the node or of a process.

    No mount is accessed, so a hung one cannot block the command.
    """
    path = f"/proc/{pid or 'self'}/mountinfo"
    return Command(("cat", path), timeout=10.0, needs_root=False, include_in_recording=False, read_only=True)


def parse_mounts(mountinfo: str) -> list[MountInfo]:
    mounts = []
    for line in mountinfo.split("\n"):
        mount_fields, _separator, filesystem_fields = (part.split(" ") for part in line.partition(" - "))
        if len(mount_fields) > 4 and len(filesystem_fields) > 1:
            target = re.sub(r"\\([0-7]{3})", lambda escape: chr(int(escape[1], 8)), mount_fields[4])
            mounts.append(MountInfo(target, filesystem=filesystem_fields[0], device=filesystem_fields[1]))
    return mounts


def mount_of(path: str, mounts: Sequence[MountInfo]) -> MountInfo | None:
    """Return the topmost mount that contains the path."""
    containing = [mount for mount in mounts if f"{path}/".startswith(f"{mount.mount_point.rstrip('/')}/")]
    return max(reversed(containing), key=lambda mount: len(mount.mount_point), default=None)


def find_bind_mounts(
    containers: Sequence[Container],
    node_mounts: Sequence[MountInfo],
    mounts_in: Callable[[Container], Sequence[MountInfo]],
) -> Iterator[BindMount]:
    """Compare the node's mounts with those of the containers. `mounts_in` is called only if they can differ."""
    for container in containers:
        container_mounts: Sequence[MountInfo] | None = None
        for source, destination in data_binds(container):
            node_mount = mount_of(source, node_mounts)
            if node_mount is None or node_mount.filesystem == "autofs":
                continue
            container_mount = None
            if node_mount.mount_point != "/":
                container_mounts = mounts_in(container) if container_mounts is None else container_mounts
                container_mount = next(
                    (mount for mount in reversed(container_mounts) if mount.mount_point == destination), None
                )
            underlying_devices = {
                mount.device
                for mount in node_mounts
                if mount != node_mount and mount_of(node_mount.mount_point, [mount])
            }
            yield BindMount(
                container=container.name,
                service=container.service,
                source=source,
                mount_point=node_mount.mount_point,
                filesystem=node_mount.filesystem,
                device=node_mount.device,
                sees_directory_under_mount=container_mount is not None
                and container_mount.device != node_mount.device
                and container_mount.device in underlying_devices,
            )


def _is_file_server(state: DockerState, node: str, bind: BindMount) -> bool:
    """Return whether the node is the NFS or SMB server of the mount, so that its local directory may hold the same
    data.
    """
    server = bind.device.lstrip("/").partition("/")[0].rstrip(":").strip("[]")
    engine = state.engine(node)
    is_server = server.partition(".")[0] == node or (engine is not None and server == engine.address)
    return is_server and bind.filesystem.startswith(("nfs", "cifs", "smb"))


def bind_mount_problems(state: DockerState) -> Iterator[Problem]:
    """Report containers that use a local directory instead of the intended file system."""
    binds = [(engine.node, bind) for engine in state.engines if engine.is_usable for bind in engine.bind_mounts]
    shared_on: dict[tuple[str, str], dict[str, BindMount]] = {}
    for node, bind in binds:
        if bind.service and bind.filesystem in SHARED_FILESYSTEM_TYPES:
            shared_on.setdefault((bind.service, bind.source), {})[node] = bind
    reported = set()
    for node, bind in binds:
        name = bind.service or bind.container
        shared_binds = shared_on.get((bind.service, bind.source), {})
        if bind.sees_directory_under_mount:
            text = _(
                "The container was started before {path} was mounted, and is using the directory hidden by the mount."
            )
            text = text.format(path=bind.mount_point)
            advice = _("Back up what it has written there, then restart it.")
        elif (
            shared_binds
            and node not in shared_binds
            and not any(_is_file_server(state, node, other) for other in shared_binds.values())
        ):
            text = _("This path is a shared file system on {others}, but a local directory on {node}.")
            text = text.format(others=summarize_names(sorted(shared_binds)), node=node)
            advice = _("Back up what it has written there, mount the file system, then restart it.")
        else:
            continue
        key = f"docker/bind/{node}/{name}{bind.source}"
        if key not in reported:
            reported.add(key)
            title = _("Container {name} on {node} cannot see its data in {path}").format(
                name=name, node=node, path=bind.source
            )
            terminal = Action("terminal.open", node, _("Open terminal"))
            yield Problem(
                key=key,
                severity=Severity.WARN,
                title=title,
                text=text,
                advice=(advice,),
                action=terminal,
                subject=bind.service or f"{node}/{name}",
            )
