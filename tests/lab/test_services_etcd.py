"""A real HAProxy follows a service that is registered in real etcd."""

import pytest

from tests.lab.service_following import FollowingScenarios

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "balancers": 1, "gluster": False, "disks": 0}


class TestEtcd(FollowingScenarios):
    store_unit = "etcd"
