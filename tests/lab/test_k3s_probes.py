"""The status, the reboot check and the drain, judged by curl and by what Kubernetes then really does."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine, endpoint_outcomes, problem_titles
from tests.lab.procs import wait_until
from tests.lab.services.k3s import api_get, kubectl

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 2, "disks": 0, "etcd": False, "peer": False, "k3s": 2}
TIMEOUT = 240
SHOP = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec:
      containers: [{name: app, image: "web:1", envFrom: [{configMapRef: {name: shop}}]}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: cart}
spec:
  selector: {matchLabels: {app: cart}}
  template:
    metadata: {labels: {app: cart}}
    spec: {containers: [{name: app, image: "web:1"}]}
"""
SERVICE = """\
---
apiVersion: v1
kind: Service
metadata: {{name: {name}}}
spec: {{type: NodePort, selector: {{app: {app}}}, ports: [{{port: 80, targetPort: {port}}}]}}
"""
TROUBLED = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: impatient}
spec:
  selector: {matchLabels: {app: impatient}}
  template:
    metadata: {labels: {app: impatient}}
    spec: {containers: [{name: app, image: "web:1", livenessProbe: {tcpSocket: {port: 81}, periodSeconds: 3}}]}
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: endless}
spec:
  schedule: "@every 5s"
  concurrencyPolicy: Forbid
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: app, image: "web:1"}]}}}}
"""


@pytest.fixture(scope="module", autouse=True)
def _shop_on_node2(cluster: Lab) -> None:
    kubectl(cluster.spec, "cordon", "node1")
    kubectl(cluster.spec, "create", "configmap", "shop")
    manifests = SHOP + SERVICE.format(name="shop", app="shop", port=80)
    kubectl(cluster.spec, "apply", "--server-side", "--field-manager=nasclustergui", "--filename=-", text=manifests)
    for workload in ("deployment/shop", "statefulset/cart"):
        kubectl(cluster.spec, "rollout", "status", workload)
    kubectl(cluster.spec, "uncordon", "node1")


def is_served(lab: Lab, port: int) -> bool:
    (pod,) = api_get(lab.spec, "/api/v1/namespaces/default/pods?labelSelector=app=shop")["items"]
    return not lab.exec(2, "curl", "-sm", "2", f"{pod['status']['podIP']}:{port}", check=False).returncode


@contextmanager
def quota(lab: Lab, limit: str) -> Iterator[None]:
    kubectl(lab.spec, "create", "quota", "cap", f"--hard={limit}")
    try:
        path = "/api/v1/namespaces/default/resourcequotas/cap"
        assert wait_until(lambda: api_get(lab.spec, path)["status"].get("used"), TIMEOUT, pause=0.2)
        yield
    finally:
        kubectl(lab.spec, "delete", "quota", "cap")


def test_ways_in_that_reach_no_pod(cluster: Lab, tmp_path: Path) -> None:
    broken = SERVICE.format(name="typo", app="shpo", port=80) + SERVICE.format(name="deaf", app="shop", port=8080)
    kubectl(cluster.spec, "apply", "--filename=-", text=broken)
    kubectl(cluster.spec, "create", "ingress", "front", "--rule=shop.example.org/=gone:80")
    assert wait_until(lambda: is_served(cluster, 80), TIMEOUT, pause=0.5)
    assert not is_served(cluster, 8080)
    assert sorted(title for title in problem_titles(cluster).splitlines() if "default/" in title) == [
        "Ingress default/front: Backend missing",
        "Port 8080 of Deployment default/shop on node2 cannot be reached",
        "Service default/typo: No endpoints",
    ]
    kubectl(cluster.spec, "delete", "service/typo", "service/deaf", "ingress/front")

    manifest = tmp_path / "shop.yaml"
    manifest.write_text(SERVICE.format(name="shop", app="shpo", port=80))
    assert "selects 1 ready pod now, and none afterwards" in CommandLine(cluster)(f"k3s apply {manifest} --dry-run")


def test_pod_that_cannot_be_created_again_is_not_evicted(cluster: Lab) -> None:
    nas = CommandLine(cluster)
    with quota(cluster, "requests.memory=1Gi"):
        assert "must specify requests.memory" in nas("node may-reboot node2", Exit.FAILED)
        assert "must specify requests.memory" in nas("k3s drain node2 --yes", Exit.INVALID)
    assert is_served(cluster, 80)


@pytest.mark.long
def test_missing_config_map_blocks_the_drain(cluster: Lab) -> None:
    kubectl(cluster.spec, "delete", "configmap", "shop")
    try:
        assert "ConfigMap default/shop does not exist" in CommandLine(cluster)("k3s drain node2 --yes", Exit.INVALID)
    finally:
        kubectl(cluster.spec, "create", "configmap", "shop")


@pytest.mark.long
def test_quota_that_is_only_used_up_allows_the_drain(cluster: Lab) -> None:
    with quota(cluster, "pods=2"):
        CommandLine(cluster)("k3s drain node2 --yes")
    kubectl(cluster.spec, "uncordon", "node2")
    kubectl(cluster.spec, "cordon", "node1")
    kubectl(cluster.spec, "rollout", "restart", "deployment/shop")
    kubectl(cluster.spec, "rollout", "status", "deployment/shop")
    kubectl(cluster.spec, "uncordon", "node1")


@pytest.mark.long
def test_failing_liveness_probe_and_missed_schedule_are_named(cluster: Lab) -> None:
    def are_named() -> bool:
        workloads = {item["name"]: item for item in CommandLine(cluster).data("k3s workload list")}
        has_cause = "Liveness probe failed" in workloads["impatient"]["explanation"]
        return has_cause and workloads["endless"]["status"] == "overdue"

    kubectl(cluster.spec, "apply", "--filename=-", text=TROUBLED)
    assert wait_until(are_named, TIMEOUT, pause=10)
    kubectl(cluster.spec, "delete", "--filename=-", text=TROUBLED)


@pytest.mark.long
def test_hung_controller_manager_is_noticed_while_it_has_nothing_to_do(cluster: Lab) -> None:
    """This runs last, since a controller manager that resumes may briefly mark all nodes as not ready."""
    outcomes = endpoint_outcomes(cluster)
    assert {outcomes[name] for name in ("API server", "kube-controller-manager", "kube-scheduler")} <= {"ok", "slow"}
    signal_controllers = "kill -{} $(systemctl status k3s | grep -oP '\\d+(?= kube-controller-manager)')"
    cluster.sh(1, signal_controllers.format("STOP"))
    try:
        assert "controller manager on node1 is not responding" in problem_titles(cluster)
        assert "would not be replaced" in CommandLine(cluster)("node may-reboot node2", Exit.FAILED)
    finally:
        cluster.sh(1, signal_controllers.format("CONT"))
