"""What the detail pages of Ceph's rows show besides their cells."""

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.objects import node_paths
from nasclustergui.core.text import printable
from nasclustergui.core.units import format_decimal
from nasclustergui.subsystems.ceph.cephfs.model import (
    FILE_SYSTEMS_TAB,
    CephFsDirectory,
    CephFsKey,
    CephFsSession,
    DirectorySnapshot,
)
from nasclustergui.subsystems.ceph.check_texts import check_advice
from nasclustergui.subsystems.ceph.columns import DaemonEntry
from nasclustergui.subsystems.ceph.gateways.model import Gateway
from nasclustergui.subsystems.ceph.model import (
    CephFileSystem,
    CephState,
    HealthCheck,
    ImageSnapshot,
    Osd,
    Pool,
    RbdImage,
    ServiceDaemon,
    TrashedImage,
)
from nasclustergui.subsystems.ceph.object_paths import ceph_path
from nasclustergui.subsystems.ceph.pools.description import group_figures, pool_figures
from nasclustergui.subsystems.ceph.pools.groups import PoolGroup
from nasclustergui.subsystems.ceph.s3.columns import bucket_facts, user_facts
from nasclustergui.subsystems.ceph.s3.model import Bucket, S3User
from nasclustergui.ui.pages.row_description import RowDescription
from nasclustergui.ui.tables.cell import Row

MAX_DETAIL_LINES = 20


def describe_row(state: CephState, tab: str, row: Row) -> RowDescription:
    path = ceph_path(tab, row.key)
    match row.data:
        case HealthCheck() as check:
            return RowDescription(_("Health check"), facts=check_facts(state, check))
        case Osd() as osd:
            return RowDescription("OSD", path, _osd_facts(state, osd))
        case Pool() as pool:
            return RowDescription(_("Pool"), path, pool_figures(state, pool))
        case PoolGroup() as group:
            return RowDescription(_("Pools"), path, group_figures(group), children_title=_("Pools"))
        case RbdImage() as image:
            facts = [(_("Pool"), image.pool), (_("Data pool"), image.data_pool or ""), ("ID", image.id)]
            return RowDescription(pgettext("RBD", "Image"), path, _with_values(facts), children_title=_("Snapshots"))
        case ImageSnapshot():
            image_path = ceph_path(tab, row.key.partition("@")[0])
            return RowDescription(_("Snapshot"), name=printable(row.key), depends_on=[image_path])
        case TrashedImage() as trashed:
            return RowDescription(pgettext("RBD", "Image"), depends_on=[ceph_path("pools", trashed.pool)])
        case DaemonEntry() as daemon:
            return RowDescription(daemon.role, depends_on=node_paths([daemon.node]))
        case None if row.key.startswith("host/"):
            nodes = (child.data.node for child in row.children if isinstance(child.data, Osd))
            return RowDescription(_("Host"), children_title="OSDs", depends_on=node_paths(nodes))
        case None if row.key.startswith("rack/"):
            return RowDescription(_("Rack"))
    return _describe_service_row(state, path, row.data)


def _describe_service_row(state: CephState, path: str, item: object) -> RowDescription:
    """Describe a row of the tabs for S3 and CephFS."""
    store = state.object_store
    match item:
        case Gateway():
            return RowDescription(_("Object gateway"), path)
        case Bucket():
            facts = [] if item.is_unreadable else bucket_facts(store, item)
            return RowDescription(_("Bucket"), path, facts, children_title=_("Expiry rules"))
        case S3User():
            facts = [] if item.is_unreadable else user_facts(store, item)
            return RowDescription(_("S3 user"), path, facts, children_title=pgettext("S3", "Keys"))
        case CephFileSystem():
            return RowDescription("CephFS", path, children_title=_("Metadata servers"))
        case ServiceDaemon():
            return RowDescription(_("Metadata server"), depends_on=node_paths([item.node]))
        case CephFsDirectory():
            file_system = ceph_path(FILE_SYSTEMS_TAB, item.file_system)
            return RowDescription(_("Directory"), name=printable(item.location), depends_on=[file_system])
        case DirectorySnapshot():
            return RowDescription(_("Snapshot"))
        case CephFsSession():
            return RowDescription(_("Client"), depends_on=[ceph_path(FILE_SYSTEMS_TAB, item.file_system)])
        case CephFsKey():
            names = (access.file_system for access in item.access if state.file_system(access.file_system))
            file_systems = [ceph_path(FILE_SYSTEMS_TAB, name) for name in names]
            return RowDescription(_("Client key"), children_title=_("Clients"), depends_on=file_systems)
    return RowDescription()


def check_facts(state: CephState, check: HealthCheck) -> list[tuple[str, str]]:
    advice = check_advice(state, check)
    details = [printable(line) for line in check.details[:MAX_DETAIL_LINES]]
    if len(check.details) > MAX_DETAIL_LINES:
        details.append("…")
    facts = [(_("Meaning"), advice.explanation), (_("Next step"), advice.remedy), (_("Details"), "\n".join(details))]
    return _with_values(facts)


def _osd_facts(state: CephState, osd: Osd) -> list[tuple[str, str]]:
    facts = [
        (_("Host"), osd.host),
        (_("Rack"), osd.rack),
        (_("CRUSH weight"), format_decimal(osd.crush_weight, 2)),
        (_("Flags"), ", ".join(sorted(state.flags_of(osd)))),
        ("UUID", osd.uuid),
    ]
    return _with_values(facts)


def _with_values(facts: list[tuple[str, str]]) -> list[tuple[str, str]]:
    return [(name, value) for name, value in facts if value]
