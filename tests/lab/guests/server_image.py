"""The system disk of a whole machine: Debian 13 with GRUB and an installed kernel. It is built once and cached."""

from pathlib import Path

from tests.lab import roots
from tests.lab.paths import SCRIPTS

BUILD_SCRIPT = SCRIPTS / "build_server.sh"
PARTITION_OFFSET = 1 << 20
KERNEL_UPDATE_SOURCE = "deb [trusted=yes] file:/srv/kernel-update ./"
SYSTEM_PACKAGES = ("busybox", "fdisk", "grub-pc", "ifupdown", "initramfs-tools", "systemd-timesyncd", "udev", "zstd")
# The setup would install these, which takes many minutes under emulation.
SERVICE_PACKAGES = (
    "attr", "etcd-client", "glusterfs-client", "glusterfs-server", "lvm2", "thin-provisioning-tools", "xfsprogs",
)  # fmt: skip
PACKAGES = (*roots.BARE_PACKAGES, *SYSTEM_PACKAGES, *SERVICE_PACKAGES)
KERNEL_OPTIONS = (
    "console=ttyS0 quiet tsc=reliable no_timer_check mitigations=off nokaslr nowatchdog cryptomgr.notests "
    "init_on_alloc=0 audit=0 rcupdate.rcu_cpu_stall_suppress=1 norandmaps"
)


def ensure_server_image() -> Path:
    """Return the raw image of the system disk, building it if necessary."""
    return roots.build_once(roots.cache_path("server", (*PACKAGES, KERNEL_OPTIONS)), _build) / "system.img"


def _build(target: Path, lock: int) -> None:
    arguments = [str(target), roots.debian_mirror(), roots.KEYRING, ",".join(PACKAGES), KERNEL_OPTIONS]
    roots.run_build("the whole machine's image", ["unshare", "--mount", str(BUILD_SCRIPT), *arguments], lock)
