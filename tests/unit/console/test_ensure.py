"""`--ensure`: changes that are already in effect, partly done, or in conflict with another object."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import replace
from typing import Any

import pytest

from nasclustergui import __main__ as program
from nasclustergui.cli import session as cluster
from nasclustergui.console import exit_codes, plan_command
from nasclustergui.console.ensure import made_changes
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import AlreadyInEffect, NotFound
from nasclustergui.core.job import Job
from nasclustergui.core.outcome import StepOutcome, StepState
from nasclustergui.core.plan import Plan
from nasclustergui.execution.executor import Executor
from nasclustergui.subsystems.gluster.model import Volume, VolumeStatus, VolumeType
from tests.support.source import PACKAGE
from tests.unit.subsystems.gluster.volumes.test_cli import PROFILE, STATE, FakeSession, bricks, lines

pytestmark = pytest.mark.extended

CREATE = ("create", "new", "replica", "3", *(f"node{n}:/bricks/d1/new" for n in (1, 2, 3)))
CREATED = Volume("new", "id9", VolumeType.REPLICATE, VolumeStatus.CREATED, bricks("new", 3), replica=3)
YES = ("--yes", "--json")


@pytest.fixture
def session(monkeypatch: pytest.MonkeyPatch) -> FakeSession:
    made = FakeSession()

    @contextmanager
    def opened(_options: object) -> Iterator[FakeSession]:
        yield made

    monkeypatch.setattr(cluster, "open_session", opened)
    monkeypatch.setattr(plan_command, "is_interactive", lambda: False)
    return made


def set_volumes(session: FakeSession, *volumes: Volume) -> None:
    session.gluster.state = replace(STATE, volumes=(*STATE.volumes, *volumes))


class CommandRun:
    """Runs a `gluster volume` command and holds its exit status and output."""

    def __init__(self, capsys: pytest.CaptureFixture[str], *words: str) -> None:
        self.status = program.main(["gluster", "volume", *words])
        self.out = capsys.readouterr().out

    @property
    def data(self) -> dict[str, Any]:
        found: dict[str, Any] = json.loads(self.out)
        return found


@pytest.mark.parametrize("words", [("start", "data"), ("stop", "old"), ("rebalance", "data", "stop")])
def test_already_in_effect_is_error_only_without_ensure(
    session: FakeSession, capsys: pytest.CaptureFixture[str], words: tuple[str, ...]
) -> None:
    without = CommandRun(capsys, *words, *YES)
    assert (without.status, without.data["code"], without.data["changed"]) == (Exit.INVALID, "already-so", False)
    ensured = CommandRun(capsys, *words, *YES, "--ensure")
    assert (ensured.status, ensured.data["state"], ensured.data["changed"]) == (Exit.OK, "done", False)
    assert ensured.data["reason"] == without.data["error"]
    assert session.gluster.ran == []


def test_changed_is_true_only_after_real_change(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    assert CommandRun(capsys, "start", "old", *YES, "--ensure").data["changed"] is True
    assert CommandRun(capsys, "start", "old", "--dry-run", "--json").data["changed"] is False


def test_bricks_already_added_or_removed(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    there = "node1:/bricks/d1/data"
    gone = "node3:/bricks/d2/data"
    for words in (("add-brick", "data", there), ("add-brick", "data", "replica", "3", there)):
        assert CommandRun(capsys, *words, *YES).status == Exit.INVALID
        assert CommandRun(capsys, *words, *YES, "--ensure").data["changed"] is False
    assert CommandRun(capsys, "add-brick", "data", there, gone, *YES, "--ensure").status == Exit.INVALID
    assert CommandRun(capsys, "remove-brick", "data", gone, *YES, "--ensure").data["changed"] is False
    assert CommandRun(capsys, "remove-brick", "data", gone, there, *YES, "--ensure").status == Exit.INVALID
    assert session.gluster.ran == []


def test_deleting_missing_object_succeeds_with_ensure(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    without = CommandRun(capsys, "delete", "nobody", *YES)
    assert (without.status, without.data["code"]) == (Exit.INVALID, "not-there")
    assert CommandRun(capsys, "delete", "nobody", "--yes", "--ensure").status == Exit.OK
    assert CommandRun(capsys, "start", "nobody", "--yes", "--ensure").status == Exit.INVALID


def test_created_but_stopped_volume_is_started(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    set_volumes(session, CREATED)
    session.gluster.pool.directories = {("node1", "/bricks/d1/new"): "dir 1 id9"}
    without = CommandRun(capsys, *CREATE, *YES)
    assert (without.status, without.data["code"]) == (Exit.INVALID, "unfinished")
    assert "only needs to be started" in without.data["hint"]
    ensured = CommandRun(capsys, *CREATE, *YES, "--ensure")
    assert (ensured.status, ensured.data["changed"]) == (Exit.OK, True)
    assert lines(session) == ["start new"]
    assert CommandRun(capsys, *CREATE, "--no-start", *YES, "--ensure").data["changed"] is False
    for grown in ((), bricks("more", 3)):
        set_volumes(session, replace(CREATED, status=VolumeStatus.STARTED, bricks=CREATED.bricks + grown))
        assert CommandRun(capsys, *CREATE, *YES, "--ensure").data["changed"] is False
    assert lines(session) == ["start new"]


@pytest.mark.parametrize(
    "other",
    [
        replace(CREATED, bricks=CREATED.bricks[::-1]),
        replace(CREATED, type=VolumeType.ARBITER, arbiter=1),
        replace(CREATED, bricks=bricks("elsewhere", 3)),
    ],
)
def test_different_volume_with_same_name_is_name_taken(
    session: FakeSession, capsys: pytest.CaptureFixture[str], other: Volume
) -> None:
    set_volumes(session, other)
    without = CommandRun(capsys, *CREATE, *YES)
    assert (without.status, without.data["code"]) == (Exit.INVALID, "name-taken")
    assert without.data["hint"] == "Use a different name."
    assert CommandRun(capsys, *CREATE, *YES, "--ensure").status == Exit.TAKEN
    assert CommandRun(capsys, "create", "new", "replica", "3", "node1:/b", *YES, "--ensure").status == Exit.TAKEN
    assert CommandRun(capsys, "create", "neu", "replica", "3", "node1:/b", *YES, "--ensure").status == Exit.INVALID
    assert session.gluster.ran == []


@pytest.mark.parametrize(
    ("words", "found"),
    [(("start", "old"), AlreadyInEffect("It is started.")), (("delete", "old"), NotFound("It is gone."))],
)
def test_change_made_by_someone_else_while_waiting(
    session: FakeSession, capsys: pytest.CaptureFixture[str], words: tuple[str, ...], found: AlreadyInEffect | NotFound
) -> None:
    def anew(_plan: Plan, _job: Job) -> Plan:
        raise found

    session.executor = Executor({"gluster": session.gluster}, session.audit, PROFILE, replan=anew)
    confirmed = (*words, *YES, "--confirm", "old")
    without = CommandRun(capsys, *confirmed)
    assert (without.status, without.data["state"], without.data["code"]) == (Exit.FAILED, "failed", "outdated")
    ensured = CommandRun(capsys, *confirmed, "--ensure")
    assert (ensured.status, ensured.data["changed"], ensured.data["reason"]) == (Exit.OK, False, str(found))
    assert session.gluster.ran == []


def test_script_for_nothing_to_do(session: FakeSession, capsys: pytest.CaptureFixture[str]) -> None:
    script = CommandRun(capsys, "start", "data", "--script", "--ensure").out
    assert script == "#!/bin/sh\n# Nothing to do: Volume data is already started.\n"


@pytest.mark.parametrize(
    ("states", "said"),
    [
        ((), False),
        ((StepState.NOT_RUN,), False),
        ((StepState.UNDONE, StepState.FAILED), False),
        ((StepState.DONE, StepState.FAILED), True),
        ((StepState.UNKNOWN, StepState.NOT_RUN), None),
    ],
)
def test_changed_is_derived_from_step_outcomes(states: tuple[StepState, ...], said: bool | None) -> None:
    assert made_changes(StepOutcome(n, "x", "node1", state) for n, state in enumerate(states, 1)) is said


def test_failure_after_successful_command_leaves_changed_unknown() -> None:
    assert made_changes([StepOutcome(1, "x", "node1", StepState.FAILED, exit_code=0)]) is None
    assert made_changes([StepOutcome(1, "x", "node1", StepState.FAILED, exit_code=1)]) is False


def test_manual_lists_every_error_code() -> None:
    manual = (PACKAGE.parent / "docs" / "user" / "reference" / "command-line.md").read_text()
    assert [code for code, _ in exit_codes._ERROR_CODES.values() if f"`{code}`" not in manual] == []
