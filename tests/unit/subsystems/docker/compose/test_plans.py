"""What a stack deployment compares, sends and verifies."""

import json
from base64 import b64encode
from dataclasses import replace

import pytest

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Risk, Step
from nasclustergui.core.plan_json import plan_data
from nasclustergui.core.postcondition import TASK_WAITER_VERIFIER
from nasclustergui.execution.checks import BaseDriver
from nasclustergui.subsystems.docker.compose.changes import compare_stack, incomparable_secrets
from nasclustergui.subsystems.docker.compose.definitions import FINGERPRINT_LABEL, content_fingerprint
from nasclustergui.subsystems.docker.compose.plans import plan_deploy, plan_stack_remove
from nasclustergui.subsystems.docker.compose.versions import oldest_manager_version
from nasclustergui.subsystems.docker.manager import DockerManager
from nasclustergui.subsystems.docker.model import DockerState, SwarmTask
from tests.support.stack_states import api_object, one_service, read_stack, swarm_running

TWO = "services: {app: {image: 'wiki:3'}, db: {image: 'db:1', hostname: %s}}"
WITH_SECRET = one_service("secrets: [key]", "secrets: {key: {file: key}}\n")


class FixedSwarm(BaseDriver):
    check_table = DockerManager.check_table

    def __init__(self, state: DockerState) -> None:
        self._state = state

    def read(self, job: Job) -> DockerState:
        return self._state


def mismatches(step: Step, state: DockerState) -> str:
    """Return the mismatches that the step's postconditions report."""
    conditions = [each for each in step.postconditions if each.verifier != TASK_WAITER_VERIFIER]
    assert conditions
    return "".join(FixedSwarm(state).verify(each, step, Job("test")) for each in conditions)


def with_first_service(state: DockerState, **changes: object) -> DockerState:
    first, *others = state.services
    spec = first.spec.with_setting("image", str(changes.get("image", first.spec.image)))
    spec = replace(spec, digest=str(changes.get("digest", "")))
    return replace(state, services=(replace(first, spec=spec), *others))


def deploys(plan: Plan) -> list[tuple[str, list[str]]]:
    """Return the image resolution mode and the services of each deploy step."""
    return [(step.command.argv[-2], list(json.loads(step.command.stdin)["services"])) for step in plan.steps]


def titles(plan: Plan) -> list[str]:
    return [line.title for line in plan.consequences]


def test_manually_changed_image_is_resolved_again() -> None:
    state = with_first_service(swarm_running(read_stack(TWO % "old")), image="wiki:4")
    assert deploys(plan_deploy(state, read_stack(TWO % "new"), "lab")) == [("changed", ["db"]), ("always", ["app"])]


def test_pinned_digest_is_compared() -> None:
    stack = read_stack(f"services: {{app: {{image: 'wiki:3@sha256:{'a' * 64}'}}}}")
    assert [change.kind for change in compare_stack(swarm_running(stack), stack)] == ["same"]
    state = with_first_service(swarm_running(stack), digest=f"sha256:{'b' * 64}")
    assert deploys(plan_deploy(state, stack, "lab")) == [("always", ["app"])]


def test_deployment_is_verified_against_file() -> None:
    stack = read_stack(one_service("environment: {DB_PASSWORD: hunter2$$}"))
    plan = plan_deploy(swarm_running(), stack, "lab")
    (step,) = plan.steps
    assert mismatches(step, swarm_running(stack)) == ""
    assert "Image is “wiki:2” instead of “wiki:3”" in mismatches(
        step, with_first_service(swarm_running(stack), image="wiki:2")
    )
    assert mismatches(step, swarm_running()) == "There is no service “wiki_app”."
    other_password = mismatches(step, swarm_running(read_stack(one_service("environment: {DB_PASSWORD: other}"))))
    assert "DB_PASSWORD=***" in other_password
    assert "hunter2" not in other_password + json.dumps(plan_data(plan))
    with pytest.raises(ServiceDown):
        mismatches(step, replace(swarm_running(stack), queried_manager=""))


def test_pull_sends_unchanged_services_and_requires_registry_response() -> None:
    stack = read_stack(one_service())
    with pytest.raises(AlreadyInEffect) as error:
        plan_deploy(swarm_running(stack), stack, "lab")
    assert "--pull" in error.value.hint
    plan = plan_deploy(swarm_running(stack), stack, "lab", pull=True)
    assert deploys(plan) == [("always", ["app"])]
    assert "registry could not be queried" in mismatches(plan.steps[0], swarm_running(stack))
    assert mismatches(plan.steps[0], with_first_service(swarm_running(stack), digest="sha256:1")) == ""


def test_rotated_secret_is_difference_even_if_no_service_changes() -> None:
    old = read_stack(WITH_SECRET, files={"key": b"old"})
    state = swarm_running(
        old,
        api_object(
            "secret", "wiki_key", labels={FINGERPRINT_LABEL: content_fingerprint(old.merged_config["secrets"]["key"])}
        ),
    )
    assert [change.kind for change in compare_stack(state, old)] == ["same"]
    new = read_stack(WITH_SECRET, files={"key": b"new"})
    assert [change[:2] for change in compare_stack(state, new)][1:] == [("secret wiki_key", "changed")]
    with pytest.raises(NameTaken, match="different content"):
        plan_deploy(state, new, "lab")


def test_secret_deployed_by_docker_is_compared_by_docker() -> None:
    stack = read_stack(WITH_SECRET, files={"key": b"hunter2"})
    state = swarm_running(stack, api_object("secret", "wiki_key"))
    assert incomparable_secrets(state, stack) == ["wiki_key"]
    (step,) = plan_deploy(state, stack, "lab").steps
    assert step.command.stdin == b"hunter2"
    assert "hunter2" not in step.command.unmasked_command_line()
    assert "not confirmed" in mismatches(step, state)


