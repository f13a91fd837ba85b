"""Check that the remaining nodes could really start a task: its image, plugins and bind mounts must be available.

Docker's scheduler checks only the plugins. Otherwise it assigns the task, and the node then rejects it.
"""

from collections.abc import Iterator, Mapping, Sequence
from enum import Enum
from functools import partial
from http import HTTPStatus
from typing import TYPE_CHECKING, NamedTuple
from urllib.parse import quote

from nasclustergui.core.command import Command
from nasclustergui.core.errors import CommandFailed, NasError, ServiceDown, UnexpectedOutput
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.resources import resource_text
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystems.docker.bind_mounts import SHARED_FILESYSTEM_TYPES
from nasclustergui.subsystems.docker.flags import split_options
from nasclustergui.subsystems.docker.model import DockerState, SwarmService
from nasclustergui.subsystems.docker.placement import ineligibility_reason, runs_on_platform
from nasclustergui.subsystems.docker.plans.images import plan_prefetch
from nasclustergui.subsystems.docker.plugins import read_missing_plugins

if TYPE_CHECKING:
    from nasclustergui.subsystems.docker.manager import DockerManager

REGISTRY_TIMEOUT = 20.0  # seconds
# Results of bind_sources.sh.
MISSING = "missing"
FILE = "file"
EMPTY = "empty"
_NODE_SPECIFIC = ("/proc/", "/sys/", "/dev/", "/run/", "/var/run/", "/var/log/", "/var/lib/docker/")


class ImageAccess(Enum):
    AVAILABLE = "available"
    UNAVAILABLE = "unavailable"
    UNKNOWN = "unknown"  # the registry requires a login, and the service's credentials cannot be checked


class BindSource(NamedTuple):
    """A path on one node. `kind` is MISSING, FILE, EMPTY (an empty directory) or "directory"."""

    kind: str
    filesystem: str = ""

    @property
    def is_shared(self) -> bool:
        return self.filesystem in SHARED_FILESYSTEM_TYPES


class NodeReadiness(NamedTuple):
    """The availability of a service's image, bind mount sources and plugins on one node."""

    image_access: ImageAccess
    bind_sources: Mapping[str, BindSource]
    missing_plugins: tuple[str, ...] = ()


def relocation_obstacles(
    state: DockerState, manager: DockerManager, cluster: Cluster, nodes: frozenset[str], job: Job
) -> Iterator[FailureEffect]:
    """Check each service that runs only on these nodes and that the swarm would reschedule."""
    leaving = {member.id: member.profile_node for member in state.members if member.profile_node in nodes}
    for service in state.services:
        if service.spec.mode != "replicated" or not service.running_tasks:
            continue
        if any(task.node_id not in leaving for task in service.running_tasks):
            continue
        others = [member for member in state.members if member.id not in leaving]
        eligible = [
            member
            for member in others
            if not ineligibility_reason(service.spec, member, state) and runs_on_platform(service, member)
        ]
        if not eligible:  # `impact` reports this
            continue
        paths = list(_bind_mounts(service))
        candidates = [member.profile_node for member in eligible if member.profile_node]
        readiness_by_node = gather_outcomes(
            {node: partial(_read_readiness, manager, cluster, node, service) for node in candidates}, job
        )
        current_sources = _bind_sources(cluster, leaving[service.running_tasks[0].node_id], paths, job)
        effect = evaluate_relocation(state, service, current_sources, readiness_by_node, cluster=cluster.profile.name)
        if effect is not None:
            yield effect


def evaluate_relocation(
    state: DockerState,
    service: SwarmService,
    current_sources: Mapping[str, BindSource],
    readiness_by_node: Mapping[str, NodeReadiness | NasError],
    cluster: str,
) -> FailureEffect | None:
    """Return the obstacle to rescheduling the service, if any.

    One node that can start the task is enough, as the swarm tries them in turn. But it may choose any of them, so all
    must have the data.
    """
    known = {node: readiness for node, readiness in readiness_by_node.items() if isinstance(readiness, NodeReadiness)}
    schedulable = {node: readiness for node, readiness in known.items() if not readiness.missing_plugins}
    mountable = {node: readiness for node, readiness in schedulable.items() if not _missing_paths(readiness)}
    possible = {
        node: readiness
        for node, readiness in mountable.items()
        if readiness.image_access is not ImageAccess.UNAVAILABLE
    }
    if any(readiness.image_access is ImageAccess.AVAILABLE for readiness in possible.values()):
        return _different_data_effect(service, current_sources, possible)

    image = service.spec.image
    unknown = _("It is unknown whether {service} can start on another node").format(service=service.name)
    if possible:
        return FailureEffect(
            Harm.UNKNOWN,
            unknown,
            _("No other node has image {image}, and its registry requires a login.").format(image=image),
            _("Pull the image on another node first, or scale the service up."),
            remedy_plan_factory=partial(plan_prefetch, state, service.spec.pinned_image, list(possible)[:1], cluster),
        )
    if len(known) < len(readiness_by_node) or not readiness_by_node:
        errors = [str(readiness) for readiness in readiness_by_node.values() if isinstance(readiness, NasError)]
        text = errors[0] if errors else _("The nodes that could run the service are not in the profile.")
        return FailureEffect(
            Harm.UNKNOWN, unknown, text, _("Scale the service up first, so that another node also runs a task.")
        )
    title = _("Service {service} cannot start on another node").format(service=service.name)
    if mountable:
        text = _("No other eligible node has image {image} or can pull it.").format(image=image)
        return FailureEffect(Harm.OUTAGE, title, text, _("Push the image to a registry, or load it on another node."))
    if not schedulable:
        plugins = summarize_names(name for readiness in known.values() for name in readiness.missing_plugins)
        text = _("The other nodes lack plugins that it needs: {plugins}.").format(plugins=plugins)
        return FailureEffect(Harm.OUTAGE, title, text, _("Install and enable them on another node."))
    missing = sorted({path for readiness in schedulable.values() for path in _missing_paths(readiness)})
    text = _("The service mounts {paths}, which is missing on the other nodes.").format(paths=summarize_names(missing))
    return FailureEffect(
        Harm.OUTAGE, title, text, _("Keep its data in a shared directory that is mounted on all nodes.")
    )


