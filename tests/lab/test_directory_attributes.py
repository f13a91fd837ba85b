"""Directories keep their Windows ACLs and other attributes while a volume grows and shrinks."""

import pytest

from tests.lab.cluster import Lab
from tests.lab.services.shares import FLOATING_ADDRESSES, MOUNT_POINT, SMB_PASSWORD, SMB_USER, wait_for_ctdb
from tests.lab.smb_cluster import PROGRAM, run_app, smbclient

pytestmark = [pytest.mark.lab, pytest.mark.long]
LAB = {"nodes": 1, "disks": 3, "etcd": False, "shares": True}
WARNING = "directory attributes differ"
FILL = r"""
mkdir -p a/b/c/d/e a/plain{1..12} $'a/\xfc\n -x'; touch a/file{1..8}; ln -s /etc a/link
for name in security.NTACL user.DOSATTRIB trusted.mine; do setfattr -n $name -v one . a a/b/c/d/e a/*-x a/file*; done
chown 5:6 . a a/plain*; chmod 2775 . a
user_77=0x0200000001000700ffffffff020007004d00000004000700ffffffff10000700ffffffff20000500ffffffff
for kind in access default; do setfattr -n system.posix_acl_$kind -v $user_77 . a; done
"""
DESCRIBE = """cd "$1"; find . -path './.*' -prune -o -type d -print0 | sort -z | xargs -0 sh -c '
stat -c "%N %u:%g %a" "$@"; getfattr -d -e hex -m "^security|^user|^system|mine" "$@"' sh | cat -v"""


def describe(lab: Lab, brick: str) -> str:
    return lab.exec(1, "sh", "-c", DESCRIBE, "sh", brick.partition(":")[2]).stdout


def change(lab: Lab, *words: str, status: int = 0) -> str:
    return run_app(lab, "gluster", "volume", *words, "--yes", status=status)


def alerts(lab: Lab) -> str:
    return lab.hub(*PROGRAM, "--cluster", str(lab.profile_path), "alerts", check=False, timeout=300).stdout


def smbcacls(lab: Lab, *options: str) -> str:
    share = f"//{FLOATING_ADDRESSES[0]}/team"
    return lab.hub("smbcacls", share, "hr", "--numeric", f"--user={SMB_USER}%{SMB_PASSWORD}", *options).stdout


def create_filled(lab: Lab, name: str, layout: str) -> None:
    lab.sh(1, f"gluster --mode=script volume create {name} {layout} force && gluster volume start {name}")
    lab.exec(1, "bash", "-ec", f"mount --mkdir -t glusterfs -o acl node1:/{name} /mnt/{name}; cd /mnt/{name}{FILL}")


def test_windows_acl_is_repaired_and_survives_growing_and_shrinking(cluster: Lab) -> None:
    second, third = (f"node1:/bricks/d{n}/files" for n in (2, 3))
    cluster.sh(1, "net conf setparm team 'vfs objects' 'acl_xattr glusterfs_fuse'")
    assert smbclient(cluster, FLOATING_ADDRESSES[0], "mkdir hr").returncode == 0
    smbcacls(cluster, "--add", "ACL:S-1-5-11:0/0x3/0x001301bf")
    acl = smbcacls(cluster)
    assert "0x001301bf" in acl
    cluster.sh(1, f"find {MOUNT_POINT} -mindepth 1 -type d | xargs setfattr -n trusted.glusterfs.dht.mds -v 0x00000000")
    cluster.sh(1, f"gluster volume add-brick files {second} && sleep 5 && ls -lR {MOUNT_POINT}")
    assert "NTACL" not in describe(cluster, second)
    assert WARNING in alerts(cluster)
    change(cluster, "repair-attributes", "files")
    assert WARNING not in alerts(cluster)
    change(cluster, "add-brick", "files", third, "--rebalance")
    assert {smbcacls(cluster) for _read in range(10)} == {acl}
    cluster.sh(1, "setfattr -x security.NTACL /bricks/d[12]/files/team/hr")
    change(cluster, "remove-brick", "files", third)
    (with_lock,) = cluster.sh(1, "find /bricks/d[12]/files/.ctdb -name lock ! -perm 1000").stdout.split()
    change(cluster, "remove-brick", "files", f"node1:{with_lock.removesuffix('/.ctdb/lock')}")
    wait_for_ctdb(cluster.spec)
    assert {smbcacls(cluster) for _read in range(10)} == {acl}


