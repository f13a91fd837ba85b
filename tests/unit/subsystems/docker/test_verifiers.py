"""Docker's postconditions hold for the desired result, but not for the state before the change."""

from dataclasses import replace
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest

from nasclustergui.core.errors import InvalidInput, PlanOutdated, ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import COMMAND_VERIFIER, TASK_WAITER_VERIFIER, Postcondition
from nasclustergui.execution.checks import BaseDriver
from nasclustergui.subsystems.docker import postconditions as expect
from nasclustergui.subsystems.docker.manager import DockerManager
from nasclustergui.subsystems.docker.model import DockerState
from nasclustergui.subsystems.docker.plans import objects, swarm
from tests.plans.docker import examples
from tests.recorded.docker_troubles import healthy, with_engine, with_member
from tests.support.docker_states import busy, member, no_quorum, service, task, with_service_changes

CHECKS = DockerManager.check_table
JOB = Job("verify", unlisted=True)
WEB = service("web", task(1, 1), task(2, 2))
BEFORE = healthy(WEB)
NEW_TASKS = tuple(replace(each, force_update_count=1) for each in WEB.tasks)


def fake_manager(state: DockerState = BEFORE, inspected: Any = None, **more: Any) -> Any:
    driver = BaseDriver()
    driver.check_table = CHECKS
    driver.check_source = lambda: SimpleNamespace(read=lambda _job: state, inspect=lambda *_about: inspected, **more)
    return driver


def difference(condition: Postcondition, manager: Any) -> str:
    return manager.verify(condition, Mock(), JOB)


def test_every_step_has_existing_verifiers() -> None:
    for step in (step for plan in examples() for step in plan.steps):
        assert step.postconditions, step.title
        assert bool(step.undo_postconditions) == bool(step.undo_command), step.title
        assert not step.precondition or step.precondition in CHECKS.preconditions
        for condition in (*step.postconditions, *step.undo_postconditions):
            assert condition.verifier in (COMMAND_VERIFIER, TASK_WAITER_VERIFIER, *CHECKS.postconditions)


@pytest.mark.parametrize(
    ("condition", "after"),
    [
        (
            expect.service_has_settings(WEB.spec.with_setting("image", "web:2"), WEB.spec),
            with_service_changes(BEFORE, "web", spec=WEB.spec.with_setting("image", "web:2")),
        ),
        (expect.tasks_replaced(WEB), with_service_changes(BEFORE, "web", force_update_count=1, tasks=NEW_TASKS)),
        (expect.service_removed("web"), healthy()),
        (expect.resource_removed("volume", "old", "node2"), replace(BEFORE, objects=())),
        (expect.member_has_availability(member(2), "drain"), with_member(2, availability="drain")),
        (expect.member_has_role(member(4), "manager"), with_member(4, is_manager=True)),
        (expect.member_has_labels(member(1), {"rack": "a"}, ["disk"]), with_member(1, labels=(("rack", "a"),))),
        (expect.members_removed([member(4)]), replace(BEFORE, members=BEFORE.members[:3])),
        (expect.left_swarm("node4"), with_engine(4, local_node_state="inactive")),
    ],
)
def test_condition_holds_only_after_change(condition: Postcondition, after: DockerState) -> None:
    assert difference(condition, fake_manager(BEFORE))
    assert difference(condition, fake_manager(after)) == ""


def test_stale_reading_verifies_nothing() -> None:
    with pytest.raises(ServiceDown):
        difference(expect.service_removed("web"), fake_manager(replace(healthy(), queried_manager="")))


def test_pull_is_verified_by_task_digests() -> None:
    condition = expect.tasks_run_pulled_image(WEB.spec, "node1")
    image = {"RepoDigests": ["web@sha256:new"]}
    updated = with_service_changes(BEFORE, "web", spec=replace(WEB.spec, digest="sha256:new"))
    old_tasks = tuple(replace(each, digest="sha256:old") for each in WEB.tasks)
    new_tasks = tuple(replace(each, digest="sha256:new") for each in WEB.tasks)
    assert "sha256:old" in difference(
        condition, fake_manager(with_service_changes(updated, "web", tasks=old_tasks), image)
    )
    assert difference(condition, fake_manager(with_service_changes(updated, "web", tasks=new_tasks), image)) == ""


def test_step_is_refused_if_plan_missed_rm_or_autolock() -> None:
    stop = objects.plan_container_action(busy(), "node2", "grafana", "stop", "lab").steps[0]
    with pytest.raises(PlanOutdated, match="--rm"):
        fake_manager(inspected={"HostConfig": {"AutoRemove": True}}).check_precondition(stop, JOB)
    first = swarm.plan_force_new_cluster(no_quorum(), "node1", "lab").steps[0]
    with pytest.raises(InvalidInput, match="autolock"):
        fake_manager(no_quorum(), key_is_encrypted=lambda *_about: True).check_precondition(first, JOB)
