"""The `scaling` commands: their output and the plans they would run."""

import json
from dataclasses import replace
from importlib import import_module
from typing import Any

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import InvalidInput, NotFound
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import Environment
from nasclustergui.execution.executor import Executor
from nasclustergui.subsystems.scaling import cli
from nasclustergui.subsystems.scaling.history import PolicyPreview
from nasclustergui.subsystems.scaling.model import ScalingPolicy, ScalingState
from tests.support.docker_states import PROFILE
from tests.support.parsers import subsystem_parser
from tests.support.scaling_states import active_scaling


class FakeSession:
    """Stands in for the session, the manager and the drivers, as far as the handlers need them."""

    runs_on_workstation = True

    def __init__(self) -> None:
        self.profile = replace(PROFILE, environment=Environment.LAB)
        self.user = "anna"
        self.nodes = self
        self.executor = Executor({"etcd": self, "nodes": self}, self, self.profile)  # type: ignore[arg-type]

    def require_manager(self, _service: object) -> FakeSession:
        return self

    def connect_all(self) -> None:
        """Do nothing; there is nothing to connect to."""

    def write(self, entry: object) -> None:
        """Ignore the entry; the audit log has its own tests."""

    def check(self, step: Step, job: Job) -> None:
        """Accept every step."""

    def read_or_raise(self, job: Job) -> ScalingState:
        return active_scaling()

    def preview_policy(self, policy: ScalingPolicy, days: float, job: Job) -> PolicyPreview:
        self.previewed = policy, days
        return PolicyPreview(0.0, 3600.0, active_scaling().decisions)


def run(session: Any, line: str) -> Exit:
    options = subsystem_parser(cli.add).parse_args(line.split())
    module, _colon, function = options.handler.partition(":")
    return Exit(getattr(import_module(module), function)(session, options))


CHANGES = {
    "set shop --maximum 9": '\\"maximum\\": 9',
    "set web --mode off": '\\"enabled\\": false',
    "delete web": "policies/web",
    "pause": "anna",
    "engine remove node1": "nascluster-scaling",
}


@pytest.mark.parametrize("line", CHANGES)
def test_dry_run_shows_expected_command(capsys: pytest.CaptureFixture[str], line: str) -> None:
    assert run(FakeSession(), f"{line} --dry-run --json") is Exit.OK
    assert any(CHANGES[line] in step["command"] for step in json.loads(capsys.readouterr().out)["steps"])


def test_listings_work_as_text_and_json(capsys: pytest.CaptureFixture[str]) -> None:
    for kind, text in {"list": "CPU is at 43 %.", "decision list": "2 → 3", "engine list": "Leader"}.items():
        assert run(FakeSession(), kind) is Exit.OK
        assert text in capsys.readouterr().out.replace("\N{NO-BREAK SPACE}", " ")
        run(FakeSession(), f"{kind} --json")
        assert len(json.loads(capsys.readouterr().out)) == 3


def test_policy_can_be_previewed(capsys: pytest.CaptureFixture[str]) -> None:
    session = FakeSession()
    assert run(session, "preview web --high 90 --days 2") is Exit.OK
    assert "3 times" in capsys.readouterr().out
    assert (session.previewed[0].high, session.previewed[0].maximum, session.previewed[1]) == (90.0, 6, 2.0)


def test_invalid_input_is_rejected() -> None:
    for line in ("set web --minimum 0", "set web --low 99", "engine install nobody"):
        with pytest.raises(InvalidInput):
            run(FakeSession(), line)
    with pytest.raises(NotFound):
        run(FakeSession(), "delete nobody")
