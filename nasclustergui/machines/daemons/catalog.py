"""The cluster services that can be recognised on a node by the names of their processes."""

from collections.abc import Iterable
from dataclasses import dataclass
from fnmatch import fnmatchcase


@dataclass(frozen=True)
class ClusterService:
    """A service that other nodes or clients depend on.

    Attributes:
        id: Stable identifier, used in JSON output and to store that a warning about the service is dismissed.
        name: The official product name.
        processes: Process names as in /proc/PID/comm (at most 15 characters). A trailing "*" is a wildcard.
        stateless: Whether an orchestrator can replace an instance with one on another node.
    """

    id: str
    name: str
    processes: tuple[str, ...]
    stateless: bool = False


GLUSTERFS = ClusterService("gluster", "GlusterFS", ("glusterd", "glusterfsd"))
CEPH = ClusterService("ceph", "Ceph", ("ceph-mon", "ceph-mgr", "ceph-osd", "ceph-mds", "crimson-osd", "radosgw"))
# In Ceph 18, radosgw gives its main thread the name of a worker.
PROCESS_ALIASES = {"notif-worker0": "radosgw"}
CONSUL = ClusterService("consul", "Consul", ("consul",))
ETCD = ClusterService("etcd", "etcd", ("etcd",))
# Each resource that is up has a kernel thread "drbd_w_RESOURCE"; "drbd0_worker" before DRBD 8.4.
DRBD = ClusterService("drbd", "DRBD", ("drbd_w_*", "drbd0_worker", "drbd-reactor"))
CTDB = ClusterService("ctdb", "CTDB", ("ctdbd",))
NFS_GANESHA = ClusterService("nfs-ganesha", "NFS-Ganesha", ("ganesha.nfsd",))
HAPROXY = ClusterService("haproxy", "HAProxy", ("haproxy", "hapee-lb"), stateless=True)
KEEPALIVED = ClusterService("keepalived", "keepalived", ("keepalived",))
DOCKER = ClusterService("docker", "Docker", ("dockerd",))
KUBERNETES = ClusterService(
    "kubernetes", "Kubernetes", ("kubelet", "kube-apiserver", "kubelite", "k3s*", "rke2", "k0s")
)
PROMETHEUS = ClusterService("prometheus", "Prometheus", ("prometheus",), stateless=True)

KNOWN_SERVICES = (
    GLUSTERFS,
    ETCD,
    HAPROXY,
    KEEPALIVED,
    DOCKER,
    PROMETHEUS,
    CEPH,
    DRBD,
    KUBERNETES,
    CONSUL,
    ClusterService("nomad", "Nomad", ("nomad",)),
    CTDB,
    ClusterService("pacemaker", "Pacemaker", ("pacemakerd",)),
    ClusterService("corosync", "Corosync", ("corosync", "corosync-qnetd")),
    NFS_GANESHA,
    ClusterService("patroni", "Patroni", ("patroni",)),
    ClusterService("minio", "MinIO", ("minio",)),
    ClusterService("moosefs", "MooseFS", ("mfsmaster", "mfschunkserver")),
    ClusterService("beegfs", "BeeGFS", ("beegfs-mgmtd*", "beegfs-meta*", "beegfs-storage*")),
    ClusterService("seaweedfs", "SeaweedFS", ("weed",)),
)


def service_of(process: str, services: Iterable[ClusterService] = KNOWN_SERVICES) -> ClusterService | None:
    """Return the service that a process of this name belongs to."""
    for service in services:
        if any(_matches(process, pattern) for pattern in service.processes):
            return service
    return None


def _matches(process: str, pattern: str) -> bool:
    """Like `fnmatchcase`, but without compiling a pattern whose first letter rules it out."""
    first = pattern[:1]
    return (first in "*?[" or process.startswith(first)) and fnmatchcase(process, pattern)
