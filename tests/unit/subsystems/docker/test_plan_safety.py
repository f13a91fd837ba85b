"""Plans are marked safe or reversible only if that is true for the actual container, service or swarm."""

from dataclasses import replace

import pytest

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk
from nasclustergui.core.plan_json import plan_data, undo_plan_json
from nasclustergui.subsystems.docker import status_text
from nasclustergui.subsystems.docker.container_conversion import spec_from_container
from nasclustergui.subsystems.docker.driver import wait_for_service
from nasclustergui.subsystems.docker.health import problems
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.parse import parse_containers
from nasclustergui.subsystems.docker.plans import access, images, objects, services, swarm
from nasclustergui.subsystems.docker.spec import masked_form_values
from tests.plans.docker import UNLOCK_KEY
from tests.recorded.docker_troubles import TROUBLES, healthy, mostly_locked, with_engine
from tests.support.docker_specs import spec
from tests.support.docker_states import (
    busy,
    container,
    engine,
    no_quorum,
    no_swarm,
    service,
    task,
    with_service_changes,
)

RM_CONTAINER = container("wiki", auto_remove=True, anonymous_volumes=("/pages",))


def consequence_text(plan: Plan) -> str:
    return "\n".join(f"{line.title}: {line.text}" for line in plan.consequences)


# ---- Containers


@pytest.mark.parametrize("verb", ["stop", "restart", "remove"])
def test_actions_on_rm_container_are_destructive(verb: str) -> None:
    plan = objects.plan_container_action(with_engine(2, RM_CONTAINER), "node2", "wiki", verb, "lab")
    assert (plan.risk, plan.steps[0].undo_command) == (Risk.DESTRUCTIVE, None)
    assert "anonymous volumes is lost: /pages" in consequence_text(plan)


def test_starting_rm_container_has_no_undo() -> None:
    state = with_engine(2, replace(RM_CONTAINER, state="created"))
    assert objects.plan_container_action(state, "node2", "wiki", "start", "lab").steps[0].undo_command is None


@pytest.mark.parametrize("state", ["running", "paused", "restarting"])
def test_stopping_normal_container_is_reversible_after_fresh_check(state: str) -> None:
    (stop,) = objects.plan_container_action(with_engine(2, container("db", state)), "node2", "db", "stop", "lab").steps
    assert (stop.risk, str(stop.undo_command), stop.precondition) == (
        Risk.CAUTION,
        "docker start db",
        "container_is_kept",
    )


def test_anonymous_volumes_are_recognized_by_name() -> None:
    mounts = [
        {"Type": "volume", "Name": "3f" * 32, "Destination": "/var/lib/db"},
        {"Type": "volume", "Name": "uploads", "Destination": "/uploads"},
        {"Type": "bind", "Source": "/srv", "Destination": "/srv"},
    ]
    assert parse_containers([{"Id": "c", "Image": "db:1", "Mounts": mounts}])[0].anonymous_volumes == ("/var/lib/db",)


# ---- Converting containers


def test_conversion_is_rejected_with_reason() -> None:
    with pytest.raises(InvalidInput, match="started with --rm"):
        services.plan_convert_container(with_engine(2, RM_CONTAINER), "node2", "wiki", spec("wiki", "wiki:1"), "lab")
    with_data = spec("grafana", "grafana:1", mount="type=volume,source=data,target=/data")
    with pytest.raises(InvalidInput, match="are not in a swarm"):
        services.plan_convert_container(no_swarm(), "node2", "grafana", with_data, "lab")
    outside = with_engine(4, container("grafana"), local_node_state="inactive", swarm_node_id="")
    with pytest.raises(InvalidInput, match=r"^node4 is not in the swarm"):
        services.plan_convert_container(
            replace(outside, members=outside.members[:3]), "node4", "grafana", with_data, "lab"
        )


def test_broad_constraint_still_pins_converted_service_to_its_data() -> None:
    wanted = spec("grafana", "grafana:1", mount="type=volume,source=data,target=/data", constraint="node.role==manager")
    assert (
        "node.hostname==node2"
        in services.plan_convert_container(busy(), "node2", "grafana", wanted, "lab").steps[1].command_text
    )


