"""The list of subsystems and pages. A new subsystem needs one entry here.

Subsystems are imported lazily, so that the window appears first and a command loads only what it uses.
"""

from collections.abc import Iterator
from enum import StrEnum
from functools import cache
from importlib import import_module
from typing import TYPE_CHECKING, Any, NamedTuple

from nasclustergui.core.i18n import _

if TYPE_CHECKING:
    from nasclustergui.core.profile import Profile
    from nasclustergui.subsystem import Subsystem


class Group(StrEnum):
    """The groups of the sidebar."""

    CLUSTER = "cluster"
    STORAGE = "storage"
    CLIENT_ACCESS = "client-access"
    CONTAINERS = "containers"
    CONFIGURATION = "configuration"
    MONITORING = "monitoring"


class RegistryEntry(NamedTuple):
    """A subsystem, or a page about the whole cluster.

    Attributes:
        id: The page's ID.
        icon: The sidebar icon.
        title: The sidebar title.
        package: The subsystem's package, whose `subsystem.py` defines SUBSYSTEM. Empty for a cluster-wide page.
        cli_help: Help text for its command group, or "" if it has no commands.
        has_page: Whether it has a page.
        profile: Whether it adds fields to the cluster profile's form, as the class `PART` in its `profile_form.py`.
        group: The sidebar group of its page.
        parent_page_id: The ID of the page that shows this page as a tab. It then has no sidebar entry.
        keywords: English words that find the page in the search, separated by spaces.
    """

    id: str
    icon: str = ""
    title: str = ""
    package: str = ""
    cli_help: str = ""
    has_page: bool = True
    profile: bool = False
    group: Group = Group.CLUSTER
    parent_page_id: str = ""
    keywords: str = ""

    @property
    def subsystem_id(self) -> str:
        """The subsystem's ID, which is also the name of its command group."""
        return self.package.rpartition(".")[2]


_LEADING_PAGES = ("overview", "share", "people", "protection", "storage", "nodes")  # The top of the sidebar, in order


def registry_entries() -> tuple[RegistryEntry, ...]:
    """Return all entries, with titles in the active language."""
    package = "nasclustergui.subsystems"
    gluster_help = _("manage GlusterFS volumes and the pool: list, create, heal, snapshots, peers …")
    etcd_help = _("manage etcd keys, locks, members and users")
    monitoring_help = _("manage Prometheus: queries, alert rules, silences, Grafana dashboards …")
    balancer_help = _("manage load balancers: create, edit, drain servers, virtual IPs …")
    return (
        RegistryEntry(
            id="overview",
            icon="layout-dashboard",
            title=_("Overview"),
            group=Group.CLUSTER,
            keywords="overview dashboard status health topology capacity",
        ),
        RegistryEntry(
            id="nodes", icon="server", title=_("Nodes"), group=Group.CLUSTER, keywords="nodes hosts machines"
        ),
        RegistryEntry(
            id="gluster",
            icon="database",
            title="GlusterFS",
            package=f"{package}.gluster",
            cli_help=gluster_help,
            group=Group.STORAGE,
            keywords="storage volumes bricks",
        ),
        RegistryEntry(
            id="ceph",
            icon="disc",
            title="Ceph",
            package=f"{package}.ceph",
            cli_help=_("manage Ceph: health, OSDs, pools, RBD images …"),
            profile=True,
            group=Group.STORAGE,
            keywords="storage osd pools rbd images cephfs",
        ),
        RegistryEntry(
            id="drbd",
            icon="copy",
            title="DRBD",
            package=f"{package}.drbd",
            cli_help=_("manage DRBD resources: list, create, switch over, verify, resolve a split-brain …"),
            profile=True,
            group=Group.STORAGE,
            keywords="storage mirror replicated block devices resources",
        ),
        RegistryEntry(
            id="protection",
            icon="shield",
            title=_("Protection"),
            group=Group.CLUSTER,
            keywords="protection backups restic drills",
        ),
        RegistryEntry(
            id="storage",
            icon="hard-drive",
            title=_("Storage"),
            group=Group.CLUSTER,
            keywords="storage disks drives volumes space capacity",
        ),
        RegistryEntry(
            id="access",
            icon="lock",
            title=_("Access"),
            group=Group.STORAGE,
            keywords="who has access listening ports security review",
        ),
        RegistryEntry(
            id="share",
            icon="share-2",
            title=_("Shares"),
            package=f"{package}.share",
            cli_help=_("manage SMB shares and NFS exports: set up, create, users, sessions …"),
            profile=True,
            group=Group.CLUSTER,
            keywords="shares smb cifs samba ctdb nfs ganesha exports sessions",
        ),
        RegistryEntry(
            id="people",
            icon="users",
            title=_("People"),
            group=Group.CLUSTER,
            keywords="people person smb users groups accounts staff",
        ),
        RegistryEntry(
            id="balancer",
            icon="scale",
            title=_("Load balancer"),
            package=f"{package}.balancer",
            cli_help=balancer_help,
            profile=True,
            group=Group.CLIENT_ACCESS,
            keywords="load balancer haproxy keepalived virtual ip",
        ),
        RegistryEntry(
            id="docker",
            icon="container",
            title=_("Docker Swarm"),
            package=f"{package}.docker",
            cli_help=_("manage Docker services, stacks, containers …"),
            group=Group.CONTAINERS,
            keywords="containers services stacks orchestration",
        ),
        RegistryEntry(
            id="k3s",
            icon="boxes",
            title="K3s",
            package=f"{package}.k3s",
            cli_help=_("manage K3s: nodes, workloads, logs, manifests …"),
            profile=True,
            group=Group.CONTAINERS,
            keywords="kubernetes k8s kubectl pods deployments workloads",
        ),
        RegistryEntry(
            id="config",
            icon="key-round",
            title="etcd",
            package=f"{package}.etcd",
            cli_help=etcd_help,
            profile=True,
            group=Group.CONFIGURATION,
            keywords="configuration keys",
        ),
        RegistryEntry(
            id="consul",
            icon="waypoints",
            title="Consul",
            package=f"{package}.consul",
            cli_help=_("manage Consul: members, services, checks, keys, snapshots …"),
            profile=True,
            group=Group.CONFIGURATION,
            keywords="service discovery catalog health checks datacenters",
        ),
        RegistryEntry(
            id="services",
            icon="route",
            title=_("Service discovery"),
            group=Group.CONFIGURATION,
            keywords="service discovery registered services instances health checks",
        ),
        RegistryEntry(
            id="drift",
            icon="git-compare",
            title=_("Drift"),
            group=Group.CONFIGURATION,
            keywords="configuration drift differences",
        ),
        RegistryEntry(
            id="monitoring",
            icon="activity",
            title=_("Metrics"),
            package=f"{package}.monitoring",
            cli_help=monitoring_help,
            group=Group.MONITORING,
            keywords="metrics monitoring charts performance prometheus",
        ),
        RegistryEntry(
            id="alerts", icon="bell", title=_("Alerts"), group=Group.MONITORING, keywords="alerts problems warnings"
        ),
        RegistryEntry(
            id="probes",
            icon="heart-pulse",
            title=_("Probes"),
            group=Group.MONITORING,
            keywords="probes endpoints clients response time round trips",
        ),
        RegistryEntry("terminal", package=f"{package}.terminal", has_page=False),
        RegistryEntry(
            id="logs",
            icon="scroll-text",
            title=_("Logs"),
            package=f"{package}.logs",
            cli_help=_("collect the logs of all nodes on one node"),
            group=Group.MONITORING,
            keywords="logs journal syslog",
        ),
        RegistryEntry(
            id="timeline",
            icon="history",
            title=_("Timeline"),
            group=Group.MONITORING,
            keywords="timeline events history what happened last night",
        ),
        RegistryEntry(
            id="audit",
            icon="list-checks",
            title=_("Audit log"),
            group=Group.MONITORING,
            keywords="audit log changes undo",
        ),
        RegistryEntry(
            id="scaling",
            icon="trending-up",
            title=_("Scaling"),
            package=f"{package}.scaling",
            cli_help=_("manage scaling policies and show scaling decisions"),
            parent_page_id="docker",
            group=Group.CONTAINERS,
            keywords="scaling autoscaling policies",
        ),
        RegistryEntry(
            id="backup",
            package=f"{package}.backup",
            cli_help=_("back up volumes and shares with restic: jobs, runs, restore drills …"),
            has_page=False,
        ),
    )


