"""A real HAProxy follows a service that is registered in real etcd."""

import pytest

from tests.lab.balancer_helpers import run_cli
from tests.lab.cluster import Lab
from tests.lab.service_following import FollowingScenarios, command, wait_for_servers

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "balancers": 1, "gluster": False, "disks": 0}


class TestEtcd(FollowingScenarios):
    store_unit = "etcd"

    def test_following_a_service_with_a_wrong_check_is_rolled_back(self, lab: Lab) -> None:
        command(lab, "balancer unfollow web --ensure --yes")
        command(lab, "services register typo --port 8080 --path /missing --yes")
        result = run_cli(lab, "balancer", "follow", "web", "typo", "--yes")
        assert result.returncode != 0
        assert "no server has been taken out" in " ".join(result.stderr.split())
        lab.exec(1, "test", "!", "-e", "/etc/nascluster-follow/web.json")
        wait_for_servers(lab, "node1:8080", "node2:8080")
