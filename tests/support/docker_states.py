"""Sample `DockerState`s, healthy and faulty.

`busy()` has something of every kind. The others are derived from it with `replace` or `with_service_changes`.
"""

import time
from dataclasses import replace
from typing import Any

from nasclustergui.core.profile import Environment, NodeProfile, Profile
from nasclustergui.subsystems.docker.model import (
    STACK_LABEL,
    Container,
    DockerEngine,
    DockerObject,
    DockerState,
    SwarmNode,
    SwarmService,
    SwarmTask,
    UpdateStatus,
)
from tests.support.docker_specs import Values, spec

GIB = 2**30
NODES = ("node1", "node2", "node3", "node4")  # three managers and a worker
PROFILE = Profile(
    "fra-storage",
    tuple(NodeProfile(name, f"10.20.0.{11 + n}") for n, name in enumerate(NODES)),
    environment=Environment.PROD,
)
REGISTRY = "registry.fra.example:5000"


def member(n: int, **overrides: Any) -> SwarmNode:
    """Return swarm node node{n} with the ID "m{n}". The first three are managers, and the first is the leader."""
    name = f"node{n}"
    address = f"10.20.0.{10 + n}"
    result = SwarmNode(
        id=f"m{n}",
        name=name,
        profile_node=name,
        hostname=name,
        address=address,
        is_manager=n <= 3,
        is_leader=n == 1,
        cpus=8,
        memory=32 * GIB,
        version="20.10.24",
    )
    return replace(result, **overrides)


def task(slot: int, on: int, state: str = "running", ago: float = 11_000, **overrides: Any) -> SwarmTask:
    """Return a task on node{on}, or an unassigned one if `on` is 0. `service` gives it a unique ID."""
    ended = state in ("failed", "rejected", "shutdown", "complete")
    since = time.time() - ago
    container = f"{slot}-{on}" if state == "running" else ""
    wanted = "shutdown" if ended else "running"
    return replace(
        SwarmTask(
            id="",
            slot=slot,
            node_id=f"m{on}" if on else "",
            desired_state=wanted,
            state=state,
            state_changed_at=since,
            error="",
            container_id=container,
        ),
        **overrides,
    )


def service(name: str, *tasks: SwarmTask, stack: str = "", desired_tasks: int = -1, **flags: Values) -> SwarmService:
    """Return a service with these tasks.

    By default, it has one replica per distinct slot. `flags` are added to its spec.
    """
    slots = len({(each.slot, each.node_id if not each.slot else "") for each in tasks})
    count = desired_tasks if desired_tasks >= 0 else slots
    defaults = {
        "image": f"{REGISTRY}/{name}:1.0",
        "replicas": count,
        "label": f"{STACK_LABEL}={stack}" if stack else "",
    }
    service_spec = spec(name, **defaults | flags)  # type: ignore[arg-type]
    named = tuple(
        replace(
            each,
            id=each.id or f"{name}-t{n}",
            image=each.image or service_spec.image,
            container_id=each.container_id and f"{name}-{each.container_id}",
        )
        for n, each in enumerate(tasks)
    )
    now = time.time()
    return SwarmService(f"id-{name}", 40, service_spec, desired_task_count=count, tasks=named, updated_at=now - 11_000)


def container(name: str, state: str = "running", said: str = "Up 3 hours", **overrides: Any) -> Container:
    return replace(Container(f"id-{name}", name, f"{REGISTRY}/{name}:2.1", state, said), **overrides)


def engine(n: int, *containers: Container, **overrides: Any) -> DockerEngine:
    """Return the engine of node{n}, which is in the swarm."""
    defaults = {
        "version": "20.10.24",
        "local_node_state": "active",
        "swarm_node_id": f"m{n}",
        "address": f"10.20.0.{10 + n}",
    }
    result = DockerEngine(f"node{n}", **defaults, is_manager=n <= 3, containers=containers)  # type: ignore[arg-type]
    return replace(result, **overrides)


def services() -> tuple[SwarmService, ...]:
    """Return the services: the stack "shop" is half failing, "media" is updating, "agent" is global, and "encode" is
    unschedulable.
    """
    missing = f"No such image: {REGISTRY}/shop_worker:1.3"
    web = service(
        "shop_web",
        *(task(slot, slot) for slot in (1, 2, 3)),
        stack="shop",
        publish="8080:80",
        mount="type=bind,source=/data/shop,target=/srv/data",
        network="name=shop_net,alias=web",
        secret="source=shop_key,target=key",
        env="MODE=live",
        reserve_cpu="0.5",
        reserve_memory="1G",
    )
    failed = task(2, 3, "rejected", 40, error=missing), task(2, 4, "rejected", 50, error=missing)
    worker = service("shop_worker", task(1, 4), task(2, 0, "pending", 30), *failed, stack="shop", args="--queue a")
    media = service("media", *(task(slot, 1 + slot % 4) for slot in range(1, 5)), reserve_cpu=2, reserve_memory="8G")
    media = replace(
        media,
        previous_spec=media.spec.with_setting("image", f"{REGISTRY}/media:0.9"),
        update_status=UpdateStatus("updating", "update in progress"),
    )
    agent = service("agent", *(task(0, n) for n in (1, 2, 3, 4)), mode="global", replicas=1)
    reason = "no suitable node (scheduling constraints not satisfied on 4 nodes)"
    gpu = service("encode", task(1, 0, "pending", 700, error=reason), constraint="node.labels.gpu==true")
    return web, worker, media, agent, gpu


