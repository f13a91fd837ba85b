"""Parse the responses of the Docker daemons (API 1.41) and merge them into one state. No I/O."""

import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import fields, replace
from functools import cache
from operator import attrgetter
from typing import Any, NamedTuple
from zlib import crc32

from nasclustergui.core.clock import parse_timestamp, wall_time
from nasclustergui.core.port_probes import NO_PROBE_LABEL
from nasclustergui.subsystems.docker.flags import (
    BILLION,
    format_values,
    get_by_dotted_path,
    parse_seconds,
    port_from_api,
)
from nasclustergui.subsystems.docker.model import (
    Container,
    DockerEngine,
    DockerObject,
    DockerState,
    PortBinding,
    SwarmNode,
    SwarmService,
    SwarmTask,
    UpdateStatus,
)
from nasclustergui.subsystems.docker.object_settings import object_settings
from nasclustergui.subsystems.docker.spec import spec_from_api

ELECTION_TIMEOUT = 60.0  # time within which the managers elect a new leader, if they can
_UNKNOWN_SWARM_ID = "?"  # nodes are in a swarm, but no manager has reported its ID
SERVICE_LABEL = "com.docker.swarm.service.name"  # the label on a task's container
ApiObject = Mapping[str, Any]
_WILDCARD_ADDRESS = re.compile(r"^(0\.0\.0\.0|::)?:$")  # the address of a port that is published on all interfaces
_ANONYMOUS_VOLUME = re.compile(r"[0-9a-f]{64}")


class EngineSnapshot(NamedTuple):
    """The data reported by one node's engine.

    Attributes:
        volumes: Its volumes.
        swarm_id: The ID of its swarm.
        known_managers: The ID and address of each manager that it knows.
        nodes: All swarm nodes, if it is a manager and the swarm has a leader.
        leaderless: Whether it reports that the swarm has no leader.
    """

    engine: DockerEngine
    volumes: tuple[DockerObject, ...] = ()
    swarm_id: str = ""
    known_managers: tuple[tuple[str, str], ...] = ()
    nodes: Sequence[ApiObject] = ()
    leaderless: bool = False

    @property
    def manager_counts(self) -> tuple[int, int]:
        """The number of managers that the leader can reach, and the total number."""
        reachability = [item["ManagerStatus"].get("Reachability") for item in self.nodes if item.get("ManagerStatus")]
        return reachability.count("reachable"), len(reachability)

    @property
    def has_quorum(self) -> bool:
        reachable, managers = self.manager_counts
        return 2 * reachable > managers


class SwarmSnapshot(NamedTuple):
    """The swarm's services and objects, as reported by one manager."""

    reporting_manager: EngineSnapshot
    services: tuple[SwarmService, ...]
    objects: tuple[DockerObject, ...]


def reuse_unchanged[T](items: Iterable[T], before: tuple[T, ...], key_field: str = "id") -> tuple[T, ...]:
    """Return the items, reusing the previous objects where they are equal, so that views can skip them by identity."""
    key = attrgetter(key_field)
    known = {key(item): item for item in before}
    result = tuple(known[key(item)] if known.get(key(item)) == item else item for item in items)
    return before if result == before else result


def sorted_pairs(raw: Mapping[str, str] | None) -> tuple[tuple[str, str], ...]:
    return tuple(sorted((raw or {}).items()))


@cache
def _api_paths(kind: Any) -> tuple[tuple[str, str], ...]:
    return tuple((item.name, item.metadata["api"]) for item in fields(kind) if item.metadata)


def from_api[T](kind: type[T], raw: ApiObject, /, **overrides: Any) -> T:
    """Build a dataclass from its `api_field` paths and `overrides`. Missing values keep their defaults."""
    api_paths = _api_paths(kind)  # type: ignore[arg-type]  # a class is hashable
    return kind(**{name: value for name, path in api_paths if (value := get_by_dotted_path(raw, path))} | overrides)


def without_digest(image: str) -> str:
    """Return the image name without its digest."""
    return image.partition("@")[0]


# ---- A node's engine


def parse_engine(
    node: str, info: ApiObject, containers: tuple[Container, ...], volumes: tuple[DockerObject, ...]
) -> EngineSnapshot:
    swarm = info.get("Swarm") or {}
    managers = tuple((item["NodeID"], item["Addr"]) for item in swarm.get("RemoteManagers") or ())
    engine = from_api(DockerEngine, info, node=node, containers=containers)
    return EngineSnapshot(engine, volumes, (swarm.get("Cluster") or {}).get("ID") or "", managers)


def parse_containers(raw: Iterable[ApiObject]) -> tuple[Container, ...]:
    return tuple(sorted(map(_parse_container, raw), key=lambda container: container.name))


