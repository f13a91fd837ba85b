"""The columns of Ceph's tables, for both the window and the command line."""

from collections import Counter
from collections.abc import Mapping
from functools import partial
from typing import NamedTuple

from nasclustergui.core.i18n import _, pgettext
from nasclustergui.core.units import DASH, NBSP, format_count, format_decimal
from nasclustergui.subsystems.ceph import badges
from nasclustergui.subsystems.ceph.failover_volumes import is_failover_image
from nasclustergui.subsystems.ceph.model import (
    CephState,
    DaemonKind,
    HealthCheck,
    Osd,
    Pool,
    RbdImage,
    TrashedImage,
)
from nasclustergui.subsystems.ceph.pools.description import failure_domain_of
from nasclustergui.subsystems.ceph.pools.groups import PoolGroup, PoolOrGroup, pools_of
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge


class DaemonEntry(NamedTuple):
    """A monitor, manager, metadata server or gateway."""

    name: str
    role: str
    node: str
    badge: StatusBadge
    detail: str


def health_check_columns() -> list[Column[HealthCheck]]:
    return [
        Column(_("Health check"), lambda check: check.code, ColumnKind.NAME, width=220, icon="stethoscope"),
        Column(_("Status"), badges.health_check_badge, ColumnKind.STATE, width=120),
        Column(_("Message"), lambda check: check.summary, width=STRETCH),
    ]


def osd_columns() -> list[Column[Osd]]:
    return [
        Column(_("Name"), lambda osd: osd.name, ColumnKind.NAME, width=STRETCH, icon="hard-drive"),
        Column(_("Status"), badges.osd_badge, ColumnKind.STATE, width=150),
        Column(_("Used"), _fill_level, ColumnKind.METER, width=140),
        Column(_("Raw size"), lambda osd: osd.size, ColumnKind.SIZE),
        Column("PGs", lambda osd: osd.pg_count, ColumnKind.COUNT, width=64),
        Column(_("Latency"), _latency_text, ColumnKind.NUMBER, sort_by=lambda osd: osd.latency_ms),
        Column(_("Device"), lambda osd: (", ".join(osd.devices), osd.device_class), width=140),
        Column(_("Weight"), lambda osd: format_decimal(osd.reweight, 2), ColumnKind.NUMBER, hide_below_width=900),
    ]


def _fill_level(item: Osd | PoolOrGroup) -> tuple[float, str] | None:
    return None if item.used_fraction is None else (item.used_fraction, badges.usage_bar_state(item.flags))


def _latency_text(osd: Osd) -> str | None:
    return None if osd.latency_ms is None else f"{format_count(osd.latency_ms)}{NBSP}ms"


def pool_columns(state: CephState) -> list[Column[PoolOrGroup]]:
    provisioned = Counter[str]()
    for image in state.images:
        provisioned[image.pool] += image.size or 0
    available_tip = _(
        "The space that clients can still use, given the redundancy, the fullest OSD and the quota. "
        "Pools share this space."
    )
    return [
        Column(_("Pool"), lambda pool: pool.name, ColumnKind.NAME, width=STRETCH, icon=_pool_icon),
        Column(_("Status"), partial(badges.pools_badge, state), ColumnKind.STATE, width=130),
        Column(_("Redundancy"), badges.data_redundancy_text, width=116, tip=_pool_sizes_text),
        Column(_("Failure domain"), partial(_failure_domains_text, state), width=116, hide_below_width=800),
        Column(_("Used"), _fill_level, ColumnKind.METER, width=130),
        Column(pgettext("pool", "Stored"), lambda pool: pool.stored, ColumnKind.SIZE),
        Column(_("Available"), lambda pool: pool.available_bytes, ColumnKind.SIZE, tip=lambda _pool: available_tip),
        Column(_("Provisioned"), lambda pool: provisioned.get(pool.name), ColumnKind.SIZE, hide_below_width=1000),
        Column(_("Quota"), _pool_quota, ColumnKind.SIZE, hide_below_width=1000),
        Column("PGs", lambda pool: pool.pg_num, ColumnKind.COUNT, width=64, hide_below_width=1100),
        Column(_("Application"), lambda pool: ", ".join(pool.applications) or None, hide_below_width=1200),
    ]


def _pool_icon(item: PoolOrGroup) -> str:
    return item.icon if isinstance(item, PoolGroup) else "database"


def _pool_sizes_text(item: PoolOrGroup) -> str:
    return f"size {item.size}, min_size {item.min_size}" if isinstance(item, Pool) else ""


