"""Samba and NFS-Ganesha with settings that the application would not write. Real clients are the judges."""

import json
from collections.abc import Iterator
from contextlib import contextmanager

import pytest

from tests.lab.ceph_reading import run_cli
from tests.lab.cluster import Lab
from tests.lab.procs import wait_until
from tests.lab.services.shares import MOUNT_POINT
from tests.lab.test_shares import RELOAD, SMB_CONF, fault, smb, works

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "disk_mb": 300, "etcd": False, "shares": True}
GANESHA = """
NFS_CORE_PARAM { Protocols = 4; Enable_RQUOTA = false; }
NFSv4 { Graceless = true; }
EXPORT_DEFAULTS { Access_Type = RO; Protocols = 4; SecType = sys; }
# EXPORT { Export_Id = 9; Path = /commented; }
%include "exports.conf"
"""


@pytest.fixture(scope="module", autouse=True)
def _skip_share_check(cluster: Lab) -> None:
    """CTDB would look for the directory of a libgfapi share on the node itself."""
    cluster.sh(2, "echo CTDB_SAMBA_SKIP_SHARE_CHECK=yes >>/etc/ctdb/script.options")


def output(lab: Lab, line: str) -> str:
    result = run_cli(lab, line, check=False)
    return result.stdout + result.stderr


def share_row(lab: Lab, name: str) -> str:
    listing = output(lab, "share list")
    rows = [line for line in listing.splitlines() if line.startswith(f"{name} ")]
    assert rows, listing
    return rows[0]


@contextmanager
def appended(lab: Lab, *lines: str) -> Iterator[None]:
    """Extend the smb.conf of node2."""
    text = "\n".join(lines)
    inject = f"cp {SMB_CONF} /tmp/smb.conf; echo '{text}' >>{SMB_CONF}; {RELOAD}; true"
    with fault(lab, 2, inject, undo=f"cp /tmp/smb.conf {SMB_CONF}; {RELOAD}"):
        yield


@pytest.mark.parametrize("backend", ["ldapsam:ldap://127.0.0.1:1", "samba_dsdb"])
def test_shares_are_listed_without_the_password_database(cluster: Lab, backend: str) -> None:
    with appended(cluster, "[global]", f"passdb backend = {backend}", "[scans]", "path = /srv"):
        assert "/srv" in share_row(cluster, "scans")
        status = output(cluster, "status")
        assert "password database cannot be read on node2" in status
        assert "Nobody can connect" not in status


def test_path_and_denied_hosts_are_inherited(cluster: Lab) -> None:
    defaults = ("[global]", f"path = {MOUNT_POINT}/team", "hosts deny = 192.0.2.")
    with appended(cluster, *defaults, "[scans]", "hosts allow = 192.0.2.7", "invalid users = bob"):
        assert works(smb(cluster, "scans"))
        row = share_row(cluster, "scans")
        assert "files:/team" in row
        assert "all users, except bob" in row
        assert "192.0.2.7; all except 192.0.2." in row


def test_libgfapi_share_needs_its_directory(cluster: Lab) -> None:
    with appended(cluster, "[direct]", "vfs objects = glusterfs", "glusterfs:volume = files", "path = /later"):
        assert not works(smb(cluster, "direct"))
        assert "Unavailable" in share_row(cluster, "direct")
        cluster.exec(2, "mkdir", f"{MOUNT_POINT}/later")
        assert works(smb(cluster, "direct"))
        assert json.loads(run_cli(cluster, "share show direct --json").stdout)["serving_nodes"] == ["node2"]


def test_libgfapi_share_is_checked_without_a_mount(cluster: Lab) -> None:
    cluster.sh(1, "gluster --mode=script volume create bare node1:/bricks/d1/bare && gluster volume start bare")
    failure = "bare:/later"
    with appended(cluster, "[bare]", "vfs objects = glusterfs", "path = /later"):
        assert not works(smb(cluster, "bare"))
        assert failure in output(cluster, "probe")
        cluster.sh(1, "mount -t glusterfs node1:bare /mnt && mkdir /mnt/later && umount /mnt")
        assert works(smb(cluster, "bare"))
        assert failure not in output(cluster, "probe")


def export(export_id: str, name: str, pseudo: str) -> str:
    settings = f'export_id = {export_id}; Path = "/bricks/d1/{name}"; Pseudo = {pseudo}; Protocols = 4;'
    return f"Export {{ {settings} FSAL {{ Name = VFS; }} }}\n"


def can_list(lab: Lab, path: str) -> bool:
    return not lab.hub("nfs-ls", f"nfs://{lab.address(2)}{path}?version=4", check=False).returncode


@pytest.mark.parametrize(
    ("exports", "served", "unloaded"),
    [
        ([("0x10", "a/", "/a"), ("2", "gone", "/gone"), ("16", "b", "/b")], ["/bricks/d1/a"], ["gone", "b"]),
        ([("0", "a", "/")], ["/bricks/d1/a"], []),
        ([("0", "gone", "/")], [], ["gone"]),
    ],
)
def test_export_that_ganesha_has_not_loaded_is_named(
    cluster: Lab, exports: list[tuple[str, str, str]], served: list[str], unloaded: list[str]
) -> None:
    blocks = "".join(export(*settings) for settings in exports)
    start = f"""mkdir -p /bricks/d1/a /bricks/d1/b /etc/ganesha/exports.d; cd /etc/ganesha
        echo '{GANESHA}' >ganesha.conf
        echo '%dir /etc/ganesha/exports.d/*.conf' >exports.conf
        echo '{blocks}' >exports.d/all.conf
        systemctl start nfs-ganesha"""
    with fault(cluster, 2, start, undo="systemctl stop nfs-ganesha"):
        assert wait_until(lambda: can_list(cluster, "/"), 40, pause=1), cluster.sh(2, "tail /var/log/ganesha/*.log")
        assert not any(can_list(cluster, f"/{name}") for name in unloaded)
        paths = [f"/bricks/d1/{name}" for name in unloaded]
        rows = [line for line in output(cluster, "share nfs list").splitlines() if line.startswith("node2:")]
        assert [row.split()[0] for row in rows] == [f"node2:{path}" for path in served + paths]
        assert sum("Unavailable" in row for row in rows) == len(unloaded)
        headline = output(cluster, "status").splitlines()[0]
        assert (f"has not loaded these exports: {', '.join(paths)}" in headline) == bool(unloaded), headline


@pytest.mark.parametrize(("mount_port", "can_mount"), [(20500, True), (2049, False)])
def test_nfs3_export_needs_the_mount_service(cluster: Lab, mount_port: int, can_mount: bool) -> None:
    config = (GANESHA + export("1", "a", "/a")).replace("Protocols = 4", "Protocols = 3, 4")
    config = config.replace("Enable_RQUOTA", f"MNT_Port = {mount_port}; Enable_NLM = false; Enable_RQUOTA")
    start = f"""mkdir -p /bricks/d1/a; cd /etc/ganesha
        echo '{config}' >ganesha.conf
        echo >exports.conf
        systemctl start rpcbind nfs-ganesha"""
    with fault(cluster, 2, start, undo="systemctl stop nfs-ganesha"):
        assert wait_until(lambda: can_list(cluster, "/"), 40, pause=1)
        listing = cluster.hub("nfs-ls", f"nfs://{cluster.address(2)}/bricks/d1/a", check=False)
        assert (listing.returncode == 0) is can_mount
        report = output(cluster, "probe")
        assert ("The NFS mount service" not in report) is can_mount, report