def _parse_container(raw: ApiObject) -> Container:
    published = [port for port in raw.get("Ports") or () if "PublicPort" in port]
    ports = {
        (port["PrivatePort"], port["PublicPort"], port["Type"], _WILDCARD_ADDRESS.sub("", f"{port.get('IP', '')}:"))
        for port in published
    }
    anonymous = [item for item in raw.get("Mounts") or () if _ANONYMOUS_VOLUME.fullmatch(item.get("Name") or "")]
    binds = [item for item in raw.get("Mounts") or () if item.get("Type") == "bind"]
    labels = dict(raw.get("Labels") or {})
    return from_api(
        Container,
        raw,
        id=raw["Id"],
        name=min(raw.get("Names") or [raw["Id"][:12]], key=len).lstrip("/"),  # links add further, longer names
        image=without_digest(raw["Image"]),
        ports=tuple(f"{ip}{public}→{private}/{kind}" for private, public, kind, ip in sorted(ports)),
        service=labels.get(SERVICE_LABEL, ""),
        anonymous_volumes=tuple(sorted(item["Destination"] for item in anonymous)),
        binds=tuple(sorted((bind["Source"], bind["Destination"]) for bind in binds)),
        tcp_bindings=_tcp_bindings(published),
        allows_probes=labels.get(NO_PROBE_LABEL) != "false",
    )


def _tcp_bindings(published: Iterable[ApiObject]) -> tuple[PortBinding, ...]:
    """Leave out the bindings to all IPv6 addresses, which Docker adds to those for IPv4."""
    bindings = {
        PortBinding("" if port.get("IP") == "0.0.0.0" else port.get("IP", ""), port["PublicPort"], port["PrivatePort"])
        for port in published
        if port["Type"] == "tcp" and port.get("IP") != "::"
    }
    return tuple(sorted(bindings))


# ---- Swarm data from a manager


def parse_volumes(node: str, raw: ApiObject) -> tuple[DockerObject, ...]:
    return parse_objects("volume", raw.get("Volumes") or (), node)


def parse_objects(kind: str, raw: Iterable[ApiObject], node: str = "") -> tuple[DockerObject, ...]:
    """Parse the swarm's networks, secrets or configs, or a node's volumes. Their contents are not included."""
    objects = []
    for item in raw:
        description = item.get("Spec") or item
        id_ = f"{node}/{item['Name']}" if node else item.get("ID") or item["Id"]
        created = parse_timestamp(item.get("CreatedAt") or item.get("Created"))
        labels = sorted_pairs(description.get("Labels"))
        parsed = from_api(
            DockerObject,
            item,
            kind=kind,
            id=id_,
            name=description["Name"],
            node=node,
            labels=labels,
            created_at=created,
        )
        if node or parsed.scope == "swarm":
            objects.append(replace(parsed, settings=object_settings(kind, item)))
    return tuple(sorted(objects, key=attrgetter("name")))


def parse_task(raw: ApiObject) -> SwarmTask:
    since = parse_timestamp(get_by_dotted_path(raw, "Status.Timestamp"))
    image, _at, digest = (get_by_dotted_path(raw, "Spec.ContainerSpec.Image") or "").partition("@")
    task = from_api(
        SwarmTask,
        raw,
        id=raw["ID"],
        state_changed_at=since,
        image=image,
        digest=digest,
        spec_hash=_template_hash(raw.get("Spec") or {}),
    )
    # Docker keeps a task that was shut down while pending for a minute, but no longer schedules it
    is_abandoned = (task.desired_state, task.state) == ("shutdown", "pending")
    return replace(task, error="") if is_abandoned else task


def _template_hash(template: ApiObject) -> int:
    """Hash a task template, ignoring the runtime, which Docker adds only to the service's copy."""
    return crc32(json.dumps({**template, "Runtime": ""}, sort_keys=True).encode())


def parse_tasks(raw: Iterable[ApiObject]) -> dict[str, tuple[SwarmTask, ...]]:
    """Return the tasks by service ID, ordered by slot and newest first within a slot."""
    by_service: dict[str, list[SwarmTask]] = {}
    for item in sorted(raw, key=lambda task: parse_timestamp(task["CreatedAt"]), reverse=True):
        by_service.setdefault(item.get("ServiceID") or "", []).append(parse_task(item))
    for tasks in by_service.values():
        tasks.sort(key=lambda task: (task.slot, "" if task.slot else task.node_id))
    return {service: tuple(tasks) for service, tasks in by_service.items()}


