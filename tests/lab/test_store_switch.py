"""The heartbeat and the scaling engine follow a cluster from etcd to Consul and back."""

import pytest

from nasclustergui.cluster.verdict import find_problems
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.local.profiles import load_profile
from nasclustergui.machines.heartbeat.files import CONSUL_LOGIN_PATH
from nasclustergui.session.session import Session
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystems.scaling.subsystem import SCALING
from tests.lab.cluster import Lab
from tests.lab.netns import on_hub
from tests.lab.test_consul_nodes import cli, management_token, registered_roles  # noqa: F401

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(
    nodes=1, consul=1, consul_servers=1, consul_acl=False, agent=False, gluster=False, disks=0, docker=1, swarm=True
)


def read_state(lab: Lab) -> ClusterState:
    with on_hub(lab.name):
        session = Session(load_profile(lab.profile_path))
        try:
            return session.read_all(Job("read"))
        finally:
            session.close()


def install_services(lab: Lab) -> None:
    cli(lab, "node heartbeat install node1 --yes")
    cli(lab, "scaling engine install --yes")


def test_services_are_reported_until_they_are_reinstalled(cluster: Lab) -> None:
    with_etcd = cluster.profile_path.read_text()
    with_consul = with_etcd.replace("[consul]\n", "[consul]\ncluster_store = true\n")
    install_services(cluster)
    cluster.exec(1, "test", "-e", CONSUL_LOGIN_PATH)  # for service discovery
    for profile, former in ((with_consul, StoreKind.ETCD), (with_etcd, StoreKind.CONSUL)):
        cluster.profile_path.write_text(profile)
        expected = {
            f"Heartbeats still go to {former.label}: node1",
            f"The scaling engine still uses {former.label} on node1",
        }
        assert expected <= {problem.title for problem in find_problems(read_state(cluster))}
        install_services(cluster)
        state = read_state(cluster)
        assert expected.isdisjoint(problem.title for problem in find_problems(state))
        assert state.state_of(SCALING).leader == "node1"
        assert list(registered_roles(cluster)) == ["node1"]
