"""No secret of the nodes is in a bundle, a recording, the audit log or an exported script."""

import json
import re
import shlex
from collections import defaultdict
from collections.abc import Iterator
from contextlib import closing
from functools import cache
from pathlib import Path

import pytest

from nasclustergui.cluster.side_effects.watch import OUTAGE_CHECK_VARIABLE
from nasclustergui.core.job import Job
from nasclustergui.recording.file import RecordingFile
from nasclustergui.recording.metadata import recording_metadata
from nasclustergui.recording.recorder import Recorder
from nasclustergui.session.session import Session
from tests.lab.backup_commands import distant_schedules, private_file, sftp_options
from tests.lab.cluster import Lab
from tests.lab.consul_settings import MANAGEMENT_TOKEN
from tests.lab.docker_cli import CommandLine
from tests.lab.logins import cli
from tests.lab.new_cluster import Workstation
from tests.lab.paths import node_address
from tests.lab.procs import wait_until
from tests.lab.s3_admin import start_gateway
from tests.lab.services.shares import VOLUME
from tests.unit.recording.test_secrets import all_contents, encodings

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(
    nodes=2,
    disks=1,
    called="vault",
    shares=True,
    balancers=2,
    docker=2,
    k3s=1,
    consul=1,
    consul_servers=1,
    ceph=1,
)
KEEPALIVED_CONF = """vrrp_instance web {
    interface eth0
    virtual_router_id 7
    authentication {
        auth_type PASS
        auth_pass Vr7pQx2k
    }
    virtual_ipaddress {
        10.77.0.100/24
    }
}
"""
TYPED = {name: f"{name}-Zq7vXk29" for name in ("smb", "repository", "webhook", "secret", "environment")}
WORKLOADS = f"""set -e
docker swarm init --advertise-addr {node_address(1)}
printf %s {TYPED["secret"]} | docker secret create database -
docker service create -d --name swarm-shop --replicas 0 --secret database -e DB_PASSWORD={TYPED["environment"]} web:1
k3s kubectl create secret generic database --from-literal=login={TYPED["secret"]} --save-config
k3s kubectl create deployment k3s-shop --replicas 0 --image web:1
k3s kubectl set env deployment/k3s-shop DB_PASSWORD={TYPED["environment"]}
"""


@pytest.fixture(autouse=True)
def workstation(_own_home: None, cluster: Lab, monkeypatch: pytest.MonkeyPatch) -> Workstation:
    shared = Workstation(cluster, cluster.paths.root / "workstation")
    settings = {**shared.environment, "NASCLUSTERGUI_CONSUL_TOKEN": MANAGEMENT_TOKEN, OUTAGE_CHECK_VARIABLE: "off"}
    for name, value in settings.items():
        monkeypatch.setenv(name, value)
    return shared


@cache
def node_secrets(lab: Lab) -> dict[str, set[str]]:
    """Collect them once, after the first test has created the last ones."""
    script = (Path(__file__).parent / "scripts" / "list_secrets.py").read_text()
    secrets = defaultdict(set, typed=set(TYPED.values()))
    for n in lab.spec.numbers:
        for kind, values in json.loads(lab.exec(n, "python3", "-", text=script, timeout=300).stdout).items():
            secrets[kind].update(values)
    assert [kind for kind, values in secrets.items() if not values] == []
    return secrets


def leaks(lab: Lab, content: bytes) -> Iterator[tuple[str, bytes]]:
    """Yield the kind of each secret that occurs, with the text before it."""
    for kind, values in node_secrets(lab).items():
        for form in (form for value in values for form in encodings(value)):
            if (position := content.find(form)) >= 0:
                yield kind, content[max(0, position - 120) : position]


def test_plans_scripts_and_audit_log(cluster: Lab, workstation: Workstation) -> None:
    run = CommandLine(cluster)
    cluster.exec(1, "tee", "/etc/keepalived/keepalived.conf", text=KEEPALIVED_CONF)
    cluster.exec(1, "sh", text=WORKLOADS, timeout=300)
    start_gateway(cluster, 1)
    run("ceph s3 user create office --yes")  # It prints the new key on purpose.
    passwords = {name: f"--password-file={private_file(cluster, name, value)}" for name, value in TYPED.items()}
    target = f"{sftp_options(cluster, 2, '/srv/backup')} {passwords['repository']}"
    changes = (
        f"certificates import-ca {cluster.paths.pki}/ca.crt {cluster.paths.pki}/ca.key",
        "certificates issue-node node1 root /etc/ssl/glusterfs.ca /etc/ssl/glusterfs.pem /etc/ssl/glusterfs.key",
        f"share user create carol {passwords['smb']}",
        f"backup create daily --volume {VOLUME} --node node1 {target} {distant_schedules()}",
        "ceph s3 bucket create documents --owner office",
        "docker swarm join node2",
        "monitoring setup node1",
        f"monitoring receiver set --hook http://{cluster.address(2)}:9/hook/{TYPED['webhook']}",
    )
    texts = []
    for line in changes:
        # A plan that needs a secret may refuse to be exported.
        _status, *output = cli(cluster, cluster.profile_path, *shlex.split(line), "--script")
        texts += (*output, run(f"{line} --yes --json"))
    assert any(text.startswith("#!") for text in texts)
    stored = b"".join(file.read_bytes() for file in (workstation.folder / "data").rglob("*") if file.is_file())
    assert b"Create backup job daily" in stored
    assert list(leaks(cluster, "".join(texts).encode() + stored)) == []


def test_recording(cluster: Lab, session: Session, tmp_path: Path) -> None:
    path = tmp_path / "recorded.nasrec"
    file = RecordingFile.create(path, recording_metadata(session.profile))
    with closing(Recorder(lambda _now: file)) as recorder:
        session.start_recording(recorder)
        assert wait_until(lambda: not session.read_all_with_details(Job("read")).read_errors, 180)
        recorder.flush()
    contents = b"".join(all_contents(path))
    assert [name for name in (b"swarm-shop", b"k3s-shop", b"documents") if name not in contents] == []
    assert list(leaks(cluster, contents)) == []


def bundle_contents(lab: Lab, path: Path, options: str = "") -> bytes:
    CommandLine(lab)(f"incident {path} {options}")
    contents = b"".join(all_contents(path))
    assert b"option password ***" in contents
    return contents


def test_bundle(cluster: Lab, tmp_path: Path) -> None:
    assert list(leaks(cluster, bundle_contents(cluster, tmp_path / "plain.nasrec"))) == []


def test_anonymized_bundle_has_no_addresses_or_names(cluster: Lab, tmp_path: Path) -> None:
    contents = bundle_contents(cluster, tmp_path / "anonymous.nasrec", "--anonymize")
    assert list(leaks(cluster, contents)) == []
    macs = [cluster.sh(n, "cat /sys/class/net/eth0/address").stdout.strip() for n in cluster.spec.numbers]
    identifying = "|".join((r"10[._-]77[._-]0", r"vault\d", r"\balice\b", *macs))
    found = {
        match[0]: contents[match.start() - 100 : match.end() + 40]
        for match in re.finditer(identifying.encode(), contents)
    }
    assert found == {}
