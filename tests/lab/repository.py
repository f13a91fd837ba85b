"""The apt repository from which bare nodes install Debian 13's packages. It is built once and cached."""

from collections.abc import Sequence
from functools import partial
from pathlib import Path

from tests.lab import roots

BUILD_SCRIPT = Path(__file__).parent / "scripts/build_repository.sh"
# Packages that conflict with each other are in different groups.
PACKAGE_GROUPS = (
    "acl attr chrony curl docker-cli docker.io etcd-client etcd-server firewalld glusterfs-client glusterfs-server"
    " haproxy iptables keepalived logrotate lvm2 mdadm nftables prometheus prometheus-alertmanager"
    " prometheus-node-exporter psmisc python3 rsyslog rsyslog-relp socat thin-provisioning-tools xfsprogs",
    "systemd-timesyncd ufw",
    "ctdb ethtool fio nfs-ganesha nfs-ganesha-gluster nfs-ganesha-vfs samba samba-vfs-glusterfs samba-vfs-modules",
    "avahi-daemon python3-samba rclone rsync wsdd2",
)
CEPH_GROUP = "btrfs-progs ceph-common ceph-mgr ceph-mon ceph-osd ceph-volume python3-rados python3-rbd tcc"


def ensure_repository(*, with_ceph: bool = False) -> Path:
    """Return the directory of the repository, after building it if it is not cached.

    Ceph's packages take long to repack, so they are in a repository that only the labs that need them build.
    """
    groups = (*PACKAGE_GROUPS, CEPH_GROUP) if with_ceph else PACKAGE_GROUPS
    directory = roots.cache_path("ceph-repository" if with_ceph else "repository", (*roots.BARE_PACKAGES, *groups))
    return roots.build_once(directory, partial(_build, groups))


def _build(groups: Sequence[str], target: Path, lock: int) -> None:
    root = roots.ensure_root(roots.NodeOS.BARE)
    source = f"deb [signed-by={roots.KEYRING}] {roots.debian_mirror()} trixie main"
    argv = ["sh", str(BUILD_SCRIPT), str(target), str(root), source, *groups]
    roots.run_build("the package repository", argv, lock)
