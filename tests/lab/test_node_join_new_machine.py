"""A freshly installed machine (unknown host key, no certificate, glusterd disabled) joins through the command line."""

import re

import pytest

from nasclustergui.console.exit_codes import Exit
from tests.lab.cluster import Lab
from tests.lab.joining import node_keys, peers
from tests.lab.logins import cli

pytestmark = [pytest.mark.lab, pytest.mark.extended]
LAB = {"nodes": 2, "joined": 1, "agent": False, "disks": 0}


def node(lab: Lab, *words: str, status: Exit = Exit.OK) -> str:
    found, out, err = cli(lab, lab.profile_path, "node", *words)
    assert found == status, out + err
    assert "PRIVATE KEY" not in out + err
    return out + err


def test_new_machine_joins_and_is_removed(cluster: Lab) -> None:
    cluster.sh(2, "rm -rf /etc/etcd/pki; systemctl disable glusterd; mkdir -p /var/lib/etcd/default/member")
    address = cluster.address(2)
    advice = re.search(r"--fingerprint (SHA256:[\w+/]+)", node(cluster, "preflight", address, status=Exit.FAILED))
    assert advice is not None
    wrong = node(cluster, "add", "node2", address, "--fingerprint", "SHA256:other", "--unchecked", status=Exit.INVALID)
    assert "none of the given fingerprints" in wrong
    added = node(cluster, "add", "node2", address, "--fingerprint", advice[1])
    assert "requires a client certificate" in added
    assert "glusterd is not enabled" in added

    assert "--ca-key" in node(cluster, "join", "node2", "--yes", status=Exit.INVALID)
    assert "--ca-key" in node(cluster, "heartbeat", "install", "node2", "--yes", status=Exit.INVALID)
    assert "rejected the heartbeat's login" in node(
        cluster, "join", "node2", "--cert", "/none.crt", "--key", "/none.key", "--yes", status=Exit.INVALID
    )
    assert cluster.sh(2, "ls -d /etc/nascluster /run/nascluster-login-* 2>/dev/null; true").stdout == ""

    pki = cluster.paths.pki
    node(cluster, "join", "node2", "--ca-cert", str(pki / "ca.crt"), "--ca-key", str(pki / "ca.key"), "--yes")
    assert node_keys(cluster, "node2")["ip"] == address
    assert peers(cluster, 1) == {"node2": "Connected"}
    assert cluster.exec(2, "systemctl", "is-enabled", "glusterd").stdout == "enabled\n"
    assert "has already joined the cluster" in node(cluster, "join", "node2", "--yes", status=Exit.INVALID)

    node(cluster, "undo-join", "node2", "--yes", "--confirm", "node2")
    assert cluster.sh(2, "ls -d /etc/nascluster 2>/dev/null; true").stdout == ""
