"""Verify the record of the S3 setup, and that its gateways answer."""

from dataclasses import dataclass

from nasclustergui.core.check import Check
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.subsystems.ceph.gateways.endpoints import LOOPBACK, certificate_probe, request_probe
from nasclustergui.subsystems.ceph.gateways.model import GatewayCertificate, S3Settings
from nasclustergui.subsystems.ceph.gateways.read import first_failure
from nasclustergui.subsystems.ceph.gateways.record import read_gateway_service
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import DaemonKind


@dataclass(frozen=True)
class GatewayAnswers(Check[CephManager], postcondition="s3.gateway-answers"):
    """The gateway on the step's node serves the current certificate, and answers a request from its pools."""

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        settings, certificate = _read_record(manager, job)
        probes = [
            request_probe(LOOPBACK, settings.gateway_port, settings, certificate),
            certificate_probe(LOOPBACK, settings.gateway_port, certificate),
        ]
        return first_failure(manager.nodes[step.node], probes, job)


@dataclass(frozen=True)
class EndpointAnswers(Check[CephManager], postcondition="s3.endpoint-answers"):
    """A client on the node gets an S3 answer from the endpoint, and can verify its certificate."""

    node: str

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        settings, certificate = _read_record(manager, job)
        probe = request_probe(settings.address, settings.port, settings, certificate)
        return first_failure(manager.nodes[self.node], [probe], job)


@dataclass(frozen=True)
class GatewaysListed(Check[CephManager], postcondition="s3.gateways-listed"):
    names: tuple[str, ...]

    def find_difference(self, manager: CephManager, step: Step, job: Job) -> str:
        listed = {daemon.name.removeprefix("rgw.") for daemon in manager.read(job).daemons_of(DaemonKind.GATEWAY)}
        missing = ", ".join(name for name in self.names if name not in listed)
        return _("Ceph does not list {names}.").format(names=missing) if missing else ""


def _read_record(manager: CephManager, job: Job) -> tuple[S3Settings, GatewayCertificate]:
    service = read_gateway_service(manager.client, job)
    if service.settings is None or service.certificate is None:
        raise NasError(_("S3 is not set up."))
    return service.settings, service.certificate
