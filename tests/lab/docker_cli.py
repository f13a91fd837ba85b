"""Helpers for running the command line against a lab with Docker."""

import json
import shlex
from typing import Any

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.logins import cli
from tests.lab.procs import wait_until


class CommandLine:
    """Runs the application on the lab's workstation."""

    def __init__(self, lab: Lab) -> None:
        self._lab = lab

    def __call__(self, line: str, status: Exit | int = Exit.OK) -> str:
        """Assert the exit status and return all output."""
        actual_status, output, errors = cli(self._lab, self._lab.profile_path, *shlex.split(line))
        assert actual_status == status, f"{line}: {output}{errors}"
        return output + errors

    def data(self, line: str) -> Any:
        return json.loads(self(f"{line} --json"))


def wait_for_tasks(lab: Lab, service: str, count: int = 1) -> None:
    def running() -> int:
        states = lab.exec(
            1, "docker", "service", "ps", "--format={{.CurrentState}}", "--filter=desired-state=running", service
        )
        return states.stdout.count("Running")

    assert wait_until(lambda: running() == count, 120, pause=0.5)


def endpoint_outcomes(lab: Lab) -> dict[str, str]:
    """Run `probe`, and return the outcome of each endpoint by its name."""
    _status, output, _errors = cli(lab, lab.profile_path, "probe", "--json")
    return {endpoint["name"]: endpoint["result"] for endpoint in json.loads(output)["endpoints"]}


def problem_titles(lab: Lab) -> str:
    """Run `status`, and return the titles of its problems, one per line."""
    _status, output, _errors = cli(lab, lab.profile_path, "status", "--json")
    return "\n".join(problem["title"] for problem in json.loads(output)["problems"])
