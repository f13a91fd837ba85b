"""Run `nasclustergui setup` against bare lab nodes, from a workstation with its own profiles and audit log."""

import json
import os
import shlex
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import tomlkit

from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.shell import Completed

MANAGERS = ("manager",) * 3
TIMEOUT = 900


class Workstation:
    """An administrator's machine that keeps all of its files in one folder."""

    def __init__(self, lab: Lab, folder: Path) -> None:
        self.lab = lab
        self.folder = folder
        self.file = folder / "cluster.toml"
        self.environment = {
            "HOME": str(folder),
            "XDG_CONFIG_HOME": str(folder / "config"),
            "XDG_DATA_HOME": str(folder / "data"),
            "NASCLUSTERGUI_CA_PASSPHRASE": "only for the lab",
        }

    def describe(self, roles: Sequence[str], **settings: Any) -> None:
        """Write the description, with one machine for each role."""
        lab = self.lab
        ssh = {"identity_files": [str(lab.ssh_key)], "known_hosts": str(lab.paths.known_hosts), "config": ""}
        machines = [
            {"name": f"nas{n}", "host": lab.address(n), "role": role, "disks": [] if role == "edge" else ["/dev/sdb"]}
            for n, role in enumerate(roles, 1)
        ]
        description = {"name": "office", "environment": "lab", "ssh": ssh, **settings, "nodes": machines}
        self.file.write_text(tomlkit.dumps(description))

    def command(self, *argv: str) -> tuple[str, ...]:
        return ("env", *(f"{name}={value}" for name, value in self.environment.items()), *argv)

    def run(self, *words: str) -> Completed:
        return self.lab.hub(*self.command(*PROGRAM, *words), check=False, timeout=TIMEOUT)

    def setup(self, *options: str, status: int = 0) -> dict[str, Any]:
        """Run the setup, check its exit status, and return its JSON output."""
        result = self.run("setup", str(self.file), "--json", *options)
        data = json.loads(result.stdout or "{}")
        failure = "\n".join(data.get(key, "")[-2000:] for key in ("error", "hint", "details"))
        assert result.returncode == status, f"{result.stderr[-2000:]}\n{failure}"
        assert "PRIVATE KEY" not in result.stdout + result.stderr
        return data

    def run_script(self, script: str) -> None:
        """Run an exported script, with this checkout as `nasclustergui`."""
        launcher = self.folder / "bin" / "nasclustergui"
        launcher.parent.mkdir(exist_ok=True)
        launcher.write_text(f'#!/bin/sh\nexec {shlex.join(PROGRAM)} "$@"\n')
        launcher.chmod(0o755)
        file = self.folder / "setup.sh"
        file.write_text(script)
        self.lab.hub(*self.command(f"PATH={launcher.parent}:{os.environ['PATH']}", "sh", str(file)), timeout=TIMEOUT)

    def wait_until_healthy(self) -> None:
        is_healthy = wait_until(lambda: self.run("status", "--check").returncode == 0, 90, pause=2)
        assert is_healthy, self.run("status").stdout
