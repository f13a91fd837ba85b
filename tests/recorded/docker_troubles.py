"""Docker states that each have exactly one problem."""

from dataclasses import replace
from typing import Any

from nasclustergui.subsystems.docker.model import BindMount, DockerState, SwarmService, UpdateStatus
from tests.support.docker_states import busy, container, engine, no_quorum, service, task


def healthy(*extra_services: SwarmService) -> DockerState:
    """Return three managers and a worker with a global service, plus the given services."""
    swarm = busy()  # Its read time must match the ages of the tasks, which count from now.
    everywhere = next(each for each in swarm.services if each.name == "agent")
    engines = tuple(engine(n) for n in (1, 2, 3, 4))
    return replace(swarm, engines=engines, services=(everywhere, *extra_services))


def with_member(n: int, state: DockerState | None = None, **more: Any) -> DockerState:
    """Return the state with the given attributes of swarm node n replaced."""
    state = state or healthy()
    return replace(state, members=tuple(replace(m, **more) if m.id == f"m{n}" else m for m in state.members))


def with_engine(n: int, *containers: Any, **overrides: Any) -> DockerState:
    """Return the healthy state with these containers and attributes on the engine of node n."""
    state = healthy()
    engines = tuple(engine(n, *containers, **overrides) if e.node == f"node{n}" else e for e in state.engines)
    return replace(state, engines=engines)


def all_unreachable() -> DockerState:
    """Return a state in which no engine responds."""
    return replace(
        healthy(),
        engines=tuple(engine(n, error=f"node{n} is not responding") for n in (1, 2, 3, 4)),
        queried_manager="",
    )


def mostly_locked() -> DockerState:
    """Return a state in which two of three managers have restarted and are waiting for the unlock key."""
    locked = (engine(n, local_node_state="locked", swarm_node_id="", is_manager=False) for n in (2, 3))
    engines = (engine(1, autolock=True), *locked, engine(4))
    state = with_member(3, with_member(2, **LOST), **LOST)
    return replace(state, engines=engines, has_quorum=False, reachable_manager_count=1, queried_manager="")


def _web(*tasks: Any, **overrides: Any) -> DockerState:
    return healthy(replace(service("web", *tasks), **overrides))


NO_NODE = "no suitable node (scheduling constraints not satisfied on 4 nodes)"
LOST = {"status": "down", "reachable": False}
_three = tuple(task(slot, slot) for slot in (1, 2, 3))
_before = service("web", image="web:1.0").spec
TROUBLES = {
    "the majority of managers is lost": no_quorum(),
    "the majority of managers is lost, and nobody leads": replace(no_quorum(), queried_manager=""),
    "no manager answers": replace(all_unreachable(), has_quorum=False),
    "managers choose a leader": replace(healthy(), queried_manager=""),
    "a Swarm depends on one manager": replace(
        with_member(3, with_member(2, is_manager=False), is_manager=False), manager_count=1, reachable_manager_count=1
    ),
    "a manager is lost": replace(with_member(3, **LOST), reachable_manager_count=2),
    "a worker is lost": with_member(4, status="down"),
    "a member is drained": with_member(4, availability="drain"),
    "a member is paused": with_member(4, availability="pause"),
    "Docker hangs": with_engine(4, error="node4: Docker is not responding."),
    "a Swarm is locked": with_engine(3, local_node_state="locked"),
    "most managers are locked": mostly_locked(),
    "managers run without a leader": replace(healthy(), has_quorum=False, queried_manager=""),
    "a job failed": healthy(
        service(
            "report", task(1, 2, "failed", error="task: non-zero exit (3)", container_id="c"), mode="replicated-job"
        )
    ),
    "a Swarm has an error": with_engine(3, local_node_state="error", swarm_error="certificate has expired"),
    "a manager is in another Swarm": with_engine(3, swarm_node_id="of another one"),
    "a container starts again and again": with_engine(1, container("db", "restarting", "Restarting (1) 5 seconds ago")),
    "a container is not healthy": with_engine(1, container("db", status_text="Up 3 hours (unhealthy)")),
    "a service does not run": _web(
        task(1, 2, "failed", error="task: non-zero exit (1)", container_id="c"), desired_task_count=1
    ),
    "a service is in a crash loop": _web(
        task(1, 2, ago=1), *(task(1, 2, "failed", ago, error="task: non-zero exit (1)") for ago in (6, 12))
    ),
    "a service starts": _web(task(1, 2, "preparing", ago=5), desired_task_count=1),
    "a task finds no place": _web(*_three, task(4, 0, "pending", error=NO_NODE)),
    "an image is missing": _web(*_three, task(4, 2, "rejected", error="No such image: web:9")),
    "an update is stuck": _web(
        *_three, task(1, 0, "pending", error=NO_NODE), desired_task_count=3, update_status=UpdateStatus("updating")
    ),
    "a container started before its data were mounted": with_engine(
        1,
        bind_mounts=(
            BindMount(
                container="db",
                service="",
                source="/mnt/data",
                mount_point="/mnt/data",
                filesystem="fuse.glusterfs",
                device="node1:/data",
                sees_directory_under_mount=True,
            ),
        ),
    ),
    "a global service runs nowhere": healthy(service("gpu", mode="global", constraint="node.hostname==node9")),
    "an update stopped": _web(
        *_three, update_status=UpdateStatus("paused", "update paused due to failure"), previous_spec=_before
    ),
}