def things() -> tuple[DockerObject, ...]:
    """Return objects of every kind."""
    of_shop = ((STACK_LABEL, "shop"),)
    at = time.time() - 8e6
    return (
        DockerObject("network", "n0", "ingress", driver="overlay", created_at=at, is_builtin=True),
        DockerObject("network", "n1", "shop_net", driver="overlay", labels=of_shop, created_at=at),
        DockerObject("secret", "s1", "shop_key", labels=of_shop, created_at=at),
        DockerObject("config", "c1", "proxy.conf", created_at=at),
        DockerObject(
            kind="volume",
            id="shop_cache",
            name="shop_cache",
            node="node1",
            driver="local",
            scope="local",
            labels=of_shop,
            created_at=at,
        ),
        DockerObject(kind="volume", id="old", name="old", node="node2", driver="local", scope="local", created_at=at),
    )


def busy() -> DockerState:
    """Return four nodes and five services. One service is failing, and one is unschedulable."""
    all_services = services()
    now = time.time()
    standalone = {
        1: (container("registry", ports=("5000→5000/tcp",)),),
        2: (container("backup", "exited", "Exited (1) 2 hours ago"), container("grafana", ports=("3000→3000/tcp",))),
    }
    engines = []
    for n in (1, 2, 3, 4):
        of_tasks = tuple(
            Container(
                each.container_id, f"{one.name}.{each.slot}", one.spec.image, "running", "Up 3 hours", service=one.name
            )
            for one in all_services
            for each in one.tasks
            if each.node_id == f"m{n}" and each.container_id
        )
        engines.append(engine(n, *standalone.get(n, ()), *of_tasks))
    members = (member(1, labels=(("disk", "ssd"),)), member(2), member(3), member(4))
    return DockerState(
        engines=tuple(engines),
        swarm_id="swarm1",
        has_quorum=True,
        manager_count=3,
        reachable_manager_count=3,
        queried_manager="node1",
        members=members,
        services=all_services,
        objects=things(),
        read_at=now,
        swarm_read_at=now,
    )


def no_quorum() -> DockerState:
    """Return a swarm with two of three managers down: the data is stale, and nothing can be changed."""
    state = busy()
    gone = {"status": "unknown", "reachable": False, "is_leader": False}
    members = tuple(replace(each, **gone) if each.name in ("node2", "node3") else each for each in state.members)
    engines = tuple(
        replace(each, error=f"{each.node} is not responding.") if each.node in ("node2", "node3") else each
        for each in state.engines
    )
    members = (replace(members[0], is_leader=False), *members[1:])
    return replace(state, engines=engines, members=members, has_quorum=False, reachable_manager_count=1)


def no_swarm() -> DockerState:
    """Return nodes that run Docker and standalone containers, but no swarm."""
    standalone = tuple(
        replace(
            each, local_node_state="inactive", swarm_node_id="", is_manager=False, containers=each.standalone_containers
        )
        for each in busy().engines
    )
    things = (DockerObject(kind="volume", id="old", name="old", node="node2", driver="local", scope="local"),)
    return DockerState(standalone, objects=things, read_at=time.time())


def no_docker() -> DockerState:
    """Return nodes without Docker."""
    return DockerState(tuple(DockerEngine(name, docker_missing=True) for name in NODES), read_at=time.time())


def with_service_changes(state: DockerState, name: str, **overrides: Any) -> DockerState:
    """Return the state with the given attributes of one service replaced."""
    all_services = tuple(replace(each, **overrides) if each.name == name else each for each in state.services)
    return replace(state, services=all_services)


def large_swarm(count: int, tasks: int, turn: int = 0, changing: int = 0) -> DockerState:
    """Return `count` services with `tasks` tasks each, of which `changing` services differ from the previous turn.

    All objects are new, as after a poll.
    """
    all_services = []
    for n in range(count):
        since = 1_795_000_000.0 + (turn if n < changing else 0)
        name = f"web{n:03}"
        each = tuple(
            SwarmTask(
                id=f"{name}.{slot}",
                slot=slot,
                node_id=f"m{1 + slot % 4}",
                desired_state="running",
                state="running",
                state_changed_at=since,
                error="",
                container_id=f"c{slot}",
            )
            for slot in range(1, tasks + 1)
        )
        service_spec = spec(name, f"{REGISTRY}/web:1.0", replicas=tasks, publish=f"{20_000 + n}:80")
        all_services.append(
            SwarmService(f"id{n}", 1, service_spec, desired_task_count=tasks, tasks=each, updated_at=since)
        )
    members = tuple(member(n) for n in range(1, 5))
    engines = tuple(engine(n) for n in range(1, 5))
    at = 1_795_000_000.0 + turn
    return DockerState(
        engines=engines,
        swarm_id="swarm1",
        has_quorum=True,
        manager_count=3,
        reachable_manager_count=3,
        queried_manager="node1",
        members=members,
        services=tuple(all_services),
        objects=(),
        read_at=at,
        swarm_read_at=at,
    )
