"""Every plan states how its result is verified, or why it cannot be."""

import ast
import pkgutil
import re
import sys
from functools import cache
from importlib import import_module
from pathlib import Path

import pytest

import tests.plans
from nasclustergui.core.plan import Plan
from nasclustergui.core.plan_json import plan_data
from nasclustergui.core.postcondition import COMMAND_VERIFIER, TASK_WAITER_VERIFIER
from nasclustergui.core.undo import undo_plan
from tests.support.source import PACKAGE, trees

AREAS = sorted(module.name for module in pkgutil.iter_modules(tests.plans.__path__))
# These packages transform, show or run the plans of others.
PACKAGES_WITHOUT_OWN_PLANS = ("core", "console", "ui", "window", "execution")
ADD_NO_STEPS = {
    ("cluster/update/read.py", "read_and_plan_update"),
    ("session/desired/closing.py", "announce_closing"),
    ("session/desired/scope.py", "with_closing_notice"),
    ("cluster/file_server/protection/buckets.py", "with_target_warnings"),
    ("session/affected_services.py", "with_affected_backups"),
    ("session/affected_services.py", "with_affected_shares"),
}
FRONT_ENDS = {"cli", "dialogs", "page"}  # These only select among the plan functions.


def plan_functions() -> set[tuple[str, str]]:
    """Return the file and name of each public module-level function that returns a plan."""
    found = set()
    for path, tree in trees().items():
        relative = path.relative_to(PACKAGE)
        if relative.parts[0] in PACKAGES_WITHOUT_OWN_PLANS or FRONT_ENDS & set(relative.with_suffix("").parts):
            continue
        for node in tree.body:
            returns_plan = isinstance(node, ast.FunctionDef) and node.returns and ast.unparse(node.returns) == "Plan"
            if returns_plan and not node.name.startswith("_"):
                found.add((relative.as_posix(), node.name))
    return found


@cache
def run_examples(area: str) -> tuple[list[Plan], set[tuple[str, str]]]:
    """Return the area's example plans, and the functions of the package that returned a plan while building them."""
    examples = import_module(f"tests.plans.{area}").examples
    called = set()

    def note_return(frame, event, value):
        if event == "return" and isinstance(value, Plan):
            path = Path(frame.f_code.co_filename)
            if path.is_relative_to(PACKAGE):
                called.add((path.relative_to(PACKAGE).as_posix(), frame.f_code.co_name))

    sys.setprofile(note_return)
    try:
        plans = list(examples())
    finally:
        sys.setprofile(None)
    return plans, called


@pytest.mark.parametrize("area", AREAS)
def test_cleanup_steps_say_what_they_do(area):
    steps = [step for plan in run_examples(area)[0] for step in plan.steps]
    assert [step.title for step in steps if step.is_cleanup and step.title.startswith("Undo: ")] == []


@pytest.mark.parametrize("area", AREAS)
def test_undo_of_a_change_between_two_values_names_its_own_direction(area):
    undo_plans = filter(None, map(undo_plan, run_examples(area)[0]))
    titles = [step.title for plan in undo_plans for step in plan.steps]
    assert [title for title in titles if re.fullmatch(r"Undo: .*(→|from \d+ to \d+).*", title)] == []


@pytest.mark.parametrize("area", AREAS)
def test_every_plan_has_a_postcondition_or_a_stated_reason(area):
    plans, _called = run_examples(area)
    assert plans
    assert [plan.title for plan in plans if not plan.expected_results and not plan.unverified_reasons] == []


@pytest.mark.parametrize("area", AREAS)
def test_postconditions_can_be_evaluated_and_stored(area):
    plans, _called = run_examples(area)
    for plan in plans:
        assert plan_data(plan)
        for step in plan.steps:
            for condition in step.postconditions:
                assert condition.verifier != TASK_WAITER_VERIFIER or step.background_task, (
                    f"{step.title} is not followed"
                )
            for condition in step.undo_postconditions:
                assert condition.verifier != TASK_WAITER_VERIFIER, f"the undo of {step.title} is not followed"
            for condition in (*step.postconditions, *step.undo_postconditions):
                assert condition.description, step.title
                assert condition.verifier != COMMAND_VERIFIER or condition.args.get("node", step.node), step.title


def test_every_plan_function_has_an_example():
    called = set().union(*(run_examples(area)[1] for area in AREAS))
    missing = sorted(plan_functions() - called - ADD_NO_STEPS)
    assert not missing, "no example in tests/plans:\n" + "\n".join(f"{file}: {name}" for file, name in missing)
