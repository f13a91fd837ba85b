"""Helpers for the tests that shut a lab down and start it again."""

import json

from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM


def run_app(lab: Lab, *words: str, status: int = 0) -> str:
    """Run a command that must end with this status. Return its output, with standard error unless it succeeds."""
    result = lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), *words, check=False, timeout=500)
    output = result.stdout + result.stderr
    print("$", *words, "\n", "" if "--json" in words else output, flush=True)
    assert result.returncode == status, output
    return output if status else result.stdout


def power_problem_keys(lab: Lab) -> set[str]:
    problems = json.loads(run_app(lab, "status", "--json"))["problems"]
    return {problem["key"] for problem in problems if problem["key"].startswith("power/")}


def wait_until_off(lab: Lab, *numbers: int) -> None:
    assert wait_until(lambda: not any(lab.status()[n - 1].on for n in numbers), 240, pause=1), lab.status()


def switch_on(lab: Lab, *numbers: int) -> None:
    for n in numbers:
        lab.poweron(n, wait=False)


def start_cluster(lab: Lab, *options: str) -> None:
    run_app(lab, "cluster", "start", "--yes", "--timeout=200", *options)


def power_cycle(lab: Lab) -> None:
    run_app(lab, "cluster", "shutdown", "--yes")
    numbers = (*lab.spec.numbers, *lab.spec.guest_numbers)
    wait_until_off(lab, *numbers)
    switch_on(lab, *numbers)
    start_cluster(lab)
    assert not power_problem_keys(lab)
