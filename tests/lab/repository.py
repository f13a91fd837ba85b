"""The apt repository from which bare nodes install Debian 13's packages. It is built once and cached."""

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
    "python3-samba rclone rsync",
)


def ensure_repository() -> Path:
    """Return the directory of the repository, after building it if it is not cached."""
    return roots.build_once(roots.cache_path("repository", (*roots.BARE_PACKAGES, *PACKAGE_GROUPS)), _build)


def _build(target: Path, lock: int) -> None:
    root = roots.ensure_root(roots.NodeOS.BARE)
    source = f"deb [signed-by={roots.KEYRING}] {roots.debian_mirror()} trixie main"
    argv = ["sh", str(BUILD_SCRIPT), str(target), str(root), source, *PACKAGE_GROUPS]
    roots.run_build("the package repository", argv, lock)
