"""The S3 endpoint and its gateways, as the S3 setup records them in Ceph."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from enum import StrEnum

from nasclustergui.core.ip_addresses import join_host_port

PACKAGE = "radosgw"
GATEWAY_GROUP = "nascluster"  # The gateways of the S3 setup are called "nascluster.NODE".
SETUP_ACTION = "s3.setup"
REMOVE_GATEWAY_ACTION = "s3.remove-gateway"
HTTPS_PORT = 443
DEFAULT_GATEWAY_PORT = 7443
PROBE_TIMEOUT = 10.0  # Seconds
RENEWAL_SECONDS = 30 * 86400.0  # How long before its expiry the certificate is reported and renewed


class CertificateSource(StrEnum):
    CLUSTER_CA = "cluster-ca"
    PRIVATE_CA = "private-ca"
    PUBLIC_CA = "public-ca"  # One that the operating system trusts


@dataclass(frozen=True)
class S3Settings:
    """The choices of the S3 setup.

    Attributes:
        gateways: Their names, such as "nascluster.node1".
        address: The virtual IP or, without a load balancer, the address of the first gateway.
        port: The port at that address.
    """

    gateways: tuple[str, ...]
    address: str
    port: int = HTTPS_PORT
    gateway_port: int = DEFAULT_GATEWAY_PORT
    has_balancer: bool = True
    dns_name: str = ""
    certificate_source: CertificateSource = CertificateSource.CLUSTER_CA

    @property
    def host(self) -> str:
        """The name or address for which clients verify the certificate."""
        return self.dns_name or self.address

    @property
    def url(self) -> str:
        return "https://" + join_host_port(self.host, self.port).removesuffix(f":{HTTPS_PORT}")


@dataclass(frozen=True)
class GatewayCertificate:
    """The certificate that the gateways load when they start.

    Attributes:
        expires: The Unix time at which the first certificate of its chain expires.
        fingerprint: Its SHA-256 checksum.
        root: The PEM certificate at the end of its chain.
    """

    names: tuple[str, ...]
    issuer: str
    expires: float
    fingerprint: str
    root: str


@dataclass(frozen=True)
class GatewayService:
    """What the S3 setup has recorded in Ceph. Of gateways that were set up otherwise, only `dns_names` is known.

    Attributes:
        url: The endpoint that clients use, such as "https://s3.example.org" or "https://192.0.2.10:8443".
        ca_certificate: The PEM certificate with which clients verify it; "" if they trust it already.
        error: Why the record could not be read. The other fields are then from the last time it could.
        dns_names: For the other gateways, by name without "rgw.", the rgw_dns_name in Ceph's configuration database.
        lacks_private_key: Whether the entry from which the gateways load their certificate and key is gone.
    """

    url: str = ""
    ca_certificate: str = ""
    settings: S3Settings | None = None
    certificate: GatewayCertificate | None = None
    is_loaded: bool = False
    error: str = ""
    dns_names: Mapping[str, str] = field(default_factory=dict)
    lacks_private_key: bool = False


@dataclass(frozen=True)
class Gateway:
    """An object gateway that Ceph lists, that has an enabled unit, or that the S3 setup has recorded.

    Attributes:
        name: Without "rgw.".
        addresses: The hosts and ports at which it listens, if Ceph lists it.
        is_managed: Whether it belongs to the S3 setup. Others are never changed.
    """

    name: str
    node: str
    is_listed: bool = False
    is_managed: bool = False
    addresses: tuple[tuple[str, int], ...] = ()

    @property
    def full_name(self) -> str:
        return f"rgw.{self.name}"

    @property
    def entity(self) -> str:
        """The name of its key."""
        return f"client.{self.full_name}"

    @property
    def unit(self) -> str:
        """The systemd unit of a managed gateway."""
        return f"ceph-radosgw@{self.full_name}"
