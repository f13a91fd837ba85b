"""Docker plans: their steps, their consequences, and what they reject."""

from dataclasses import replace

import pytest

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NasError, NotFound
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.script import to_script
from nasclustergui.subsystems.docker.driver import wait_for_service
from nasclustergui.subsystems.docker.model import DockerState, UpdateStatus
from nasclustergui.subsystems.docker.plans import access, objects, services, swarm
from tests.support.docker_specs import spec, with_flags
from tests.support.docker_states import PROFILE, busy, no_quorum, no_swarm, task, with_service_changes

NEW = spec("new", "shop/new:1", replicas=2)


def consequence_text(plan: Plan) -> str:
    return "\n".join(f"{line.title}: {line.text}" for line in plan.consequences)


def step_lines(plan: Plan) -> list[str]:
    return [f"{step.node}$ {step.command_text}" for step in plan.steps]


def with_member(state: DockerState, name: str, **more: object) -> DockerState:
    found = tuple(replace(each, **more) if each.name == name else each for each in state.members)  # type: ignore[arg-type]
    return replace(state, members=found)


# ---- Services


def test_new_service_is_monitored_until_it_runs() -> None:
    plan = services.plan_create(busy(), NEW, "lab")
    assert step_lines(plan) == [
        "node1$ docker service create --detach --with-registry-auth --name new --replicas 2 shop/new:1"
    ]
    step = plan.steps[0]
    assert (step.background_task, dict(step.driver_args), str(step.undo_command)) == (
        "service",
        {"services": "new"},
        "docker service rm new",
    )
    assert plan.locked_resources == ("docker/service/new",)
    assert "docker service create" in to_script(plan, PROFILE)


def test_reading_older_than_step_is_ignored() -> None:
    """While no manager responds, the state holds old swarm data."""
    shop = replace(busy(), services=tuple(each for each in busy().services if each.name == "shop_web"))
    readings = iter(
        [
            replace(shop, services=(), queried_manager=""),
            with_service_changes(shop, "shop_web", update_status=UpdateStatus("completed")),
        ]
    )
    step = replace(services.plan_create(shop, NEW, "lab").steps[0], driver_args={"services": "shop_web"})
    wait_for_service(lambda _job: next(readings), step, Job("create", unlisted=True))
    assert next(readings, None) is None


def test_crash_looping_task_does_not_count_as_running() -> None:
    """This holds even if every reading happens to show a running task."""
    ended = tuple(task(1, 4, "failed", -60, id=f"t{n}", error="task: non-zero exit (3)") for n in (1, 2))
    runs = tuple(task(1, 4, id=f"t{n}") for n in (1, 2, 3))
    quick = busy().services_by_name["encode"].spec.with_setting("update-monitor", "0.5s")
    looks = ((runs[0],), (runs[1], ended[0]), (runs[2], *ended))
    readings = (with_service_changes(busy(), "encode", spec=quick, tasks=tasks) for tasks in looks)
    step = replace(services.plan_create(busy(), NEW, "lab").steps[0], driver_args={"services": "encode"})
    with pytest.raises(NasError, match="Exited with code 3"):
        wait_for_service(lambda _job: next(readings), step, Job("create", unlisted=True))


@pytest.mark.parametrize(
    ("more", "error", "field"),
    [
        ({"name": "media"}, NameTaken, "name"),
        ({"publish": "8080:80"}, NameTaken, "publish"),
        ({"publish": "published=8080,target=80,protocol=tcp,mode=host"}, NameTaken, "publish"),
        ({"network": "nowhere"}, NotFound, "network"),
    ],
)
def test_what_docker_would_reject_is_rejected_in_plan(more, error, field) -> None:
    with pytest.raises(error) as found:
        services.plan_create(busy(), with_flags(NEW, **more), "lab")
    assert found.value.field == field


def test_identical_service_is_already_in_effect() -> None:
    with pytest.raises(AlreadyInEffect):
        services.plan_create(busy(), busy().services_by_name["media"].spec, "lab")


