"""Reads the members' status and their settings on the nodes. Runs in worker threads."""

import time
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, NodeError, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.remote.etcd.types import Alarm, MemberInfo, MemberStatus
from nasclustergui.remote.node import run_checked
from nasclustergui.subsystems.etcd.model import Member
from nasclustergui.subsystems.etcd.node_roles.settings import DEFAULT_DATA_DIR, ENVIRONMENT_FILE, parse_environment_file
from nasclustergui.subsystems.etcd.store import EtcdHandle

_READ_SETTINGS_SCRIPT = (
    'cat -- "$0" 2>/dev/null; printf "\\n== %s %s\\n" '
    '"$(systemctl show etcd -p User --value 2>/dev/null)" "$(systemctl is-active etcd 2>/dev/null)"'
)


@dataclass(frozen=True)
class EtcdNodeSettings:
    """The etcd settings on a node.

    `service_user` is "" for root, and `active_state` is the output of `systemctl is-active etcd`.
    """

    node: str
    variables: Mapping[str, str] = field(default_factory=dict)
    service_user: str = ""
    active_state: str = ""

    @property
    def name(self) -> str:
        """The configured member name. Debian's unit defaults to the host name."""
        return self.variables.get("ETCD_NAME", "")

    @property
    def data_dir(self) -> str:
        return self.variables.get("ETCD_DATA_DIR", DEFAULT_DATA_DIR)

    @property
    def peer_urls(self) -> tuple[str, ...]:
        return tuple(url for url in self.variables.get("ETCD_INITIAL_ADVERTISE_PEER_URLS", "").split(",") if url)


def parse_settings(node: str, text: str) -> EtcdNodeSettings:
    """Parse the output of `read_settings`: the environment file, followed by "== USER STATE"."""
    content, _mark, tail = text.rpartition("\n== ")
    user, _space, active = tail.strip("\n").partition(" ")
    return EtcdNodeSettings(node, parse_environment_file(content), user, active.strip())


def read_settings(store: EtcdHandle, node: str, job: Job) -> EtcdNodeSettings:
    """Read a node's etcd settings. Raises NasError if it is unreachable or has no such file."""
    if node not in set(store.nodes):
        text = _("{node} is not in the cluster's profile, so the application cannot log in to it.").format(node=node)
        raise NasError(text, hint=_("Perform the steps manually on that node, as described in the manual."))
    settings = parse_settings(
        node, run_checked(store.nodes[node], Command(("sh", "-c", _READ_SETTINGS_SCRIPT, ENVIRONMENT_FILE)), job).stdout
    )
    if not settings.name or not settings.peer_urls:
        hint = _("Remove the member and use “Promote to manager…” on the node, or follow the steps in the manual.")
        raise NasError(
            _("etcd on {node} is not configured in {file}.").format(node=node, file=ENVIRONMENT_FILE), hint=hint
        )
    return settings


def read_members_awaiting_quorum(store: EtcdHandle, job: Job) -> tuple[Member, ...]:
    """Find the members over SSH after a start without quorum, when none of them serves clients. Otherwise return ().

    Members that have their data and wait for a quorum count as online. The IDs are placeholders.
    """
    # Slow to import, and not needed while etcd responds.
    from nasclustergui.subsystems.etcd.diagnosis.model import MemberCondition
    from nasclustergui.subsystems.etcd.diagnosis.read import diagnose_members

    # A node that does not respond may be a member.
    settings = gather_outcomes({node: partial(read_settings, store, node) for node in store.nodes}, job)
    candidates = [node for node, found in settings.items() if isinstance(found, EtcdNodeSettings | NodeError)]
    diagnoses = diagnose_members(store.nodes, candidates, job)
    conditions = {diagnosis.condition for diagnosis in diagnoses}
    if MemberCondition.RUNNING in conditions or MemberCondition.STARTING not in conditions:
        return ()
    members = []
    for number, diagnosis in enumerate(diagnoses, start=1):
        node = diagnosis.node
        term, index = diagnosis.log_position or (None, None)
        is_starting = diagnosis.condition is MemberCondition.STARTING
        members.append(Member(number, name=node, node=node, healthy=is_starting, raft_term=term, raft_index=index))
    return tuple(members)


_STATUS_TIMEOUT = 2.0  # members are queried in parallel, so unreachable ones delay a read by this much
_READ_TIMEOUT = 3.0
_ALARM_POLL_INTERVAL = 60.0  # seconds; listing alarms goes through the Raft log, like a write


def read_statuses(store: EtcdHandle, endpoints: tuple[str, ...], job: Job | None) -> tuple[MemberStatus, ...]:
    """Read the status at the given endpoints, or at the profile's if there are none."""
    result = store.client.statuses(endpoints, timeout_seconds=_STATUS_TIMEOUT, job=job)
    if store.admin_login.user and any(status.denied_reason for status in result):
        return store.admin_client().statuses(endpoints, timeout_seconds=_STATUS_TIMEOUT, job=job)
    return result


def read_members(store: EtcdHandle, job: Job | None) -> tuple[MemberInfo, ...] | None:
    """Read the member list. Return None if only root may see it. Raises StoreError."""
    try:
        return store.client.members(timeout_seconds=_READ_TIMEOUT, job=job)
    except StoreError as error:
        if not error.permission_denied:
            raise
    try:
        return store.admin_client().members(timeout_seconds=_READ_TIMEOUT, job=job) if store.admin_login.user else None
    except StoreError as error:
        if not error.permission_denied:
            raise
        return None


class AlarmCache:
    """Lists the alarms once a minute, for members whose status does not include them."""

    def __init__(self) -> None:
        self._read_at = 0.0
        self.requires_root = False  # only root may see them
        self._alarms: tuple[Alarm, ...] = ()

    def read_cached(self, store: EtcdHandle, job: Job | None) -> tuple[Alarm, ...]:
        """Return the alarms, reading them again if the cached list is older than a minute."""
        if self._read_at and time.monotonic() - self._read_at < _ALARM_POLL_INTERVAL:
            return self._alarms
        try:
            self._alarms = store.admin_client().alarms(timeout_seconds=_READ_TIMEOUT, job=job)
            self.requires_root = False
        except StoreError as error:
            self.requires_root = error.permission_denied
        self._read_at = time.monotonic()
        return self._alarms
