"""A temporary four-node lab cluster for `./run` and the tour."""

import os
import re
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from tests.lab.cluster import Lab, take_down
from tests.tools.stale_labs import process_lab_name, take_down_stale

ROOT = Path(__file__).resolve().parents[2]
NAME = "demo"  # the name shown in the application; the lab's own name contains a PID
SERVICES = {"nodes": 4, "disks": 3, "balancers": 2, "docker": 4, "swarm": True}
WITH_SHARE = {"shares": True, "disks": 4}  # The share's volume takes the first disks.
TERMINATE_TIMEOUT = 10.0  # seconds


@dataclass(frozen=True)
class DemoCluster:
    """A running demo cluster.

    Attributes:
        profile: The path of its profile, which names it "demo".
        home: Environment variables that isolate it from the user's profiles, audit log and keyring.
    """

    lab: Lab
    profile: Path
    home: dict[str, str]

    def run(self, command: Sequence[str], environment: dict[str, str]) -> int:
        """Run a program until it exits or this process is terminated, and return its exit status."""
        process = subprocess.Popen(command, env={**environment, **self.home}, cwd=ROOT)
        try:
            return process.wait()
        finally:
            if process.poll() is None:
                process.terminate()
                try:
                    process.wait(TERMINATE_TIMEOUT)
                except subprocess.TimeoutExpired:
                    process.kill()
                    process.wait()


@contextmanager
def demo_cluster(purpose: str, disk_mb: int, **options: Any) -> Iterator[DemoCluster]:
    """Start a lab with `SERVICES`, overridden by `options`, and remove it afterwards.

    Labs left behind by killed runs are removed first.
    """
    take_down_stale()
    name = process_lab_name(purpose)
    try:
        with (
            Lab.up(name=name, disk_mb=disk_mb, **{**SERVICES, **options}) as lab,
            tempfile.TemporaryDirectory(prefix="nasclustergui-demo-") as home,
        ):
            yield DemoCluster(lab, _renamed_profile(lab.profile_path, Path(home)), isolated_home(Path(home)))
    finally:
        take_down(name)


def _renamed_profile(profile: Path, folder: Path) -> Path:
    """Return a copy of the lab's profile with the display name."""
    text = re.sub(r'^name = ".*"$', f'name = "{NAME}"', profile.read_text(), count=1, flags=re.MULTILINE)
    copy = folder / f"{NAME}.toml"
    copy.write_text(text)
    copy.chmod(0o600)
    return copy


def isolated_home(home: Path) -> dict[str, str]:
    folders = {f"XDG_{kind}_HOME": str(home / kind.lower()) for kind in ("CONFIG", "DATA", "STATE", "CACHE")}
    return {**folders, "PYTHON_KEYRING_BACKEND": "keyring.backends.null.Keyring"}


def without_agent() -> dict[str, str]:
    """Return this process's environment without the user's SSH agent."""
    return {name: value for name, value in os.environ.items() if name != "SSH_AUTH_SOCK"}
