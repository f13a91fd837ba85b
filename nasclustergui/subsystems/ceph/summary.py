"""The cluster's key figures as text, for the Health tab and `ceph status`."""

from collections import Counter
from typing import NamedTuple

from nasclustergui.core.i18n import _
from nasclustergui.core.units import estimate_text, format_byte_rate, format_count, format_percent, format_size
from nasclustergui.subsystems.ceph.model import CephState, DaemonKind, HealthStatus, Recovery
from nasclustergui.ui.theme.states import DisplayState

_HEALTH_STATES = {HealthStatus.WARNING: DisplayState.WARNING, HealthStatus.ERROR: DisplayState.CRITICAL}


class Figure(NamedTuple):
    """A named value. `display_state` is set if it needs attention."""

    name: str
    value: str
    display_state: str = ""


class RawUsage(NamedTuple):
    used: int
    total: int


def raw_usage(state: CephState) -> RawUsage | None:
    """Return the bytes of the OSDs that are in and report them, or None if none does."""
    osds = [osd for osd in state.osds if osd.is_in]
    total = sum(osd.size or 0 for osd in osds)
    if state.statistics_error or not total:
        return None
    return RawUsage(used=sum(osd.used or 0 for osd in osds), total=total)


def _warn_if(condition: object) -> str:
    return DisplayState.WARNING if condition else ""


def osds_up_text(up: int, total: int) -> str:
    return _("{up} of {total} up").format(up=format_count(up), total=format_count(total))


def cluster_figures(state: CephState) -> list[Figure]:
    voting = sum(monitor.in_quorum for monitor in state.monitors)
    quorum = _("{online} of {total} in quorum").format(online=voting, total=len(state.monitors))
    manager = next((daemon.name for daemon in state.daemons_of(DaemonKind.MANAGER) if daemon.status == "active"), "")
    up = len(state.running_osd_ids)
    figures = [
        Figure(_("Status"), state.health.value, _HEALTH_STATES.get(state.health, "")),
        Figure(_("Monitors"), quorum, _warn_if(voting < len(state.monitors))),
        Figure(_("Manager"), manager or _("none active"), _warn_if(state.statistics_error)),
        Figure("OSDs", osds_up_text(up, len(state.osds)), _warn_if(up < len(state.osds))),
    ]
    if usage := raw_usage(state):
        used = _("{used} of {total}").format(used=format_size(usage.used), total=format_size(usage.total))
        figures.append(Figure(_("Raw usage"), used))
    if state.flags:
        figures.append(Figure(_("Flags"), ", ".join(sorted(state.flags)), DisplayState.WARNING))
    return figures


def placement_counts(state: CephState) -> dict[str, int]:
    """Count the placement groups by state, such as "active+clean", the most frequent first."""
    counts = Counter[str]()
    for groups in state.placement_groups:
        counts[groups.state_name] += groups.count
    return dict(counts.most_common())


def placement_figures(state: CephState) -> list[Figure]:
    if state.statistics_error:
        return [Figure("PGs", _("Unknown"), DisplayState.WARNING)]
    clean = {groups.state_name for groups in state.placement_groups if groups.is_clean and not groups.is_stuck}
    counts = placement_counts(state)
    figures = [Figure(name, format_count(number), _warn_if(name not in clean)) for name, number in counts.items()]
    return figures or [Figure("PGs", format_count(0))]


def activity_figures(state: CephState) -> list[Figure]:
    if state.statistics_error:
        return [Figure(_("Throughput"), _("Unknown"), DisplayState.WARNING)]
    clients = state.client_io
    figures = [
        Figure(
            _("Client reads"),
            f"{format_byte_rate(clients.read_bytes_per_second)} · {format_count(clients.read_iops)} IOPS",
        ),
        Figure(
            _("Client writes"),
            f"{format_byte_rate(clients.write_bytes_per_second)} · {format_count(clients.write_iops)} IOPS",
        ),
    ]
    return figures + _recovery_figures(state.recovery)


def _recovery_figures(recovery: Recovery) -> list[Figure]:
    if not recovery.pending_objects:
        return []
    pending = Figure(_("Objects to recover"), format_count(recovery.pending_objects))
    if recovery.seconds_left_estimates is None:
        return [pending, Figure(_("Recovery"), _("not progressing"), DisplayState.WARNING)]
    progress = format_byte_rate(recovery.bytes_per_second)
    if recovery.progress:
        progress = f"{format_percent(100 * recovery.progress)} · {progress}"
    return [
        pending,
        Figure(_("Progress"), progress),
        Figure(_("Time left"), estimate_text(*recovery.seconds_left_estimates)),
    ]
