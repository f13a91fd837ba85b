"""Reads the state of etcd's members and node registrations, even when most members are offline."""

import re
from collections.abc import Callable, Mapping
from dataclasses import replace

from nasclustergui.core.clock import wall_time
from nasclustergui.core.command import Command, Result, check_result
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.recipe import PlanInputReader, Replanner
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.execution.checks import BaseDriver
from nasclustergui.keyvalue.nodes.model import NODES_PREFIX, NodeRecords
from nasclustergui.keyvalue.nodes.read import refresh_records
from nasclustergui.machines.daemons.detection import is_loopback_or_wildcard
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.etcd.endpoint import parse_endpoint
from nasclustergui.remote.etcd.types import Alarm, MemberInfo, MemberStatus
from nasclustergui.remote.etcd.users import SecondaryLogin
from nasclustergui.remote.etcd.watch import KeyWatch
from nasclustergui.remote.keyvalue.errors import translate_ambiguous_errors
from nasclustergui.remote.keyvalue.types import EventKind, WatchEvent
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.etcd.commands import lookup_by_subcommand
from nasclustergui.subsystems.etcd.drivers import CHECKS, DRIVERS
from nasclustergui.subsystems.etcd.members import read as member_queries
from nasclustergui.subsystems.etcd.model import EtcdState, Member, MemberAlarm
from nasclustergui.subsystems.etcd.store import CommandHandler, EtcdHandle

_ALARM_PATTERN = re.compile(r"memberID:\s*(?P<member>\d+)\s+alarm:\s*(?P<kind>\w+)")  # the spacing varies
_NO_LEADER = "no leader"
# copied from each member's status; "seconds" is the response time
_STATUS_FIELDS = ("version", "db_size", "raft_term", "raft_index", "response_seconds")


