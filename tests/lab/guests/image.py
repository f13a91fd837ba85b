"""The Debian 12 system that guests boot. It is built once and cached."""

from pathlib import Path

from tests.lab import roots
from tests.lab.paths import SCRIPTS

BUILD_SCRIPT = SCRIPTS / "build_guest.sh"
PACKAGES = (
    "attr", "ceph-common", "dbus", "dmeventd", "drbd-utils", "e2fsprogs", "glusterfs-client", "glusterfs-server",
    "iproute2", "kmod", "lvm2", "openssh-server", "procps", "sudo", "systemd", "systemd-sysv",
    "thin-provisioning-tools", "udev", "xfsprogs",
    "cifs-utils", "git", "nfs-common", "rsync",
)  # fmt: skip


def ensure_image() -> Path:
    """Return the directory with `vmlinuz`, `initrd/`, `root.img` and its files in `root/`, building it if necessary."""
    return roots.build_once(roots.cache_path("guest", PACKAGES), _build)


def _build(target: Path, lock: int) -> None:
    arguments = [str(target), roots.debian_mirror(), roots.KEYRING, ",".join(PACKAGES)]
    roots.run_build("the guests' image", ["unshare", "--mount", str(BUILD_SCRIPT), *arguments], lock)
