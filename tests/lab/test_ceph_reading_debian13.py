"""The reading commands and the reboot check against Ceph 18."""

import pytest

from tests.lab.ceph_reading import CEPH_LAB, check_reboot_is_approved, check_sample_data, run_cli
from tests.lab.cluster import Lab
from tests.lab.services import ceph

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {**CEPH_LAB, "os": "debian13"}


def test_commands_show_the_cluster(cluster: Lab) -> None:
    ceph.add_sample_data(cluster.spec)
    check_sample_data(cluster, release="18")
    assert "by access" in run_cli(cluster, "probe").stdout
    assert ceph.query(cluster.spec, "health")["status"] == "HEALTH_OK"
    check_reboot_is_approved(cluster)
