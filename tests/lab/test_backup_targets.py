"""The backup runner with both releases of restic on each kind of target, and the causes of their failures."""

import base64
import hashlib
from pathlib import Path

import pytest

from tests.lab.backup_runner import (
    WAIT_SECONDS,
    LabJob,
    create_volume,
    disk_target,
    install_runner,
    start_rest_server,
)
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.requirements import require_programs
from tests.lab.restic import MINIO, copy_program, debian13_program

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = dict(nodes=2, disks=1, etcd=False)
SECRET = "lab/secret@of:the#target"
LARGE = [{"volume": "data", "path": "large"}]
PREPARE_SERVER = """set -e
mkdir /srv/targets
mount -t tmpfs -o size=24m tmpfs /srv/targets
cd /srv
cat > htpasswd
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=node2 \
    -addext subjectAltName=DNS:node2 -keyout key.pem -out ca.pem"""


@pytest.fixture(scope="module")
def servers(cluster: Lab) -> Lab:
    install_runner(cluster)
    create_volume(cluster, "data", "node1:/bricks/d1/data")
    cluster.sh(1, "mkdir /mnt/data/large && head -c 40M /dev/urandom > /mnt/data/large/file")
    digest = base64.b64encode(hashlib.sha1(SECRET.encode()).digest()).decode()
    cluster.exec(2, "sh", "-c", PREPARE_SERVER, text=f"nas:{{SHA}}{digest}\n")
    tls = ("--tls", "--tls-cert=/srv/ca.pem", "--tls-key=/srv/key.pem")
    start_rest_server(cluster, 2, 8000, "--htpasswd-file=/srv/htpasswd", *tls)
    start_rest_server(cluster, 2, 8001, "--no-auth", "--append-only")
    return cluster


@pytest.fixture(scope="module")
def s3_target(servers: Lab) -> dict:
    require_programs(MINIO)
    copy_program(servers, 2, MINIO.install() / "minio")
    servers.sh(2, "mkdir /srv/s3 && mount -t tmpfs -o size=24m tmpfs /srv/s3")
    settings = ("ROOT_USER=nas", f"ROOT_PASSWORD={SECRET}", "UPDATE=off", "BROWSER=off")
    servers.exec(2, "systemd-run", *(f"--setenv=MINIO_{setting}" for setting in settings), "minio", "server", "/srv/s3")
    probe = ("curl", "--fail", "http://node2:9000/minio/health/cluster")
    assert wait_until(lambda: not servers.exec(1, *probe, check=False).returncode, WAIT_SECONDS, pause=0.5)
    return {"kind": "s3", "url": "http://node2:9000", "bucket": "backups", "access_key": "nas"}


@pytest.fixture(params=["host", "debian13"])
def lab(servers: Lab, request: pytest.FixtureRequest) -> Lab:
    copy_program(servers, 1, Path("/usr/bin/restic") if request.param == "host" else debian13_program("restic"))
    servers.sh(2, "rm -rf /srv/targets/*/job* /srv/s3/backups/job*")
    return servers


def back_up_until_full(job: LabJob) -> None:
    assert job.succeeds()["files"] == 60
    drill = job.succeeds("drill")
    assert drill["files"] == 60
    job.edit(sources=LARGE, retention={"last": 1})
    job.fails_with("target-full")
    assert job.good() == [drill["snapshot"]]


def mount_repository(job: LabJob) -> str:
    """Mount the job's disk on node 1, and return the path of its repository."""
    job.lab.exec(1, "mount", "--mkdir", job.target["device"], f"/mnt/{job.name}")
    return f"/mnt/{job.name}/{job.name}"


def test_disk(lab: Lab) -> None:
    job = LabJob(lab, disk_target(lab, size_mb=24), "data/docs")
    assert job.call("init") == {"created": False}
    job.fails_with("no-good-backup", "drill")
    back_up_until_full(job)
    job.write("password", "another one")
    job.fails_with("wrong-password")
    job.fails_with("wrong-password", "init")
    job.edit(target={**job.target, "path": "elsewhere"})
    job.fails_with("repository-missing")
    lab.exec(1, "mount", "--mkdir", job.target["device"], "/boot")
    job.fails_with("target-is-system-disk")
    lab.exec(1, "umount", "/boot")
    lab.remove_disk(1, job.target["device"])
    job.fails_with("target-absent")
    job.fails_with("target-absent", "init")
    assert lab.exec(1, "find", "/run/nascluster-backup", "-type", "f").stdout == ""


def test_disk_that_fills_during_the_last_uploads(lab: Lab) -> None:
    """restic then waits forever. The limit keeps both of its connections busy until it has read everything."""
    job = LabJob(lab, disk_target(lab, size_mb=24), "data/large")
    job.edit(upload_limit_kib=1500)
    job.fails_with("target-full")
    assert job.good() == []


def test_sftp(lab: Lab) -> None:
    host_key = lab.sh(2, "cat /etc/ssh/ssh_host_ed25519_key.pub").stdout
    files = {"ssh_key": Path(lab.ssh_key).read_text(), "known_hosts": f"node2 {host_key}"}
    target = {"kind": "sftp", "host": "node2", "user": "root", "path": "/srv/targets/over ssh"}
    job = LabJob(lab, target, "data/docs", files=files)
    back_up_until_full(job)
    job.edit(target={**job.target, "user": "nobody"})
    job.fails_with("target-denied")
    job.write("known_hosts", "")
    job.fails_with("target-untrusted")
    job.edit(target={**job.target, "port": 2222})
    job.fails_with("target-unreachable")


