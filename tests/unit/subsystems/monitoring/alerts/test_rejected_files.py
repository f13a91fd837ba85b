"""A configuration file that promtool or amtool rejects does not stay on the node."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path

import pytest

from nasclustergui.core.command import Command
from nasclustergui.subsystems.monitoring.alerts.receivers import load_receivers_steps
from nasclustergui.subsystems.monitoring.alerts.rule_plans import load_rules_steps
from nasclustergui.subsystems.monitoring.drift import plan_sync_rules
from nasclustergui.subsystems.monitoring.model import MonitoringState, Receivers
from tests.unit.subsystems.monitoring.test_plans import configured_node


def run_on(file: Path, command: Command, tool_status: int) -> int:
    """Run the command on `file` instead of the node's file, with stand-ins for the tools."""
    for name in ("promtool", "amtool", "systemctl"):
        tool = file.with_name(name)
        tool.write_text(f"#!/bin/sh\nexit {tool_status}\n")
        tool.chmod(0o755)
    argv = [str(file) if str(word).startswith("/etc/") else str(word) for word in command.argv]
    environment = {"PATH": f"{file.parent}{os.pathsep}{os.defpath}"}
    return subprocess.run(argv, env=environment, check=False).returncode


@pytest.mark.parametrize("previous", ["previous", None])
@pytest.mark.parametrize("tool", ["promtool", "amtool"])
def test_failed_check_restores_the_file_with_or_without_rollback(
    tmp_path: Path, tool: str, previous: str | None
) -> None:
    steps = load_rules_steps("node1", ()) if tool == "promtool" else load_receivers_steps("node1", Receivers())
    write, check, _reload = steps
    file = tmp_path / "config.yml"
    file.write_text("new")
    if previous:
        (tmp_path / "config.yml.old").write_text(previous)
    assert run_on(file, check.command, tool_status=0) == 0
    assert file.read_text() == "new"
    assert run_on(file, check.command, tool_status=1) == 1
    assert (file.read_text() if file.exists() else None) == previous
    assert write.undo_command is not None
    run_on(file, write.undo_command, tool_status=0)
    assert (file.read_text() if file.exists() else None) == previous


def test_syncing_rules_rolls_back() -> None:
    assert plan_sync_rules(MonitoringState((configured_node(1, is_central=True),)), "node1", "lab").rollback_on_failure
