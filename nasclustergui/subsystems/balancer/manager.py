"""Read all HAProxy nodes in parallel and run plan steps on them."""

import time
from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import partial

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import NasError, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise, gather_outcomes
from nasclustergui.core.plan import Step
from nasclustergui.core.profile import Profile
from nasclustergui.core.recipe import PlanInputReader
from nasclustergui.core.store_kind import cluster_store_kind
from nasclustergui.execution.checks import CheckTable
from nasclustergui.recording.states import record_and_replay
from nasclustergui.subsystem import Cluster, Manager
from nasclustergui.subsystems.balancer import commands
from nasclustergui.subsystems.balancer.certificates import parse_expiry, read_expiry_command
from nasclustergui.subsystems.balancer.commands import ConfigVersion
from nasclustergui.subsystems.balancer.config_check import ConfigCheck
from nasclustergui.subsystems.balancer.following.model import FollowerPrerequisites
from nasclustergui.subsystems.balancer.following.read import read_prerequisites
from nasclustergui.subsystems.balancer.listeners import canonical_ip, host_part
from nasclustergui.subsystems.balancer.model import BalancerState, Certificate
from nasclustergui.subsystems.balancer.parse import HaproxyReading, build_state, parse_reading
from nasclustergui.subsystems.balancer.vrrp_nodes import parse_links

ADDRESSES_MAX_AGE = 300.0  # seconds


