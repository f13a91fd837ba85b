"""Status badges and sentences that the page, the command line and the overall status share."""

from collections.abc import Iterable

from nasclustergui.core.i18n import _, ngettext, summarize_names
from nasclustergui.core.text import printable_lines
from nasclustergui.core.units import format_count
from nasclustergui.subsystems.consul.model import (
    AclResource,
    CheckStatus,
    ConsulCheck,
    ConsulInstance,
    ConsulNode,
    ConsulServer,
    ConsulService,
    ConsulState,
    MemberStatus,
    TokenAccess,
    combined_status,
)
from nasclustergui.ui.theme.states import DisplayState

Badge = tuple[DisplayState, str]


def health_check_badge(status: CheckStatus) -> Badge:
    return {
        CheckStatus.PASSING: (DisplayState.OK, _("Passing")),
        CheckStatus.UNKNOWN: (DisplayState.UNKNOWN, _("Unknown")),
        CheckStatus.WARNING: (DisplayState.WARNING, _("Warning")),
        CheckStatus.CRITICAL: (DisplayState.CRITICAL, _("Critical")),
        CheckStatus.MAINTENANCE: (DisplayState.MAINTENANCE, _("Maintenance")),
    }[status]


def service_badge(item: ConsulService | ConsulInstance) -> Badge:
    return (DisplayState.UNKNOWN, _("Not checked")) if item.is_unchecked else health_check_badge(item.status)


def member_badge(status: MemberStatus) -> Badge:
    return {
        MemberStatus.ALIVE: (DisplayState.OK, _("Alive")),
        MemberStatus.LEAVING: (DisplayState.DRAINING, _("Leaving")),
        MemberStatus.LEFT: (DisplayState.STOPPED, _("Has left")),
        MemberStatus.FAILED: (DisplayState.CRITICAL, _("Failed")),
        MemberStatus.UNKNOWN: (DisplayState.UNKNOWN, _("Unknown")),
    }[status]


def node_badge(node: ConsulNode) -> Badge:
    status = combined_status(node.checks)
    is_plainly_alive = node.is_alive and status in (CheckStatus.PASSING, CheckStatus.UNKNOWN)
    return (
        member_badge(node.status) if node.is_down or is_plainly_alive or not node.checks else health_check_badge(status)
    )


def server_badge(server: ConsulServer) -> Badge:
    if server.status is MemberStatus.LEFT:
        return DisplayState.CRITICAL, _("Missing")
    if server.status is not MemberStatus.ALIVE:
        return member_badge(server.status)
    if not server.is_voter:
        return DisplayState.WAITING, _("Not voting")
    return member_badge(server.status) if server.is_healthy_voter else (DisplayState.WARNING, _("Unhealthy"))


def server_explanation(server: ConsulServer) -> str:
    if server.is_healthy_voter or server.status is MemberStatus.UNKNOWN:
        return ""
    if server.status is MemberStatus.LEFT:
        return _("The server has left, or autopilot removed it after it failed.")
    if server.status is not MemberStatus.ALIVE:
        return _("The other agents cannot reach this server.")
    if not server.is_voter:
        return _("Autopilot promotes the server to a voter once it has been reachable and stable for a while.")
    return _("The server has no contact with the leader, or its Raft log is too far behind.")


def server_role(server: ConsulServer) -> str:
    if server.is_voter:
        return _("Leader") if server.is_leader else _("Voter")
    return _("Non-voter") if server.in_raft else _("Not a Raft peer")


def agent_role(node: ConsulNode) -> str:
    return _("Server") if node.is_server else _("Client")


def health_summary(state: ConsulState) -> str:
    if not state.has_leader:
        return _("Consul has no leader")
    if state.split_brain_agents:
        return _("Consul is split into separate clusters")
    if not state.all_voter_statuses_known:
        return _("Consul has a leader")
    text = _("{healthy} of {total} Consul servers healthy")
    return text.format(healthy=len(state.healthy_voters()), total=state.expected_server_count)


def failure_tolerance_text(state: ConsulState) -> str:
    tolerance = state.failure_tolerance
    return _("Failure tolerance: {n}").format(n=_("unknown") if tolerance is None else tolerance)


def service_count_text(state: ConsulState) -> str:
    if not state.token_access.can_read_all(AclResource.NODE, AclResource.SERVICE):
        return _("limited by ACLs")
    total = len(state.services)
    return ngettext("{n} service", "{n} services", total).format(n=format_count(total))


def missing_rights_text(access: TokenAccess, resources: Iterable[AclResource]) -> str:
    """Say why a list of these resources may be incomplete, or return "" if it is complete."""
    missing = [f"{resource}:read" for resource in resources if resource in access.restricted_resources]
    if not missing:
        return ""
    if not access.has_token:
        return _("No ACL token was given, so Consul may be hiding entries.")
    if access.rights_unknown:
        return _("The agent does not report a token's rights, so only a management token is known to see all entries.")
    text = _("The ACL token lacks unrestricted {permissions}, so Consul may be hiding entries.")
    return text.format(permissions=", ".join(missing))


def no_leader_text() -> str:
    return _("Nothing can be written, and the services and checks shown may be out of date.")


def split_brain_text(agent: str, other_agents: tuple[str, ...]) -> str:
    text = _("{node} reports a different leader than {others}. Each cluster has its own keys, locks and services.")
    return text.format(node=agent, others=summarize_names(other_agents))


def split_brain_advice() -> str:
    return _(
        "Decide whose data to keep. Stop the other servers, move their data away, and join them without bootstrap."
    )


def health_check_output(check: ConsulCheck) -> str:
    """Return the output, or for maintenance mode the reason."""
    return printable_lines(check.output or check.notes)


def rights_advice() -> str:
    return _("Enter a token with node:read, service:read and operator:read.")