def parse_service(raw: ApiObject, networks: Mapping[str, str]) -> SwarmService:
    """Parse a service, without its tasks."""
    before = raw.get("PreviousSpec")
    platforms = get_by_dotted_path(raw, "Spec.TaskTemplate.Placement.Platforms") or ()
    return SwarmService(
        id=raw["ID"],
        version=raw["Version"]["Index"],
        spec=spec_from_api(raw["Spec"], networks),
        previous_spec=spec_from_api(before, networks) if before else None,
        update_status=from_api(UpdateStatus, raw.get("UpdateStatus") or {}),
        updated_at=parse_timestamp(raw.get("UpdatedAt")),
        ports=tuple(sorted(format_values(get_by_dotted_path(raw, "Endpoint.Ports"), port_from_api))),
        spec_hash=_template_hash(get_by_dotted_path(raw, "Spec.TaskTemplate") or {}),
        job_iteration=get_by_dotted_path(raw, "JobStatus.JobIteration.Index") or 0,
        force_update_count=get_by_dotted_path(raw, "Spec.TaskTemplate.ForceUpdate") or 0,
        platforms=tuple(f"{platform.get('OS', '')}/{platform.get('Architecture', '')}" for platform in platforms),
    )


def network_ids(raw: ApiObject) -> set[str]:
    """Return the IDs of the networks in a service's current and previous spec."""
    specs = [spec for name in ("Spec", "PreviousSpec") if (spec := raw.get(name))]
    lists = [part.get("Networks") or () for spec in specs for part in (spec, spec.get("TaskTemplate") or {})]
    return {network["Target"] for networks in lists for network in networks}


def with_tasks(service: SwarmService, tasks: tuple[SwarmTask, ...]) -> SwarmService:
    """Add the tasks to a service, and derive its desired task count and update status.

    For a global service, Docker creates exactly one task per eligible node. Docker also leaves an update paused after
    the cause is fixed; it counts as completed here once all tasks are up to date and stable.
    """
    service = replace(service, tasks=tasks)
    if service.spec.is_job:
        member_ids = {task.node_id for task in service.current_tasks}
    else:
        member_ids = {task.node_id for task in tasks if task.desired_state in ("running", "ready", "complete")}
    desired_tasks = len(member_ids) if service.spec.is_global else service.spec.replicas
    update = service.update_status
    start_times = [task.state_changed_at for task in tasks if task.is_running and task.spec_hash == service.spec_hash]
    if update.state.endswith("paused") and len(start_times) >= desired_tasks > 0:
        is_stable = wall_time() - max(start_times) > parse_seconds(service.spec.value("update-monitor"))
        update = UpdateStatus(update.state.replace("paused", "completed")) if is_stable else update
    return replace(service, desired_task_count=desired_tasks, update_status=update)


def parse_members(
    raw: Sequence[ApiObject], engines: Iterable[DockerEngine], hosts: Mapping[str, str]
) -> tuple[SwarmNode, ...]:
    """Parse the swarm nodes and match them to profile nodes. `hosts` maps addresses and host names to node names.

    A responding engine reports its own node ID; otherwise the address decides, then the host name. A node that rejoined
    leaves an old entry that looks the same, so each profile node is assigned only once, to the best match.
    """
    node_by_engine_id = {engine.swarm_node_id: engine.node for engine in engines if engine.swarm_node_id}
    unassigned_nodes = {*hosts.values()} - {*node_by_engine_id.values()}
    members = []
    for item in sorted(
        raw, key=lambda item: (item["ID"] not in node_by_engine_id, item["Status"]["State"] != "ready", item["ID"])
    ):
        member = _parse_member(item)
        candidates = (hosts.get(member.address), hosts.get(member.hostname))
        node = (
            node_by_engine_id.get(member.id)
            or next((name for name in candidates if name in unassigned_nodes), None)
            or ""
        )
        unassigned_nodes.discard(node)
        members.append(replace(member, profile_node=node, name=node or member.hostname or member.id[:12]))
    names = [member.name for member in members]
    named = (
        entry
        if entry.profile_node or names.count(entry.name) == 1
        else replace(entry, name=f"{entry.name} ({entry.id[:6]})")
        for entry in members
    )
    return tuple(sorted(named, key=attrgetter("name")))


