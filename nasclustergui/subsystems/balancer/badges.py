"""The status badges of load balancers and their servers."""

from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_count, format_duration
from nasclustergui.subsystems.balancer.health import describe_failure
from nasclustergui.subsystems.balancer.model import (
    SERVING_STATUSES,
    BackendServer,
    Balancer,
    ServerStatus,
)
from nasclustergui.ui.theme.status_badge import StatusBadge

_BADGES = {
    ServerStatus.UP: StatusBadge("ok", "UP"),
    ServerStatus.DOWN: StatusBadge("critical", "DOWN"),
    ServerStatus.DRAIN: StatusBadge("drain", "DRAIN"),
    ServerStatus.NOLB: StatusBadge("drain", "NOLB"),
    ServerStatus.MAINT: StatusBadge("maint", "MAINT"),
}


def status_badge(status: ServerStatus) -> StatusBadge:
    """Return the badge for a server status, using HAProxy's own term where there is one."""
    unknown = _("Not checked") if status is ServerStatus.UNCHECKED else _("Not running")
    return _BADGES.get(status) or StatusBadge("unknown", unknown)


def server_badge(server: BackendServer) -> StatusBadge:
    state, text, _detail = status_badge(server.status)
    since = format_duration(round(server.seconds_in_status)) if server.seconds_in_status is not None else ""
    if server.differing_statuses:
        others = (f"{status_badge(other).label} · {host}" for host, other in server.differing_statuses.items())
        return StatusBadge("warn" if server.status in SERVING_STATUSES else state, text, ", ".join(others))
    if server.status is ServerStatus.DOWN or server.is_unresolved:
        return StatusBadge(state, text, ", ".join(filter(None, (describe_failure(server), since))))
    if server.status is ServerStatus.DRAIN:
        sessions_left = ngettext("{n} session left", "{n} sessions left", server.sessions).format(
            n=format_count(server.sessions)
        )
        return StatusBadge(state, text, sessions_left)
    if server.status in SERVING_STATUSES and not server.is_serving:
        return StatusBadge("drain", text, _("weight 0: no new clients"))
    return StatusBadge(state, text, since)


def balancer_badge(balancer: Balancer) -> StatusBadge:
    """Return a badge with the worst status of the servers, and how many of them are serving.

    The table reuses it until one of the fields in `_server_health` changes.
    """
    n = len(balancer.servers)
    statuses = [server.status for server in balancer.servers]
    if not n:
        return StatusBadge("warn", _("No servers"))
    if not balancer.is_loaded:
        return StatusBadge("unknown", _("Not running"))
    serving = len(balancer.serving_servers)
    text = ngettext("{up} of {n} server", "{up} of {n} servers", n).format(up=serving, n=n)
    if not serving:
        return StatusBadge("critical", text)
    if ServerStatus.DOWN in statuses or ServerStatus.NOT_LOADED in statuses or balancer.unresolved_servers:
        return StatusBadge("warn", text)
    if draining := n - serving - statuses.count(ServerStatus.MAINT):
        return StatusBadge(
            "drain",
            ngettext("{draining} of {n} is draining", "{draining} of {n} are draining", draining).format(
                draining=draining, n=n
            ),
        )
    if in_maintenance := statuses.count(ServerStatus.MAINT):
        return StatusBadge("maint", text, _("{n} in maintenance").format(n=in_maintenance))
    return StatusBadge("warn" if any(server.differing_statuses for server in balancer.servers) else "ok", text)
