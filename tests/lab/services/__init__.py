"""The services that a lab can run. A new daemon needs a module here and an entry in SERVICES."""

from pathlib import Path

from tests.lab.paths import LabError
from tests.lab.service import Context, Service
from tests.lab.services.agent import Agent
from tests.lab.services.balancer import Balancer
from tests.lab.services.bare import Repository
from tests.lab.services.ceph import Ceph
from tests.lab.services.consul import Consul
from tests.lab.services.docker import Docker
from tests.lab.services.etcd import Etcd
from tests.lab.services.failover_volume import FailoverVolume
from tests.lab.services.gluster import Gluster
from tests.lab.services.k3s import K3s
from tests.lab.services.prometheus import Prometheus
from tests.lab.services.shares import Shares
from tests.lab.services.ssh import Ssh
from tests.lab.spec import Spec

__all__ = ["BASE_PACKAGES", "SERVICES", "Context", "Service", "check_installed", "of_lab", "of_node"]

# In the order in which their clusters are formed.
SERVICES: tuple[Service, ...] = (
    Ssh(),
    Repository(),
    Etcd(),
    Consul(),
    Agent(),
    Gluster(),
    Shares(),
    Balancer(),
    Docker(),
    K3s(),
    Prometheus(),
    Ceph(),
    FailoverVolume(),
)

BASE_PACKAGES = ("systemd", "dbus", "iproute2", "xfsprogs", "util-linux", "mount", "procps", "hostname")
BASE_PROGRAMS = (
    "/lib/systemd/systemd",
    "/usr/bin/dbus-daemon",
    "/usr/bin/nsenter",
    "/usr/bin/setsid",
    "/usr/bin/unshare",
    "/usr/sbin/ip",
    "/usr/sbin/losetup",
    "/usr/sbin/mkfs.xfs",
)
GUEST_PACKAGES = ("qemu-system-x86", "qemu-utils", "mmdebstrap", "e2fsprogs")
GUEST_PROGRAMS = ("/usr/bin/qemu-system-x86_64", "/usr/bin/qemu-img", "/usr/bin/mmdebstrap", "/usr/sbin/mke2fs")


def of_node(spec: Spec, n: int) -> list[Service]:
    """Return the services of node `n`."""
    if n in spec.guest_numbers:
        return [service for service in SERVICES if isinstance(service, Ssh)]
    return [service for service in SERVICES if service.runs_on(spec, n)]


def of_lab(spec: Spec) -> list[Service]:
    """Return the services that at least one node has."""
    return [service for service in SERVICES if any(service in of_node(spec, n) for n in spec.all_numbers)]


def check_installed(spec: Spec) -> None:
    """Raise LabError, including the installation command, if a required program is missing."""
    wanted = [(BASE_PACKAGES, BASE_PROGRAMS)] + [(s.packages, s.programs) for s in of_lab(spec)]
    if spec.guests:
        wanted.append((GUEST_PACKAGES, GUEST_PROGRAMS))
    missing = [path for _, programs in wanted for path in programs if not Path(path).exists()]
    if missing:
        packages = " ".join(dict.fromkeys(name for names, _ in wanted for name in names))
        raise LabError(f"missing: {', '.join(missing)}\napt-get install -y --no-install-recommends {packages}")
