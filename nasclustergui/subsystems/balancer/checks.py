"""The preconditions and postconditions of HAProxy and keepalived steps."""

from abc import abstractmethod
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Annotated, ClassVar, Protocol

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import separated_by
from nasclustergui.core.errors import NasError, PlanOutdated
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.remote.outage import is_serving
from nasclustergui.subsystems.balancer.commands import checksum
from nasclustergui.subsystems.balancer.document import HaproxyConfig
from nasclustergui.subsystems.balancer.following.health import follower_error_text
from nasclustergui.subsystems.balancer.listeners import canonical_ip
from nasclustergui.subsystems.balancer.model import AdminState, BackendServer, BalancerState, HaproxyNode, ServerStatus
from nasclustergui.subsystems.balancer.overridden_servers import overridden_servers, state_file_advice
from nasclustergui.subsystems.balancer.proxies import configured_servers
from nasclustergui.subsystems.balancer.vrrp_nodes import text_checksum

# Every other status counts as READY.
ADMIN_STATES = {ServerStatus.DRAIN: AdminState.DRAIN, ServerStatus.MAINT: AdminState.MAINT}
# HAProxy shows these whether or not the server is drained. It gets no new clients either way.
STATUSES_HIDING_DRAIN = (ServerStatus.DOWN, ServerStatus.NOLB)


class NodeReader(Protocol):
    def read_nodes(self, nodes: Iterable[str], job: Job, *, refresh_vrrp: bool) -> BalancerState: ...


@dataclass(frozen=True)
class AddressReachable(Check[object], precondition="reached"):
    """This workstation reaches the virtual IP. Otherwise the failover test could not measure an outage."""

    address: str
    port: int
    path: str

    def find_difference(self, source: object, step: Step, job: Job) -> str:
        text = _("This workstation gets no response from {address}:{port}.").format(
            address=self.address, port=self.port
        )
        return "" if is_serving(self.address, self.port, self.path) else text

    def refusal(self, difference: str) -> NasError:
        return PlanOutdated(difference, hint=_("Run the failover test from the clients' network."))


@dataclass(frozen=True)
class StateCheck(Check[NodeReader]):
    """A statement about a fresh state of only these nodes."""

    nodes: tuple[str, ...]
    refreshes_vrrp: ClassVar[bool] = False

    def find_difference(self, reader: NodeReader, step: Step, job: Job) -> str:
        return self.compare(reader.read_nodes(self.nodes, job, refresh_vrrp=self.refreshes_vrrp))

    @abstractmethod
    def compare(self, state: BalancerState) -> str:
        """Return "" if the statement holds in this state, otherwise the mismatch."""


class HaproxyRunning(StateCheck, postcondition="running"):
    def compare(self, state: BalancerState) -> str:
        (host,) = state.hosts
        if host.error:
            return host.error
        if not host.running:
            return _("HAProxy is not running on {node}.").format(node=host.node)
        if host.needs_reload:
            return _("HAProxy on {node} has not loaded its files since they were changed.").format(node=host.node)
        return ""


class HaproxyStopped(StateCheck, postcondition="stopped"):
    def compare(self, state: BalancerState) -> str:
        (host,) = state.hosts
        return _("HAProxy is still running on {node}.").format(node=host.node) if host.running else host.error


@dataclass(frozen=True)
class ConfigLoaded(StateCheck, postcondition="configuration"):
    checksum: str

    def compare(self, state: BalancerState) -> str:
        (host,) = state.hosts
        if difference := _text_mismatch(host, self.checksum) or HaproxyRunning(self.nodes).compare(state):
            return difference
        if missing := _not_loaded(state, host):
            return _("The running HAProxy on {node} has not loaded {names}.").format(
                node=host.node, names=summarize_names(missing)
            )
        for name, server in overridden_servers(state, host.raw_config):
            text = _("HAProxy on {node} connects to {server} at {running} instead of {configured}.")
            text = text.format(node=host.node, server=name, running=server.resolved_address, configured=server.address)
            return join_sentences(text, state_file_advice())
        return ""


@dataclass(frozen=True)
class NoConfigPending(StateCheck, postcondition="trial_ended"):
    checksum: str | None = None

    def compare(self, state: BalancerState) -> str:
        (host,) = state.hosts
        if host.pending_config:
            return _("“{title}” is still pending confirmation on {node}.").format(
                title=host.pending_config.title, node=host.node
            )
        return _text_mismatch(host, self.checksum)


class ConfigRolledBack(NoConfigPending, postcondition="trial_reverted"):
    def compare(self, state: BalancerState) -> str:
        return super().compare(state) or HaproxyRunning(self.nodes).compare(state)


@dataclass(frozen=True)
class ServerStatesAre(StateCheck, postcondition="server_states"):
    states: tuple[str, ...]  # such as "web/node1=drain"

    def compare(self, state: BalancerState) -> str:
        servers = _loaded_servers(state)
        for name, _equals, expected in (word.rpartition("=") for word in self.states):
            if name not in servers:
                return _not_loaded_message(state, name)
            status = servers[name].status
            if expected == AdminState.DRAIN and status in STATUSES_HIDING_DRAIN:
                continue
            if ADMIN_STATES.get(status, AdminState.READY) != expected:
                return _("{server} is in state {state}.").format(server=name, state=status.upper())
        return ""


