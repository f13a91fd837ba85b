"""The systems that guests boot. Each is built once and cached."""

from functools import partial
from pathlib import Path

from tests.lab import roots
from tests.lab.paths import SCRIPTS
from tests.lab.spec import Spec

BUILD_SCRIPT = SCRIPTS / "build_guest.sh"
DEBIAN12_PACKAGES = (
    "attr", "ceph-common", "dbus", "dmeventd", "drbd-utils", "e2fsprogs", "glusterfs-client", "glusterfs-server",
    "iproute2", "kmod", "lvm2", "openssh-server", "procps", "sudo", "systemd", "systemd-sysv",
    "thin-provisioning-tools", "udev", "xfsprogs",
    "cifs-utils", "git", "nfs-common", "rsync",
)  # fmt: skip
HOLDER_PACKAGES = (
    "acl", "attr", "btrfs-progs", "ceph-osd", "ceph-volume", "ctdb", "dbus", "e2fsprogs", "ethtool", "iproute2", "kmod",
    "lvm2", "openssh-server", "procps", "samba", "sudo", "systemd", "systemd-sysv", "tcc", "udev",
)  # fmt: skip


def ensure_image(spec: Spec) -> Path:
    """Return the directory with `vmlinuz`, `initrd/`, `root.img` and its files in `root/`, building it if necessary."""
    suite, packages = ("trixie", HOLDER_PACKAGES) if spec.guest_holders else ("bookworm", DEBIAN12_PACKAGES)
    return roots.build_once(roots.cache_path("guest", packages), partial(_build, suite, packages))


def _build(suite: str, packages: tuple[str, ...], target: Path, lock: int) -> None:
    arguments = [str(target), roots.debian_mirror(), roots.KEYRING, ",".join(packages), suite]
    roots.run_build("the guests' image", ["unshare", "--mount", str(BUILD_SCRIPT), *arguments], lock)
