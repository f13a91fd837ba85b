"""Prerequisites of a lab test: whether a lab can run on this machine, and a unique lab name."""

import functools
import os
import shutil
import sys
from collections.abc import Iterable

import pytest

from tests.lab import cgroups, services
from tests.lab.conda import CondaPrograms
from tests.lab.paths import LabError
from tests.lab.shell import clean_environment, run
from tests.lab.spec import Spec


def lab_name(suffix: str) -> str:
    """Return a lab name that is unique to this test process."""
    return f"t{os.getpid()}-{suffix}"


@functools.cache
def unavailable_reason() -> str:
    """Return why no lab can be started on this machine, or ""."""
    if sys.platform != "linux":
        return "the lab needs Linux"
    if os.geteuid() != 0:
        return "the lab needs root"
    try:
        run("unshare", "--mount", "--net", "--pid", "--uts", "--ipc", "--cgroup", "--fork", "true")
    except LabError:
        return "the lab needs the right to create namespaces, which a container has only with --privileged"
    try:
        run("losetup", "--find", env=clean_environment())
    except LabError:
        return "the lab needs loop devices"
    if not all(os.access(hierarchy, os.W_OK) for hierarchy in cgroups.hierarchies()):
        return "the lab needs writable control groups"
    try:
        services.check_installed(Spec("probe"))
    except LabError as error:
        return f"no lab here: {error}"
    return ""


def require_lab() -> None:
    """Skip the calling test if no lab can be started, or fail it in CI."""
    _skip_for(unavailable_reason())


def require_programs(programs: CondaPrograms) -> None:
    """Skip the calling test if the programs cannot be installed, or fail it in CI."""
    _skip_for(programs.unavailable_reason())


def require_commands(names: Iterable[str]) -> None:
    """Skip the calling test if a command is missing, or fail it in CI."""
    missing = [name for name in names if not shutil.which(name)]
    _skip_for(f"not installed: {', '.join(missing)}" if missing else "")


def _skip_for(reason: str) -> None:
    if reason and os.environ.get("CI"):
        pytest.fail(reason, pytrace=False)
    if reason:
        pytest.skip(reason)
