"""Removing the heartbeat, below a temporary root."""

import subprocess
from pathlib import Path

import pytest

from nasclustergui.machines.heartbeat.commands import REMOVE_SCRIPT
from tests.support.platforms import needs_linux


@needs_linux("the tools of a node")
@pytest.mark.parametrize("others", [[], ["loki.json"]])
def test_only_the_files_of_the_heartbeat_are_deleted(tmp_path: Path, others: list[str]) -> None:
    folder = tmp_path / "etc/nascluster"
    folder.mkdir(parents=True)
    for name in ("heartbeat.env", "heartbeat.env.old", "etcd-ca.crt", ".etcd-ca.crt.same~", "etcd-client.key", *others):
        (folder / name).touch()
    script = REMOVE_SCRIPT.replace(" /", " ./").replace("systemctl", "true")
    subprocess.run(("sh", "-c", script), cwd=tmp_path, check=True)
    assert [path.name for path in folder.glob("*")] == others
    assert folder.exists() is bool(others)