def _parse_member(raw: ApiObject) -> SwarmNode:
    manager = raw.get("ManagerStatus") or {}
    description = raw.get("Description") or {}
    spec = raw["Spec"]
    resources = [
        kind for item in get_by_dotted_path(description, "Resources.GenericResources") or () for kind in item.values()
    ]
    return from_api(
        SwarmNode,
        raw,
        id=raw["ID"],
        address=(manager.get("Addr") or "").rpartition(":")[0].strip("[]") or raw["Status"].get("Addr") or "",
        is_manager=spec["Role"] == "manager",
        reachable=manager.get("Reachability", "reachable") == "reachable",
        manager_address=manager.get("Addr", ""),
        labels=sorted_pairs(spec.get("Labels")),
        engine_labels=sorted_pairs(get_by_dotted_path(description, "Engine.Labels")),
        platform=(
            f"{get_by_dotted_path(description, 'Platform.OS') or 'linux'}/"
            f"{get_by_dotted_path(description, 'Platform.Architecture') or ''}"
        ),
        cpus=(get_by_dotted_path(description, "Resources.NanoCPUs") or 0) / BILLION,
        generic_resources=tuple(sorted({resource["Kind"] for resource in resources})),
    )


# ---- Building the state


def build_state(
    snapshots: Sequence[EngineSnapshot],
    swarm: SwarmSnapshot | None,
    before: DockerState,
    seconds_since_manager_seen: float,
    hosts: Mapping[str, str],
) -> DockerState:
    """Build the state. `swarm` is None if no manager has reported the swarm for `seconds_since_manager_seen`.

    Quorum is derived from the managers that the leader can reach. A response alone proves nothing, because a leader
    that has lost the others keeps responding for half a minute. After that no manager responds, but the same happens
    during every election, which ends quickly if most managers are up. Silence therefore counts as lost quorum after a
    minute, or at once if a manager reports no leader and too few managers respond.
    """
    engines = reuse_unchanged((snapshot.engine for snapshot in snapshots), before.engines, "node")
    volumes = tuple(docker_object for snapshot in snapshots for docker_object in snapshot.volumes)
    state = DockerState(engines, objects=reuse_unchanged(volumes, before.objects), read_at=wall_time())
    if swarm is not None:
        reachable, managers = swarm.reporting_manager.manager_counts
        return replace(
            state,
            swarm_id=swarm.reporting_manager.swarm_id,
            has_quorum=swarm.reporting_manager.has_quorum,
            manager_count=managers,
            reachable_manager_count=reachable,
            queried_manager=swarm.reporting_manager.engine.node,
            members=reuse_unchanged(parse_members(swarm.reporting_manager.nodes, engines, hosts), before.members),
            services=reuse_unchanged(swarm.services, before.services),
            objects=reuse_unchanged((*swarm.objects, *volumes), before.objects),
            swarm_read_at=state.read_at,
        )
    if all(engine.local_node_state == "inactive" for engine in engines):
        return state
    members = tuple(
        _without_leader(member, engines) for member in before.members or _members_from_engines(snapshots, hosts)
    )
    managers = sum(member.is_manager for member in members)
    reachable = sum(member.is_manager and member.reachable for member in members)
    quorum_lost = seconds_since_manager_seen > ELECTION_TIMEOUT or (
        2 * reachable <= managers and any(snapshot.leaderless for snapshot in snapshots)
    )
    return replace(
        state,
        swarm_id=before.swarm_id or _UNKNOWN_SWARM_ID,
        has_quorum=not quorum_lost and (before.has_quorum or not before.swarm_id),
        manager_count=managers,
        reachable_manager_count=reachable,
        members=reuse_unchanged(members, before.members),
        services=before.services,
        objects=reuse_unchanged(
            (*(docker_object for docker_object in before.objects if not docker_object.node), *volumes), before.objects
        ),
        swarm_read_at=before.swarm_read_at,
    )


def _without_leader(member: SwarmNode, engines: Iterable[DockerEngine]) -> SwarmNode:
    """Update a swarm node from its own engine's data while there is no leader."""
    is_up = any(engine.swarm_node_id == member.id and engine.is_usable for engine in engines)
    status = member.status if is_up or not member.profile_node else "unknown"
    return replace(member, is_leader=False, reachable=is_up or not member.is_manager, status=status)


def _members_from_engines(snapshots: Sequence[EngineSnapshot], hosts: Mapping[str, str]) -> Iterator[SwarmNode]:
    """Yield the swarm nodes as the engines know them, for when no manager has ever responded."""
    engines = {
        snapshot.engine.swarm_node_id: snapshot.engine for snapshot in snapshots if snapshot.engine.swarm_node_id
    }
    managers = {id_: address.rpartition(":")[0] for snapshot in snapshots for id_, address in snapshot.known_managers}
    for id_, address in ({id_: engine.address for id_, engine in engines.items()} | managers).items():
        node = engines[id_].node if id_ in engines else hosts.get(address, "")
        yield SwarmNode(id_, node or address, node, address=address, is_manager=id_ in managers, status="unknown")
