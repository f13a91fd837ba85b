"""The mounted file systems as endpoints, and the directories for their round trips."""

import posixpath
from collections.abc import Iterator
from dataclasses import replace
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.internal_names import PROBES
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.probes import Endpoint, Probe, ProbeLevel, ProbeSite
from nasclustergui.core.profile import Profile
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystem import Cluster, LifecycleSteps
from nasclustergui.subsystems.drbd.manager import DrbdManager
from nasclustergui.subsystems.drbd.model import DrbdState, Mount, Resource, Volume
from nasclustergui.subsystems.drbd.status import ResourceStatus

RESERVED_DIRECTORY = PROBES
_NODE_CAUSES = (
    ResourceStatus.IO_FAILING,
    ResourceStatus.SUSPENDED,
    ResourceStatus.NO_QUORUM,
    ResourceStatus.FILE_SYSTEM_ERRORS,
)
_CREATE_DIRECTORY = 'mountpoint -q "$1" && mkdir -m 700 "$2"'
_REMOVE_DIRECTORY = '[ ! -L "$1" ] && rm -f "$1"/probe-* && rmdir "$1"'


class MountedVolume(NamedTuple):
    resource: Resource
    node: str
    volume: Volume
    mount: Mount

    @property
    def reserved_directory(self) -> str:
        return posixpath.join(self.mount.path, RESERVED_DIRECTORY)


def _mounted_volumes(resource: Resource) -> Iterator[MountedVolume]:
    for replica in resource.up_replicas:
        for volume in replica.volumes:
            if mount := volume.main_mount:
                yield MountedVolume(resource, replica.node, volume, mount)


def endpoints(state: DrbdState, profile: Profile) -> Iterator[Endpoint]:
    for resource in state.resources:
        yield from _stacked_endpoints(resource)
        mounted = list(_mounted_volumes(resource))
        for number in sorted({each.volume.number for each in mounted}):
            places = [each for each in mounted if each.volume.number == number]
            probes = tuple(probe for place in places for probe in _probes(place))
            yield _endpoint(resource, str(number), places[0].mount.path, probes)


def _stacked_endpoints(resource: Resource) -> Iterator[Endpoint]:
    """The node finds the file systems on LVM or LUKS itself. They get no round trip."""
    probes = tuple(
        Probe(
            "drbd.stacked_access",
            _("A file system on top of DRBD resource {resource}").format(resource=resource.name),
            {"device": posixpath.basename(volume.device)},
            level=ProbeLevel.ACCESS,
            site=ProbeSite.NODE,
            node=replica.node,
            explained_by=_node_causes(resource, replica.node),
            advice=_advice(),
        )
        for replica in resource.up_replicas
        for volume in replica.volumes
        if volume.holders
    )
    if probes:
        holders = summarize_names(holder for replica in resource.up_replicas for holder in replica.holders)
        yield _endpoint(resource, "stacked", holders, probes)


def _endpoint(resource: Resource, part: str, name: str, probes: tuple[Probe, ...]) -> Endpoint:
    return Endpoint(
        key=f"drbd/{resource.name}/{part}",
        kind=_("DRBD file system"),
        name=f"{name} ({resource.name})",
        probes=probes,
        nodes=resource.nodes,
        explained_by=(f"drbd/{resource.name}/{ResourceStatus.NO_VALID_DATA}",),
        open_action_id=f"drbd.open:{resource.name}",
    )


def _node_causes(resource: Resource, node: str) -> tuple[str, ...]:
    return tuple(f"drbd/{resource.name}/{status}/{node}" for status in _NODE_CAUSES)


def _advice() -> str:
    return _(
        "Check the free space and the kernel log there. Thaw a frozen file system with “fsfreeze --unfreeze”; "
        "unmount and check one that has failed."
    )


def _probes(place: MountedVolume) -> Iterator[Probe]:
    path = place.mount.path
    location = {"device": posixpath.basename(place.volume.device), "path": path}
    access = Probe(
        "drbd.access",
        _("The file system {path} of DRBD resource {resource}").format(path=path, resource=place.resource.name),
        {**location, "write": not place.mount.is_read_only},
        level=ProbeLevel.ACCESS,
        site=ProbeSite.NODE,
        node=place.node,
        explained_by=_node_causes(place.resource, place.node),
        advice=_advice(),
    )
    yield access
    if not place.mount.is_read_only:
        yield replace(
            access,
            kind="drbd.round_trip",
            arguments={**location, "directory": place.reserved_directory},
            level=ProbeLevel.ROUND_TRIP,
        )


def probe_setup_steps(
    state: DrbdState, manager: DrbdManager, cluster: Cluster, job: Job, *, enable: bool
) -> LifecycleSteps:
    """Create or remove the reserved directories. They are replicated, so one node does it for each volume."""
    places = {
        (resource.name, place.volume.number): place
        for resource in state.resources
        for place in _mounted_volumes(resource)
        if not place.mount.is_read_only
    }
    pending = [place for place in places.values() if _has_directory(manager, place, job) != enable]
    if not enable:
        return LifecycleSteps(tuple(map(_removal_step, pending)))
    if not pending:
        return LifecycleSteps()
    title = _("The DRBD file systems {paths} get the directory {name}")
    title = title.format(paths=summarize_names(place.mount.path for place in pending), name=RESERVED_DIRECTORY)
    return LifecycleSteps(tuple(map(_creation_step, pending)), (Consequence(Severity.INFO, title),))


def _has_directory(manager: DrbdManager, place: MountedVolume, job: Job) -> bool:
    command = Command(("test", "-d", place.reserved_directory), read_only=True)
    return not manager.nodes[place.node].run(command, job).status


def _creation_step(place: MountedVolume) -> Step:
    from nasclustergui.subsystems.drbd.steps import ReplicaSteps

    path = place.reserved_directory
    return ReplicaSteps(place.resource, place.node).build_step(
        _("Create {path}").format(path=path),
        shell(_CREATE_DIRECTORY, place.mount.path, path),
        command_succeeds(_("{path} exists").format(path=path), Command(("test", "-d", path))),
    )


def _removal_step(place: MountedVolume) -> Step:
    from nasclustergui.subsystems.drbd.steps import ReplicaSteps

    path = place.reserved_directory
    return ReplicaSteps(place.resource, place.node).build_step(
        _("Remove {path}").format(path=path),
        shell(_REMOVE_DIRECTORY, path),
        command_succeeds(_("{path} no longer exists").format(path=path), Command(("test", "!", "-e", path))),
    )
