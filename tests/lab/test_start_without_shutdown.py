"""What is in effect on the nodes is compared with their configuration, also when no shutdown has left records."""

import json
from pathlib import Path

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.power import run_app
from tests.lab.rebuilding import adopt_cluster, change
from tests.lab.services.etcd import PKI, etcdctl

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "agent": False}
FSTAB = """\
#localhost:/files /comment glusterfs defaults 0 0
localhost:/files /manual glusterfs noauto 0 0
localhost:/files /masked glusterfs _netdev 0 0
localhost:/files /link/ glusterfs _netdev 0 0"""


def test_missing_mounts_are_reported_and_mounted(cluster: Lab, tmp_path: Path) -> None:
    workstation = adopt_cluster(cluster, tmp_path)
    cluster.exec(1, "gluster", "volume", "create", "files", "node1:/bricks/d1/files")
    cluster.exec(2, "tee", "-a", "/etc/fstab", text=FSTAB)
    cluster.sh(2, "mkdir /shared && ln -s /shared /link && systemctl mask masked.mount")
    assert "Not mounted on node2: /shared:" in workstation.run("status").stdout
    assert "Not mounted on node2" in change(workstation, "cluster", "start", status=Exit.NOT_IN_EFFECT)["error"]

    cluster.exec(1, "gluster", "volume", "start", "files")
    change(workstation, "cluster", "start")

    cluster.exec(2, "mountpoint", "/shared")
    assert "Not mounted" not in workstation.run("status").stdout


def test_plans_do_not_wait_for_an_administrator(cluster: Lab) -> None:
    bricks = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3))
    cluster.sh(1, f"gluster --mode=script volume create data replica 3 {bricks} && gluster volume start data")
    work = ("--run", "systemctl stop glusterd", "--yes")
    output = run_app(cluster, "node", "maintain", "node2", *work, status=Exit.FAILED)
    assert "systemd has left glusterd.service stopped on node2" in output
    run_app(cluster, "node", "maintain", "--end", "--yes")
    cluster.exec(2, "systemctl", "start", "glusterd")

    cluster.sh(3, "kill $(cat /run/gluster/vols/data/*.pid)")
    result = json.loads(run_app(cluster, "cluster", "start", "--yes", "--json"))["result"]
    assert "gluster/data/set/1" in [problem["key"] for problem in result["problems"]]


def test_copied_certificates_are_named_and_repaired(cluster: Lab, tmp_path: Path) -> None:
    workstation = adopt_cluster(cluster, tmp_path)
    for n in (1, 2, 3):
        cluster.sh(n, "systemctl stop etcd", timeout=120)
    for n in (1, 2, 3):
        for kind in ("crt", "key"):
            cluster.exec(n, "tee", f"{PKI}/node.{kind}", text=(cluster.paths.pki / f"node1.{kind}").read_text())
        cluster.sh(n, "systemctl start --no-block etcd")
    assert f"certificate on node2 is not valid for {cluster.address(2)}" in workstation.run("status").stdout

    change(workstation, "certificates", "renew")

    etcdctl(cluster.spec, "endpoint", "health", "--command-timeout=60s")
