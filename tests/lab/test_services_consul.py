"""A real HAProxy follows a service in a cluster that has only Consul."""

from collections.abc import Iterator

import pytest

from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.service_following import FollowingScenarios

pytestmark = pytest.mark.lab
LAB = {"nodes": 2, "balancers": 1, "consul": 2, "consul_servers": 1, "etcd": False, "gluster": False, "disks": 0}


@pytest.fixture(scope="module", autouse=True)
def token() -> Iterator[None]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("NASCLUSTERGUI_CONSUL_TOKEN", MANAGEMENT_TOKEN)
        yield


class TestConsul(FollowingScenarios):
    store_unit = "consul"
