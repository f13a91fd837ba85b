"""A node whose Python is too old is refused by name, before anything runs on it."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest

from nasclustergui.core.command import Command
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan, Step
from nasclustergui.machines.manager import NodesManager
from nasclustergui.machines.packages import install_packages
from nasclustergui.remote.python_version import SYSTEM_PYTHON, PythonTooOld, required_python
from nasclustergui.remote.ssh.nodes import SshNodes
from nasclustergui.subsystems.backup.commands import read_command
from nasclustergui.subsystems.backup.steps import runner_steps
from nasclustergui.subsystems.share.samba.bin_cleaner import cleaner_steps
from tests.bench.local_sshd import SSHD, LocalSshd, local_sshd
from tests.support.platforms import needs_login_shell

SCRIPT = Command(("python3", "-c", "pass"), needs_root=False)


def test_commands_that_run_or_install_python_code_are_recognized() -> None:
    assert required_python(SCRIPT) == "python3"
    assert required_python(Command(("timeout", "5", "python3", "-ISc", "pass"))) == "python3"
    assert required_python(next(runner_steps("node1")).command) == SYSTEM_PYTHON
    assert required_python(cleaner_steps(["node1"])[0].command) == SYSTEM_PYTHON


def test_installing_and_looking_for_python_need_none() -> None:
    assert required_python(install_packages(["python3", "restic"])) is None
    assert required_python(read_command()) is None


@pytest.mark.skipif(SSHD is None, reason="needs OpenSSH")
@needs_login_shell()
class TestOnANode:
    """OpenSSH is real, and python3 is a stand-in that prints a version."""

    @pytest.fixture
    def sshd(self) -> Iterator[LocalSshd]:
        with local_sshd("SetEnv SHLVL=1 PATH={folder}:/usr/bin:/bin\n") as server:
            yield server

    def install_python(self, folder: Path, version: str) -> None:
        (folder / "python3").write_text(f'#!/bin/sh\necho "$1" >>{folder}/calls\necho Python {version}\n')
        (folder / "python3").chmod(0o755)

    def test_refusal_names_both_versions_and_ends_with_an_upgrade(self, sshd: LocalSshd) -> None:
        self.install_python(sshd.folder, "3.8.10")
        steps = (Step("first", "nas-1", Command(("true",)), "nodes"), Step("second", "nas-1", SCRIPT, "nodes"))
        message = r"nas-1: Python 3\.9 or later is required, but 3\.8\.10 is installed"
        with closing(SshNodes(sshd.profile(1))) as nodes:
            with pytest.raises(PythonTooOld, match=message):
                NodesManager(nodes).check_plan(Plan(title="plan", cluster="bench", steps=steps), Job("plan"))
            with pytest.raises(PythonTooOld, match=message) as caught:
                nodes["nas-1"].run(SCRIPT)
            assert not caught.value.may_have_been_sent

            self.install_python(sshd.folder, "3.10.0")
            assert [nodes["nas-1"].run(SCRIPT).status for _run in range(2)] == [0, 0]
        assert (sshd.folder / "calls").read_text().split() == ["-V", "-V", "-V", "-c", "-c"]
