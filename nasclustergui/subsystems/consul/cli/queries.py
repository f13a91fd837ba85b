"""Handlers of the `consul` commands that only read."""

from argparse import Namespace
from collections.abc import Sequence
from functools import partial
from typing import Any

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.object_health import assess_health
from nasclustergui.console.table import pick_by_json_names, print_result
from nasclustergui.console.terminal import print_line, print_stderr
from nasclustergui.core.errors import NotFound
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.object_status import member_path
from nasclustergui.core.objects import registered_service_path
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.remote.consul.errors import ConsulError, token_hint
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul import status_text, tables, wording
from nasclustergui.subsystems.consul.model import CheckStatus, ConsulInstance, ConsulState
from nasclustergui.subsystems.consul.subsystem import CONSUL
from nasclustergui.subsystems.consul.tables import REQUIRED_RIGHTS, ConsulTab
from nasclustergui.ui.tables.columns import build_text_rows


def read_state(session: Session, datacenter: str = "") -> ConsulState:
    manager = session.require_manager(CONSUL)
    read = partial(manager.read_datacenter, datacenter) if datacenter else manager.read_once
    return run_query(session, _("Read the Consul state"), read)


def list_members(session: Session, options: Namespace) -> Exit:
    state = read_state(session, options.datacenter)
    paths = [member_path("consul", state.display_name(node.name)) for node in state.nodes]
    badges = dict(zip(paths, map(wording.node_badge, state.nodes), strict=True))
    health = assess_health(options, CONSUL.id, state).with_parts(badges)
    data = {"members": health.add_to_json(list(map(status_text.member_json, state.nodes)), paths)}
    table = health.add_to_table(build_text_rows(tables.node_columns(), state.nodes), paths)
    return _print_list(options, state, ConsulTab.NODES, data, table)


def list_servers(session: Session, options: Namespace) -> Exit:
    state = read_state(session, options.datacenter)
    if not options.json:
        print_line(f"{wording.health_summary(state)} · {wording.failure_tolerance_text(state)}")
    table = build_text_rows(tables.server_columns(), state.servers)
    return _print_list(options, state, ConsulTab.SERVERS, status_text.servers_json(state), table)


def list_services(session: Session, options: Namespace) -> Exit:
    state = read_state(session, options.datacenter)
    instances = _instances_of(state, options.service)
    if options.failing:
        instances = [instance for instance in instances if instance.status is not CheckStatus.PASSING]
    names = list(dict.fromkeys(instance.name for instance in instances))
    paths = [registered_service_path(StoreKind.CONSUL, name) for name in names]
    services = assess_health(options, CONSUL.id, state).add_to_json([{"name": name} for name in names], paths)
    data = {"instances": list(map(status_text.instance_json, instances)), "services": services}
    return _print_list(options, state, ConsulTab.SERVICES, data, build_text_rows(tables.service_columns(), instances))


def list_checks(session: Session, options: Namespace) -> Exit:
    state = read_state(session, options.datacenter)
    checks = state.checks_affecting(_instances_of(state, options.service)) if options.service else state.checks
    if options.failing:
        checks = [check for check in checks if check.status is not CheckStatus.PASSING]
    checks = run_query(
        session,
        _("Read the Consul state"),
        partial(session.require_manager(CONSUL).read_latest_check_output, state, checks),
    )
    data = {"checks": list(map(status_text.health_check_json, checks))}
    return _print_list(options, state, ConsulTab.SERVICES, data, build_text_rows(tables.health_check_columns(), checks))


def list_sessions(session: Session, options: Namespace) -> Exit:
    state = read_state(session, options.datacenter)
    sessions = run_query(
        session, _("Read the Consul state"), partial(session.require_manager(CONSUL).read_sessions_with_locks, state)
    )
    names = "id name node ttl behavior lock_delay_seconds checks locks"
    data = {"sessions": [pick_by_json_names(entry, names) for entry in sessions]}
    return _print_list(options, state, ConsulTab.SESSIONS, data, build_text_rows(tables.session_columns(), sessions))


def list_datacenters(session: Session, options: Namespace) -> Exit:
    state = read_state(session)
    data = {"datacenters": [pick_by_json_names(entry, "name servers alive_servers") for entry in state.datacenters]}
    table = build_text_rows(tables.datacenter_columns(), state.datacenters)
    return _print_list(options, state, ConsulTab.NODES, data, table)


def _instances_of(state: ConsulState, name: str) -> list[ConsulInstance]:
    """Return the instances of one service, or of all for "". Like Consul, this ignores case."""
    services = [service for service in state.services.values() if name.lower() in ("", service.name.lower())]
    if name and not services and state.token_access.can_read_all(*REQUIRED_RIGHTS[ConsulTab.SERVICES]):
        raise NotFound(_("There is no service “{name}”.").format(name=name))
    return [instance for service in services for instance in service.instances]


def _print_list(
    options: Namespace, state: ConsulState, tab: ConsulTab, data: dict[str, Any], table: Sequence[tuple[str, ...]]
) -> Exit:
    """Print a list, and say if it may be outdated or incomplete. One that may be empty for lack of rights fails."""
    if missing_rights := wording.missing_rights_text(state.token_access, REQUIRED_RIGHTS[tab]):
        if not table[1:]:
            raise ConsulError(missing_rights, hint=token_hint(), permission_denied=True, request_rejected=True)
        print_stderr(missing_rights)
    if not state.has_leader:
        print_stderr(join_sentences(_("Consul has no leader."), wording.no_leader_text()))
    return print_result(options, status_text.read_metadata_json(state) | data, table, _("No entries."))
