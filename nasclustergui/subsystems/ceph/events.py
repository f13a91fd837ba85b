"""What has changed in Ceph between two readings. Health checks reach the timeline as problems."""

from collections.abc import Iterator

from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.units import format_size
from nasclustergui.subsystems.ceph.badges import redundancy_text
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind


def events(before: CephState, state: CephState) -> tuple[Event, ...]:
    return tuple(
        Event(state.read_at, severity, title.format(names=summarize_names(sorted(names))), subject="Ceph")
        for severity, title, names in _changes(before, state)
        if names
    )


def _changes(before: CephState, state: CephState) -> Iterator[tuple[Severity, str, set[str]]]:
    """Yield each kind of change with the names of the objects that it applies to."""
    earlier = {osd.id: osd for osd in before.osds}
    existing = [osd for osd in state.osds if osd.id in earlier]
    started_or_stopped = [osd for osd in existing if osd.is_up != earlier[osd.id].is_up]
    marked_in_or_out = [osd for osd in existing if osd.is_in != earlier[osd.id].is_in]
    yield (
        Severity.WARN,
        _("Ceph marked {names} down"),
        {osd.name for osd in started_or_stopped if not osd.is_up},
    )
    yield Severity.OK, _("Ceph marked {names} up"), {osd.name for osd in started_or_stopped if osd.is_up}
    yield Severity.INFO, _("Ceph marked {names} out"), {osd.name for osd in marked_in_or_out if not osd.is_in}
    yield Severity.INFO, _("Ceph marked {names} in"), {osd.name for osd in marked_in_or_out if osd.is_in}
    yield Severity.INFO, _("Added to Ceph: {names}"), _object_names(state) - _object_names(before)
    yield Severity.INFO, _("Removed from Ceph: {names}"), _object_names(before) - _object_names(state)
    yield Severity.INFO, _("{names} became Ceph's active manager"), _active_managers(state) - _active_managers(before)


def _object_names(state: CephState) -> set[str]:
    return {osd.name for osd in state.osds} | {_("pool {name}").format(name=pool.name) for pool in state.pools}


def _active_managers(state: CephState) -> set[str]:
    return {daemon.full_name for daemon in state.daemons_of(DaemonKind.MANAGER) if daemon.status == "active"}


def settings(state: CephState) -> dict[str, str]:
    values = {_("Flags"): ", ".join(sorted(state.flags))}
    for pool in state.pools:
        pool_values = {_("Redundancy"): redundancy_text(pool), _("Quota"): format_size(pool.quota_bytes or None)}
        values |= {f"{pool.name}: {name}": value for name, value in pool_values.items()}
    return values