def _pool_quota(item: PoolOrGroup) -> int | None:
    return (item.quota_bytes or None) if isinstance(item, Pool) else None


def _failure_domains_text(state: CephState, item: PoolOrGroup) -> str | None:
    domains = dict.fromkeys(failure_domain_of(state, pool) for pool in pools_of(item))
    return ", ".join(domain or DASH for domain in domains) if any(domains) else None


def image_columns(state: CephState, used_bytes: Mapping[str, int] | None = None) -> list[Column[RbdImage]]:
    """`used_bytes` has the usage of the images for which it was measured. Without it, there is no such column."""
    columns: list[Column[RbdImage]] = [
        Column(pgettext("RBD", "Image"), lambda image: image.spec, ColumnKind.NAME, width=STRETCH, icon="disc"),
        Column(_("Status"), partial(image_badge, state), ColumnKind.STATE, tip=partial(_image_remark, state)),
        Column(_("Size"), lambda image: image.size, ColumnKind.SIZE),
    ]
    if used_bytes is not None:
        columns.append(Column(_("Used"), lambda image: used_bytes.get(image.spec), ColumnKind.SIZE))
    return [
        *columns,
        Column(_("Snapshots"), lambda image: len(image.snapshots) or None, ColumnKind.COUNT),
        Column(_("Mapped on"), partial(_mappings_text, state), width=180),
        Column(_("Clone of"), lambda image: image.parent or None, width=160, hide_below_width=900),
    ]


def image_badge(state: CephState, image: RbdImage) -> StatusBadge:
    if state.image_stale_reason(image):
        return StatusBadge(DisplayState.STALE, _("Stale"))
    if image.error:
        return StatusBadge(DisplayState.WARNING, _("Unreadable"))
    if state.mappings_of(image.spec):
        return StatusBadge(DisplayState.OK, _("Mapped"))
    if image.is_locked:
        return StatusBadge(DisplayState.INFO, _("Locked"))
    return StatusBadge(DisplayState.STOPPED, _("Not mapped"))


def _image_remark(state: CephState, image: RbdImage) -> str:
    if error := state.image_stale_reason(image) or image.error:
        return error
    if is_failover_image(image.spec):
        return _("The disk of a failover volume. Its agents map it on one node at a time.")
    if image.is_locked and not state.mappings_of(image.spec):
        return _("Another client, such as a virtual machine, holds its lock.")
    return ""


def _mappings_text(state: CephState, image: RbdImage) -> str | None:
    return ", ".join(f"{mapping.node} {mapping.device}" for mapping in state.mappings_of(image.spec)) or None


def trash_columns() -> list[Column[TrashedImage]]:
    return [
        Column(pgettext("RBD", "Image"), lambda image: image.name, ColumnKind.NAME, width=STRETCH, icon="trash-2"),
        Column(_("Pool"), lambda image: image.pool, width=140),
        Column("ID", lambda image: image.id, ColumnKind.MONO, width=140),
        Column(_("Deleted"), lambda image: image.deleted_at or None, width=200),
    ]


def daemon_entries(state: CephState) -> list[DaemonEntry]:
    roles = {
        DaemonKind.MANAGER: _("Manager"),
        DaemonKind.METADATA_SERVER: _("Metadata server"),
        DaemonKind.GATEWAY: _("Object gateway"),
    }
    monitors = [
        DaemonEntry(f"mon.{monitor.name}", _("Monitor"), monitor.node, badges.monitor_badge(monitor), monitor.address)
        for monitor in state.monitors
    ]
    # A restarted gateway is listed twice for a while.
    others = {(daemon.full_name, daemon.node): daemon for daemon in state.daemons}
    return monitors + [
        DaemonEntry(
            daemon.full_name, roles[daemon.kind], daemon.node, badges.daemon_badge(daemon), daemon.file_system_or_zone
        )
        for daemon in others.values()
    ]


def daemon_columns() -> list[Column[DaemonEntry]]:
    return [
        Column(_("Name"), lambda daemon: daemon.name, ColumnKind.NAME, width=STRETCH, icon="server"),
        Column(_("Status"), lambda daemon: daemon.badge, ColumnKind.STATE, width=170),
        Column(_("Role"), lambda daemon: daemon.role, width=150),
        Column(_("Node"), lambda daemon: daemon.node or _("Not in profile"), width=130),
        Column(_("Details"), lambda daemon: daemon.detail or None, width=160),
    ]
