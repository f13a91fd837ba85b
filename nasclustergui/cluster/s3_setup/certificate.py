"""The steps that put the gateways' certificate into Ceph. No I/O."""

from collections.abc import Iterator, Sequence

from nasclustergui.cluster.s3_setup.model import S3Facts, S3SetupSpec
from nasclustergui.cluster.s3_setup.settings import is_dns_name
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.ip_addresses import is_loopback
from nasclustergui.core.plan import Consequence, Step
from nasclustergui.core.units import format_date
from nasclustergui.local.authority import missing_authority_error
from nasclustergui.local.certificates import names_cover_host
from nasclustergui.local.server_certificate import ServerCertificate
from nasclustergui.machines.files import NO_BACKUP, replace_file_step
from nasclustergui.session import certificate_steps as authority_steps
from nasclustergui.subsystem import LifecycleSteps
from nasclustergui.subsystems.ceph.gateways.health import certificate_severity
from nasclustergui.subsystems.ceph.gateways.model import CertificateSource, GatewayCertificate, S3Settings
from nasclustergui.subsystems.ceph.gateways.record import parse_chain
from nasclustergui.subsystems.ceph.gateways.steps import STAGED_CERTIFICATE, store_certificate_step


def certificate_change(facts: S3Facts, spec: S3SetupSpec, settings: S3Settings, nodes: Sequence[str]) -> LifecycleSteps:
    """Return no steps if the certificate stays. `nodes` are the reachable ones with a gateway. Raises InvalidInput."""
    service = facts.ceph.gateway_service
    current = None if service.lacks_private_key else service.certificate
    if spec.uses_cluster_ca:
        is_needed = spec.renew or current is None or _needs_new_certificate(facts, settings, nodes)
        return _issue(facts, settings, nodes[0]) if is_needed else LifecycleSteps()
    supplied = parse_chain(spec.certificate.chain_pem) if spec.certificate else current
    if supplied is None or certificate_severity(supplied) is Severity.CRITICAL:
        raise InvalidInput(_("Choose the certificate file."), field="certificate")
    require_name(supplied, settings)
    warnings = tuple(_expiry_warning(supplied))
    if spec.certificate is None or supplied == current:
        return LifecycleSteps(consequences=warnings)
    trust = () if spec.certificate.is_publicly_trusted else tuple(_trust_note(facts, supplied.root))
    return LifecycleSteps(_upload_steps(spec.certificate, nodes[0]), (*warnings, *trust))


def _needs_new_certificate(facts: S3Facts, settings: S3Settings, nodes: Sequence[str]) -> bool:
    current = facts.ceph.gateway_service.certificate
    if current is None or not _is_from_cluster_ca(facts) or certificate_severity(current) is not Severity.OK:
        return True
    hosts = (settings.host, settings.address, *(facts.machines[node].address for node in nodes))
    return not all(names_cover_host(current.names, host) for host in hosts)


def _is_from_cluster_ca(facts: S3Facts) -> bool:
    return facts.settings is not None and facts.settings.certificate_source is CertificateSource.CLUSTER_CA


def _issue(facts: S3Facts, settings: S3Settings, node: str) -> LifecycleSteps:
    """Name all Ceph nodes, so that a further gateway needs no new certificate."""
    addresses = (facts.machines[name].address for name in facts.gateway_nodes)
    hosts = [settings.host, settings.address]
    hosts += (address for address in addresses if not is_loopback(address))
    hosts += filter(is_dns_name, facts.gateway_nodes)
    issue = authority_steps.issue_server_certificate(node, STAGED_CERTIFICATE, tuple(dict.fromkeys(hosts)))
    steps = (issue, store_certificate_step(node))
    trust = tuple(_trust_note(facts, facts.ca_certificate))
    if facts.ca_certificate:
        return LifecycleSteps(steps, trust)
    if facts.profile.etcd.ca or _is_from_cluster_ca(facts):  # A second CA would take the place of the cluster's.
        error = missing_authority_error()
        hint = _("Use your own certificate, or import the CA: nasclustergui certificates import-ca CERTIFICATE KEY")
        raise InvalidInput(str(error), field="certificate", hint=hint)
    reminder = authority_steps.backup_reminder(facts.profile)
    return LifecycleSteps((authority_steps.create_authority(), *steps), (reminder, *trust))


def _upload_steps(certificate: ServerCertificate, node: str) -> tuple[Step, ...]:
    upload = replace_file_step(
        node,
        _("Upload the certificate and its key"),
        STAGED_CERTIFICATE,
        certificate.chain_pem,
        secret=certificate.key,
        backup_suffix=NO_BACKUP,
        show_content=False,
    )
    return (upload, store_certificate_step(node))


def require_name(certificate: GatewayCertificate, settings: S3Settings) -> None:
    if names_cover_host(certificate.names, settings.host):
        return
    if certificate.names:
        hint = _("It is valid for {names}. Enter one of them as the DNS name, or choose another certificate.")
    else:
        hint = _("It has no subject alternative names, and clients ignore its common name.")
    text = _("The certificate is not valid for {host}.").format(host=settings.host)
    raise InvalidInput(text, field="certificate", hint=hint.format(names=summarize_names(certificate.names)))


def _expiry_warning(certificate: GatewayCertificate) -> Iterator[Consequence]:
    if certificate_severity(certificate) is not Severity.OK:
        title = _("The S3 certificate expires on {day}").format(day=format_date(certificate.expires))
        yield Consequence(Severity.WARN, title, _("Set up S3 again with a new certificate."))


def _trust_note(facts: S3Facts, root: str) -> Iterator[Consequence]:
    current = facts.ceph.gateway_service.certificate
    text = _("It is part of the connection settings of each S3 user.")
    if current is None or facts.settings is None:
        yield Consequence(Severity.INFO, _("Clients need the CA certificate"), text)
    elif current.root != root:
        yield Consequence(Severity.WARN, _("Clients need another CA certificate from now on"), text)