class EtcdManager(BaseDriver):
    """Reads the etcd of one cluster and runs its plan steps. Exists only if the profile has endpoints."""

    check_table = CHECKS
    runs_on_workstation = True  # steps without a node are sent to etcd from this workstation

    def __init__(
        self,
        client: EtcdClient,
        node_names_by_host: Mapping[str, str],
        nodes: Nodes,
        admin_login: SecondaryLogin | None = None,
        get_certificate_expiries: Callable[[], tuple[tuple[str, float], ...]] = tuple,
        holds_cluster_keys: Callable[[], bool] = lambda: True,
    ) -> None:
        """Create the manager.

        Args:
            node_names_by_host: Maps each address or host name in the profile to its node name.
            get_certificate_expiries: Returns the known expiry times without blocking (see `CertificateExpiryCache`).
            holds_cluster_keys: Returns False if Consul has replaced etcd, whose records about nodes are then obsolete.
        """
        self._client = client
        self.store = EtcdHandle(client, nodes, lambda job: self.read(job), admin_login=admin_login or SecondaryLogin())
        self._node_names = {host.lower(): name for host, name in node_names_by_host.items()}
        self._expected_nodes = tuple(dict.fromkeys(node_names_by_host.values()))
        self._certificates = get_certificate_expiries
        self._alarm_cache = member_queries.AlarmCache()
        self._holds_cluster_keys = holds_cluster_keys
        self._records = NodeRecords(StoreKind.ETCD, expected_nodes=self._expected_nodes)

    def read(self, job: Job | None = None) -> EtcdState:
        """Read the members, leader, alarms and registrations. Blocks for up to 10 s if members are unreachable.

        Offline members and information that only root may see are marked as such in the result. Raises StoreError if no
        member responds or the login is rejected.
        """
        statuses = member_queries.read_statuses(self.store, endpoints=(), job=job)
        infos = member_queries.read_members(self.store, job)
        statuses += self._query_remaining_members(infos or (), statuses, job)
        replies = [status for status in statuses if not status.error]  # trust the member with the highest Raft term
        leader_id = (
            max(replies, key=lambda status: (status.raft_term, status.leader_id != 0)).leader_id if replies else 0
        )
        members = tuple(self._build_member(info, _status_of(info, statuses), leader_id) for info in infos or ())
        # some etcd releases show the status only to root
        status_hidden = any(status.denied_reason for status in statuses)
        records, error = refresh_records(self._records, self._client, job, has_leader=bool(leader_id) or status_hidden)
        self._records = records
        if not self._holds_cluster_keys():
            stray = tuple(name for name in self._expected_nodes if name in records.registered_nodes)
            records = NodeRecords(StoreKind.ETCD, nodes_on_old_store=stray, login_refused=records.login_refused)
        hidden_leader = status_hidden and not leader_id and not (error is not None and _NO_LEADER in error.details)
        listed_alarms = (
            self._alarm_cache.read_cached(self.store, job) if status_hidden and (leader_id or hidden_leader) else ()
        )
        alarms = _merge_alarms(statuses, listed_alarms, {member.id: member.label for member in members})
        return EtcdState(
            members=members,
            registrations=records.registrations,
            alarms=alarms,
            read_at=wall_time(),
            expected_nodes=records.expected_nodes,
            registrations_error=records.error,
            registrations_hint=records.hint,
            login_refused=records.login_refused,
            last_roles=records.last_roles,
            drains=records.drains,
            pending_maintenance=records.pending_maintenance,
            certificate_expiries=self._certificates(),
            members_require_root=infos is None,
            alarms_require_root=status_hidden and self._alarm_cache.requires_root,
            leader_requires_root=hidden_leader,
            stray_heartbeats=records.nodes_on_old_store,
        )

    def watch(self, on_change: Callable[[], None]) -> KeyWatch:
        """Call `on_change` from another thread when a registration or the members' state may have changed.

        Heartbeat updates are ignored. Close the returned watch to stop.
        """

        def on_events(events: tuple[WatchEvent, ...]) -> None:
            renewed = [event.kv.key for event in events if event.kind is EventKind.PUT and event.kv.version > 1]
            if len(renewed) < len(events) or not all(key.endswith(b"/last_heartbeat") for key in renewed):
                on_change()

        return self._client.watch_prefix(NODES_PREFIX, on_events, lambda _state: on_change())

    # ---- Plan steps (the `Driver` protocol)

    def check_source(self) -> EtcdHandle:
        return self.store

    def run(self, node: str, command: Command, job: Job) -> Result:
        """Run a command on the given node or, without a node, perform the `etcdctl` command over gRPC.

        Raises CommandFailed if etcd or the node rejects it, and OutcomeUnknown if it may or may not have been applied.
        """
        if node:
            return check_result(node, command, self.store.nodes[node].run(command, job))
        run = _find_handler(command)
        with translate_ambiguous_errors():
            return run(self.store, command, job)

    def wait_for_task(self, step: Step, job: Job) -> None:
        """Wait for the operation named by `step.background_task` to finish. Raises NasError if it fails."""
        DRIVERS.task_waiters[step.background_task](self.store, step, job)

    def _query_remaining_members(
        self, infos: tuple[MemberInfo, ...], statuses: tuple[MemberStatus, ...], job: Job | None
    ) -> tuple[MemberStatus, ...]:
        """Query the members that none of the profile's endpoints leads to, at their advertised URLs."""
        known = {status.member_id for status in statuses if not status.error} | {
            _host_and_port(status.endpoint) for status in statuses
        }
        urls = [
            client_urls[0]
            for info in infos
            if (client_urls := _remote_client_urls(info)) and not known & {info.id, *map(_host_and_port, client_urls)}
        ]
        valid_urls = [url for url in urls if _host_and_port(url)]
        return member_queries.read_statuses(self.store, tuple(valid_urls), job) if valid_urls else ()

    def _build_member(self, info: MemberInfo, status: MemberStatus | None, leader_id: int) -> Member:
        online = status is not None and not status.error
        if status is not None:
            error = status.error
        elif info.name:
            error = _("not queried")
        else:
            error = _("added but never started")
        member = Member(
            id=info.id,
            name=info.name,
            node=self._node_name(info, status),
            client_urls=info.client_urls,
            peer_urls=info.peer_urls,
            healthy=online,
            error=error,
            is_leader=info.id == leader_id,
            is_learner=info.learner,
            endpoint=status.endpoint if status else "",
        )
        if status is None or not online:
            return member
        if status.denied_reason:
            return replace(member, status_requires_root=True, response_seconds=status.response_seconds)
        values = {name: getattr(status, name) for name in _STATUS_FIELDS}
        return replace(member, **values, db_size_in_use=status.db_in_use, revision=status.revision or None)

    def _node_name(self, info: MemberInfo, status: MemberStatus | None) -> str:
        urls = (*info.client_urls, *info.peer_urls, *((status.endpoint,) if status else ()))
        hosts = [_host_and_port(url).rpartition(":")[0].strip("[]") for url in urls]
        node = next((self._node_names[host] for host in hosts if host in self._node_names), "")
        return node or (info.name if info.name in self._expected_nodes else "")


