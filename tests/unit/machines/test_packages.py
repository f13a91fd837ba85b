"""The package helper with a fake apt-get. tests/lab/test_packages.py uses the real one."""

import subprocess
import sys

import pytest

from nasclustergui.core.command import Result
from nasclustergui.core.text import elide_scripts
from nasclustergui.machines import packages
from nasclustergui.machines.package_errors import package_error
from nasclustergui.machines.packages import install_packages, is_package_command
from nasclustergui.subsystems.logs.collect.model import LogCollectionState, NodeLogSetup
from nasclustergui.subsystems.logs.collect.plans import plan_collect
from nasclustergui.subsystems.monitoring import commands
from nasclustergui.subsystems.monitoring.model import PROMETHEUS_SERVER


@pytest.mark.skipif(sys.platform != "linux", reason="a script for the nodes")
@pytest.mark.parametrize("update_status", [0, 100])
def test_install_runs_after_update_even_if_update_fails(update_status: int, tmp_path, monkeypatch) -> None:
    programs = dict.fromkeys(("apt-config", "apt-cache", "dpkg", "dpkg-query", "systemctl"), "")
    programs["apt-get"] = f'echo "called $*"\ncase $* in *update*) exit {update_status} ;; esac'
    for name, script in programs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    monkeypatch.setattr(packages, "LOCK_FILE", str(tmp_path / "lock"))
    argv = install_packages(["hello", "docker-cli"]).argv  # the sources have no docker-cli
    done = subprocess.run(argv, env={"PATH": f"{tmp_path}:/usr/bin:/bin"}, capture_output=True, text=True, check=True)
    update, install = (line.split() for line in done.stdout.splitlines() if line.startswith("called"))
    assert "update" in update
    assert "install" in install
    assert install[-1] == "hello"


def test_monitoring_and_logs_use_the_package_helper() -> None:
    machines = (NodeLogSetup("a", ("10.0.0.1",), missing_packages=("rsyslog",)), NodeLogSetup("b", ("10.0.0.2",)))
    logs = plan_collect(LogCollectionState(machines), "a", "10.0.0.1", 30, "lab").steps[0].command
    for command in (logs, commands.install_command([PROMETHEUS_SERVER])):
        assert is_package_command(command)
        assert str(command).count("apt-get") == str(packages.apt_script_command("")).count("apt-get")


@pytest.mark.parametrize(
    ("output", "message"),
    [
        ("Reading…\nE: Something new", "a: E: Something new"),
        (  # dpkg 1.22.21, lib/dpkg/file.c
            "dpkg: error: dpkg frontend lock was locked by /usr/bin/apt process with pid 71",
            "a: The package manager is locked by process 71.",
        ),
        ("E: Failed to fetch http://me:secret@mirror/x", "a: Packages cannot be downloaded from the mirror mirror."),
        (
            "W: Failed to fetch http://unrelated/x\ndpkg: error processing package hello (--configure):",
            "a: The package hello could not be set up.",
        ),
    ],
)
def test_error_message(output: str, message: str) -> None:
    assert str(package_error("a", install_packages(["hello"]), Result(100, "", output))) == message


def test_command_is_shown_in_one_line() -> None:
    assert elide_scripts(str(install_packages(["hello"]))) == f"sh -c … {packages.LOCK_FILE} sh -c … hello"
