"""Only one setup of a cluster runs on a workstation. No machine is contacted."""

import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from unittest.mock import Mock

import pytest

from nasclustergui.__main__ import main
from nasclustergui.cluster.setup import cli
from nasclustergui.cluster.setup import workflow as workflow_module
from nasclustergui.cluster.setup.description_file import write_description
from nasclustergui.cluster.setup.drafts import list_drafts
from nasclustergui.cluster.setup.lock import acquire_setup_lock
from nasclustergui.cluster.setup.workflow import SetupWorkflow
from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import LockHeld, NasError
from nasclustergui.core.job import Job
from tests.support.setup_surveys import DESCRIPTION

JOB = Job("test", unlisted=True)
HOLDER = """from nasclustergui.cluster.setup.lock import acquire_setup_lock
with acquire_setup_lock("web"):
    print("locked", flush=True)
    input()"""


def is_locked(cluster: str = DESCRIPTION.name) -> bool:
    try:
        acquire_setup_lock(cluster).close()
    except LockHeld:
        return True
    return False


@pytest.fixture
def workflow(monkeypatch: pytest.MonkeyPatch) -> Iterator[SetupWorkflow]:
    monkeypatch.setattr(workflow_module, "SetupSession", Mock())
    monkeypatch.setattr(SetupWorkflow, "_plan", Mock())
    with closing(SetupWorkflow(Mock())) as instance:
        yield instance


def test_killed_process_leaves_no_lock() -> None:
    with subprocess.Popen([sys.executable, "-c", HOLDER], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        assert holder.stdout.readline().strip() == b"locked"
        assert is_locked("web")
        assert not is_locked("web.old")
        holder.kill()
    assert not is_locked("web")
    assert not list_drafts()


@pytest.mark.parametrize("flag", ["--yes", "--check", "--dry-run", "--script"])
def test_command_is_refused_unless_it_only_reads(
    flag: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(cli, "SetupSession", Mock(side_effect=NasError("It would connect now.")))
    file = tmp_path / "cluster.toml"
    write_description(file, DESCRIPTION)
    with acquire_setup_lock(DESCRIPTION.name):
        status = main(["setup", str(file), flag])
    is_refused = flag == "--yes"
    assert (status == Exit.LOCKED) is is_refused
    assert ("Another setup of cluster" if is_refused else "It would connect now") in capsys.readouterr().err


def test_wizard_holds_the_lock_until_its_plan_has_run_or_it_is_closed(workflow: SetupWorkflow) -> None:
    workflow.propose(DESCRIPTION, JOB)
    proposal = workflow.propose(DESCRIPTION, JOB)
    with pytest.raises(LockHeld):
        SetupWorkflow(Mock()).propose(DESCRIPTION, JOB)
    workflow.run(proposal.plan, JOB, typed_confirmation="", outcomes=[])
    assert not is_locked()
    workflow.propose(DESCRIPTION, JOB)
    assert is_locked()
    workflow.close()
    assert not is_locked()


def test_wizard_without_a_plan_holds_no_lock(workflow: SetupWorkflow) -> None:
    workflow._plan.side_effect = [Mock(plan=None), NasError("The disk is not blank.")]
    workflow.propose(DESCRIPTION, JOB)
    assert not is_locked()
    with pytest.raises(NasError, match="not blank"):
        workflow.propose(DESCRIPTION, JOB)
    assert not is_locked()
