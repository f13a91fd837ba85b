"""A real HAProxy follows a service in a cluster that has only Consul."""

import pytest

from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.service_following import FollowingScenarios

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 2, "balancers": 1, "consul": 2, "consul_servers": 1, "etcd": False, "gluster": False, "disks": 0}


@pytest.fixture(autouse=True)
def token(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("NASCLUSTERGUI_CONSUL_TOKEN", MANAGEMENT_TOKEN)


class TestConsul(FollowingScenarios):
    store_unit = "consul"
