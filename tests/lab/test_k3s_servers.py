"""Three servers of upstream Kubernetes in the layout of K3s: maintenance, fail-over, and a lost quorum or datastore."""

from contextlib import suppress

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.errors import ServiceDown
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystems.k3s.subsystem import K3S
from tests.lab.client_faults import dropped_packets
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.k3s import api_get, kubectl

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 0, "etcd": False, "k3s": 3, "k3s_servers": 3}
TIMEOUT = 300
DATASTORE = "/var/lib/rancher/k3s/server/db"


def hosts_of_web(lab: Lab) -> list[str]:
    return [pod["spec"]["nodeName"] for pod in api_get(lab.spec, "/api/v1/namespaces/default/pods")["items"]]


def test_maintenance_respects_a_budget_then_drains_reboots_and_uncordons(cluster: Lab) -> None:
    spec = cluster.spec
    kubectl(spec, "cordon", "node2", "node3")
    kubectl(spec, "create", "deployment", "web", "--image=web:1", "--replicas=2")
    kubectl(spec, "create", "poddisruptionbudget", "web", "--selector=app=web", "--min-available=2")
    kubectl(spec, "rollout", "status", "deployment/web")
    kubectl(spec, "uncordon", "node2", "node3")
    assert "budget default/web would be violated" in CommandLine(cluster)("node may-reboot node1", Exit.FAILED)

    kubectl(spec, "patch", "pdb/web", '--patch={"spec": {"minAvailable": 1}}')
    kubectl(spec, "wait", "pdb/web", "--for=jsonpath={.status.disruptionsAllowed}=1", f"--timeout={TIMEOUT}s")
    boot_id = cluster.exec(1, "cat", "/proc/sys/kernel/random/boot_id").stdout
    maintain = ("--cluster", str(cluster.profile_path), "node", "maintain", "node1", "--reboot", "--yes")
    result = cluster.hub(*PROGRAM, *maintain, check=False, timeout=2 * TIMEOUT)
    assert result.returncode == 0, result.stdout + result.stderr
    assert cluster.exec(1, "cat", "/proc/sys/kernel/random/boot_id").stdout != boot_id
    assert len(hosts_of_web(cluster)) == 2
    assert "node1" not in hosts_of_web(cluster)
    assert "unschedulable" not in api_get(spec, "/api/v1/nodes/node1")["spec"]


def test_reboot_is_refused_if_the_other_servers_cannot_reach_each_other(cluster: Lab) -> None:
    with dropped_packets(cluster, 2, "-s", cluster.address(3), "-p", "tcp", "--syn", "--dport", "2390"):
        output = CommandLine(cluster)("node may-reboot node1", Exit.FAILED)
    assert "Too few of these members are connected to each other to elect a leader: node2, node3" in output


def datastore_problems(session: Session) -> list[str]:
    state = session.require_manager(K3S).read_once(Job("test"))
    return [problem.title for problem in K3S.problems(state, ()) if "datastore" in problem.key]


def test_missing_datastore_is_reported_and_prevents_a_reboot(cluster: Lab, session: Session) -> None:
    # Otherwise etcd would soon exit, and the server would restart with a new datastore.
    cluster.sh(3, f"pkill -STOP -x 'k3s|k3s-etcd' && mv {DATASTORE} {DATASTORE}.kept")
    try:
        assert wait_until(lambda: api_get(cluster.spec, "/api/v1/nodes"), TIMEOUT, pause=1)
        assert datastore_problems(session) == ["The K3s datastore on node3 is missing"]
        assert "datastore on node3 is missing" in CommandLine(cluster)("node may-reboot node3", Exit.FAILED)
    finally:
        cluster.sh(3, f"mv -T {DATASTORE}.kept {DATASTORE} && pkill -CONT -x 'k3s|k3s-etcd'")


def test_empty_datastore_is_reported_until_the_old_one_is_back(cluster: Lab, session: Session) -> None:
    def restart_servers(meanwhile: str) -> None:
        for script in ("systemctl stop k3s", meanwhile, "systemctl start --no-block k3s", "systemctl start k3s"):
            for n in cluster.spec.numbers:
                cluster.sh(n, script, timeout=TIMEOUT)

    assert datastore_problems(session) == []
    restart_servers(f"mv {DATASTORE} {DATASTORE}.kept")
    try:
        assert api_get(cluster.spec, "/apis/apps/v1/namespaces/default/deployments")["items"] == []
        assert datastore_problems(session) == ["K3s has started over with an empty datastore"]
    finally:
        restart_servers(f"rm -r {DATASTORE} && mv {DATASTORE}.kept {DATASTORE}")
    assert datastore_problems(session) == []


def test_watches_fail_over_and_a_lost_quorum_is_an_error(cluster: Lab, session: Session) -> None:
    manager = session.require_manager(K3S)
    job = Job("test")

    def sees_namespace(name: str) -> bool:
        with suppress(ServiceDown):  # During an election
            return any(item.name == name for item in manager.read_state_from_watches(job).namespaces)
        return False

    assert manager.read_state_from_watches(job).queried_server == "node1"
    cluster.poweroff(1)
    assert wait_until(lambda: sees_namespace("default"), TIMEOUT, pause=1)
    kubectl(cluster.spec, "create", "namespace", "later", server=3)
    assert wait_until(lambda: sees_namespace("later"), TIMEOUT, pause=1)
    state = manager.read_state_from_watches(job)
    assert [server.profile_node for server in state.api_servers if server.error] == ["node1"]
    assert "K3s servers would lose quorum" in CommandLine(cluster)("node may-reboot node2", Exit.FAILED)

    cluster.poweroff(3 if state.queried_server == "node2" else 2)  # The watches stay open.
    assert wait_until(lambda: not sees_namespace("default"), TIMEOUT, pause=1)
    with pytest.raises(ServiceDown, match="No K3s server is ready"):
        manager.read_state_from_watches(job)
