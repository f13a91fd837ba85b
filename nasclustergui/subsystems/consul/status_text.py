"""The state for the `status` command, and as JSON, whose names are stable."""

from typing import Any

from nasclustergui.console.table import pick_by_json_names, print_table
from nasclustergui.console.terminal import print_line
from nasclustergui.core.errors import NasError
from nasclustergui.subsystems.consul.model import ConsulCheck, ConsulInstance, ConsulNode, ConsulState
from nasclustergui.subsystems.consul.tables import server_columns
from nasclustergui.subsystems.consul.wording import failure_tolerance_text, health_summary
from nasclustergui.ui.tables.columns import build_text_rows


def print_status(state: ConsulState | None, _error: NasError | None) -> None:
    if state is not None:
        print_line()
        print_line(f"{health_summary(state)} · {failure_tolerance_text(state)}")
        print_table(build_text_rows(server_columns(), state.servers))


def state_json(state: ConsulState) -> dict[str, Any]:
    services = [
        {"name": name, "status": service.status, "instances": len(service.instances)}
        for name, service in state.services.items()
    ]
    return read_metadata_json(state) | servers_json(state) | {"services": services}


def read_metadata_json(state: ConsulState) -> dict[str, Any]:
    """Return what a script needs to know whether a list is current and complete."""
    return pick_by_json_names(state, "datacenter has_leader") | {"restricted": state.token_access.restricted_resources}


def servers_json(state: ConsulState) -> dict[str, Any]:
    names = "name profile_node address id status version in_raft is_voter is_leader autopilot_healthy"
    servers = [pick_by_json_names(server, names) for server in state.servers]
    return {
        "expected_servers": state.expected_server_count,
        "failure_tolerance": state.failure_tolerance,
        "servers": servers,
    }


def member_json(node: ConsulNode) -> dict[str, Any]:
    fields = pick_by_json_names(node, "name profile_node address status is_server version")
    return fields | {"checks": list(map(health_check_json, node.checks))}


def instance_json(instance: ConsulInstance) -> dict[str, Any]:
    fields = pick_by_json_names(instance, "name id node address port tags status")
    return fields | {"checks": list(map(health_check_json, instance.checks))}


def health_check_json(check: ConsulCheck) -> dict[str, Any]:
    return pick_by_json_names(check, "node id name status type service_id service_name output notes")
