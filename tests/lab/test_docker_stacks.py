"""Stacks and services on a real daemon: what is read back matches the Compose file or the form."""

import json
from collections.abc import Callable
from random import Random
from typing import Any

import pytest

from nasclustergui.core.command import Command, Secret, check_result
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.session.session import Session
from nasclustergui.subsystems.docker.commands import docker
from nasclustergui.subsystems.docker.compose.changes import compare_stack
from nasclustergui.subsystems.docker.compose.plans import plan_deploy, plan_stack_remove, plan_stack_rollback
from nasclustergui.subsystems.docker.compose.read import ComposeStack, read_compose
from nasclustergui.subsystems.docker.manager import DockerManager
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.spec import create_arguments, spec_from_api, update_arguments
from tests.lab.cluster import Lab
from tests.support.compose_files import FILES, read_sibling_file
from tests.support.docker_specs import random_spec, with_flags

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 1, "disks": 0, "etcd": False, "peer": False, "docker": 1, "swarm": True}
SPECS = 20
Run = Callable[..., DockerState]


@pytest.fixture
def run(session: Session) -> Run:
    """Return a function that builds a plan, runs its commands and returns the new state.

    Without a planner it only reads.
    """
    manager = DockerManager(session)

    def carry_out(make: Callable[..., Plan] | None = None, *wish: object) -> DockerState:
        job = Job("test", unlisted=True)
        if make:
            for step in make(manager.read(job), *wish, "lab").steps:
                check_result(step.node, step.command, session.nodes[step.node].run(step.command, job))
        return manager.read(job)

    return carry_out


def read_stack(text: str, name: str = "shop") -> ComposeStack:
    return read_compose(text.encode(), name, {"FROM_OUTSIDE": "here"}, read_sibling_file)


def versions(state: DockerState) -> dict[str, int]:
    return {service.name: service.version for service in state.services}


def test_deployed_stack_matches_its_file(run: Run, cluster: Lab) -> None:
    """For each style of file, nothing differs after the deployment, so nothing is deployed again."""
    cluster.exec(1, "docker", "node", "update", "--availability", "drain", "node1")  # avoid waiting for tasks
    for name, text in FILES.items():
        found = read_stack(text, name.replace("_", "-"))
        state = run(plan_deploy, found)
        assert [
            (each.service, each.differences) for each in compare_stack(state, found) if each.kind != "same"
        ] == [], name
        with pytest.raises(AlreadyInEffect):
            run(plan_deploy, found)
        assert versions(run()) == versions(state)
        left = run(plan_stack_remove, found.name)
        assert (left.services, {each.stack for each in left.objects if each.kind != "volume"}) == ((), {""})


def test_change_affects_only_its_service_and_can_be_rolled_back(run: Run, cluster: Lab) -> None:
    cluster.exec(1, "docker", "node", "update", "--availability", "active", "node1")
    first = read_stack(FILES["networks"])
    then = read_stack(FILES["networks"].replace("alone:\n    image: web:1", "alone:\n    image: web:2"))
    before = run(plan_deploy, first)
    after = run(plan_deploy, then)
    assert {name for name, version in versions(after).items() if version != versions(before)[name]} == {"shop_alone"}
    assert after.services_by_name["shop_alone"].spec.digest != before.services_by_name["shop_alone"].spec.digest != ""
    back = run(plan_stack_rollback, "shop")
    assert {change.kind for change in compare_stack(back, first)} == {"same"}
    run(plan_stack_remove, "shop")
    run(plan_deploy, first)  # immediately: no leftovers of the old stack are in the way


# ---- Services created from command-line arguments


def run_command(lab: Lab, command: Command, n: int = 1) -> str:
    argv = (word.reveal() if isinstance(word, Secret) else word for word in command.argv)
    return lab.exec(n, *argv, text=command.stdin_with_secret().decode()).stdout


def api_get(lab: Lab, path: str) -> Any:
    """Return the API's response for a path."""
    return json.loads(lab.exec(1, "curl", "-s", "--unix-socket", "/run/docker.sock", f"http://docker{path}").stdout)


def test_created_and_updated_services_match_their_specs(cluster: Lab) -> None:
    cluster.exec(1, "docker", "node", "update", "--availability", "drain", "node1")  # no task should start
    for name in ("front", "back"):
        cluster.exec(1, "docker", "network", "create", "--driver", "overlay", name)
    for kind in ("secret", "config"):
        for name in ("one", "two"):
            cluster.exec(1, "docker", kind, "create", name, "-", text="x")
    networks = {each["Id"]: each["Name"] for each in api_get(cluster, "/networks")}

    def there() -> Any:
        return spec_from_api(api_get(cluster, "/services/web")["Spec"], networks)

    for seed in range(SPECS):
        rng = Random(seed)
        first = random_spec(rng, "web", "web:1")
        then = random_spec(rng, "web", "web:2")
        then = with_flags(then, mode=first.mode, replicas=first.replicas)
        run_command(cluster, docker("service", "create", "--detach", *create_arguments(first)))
        assert there() == first, seed
        try:
            words = update_arguments(first, then)
        except InvalidInput:  # a change that Docker cannot make to an existing service
            words = ()
        if words:
            run_command(cluster, docker("service", "update", "--detach", *words, "web"))
            assert there() == then, seed
        run_command(cluster, docker("service", "rm", "web"))