class BalancerManager(Manager[BalancerState]):
    """The `Manager` for load balancers.

    It caches what a node sends only when it changes: its configuration and addresses.
    """

    check_table = CheckTable("nasclustergui.subsystems.balancer.checks")

    def __init__(self, cluster: Cluster) -> None:
        self._cluster = cluster
        self._nodes = cluster.nodes
        self._profile = cluster.profile
        self._is_playback = cluster.playback is not None
        self._last_readings: dict[str, HaproxyReading] = {}
        self._addresses: dict[str, tuple[str, ...]] = {}  # of the nodes without HAProxy
        self._addresses_read_at: float | None = None
        self._config_check = ConfigCheck(cluster.nodes)

    def invalidate_cache(self) -> None:
        self._last_readings.clear()

    def allow_retry(self) -> None:
        self._last_readings.clear()
        self._addresses_read_at = None
        self._config_check.expire()

    def apply_profile(self, profile: Profile) -> None:
        self._profile = profile

    @record_and_replay
    def read(self, job: Job) -> BalancerState:
        """Read the current state. If no node can be read, raise the error of the first one."""
        state = self.read_hosts(job, refresh_vrrp=False)
        return replace(state, config_errors=self._config_check.find_errors(state, job))

    def read_for_plan(self, job: Job) -> BalancerState:
        """Like `read`, with the ports that other services redirect."""
        state = self.read(job)
        try:
            return replace(state, port_redirects=self._cluster.read_port_redirects(job))
        except NasError as error:
            return replace(state, port_redirects_error=str(error))

    def read_hosts(self, job: Job, *, refresh_vrrp: bool) -> BalancerState:
        """Like `read`. With `refresh_vrrp`, keepalived must report now; else its state may be up to a minute old."""
        readings = gather_outcomes(
            {name: partial(self._read_node, name, refresh_vrrp) for name in self._profile.balancers}, job
        )
        errors = [answer for answer in readings.values() if isinstance(answer, NasError)]
        if errors and len(errors) == len(readings):
            raise errors[0]
        state = build_state(readings, self._node_of_address())
        read_at = self._addresses_read_at
        is_due = refresh_vrrp or read_at is None or time.monotonic() - read_at > ADDRESSES_MAX_AGE
        if is_due and _has_unassigned_server(state):
            self._read_addresses(job)
            state = build_state(readings, self._node_of_address())
        return replace(state, cluster_store=cluster_store_kind(self._profile))

    def read_nodes(self, nodes: Iterable[str], job: Job, *, refresh_vrrp: bool) -> BalancerState:
        """Read a state of only these nodes. Raise the error of any that cannot be read."""
        return build_state({name: self._read_node(name, refresh_vrrp, job) for name in nodes}, {})

    def _read_node(self, name: str, refresh_vrrp: bool, job: Job) -> HaproxyReading:
        previous = self._last_readings.get(name)
        if previous is None:
            command = commands.read(refresh_vrrp=refresh_vrrp)
        else:
            command = commands.read(previous.version_marker, baseline=previous.baseline, refresh_vrrp=refresh_vrrp)
        result = self._nodes[name].run(command, job)
        reading = self._last_readings[name] = parse_reading(name, result, previous)
        return reading

    def _node_of_address(self) -> dict[str, str]:
        return {ip: node for node, ips in self._addresses.items() for ip in ips} | self._profile.node_names_by_host

    def _read_addresses(self, job: Job) -> None:
        """Read the addresses of the other nodes.

        A server may use one that is not in the profile, for example on a storage network.
        """
        self._addresses_read_at = time.monotonic()
        others = [node.name for node in self._profile.nodes if node.name not in self._profile.balancers]
        tasks = {name: partial(self._nodes[name].run, commands.list_addresses()) for name in others}
        addresses = {name: self._addresses.get(name, ()) for name in others}
        for name, result in gather_outcomes(tasks, job).items():
            if isinstance(result, Result) and not result.status:
                links = parse_links(result.stdout.encode("utf-8", "replace")).values()
                addresses[name] = tuple(address.partition("/")[0] for link in links for address in link)
        self._addresses = addresses

    def read_certificates(self, paths: Iterable[str], job: Job) -> tuple[Certificate, ...]:
        """Read the expiry dates of certificate files.

        Unreadable files are skipped, as HAProxy's own check reports them.
        """
        certificates = []
        for path in paths:
            tasks = {
                name: partial(self._nodes[name].run, read_expiry_command(path)) for name in self._profile.balancers
            }
            for name, result in gather_outcomes(tasks, job).items():
                if isinstance(result, Result) and (expires := parse_expiry(result.stdout)) is not None:
                    certificates.append(Certificate(name, path, expires))
        return tuple(certificates)

    def read_follower_prerequisites(self, job: Job) -> FollowerPrerequisites:
        return read_prerequisites((self._nodes[name] for name in self._profile.balancers), job)

    def validate(self, text: bytes, nodes: Iterable[str], job: Job) -> None:
        """Have HAProxy on the nodes check a configuration without changing anything. Raise the first error."""
        tasks = {node: partial(self.run, node, commands.validate(text)) for node in nodes}
        gather_or_raise(tasks, job)

    def list_config_versions(self, job: Job) -> tuple[ConfigVersion, ...]:
        """Return the previous configurations of all responding nodes, newest first."""
        tasks = {
            name: partial(self._query_history, name, commands.list_versions(), ("versions",))
            for name in self._profile.balancers
        }
        results = (result for result in gather_outcomes(tasks, job).values() if isinstance(result, Result))
        by_id = {version.id: version for result in results for version in commands.parse_versions(result)}
        return tuple(sorted(by_id.values(), key=lambda version: -version.replaced_at))

    def read_config_version(self, name: str, job: Job) -> bytes:
        """Return the text of a previous configuration from the first node that has it. Raise NotFound if none does."""
        for node in self._profile.balancers:
            result = self._query_history(node, commands.read_version(name), ("version", name), job)
            if not result.status:
                return result.stdout.encode("utf-8", "surrogateescape")
        raise NotFound(_("There is no version “{name}”.").format(name=name), field="version")

    def _query_history(self, node: str, command: Command, legacy_args: tuple[str, ...], job: Job) -> Result:
        """Run the command. In playback, fall back to the key that older recordings derive from `legacy_args`."""
        try:
            return self._nodes[node].run(command, job)
        except NasError:
            if not self._is_playback:
                raise
        return self._nodes[node].run(commands.legacy_recording_key(*legacy_args), job)

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run a step's command on the given node. Raise CommandFailed or a NodeError."""
        result = self._nodes[node].run(command, job)
        if result.status:
            raise commands.rejection_error(node, command, result)
        return result

    def wait_for_task(self, step: Step, job: Job) -> None:
        """Monitor the effect of the step's command, if the step names a function for that."""
        from nasclustergui.subsystems.balancer.driver import TASK_WAITERS

        if step.background_task:
            TASK_WAITERS[step.background_task](self.read, step, job)

    def plan_input_readers(self) -> Mapping[type, PlanInputReader]:
        """Return how to read a fresh state when a plan is rebuilt just before it runs."""
        return {
            BalancerState: lambda _old, replanner: replanner.read_cached(BalancerState, self.read_for_plan),
            FollowerPrerequisites: lambda _old, replanner: self.read_follower_prerequisites(replanner.job),
        }


def _has_unassigned_server(state: BalancerState) -> bool:
    servers = (server for balancer in state.balancers for server in balancer.servers if not server.node)
    ips = (canonical_ip(host) for host in {host_part(server.resolved_address) for server in servers})
    return any(ip and ip != "::1" and not ip.startswith("127.") for ip in ips)