def test_warnings_come_first() -> None:
    plan = services.plan_create(busy(), with_flags(NEW, image="nginx:latest", constraint="node.role==king"), "lab")
    assert [line.title for line in plan.consequences[:2]] == [
        "No node is eligible for new: its tasks stay pending",
        "The image has no version tag",
    ]


def test_change_lists_differences_and_undo_restores_exact_image() -> None:
    state = with_service_changes(
        busy(), "media", spec=replace(busy().services_by_name["media"].spec, digest="sha256:abc")
    )
    was = state.services_by_name["media"].spec
    plan = services.plan_change(state, "media", with_flags(was, image="media:2", env="DB_PASSWORD=hush"), "lab")
    assert "Environment: — → DB_PASSWORD=***" in consequence_text(plan)
    assert "hush" not in plan.steps[0].command.unmasked_command_line()
    assert f"--image {was.image}@sha256:abc" in str(plan.steps[0].undo_command)
    with pytest.raises(AlreadyInEffect):
        services.plan_change(state, "media", was, "lab")


def test_paused_update_resumes_without_change() -> None:
    state = with_service_changes(busy(), "media", update_status=UpdateStatus("paused"))
    plan = services.plan_change(state, "media", state.services_by_name["media"].spec, "lab")
    assert step_lines(plan) == ["node1$ docker service update --detach media"]
    assert "The paused update is resumed" in consequence_text(plan)


def test_auto_assigned_port_is_mentioned() -> None:
    plan = services.plan_create(busy(), NEW.with_setting("publish", "80"), "lab")
    assert "Docker assigns the published port for target port 80" in consequence_text(plan)


def test_replacing_single_task_warns_of_downtime() -> None:
    state = with_service_changes(busy(), "encode", tasks=(task(1, 4),))
    plan = services.plan_change(
        state, "encode", state.services_by_name["encode"].spec.with_setting("args", "-v"), "lab"
    )
    assert "encode is briefly unavailable" in consequence_text(plan)
    assert plan.risk is Risk.CAUTION
    early = state.services_by_name["encode"].spec.with_setting("label", "a=b")
    assert services.plan_change(state, "encode", early, "lab").risk is Risk.SAFE


def test_scaling() -> None:
    plan = services.plan_scale(busy(), "media", 0, "lab")
    assert step_lines(plan) == ["node1$ docker service scale --detach media=0"]
    assert str(plan.steps[0].undo_command) == "docker service scale --detach media=4"
    assert "media will no longer be available" in consequence_text(plan)
    with pytest.raises(InvalidInput, match="agent is a global service"):
        services.plan_scale(busy(), "agent", 3, "lab")


def test_rollback_needs_previous_spec() -> None:
    assert "media:0.9" in consequence_text(services.plan_rollback(busy(), "media", "lab"))
    with pytest.raises(NotFound):
        services.plan_rollback(busy(), "agent", "lab")


def test_undo_recreates_removed_service() -> None:
    plan = services.plan_remove(busy(), "shop_web", "lab")
    assert "Its volumes and directories are kept on the nodes" in consequence_text(plan)
    assert "--name shop_web" in str(plan.steps[0].undo_command)


def test_only_unbalanced_services_are_rebalanced() -> None:
    state = with_service_changes(busy(), "media", tasks=tuple(task(slot, 1) for slot in (1, 2, 3, 4)))
    assert step_lines(services.plan_rebalance(state, (), "lab")) == [
        "node1$ docker service update --detach --force media"
    ]
    with pytest.raises(AlreadyInEffect):
        services.plan_rebalance(busy(), (), "lab")


