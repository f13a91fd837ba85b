"""What can be added to a cluster: its purpose, the words that find it, what it needs first, and where it is set up.

“Add service” and the search (Ctrl+K) both list these offers. No I/O.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from nasclustergui.core.i18n import N_, _
from nasclustergui.core.search import SearchItem
from nasclustergui.core.store_kind import cluster_store_kind
from nasclustergui.registry import subsystems
from nasclustergui.session.state import ClusterState
from nasclustergui.subsystem import Subsystem
from nasclustergui.subsystems.ceph.gateways.daemons import all_gateways
from nasclustergui.subsystems.monitoring.model import PROMETHEUS_SERVER, MonitoringState

CLUSTER_SETTINGS_ACTION = "window:Cluster settings…"


@dataclass(frozen=True)
class ServiceOffer:
    """A service or feature that a cluster may lack. Its texts are not yet translated.

    Attributes:
        purpose: One sentence on what it is for.
        keywords: The words that people search for. A translation has those of its language; English ones always work.
        subsystem_id: The subsystem whose state `is_found` receives.
        is_found: Whether a cluster that has the subsystem has this too. Without it, the profile alone decides.
        is_always_listed: Whether no state tells if the cluster has it. Its setup then also updates it.
        action_id: The action that opens its setup. Without it, `action_text` names one of the subsystem's actions.
        requires: The IDs of the offers that must be set up first.
        page_id: The page that the keywords find once it is set up.
    """

    id: str
    title: str
    icon: str
    purpose: str
    keywords: str
    subsystem_id: str
    is_found: Callable[[Any], object] | None = None
    is_always_listed: bool = False
    action_id: str = ""
    action_text: str = ""
    requires: tuple[str, ...] = ()
    page_id: str = ""

    @property
    def subsystem(self) -> Subsystem[Any, Any]:
        return next(subsystem for subsystem in subsystems() if subsystem.id == self.subsystem_id)

    @property
    def search_words(self) -> str:
        return f"{self.title} {self.keywords} {_(self.keywords)}"

    def is_set_up(self, state: ClusterState) -> bool | None:
        """Return whether the cluster has it, or None while its subsystem has not been read."""
        if self.subsystem.not_configured_error(state.profile) is not None:
            return False
        if self.is_found is None:
            return not self.is_always_listed
        reading = state.state_of(self.subsystem)
        return None if reading is None else bool(self.is_found(reading))

    def setup_item(self, state: ClusterState) -> SearchItem | None:
        """Return what opens the setup, or None if that needs a reading which is not there yet."""
        if self.subsystem_id == "gluster" and not state.profile.gluster:
            return SearchItem(_(self.title), CLUSTER_SETTINGS_ACTION)
        if self.action_id:
            return SearchItem(_(self.title), self.action_id)
        reading = state.state_of(self.subsystem)
        items = [*self.subsystem.stateless_search_items()]
        if reading is not None:
            items += self.subsystem.search_items(reading)
        return next((item for item in items if item.title == _(self.action_text)), None)


def _has_prometheus(state: MonitoringState) -> bool:
    return bool(state.external_server) or any(node.component(PROMETHEUS_SERVER).running for node in state.nodes)


OFFERS = (
    ServiceOffer(
        id="volume",
        title=N_("GlusterFS volume"),
        icon="database",
        purpose=N_("Stores files on several nodes, so that they stay available when one fails."),
        keywords=N_("storage replicated file system"),
        subsystem_id="gluster",
        is_found=lambda state: state.volumes,
        action_id="gluster.create",
    ),
    ServiceOffer(
        id="smb",
        title=N_("Windows shares (SMB, Samba)"),
        icon="share-2",
        purpose=N_("Shares folders with Windows, macOS and Linux computers, also for Time Machine."),
        keywords=N_(
            "samba cifs ctdb windows share file server network drive folder "
            "mac macos osx time machine clients access mount"
        ),
        subsystem_id="share",
        is_found=lambda state: state.clustered_nodes,
        action_id="share.setup",
        requires=("volume",),
        page_id="share",
    ),
    ServiceOffer(
        id="nfs",
        title=N_("NFS exports"),
        icon="folder",
        purpose=N_("Shares folders with Linux servers and hypervisors, at the floating addresses of the SMB shares."),
        keywords=N_("ganesha export linux unix share vmware esxi proxmox"),
        subsystem_id="share",
        is_found=lambda state: state.nfs.config,
        action_text=N_("Set up NFS…"),
        requires=("smb",),
    ),
    ServiceOffer(
        id="domain",
        title="Active Directory",
        icon="users",
        purpose=N_("Lets people open the shares with their Windows domain accounts."),
        keywords=N_("ad join windows domain kerberos ldap winbind"),
        subsystem_id="share",
        is_found=lambda state: any(node.is_domain_member for node in state.nodes),
        action_text=N_("Join domain…"),
        requires=("smb",),
    ),
    ServiceOffer(
        id="backup",
        title=N_("Backup jobs"),
        icon="shield",
        purpose=N_("Copies volumes and shares to storage outside the cluster, on a schedule."),
        keywords=N_("back up backups restic offsite copy data"),
        subsystem_id="backup",
        is_found=lambda state: state.jobs,
        action_text=N_("Create backup job…"),
        requires=("volume",),
        page_id="protection",
    ),
    ServiceOffer(
        id="ceph",
        title="Ceph",
        icon="disc",
        purpose=N_("Pools the disks of three or more nodes for block devices, CephFS and S3."),
        keywords=N_("rados rbd block storage virtual machine disks"),
        subsystem_id="ceph",
        action_id="service.install:ceph",
        page_id="ceph",
    ),
    ServiceOffer(
        id="osds",
        title=N_("Ceph OSDs"),
        icon="hard-drive",
        purpose=N_("Gives Ceph the blank disks on which it stores its data."),
        keywords=N_("osd add disks"),
        subsystem_id="ceph",
        is_found=lambda state: state.osds,
        action_text=N_("Add OSDs…"),
        requires=("ceph",),
    ),
    ServiceOffer(
        id="failover",
        title=N_("Failover volume"),
        icon="database",
        purpose=N_("Holds shares that are fast with small files and large folders. It is stored in Ceph."),
        keywords=N_("fast shares btrfs rbd speed"),
        subsystem_id="share",
        is_found=lambda state: state.failover_volumes,
        action_id="share.create-failover-volume",
        requires=("osds",),
    ),
    ServiceOffer(
        id="cephfs",
        title="CephFS",
        icon="folder-tree",
        purpose=N_("Provides a shared file system on Ceph, which Linux clients mount directly."),
        keywords=N_("ceph file system mds"),
        subsystem_id="ceph",
        is_found=lambda state: state.file_systems,
        action_text=N_("Create file system…"),
        requires=("osds",),
    ),
    ServiceOffer(
        id="s3",
        title=N_("S3 object storage"),
        icon="globe",
        purpose=N_("Serves buckets over HTTPS to backup programs and applications."),
        keywords=N_("buckets object store rgw radosgw gateway minio amazon aws"),
        subsystem_id="ceph",
        is_found=all_gateways,
        action_id="s3.setup",
        requires=("osds",),
        page_id="ceph",
    ),
    ServiceOffer(
        id="drbd",
        title="DRBD",
        icon="copy",
        purpose=N_("Mirrors a block device between nodes, so that another one can take over."),
        keywords=N_("mirror replicated block device"),
        subsystem_id="drbd",
        action_id=CLUSTER_SETTINGS_ACTION,
        page_id="drbd",
    ),
    ServiceOffer(
        id="balancer",
        title=N_("Load balancer"),
        icon="scale",
        purpose=N_("Spreads client connections across the nodes, and avoids those that have failed."),
        keywords=N_("haproxy loadbalancer balancing reverse proxy keepalived virtual ip vip failover"),
        subsystem_id="balancer",
        action_id="service.install:haproxy",
        page_id="balancer",
    ),
    ServiceOffer(
        id="docker",
        title=N_("Docker Swarm"),
        icon="container",
        purpose=N_("Runs containers, and restarts them on another node when one fails."),
        keywords=N_("containers compose stacks apps"),
        subsystem_id="docker",
        is_found=lambda state: state.members or not all(engine.docker_missing for engine in state.engines),
        action_id="service.install:docker",
        page_id="docker",
    ),
    ServiceOffer(
        id="k3s",
        title="Kubernetes (K3s)",
        icon="boxes",
        purpose=N_("Runs Kubernetes workloads on the nodes."),
        keywords=N_("k8s kubectl helm pods containers"),
        subsystem_id="k3s",
        action_id="service.install:k3s",
        page_id="k3s",
    ),
    ServiceOffer(
        id="etcd",
        title="etcd",
        icon="key-round",
        purpose=N_("Keeps shared settings, and the lock that stops two administrators from making changes at once."),
        keywords=N_("key value store cluster lock configuration"),
        subsystem_id="etcd",
        action_id="service.install:etcd",
        page_id="config",
    ),
    ServiceOffer(
        id="consul",
        title="Consul",
        icon="waypoints",
        purpose=N_("Connects an existing Consul cluster, for service discovery and health checks."),
        keywords=N_("service discovery catalog hashicorp"),
        subsystem_id="consul",
        action_id=CLUSTER_SETTINGS_ACTION,
        page_id="consul",
    ),
    ServiceOffer(
        id="scaling",
        title=N_("Scaling"),
        icon="trending-up",
        purpose=N_("Adds and removes the replicas of swarm services by load or schedule."),
        keywords=N_("autoscaling autoscaler policies"),
        subsystem_id="scaling",
        is_found=lambda state: any(engine.installed_version for engine in state.engines),
        action_id="scaling.install",
        requires=("docker", "etcd"),
    ),
    ServiceOffer(
        id="prometheus",
        title=N_("Monitoring (Prometheus)"),
        icon="activity",
        purpose=N_("Keeps the history of all metrics, and sends alerts even while this application is closed."),
        keywords=N_("metrics alertmanager alerting notifications email"),
        subsystem_id="monitoring",
        is_found=_has_prometheus,
        action_id="notifications.servers",
        page_id="monitoring",
    ),
    ServiceOffer(
        id="grafana",
        title="Grafana",
        icon="layout-dashboard",
        purpose=N_("Shows dashboards of the whole cluster in a browser."),
        keywords=N_("dashboards graphs monitoring"),
        subsystem_id="monitoring",
        is_always_listed=True,
        action_id="grafana.setup",
        requires=("prometheus",),
    ),
    ServiceOffer(
        id="loki",
        title=N_("Central logs (Loki)"),
        icon="scroll-text",
        purpose=N_("Collects the logs of all nodes, so that they can be searched even after a node has failed."),
        keywords=N_("logging syslog journal alloy log server"),
        subsystem_id="logs",
        is_always_listed=True,
        action_text=N_("Set up Loki…"),
    ),
)
OFFERS_BY_ID = {offer.id: offer for offer in OFFERS}


def missing_offers(state: ClusterState) -> list[ServiceOffer]:
    return [offer for offer in OFFERS if offer.is_set_up(state) is False]


def missing_prerequisites(offer: ServiceOffer, state: ClusterState) -> list[ServiceOffer]:
    """Return what must be set up before the offer, in that order."""
    missing: list[ServiceOffer] = []
    for required in (OFFERS_BY_ID[name] for name in offer.requires):
        is_replaced = required.id == "etcd" and cluster_store_kind(state.profile) is not None  # Consul serves as well
        if required.is_set_up(state) is False and not is_replaced:
            missing += (*missing_prerequisites(required, state), required)
    return list(dict.fromkeys(missing))
