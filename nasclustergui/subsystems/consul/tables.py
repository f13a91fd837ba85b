"""The tables of the Consul page and of the command line."""

from collections.abc import Mapping, Sequence
from enum import StrEnum
from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import join_host_port
from nasclustergui.subsystems.consul import wording
from nasclustergui.subsystems.consul.model import (
    AclResource,
    CheckStatus,
    ConsulCheck,
    ConsulInstance,
    ConsulNode,
    ConsulServer,
    ConsulService,
    ConsulSession,
    Datacenter,
)
from nasclustergui.ui.tables.columns import STRETCH, Column, ColumnKind


class ConsulTab(StrEnum):
    SERVICES = "services"
    NODES = "nodes"
    SERVERS = "servers"
    SESSIONS = "sessions"


REQUIRED_RIGHTS: Mapping[ConsulTab, tuple[AclResource, ...]] = {
    ConsulTab.SERVICES: (AclResource.NODE, AclResource.SERVICE),
    ConsulTab.NODES: (AclResource.NODE,),
    ConsulTab.SERVERS: (AclResource.NODE, AclResource.OPERATOR),
    ConsulTab.SESSIONS: (AclResource.SESSION, AclResource.KEY),
}


def tab_titles() -> Mapping[ConsulTab, str]:
    return {
        ConsulTab.SERVICES: _("Services"),
        ConsulTab.NODES: _("Nodes"),
        ConsulTab.SERVERS: _("Servers"),
        ConsulTab.SESSIONS: _("Sessions and locks"),
    }


def service_columns() -> list[Column[Any]]:
    """Return the columns for both services and their instances."""
    return [
        Column(_("Service"), _service_name, ColumnKind.NAME, width=220, icon="waypoints"),
        Column(_("Status"), wording.service_badge, ColumnKind.STATE, width=130),
        Column(_("Node"), lambda item: item.node if isinstance(item, ConsulInstance) else "", width=110),
        Column(_("Address"), _service_address, ColumnKind.MONO, width=170, hide_below_width=760),
        Column(_("Health"), _service_health, width=190),
        Column(_("Tags"), lambda item: ", ".join(item.tags), width=STRETCH),
    ]


def node_columns() -> list[Column[ConsulNode]]:
    return [
        Column(_("Node"), _node_name, ColumnKind.NAME, width=200, icon="server"),
        Column(_("Status"), wording.node_badge, ColumnKind.STATE, width=140),
        Column(_("Role"), lambda node: wording.agent_role(node) if node.version else None),
        Column(_("Address"), lambda node: node.address, ColumnKind.MONO, width=150),
        Column(_("Version"), lambda node: node.version or None),
        Column(_("Health"), lambda node: _passing_text(node.checks), width=STRETCH),
    ]


def server_columns() -> list[Column[ConsulServer]]:
    return [
        Column(_("Server"), _node_name, ColumnKind.NAME, width=200, icon="server"),
        Column(_("Status"), wording.server_badge, ColumnKind.STATE, width=160, tip=wording.server_explanation),
        Column(_("Role"), wording.server_role, width=150, bold=lambda server: server.is_leader),
        Column(_("Address"), lambda server: server.address, ColumnKind.MONO, width=170),
        Column(_("Version"), lambda server: server.version or None, width=STRETCH),
    ]


def session_columns() -> list[Column[ConsulSession]]:
    return [
        Column(_("Name"), lambda session: session.name or None, ColumnKind.NAME, width=200, icon="timer"),
        Column(_("Node"), lambda session: session.node, width=110),
        Column(_("Locks"), _locks_text, width=STRETCH, tip=_locks_text),
        Column("TTL", lambda session: session.ttl or None, width=70),
        Column(_("Behaviour"), lambda session: session.behavior, width=100),
        Column("ID", lambda session: session.id, ColumnKind.MONO, width=310, hide_below_width=1000),
    ]


def health_check_columns() -> list[Column[ConsulCheck]]:
    return [
        Column(_("Node"), lambda check: check.node),
        Column(_("Service"), lambda check: check.service_id or None),
        Column(_("Name"), lambda check: check.name),
        Column(_("Status"), lambda check: wording.health_check_badge(check.status), ColumnKind.STATE),
        Column(_("Output"), lambda check: wording.health_check_output(check).partition("\n")[0]),
    ]


def datacenter_columns() -> list[Column[Datacenter]]:
    return [
        Column(_("Datacenter"), lambda datacenter: datacenter.name),
        Column(_("Servers"), lambda datacenter: datacenter.server_count or None, ColumnKind.COUNT),
        Column(
            _("Alive"),
            lambda datacenter: datacenter.alive_server_count if datacenter.server_count else None,
            ColumnKind.COUNT,
        ),
    ]


def _service_name(item: ConsulService | ConsulInstance) -> tuple[str, str]:
    return item.name, item.id if isinstance(item, ConsulInstance) and item.id != item.name else ""


def _service_address(item: ConsulService | ConsulInstance) -> str:
    if isinstance(item, ConsulService):
        return ""
    return join_host_port(item.address, item.port) if item.port else item.address


def _service_health(item: ConsulService | ConsulInstance) -> str | None:
    if isinstance(item, ConsulInstance):
        return _passing_text(item.checks)
    if any(instance.status is CheckStatus.UNKNOWN for instance in item.instances):
        return None
    return _("{available} of {total} available").format(
        available=len(item.available_instances), total=len(item.instances)
    )


def _passing_text(checks: Sequence[ConsulCheck]) -> str | None:
    statuses = [check.status for check in checks if check.status is not CheckStatus.MAINTENANCE]
    if CheckStatus.UNKNOWN in statuses:
        return None
    if not statuses:
        return _("No checks")
    return _("{passing} of {total} checks passing").format(
        passing=statuses.count(CheckStatus.PASSING), total=len(statuses)
    )


def _node_name(node: ConsulNode | ConsulServer) -> tuple[str, str]:
    return node.name, "" if node.profile_node == node.name else node.profile_node


def _locks_text(session: ConsulSession) -> str:
    return _("unknown") if session.locks is None else ", ".join(session.locks)
