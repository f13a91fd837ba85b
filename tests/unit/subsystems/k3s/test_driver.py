"""How kubectl is started on a server."""

import subprocess
from pathlib import Path
from unittest.mock import Mock

from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job
from nasclustergui.subsystems.k3s.commands import kubectl_command
from nasclustergui.subsystems.k3s.driver import run_kubectl
from tests.support.platforms import needs_linux


@needs_linux("the tools of a node")
def test_k3s_is_found_outside_the_secure_path(tmp_path: Path) -> None:
    program = tmp_path / "k3s"
    program.write_text('#!/bin/sh\necho "$3"; cat\n')
    program.chmod(0o755)

    def run_with_secure_path(command: Command, _job: Job) -> Result:
        argv = [word.replace("/usr/local/bin", str(tmp_path)) for word in command.argv]
        return Result(0, subprocess.check_output(argv, input=command.stdin, env={"PATH": "/usr/bin:/bin"}).decode())

    manager = Mock()
    manager.find_ready_client().name = "node1"
    manager.find_ready_client().node.run = run_with_secure_path
    result = run_kubectl(manager, "node1", kubectl_command("get", "a $b", stdin=b"input"), Job("test", unlisted=True))
    assert result.stdout == "a $b\ninput"
