"""The small actions on a share, on both kinds of volume. `unit/project/test_share_actions.py` names the other ones."""

import shlex
from typing import NamedTuple

import pytest

from tests.lab.backports import add_backports
from tests.lab.cluster import Lab
from tests.lab.failover_cluster import holder
from tests.lab.services import failover_volume, shares
from tests.lab.smb_cluster import run_app, smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 3, "disks": 1, "etcd": False, "shares": True, "failover_volume": True, "memory_mb": 2048}
PUT = "put /etc/os-release"


class Share(NamedTuple):
    """`node` has its volume mounted."""

    lab: Lab
    name: str
    volume: str
    path: str
    address: str
    node: int

    def run(self, line: str, status: int = 0) -> str:
        return run_app(self.lab, *shlex.split(line), status=status)

    def sh(self, script: str) -> str:
        return self.lab.sh(self.node, script, timeout=120).stdout

    def accepts(self, commands: str, name: str = "") -> bool:
        result = smbclient(self.lab, self.address, commands, share=name or self.name)
        return result.returncode == 0 and "NT_STATUS" not in result.stdout


@pytest.fixture(scope="module", params=[shares, failover_volume], ids=["gluster", "failover"])
def share(cluster: Lab, request: pytest.FixtureRequest) -> Share:
    kind = request.param
    name = f"on-{kind.VOLUME}"
    run_app(cluster, "share", "create", name, kind.VOLUME, f"--user={shares.SMB_USER}", "--yes")
    address = shares.FLOATING_ADDRESSES[0] if kind is shares else failover_volume.ADDRESS
    node = holder(cluster, failover_volume.VOLUME)
    return Share(cluster, name, kind.VOLUME, f"{kind.MOUNT_POINT}/{name}", address, node)


def test_older_share_is_corrected(share: Share) -> None:
    assert share.accepts(f"{PUT} kept")
    share.sh(f"chmod o+rX {share.path} {share.path}/kept && net conf setparm {share.name} 'create mask' 0775")
    share.run(f"share close-to-others {share.name} --yes --confirm {share.name}")
    assert share.sh(f"find {share.path} -perm /o=rwx") == ""

    share.sh(f"net conf delparm {share.name} 'acl allow execute always'")
    share.sh(
        f"net conf setparm {share.name} 'create mask' 0660 && net conf setparm {share.name} 'force create mode' 0660"
    )
    share.run(f"share allow-programs {share.name} --yes")
    assert share.sh(f"net conf getparm {share.name} 'acl allow execute always'") == "yes\n"

    share.sh(f"net conf delparm {share.name} 'posix locking'")
    share.run(f"share update-settings {share.name} --yes")
    assert share.sh(f"net conf getparm {share.name} 'posix locking'") == "no\n"
    assert share.accepts(f"get kept /dev/null; {PUT} new")


def test_share_from_smb_conf_is_adopted(share: Share) -> None:
    name = f"{share.name}-old"
    for n in share.lab.spec.numbers:
        section = f"[{name}]\n  path = {share.path}\n  writeable = yes\n  force group = users\n"
        share.lab.exec(n, "tee", "-a", "/etc/samba/smb.conf", text=section)
    share.run(f"share adopt {name} --yes")
    assert name in share.sh("net conf listshares")
    assert share.accepts(f"{PUT} adopted", name)
    share.run(f"share delete {name} --yes --confirm {name}")
    assert not share.accepts("ls", name)


def test_cancelled_move_leaves_the_share_where_it_is(share: Share) -> None:
    other_volume = failover_volume.VOLUME if share.volume == shares.VOLUME else shares.VOLUME
    share.run(f"share move {share.name} {other_volume} --copy-only --yes")
    share.run(f"share move-cancel {share.name} --yes")
    share.run(f"share move-delete-copy {share.name} --yes --confirm {share.name}")
    assert share.accepts(f"{PUT} stayed")
    assert (
        share.sh(f"ls -d /srv/*/*/{share.name}/stayed /srv/*/*/{share.name}") == f"{share.path}\n{share.path}/stayed\n"
    )


def test_export_gets_an_owner(share: Share) -> None:
    add_backports(share.lab, *share.lab.spec.numbers)
    share.run("share nfs setup --ensure --yes")
    name = f"{share.name}-nfs"
    accepted = "--accept-lost-updates --accept-nfs-bypass"
    share.run(f"share nfs create {name} --volume={share.volume} --directory={name} --rw=10.77.0.0/24 {accepted} --yes")
    share.run(f"share nfs set-owner {name} 1500:1600 --yes")
    assert share.sh(f"stat -c %u:%g {share.path}-nfs") == "1500:1600\n"
    assert f":/{name}" in share.run(f"share nfs show {name}")


def test_schedule_snapshots_and_limit_are_removed(cluster: Lab) -> None:
    def run(line: str) -> str:
        return run_app(cluster, *line.split())

    snapshots = f"ls {failover_volume.MOUNT_POINT}/.snaps/shares/archive"
    run(f"share create archive {failover_volume.VOLUME} --previous-versions --size-limit=20MiB --yes")
    run("share snapshot schedule archive daily --keep=2 --yes --confirm=archive")
    run("share snapshot create archive --yes")
    run("share snapshot schedule archive daily remove --yes")
    assert "archive" not in run("share snapshot schedules")
    run("share set archive --size-limit=0 --yes")
    assert f"{2 << 20} blocks" in smbclient(cluster, failover_volume.ADDRESS, "ls", share="archive").stdout
    run("share delete archive --yes")
    assert "manual_" in cluster.sh(holder(cluster, failover_volume.VOLUME), snapshots).stdout
    run(
        f"share snapshot delete {failover_volume.VOLUME}/archive --all --yes --confirm={failover_volume.VOLUME}/archive"
    )
    assert cluster.sh(holder(cluster, failover_volume.VOLUME), snapshots, check=False).stdout == ""
