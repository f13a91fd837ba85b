"""The postconditions of certificate steps. An empty node name stands for this workstation."""

from contextlib import closing
from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.clock import wall_time
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step, location_label
from nasclustergui.local import authority, certificates
from nasclustergui.local.files import read_file
from nasclustergui.session.certificate_driver import CertificateDriver, with_etcd_access
from nasclustergui.session.session import Session

_EXPIRY_TOLERANCE = 3600.0  # Seconds that may pass between signing a certificate and verifying its expiry.


@dataclass(frozen=True)
class AuthorityStored(Check[CertificateDriver], postcondition="authority"):
    def find_difference(self, driver: CertificateDriver, step: Step, job: Job) -> str:
        is_stored = driver.authority.exists() and certificates.is_encrypted(read_file(driver.authority.key_file))
        return "" if is_stored else str(authority.missing_authority_error())


@dataclass(frozen=True)
class ProfileHasEtcdAccess(Check[CertificateDriver], postcondition="connected"):
    endpoints: tuple[str, ...]

    def find_difference(self, driver: CertificateDriver, step: Step, job: Job) -> str:
        stored = driver.session.read_stored_profile()
        if with_etcd_access(stored, self.endpoints) == stored:
            return ""
        return _("The profile file does not contain the change “{change}”.").format(change=" ".join(self.endpoints))


@dataclass(frozen=True)
class EtcdAcceptsWorkstation(Check[CertificateDriver], postcondition="accepted"):
    def find_difference(self, driver: CertificateDriver, step: Step, job: Job) -> str:
        with closing(Session(driver.session.read_stored_profile(), driver.session.credentials)) as fresh:
            fresh.etcd_client().count_and_revision("/cluster/", job=job)
        return ""


@dataclass(frozen=True)
class HasNewCertificate(Check[CertificateDriver], postcondition="new"):
    """The file has a newly signed certificate, or the current CA certificate."""

    node: str
    path: str

    def find_difference(self, driver: CertificateDriver, step: Step, job: Job) -> str:
        pem = driver.read_pem(self.node, self.path, job)
        ca = driver.authority.load_certificate()
        earliest_expiry = wall_time() + authority.CERTIFICATE_LIFETIME - _EXPIRY_TOLERANCE
        if certificates.is_authority(pem):
            is_new = ca.pem in pem and ca.not_after >= earliest_expiry
        else:
            expiry = certificates.parse_certificate(pem).not_after
            is_new = certificates.is_signed_by(pem, ca.pem) and expiry >= min(earliest_expiry, ca.not_after)
        text = _("{file} on {node} does not contain the new certificate.")
        return "" if is_new else text.format(file=self.path, node=location_label(self.node))


@dataclass(frozen=True)
class CertificateServed(Check[CertificateDriver], postcondition="served"):
    node: str
    path: str
    url: str

    def find_difference(self, driver: CertificateDriver, step: Step, job: Job) -> str:
        from nasclustergui.remote.etcd.certs import fetch_served_certificate  # Imports gRPC.

        served = fetch_served_certificate(self.url)
        if served is None:
            return _("{url} is not responding.").format(url=self.url)
        if certificates.certificate_blocks(served.pem) in driver.read_pem(self.node, self.path, job):
            return ""
        return _("{url} still serves another certificate.").format(url=self.url)
