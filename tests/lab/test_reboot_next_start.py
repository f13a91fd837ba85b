"""`node may-reboot` with real daemons that are healthy now but could not start again."""

import json
from datetime import UTC, datetime, timedelta

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization

from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1}

DATABASE = "/var/lib/etcd/default/member/snap/db"
DROP_INS = "/etc/systemd/system/etcd.service.d"
STORE = "/var/lib/glusterd"


@pytest.fixture(scope="module", autouse=True)
def volume(cluster: Lab) -> None:
    bricks = " ".join(f"node{n}:/bricks/d1/data" for n in (1, 2, 3))
    cluster.sh(1, f"gluster --mode=script volume create data replica 3 {bricks} && gluster volume start data")
    assert wait_until(lambda: not objections(cluster, "node2"), 120, pause=1), objections(cluster, "node2")


def objections(lab: Lab, node: str) -> str:
    """Return all reasons against the reboot as one text."""
    words = ("--cluster", str(lab.profile_path), "node", "may-reboot", node, "--json")
    answer = json.loads(lab.hub(*PROGRAM, *words, check=False, timeout=300).stdout)
    return "\n".join(f"{each['title']}: {each['text']}" for each in answer["reasons"] if each["answer"] != "go")


def edited(path: str, change: str) -> tuple[str, str]:
    """Return the commands that change a file (`$f` in `change`) and that restore it."""
    return f"f={path}; cp -p $f /root/kept; {change}", f"cp -p /root/kept {path}"


def etcd_setting(line: str) -> tuple[str, str]:
    return edited("/etc/default/etcd", f"echo {line} >> $f")


def drop_in(line: str) -> tuple[str, str]:
    return f"mkdir -p {DROP_INS}; printf '[Service]\\n{line}\\n' > {DROP_INS}/x.conf", f"rm -r {DROP_INS}"


FAULTS = {
    # Not a directory: the running etcd lists those every 30 s, and exits if it cannot.
    f"no access to {DATABASE}": (f"chown root {DATABASE}", f"chown etcd {DATABASE}"),
    "look for its data in /var/lib/etcd/new": etcd_setting("ETCD_DATA_DIR=/var/lib/etcd/new"),
    "listen on https://10.77.0.99:2380": etcd_setting("ETCD_LISTEN_PEER_URLS=https://10.77.0.99:2380"),
    "/etc/gone.crt on node2 is missing": etcd_setting("ETCD_TRUSTED_CA_FILE=/etc/gone.crt"),
    "configuration file cannot be read": etcd_setting("ETCD_CONFIG_FILE=/etc/gone.yml"),
    "would start a new cluster": drop_in("Environment=DAEMON_ARGS=--force-new-cluster"),
    "/etc/gone.env on node2 is missing": drop_in("EnvironmentFile=/etc/gone.env"),
    "glusterd.vol is missing, empty or malformed": edited("/etc/glusterfs/glusterd.vol", "sed -i /end-volume/d $f"),
    "does not contain the UUID": edited(f"{STORE}/glusterd.info", ": > $f"),
    "no usable file for": (f"mv {STORE}/peers /root/", f"mv /root/peers {STORE}/"),
    "would reject this peer": edited(f"{STORE}/vols/data/info", "echo nfs.acl=off >> $f"),
    "is missing its volume ID": (
        "getfattr --absolute-names -e hex -n trusted.glusterfs.volume-id /bricks/d1/data > /root/kept;"
        "setfattr -x trusted.glusterfs.volume-id /bricks/d1/data",
        "setfattr --restore /root/kept",
    ),
}


@pytest.mark.parametrize("reason", FAULTS)
def test_damage_that_only_shows_at_the_next_start_gives_no(cluster: Lab, reason: str) -> None:
    damage, repair = FAULTS[reason]
    cluster.sh(2, damage)
    try:
        assert reason in objections(cluster, "node2")
    finally:
        cluster.sh(2, repair)


def test_edited_volume_file_is_drift(cluster: Lab) -> None:
    def differences() -> list[str]:
        answer = cluster.hub(
            *PROGRAM, "--cluster", str(cluster.profile_path), "drift", "--json", check=False, timeout=300
        )
        return [each["key"] for each in json.loads(answer.stdout)["differences"] if each["key"].startswith("gluster/")]

    assert differences() == []
    damage, repair = FAULTS["would reject this peer"]
    cluster.sh(2, damage)
    try:
        assert differences() == ["gluster/data/node2"]
    finally:
        cluster.sh(2, repair)


def test_harmless_edit_gives_go(cluster: Lab) -> None:
    edit, undo = drop_in("Environment=ETCD_SNAPSHOT_COUNT=5000")
    cluster.sh(2, edit)
    try:
        assert objections(cluster, "node2") == ""
    finally:
        cluster.sh(2, undo)


def test_expired_peer_certificate_gives_no_for_all_members(cluster: Lab) -> None:
    pki = cluster.paths.pki
    valid = x509.load_pem_x509_certificate((pki / "node2.crt").read_bytes())
    builder = x509.CertificateBuilder(
        issuer_name=valid.issuer,
        subject_name=valid.subject,
        public_key=valid.public_key(),
        serial_number=7,
        not_valid_before=datetime.now(UTC).replace(tzinfo=None) - timedelta(days=9),
        not_valid_after=datetime.now(UTC).replace(tzinfo=None) - timedelta(days=1),
        extensions=list(valid.extensions),
    )
    authority = serialization.load_pem_private_key((pki / "ca.key").read_bytes(), password=None)
    expired = builder.sign(authority, hashes.SHA256()).public_bytes(serialization.Encoding.PEM).decode()
    cluster.sh(
        2, "cp /etc/etcd/pki/node.crt /etc/peer.crt; echo ETCD_PEER_CERT_FILE=/etc/peer.crt >> /etc/default/etcd"
    )
    cluster.sh(2, "systemctl restart etcd")
    assert wait_until(lambda: not objections(cluster, "node2"), 120, pause=1), objections(cluster, "node2")

    cluster.sh(2, f"echo '{expired}' > /etc/peer.crt")
    for node in ("node2", "node1"):
        assert "The certificate /etc/peer.crt on node2 has expired." in objections(cluster, node)
