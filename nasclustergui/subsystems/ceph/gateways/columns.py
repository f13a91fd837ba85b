"""The gateways and their endpoint, for both the window and the command line."""

from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.core.units import format_date
from nasclustergui.subsystems.ceph.gateways.model import Gateway, GatewayService
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind
from nasclustergui.ui.theme.states import DisplayState
from nasclustergui.ui.theme.status_badge import StatusBadge


def gateway_columns() -> list[Column[Gateway]]:
    return [
        Column(_("Name"), lambda gateway: gateway.full_name, ColumnKind.NAME, width=STRETCH, icon="globe"),
        Column(_("Status"), gateway_badge, ColumnKind.STATE, width=150),
        Column(_("Node"), lambda gateway: gateway.node, width=140),
        Column(_("Address"), _addresses_text, ColumnKind.MONO, width=200),
        Column(_("Managed by"), lambda gateway: _("S3 setup") if gateway.is_managed else _("Another tool"), width=160),
    ]


def certificate_text(service: GatewayService) -> str:
    """Return the sentences about the endpoint's certificate, and about a record that could not be read."""
    certificate = service.certificate
    if certificate is None:
        return service.error
    text = _("Certificate for {names}, issued by “{issuer}” and valid until {day}.").format(
        names=summarize_names(certificate.names), issuer=certificate.issuer, day=format_date(certificate.expires)
    )
    return join_sentences(text, service.error)


def gateway_badge(gateway: Gateway) -> StatusBadge:
    if gateway.is_listed:
        return StatusBadge(DisplayState.INFO, _("Registered"))  # Only a probe can tell whether it answers.
    return StatusBadge(DisplayState.WARNING, _("Not running"))


def _addresses_text(gateway: Gateway) -> str:
    return ", ".join(join_host_port(host, port) for host, port in gateway.addresses)


def gateway_key(gateway: Gateway) -> str:
    """Gateways that were set up by hand may have the same name on several nodes."""
    return gateway.name if gateway.is_managed else f"{gateway.name}@{gateway.node}"
