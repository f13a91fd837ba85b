"""Find containers that Docker would start at boot before their data's file system is mounted, or without it."""

from collections.abc import Collection, Iterator, Sequence
from typing import TYPE_CHECKING

from nasclustergui.core.command import Command
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.docker.bind_mounts import SHARED_FILESYSTEM_TYPES, data_binds
from nasclustergui.subsystems.docker.model import BindMount, DockerEngine, DockerState

if TYPE_CHECKING:
    from nasclustergui.subsystems.docker.manager import DockerManager

_ORDERING_OPTIONS = frozenset({"x-systemd.automount", "x-systemd.before=docker.service"})


def check_boot_mounts(
    state: DockerState, engine: DockerEngine, manager: DockerManager, cluster: Cluster, job: Job
) -> Iterator[FailureEffect]:
    """Check the containers that restart on this node: standalone containers and tasks of global services."""
    global_services = {service.name for service in state.services if service.spec.is_global}
    by_mount_point: dict[str, list[BindMount]] = {}
    containers = [container for container in engine.containers if data_binds(container)]
    for bind in manager.read_bind_mounts(engine.node, containers, job) if containers else ():
        needs_entry = bind.mount_point != "/" and (
            bind.filesystem in SHARED_FILESYSTEM_TYPES or bind.device.startswith("/dev/")
        )
        if needs_entry and (not bind.service or bind.service in global_services):
            by_mount_point.setdefault(bind.mount_point, []).append(bind)
    if not by_mount_point:
        return
    argv = ("sh", "-c", resource_text("docker", "boot_mounts.sh"), "sh", *by_mount_point)
    command = Command(argv, needs_root=False, include_in_recording=False, read_only=True)
    lines = run_checked(cluster.nodes[engine.node], command, job).stdout.splitlines()
    if len(lines) != len(by_mount_point) + 1 or any(len(line.split()) != 4 for line in lines[1:]):
        raise UnexpectedOutput(_("{node} returned unexpected output.").format(node=engine.node))
    for binds, line in zip(by_mount_point.values(), lines[1:], strict=True):
        yield from evaluate_boot_mount(engine.node, binds, line, docker_after=lines[0].split())


def evaluate_boot_mount(
    node: str, binds: Sequence[BindMount], line: str, docker_after: Collection[str]
) -> Iterator[FailureEffect]:
    """Evaluate one mount point, given its line from boot_mounts.sh and the units that Docker starts after."""
    unit, unit_state, automount_state, fstab_options = line.split()
    options = set(fstab_options.split(","))
    path = binds[0].mount_point
    if automount_state == "enabled" or "x-systemd.automount" in options:
        return
    in_fstab = fstab_options != "-" and "noauto" not in options
    has_own_unit = unit_state == "enabled" or (unit_state in ("static", "disabled") and unit in docker_after)
    if not in_fstab and not has_own_unit:
        yield FailureEffect(
            Harm.OUTAGE,
            _missing_data_title(node, binds),
            _("{target} is neither in /etc/fstab nor mounted by an enabled mount unit.").format(target=path),
            _("Add it to /etc/fstab with the option x-systemd.before=docker.service."),
        )
        return
    is_remote = binds[0].filesystem in SHARED_FILESYSTEM_TYPES or "_netdev" in options
    waited_for = "nofail" not in options and (not is_remote or "remote-fs.target" in docker_after)
    if waited_for or unit in docker_after or not options.isdisjoint(_ORDERING_OPTIONS):
        return
    # The swarm rejects and retries a task while its directory is missing, whereas `docker run -v` creates the
    # directory.
    early = [bind for bind in binds if not bind.service or bind.source == path]
    if early:
        yield FailureEffect(
            Harm.OUTAGE,
            _missing_data_title(node, early),
            _(
                "Docker does not wait for {path} at boot. A container that starts earlier gets an empty directory."
            ).format(path=path),
            _("Add the option x-systemd.before=docker.service to its entry in /etc/fstab."),
        )


def _missing_data_title(node: str, binds: Sequence[BindMount]) -> str:
    names = sorted({bind.service or bind.container for bind in binds})
    return _("{names} could start on {node} without the bind-mounted data").format(
        names=summarize_names(names), node=node
    )