@pytest.mark.parametrize("kind", ["replica", "disperse"])
def test_every_brick_gets_every_attribute(cluster: Lab, kind: str) -> None:
    old, new = ([f"node1:/bricks/d{n}/{kind}-{age}" for n in (1, 2, 3)] for age in ("old", "new"))
    create_filled(cluster, kind, f"{kind} 3 {' '.join(old)}")
    expected = describe(cluster, old[0])
    change(cluster, "add-brick", kind, *new, "force")
    for brick in (*old, *new):
        assert describe(cluster, brick) == expected
    change(cluster, "remove-brick", kind, *old)
    change(cluster, "reset-brick", kind, new[0], "start")
    change(cluster, "reset-brick", kind, new[0], new[0], "commit", "--set-aside")
    for brick in new:
        assert describe(cluster, brick) == expected
    assert cluster.sh(1, f"getfattr --only-values -n security.NTACL /mnt/{kind}/a/file*").stdout == "one" * 8
    cluster.sh(1, f"umount /mnt/{kind} && gluster --mode=script volume stop {kind}")


def test_removal_outlasts_the_deletion_of_directories(cluster: Lab) -> None:
    kept, leaving = (f"node1:/bricks/d{n}/busy" for n in (1, 2))
    create_filled(cluster, "busy", f"{kept} {leaving}")
    cluster.sh(1, "mkdir /mnt/busy/doomed && cd /mnt/busy/doomed && mkdir $(seq 500)")
    wait = "until grep -qs ' /doomed/' /var/log/glusterfs/busy-rebalance.log; do sleep 0.02; done"
    cluster.exec(1, "systemd-run", "timeout", "300", "sh", "-c", f"{wait}; rmdir /mnt/busy/doomed/*")
    change(cluster, "remove-brick", "busy", leaving)
    assert "renamed or removed" in cluster.sh(1, "cat /var/log/glusterfs/busy-rebalance.log").stdout
    assert leaving not in cluster.sh(1, "gluster volume info busy").stdout
    assert len(cluster.sh(1, "ls /mnt/busy/a/file*").stdout.split()) == 8
    cluster.sh(1, "umount /mnt/busy && gluster --mode=script volume stop busy")


def test_conflict_stops_a_removal_and_emptied_brick_is_no_source(cluster: Lab) -> None:
    bricks = [f"node1:/bricks/d{n}/plain" for n in (1, 2, 3)]
    create_filled(cluster, "plain", " ".join(bricks))
    expected = describe(cluster, bricks[0])
    cluster.sh(1, "setfattr -n security.NTACL -v two /bricks/d2/plain/a")
    assert "'/a': the sets have different values" in change(cluster, "remove-brick", "plain", bricks[0], status=1)
    assert bricks[0] in cluster.sh(1, "gluster volume info plain").stdout
    cluster.sh(1, "setfattr -n security.NTACL -v one /mnt/plain/a")
    change(cluster, "remove-brick", "plain", bricks[0], "commit")
    change(cluster, "add-brick", "plain", "node1:/bricks/d1/later")
    cluster.sh(1, "for n in 1 2 3; do sleep 1.2; stat /mnt/plain/a/plain*; done")
    assert describe(cluster, bricks[1]) == expected
    options = ("--set-aside", "--lose-only-copy", "--confirm", "plain")
    change(cluster, "reset-brick", "plain", bricks[1], "start", *options)
    change(cluster, "reset-brick", "plain", bricks[1], bricks[1], "commit", *options)
    cluster.sh(1, "for n in 1 2 3; do sleep 1.2; stat /mnt/plain/a/plain*; done")
    for brick in bricks[1:]:
        assert describe(cluster, brick) == expected
    assert "nascluster-attributes" not in cluster.sh(1, "cat /proc/mounts; ls /run").stdout


def test_repair_keeps_the_owners_of_directories_that_no_set_is_marked_for(cluster: Lab) -> None:
    old, new = (f"node1:/bricks/d{n}/unmarked" for n in (1, 2))
    create_filled(cluster, "unmarked", old)
    expected = describe(cluster, old)
    cluster.sh(1, f"umount /mnt/unmarked && gluster volume add-brick unmarked {new}")
    change(cluster, "repair-attributes", "unmarked")
    assert describe(cluster, old) == describe(cluster, new) == expected
