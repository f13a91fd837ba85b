"""The programs that the release checks need."""

import os
import shutil
from pathlib import Path

import pytest

from tests.lab.conda import CondaPrograms


def require_commands(*commands: str) -> None:
    """Skip the test if a command is missing, or fail it in CI."""
    if missing := [command for command in commands if not shutil.which(command)]:
        give_up = pytest.fail if os.environ.get("CI") else pytest.skip
        give_up(f"these commands are missing: {', '.join(missing)}")


def conda_program(name: str, version: str) -> Path:
    """Return a program from conda-forge, which is installed on first use."""
    programs = CondaPrograms(name, packages=(f"{name}={version}",), programs=(name,))
    if programs.unavailable_reason():
        require_commands("micromamba")
    return programs.install() / name
