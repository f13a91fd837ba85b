"""Renewal in an etcd that was set up by hand: a CA from openssl, authentication, flags, links and combined files."""

import json

import pytest

from nasclustergui.local.authority import PASSPHRASE_VARIABLE
from tests.lab.cluster import Lab
from tests.lab.program import PROGRAM
from tests.lab.services.etcd import PKI, etcdctl
from tests.support.authority import PASSPHRASE

LAB = {"nodes": 3, "disks": 0, "etcd_auth": True, "peer": False}
pytestmark = [pytest.mark.long, pytest.mark.lab]


def test_imported_ca_renews_everything(cluster: Lab, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv(PASSPHRASE_VARIABLE, PASSPHRASE)
    cluster.sh(
        2,
        f"""cd {PKI}; cat node.crt node.key > both.pem; chown etcd both.pem; chmod 600 both.pem; ln -s both.pem link.pem
        sed -i '/^ETCD_CERT_FILE=/d; /^ETCD_KEY_FILE=/d' /etc/default/etcd
        echo 'DAEMON_ARGS="--cert-file {PKI}/link.pem --key-file={PKI}/link.pem"' >> /etc/default/etcd
        systemctl restart etcd""",
    )

    def certificates(*words: str) -> str:
        return cluster.hub(*PROGRAM, "--cluster", str(cluster.profile_path), "certificates", *words, timeout=300).stdout

    pki = cluster.paths.pki
    before = json.loads(certificates("list", "--json"))["certificates"]
    assert [file["use"] for file in before if file["node"] == "node2"] == ["member", "peer", "ca"]
    certificates("import-ca", str(pki / "ca.crt"), str(pki / "ca.key"), "--yes")
    certificates("renew", "--ca", "--yes")
    for old, new in zip(before, json.loads(certificates("list", "--json"))["certificates"], strict=True):
        assert new["subject"] == old["subject"]
        assert new["expires"] >= old["expires"]
    assert cluster.sh(2, f"cmp {PKI}/both.pem {PKI}/both.pem.old", check=False).returncode == 1
    assert cluster.sh(2, f"cd {PKI}; readlink link.pem; stat -c '%U %a' both.pem").stdout == "both.pem\netcd 600\n"
    # The root user's certificate was not renewed, and still works with the new CA certificate.
    assert "nasadmin" in etcdctl(cluster.spec, "user", "list").stdout