def test_conversion_keeps_or_reports_every_option() -> None:
    inspected = {
        "Id": "ab" * 32,
        "Name": "/share",
        "Config": {"Image": "share:1", "Hostname": "share.home", "StopTimeout": 90, "Domainname": "home"},
        "HostConfig": {
            "Memory": 1 << 28,
            "MemorySwap": 1 << 29,
            "MemoryReservation": 1 << 24,
            "CpusetCpus": "2-3",
            "InventedLater": True,
            "NetworkMode": "none",
            "LogConfig": {"Type": "journald"},
            "Tmpfs": {"/scratch": "rw,size=4m,mode=1770,exec"},
        },
        "Mounts": [{"Type": "bind", "Source": "/tank", "Destination": "/tank", "RW": True, "Propagation": "rshared"}],
    }
    found, notes = spec_from_container(inspected)
    assert found == spec(
        "share",
        "share:1",
        hostname="share.home",
        stop_grace_period="1m30s",
        limit_memory="256M",
        reserve_memory="16M",
        log_driver="journald",
        mount=(
            "type=bind,source=/tank,target=/tank,bind-propagation=rshared",
            "type=tmpfs,target=/scratch,tmpfs-size=4194304,tmpfs-mode=1770",
        ),
    )
    assert notes[0].endswith(": --cpuset-cpus, --domainname, --network none, --tmpfs /scratch:exec, InventedLater.")


# ---- Services


def with_image_volume(**flags: str) -> DockerState:
    """Return a state with a service whose image declares a volume."""
    of_task = container("db.1.x", service="db", anonymous_volumes=("/var/lib/db",))
    return replace(with_engine(1, of_task), services=(service("db", task(1, 1), task(2, 2), **flags),))


def test_replacing_tasks_warns_of_their_anonymous_volumes() -> None:
    state = with_image_volume()
    change = services.plan_change(state, "db", state.services_by_name["db"].spec.with_setting("env", "A=1"), "lab")
    for plan in (change, services.plan_scale(state, "db", 1, "lab"), services.plan_restart(state, "db", "lab")):
        assert plan.risk is Risk.CAUTION
        assert "db loses its data in /var/lib/db" in consequence_text(plan)
        assert plan.steps[0].undo_text != "Reversible"
    assert services.plan_scale(state, "db", 3, "lab").risk is Risk.SAFE
    assert services.plan_remove(state, "db", "lab").risk is Risk.DESTRUCTIVE
    named = with_image_volume(mount=f"type=volume,source={'3f' * 32},target=/var/lib/db")
    assert services.plan_remove(named, "db", "lab").risk is Risk.CAUTION


def test_disruptive_rollback_is_not_safe() -> None:
    web = service("web", task(1, 1))
    state = healthy(replace(web, previous_spec=web.spec.with_setting("image", "web:0")))
    assert services.plan_rollback(state, "web", "lab").risk is Risk.CAUTION


def test_only_new_image_replaces_registry_credentials() -> None:
    media = busy().services_by_name["media"].spec
    image = services.plan_change(busy(), "media", media.with_setting("image", "private/media:2"), "lab").steps[0]
    assert "--with-registry-auth" in image.command.argv
    assert "--with-registry-auth" not in services.plan_restart(busy(), "media", "lab").steps[0].command.argv


def test_pull_contacts_registry_before_any_task_stops() -> None:
    state = with_service_changes(busy(), "media", spec=replace(spec("media", "media:stable"), digest="sha256:old"))
    pull, update = images.plan_pull(state, "media", "lab").steps
    assert pull.command_text == "docker pull --quiet media:stable"
    assert "--image media:stable@sha256:old" in str(update.undo_command)
    with pytest.raises(InvalidInput, match="by digest"):
        images.plan_pull(with_service_changes(busy(), "media", spec=spec("media", "media@sha256:1")), "media", "lab")


def test_job_is_judged_by_its_current_run() -> None:
    earlier = task(1, 1, "complete", job_iteration=4)
    job = replace(service("backup", earlier, mode="replicated-job", restart_condition="none"), job_iteration=5)
    failed = replace(job, tasks=(task(1, 2, "failed", 1, job_iteration=5, error="task: non-zero exit (7)"), earlier))
    readings = iter([healthy(job), healthy(failed)])
    step = services.plan_restart(healthy(job), "backup", "lab").steps[0]
    with pytest.raises(NasError, match="with code 7"):
        wait_for_service(lambda _job: next(readings), step, Job("restart", unlisted=True))
    listed = status_text.list_rows(healthy(failed), "service")[1]
    assert (listed["completed"], listed["error"]) == (0, "task: non-zero exit (7)")
    assert status_text.list_rows(healthy(replace(job, job_iteration=4)), "service")[1]["completed"] == 1


