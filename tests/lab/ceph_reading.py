"""Reading a real Ceph through the command line: helpers, and the checks that run against each release."""

import json
from collections.abc import Callable
from contextlib import suppress
from typing import Any

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.subsystem import CEPH
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.shell import Completed

CEPH_LAB = {"nodes": 3, "ceph": 3, "disks": 0, "etcd": False, "agent": False}
WAIT_SECONDS = 240


def run_cli(lab: Lab, line: str, *, check: bool = True) -> Completed:
    return lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), *line.split(), check=check, timeout=900)


def read_json(lab: Lab, line: str) -> Any:
    result = run_cli(lab, f"{line} --json", check=False)
    assert result.stdout, result.stderr
    return json.loads(result.stdout)


def wait_for_state(session: Session, condition: Callable[[CephState], object]) -> CephState:
    states = []

    def holds() -> bool:
        with suppress(NasError):
            states.append(session.require_manager(CEPH).read(Job("read")))
            return bool(condition(states[-1]))
        return False

    assert wait_until(holds, WAIT_SECONDS, pause=1), states[-1:]
    return states[-1]


def check_sample_data(lab: Lab, release: str) -> None:
    """Compare the reading commands with what `add_sample_data` has created."""
    status = read_json(lab, "ceph status")
    assert [version.partition(".")[0] for version in status["versions"]] == [release]
    assert [monitor["node"] for monitor in status["monitors"]] == ["node1", "node2", "node3"]
    osds = read_json(lab, "ceph osd tree")
    assert [(osd["id"], osd["node"], osd["is_up"]) for osd in osds] == [(n, f"node{n + 1}", True) for n in range(3)]
    pool = next(pool for pool in status["pools"] if pool["name"] == "vms")
    assert 0 < pool["available"] < sum(osd["size"] for osd in osds) / pool["size"]
    images = {image["name"]: image for image in read_json(lab, "ceph image list --pool vms")}
    assert images["web"]["parent"] == "vms/debian-base@release"
    assert images["debian-base"]["snapshots"] == [{"name": "release", "size": 2 << 30, "protected": True}]
    assert read_json(lab, "ceph image usage vms/debian-base")["used"] == 48 << 20


def check_reboot_is_approved(lab: Lab) -> None:
    def ask() -> Any:
        return read_json(lab, "node may-reboot node2")

    assert wait_until(lambda: ask()["answer"] == "go", WAIT_SECONDS / 2, pause=5), ask()
