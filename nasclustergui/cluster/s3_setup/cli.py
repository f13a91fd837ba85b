"""The handlers of `ceph s3 setup` and `ceph s3 gateway remove`."""

from argparse import Namespace
from dataclasses import replace
from functools import partial

from nasclustergui.cluster.s3_setup.model import S3Facts, S3SetupSpec
from nasclustergui.cluster.s3_setup.plans import plan_remove_gateway, plan_set_up_s3
from nasclustergui.cluster.s3_setup.read import read_s3_facts
from nasclustergui.cluster.s3_setup.settings import current_spec
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.local.server_certificate import ServerCertificate, load_server_certificate
from nasclustergui.session.session import Session
from nasclustergui.subsystems.ceph.gateways.plans import setup_refusal


def set_up(session: Session, options: Namespace) -> Exit:
    if not options.certificate and (options.key or options.ca):
        raise InvalidInput(_("--key and --ca need --certificate."))
    certificate = load_server_certificate(options.certificate, options.key, options.ca) if options.certificate else None
    facts = _read_facts(session)
    spec = _with_options(current_spec(facts), options, certificate)
    if spec.has_balancer and not spec.virtual_ip:
        hint = _("Give it with --virtual-ip, or use --no-balancer.")
        raise setup_refusal(facts.ceph) or InvalidInput(_("S3 needs a virtual IP."), hint=hint)
    if not spec.has_balancer and options.port is not None:
        raise InvalidInput(_("Without a load balancer, clients use the port of --gateway-port."))
    return run_plan_command(session, plan_set_up_s3(facts, spec), options)


def remove_gateway(session: Session, options: Namespace) -> Exit:
    return run_plan_command(session, plan_remove_gateway(_read_facts(session), options.gateway), options)


def _read_facts(session: Session) -> S3Facts:
    return run_query(session, _("Checking the nodes…"), partial(read_s3_facts, session))


def _with_options(spec: S3SetupSpec, options: Namespace, certificate: ServerCertificate | None) -> S3SetupSpec:
    """Options that are not given keep their recorded values."""
    return replace(
        spec,
        nodes=tuple(options.nodes) or spec.nodes,
        virtual_ip=options.virtual_ip or spec.virtual_ip,
        has_balancer=bool(options.virtual_ip) or (spec.has_balancer and not options.no_balancer),
        port=spec.port if options.port is None else options.port,
        gateway_port=spec.gateway_port if options.gateway_port is None else options.gateway_port,
        dns_name=spec.dns_name if options.dns_name is None else options.dns_name.strip(),
        uses_cluster_ca=options.renew or (spec.uses_cluster_ca and certificate is None),
        certificate=certificate,
        renew=options.renew,
    )