def test_s3(lab: Lab, s3_target: dict) -> None:
    job = LabJob(lab, s3_target, "data/docs", files={"target_secret": SECRET})
    back_up_until_full(job)
    job.write("target_secret", "another one")
    job.fails_with("target-denied")
    job.edit(target={**job.target, "url": "http://node2:9009"})
    job.fails_with("target-unreachable")


def test_rest(lab: Lab) -> None:
    files = {"target_secret": SECRET, "ca.pem": lab.exec(2, "cat", "/srv/ca.pem").stdout}
    job = LabJob(lab, {"kind": "rest", "url": "https://node2:8000", "user": "nas"}, "data/docs", files=files)
    back_up_until_full(job)
    job.edit(target={**job.target, "user": "nobody"})
    job.fails_with("target-denied")
    job.write("ca.pem", "")
    job.fails_with("target-untrusted")
    job.edit(target={**job.target, "url": "https://node2:8008/repository"})
    job.fails_with("target-unreachable")
    assert "secret" not in str(job.status())


def test_append_only_server(lab: Lab) -> None:
    job = LabJob(lab, {"kind": "rest", "url": "http://node2:8001"}, "data/docs")
    job.succeeds()
    job.succeeds("drill")
    assert len(job.call("snapshots")["snapshots"]) == 1
    job.edit(retention={"last": 1})
    job.succeeds()
    assert job.fails_with("retention-denied")["snapshot"]["good"]


def test_corrupted_repository_fails_the_drill(lab: Lab) -> None:
    job = LabJob(lab, disk_target(lab), "data/large")
    job.succeeds()
    lab.exec(1, "mount", "-t", "tmpfs", "-o", "size=20m", "tmpfs", f"/var/cache/nascluster-backup/{job.name}")
    assert job.succeeds("drill")["bytes"] == 40 << 20  # more than the node has room for
    pack = lab.sh(1, f"ls -S {mount_repository(job)}/data/*/*").stdout.split()[0]
    lab.exec(1, "dd", "if=/dev/zero", f"of={pack}", "bs=8", "count=1", "seek=500000", "conv=notrunc")
    job.edit(drill={"read_percent": 0})
    job.fails_with("repository-damaged", "drill")  # found by the sample
    assert job.status()["repository"]["sources"][0]["drill_time"] is None
    job.edit(sources=[{"volume": "data", "path": "docs"}])
    assert job.fails_with("saved-after-failed-drill")["snapshot"]["good"]
    job.fails_with("repository-damaged", "drill")  # found by reading all data, after a failed drill


def test_failed_drill_holds_retention_until_one_passes(lab: Lab) -> None:
    job = LabJob(lab, disk_target(lab), "data/docs")
    job.succeeds()
    job.succeeds()
    empty_snapshot = f"{mount_repository(job)}/snapshots/{'5' * 64}"
    lab.exec(1, "touch", empty_snapshot)
    job.fails_with("repository-damaged", "drill")
    lab.exec(1, "rm", empty_snapshot)
    job.edit(retention={"last": 1})
    assert job.fails_with("saved-after-failed-drill")["removed"] == 0
    job.succeeds("drill")
    assert job.succeeds()["removed"] == 2


def test_failed_drill_holds_retention_even_if_its_tag_is_lost(lab: Lab) -> None:
    job = LabJob(lab, disk_target(lab), "data/docs")
    first = job.succeeds()["snapshot"]
    job.succeeds()
    empty_snapshot = f"{mount_repository(job)}/snapshots/{'5' * 64}"
    lab.exec(1, "touch", empty_snapshot)
    tagged = job.fails_with("repository-damaged", "drill")["snapshot"]
    lab.exec(1, "rm", empty_snapshot)
    job.restic("forget", tagged["id"])
    job.edit(retention={"last": 1})
    assert job.fails_with("saved-after-failed-drill")["snapshot"]["suspect"]
    lab.exec(1, "rm", f"/var/lib/nascluster-backup/{job.name}/damage.json")  # as on another node
    job.fails_with("saved-after-failed-drill")
    assert job.call("retention")["paused"]
    assert first in job.good()


def test_damaged_lock_is_named_and_not_waited_for(lab: Lab) -> None:
    job = LabJob(lab, disk_target(lab), "data/docs")
    lab.exec(1, "truncate", "--size=100", f"{mount_repository(job)}/locks/{'4' * 64}")
    assert job.call("run", "--scheduled")["cause"] == "damaged-lock"
    job.fails_with("damaged-lock", "unlock")
    assert job.call("unlock", "--all") == {"locks": []}


def test_run_continues_after_retention_has_made_room(lab: Lab) -> None:
    job = LabJob(lab, disk_target(lab, size_mb=64), "data/changing")
    for cause in ("", "", "target-full"):
        lab.sh(1, "mkdir -p /mnt/data/changing && head -c 20M /dev/urandom > /mnt/data/changing/file")
        job.fails_with(cause)
    job.edit(retention={"last": 1})
    assert job.succeeds()["removed"] == 2
