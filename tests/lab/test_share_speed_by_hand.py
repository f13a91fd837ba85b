"""The share benchmark on a cluster that was set up by hand, where CTDB checks the directory of every share."""

import subprocess

import pytest

from nasclustergui.subsystems.share.benchmark.target import TEST_SHARE
from nasclustergui.subsystems.share.model.benchmark import ShareWorkload
from tests.lab.cluster import Lab
from tests.lab.inside import hub_command
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.shares import SHARE, VOLUME
from tests.lab.smb_cluster import run_app
from tests.lab.test_share_speed import SMALL, TEST_DIRECTORY, leftovers, run_json

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares": True}
MONITOR = "CTDB_BASE=/etc/ctdb /etc/ctdb/events/legacy/50.samba.script monitor"


@pytest.fixture(scope="module")
def lab(cluster: Lab) -> Lab:
    run_app(cluster, "probe", "setup", "--yes")
    return cluster


def test_killed_benchmark_does_not_make_ctdb_unhealthy(lab: Lab) -> None:
    words = ("share", "benchmark", SHARE, "--node=node1", "--size=4", "--files=500", "--entries=10", "--yes")
    with subprocess.Popen(hub_command(lab.paths, [*PROGRAM, "--cluster", str(lab.profile_path), *words])) as program:
        assert wait_until(lambda: TEST_DIRECTORY in leftovers(lab), 300, pause=0.5)
        program.kill()
    assert wait_until(lambda: TEST_DIRECTORY not in leftovers(lab), 300, pause=1)
    assert TEST_SHARE in leftovers(lab)
    lab.sh(1, MONITOR)

    set_path = f"net conf setparm {TEST_SHARE} path {TEST_DIRECTORY}"
    without_variable = lab.sh(1, f"{set_path}; {MONITOR}; net conf delshare {TEST_SHARE}")
    assert "not available" in without_variable.stdout, "CTDB does check the directories here"


def test_libgfapi_share_is_measured(lab: Lab) -> None:
    share = f"[direct]\npath = /\nvfs objects = glusterfs\nglusterfs:volume = {VOLUME}\nkernel share modes = no\n"
    lab.exec(1, "tee", "/run/direct.conf", text=share)
    lab.exec(1, "net", "conf", "import", "/run/direct.conf", "direct")
    report = run_json(lab, "share", "benchmark", "direct", *SMALL, "--node=node1", "--yes")
    assert set(report["result"]["rates"]["smb"]) == set(ShareWorkload)
    assert leftovers(lab) == ""
