"""The handlers of the `services` commands."""

from argparse import Namespace
from functools import partial

from nasclustergui.cluster.services import plans
from nasclustergui.cluster.services.columns import instance_columns
from nasclustergui.cluster.services.read import read_catalog, read_etcd_services
from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.plan_command import run_plan_command
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.store_kind import StoreKind, configured_stores, require_cluster_store_kind
from nasclustergui.keyvalue.services.options import definition_from_options
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.cli import changes as consul_cli
from nasclustergui.subsystems.consul.subsystem import CONSUL
from nasclustergui.ui.tables.columns import build_text_rows


def list_instances(session: Session, options: Namespace) -> Exit:
    catalog = run_query(session, title="", task=partial(read_catalog, session))
    for reason in catalog.incomplete_reasons.values():
        print_stderr(reason)
    return print_result(
        options,
        data={"instances": to_json_data(catalog.instances), "incomplete": dict(catalog.incomplete_reasons)},
        table=build_text_rows(instance_columns(), catalog.instances),
        empty_text=_("No services are visible") if catalog.incomplete_reasons else _("No services are registered"),
    )


def register(session: Session, options: Namespace) -> Exit:
    if StoreKind(options.store or require_cluster_store_kind(session.profile)) is StoreKind.CONSUL:
        return consul_cli.register(session, options)
    definition = definition_from_options(options)
    services = run_query(session, title="", task=partial(read_etcd_services, session))
    nodes = tuple(options.nodes or (node.name for node in session.profile.nodes))
    plan = plans.plan_register(services, definition, nodes, session.profile, replace_existing=options.replace)
    return run_plan_command(session, plan, options)


def deregister(session: Session, options: Namespace) -> Exit:
    if StoreKind(options.store or _find_store(session, options.service)) is StoreKind.CONSUL:
        return consul_cli.deregister(session, options)
    services = run_query(session, title="", task=partial(read_etcd_services, session))
    plan = plans.plan_deregister(services, options.service, tuple(options.nodes), session.profile)
    return run_plan_command(session, plan, options)


def _find_store(session: Session, service: str) -> StoreKind:
    """Return the store that has the service. If neither shows it, Consul's plan tells whether ACLs may hide it."""
    if set(configured_stores(session.profile)) != set(StoreKind):
        return require_cluster_store_kind(session.profile)
    if not run_query(session, title="", task=partial(read_etcd_services, session)).find(service):
        return StoreKind.CONSUL
    consul = run_query(session, title="", task=session.require_manager(CONSUL).read)
    if any(service in (instance.name, instance.id) for instance in consul.instances):
        text = _("{service} is registered in both etcd and Consul.").format(service=service)
        raise InvalidInput(text, hint=_("Choose one with --store."))
    return StoreKind.ETCD
