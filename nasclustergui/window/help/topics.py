"""Finds the manual's topic for what is on screen. A topic is the name of a page, or "page#section"."""

from PySide6.QtWidgets import QWidget

from nasclustergui.core.manual import HOME_TOPIC
from nasclustergui.ui.pages.page import Page

# By the module or package that defines a page, tab or dialog. The longest match wins.
MODULE_TOPICS = {
    "cluster.file_server.access": "access",
    "cluster.addresses": "addresses",
    "cluster.alerts": "alerts",
    "cluster.alerts.timeline_page": "alerts#timeline",
    "cluster.add_service": "add-service",
    "cluster.grafana": "grafana",
    "cluster.audit": "audit-log",
    "cluster.backup": "cluster-backup",
    "cluster.file_server.restore": "restore",
    "cluster.credentials": "replace-credentials",
    "cluster.gluster_tls": "gluster-tls",
    "cluster.discovery": "overview#unchecked-services",
    "cluster.disks": "prepare-disk",
    "cluster.activity": "nodes#why-is-it-slow",
    "cluster.discovery.etcd_tls_dialog": "connect",
    "cluster.storage": "disks-and-space",
    "cluster.storage.replace_disk": "replace-disk",
    "cluster.drift": "drift",
    "cluster.impact": "overview#simulate-failures",
    "cluster.incident": "incident-bundle",
    "cluster.maintenance": "maintenance",
    "cluster.membership.join": "add-node",
    "cluster.membership.leave": "remove-node",
    "cluster.rebuild": "recovery",
    "cluster.nodes": "nodes",
    "cluster.overview": "overview",
    "cluster.power": "power",
    "cluster.reboot": "reboot-check",
    "cluster.storage.add_space": "add-space",
    "cluster.store_switch": "cluster-store#switch-between-etcd-and-consul",
    "keyvalue.changes": "history",
    "keyvalue.keys": "keys",
    "keyvalue.prefixes": "history",
    "cluster.probes": "probes",
    "cluster.file_server.protection": "backups",
    "subsystems.backup": "backups",
    "cluster.file_server.shares": "share-page",
    "cluster.s3_setup": "s3-setup",
    "cluster.services": "service-discovery",
    "subsystems.balancer.following": "service-discovery",
    "subsystems.ceph": "ceph",
    "subsystems.ceph.cephfs": "cephfs",
    "subsystems.ceph.flags": "ceph-operations",
    "subsystems.ceph.images": "ceph-operations",
    "subsystems.ceph.osds": "ceph-operations#osds",
    "subsystems.ceph.pools": "ceph-operations#pools",
    "subsystems.ceph.s3": "s3",
    "subsystems.balancer": "load-balancers",
    "subsystems.balancer.dialogs.virtual_ip": "load-balancers#manage-virtual-ips",
    "subsystems.consul": "consul",
    "subsystems.consul.maintenance": "consul-operations#maintenance-mode",
    "subsystems.consul.recovery": "consul-operations#recover-from-lost-quorum",
    "subsystems.consul.services": "service-discovery#register-a-service",
    "subsystems.consul.snapshots": "consul-operations#snapshots",
    "subsystems.docker": "swarm",
    "subsystems.docker.dialogs.stack": "stacks",
    "subsystems.drbd": "drbd",
    "subsystems.drbd.split_brain": "drbd#resolve-a-split-brain",
    "subsystems.etcd": "keys",
    "subsystems.etcd.access": "access-control",
    "subsystems.etcd.certificates": "certificates",
    "subsystems.etcd.changes": "history",
    "subsystems.etcd.coordination": "coordination",
    "subsystems.etcd.members": "members",
    "subsystems.etcd.node_roles": "node-roles",
    "subsystems.gluster": "volumes",
    "subsystems.gluster.benchmark": "benchmark",
    "subsystems.gluster.bitrot": "bitrot",
    "subsystems.gluster.bricks.dialogs.add_bricks": "expand-volume",
    "subsystems.gluster.bricks.dialogs.remove_bricks": "shrink-volume",
    "subsystems.gluster.clients": "clients",
    "subsystems.gluster.disk_replacement": "replace-disk",
    "subsystems.gluster.geo_replication": "geo-replication",
    "subsystems.gluster.heal": "self-heal",
    "subsystems.gluster.mounting": "create-volume#mount-the-volume-on-clients",
    "subsystems.gluster.options": "options",
    "subsystems.gluster.page.shares": "shares",
    "subsystems.gluster.peers": "peers",
    "subsystems.gluster.performance": "clients#profiling",
    "subsystems.gluster.quorum": "quorum",
    "subsystems.gluster.quota": "quotas",
    "subsystems.gluster.rebalance": "rebalance",
    "subsystems.gluster.usage": "usage",
    "subsystems.share.usage": "usage",
    "subsystems.gluster.replicas": "verify",
    "subsystems.gluster.snapshots": "snapshots",
    "subsystems.gluster.thin_pools": "snapshots",
    "subsystems.gluster.split_brain": "split-brain",
    "subsystems.gluster.volumes.dialogs": "create-volume",
    "subsystems.k3s": "k3s",
    "subsystems.k3s.drain": "k3s-changes",
    "subsystems.k3s.hosts": "k3s-administration",
    "subsystems.k3s.manifests": "k3s-changes",
    "subsystems.k3s.workloads": "k3s-changes",
    "subsystems.logs": "logs",
    "subsystems.logs.dialogs.loki": "loki",
    "subsystems.monitoring": "prometheus",
    "subsystems.monitoring.dialogs.notification_setup": "receivers",
    "subsystems.monitoring.dialogs.notifications": "receivers",
    "subsystems.monitoring.dialogs.receiver": "receivers#receivers",
    "subsystems.monitoring.dialogs.report": "weekly-report",
    "subsystems.monitoring.page.receivers": "receivers#receivers",
    "subsystems.monitoring.dialogs.rules": "alerts#alert-rules",
    "subsystems.scaling": "scaling",
    "subsystems.share.changes": "change-log",
    "subsystems.share.domain": "domain",
    "subsystems.share.failover": "failover-volumes",
    "subsystems.share.nfs": "nfs",
    "subsystems.share.adoption": "adopting-shares",
    "subsystems.share.file_import": "moving-in",
    "subsystems.share.benchmark": "share-speed",
    "subsystems.share.tuning": "share-speed",
    "subsystems.share.permissions": "permissions",
    "subsystems.share.removal": "clustered-smb",
    "subsystems.share.setup": "clustered-smb",
    "subsystems.share": "shares",
    "subsystems.share.users": "share-users",
    "subsystems.terminal": "terminal",
    "ui.dialogs.errors": "troubleshooting",
    "ui.plans.dialog": "index#changing-something",
    "window": "connect",
    "window.cluster_chooser": "connect#several-clusters",
    "window.compare_dialog": "recordings#compare-two-points-in-time",
    "window.connect": "connect",
    "window.credential_prompts": "connect#passwords-and-host-keys",
    "window.host_key_dialog": "connect#passwords-and-host-keys",
    "window.profile_dialog": "connect#cluster-settings",
    "window.settings_dialog": "connect#settings",
    "window.setup_wizard": "setup",
    "window.shortcuts_dialog": "index#keyboard-shortcuts",
}
# By page ID and tab ID, for tabs that share a module with others.
TAB_TOPICS = {
    ("alerts", "rules"): "alerts#alert-rules",
    ("alerts", "silences"): "alerts#acknowledge-and-silence-alerts",
}
# By page ID and topic, for views that several pages share.
SHARED_VIEW_TOPICS = {("consul", "keys"): "consul-keys", ("consul", "history"): "consul-keys"}


def class_topic(widget_class: type[QWidget]) -> str:
    """Return the topic of the module that defines the class, or ""."""
    module = widget_class.__module__.removeprefix("nasclustergui.")
    while module and module not in MODULE_TOPICS:
        module = module.rpartition(".")[0]
    return MODULE_TOPICS.get(module, "")


def screen_topic(screen: QWidget | None) -> str:
    """Return the topic of a page, of its visible tab, or of what is shown in place of the pages."""
    if screen is None:
        return HOME_TOPIC
    if isinstance(screen, Page) and hasattr(screen, "page_layout"):
        tabs = screen.page_layout.visible_tabs()
        if topic := TAB_TOPICS.get((screen.page_id, tabs.current_id)) or class_topic(type(tabs.current_content())):
            return SHARED_VIEW_TOPICS.get((screen.page_id, topic), topic)
    return class_topic(type(screen)) or HOME_TOPIC