def _missing_paths(readiness: NodeReadiness) -> list[str]:
    return [path for path, source in readiness.bind_sources.items() if source.kind == MISSING]


def _different_data_effect(
    service: SwarmService, current_sources: Mapping[str, BindSource], readiness_by_node: Mapping[str, NodeReadiness]
) -> FailureEffect | None:
    """Report a task that would start, but on a directory with the same name and different contents."""
    for path, read_only in _bind_mounts(service).items():
        source = current_sources[path]
        if source.kind in (MISSING, FILE) or path == "/" or f"{path}/".startswith(_NODE_SPECIFIC):
            continue
        nodes = [
            node
            for node, readiness in readiness_by_node.items()
            if _differs(source, readiness.bind_sources[path], read_only)
        ]
        if nodes:
            title = _("It is unknown whether {service} finds its data on another node").format(service=service.name)
            text = _("{path} on {nodes} is a different directory: it is not on a shared file system.")
            advice = _("Pin the service to its node, or keep its data in a shared directory.")
            return FailureEffect(Harm.UNKNOWN, title, text.format(path=path, nodes=summarize_names(nodes)), advice)
    return None


def _differs(current: BindSource, other: BindSource, read_only: bool) -> bool:
    """Return whether two directories may differ.

    A read-only local directory is assumed to be a copy, unless it is empty.
    """
    if current.is_shared:
        return not other.is_shared
    return not read_only or (other.kind == EMPTY and current.kind != EMPTY)


def _bind_mounts(service: SwarmService) -> dict[str, bool]:
    """Map each bind mount source to whether it is mounted read-only."""
    read_only_by_source: dict[str, bool] = {}
    for text in service.spec["mount"]:
        mount = split_options(text, known_keys=["type", "source", "readonly"]).known_options
        if mount["type"] == "bind":
            read_only_by_source[mount["source"]] = "readonly" in mount and read_only_by_source.get(
                mount["source"], True
            )
    return read_only_by_source


def _read_readiness(
    manager: DockerManager, cluster: Cluster, node: str, service: SwarmService, job: Job
) -> NodeReadiness:
    sources = _bind_sources(cluster, node, list(_bind_mounts(service)), job)
    return NodeReadiness(
        _image_access(manager, node, service, job), sources, read_missing_plugins(manager, node, service, job)
    )


def _image_access(manager: DockerManager, node: str, service: SwarmService, job: Job) -> ImageAccess:
    image = service.spec.pinned_image
    if manager.inspect(node, "images", image, job) is not None:
        return ImageAccess.AVAILABLE
    try:
        manager.api_client(node).request(f"/distribution/{quote(image, safe='/:@')}/json", job, REGISTRY_TIMEOUT)
    except CommandFailed as error:
        wants_login = error.status in (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN) or "auth" in error.stderr
        # Docker Hub also asks for a login if the image does not exist. A digest proves that a registry had it.
        return ImageAccess.UNKNOWN if wants_login and "@" in image else ImageAccess.UNAVAILABLE
    except ServiceDown:  # Docker has just responded, so it is the registry that is not responding
        job.raise_if_cancelled()
        return ImageAccess.UNAVAILABLE
    return ImageAccess.AVAILABLE


def _bind_sources(cluster: Cluster, node: str, paths: Sequence[str], job: Job) -> dict[str, BindSource]:
    if not paths:
        return {}
    command = Command(
        ("sh", "-c", resource_text("docker", "bind_sources.sh"), "sh", *paths), include_in_recording=False
    )
    lines = run_checked(cluster.nodes[node], command.as_side_effect_free(), job).stdout.splitlines()
    if len(lines) != len(paths):
        raise UnexpectedOutput(_("{node} returned unexpected output.").format(node=node))
    return {path: BindSource(*line.split()[:2]) for path, line in zip(paths, lines, strict=True)}
