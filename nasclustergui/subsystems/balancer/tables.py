"""Text tables of frontends, queues and certificates, for the command line and the window."""

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.units import DASH, format_count, format_date, format_duration, format_size
from nasclustergui.subsystems.balancer.certificates import expiry_severity
from nasclustergui.subsystems.balancer.model import BackendServer, Balancer, BalancerState, ServerStatus

TextTable = list[tuple[str, ...]]


def frontends_table(state: BalancerState) -> TextTable:
    headers = (_("Frontend"), _("Address"), _("Status"), _("Sessions"), _("Session limit"), _("Rate"), _("Requests"))
    rows: TextTable = [(*headers, _("Denied"), _("Bad requests"), _("Received"), _("Sent"))]
    for frontend in state.frontends:
        values: tuple[str, ...] = (
            format_count(frontend.sessions),
            _limit_text(frontend.limit),
            f"{format_count(frontend.rate)}/s",
            format_count(frontend.requests),
            format_count(frontend.denied),
            format_count(frontend.request_errors),
            format_size(frontend.bytes_in),
            format_size(frontend.bytes_out),
        )
        if not frontend.status:
            values = (DASH,) * len(values)
        rows.append((frontend.name, ", ".join(frontend.binds) or DASH, frontend.status or _("Not running"), *values))
    return rows


def queues_table(state: BalancerState) -> TextTable:
    headers = (_("Load balancer / server"), _("Queued"), _("Max queue"), _("Sessions"), _("Session limit"))
    rows: TextTable = [(*headers, _("Retries"), _("Redispatches"), _("Downtime"))]
    for balancer in state.balancers:
        rows.append(_queue_row(balancer.name, balancer, is_loaded=balancer.is_loaded))
        for server in balancer.servers:
            rows.append(
                _queue_row(
                    f"{balancer.name}/{server.name}", server, is_loaded=server.status is not ServerStatus.NOT_LOADED
                )
            )
    return rows


def _queue_row(name: str, item: Balancer | BackendServer, *, is_loaded: bool) -> tuple[str, ...]:
    values = (
        format_count(item.queued),
        format_count(item.queue_peak),
        format_count(item.sessions),
        _limit_text(item.limit) if isinstance(item, BackendServer) else DASH,  # a backend's `fullconn` is not a limit
        format_count(item.retries),
        format_count(item.redispatches),
        format_duration(item.downtime) if item.downtime else DASH,
    )
    return (name, *values) if is_loaded else (name, *[DASH] * len(values))


def _limit_text(sessions: int) -> str:
    return format_count(sessions) if sessions else DASH


def certificates_table(state: BalancerState) -> TextTable:
    labels = {Severity.OK: _("Valid"), Severity.WARN: _("Expires soon"), Severity.CRITICAL: _("Expired")}
    rows: TextTable = [(_("File"), _("Node"), _("Subject"), _("Status"), _("Expires"))]
    for certificate in sorted(state.certificates, key=lambda certificate: certificate.expires):
        status = labels[expiry_severity(certificate)]
        rows.append(
            (certificate.path, certificate.node, certificate.subject or DASH, status, format_date(certificate.expires))
        )
    return rows
