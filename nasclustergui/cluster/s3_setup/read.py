"""Read the facts for the S3 setup."""

from collections.abc import Iterable
from functools import partial

from nasclustergui.cluster.add_service.read import read_service_facts
from nasclustergui.cluster.s3_setup.model import S3Facts
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.local.authority import StoredAuthority
from nasclustergui.machines.service_catalog import KEEPALIVED
from nasclustergui.session.session import Session
from nasclustergui.subsystems.balancer.manager import BalancerManager
from nasclustergui.subsystems.balancer.model import BalancerState
from nasclustergui.subsystems.balancer.subsystem import BALANCER
from nasclustergui.subsystems.ceph.gateways.daemons import managed_gateways, new_gateway
from nasclustergui.subsystems.ceph.gateways.endpoints import request_probe
from nasclustergui.subsystems.ceph.gateways.read import (
    GatewayNodeFacts,
    first_failure,
    read_gateway_node,
    read_gateway_state,
)
from nasclustergui.subsystems.ceph.gateways.steps import CONFIG_SECTION
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.subsystem import CEPH


def read_s3_facts(session: Session, job: Job) -> S3Facts:
    """Read the facts, and register a reader with which the session reads them again before a plan runs."""
    profile = session.profile
    if profile.is_recording:
        raise InvalidInput(profile.playback_mode_message)
    session.plan_input_readers[S3Facts] = lambda _old, replanner: read_s3_facts(session, replanner.job)
    manager = session.require_manager(CEPH)
    state = read_gateway_state(manager, job)
    keepalived = read_service_facts(session, KEEPALIVED.key, [state.admin_node], job)
    results = _read_gateway_nodes(session, state, job)
    readable = {node.name for node in keepalived.nodes}
    nodes = {name: node for name, node in results.items() if isinstance(node, GatewayNodeFacts) and name in readable}
    authority = StoredAuthority.for_profile(profile)
    return S3Facts(
        ceph=state,
        gateway_nodes=nodes,
        keepalived=keepalived,
        balancer=_read_balancer(session, nodes, job),
        node_errors={name: str(error) for name, error in results.items() if isinstance(error, NasError)},
        frontend_setting=_read_frontend_setting(manager, job),
        ca_certificate=authority.load_certificate().pem.decode() if authority.exists() else "",
        endpoint_error=_read_endpoint_error(session, state, job),
    )


def _read_gateway_nodes(session: Session, state: CephState, job: Job) -> dict[str, GatewayNodeFacts | NasError]:
    gateways = {name: new_gateway(name) for name in session.profile.ceph.nodes}
    gateways |= {gateway.node: gateway for gateway in managed_gateways(state) if gateway.node in session.nodes}
    tasks = {
        name: partial(read_gateway_node, session.nodes[name], gateway, state.gateway_service)
        for name, gateway in gateways.items()
    }
    return gather_outcomes(tasks, job)


def _read_balancer(session: Session, candidates: Iterable[str], job: Job) -> BalancerState:
    if session.profile.balancers:
        session.drivers.builtin.pop(BALANCER.id, None)
        return session.require_manager(BALANCER).read_for_plan(job)
    # A dry run needs a driver for every step, also for those that follow the installation of HAProxy.
    manager = session.drivers.builtin[BALANCER.id] = BalancerManager(session)
    return manager.read_nodes(candidates, job, refresh_vrrp=True)


def _read_frontend_setting(manager: CephManager, job: Job) -> str:
    option = manager.query("config", "get", CONFIG_SECTION, job=job).get("rgw_frontends", {})
    return str(option.get("value", ""))


def _read_endpoint_error(session: Session, state: CephState, job: Job) -> str:
    settings = state.gateway_service.settings
    certificate = state.gateway_service.certificate
    if settings is None or certificate is None:
        return ""
    probe = request_probe(settings.address, settings.port, settings, certificate)
    return first_failure(session.nodes[state.admin_node], [probe], job)
