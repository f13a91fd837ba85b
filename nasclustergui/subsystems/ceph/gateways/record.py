"""The entries of the S3 setup in Ceph's config-key store."""

import json
from collections.abc import Mapping
from dataclasses import asdict, replace

from nasclustergui.core.errors import InvalidInput, UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.local.certificates import fingerprint, split_bundle
from nasclustergui.subsystems.ceph.client import CephClient
from nasclustergui.subsystems.ceph.gateways.model import (
    CertificateSource,
    GatewayCertificate,
    GatewayService,
    S3Settings,
)

PUBLIC_PREFIX = "nascluster/s3/"  # Nothing below it is secret.
SETTINGS_KEY = f"{PUBLIC_PREFIX}settings"
CHAIN_KEY = f"{PUBLIC_PREFIX}certificate"
PRIVATE_KEY = "rgw/cert/nascluster"  # The chain together with its private key. Only the gateways read it.
_LIST_NAMES = "config-key ls"  # "config-key exists" answers only with its exit status.


def read_gateway_service(client: CephClient, job: Job) -> GatewayService:
    """Raises NasError."""
    query = f"config-key dump {PUBLIC_PREFIX}"
    service = parse_gateway_service(client.query([query], job)[query])
    if service.settings is None:
        return service
    names = client.query([_LIST_NAMES], job)[_LIST_NAMES]
    return replace(service, lacks_private_key=PRIVATE_KEY not in names)


def parse_gateway_service(entries: Mapping[str, str]) -> GatewayService:
    """Raises UnexpectedOutput."""
    try:
        settings = _parse_settings(entries[SETTINGS_KEY]) if SETTINGS_KEY in entries else None
        certificate = parse_chain(entries[CHAIN_KEY].encode()) if CHAIN_KEY in entries else None
    except (ValueError, TypeError, LookupError, AttributeError, InvalidInput) as error:
        text = _("The entries below {prefix} in Ceph's config-key store cannot be parsed.")
        hint = _("Delete them with “ceph config-key rm”, then set up S3 again.")
        raise UnexpectedOutput(text.format(prefix=PUBLIC_PREFIX), hint=hint, details=repr(error)) from error
    if settings is None:
        return GatewayService(certificate=certificate, is_loaded=True)
    is_public = settings.certificate_source is CertificateSource.PUBLIC_CA
    return GatewayService(
        url=settings.url,
        ca_certificate=certificate.root if certificate and not is_public else "",
        settings=settings,
        certificate=certificate,
        is_loaded=True,
    )


def format_settings(settings: S3Settings) -> str:
    return json.dumps(asdict(settings))


def parse_chain(pem: bytes) -> GatewayCertificate:
    chain = split_bundle(pem)
    return GatewayCertificate(
        names=chain[0].alt_names,
        issuer=chain[0].issuer,
        expires=min(link.not_after for link in chain),
        fingerprint=fingerprint(pem),
        root=chain[-1].pem.decode(),
    )


def _parse_settings(text: str) -> S3Settings:
    data = json.loads(text)
    return S3Settings(
        gateways=tuple(map(str, data["gateways"])),
        address=str(data["address"]),
        port=int(data["port"]),
        gateway_port=int(data["gateway_port"]),
        has_balancer=bool(data["has_balancer"]),
        dns_name=str(data["dns_name"]),
        certificate_source=CertificateSource(data["certificate_source"]),
    )
