"""After the Prometheus setup alone, the dashboards have data of the real services, and only nodes can query them."""

import pytest

from nasclustergui.core.errors import AlreadyInEffect
from nasclustergui.session.session import Session
from nasclustergui.subsystems.monitoring.subsystem import MONITORING
from tests.lab.cluster import Lab
from tests.lab.dashboards import JOB, SCRAPE_OFTEN, empty_panels, read, set_up
from tests.lab.procs import wait_until

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 3, "disks": 1, "disk_mb": 300, "balancers": 1, "docker": 1, "swarm": True}
DASHBOARDS = {"cluster", "node", "glusterfs", "etcd", "haproxy", "swarm"}
ADD_BALANCER = """printf 'listen test\\n mode http\\n bind 127.0.0.1:8099\\n server one 127.0.0.1:9100\\n' \\
  >> /etc/haproxy/haproxy.cfg && systemctl restart haproxy"""


def test_every_query_has_data_and_access_is_restricted(cluster: Lab, session: Session) -> None:
    cluster.sh(1, ADD_BALANCER)
    disk = cluster.sh(2, "findmnt -nt xfs -o TARGET").stdout.split()[-1]
    cluster.sh(2, f"gluster volume create data node2:{disk}/data && gluster volume start data")
    set_up(session)
    for n in cluster.spec.numbers:
        cluster.sh(n, SCRAPE_OFTEN)

    def is_complete() -> bool:
        cluster.sh(2, f"date > {disk}/activity && sync {disk}/activity")
        session.etcd_client().put("/cluster/activity", "1")
        return not empty_panels(session, DASHBOARDS)

    assert wait_until(is_complete, 180, pause=3), (empty_panels(session, DASHBOARDS), read(session).targets)
    members = session.require_manager(MONITORING).query_instant("etcd_server_has_leader == 1", JOB)
    assert len(members) == 3, "etcd requires client certificates in the lab"
    with pytest.raises(AlreadyInEffect):
        set_up(session)
    check_access(cluster, session)
    check_stopped_docker_stays_stopped(cluster, session)


def check_access(cluster: Lab, session: Session) -> None:
    def is_open(n: int) -> bool:
        script = f": </dev/tcp/{cluster.address(n)}/9090"
        return cluster.hub("timeout", "3", "bash", "-c", script, check=False).returncode == 0

    assert [is_open(1), is_open(2)] == [False, False]
    workstation = cluster.ssh(1, "printenv", "SSH_CLIENT").stdout.split()[0]
    set_up(session, (workstation,))
    assert wait_until(lambda: is_open(1) and is_open(2), 30)


def check_stopped_docker_stays_stopped(cluster: Lab, session: Session) -> None:
    cluster.sh(1, "systemctl stop docker.service")
    assert wait_until(lambda: not any("docker" in target.address for target in read(session).targets), 90, pause=3)
    assert cluster.sh(1, "systemctl is-active docker", check=False).stdout.strip() == "inactive"