def test_converted_container_is_pinned_to_its_data() -> None:
    mounts = "type=bind,source=/srv/g,target=/g", "type=bind,source=/data/g,target=/d"
    service_spec = with_flags(NEW, name="grafana", replicas=1, mount=mounts)
    plan = services.plan_convert_container(
        busy(), "node2", "grafana", service_spec, "lab", shared_directories=("/data",)
    )
    assert [line.partition("$ ")[2][:24] for line in step_lines(plan)] == [
        "docker stop grafana",
        "docker service create --",
        "docker update --restart=",
    ]
    assert plan.rollback_on_failure
    assert "--constraint node.hostname==node2" in step_lines(plan)[1]
    assert "Only this node has /srv/g." in consequence_text(plan)
    shared = services.plan_convert_container(
        busy(), "node2", "grafana", service_spec, "lab", shared_directories=("/data", "/srv")
    )
    assert "--constraint" not in step_lines(shared)[1]


@pytest.mark.parametrize(
    ("state", "hint"), [(no_quorum(), "force a new cluster"), (no_swarm(), "Create a swarm first")]
)
def test_nothing_is_planned_without_quorum(state, hint) -> None:
    with pytest.raises(InvalidInput) as found:
        services.plan_create(state, NEW, "lab")
    assert hint in found.value.hint


# ---- The swarm


def test_swarm_starts_with_one_manager() -> None:
    plan = swarm.plan_init(no_swarm(), "node1", "10.20.0.11", "lab")
    assert step_lines(plan) == ["node1$ docker swarm init --advertise-addr 10.20.0.11"]
    assert "The only manager must not fail" in consequence_text(plan)
    with pytest.raises(InvalidInput, match="not a valid IP address"):
        swarm.plan_init(no_swarm(), "node1", "node1.example.org", "lab")


def test_join_plan_contains_no_token() -> None:
    state = busy()
    state = replace(
        state,
        members=state.members[:3],
        engines=(*state.engines[:3], replace(state.engines[3], local_node_state="inactive", swarm_node_id="")),
    )
    plan = swarm.plan_join(state, ["node4"], True, "lab")
    assert step_lines(plan) == ["node4$ docker swarm join --token '***' 10.20.0.11:2377"]
    assert isinstance(plan.steps[0].command.argv[4], Secret)
    assert "4 managers tolerate the loss of one: 3 managers would tolerate just as many failures." in consequence_text(
        plan
    )
    with pytest.raises(AlreadyInEffect):
        swarm.plan_join(state, ["node2"], False, "lab")


def test_node_in_other_swarm_leaves_it_first() -> None:
    state = busy()
    state = replace(state, members=state.members[:3])
    plan = swarm.plan_join(state, ["node4"], False, "lab")
    assert step_lines(plan)[0] == "node4$ docker swarm leave --force"
    assert plan.risk is Risk.DESTRUCTIVE
    assert "node4 leaves its current swarm" in consequence_text(plan)
    plan = swarm.plan_join(replace(state, members=state.members[1:]), ["node1"], True, "lab")
    # the address of a manager in this swarm
    assert step_lines(plan)[1] == "node1$ docker swarm join --token '***' 10.20.0.12:2377"


def test_manager_is_drained_and_demoted_before_leaving() -> None:
    plan = swarm.plan_leave(busy(), "node1", "lab")
    assert step_lines(plan) == [
        "node2$ docker node update --availability drain m1",
        "node2$ docker node demote m1",
        "node1$ docker swarm leave",
        "node2$ docker node rm --force m1",
    ]


def test_node_that_is_down_is_only_removed_from_list() -> None:
    state = with_member(busy(), "node4", status="down")
    state = replace(state, engines=(*state.engines[:3], replace(state.engines[3], error="node4 is off.")))
    assert step_lines(swarm.plan_leave(state, "node4", "lab")) == ["node1$ docker node rm --force m4"]


def test_removing_last_manager_destroys_swarm() -> None:
    state = replace(busy(), manager_count=1, reachable_manager_count=1)
    state = replace(state, engines=tuple(replace(e, is_manager=e.node == "node1") for e in state.engines))
    plan = swarm.plan_leave(state, "node1", "lab")
    assert (plan.risk, plan.confirmation_name, plan.steps[-1].node) == (Risk.DESTRUCTIVE, "node1", "node1")
    assert len(plan.steps) == 4