def _find_handler(command: Command) -> CommandHandler:
    """Return the handler whose subcommand is the longest match for the `etcdctl` command."""
    handler: CommandHandler | None = lookup_by_subcommand(DRIVERS.command_runners, command)
    if handler is None:
        raise InvalidInput(_("“{command}” is not supported.").format(command=command))
    return handler


def _host_and_port(url: str) -> str:
    """Normalize a URL to "host:port" for comparison. Return "" if it is invalid."""
    try:
        return parse_endpoint(url).host_port
    except InvalidInput:
        return ""


def _remote_client_urls(info: MemberInfo) -> tuple[str, ...]:
    """Return the member's client URLs, with its peer address where it advertises localhost or 0.0.0.0.

    Such a URL would lead to this workstation.
    """
    try:
        clients = [parse_endpoint(url) for url in info.client_urls]
        peer_hosts = [parse_endpoint(url).host for url in info.peer_urls]
    except InvalidInput:
        return info.client_urls
    own_host = next((host for host in peer_hosts if not is_loopback_or_wildcard(host)), "")
    return tuple(
        replace(client, host=own_host).url if own_host and is_loopback_or_wildcard(client.host) else url
        for client, url in zip(clients, info.client_urls, strict=True)
    )


def _status_of(info: MemberInfo, statuses: tuple[MemberStatus, ...]) -> MemberStatus | None:
    """Return the member's own status, or else the failed request to one of its addresses."""
    answer = next((status for status in statuses if status.member_id == info.id and not status.error), None)
    addresses = {_host_and_port(url) for url in _remote_client_urls(info)}
    return answer or next((status for status in statuses if _host_and_port(status.endpoint) in addresses), None)


def _merge_alarms(
    statuses: tuple[MemberStatus, ...], listed_alarms: tuple[Alarm, ...], labels: Mapping[int, str]
) -> tuple[MemberAlarm, ...]:
    """Merge the listed alarms with those in the members' status errors, such as "memberID:1911… alarm:NOSPACE"."""
    raised = {(alarm.member_id, alarm.kind) for alarm in listed_alarms}
    raised |= {
        (int(match["member"]), match["kind"])
        for status in statuses
        for error in status.errors
        if (match := _ALARM_PATTERN.search(error))
    }
    named = {MemberAlarm(kind, labels.get(member_id, f"{member_id:x}")) for member_id, kind in raised}
    return tuple(sorted(named, key=lambda alarm: (alarm.kind, alarm.member)))


def plan_input_readers(store: Callable[[], EtcdHandle]) -> Mapping[type, PlanInputReader]:
    """Return the functions that re-read a plan's inputs, by input type, so that it can be rebuilt before it runs.

    They run in worker threads, and `store` may raise StoreError. Plans on keys need no reader: their transactions
    compare the keys' revisions.
    """
    from nasclustergui.subsystems.etcd.access.model import AccessState

    def state(_old: EtcdState, replanner: Replanner) -> EtcdState:
        return replanner.read_cached(EtcdState, lambda job: store().read_state(job))

    def member(old: Member, replanner: Replanner) -> Member:
        members = replanner.read_cached(EtcdState, lambda job: store().read_state(job)).members
        current = next((member for member in members if member.id == old.id), None)
        if current is None:
            raise InvalidInput(_("{member} is no longer an etcd member.").format(member=old.label))
        return current

    def access(_old: AccessState, replanner: Replanner) -> AccessState:
        from nasclustergui.subsystems.etcd.access.read import read_access

        return replanner.read_cached(AccessState, lambda job: read_access(store(), job))

    return {EtcdState: state, Member: member, AccessState: access}
