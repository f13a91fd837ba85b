"""The problems of the S3 endpoint: missing gateways and an expiring certificate."""

from collections.abc import Iterator

from nasclustergui.core.clock import wall_time
from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.units import format_date
from nasclustergui.subsystems.ceph.gateways.daemons import all_gateways, has_setup_name, managed_gateways
from nasclustergui.subsystems.ceph.gateways.model import (
    RENEWAL_SECONDS,
    SETUP_ACTION,
    CertificateSource,
    GatewayCertificate,
    S3Settings,
)
from nasclustergui.subsystems.ceph.model import CephState


def problems(state: CephState) -> Iterator[Problem]:
    service = state.gateway_service
    if service.error and any(has_setup_name(gateway.name) for gateway in all_gateways(state)):
        title = _("The settings of the S3 endpoint cannot be read")
        yield Problem("ceph/s3/settings", Severity.WARN, title, service.error, action=_show_action(), subject="S3")
    if service.is_loaded:
        yield from _leftover_problems(state)
    if service.settings is not None:
        yield from _gateway_problems(state, service.settings)
    if service.settings is not None and service.certificate is not None:
        yield from _certificate_problems(service.settings, service.certificate)
    if service.lacks_private_key:
        yield Problem(
            key="ceph/s3/private-key",
            severity=Severity.WARN,
            title=_("The S3 certificate is missing from Ceph"),
            text=_("The running gateways keep serving, but none could start again."),
            advice=(_("Set up S3 again with a new certificate."),),
            action=_setup_action(),
            subject="S3",
        )


def certificate_severity(certificate: GatewayCertificate) -> Severity:
    remaining = certificate.expires - wall_time()
    if remaining <= 0:
        return Severity.CRITICAL
    return Severity.WARN if remaining <= RENEWAL_SECONDS else Severity.OK


def _show_action() -> Action:
    return Action("ceph.gateways", subject="", label=_("Show details"))


def _setup_action() -> Action:
    return Action(SETUP_ACTION, subject="", label=_("Set up S3…"))


def _gateway_problems(state: CephState, settings: S3Settings) -> Iterator[Problem]:
    gateways = managed_gateways(state)
    running = [gateway for gateway in gateways if gateway.is_listed]
    advice = (_("Check the gateway's log. Set up S3 again to start it, or to finish an interrupted setup."),)
    if not running:
        yield Problem(
            key="ceph/s3/no-gateway",
            fails_clients=True,
            severity=Severity.CRITICAL,
            title=_("No S3 gateway is running"),
            text=_("Clients of {url} get no answer.").format(url=settings.url),
            advice=advice,
            action=_setup_action(),
            subject="S3",
            caused_by_nodes=tuple(gateway.node for gateway in gateways),
        )
        return
    if not settings.has_balancer:
        text = _("Without a load balancer, its clients get no answer.")
    elif len(running) == 1:
        text = _("Only the gateway on {node} is left. If it fails too, S3 is unavailable.").format(node=running[0].node)
    else:
        text = _("The other gateways serve its clients.")
    for gateway in gateways:
        if not gateway.is_listed:
            yield Problem(
                key=f"ceph/s3/gateway/{gateway.name}",
                severity=Severity.WARN if settings.has_balancer else Severity.CRITICAL,
                title=_("The S3 gateway on {node} is not running").format(node=gateway.node),
                text=text,
                advice=advice,
                action=_setup_action(),
                subject=gateway.node,
                silenced_with_nodes=(gateway.node,),
                caused_by_nodes=(gateway.node,),
            )


def _leftover_problems(state: CephState) -> Iterator[Problem]:
    """Report the unit of a gateway that was removed while its node was offline."""
    enabled_units = {unit for host in state.hosts if not host.error for unit in host.gateway_units}
    for gateway in all_gateways(state):
        if has_setup_name(gateway.name) and not gateway.is_managed and f"{gateway.unit}.service" in enabled_units:
            yield Problem(
                key=f"ceph/s3/leftover/{gateway.name}",
                severity=Severity.WARN,
                title=_("A removed S3 gateway is still enabled on {node}").format(node=gateway.node),
                advice=(_("Run “systemctl disable --now {unit}” there.").format(unit=gateway.unit),),
                action=_show_action(),
                subject=gateway.node,
            )


def _certificate_problems(settings: S3Settings, certificate: GatewayCertificate) -> Iterator[Problem]:
    severity = certificate_severity(certificate)
    if severity is Severity.OK:
        return
    if severity is Severity.CRITICAL:
        key = "ceph/s3/certificate/expired"
        title = _("The S3 certificate expired on {day}")
        text = _("Clients refuse TLS connections to {nodes}.")
    else:
        key = "ceph/s3/certificate/expiring"
        title = _("The S3 certificate expires on {day}")
        text = _("After that, clients refuse TLS connections to {nodes}.")
    if settings.certificate_source is CertificateSource.CLUSTER_CA:
        advice = _("Set up S3 again to renew it.")
    else:
        advice = _("Set up S3 again with a new certificate.")
    yield Problem(
        key=key,
        severity=severity,
        title=title.format(day=format_date(certificate.expires)),
        text=text.format(nodes=settings.url),
        advice=(advice,),
        action=_setup_action(),
        subject="S3",
    )
