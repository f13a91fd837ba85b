"""keepalived options that Debian 12's version lacks."""

import pytest

from nasclustergui.session.session import Session
from tests.lab.balancer_helpers import read_state
from tests.lab.cluster import Lab
from tests.lab.test_balancer_keepalived import MAIN, instance, priority, set_up

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 2, "balancers": 2, "disks": 0, "etcd": False, "os": "debian13"}


def test_json_version_2_dump_of_named_instance_is_read(cluster: Lab, session: Session) -> None:
    head = "instance front\nglobal_defs {\n    json_version 2\n    json_file_location /run/\n    data_use_instance\n}\n"
    set_up(cluster, session, lambda node: {MAIN: head + instance("front", 83, "10.77.0.154", priority(node))})
    assert [router.state for router in read_state(session).virtual_ips[0].routers] == ["master", "backup"]
