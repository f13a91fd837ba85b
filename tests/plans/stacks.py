"""An example of each plan for Docker stacks."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.plan import Plan
from nasclustergui.subsystems.docker.compose.plans import plan_deploy, plan_stack_remove, plan_stack_rollback
from tests.support.stack_states import api_object, one_service, read_stack, swarm_running


def examples() -> Iterator[Plan]:
    text = one_service("secrets: [key]", "secrets: {key: {file: key}}\n")
    stack = read_stack(text, files={"key": b"one"})
    state = swarm_running(stack, api_object("secret", "wiki_key"))
    yield plan_deploy(swarm_running(), stack, "lab")
    yield plan_deploy(state, stack, "lab")
    yield plan_deploy(state, stack, "lab", pull=True)
    yield plan_deploy(state, read_stack("services: {}"), "lab", prune=True)
    yield plan_stack_remove(state, "wiki", "lab")

    (service,) = state.services
    changed = replace(service, previous_spec=service.spec.with_setting("image", "wiki:2"))
    yield plan_stack_rollback(replace(state, services=(changed,)), "wiki", "lab")