def test_config_is_compared_by_content() -> None:
    text = one_service("configs: [site]", "configs: {site: {file: site}}\n")
    stack = read_stack(text, files={"site": b"a"})
    for data, kinds in ((b"a", ["same"]), (b"b", ["same", "changed"])):
        state = swarm_running(stack, api_object("config", "wiki_site", Data=b64encode(data).decode()))
        assert [change.kind for change in compare_stack(state, stack)] == kinds


OVERLAY = {
    "Driver": "overlay",
    "Scope": "swarm",
    "Options": {"com.docker.network.driver.overlay.vxlanid_list": "4097"},
    "IPAM": {"Driver": "default", "Config": [{"Subnet": "10.0.1.0/24", "Gateway": "10.0.1.1"}]},
}


@pytest.mark.parametrize(
    "wanted",
    [
        "internal: true",
        "attachable: true",
        "driver_opts: {encrypted: 'true'}",
        "driver_opts: {encrypted: ''}",
        "ipam: {config: [{subnet: 10.9.0.0/24}]}",
        "labels: [zone=dmz]",
    ],
)
def test_existing_network_cannot_be_changed(wanted: str) -> None:
    plain = read_stack(one_service())
    state = swarm_running(plain, api_object("network", "wiki_default", **OVERLAY))
    assert [change.kind for change in compare_stack(state, plain)] == ["same"]
    changed = read_stack(one_service(rest=f"networks: {{default: {{{wanted}}}}}\n"))
    assert compare_stack(state, changed)[-1][:2] == ("network wiki_default", "changed")
    with pytest.raises(NameTaken, match="cannot change a network"):
        plan_deploy(state, changed, "lab")


def test_existing_volume_cannot_be_changed() -> None:
    text = one_service("volumes: ['share:/s']", "volumes: {share: {driver_opts: {device: '%s', o: password=hunter2}}}")
    volume = api_object(
        "volume", "wiki_share", "node2", Driver="local", Options={"device": "//a", "o": "password=hunter2"}
    )
    assert "hunter2" not in repr(volume)
    assert plan_deploy(swarm_running(None, volume), read_stack(text % "//a"), "lab").steps
    with pytest.raises(NameTaken, match=r"device \(node2\): //a → //b"):
        plan_deploy(swarm_running(None, volume), read_stack(text % "//b"), "lab")


def test_changed_mount_source_is_warning() -> None:
    state = swarm_running(read_stack(one_service("volumes: ['/srv/wiki/data:/data']")))
    plan = plan_deploy(state, read_stack(one_service("volumes: ['./data:/data']")), "lab")
    assert "wiki_app sees different data in /data" in titles(plan)


@pytest.mark.parametrize(("settings", "is_lost"), [("hostname: other", True), ("deploy: {replicas: 2}", False)])
def test_replacing_tasks_warns_of_anonymous_volumes(settings: str, is_lost: bool) -> None:
    state = swarm_running(read_stack(one_service("volumes: [/uploads]")))
    service = replace(state.services[0], tasks=(SwarmTask("t1", desired_state="running", state="running"),))
    plan = plan_deploy(
        replace(state, services=(service,)), read_stack(one_service(f"volumes: [/uploads]\n    {settings}")), "lab"
    )
    assert any("/uploads" in title for title in titles(plan)) == is_lost


def test_oldest_manager_version_applies_and_old_workers_are_named() -> None:
    state = swarm_running()
    members = tuple(replace(member, version="28.1.0") if member.is_manager else member for member in state.members)
    state = replace(state, members=members, engines=tuple(replace(each, version="28.1.0") for each in state.engines))
    assert oldest_manager_version(state) == "28.1.0"
    assert (
        oldest_manager_version(replace(state, members=(replace(members[0], version="9.0.0"), *members[1:]))) == "9.0.0"
    )
    stack = read_stack(one_service("healthcheck: {start_interval: 1s}"), docker_version="28.1.0")
    assert "Docker on node4 ignores “start_interval”" in titles(plan_deploy(state, stack, "lab"))


def test_service_mode_cannot_change() -> None:
    with pytest.raises(InvalidInput, match="from replicated to global"):
        plan_deploy(swarm_running(read_stack(one_service())), read_stack(one_service("deploy: {mode: global}")), "lab")


def test_deployment_has_no_undo_that_would_delete_older_secrets() -> None:
    stack = read_stack(one_service())
    assert plan_deploy(swarm_running(), stack, "lab").steps[0].undo_command is not None
    assert (
        plan_deploy(swarm_running(None, api_object("secret", "wiki_old")), stack, "lab").steps[0].undo_command is None
    )


def test_removal_is_verified_and_warns_of_anonymous_volumes() -> None:
    state = swarm_running(read_stack(one_service("volumes: [/uploads]")))
    for plan in (
        plan_stack_remove(state, "wiki", "lab"),
        plan_deploy(state, read_stack("services: {}"), "lab", prune=True),
    ):
        assert plan.risk is Risk.DESTRUCTIVE
        assert "The data of wiki_app in /uploads is deleted" in titles(plan)
        assert mismatches(plan.steps[0], state) == "Still present: wiki_app."
        assert mismatches(plan.steps[0], swarm_running()) == ""
    network_left = swarm_running(None, api_object("network", "wiki_default", **OVERLAY))
    assert mismatches(plan_stack_remove(state, "wiki", "lab").steps[0], network_left) == "Still present: wiki_default."