@dataclass(frozen=True)
class ServersPassChecks(StateCheck, postcondition="servers_pass_checks"):
    """A new server is UP before its first health check, so the check's result counts. Disabled servers pass."""

    servers: tuple[str, ...]  # such as "web/node1"

    def compare(self, state: BalancerState) -> str:
        loaded = _loaded_servers(state)
        for name in self.servers:
            if name not in loaded:
                return _not_loaded_message(state, name)
            server = loaded[name]
            has_passed = server.status is ServerStatus.UP and "OK" in server.check_status
            if not has_passed and server.status not in (*ADMIN_STATES, ServerStatus.UNCHECKED):
                status = f"{server.status.upper()} ({server.check_status})"
                return _("{server} is in state {state}.").format(server=name, state=status)
        return ""


@dataclass(frozen=True)
class WeightIs(StateCheck, postcondition="weight"):
    server: str
    weight: int

    def compare(self, state: BalancerState) -> str:
        server = _loaded_servers(state).get(self.server)
        if server is None:
            return _not_loaded_message(state, self.server)
        if server.weight != self.weight:
            return _("{server} has weight {n}.").format(server=self.server, n=server.weight)
        return ""


@dataclass(frozen=True)
class KeepalivedConfigLoaded(StateCheck, postcondition="keepalived"):
    checksum: str
    ip: str
    refreshes_vrrp = True

    def compare(self, state: BalancerState) -> str:
        (node,) = self.nodes
        if node in state.vrrp_errors:
            return state.vrrp_errors[node]
        if text_checksum(state.keepalived_configs[node]) != self.checksum:
            return _("keepalived on {node} uses a different configuration.").format(node=node)
        for address in state.virtual_ips:
            if self.ip in address.ips and any(
                router.has_config_mismatch or not router.state for router in address.routers
            ):
                return _("keepalived on {node} does not run {name} as configured.").format(node=node, name=address.name)
        return ""


@dataclass(frozen=True)
class AddressesHeld(StateCheck, postcondition="held"):
    ips: Annotated[tuple[str, ...], separated_by(", ")]
    holder: str  # "" for any one node

    def compare(self, state: BalancerState) -> str:
        for ip in self.ips:
            holders = _holders(state, ip)
            if len(holders) != 1 or self.holder not in ("", *holders):
                return _describe_holders(ip, holders)
        return ""


@dataclass(frozen=True)
class AddressesReleased(StateCheck, postcondition="gone"):
    ips: Annotated[tuple[str, ...], separated_by(", ")]

    def compare(self, state: BalancerState) -> str:
        return next((_describe_holders(ip, holders) for ip in self.ips if (holders := _holders(state, ip))), "")


@dataclass(frozen=True)
class FollowerInSync(StateCheck, postcondition="follower_in_step"):
    balancer: str

    def compare(self, state: BalancerState) -> str:
        (host,) = state.hosts
        return host.error or follower_error_text(host.service_follower(self.balancer))


@dataclass(frozen=True)
class FollowerRemoved(StateCheck, postcondition="follower_removed"):
    balancer: str

    def compare(self, state: BalancerState) -> str:
        (host,) = state.hosts
        return _("The backend sync agent is still installed.") if host.service_follower(self.balancer) else host.error


def _text_mismatch(host: HaproxyNode, expected_checksum: str | None) -> str:
    if expected_checksum in (None, checksum(host.raw_config)):
        return ""
    text = _("HAProxy on {node} uses {files}, whose contents differ.")
    return host.error or host.rollback_message or text.format(node=host.node, files=summarize_names(host.config_files))


def _not_loaded(state: BalancerState, host: HaproxyNode) -> list[str]:
    """Return the frontends and servers that the files declare unconditionally, but `show stat` does not list."""
    servers = _loaded_servers(state)
    listed = {frontend.name for frontend in state.frontends if frontend.status}
    missing = []
    for section in HaproxyConfig(host.raw_config).sections_of("frontend", "listen", "backend"):
        if (
            section.header.if_depth
            or "$" in section.name
            or any(line.words == ("disabled",) for line in section.effective_lines)
        ):
            continue
        if section.binds and section.name not in listed:
            missing.append(section.name)
        names = (f"{section.name}/{member.name}" for member in configured_servers(section) if not member.line.if_depth)
        missing += [name for name in names if "$" not in name and name not in servers]
    return missing


def _loaded_servers(state: BalancerState) -> dict[str, BackendServer]:
    """Return the loaded servers, keyed by "balancer/server"."""
    return {
        f"{balancer.name}/{server.name}": server
        for balancer in state.balancers
        for server in balancer.servers
        if server.status is not ServerStatus.NOT_LOADED
    }


def _not_loaded_message(state: BalancerState, name: str) -> str:
    (host,) = state.hosts
    return host.error or _("The running HAProxy on {node} has not loaded {names}.").format(node=host.node, names=name)


def _holders(state: BalancerState, ip: str) -> list[str]:
    """Return the nodes that have the address on an interface, regardless of what keepalived reports."""
    return [
        node
        for node, links in state.interface_addresses.items()
        if any(address.partition("/")[0] == canonical_ip(ip) for addresses in links.values() for address in addresses)
    ]


def _describe_holders(ip: str, holders: list[str]) -> str:
    if not holders:
        return _("No node holds {address}.").format(address=ip)
    return _("{address} is held by {nodes}.").format(address=ip, nodes=", ".join(holders))