@pytest.mark.parametrize(
    "settings",
    [
        {"args": "run --token Hx93kQa"},
        {"args": "mysqld_safe mysql -pHx93kQa"},
        {"entrypoint": "redis-server --requirepass Hx93kQa"},
        {"health_cmd": "redis-cli -a Hx93kQa ping"},
        {"label": "backup.password=Hx93kQa"},
        {"log_driver": "splunk", "log_opt": "splunk-token=Hx93kQa"},
        {"env": "DATABASE=postgres://app:Hx93kQa@db/app"},
    ],
)
def test_secret_in_any_setting_is_neither_shown_nor_stored(settings: dict[str, str]) -> None:
    wanted = spec("web", "web:1", **settings)
    assert "Hx93kQa" not in str(masked_form_values(wanted))
    plain = healthy(service("web", task(1, 1)))
    plans = (
        services.plan_create(healthy(), wanted, "lab"),
        services.plan_change(plain, "web", wanted, "lab"),
        services.plan_remove(with_service_changes(plain, "web", spec=wanted), "web", "lab"),
    )
    for plan in plans:
        assert "Hx93kQa" not in f"{plan_data(plan)} {undo_plan_json(plan)} {plan.steps[0].command_text}"


# ---- The swarm


def without_quorum(**first_engine: object) -> DockerState:
    state = no_quorum()
    return replace(state, engines=(replace(engine(1), **first_engine), *state.engines[1:]))


def test_new_cluster_cannot_be_forced_with_autolock() -> None:
    state = without_quorum(autolock=True)
    with pytest.raises(InvalidInput, match="uses autolock"):
        swarm.plan_force_new_cluster(state, "node1", "lab")
    assert problems(state)[0].action.id == "docker.read"
    assert swarm.plan_force_new_cluster(no_quorum(), "node1", "lab").steps[0].precondition == "no_autolock"


def test_forcing_new_cluster_warns_of_rm_containers_and_backs_up_data_root() -> None:
    plan = swarm.plan_force_new_cluster(
        without_quorum(containers=(RM_CONTAINER,), data_root="/tank/docker"), "node1", "lab"
    )
    assert "Docker deletes container wiki" in consequence_text(plan)
    assert plan.steps[-1].risk is Risk.DESTRUCTIVE
    assert plan.steps[0].command.argv[2] == "/tank/docker/swarm"


@pytest.mark.parametrize("heard", [2, 3])
def test_leaderless_swarm_with_enough_managers_is_not_reported_as_lost(heard: int) -> None:
    state = replace(TROUBLES["managers run without a leader"], reachable_manager_count=heard)
    (problem,) = problems(state)
    assert problem.title == f"The swarm has no leader, although {heard} of 3 managers are running"
    with pytest.raises(InvalidInput, match="The swarm has no leader"):
        services.plan_restart(state, "agent", "lab")


def test_unlock_key_is_passed_on_stdin_to_locked_managers() -> None:
    plan = access.plan_unlock(mostly_locked(), (), UNLOCK_KEY, "lab")
    assert [(step.node, step.command.unmasked_command_line()) for step in plan.steps] == [
        ("node2", "docker swarm unlock"),
        ("node3", "docker swarm unlock"),
    ]
    assert plan.steps[0].command.stdin_with_secret() == UNLOCK_KEY.encode() + b"\n"
    with pytest.raises(InvalidInput, match="43 characters"):
        access.plan_unlock(mostly_locked(), (), Secret("SWMKEY-1-short"), "lab")
    with pytest.raises(AlreadyInEffect):
        access.plan_unlock(mostly_locked(), ["node1"], UNLOCK_KEY, "lab")


def test_login_targets_all_managers_and_keeps_password_off_command_line() -> None:
    plan = access.plan_login(busy(), "hub.example.org:5000", "ci", Secret("tr0ub4dor"), (), "lab")
    assert plan.nodes == ("node1", "node2", "node3")
    assert (
        plan.steps[0].command.unmasked_command_line()
        == "docker login --username=ci --password-stdin hub.example.org:5000"
    )
    assert plan.steps[0].command.stdin_with_secret() == b"tr0ub4dor\n"
    for registry in ("", "--help", "https://hub.example.org/v2"):
        with pytest.raises(InvalidInput, match="HOST:PORT"):
            access.plan_login(busy(), registry, "ci", Secret("tr0ub4dor"), (), "lab")
