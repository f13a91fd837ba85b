"""CTDB's event script for NFS, on local directories. Stubs stand in for Ganesha's D-Bus interface and for `ctdb`."""

import os
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

from nasclustergui.core.resources import resource_text
from tests.support.platforms import needs_linux

pytestmark = needs_linux("the tools of a node")


@pytest.fixture
def event(tmp_path: Path) -> Callable[[str], None]:
    script = resource_text("share", "nfs", "events.sh")
    script = script.replace("=/var/lib/nascluster/", f"={tmp_path}/").replace("=/run/", f"={tmp_path}/run/")
    for name, text in {"events": script, "busctl": f"#!/bin/sh\necho >>{tmp_path}/graces", "ctdb": "#!/bin/sh"}.items():
        (tmp_path / name).write_text(text)
        (tmp_path / name).chmod(0o755)
    for client in ("own/v4recov/node1/anna", "own/v4recov/node2/outdated", "peer/v4old/node1/bert"):
        (tmp_path / "nfs-shared/nfs" / client).mkdir(parents=True)
    (tmp_path / "nfs-recovery").symlink_to("nfs-shared/nfs/own")

    def run(name: str) -> None:
        subprocess.run([tmp_path / "events", name], env={"PATH": f"{tmp_path}:{os.defpath}"}, check=True)

    return run


def test_the_clients_of_all_nodes_are_merged_outside_the_volume(event: Callable[[str], None], tmp_path: Path) -> None:
    event("takeip")
    merged = (tmp_path / "nfs-recovery/v4recov/node2").resolve()
    assert merged.is_relative_to(tmp_path / "run")
    assert sorted(client.name for client in merged.iterdir()) == ["anna", "bert"]


def test_a_takeover_run_waits_for_one_grace_period(event: Callable[[str], None], tmp_path: Path) -> None:
    for runs in (1, 2):
        for name in ("takeip", "takeip", "takeip", "ipreallocated"):
            event(name)
        assert len((tmp_path / "graces").read_text()) == runs