def sidebar_groups() -> list[tuple[str, list[RegistryEntry]]]:
    """Return the sidebar's groups in order, each with its heading and its pages. The first group has no heading."""
    pages = [entry for entry in registry_entries() if entry.has_page and not entry.parent_page_id]
    positions = {page_id: position for position, page_id in enumerate(_LEADING_PAGES)}
    pages.sort(key=lambda entry: positions.get(entry.id, len(positions)))
    headings = {
        Group.CLUSTER: "",
        Group.STORAGE: _("Storage services"),
        Group.CLIENT_ACCESS: _("Client access"),
        Group.CONTAINERS: _("Containers"),
        Group.CONFIGURATION: _("Configuration"),
        Group.MONITORING: _("Monitoring"),
    }
    return [(heading, [entry for entry in pages if entry.group is group]) for group, heading in headings.items()]


def subsystem_entries() -> tuple[tuple[RegistryEntry, Subsystem[Any, Any]], ...]:
    return tuple((entry, _load_subsystem(entry.package)) for entry in registry_entries() if entry.package)


@cache
def subsystems() -> tuple[Subsystem[Any, Any], ...]:
    """Cached because it is called many times a second, and `registry_entries` translates all titles on each call."""
    return tuple(subsystem for _entry, subsystem in subsystem_entries())


@cache
def _load_subsystem(package: str) -> Subsystem[Any, Any]:
    subsystem: Subsystem[Any, Any] = import_module(f"{package}.subsystem").SUBSYSTEM
    return subsystem


def _load_page_module(package: str) -> Any:
    return import_module(f"{package}.page")


def page_modules(profile: Profile) -> Iterator[tuple[Subsystem[Any, Any], Any]]:
    """Yield each subsystem that the cluster has, with its `page` module.

    The module defines `make`, which creates a `ServicePage` from a session and the window's job runner. If the
    subsystem has actions outside its page, it also defines `FLOW`, a `Flow` class that handles them and takes the
    session, the job runner and the window. `make_further_pages`, if defined, takes the arguments of `make` and returns
    pages with registry entries of their own, which receive the same updates.
    """
    for entry, subsystem in subsystem_entries():
        if subsystem.not_configured_error(profile) is None:
            yield subsystem, _load_page_module(entry.package)


def import_page_modules() -> None:
    """Import all page modules now, so that no import delays the response to user input."""
    for entry in registry_entries():
        if entry.package:
            _load_page_module(entry.package)


def profile_form_part_classes() -> list[type]:
    """Return the `ProfileFormSection` classes that subsystems contribute to the profile form."""
    return [import_module(f"{entry.package}.profile_form").PART for entry in registry_entries() if entry.profile]


def configured_subsystems(profile: Profile) -> tuple[Subsystem[Any, Any], ...]:
    """Return the subsystems that a cluster with this profile has."""
    return tuple(subsystem for subsystem in subsystems() if subsystem.not_configured_error(profile) is None)
