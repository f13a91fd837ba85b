"""Reads the registered services of both stores, and runs the checks of those in etcd."""

import json
from collections.abc import Iterator, Sequence
from dataclasses import replace

from nasclustergui.cluster.services.model import (
    SERVICES_PREFIX,
    EtcdInstance,
    EtcdRegistration,
    EtcdServices,
    InstanceHealth,
    ServiceCatalog,
    ServiceInstance,
)
from nasclustergui.core.clock import wall_time
from nasclustergui.core.codec import from_json_data, to_json_data
from nasclustergui.core.command import Command, check_result
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.core.services import MAX_PORT
from nasclustergui.core.store_kind import StoreKind, configured_stores, require_cluster_store_kind
from nasclustergui.remote.keyvalue.types import KeyValue
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.model import AclResource, CheckStatus, ConsulInstance, ConsulState
from nasclustergui.subsystems.consul.subsystem import CONSUL

MAX_CHECKS = 200  # resources/services/health_checks.py runs 100 at a time, for at most 10 s.
CHECKING_NODES = 3  # How many nodes are tried for running the checks


def read_catalog(session: Session, job: Job, stores: Sequence[StoreKind] = ()) -> ServiceCatalog:
    """Read these stores, by default all of the cluster. Raises NasError if no store responds."""
    require_cluster_store_kind(session.profile)
    instances: list[ServiceInstance] = []
    errors: dict[StoreKind, NasError] = {}
    etcd = None
    consul = None
    for store in stores or configured_stores(session.profile):
        try:
            if store is StoreKind.ETCD:
                etcd = read_etcd_services(session, job)
                instances += _checked_instances(session, etcd, job)
            else:
                consul = session.require_manager(CONSUL).read(job)
                instances += consul_instances(consul)
        except NasError as error:
            errors[store] = error
    if etcd is None and consul is None:
        raise next(iter(errors.values()))
    incomplete = {store: str(error) for store, error in errors.items()}
    if consul is not None and not consul.token_access.can_read_all(AclResource.SERVICE, AclResource.NODE):
        incomplete[StoreKind.CONSUL] = _("The Consul token is not allowed to read all services and nodes.")
    elif consul is not None and not consul.has_leader:
        incomplete[StoreKind.CONSUL] = _("Consul has no leader, so its services may be out of date.")
    instances.sort(key=lambda instance: (instance.service, instance.store, instance.node, instance.id))
    return ServiceCatalog(tuple(instances), incomplete, etcd=etcd, consul=consul, read_at=wall_time())


def consul_instances(state: ConsulState) -> Iterator[ServiceInstance]:
    for service in state.user_services:
        for instance in service.instances:
            node = state.nodes_by_name.get(instance.node)
            checks = (*(node.checks if node else ()), *instance.checks)
            reasons = (check.output or check.notes for check in checks if check.status is not CheckStatus.PASSING)
            yield ServiceInstance(
                store=StoreKind.CONSUL,
                service=service.name,
                node=state.display_name(instance.node),
                id=instance.id,
                address=instance.address or (node.address if node else ""),
                port=instance.port,
                tags=instance.tags,
                health=_consul_health(instance, has_leader=state.has_leader),
                details=" ".join(next(reasons, "").split()),
            )


def _consul_health(instance: ConsulInstance, *, has_leader: bool) -> InstanceHealth:
    if instance.status is not CheckStatus.PASSING:
        return InstanceHealth(instance.status)
    if not instance.checks:
        return InstanceHealth.UNCHECKED
    return InstanceHealth.PASSING if has_leader else InstanceHealth.UNKNOWN  # Only a leader records a failure.


def read_etcd_services(session: Session, job: Job) -> EtcdServices:
    """Read the registrations, and let the session read them again when it rebuilds a plan."""
    session.plan_input_readers[EtcdServices] = lambda _old, replanner: read_etcd_services(session, replanner.job)
    items = session.key_value_store(StoreKind.ETCD).get_prefix(SERVICES_PREFIX, job=job).items
    return EtcdServices(tuple(instance for item in items if (instance := parse_instance(item))))


def parse_instance(item: KeyValue) -> EtcdInstance | None:
    """Return None for a service's other keys, such as its version."""
    service, _slash, rest = item.key.decode("utf-8", "replace").removeprefix(SERVICES_PREFIX).partition("/")
    if not rest.startswith("instances/"):
        return None
    node, _slash, instance_id = rest.removeprefix("instances/").partition("/")
    return EtcdInstance(
        service=service, node=node, id=instance_id, key_value=item, registration=_parse_registration(item.value)
    )


def _parse_registration(value: bytes) -> EtcdRegistration | None:
    try:
        data = json.loads(value)
        registration = from_json_data(EtcdRegistration, {**data, "port": int(data["port"])})
    except ValueError, TypeError, KeyError, AttributeError, OverflowError, RecursionError:
        return None
    return registration if registration.address and 1 <= registration.port <= MAX_PORT else None


def _checked_instances(session: Session, etcd: EtcdServices, job: Job) -> Iterator[ServiceInstance]:
    to_check = [each.registration for each in etcd.instances if each.registration and each.registration.check]
    why_unknown = _("Only {limit} instances are checked.").format(limit=MAX_CHECKS)
    failures = {}
    try:
        failures = _run_checks(session, to_check[:MAX_CHECKS], job) if to_check else {}
    except NasError as error:
        why_unknown = str(error)
    for stored in etcd.instances:
        instance = ServiceInstance(store=StoreKind.ETCD, service=stored.service, node=stored.node, id=stored.id)
        registration = stored.registration
        if registration is None:
            yield replace(instance, details=_("The key's value is not a valid registration."))
            continue
        instance = replace(instance, address=registration.address, port=registration.port, tags=registration.tags)
        if registration.check is None:
            yield replace(instance, health=InstanceHealth.UNCHECKED)
        elif registration not in failures:
            yield replace(instance, details=why_unknown)
        elif failures[registration]:
            yield replace(instance, health=InstanceHealth.CRITICAL, details=failures[registration])
        else:
            yield replace(instance, health=InstanceHealth.PASSING)


def _run_checks(session: Session, registrations: Sequence[EtcdRegistration], job: Job) -> dict[EtcdRegistration, str]:
    """Run the checks on one node, preferably an HAProxy node. Return each failure, or "" if the check passed."""
    program = ("python3", "-c", resource_text("services", "health_checks.py"))
    command = Command(program, needs_root=False, stdin=json.dumps(to_json_data(registrations)).encode())
    names = dict.fromkeys((*session.profile.balancers, *(node.name for node in session.profile.nodes)))
    online = session.nodes.online_names()
    reason = ""
    for name in sorted(names, key=lambda name: name not in online)[:CHECKING_NODES]:
        try:
            result = check_result(name, command, session.nodes[name].run(command, job))
            return dict(zip(registrations, json.loads(result.stdout), strict=True))
        except (NasError, ValueError) as error:
            reason = str(error)
    raise NasError(join_sentences(_("The check could not be run."), reason))
