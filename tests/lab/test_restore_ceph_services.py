"""After the loss of all systems, the clients of CephFS and S3 find their data with their former keys."""

from pathlib import Path

import pytest

from tests.lab import s3_endpoint
from tests.lab.backups import SavedCluster
from tests.lab.ceph_reading import CEPH_LAB, read_json, run_cli
from tests.lab.cephfs_client import change, client_with
from tests.lab.cluster import Lab
from tests.lab.s3_endpoint import BUCKET, USER, read_object, s3_client
from tests.lab.services import ceph

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {**CEPH_LAB, "gluster": False}


def test_files_and_objects_are_served_again(cluster: Lab, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    s3_endpoint.use_test_environment(monkeypatch)
    change(cluster, "create files --node node1 --node node2 --pg-num 8")
    change(cluster, "key create team files:/")
    ceph.run_commands(cluster.spec, "fs set files session_timeout 90")
    configuration = read_json(cluster, "ceph fs key show team")["mounts"][0]["configuration"]
    keyring = run_cli(cluster, "ceph fs key show team --keyring").stdout
    run_cli(cluster, "ceph s3 setup node3 --no-balancer --yes")
    cluster.exec(1, "radosgw-admin", "user", "create", f"--uid={USER}", "--display-name=Anna", timeout=300)
    root = tmp_path / "root.crt"
    root.write_text(read_json(cluster, "ceph s3 gateway list")["certificate"]["root"])
    url = f"https://{cluster.address(3)}:7443"
    saved = SavedCluster(cluster, tmp_path)
    with client_with(cluster, "team", configuration, keyring) as files:
        assert files.mount("/") is None
        assert files("write('/note', 'after the backup')") is None
    with s3_client(cluster, url, root) as objects:
        objects.create_bucket(Bucket=BUCKET)
        objects.put_object(Bucket=BUCKET, Key="note", Body=b"after the backup")

    saved.reinstall()
    saved.restore()

    with client_with(cluster, "team", configuration, keyring) as files:
        assert files.mount("/") is None
        assert files("read('/note')") == "after the backup"
        assert files("write('/later', 'x')") is None
    assert ceph.query(cluster.spec, "fs", "get", "files")["mdsmap"]["session_timeout"] == 90
    with s3_client(cluster, url, root) as objects:
        assert read_object(objects, "note") == b"after the backup"
        objects.put_object(Bucket=BUCKET, Key="later", Body=b"x")