def test_only_manager_cannot_be_demoted() -> None:
    state = replace(busy(), manager_count=1, reachable_manager_count=1)
    with pytest.raises(InvalidInput, match="node1 is the only manager"):
        swarm.plan_role(state, "node1", False, "lab")


def test_disabling_autolock_can_be_reversed_manually() -> None:
    state = replace(busy(), engines=tuple(replace(engine, autolock=True) for engine in busy().engines))
    (step,) = access.plan_disable_autolock(state, "lab").steps
    assert step.undo_text == "Can be enabled again manually, with a new key"
    assert step.undo_command is None


def test_demotion_must_preserve_quorum() -> None:
    one_down = replace(busy(), reachable_manager_count=2)
    with pytest.raises(InvalidInput, match="only 1 of 2"):
        swarm.plan_role(one_down, "node1", False, "lab")
    plan = swarm.plan_role(busy(), "node1", False, "lab")
    assert "another manager takes over" in consequence_text(plan)
    assert plan.steps[0].node == "node2"


def test_drain_plan_shows_where_tasks_move() -> None:
    plan = swarm.plan_availability(busy(), "node4", "drain", "lab")
    assert plan.steps[0].background_task == "drained"
    assert "1 task of shop_worker moves to node1" in consequence_text(plan)
    assert str(plan.steps[0].undo_command) == "docker node update --availability active m4"


def test_label_change_warns_of_moved_tasks() -> None:
    web = busy().services_by_name["shop_web"].spec.with_setting("constraint", "node.labels.disk==ssd")
    plan = swarm.plan_labels(with_service_changes(busy(), "shop_web", spec=web), "node1", {"rack": "a"}, "lab")
    assert step_lines(plan) == ["node1$ docker node update --label-rm disk --label-add rack=a m1"]
    assert "The tasks of shop_web are moved off node1" in consequence_text(plan)
    with pytest.raises(AlreadyInEffect):
        swarm.plan_labels(busy(), "node1", {"disk": "ssd"}, "lab")


def test_forcing_new_cluster_backs_up_first_and_removes_other_managers() -> None:
    plan = swarm.plan_force_new_cluster(no_quorum(), "node1", "lab")
    assert [step.command.argv[0] for step in plan.steps] == ["cp", "docker", "docker", "systemctl"]
    assert "--force-new-cluster" in plan.steps[1].command_text
    assert plan.steps[2].command_text == "docker node rm --force m2 m3"
    assert (plan.confirmation_name, plan.risk) == ("node1", Risk.DESTRUCTIVE)
    with pytest.raises(InvalidInput, match="no need to force a new cluster"):
        swarm.plan_force_new_cluster(busy(), "node1", "lab")


# ---- Other objects


def test_secret_is_passed_on_stdin() -> None:
    plan = objects.plan_create_object(busy(), "secret", "key", Secret("hush"), "lab")
    assert step_lines(plan) == ["node1$ docker secret create key -"]
    assert plan.steps[0].command.stdin_with_secret() == b"hush"
    with pytest.raises(InvalidInput):
        to_script(plan, PROFILE)
    with pytest.raises(InvalidInput, match="1 byte"):
        objects.plan_create_object(busy(), "secret", "key", b"", "lab")


def test_object_in_use_is_not_removed() -> None:
    with pytest.raises(InvalidInput, match="used by shop_web"):
        objects.plan_remove_object(busy(), "secret", "shop_key", "", "lab")
    plan = objects.plan_remove_object(busy(), "volume", "old", "node2", "lab")
    assert (step_lines(plan), plan.risk) == (["node2$ docker volume rm old"], Risk.DESTRUCTIVE)


def test_container_plans() -> None:
    assert step_lines(objects.plan_container_action(busy(), "node2", "backup", "start", "lab")) == [
        "node2$ docker start backup"
    ]
    assert objects.plan_container_action(busy(), "node2", "grafana", "remove", "lab").risk is Risk.DESTRUCTIVE
    with pytest.raises(AlreadyInEffect):
        objects.plan_container_action(busy(), "node2", "backup", "stop", "lab")
