"""The root file systems that nodes boot from: the host's own, or a newer Debian that is built once and cached."""

import fcntl
import hashlib
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Sequence
from enum import StrEnum
from functools import partial
from pathlib import Path

from tests.lab.paths import LabError
from tests.lab.shell import run

OS_VARIABLE = "NAS_LAB_OS"
# Unit tests install Consul here too, and need no root.
CACHE = (Path("/var/cache") if os.geteuid() == 0 else Path.home() / ".cache") / "nasclustergui-lab"
KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"
DEBIAN13_PACKAGES = (
    "apt", "attr", "ca-certificates", "curl", "dbus", "docker-cli", "docker.io", "etcd-client", "etcd-server",
    "glusterfs-client", "glusterfs-server", "haproxy", "hostname", "iproute2", "iptables", "keepalived", "logrotate",
    "mount", "openssh-client", "openssh-server", "openssl", "procps", "prometheus", "prometheus-alertmanager",
    "prometheus-node-exporter", "python3", "rsyslog", "rsyslog-relp", "sudo", "systemd", "systemd-sysv", "tzdata",
    "util-linux", "xfsprogs",
    "ceph-mds", "ceph-mgr", "ceph-mon", "ceph-osd", "ceph-volume", "radosgw",
    "ctdb", "ethtool", "fio", "nfs-ganesha", "nfs-ganesha-gluster", "nfs-ganesha-vfs", "samba", "samba-vfs-glusterfs",
    "btrfs-progs", "tcc",
)  # fmt: skip
# The releases that users get next, with the core utilities and the sudo that Ubuntu uses.
TESTING_PACKAGES = (
    "apt", "attr", "ca-certificates", "curl", "dbus", "etcd-client", "etcd-server", "glusterfs-client",
    "glusterfs-server", "haproxy", "hostname", "iproute2", "keepalived", "mount", "needrestart", "openssh-client",
    "openssh-server", "openssl", "procps", "python3", "restic", "rust-coreutils", "sudo", "sudo-rs", "systemd",
    "systemd-sysv", "tzdata", "util-linux", "xfsprogs",
    "ceph-mds", "ceph-mgr", "ceph-mon", "ceph-osd", "ceph-volume", "radosgw",
    "acl", "ctdb", "ethtool", "nftables", "samba", "samba-vfs-glusterfs", "smbclient", "wsdd",
)  # fmt: skip
# A minimal installation. Python's library, without the python3 command, and the CA certificates are included because
# setting them up would take most of the time of every installation of GlusterFS.
BARE_PACKAGES = (
    "apt", "ca-certificates", "dbus", "e2fsprogs", "libfaketime", "openssh-server", "python3.13", "sudo", "systemd",
    "systemd-sysv",
)  # fmt: skip


class NodeOS(StrEnum):
    """The operating system of a lab's nodes."""

    HOST = "host"
    DEBIAN13 = "debian13"
    TESTING = "testing"
    BARE = "bare"  # Debian 13 without any of the cluster's software

    @property
    def suite(self) -> str:
        """The Debian release of a root that is built."""
        return "forky" if self is NodeOS.TESTING else "trixie"


SELECTABLE = (NodeOS.HOST, NodeOS.DEBIAN13, NodeOS.TESTING)
PACKAGES = {NodeOS.DEBIAN13: DEBIAN13_PACKAGES, NodeOS.TESTING: TESTING_PACKAGES, NodeOS.BARE: BARE_PACKAGES}


def parse_os(name: str) -> NodeOS:
    """Return the system called `name`, or raise LabError."""
    if name not in SELECTABLE:
        raise LabError(f"“{name}” is not a supported system for the lab's nodes: use {' or '.join(SELECTABLE)}")
    return NodeOS(name)


def default_os() -> str:
    """Return the system of labs that name none: the variable NAS_LAB_OS, else the host's."""
    return os.environ.get(OS_VARIABLE) or NodeOS.HOST


def root_path(system: NodeOS) -> Path:
    """Return where the root file system is kept. A changed package list gives a new directory."""
    if system is NodeOS.HOST:
        return Path("/")
    return cache_path(system, PACKAGES[system])


def cache_path(kind: str, contents: Sequence[str]) -> Path:
    """Return the cache directory for this list of contents."""
    digest = hashlib.sha256(" ".join(contents).encode()).hexdigest()[:12]
    return CACHE / f"{kind}-{digest}"


def ensure_root(system: NodeOS) -> Path:
    """Build the root file system unless it is cached."""
    packages = PACKAGES.get(system, ())  # The host's own root needs no building.
    return build_once(root_path(system), partial(bootstrap, packages, suite=system.suite))


def build_once(directory: Path, build: Callable[[Path, int], None]) -> Path:
    """Fill a cache directory with `build(target, lock)` unless it exists. Concurrent callers wait for one build."""
    if directory.is_dir():
        return directory
    kind = directory.name.rpartition("-")[0]
    CACHE.mkdir(mode=0o700, parents=True, exist_ok=True)  # keeps the root's setuid programs from other users
    with (CACHE / f"{kind}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not directory.is_dir():
            unfinished = CACHE / f"{kind}.unfinished"
            if unfinished.exists():
                shutil.rmtree(unfinished)
            print(f"Building {directory}; this takes a few minutes, once.", file=sys.stderr, flush=True)
            build(unfinished, lock.fileno())
            unfinished.rename(directory)
    return directory


def bootstrap(packages: Sequence[str], target: Path, lock: int, *, suite: str = "trixie") -> None:
    """Install Debian with these packages into `target`."""
    if shutil.which("mmdebstrap") is None:
        raise LabError(f"nodes with Debian {suite} need mmdebstrap: apt-get install mmdebstrap")
    argv = [
        "unshare",  # the mounts of an interrupted build disappear with it
        "--mount",
        "mmdebstrap",
        "--mode=root",
        "--variant=important",
        f"--include={','.join(packages)}",
        f"--keyring={KEYRING}",
        *(f"--aptopt={setting}" for setting in _mirror_settings()),
        "--dpkgopt=force-unsafe-io",
        "--dpkgopt=path-exclude=/usr/share/locale/*",
        "--dpkgopt=path-exclude=/usr/share/man/*",
        suite,
        str(target),
        debian_mirror(),
    ]
    run_build(f"Debian {suite}", argv, lock)


def run_build(product: str, argv: Sequence[str], lock: int) -> None:
    """Run a build command. It inherits the lock, which therefore holds even if this process is killed."""
    result = subprocess.run(
        argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, pass_fds=[lock], check=False
    )
    if result.returncode:
        raise LabError(f"could not build {product}:\n{result.stdout.decode(errors='replace')[-2000:]}")


def _mirror_settings() -> list[str]:
    """Return what this machine's apt sets for a mirror that is a snapshot. mmdebstrap does not read its settings."""
    return run("apt-config", "dump", "Acquire::Check-Valid-Until").stdout.splitlines()


def debian_mirror() -> str:
    """Return the Debian mirror that this machine's apt uses."""
    mirrors = run(
        "apt-get", "indextargets", "--format", "$(REPO_URI)", "Origin: Debian", "Label: Debian"
    ).stdout.split()
    if not mirrors:
        raise LabError("apt has no Debian mirror: configure one and run apt-get update")
    return mirrors[0]
