"""Objects in the shape of K3s's packaged components, with real Kubernetes, host ports, HAProxy and sudo."""

import hashlib
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from nasclustergui.console.exit_codes import Exit
from nasclustergui.core.script import command_line
from nasclustergui.local.profiles import load_profile
from nasclustergui.subsystems.k3s.commands import kubectl_command
from tests.lab.cluster import Lab
from tests.lab.docker_cli import CommandLine, problem_titles
from tests.lab.paths import HUB_ADDRESS
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.services.k3s import STAND_IN, api_get, kubectl

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 4, "disks": 0, "etcd": False, "gluster": False, "balancers": 4, "k3s": 3}
TIMEOUT = 300
DEPLOYMENTS = ("coredns", "local-path-provisioner", "metrics-server", "traefik")
SERVICE = """\
{apiVersion: v1, kind: Namespace, metadata: {name: files}}
---
{apiVersion: v1, kind: Service, metadata: {name: smb, namespace: files},
 spec: {type: LoadBalancer, ports: [{port: 445}]}}
"""


def deployed_pods(lab: Lab) -> list[dict[str, Any]]:
    pods = api_get(lab.spec, "/api/v1/namespaces/kube-system/pods")["items"]
    return [pod for pod in pods if pod["metadata"]["name"].startswith(DEPLOYMENTS)]


def page_of(lab: Lab, n: int) -> str:
    return lab.hub("curl", "-sm", "5", lab.address(n), check=False).stdout


def test_haproxy_behind_service_lb_is_reported_and_gets_no_further_such_port(cluster: Lab) -> None:
    assert wait_until(lambda: page_of(cluster, 2).startswith("svclb-traefik"), TIMEOUT, pause=1)
    titles = problem_titles(cluster)
    assert [f"do not reach HAProxy on node{n}" in titles for n in (1, 2, 3, 4)] == [True, True, True, False]
    create = f"balancer create tls --server a={cluster.address(1)}:8080 --dry-run --bind"
    assert "redirects port 443 to Service kube-system/traefik" in CommandLine(cluster)(f"{create} :443", Exit.INVALID)
    CommandLine(cluster)(f"{create} :4443")


def test_haproxy_node_does_not_join(cluster: Lab) -> None:
    checksum = hashlib.sha256(STAND_IN.read_bytes()).hexdigest()
    join = f"add-service k3s node4 --binary {STAND_IN} --sha256 {checksum} --dry-run"
    assert "no default route" in CommandLine(cluster)(join, Exit.INVALID)
    cluster.exec(4, "ip", "route", "replace", "default", "via", HUB_ADDRESS)
    assert "Service kube-system/traefik would take port 80" in CommandLine(cluster)(join, Exit.INVALID)


def test_manifest_that_takes_a_port_is_announced(cluster: Lab, tmp_path: Path) -> None:
    (tmp_path / "smb.yaml").write_text(SERVICE)
    assert "may take these ports of the nodes: 445" in CommandLine(cluster)(f"k3s apply {tmp_path} --dry-run")


def test_script_finds_k3s_outside_the_secure_path(cluster: Lab) -> None:
    rules = 'Defaults secure_path="/usr/sbin:/usr/bin"\nadmin ALL=(ALL) NOPASSWD: ALL\n'
    cluster.exec(1, "tee", "/etc/sudoers.d/zz-short-path", text=rules)
    profile = load_profile(cluster.profile_path)
    profile = replace(profile, ssh=replace(profile.ssh, user="admin"))
    line = command_line(kubectl_command("get", "--raw=/readyz"), profile, "node1")
    assert "sudo" in line
    assert cluster.hub("sh", "-c", line).stdout == "ok"

    move = 'mv "$1/k3s" "$2" && sed -i "s|$1/k3s|$2/k3s|" /etc/systemd/system/k3s.service && systemctl daemon-reload'
    cluster.exec(1, "sh", "-c", move, "sh", "/usr/local/bin", "/srv")
    try:
        assert cluster.hub("sh", "-c", line).stdout == "ok"
    finally:
        cluster.exec(1, "sh", "-c", move, "sh", "/srv", "/usr/local/bin")


def test_haproxy_is_healthy_once_service_lb_is_gone(cluster: Lab) -> None:
    kubectl(cluster.spec, "delete", "--namespace=kube-system", "daemonsets", "--all", "--cascade=foreground")
    assert wait_until(lambda: "node" in page_of(cluster, 2), TIMEOUT, pause=1)
    assert "do not reach HAProxy" not in problem_titles(cluster)


def test_maintenance_moves_the_components_ahead_of_each_reboot(cluster: Lab) -> None:
    spec = cluster.spec
    kubectl(spec, "create", "ingress", "-n", "kube-system", "stats", "--rule=stats.example.org/=kube-dns:9153")
    kubectl(spec, "taint", "node", "node1", "reserved:NoSchedule")
    kubectl(spec, "cordon", "node3")
    kubectl(spec, "delete", "--namespace=kube-system", "pods", "--all")
    kubectl(spec, "wait", "--namespace=kube-system", "pods", "--all", "--for=condition=Ready", f"--timeout={TIMEOUT}s")
    kubectl(spec, "uncordon", "node3")
    answer = " ".join(CommandLine(cluster)("node may-reboot node2").split())
    assert "these ingresses do not work: kube-system/stats" in answer
    assert "cannot resolve names" in answer
    assert "emptyDir" not in answer

    maintain = ("--cluster", str(cluster.profile_path), "node", "maintain", "node2", "node3", "--reboot", "--yes")
    result = cluster.hub(*PROGRAM, *maintain, check=False, timeout=2 * TIMEOUT)
    assert result.returncode == 0, result.stdout + result.stderr
    pods = deployed_pods(cluster)
    assert [pod["spec"]["nodeName"] for pod in pods] == ["node2"] * len(DEPLOYMENTS)
    assert not any(pod["status"]["containerStatuses"][0]["restartCount"] for pod in pods)
