"""An example of each Docker plan, except those for stacks."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.command import Secret
from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.docker.plans import access, images, objects, services, swarm
from nasclustergui.subsystems.docker.reboot import plan_always_restart
from tests.recorded.docker_troubles import mostly_locked, with_engine
from tests.support.docker_specs import spec
from tests.support.docker_states import busy, no_quorum, no_swarm, task, with_service_changes

UNLOCK_KEY = Secret("SWMKEY-1-" + "k" * 43)


def examples() -> Iterator[Plan]:
    state = busy()
    media = state.services_by_name["media"].spec
    yield services.plan_create(state, spec("new", "web:1"), "lab")
    yield services.plan_change(state, "media", media.with_setting("image", "media:2"), "lab")
    yield services.plan_scale(state, "media", 0, "lab")
    yield services.plan_restart(state, "media", "lab")
    yield services.plan_rollback(state, "media", "lab")
    yield services.plan_remove(state, "media", "lab")
    yield services.plan_rebalance(
        with_service_changes(state, "media", tasks=tuple(task(slot, 1) for slot in (1, 2, 3))), (), "lab"
    )
    yield services.plan_convert_container(state, "node2", "grafana", spec("grafana", "grafana:2"), "lab")
    yield plan_always_restart(
        with_service_changes(state, "media", spec=media.with_setting("restart-condition", "none")), "media", "lab"
    )
    yield images.plan_pull(with_service_changes(state, "media", spec=replace(media, digest="sha256:1")), "media", "lab")
    yield images.plan_prefetch(state, "media:2", ["node2"], "lab")

    yield objects.plan_container_action(state, "node2", "backup", "start", "lab")
    for verb in ("stop", "restart", "remove"):
        yield objects.plan_container_action(state, "node2", "grafana", verb, "lab")
    yield objects.plan_start_at_boot(state, "node2", "grafana", "lab")
    yield objects.plan_create_object(state, "secret", "key", Secret("content"), "lab")
    yield objects.plan_create_object(state, "network", "backend", b"", "lab")
    yield objects.plan_remove_object(state, "volume", "old", "node2", "lab")

    yield swarm.plan_init(no_swarm(), "node1", "10.20.0.11", "lab")
    yield swarm.plan_join(replace(state, members=state.members[:3]), ["node4"], False, "lab")
    yield swarm.plan_leave(state, "node1", "lab")
    yield swarm.plan_leave(replace(state, manager_count=1, reachable_manager_count=1), "node1", "lab")
    yield swarm.plan_role(state, "node4", True, "lab")
    yield swarm.plan_role(state, "node3", False, "lab")
    for availability in ("drain", "pause"):
        yield swarm.plan_availability(state, "node4", availability, "lab")
    yield swarm.plan_labels(state, "node1", {"rack": "a"}, "lab")
    yield swarm.plan_rotate_tokens(state, "lab")
    yield swarm.plan_force_new_cluster(no_quorum(), "node1", "lab")

    yield access.plan_login(state, "registry.example.org", "deploy", Secret("correct horse"), (), "lab")
    yield access.plan_unlock(mostly_locked(), (), UNLOCK_KEY, "lab")
    yield access.plan_disable_autolock(with_engine(1, autolock=True), "lab")
