"""A configuration file that promtool or amtool rejects does not stay on the node."""

import os
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from nasclustergui.core.command import Command
from nasclustergui.subsystems.monitoring.alerts.receivers import load_receivers_steps
from nasclustergui.subsystems.monitoring.alerts.rule_plans import load_rules_steps
from nasclustergui.subsystems.monitoring.drift import plan_sync_rules
from nasclustergui.subsystems.monitoring.model import MonitoringState, Receivers
from tests.support.platforms import needs_linux
from tests.unit.subsystems.monitoring.test_plans import configured_node


def run_on(file: Path, command: Command, tool_status: int) -> int:
    """Run the command on `file` instead of the node's file, with stand-ins for the tools."""
    for name in ("promtool", "amtool", "systemctl", "chown"):
        tool = file.with_name(name)
        tool.write_text(f"#!/bin/sh\nexit {0 if name == 'chown' else tool_status}\n")
        tool.chmod(0o755)
    argv = [str(file) if str(word).startswith("/etc/") else str(word) for word in command.argv]
    environment = {"PATH": f"{file.parent}{os.pathsep}{os.defpath}"}
    return subprocess.run(argv, input=command.stdin, env=environment, check=False).returncode


@needs_linux("the tools of a node")
@pytest.mark.parametrize("previous", ["previous", None])
@pytest.mark.parametrize("tool", ["promtool", "amtool"])
def test_failed_check_keeps_the_file_with_or_without_rollback(tmp_path: Path, tool: str, previous: str | None) -> None:
    steps = load_rules_steps("node1", (), "lab") if tool == "promtool" else load_receivers_steps("node1", Receivers())
    write, _reload = steps
    assert write.undo_command is not None
    file = tmp_path / "config.yml"
    if previous:
        file.write_text(previous)
    for tool_status, expected in ((1, previous), (0, write.command.stdin.decode())):
        assert run_on(file, write.command, tool_status) == tool_status
        assert (file.read_text() if file.exists() else None) == expected
        assert run_on(file, write.undo_command, tool_status) == 0
        assert (file.read_text() if file.exists() else None) == previous


@needs_linux("the tools of a node")
def test_configuration_that_was_cut_off_is_refused(tmp_path: Path) -> None:
    write, _reload = load_receivers_steps("node1", Receivers())
    file = tmp_path / "config.yml"
    file.write_text("previous")
    assert run_on(file, replace(write.command, stdin=write.command.stdin[:-1]), tool_status=0) == 1
    assert file.read_text() == "previous"


def test_syncing_rules_rolls_back() -> None:
    assert plan_sync_rules(MonitoringState((configured_node(1, is_central=True),)), "node1", "lab").rollback_on_failure
