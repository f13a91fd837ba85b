"""Rebuild the monitors' database of an upgraded cluster, whose keys a new one of Debian testing's Ceph would refuse."""

from pathlib import Path

import pytest

from tests.lab.backups import SavedCluster
from tests.lab.ceph_reading import CEPH_LAB, WAIT_SECONDS, read_json
from tests.lab.cluster import Lab
from tests.lab.services import ceph

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {**CEPH_LAB, "os": "testing", "nodes": 2, "ceph": 2, "gluster": False}


def test_checks_for_old_keys_are_explained(cluster: Lab) -> None:
    problems = [problem for problem in read_json(cluster, "status")["problems"] if "/AUTH_INSECURE" in problem["key"]]
    assert problems
    assert "Look up" not in str(problems)


def test_ciphers_and_data_are_restored(cluster: Lab, tmp_path: Path) -> None:
    ceph.run_commands(cluster.spec, "mon set auth_service_cipher aes256k", "osd pool create notes 2")
    cluster.sh(1, "echo kept | rados -p notes put note -", timeout=WAIT_SECONDS)
    saved = SavedCluster(cluster, tmp_path)
    saved.reinstall()
    saved.restore()
    assert cluster.sh(2, "rados -p notes get note -", timeout=WAIT_SECONDS).stdout == "kept\n"
    monitor_map = ceph.query(cluster.spec, "mon", "dump")
    assert [monitor_map[f"auth_{use}_cipher"]["name"] for use in ("service", "preferred")] == ["aes256k", "aes"]
