"""Runs the `etcdctl` commands for membership and database maintenance, using the admin login."""

import time
from collections.abc import Callable
from pathlib import Path

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput, PlanOutdated, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_count, format_size
from nasclustergui.keyvalue.waiting import wait_for_store
from nasclustergui.remote.etcd.snapshot import verify_snapshot
from nasclustergui.remote.etcd.types import MemberInfo
from nasclustergui.subsystems.etcd.commands import format_id
from nasclustergui.subsystems.etcd.commands.members import (
    PROMOTE_BY_URL_SCRIPT,
    REMOVE_BY_URL_SCRIPT,
    endpoint_of,
    parse_member_id,
)
from nasclustergui.subsystems.etcd.members.quorum import initial_cluster
from nasclustergui.subsystems.etcd.model import EtcdState, Member, root_only_info_text, root_required_error
from nasclustergui.subsystems.etcd.store import EtcdHandle

_RETRY_TIMEOUT = 20.0  # seconds; etcd accepts membership changes only after all members have been connected for 5 s
_PROMOTE_TIMEOUT = 120.0  # seconds for a learner to catch up before promotion
_START_TIMEOUT = 120.0  # seconds for a started member to respond
_MAX_LAG = 100  # a member at most this many Raft log entries behind the leader counts as caught up
_RETRY_INTERVAL = 0.5


def run_add(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Run `etcdctl member add NAME --peer-urls=… [--learner]`."""
    name = command.argv[3]
    urls = _peer_urls(command)
    flags = command.argv[4:]
    learner = "--learner" in flags

    def find_added() -> tuple[MemberInfo, tuple[MemberInfo, ...]] | None:
        members = store.admin_client().members(job=job)
        return next(((member, members) for member in members if set(urls) <= set(member.peer_urls)), None)

    def add() -> tuple[MemberInfo, tuple[MemberInfo, ...]]:
        return _apply_membership_change(
            lambda: store.admin_client().member_add(urls, learner=learner, job=job), find_added
        )

    added, members = _retry_on(lambda: _retry_on(add, _UNHEALTHY, job), _ID_COLLISION, job)
    if learner and not added.learner:
        store.admin_client().member_remove(added.id, job=job)
        text = _(
            "This etcd version does not support learners: the member was added as a voting member, so it was "
            "removed again."
        )
        raise StoreError(text, hint=_("Learners require etcd 3.4. Upgrade etcd, or add a voting member."))
    member_list = initial_cluster(members, name, urls)
    # etcdctl's output format
    output = f'Member {format_id(added.id)} added\nETCD_NAME="{name}"\nETCD_INITIAL_CLUSTER="{member_list}"\n'
    output += f'ETCD_INITIAL_ADVERTISE_PEER_URLS="{",".join(urls)}"\nETCD_INITIAL_CLUSTER_STATE="existing"\n'
    return Result(0, output)


def run_remove(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Remove a member by ID or peer URL. An unknown URL is not an error, since this also undoes an addition."""
    if (member_id := _resolve_member_id(store, command.argv[3], job)) is None:
        return Result(0, _("No member has this peer URL.") + "\n")

    def is_removed() -> bool | None:
        return all(member.id != member_id for member in store.admin_client().members(job=job)) or None

    def remove() -> bool:
        store.admin_client().member_remove(member_id, job=job)
        return True

    _retry_on(lambda: _apply_membership_change(remove, is_removed), _UNHEALTHY, job)
    return Result(0, f"Member {format_id(member_id)} removed\n")


def run_promote(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Promote a learner by ID or peer URL, waiting until it has caught up.

    The request goes to the current leader and follows leader changes. Retrying is safe, as a member is promoted only
    once.
    """
    if (member_id := _resolve_member_id(store, command.argv[3], job)) is None:
        raise PlanOutdated(_("No etcd member has the peer URL {url}.").format(url=command.argv[3]))
    deadline = time.monotonic() + _PROMOTE_TIMEOUT
    while True:
        try:
            store.admin_client().member_promote(_require_leader(store, job).endpoint, member_id, job=job)
            break
        except StoreError as error:
            if not (error.outcome_unknown or any(text in error.details for text in _TRANSIENT_ERRORS)):
                raise
            if any(member.id == member_id and not member.learner for member in store.admin_client().members(job=job)):
                break
            if time.monotonic() > deadline:
                raise
            job.report_progress(str(error))
        job.sleep(_RETRY_INTERVAL)
    return Result(0, f"Member {format_id(member_id)} promoted\n")


def _require_leader(store: EtcdHandle, job: Job) -> Member:
    """Return the leader, for requests that only it can serve."""
    state = store.read_state(job)
    if state.leader is not None and state.leader.endpoint:
        return state.leader
    if state.leader_requires_root:
        raise root_required_error(root_only_info_text(state))
    hint = _("Bring enough members back online to restore quorum first.")
    raise StoreError(_("etcd currently has no leader."), hint=hint, details=_NO_LEADER)


def run_move_leader(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Run `etcdctl move-leader ID` against the current leader."""
    target = parse_member_id(command.argv[2])
    leader = _require_leader(store, job)
    if leader.id == target:
        return Result(0, _("{member} is already the leader.").format(member=leader.label) + "\n")
    store.admin_client().move_leader(leader.endpoint, target, job=job)
    return Result(0, f"Leadership transferred from {format_id(leader.id)} to {format_id(target)}\n")


def _peer_urls(command: Command) -> tuple[str, ...]:
    flag = "--peer-urls="
    urls = next((word.removeprefix(flag) for word in command.argv if word.startswith(flag)), "")
    if not urls:
        raise InvalidInput(_("“{command}” has no peer URL.").format(command=command))
    return tuple(urls.split(","))


def _resolve_member_id(store: EtcdHandle, id_or_url: str, job: Job) -> int | None:
    """Resolve a member ID or peer URL to an ID. Return None if no member has the URL."""
    if "://" not in id_or_url:
        return parse_member_id(id_or_url)
    return next((member.id for member in store.admin_client().members(job=job) if id_or_url in member.peer_urls), None)


_UNHEALTHY = "unhealthy cluster"
_NOT_IN_SYNC = "in sync with leader"
_NO_LEADER = "no leader"
_TRANSIENT_ERRORS = (_UNHEALTHY, _NOT_IN_SYNC, _NO_LEADER, "UNAVAILABLE", "leader changed", "not leader")
# IDs derive from the URL and the current second, so re-adding right after a removal fails
_ID_COLLISION = "member not found"


def _retry_on[T](call: Callable[[], T], message: str, job: Job) -> T:
    """Call the function, retrying for a while as long as etcd reports this transient error."""
    deadline = time.monotonic() + _RETRY_TIMEOUT
    while True:
        try:
            return call()
        except StoreError as error:
            if error.outcome_unknown or message not in error.details or time.monotonic() > deadline:
                raise
            job.report_progress(str(error))
        job.sleep(_RETRY_INTERVAL)


def _apply_membership_change[T](change: Callable[[], T], find_result: Callable[[], T | None]) -> T:
    """Apply a membership change. If there is no reply, use `find_result` to see whether it was applied, else retry
    once.

    While one membership change is being applied, etcd silently drops the next (Raft: "possible unapplied conf change").
    Retrying is safe, because etcd rejects duplicate URLs and unknown IDs.
    """
    try:
        return change()
    except StoreError as error:
        if not error.outcome_unknown:
            raise
        try:
            result = find_result()
        except StoreError:
            raise error from None
        return change() if result is None else result


def wait_until_caught_up(store: EtcdHandle, step: Step, job: Job) -> None:
    """Wait until the member with `args["peer_url"]` is online and has caught up with the leader."""
    url = step.driver_args["peer_url"]
    hint = _("Check the etcd log on that node (journalctl -u etcd), then continue or undo.")
    wait_for_store(
        lambda: _not_ready_reason(store.read_state(job), url),
        job,
        timeout=_START_TIMEOUT,
        timeout_error=lambda reason: StoreError(reason, hint=hint),
    )


def wait_until_sole_leader(store: EtcdHandle, step: Step, job: Job) -> None:
    """Wait until the member with `args["peer_url"]` is the leader and the only member."""

    def pending() -> str:
        try:
            state = store.read_state(job)
        except StoreError as error:
            return str(error)
        if state.leader is None:
            return _("etcd has no leader yet.")
        is_only_member = len(state.members) == 1 and step.driver_args["peer_url"] in state.leader.peer_urls
        return "" if is_only_member else _("etcd still lists other members.")

    hint = _("Check the etcd log on that node (journalctl -u etcd).")
    wait_for_store(pending, job, timeout=_START_TIMEOUT, timeout_error=lambda reason: StoreError(reason, hint=hint))


def _not_ready_reason(state: EtcdState, peer_url: str) -> str:
    """Return why the member is not ready yet, or "" if it is."""
    member = next((member for member in state.members if peer_url in member.peer_urls), None)
    if member is None:
        return _("No etcd member has the peer URL {url}.").format(url=peer_url)
    if not member.healthy or state.leader is None:
        return _("{member} is not responding yet: {reason}").format(member=member.label, reason=member.error)
    return catching_up_text(member, state.leader)


def catching_up_text(member: Member, leader: Member | None) -> str:
    """Return a message if the member is still behind the leader, else ""."""
    lag = raft_lag(member, leader)
    text = _("{member} is still catching up with the leader.").format(member=member.label)
    return text if lag is None or lag > _MAX_LAG else ""


def raft_lag(member: Member, leader: Member | None) -> int | None:
    """Return how many Raft log entries the member is behind the leader, or None if unknown.

    The two are read at slightly different times, so a member that appears to be ahead has a lag of 0.
    """
    if leader is None or leader.raft_index is None or member.raft_index is None:
        return None
    return max(0, leader.raft_index - member.raft_index)


_RECOVERY_TIMEOUT = 60.0  # seconds for all members to respond after a defragmentation
SLOW_STATUS_TIMEOUT = 10.0  # seconds; a member is slow right after defragmentation


def run_compact(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Run `etcdctl compact REVISION`. An already compacted revision is not an error."""
    revision = int(command.argv[2])
    try:
        store.admin_client().compact(revision, job=job)
    except StoreError as error:
        if "has been compacted" not in error.details:
            raise
        return Result(0, _("The history before revision {n} was already compacted.").format(n=revision) + "\n")
    return Result(0, f"compacted revision {revision}\n")


def run_defrag(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Defragment one member and report its database size before and after."""
    endpoint = endpoint_of(command)
    if not endpoint:
        raise InvalidInput(_("“{command}” has no endpoint.").format(command=command))
    before = store.admin_client().status(endpoint, timeout_seconds=SLOW_STATUS_TIMEOUT, job=job)
    job.report_progress(
        _("{endpoint} is defragmenting its database and does not respond until it is done.").format(endpoint=endpoint)
    )
    store.admin_client().defragment(endpoint, job=job)
    after = store.admin_client().status(endpoint, timeout_seconds=SLOW_STATUS_TIMEOUT, job=job)
    size_change = (
        ""
        if not (before.db_size and after.db_size)
        else f" ({format_size(before.db_size)} → {format_size(after.db_size)})"
    )
    return Result(0, f"Finished defragmenting etcd member[{endpoint}]{size_change}\n")


def run_alarm_disarm(store: EtcdHandle, _command: Command, job: Job) -> Result:
    """Disarm all alarms."""
    client = store.admin_client()
    alarms = client.alarms(job=job)
    for alarm in alarms:
        client.disarm(alarm, job=job)
    return Result(0, "".join(f"memberID:{alarm.member_id} alarm:{alarm.kind}\n" for alarm in alarms))


def run_snapshot_save(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Save a snapshot of one member, reporting progress. The file appears only once it is complete."""
    endpoint = endpoint_of(command)
    path = Path(command.argv[-1])

    def on_chunk(written: int, remaining_bytes: int) -> None:
        text = _("{written} of {total}").format(
            written=format_size(written), total=format_size(written + remaining_bytes)
        )
        job.report_progress(text, written / max(1, written + remaining_bytes))

    info = store.admin_client().snapshot(endpoint, path, on_chunk, job=job)
    return Result(0, f"Snapshot saved at {path}\n{format_size(info.size)}, sha256 {info.sha256}\n")


def run_snapshot_status(_store: EtcdHandle, command: Command, job: Job) -> Result:
    """Verify a snapshot's hash and format, and its keys if etcdutl or etcdctl is installed."""
    job.report_progress(_("Verifying the snapshot."))
    info = verify_snapshot(Path(command.argv[3]))
    output = _(
        "Neither etcdutl nor etcdctl is installed on this workstation: "
        "the hash and format were checked, but not the keys."
    )
    if info.verified_with:
        output = _("{tool}: revision {revision}, {keys} keys")
        output = output.format(tool=info.verified_with, revision=info.revision, keys=format_count(info.key_count))
    return Result(0, f"{format_size(info.size)}, sha256 {info.sha256}\n{output}\n")


def wait_until_healthy(store: EtcdHandle, _step: Step, job: Job) -> None:
    """Wait until all members are online and there is a leader."""
    offline = ""

    def pending() -> str:
        nonlocal offline
        state = store.read_state(job)
        offline = ", ".join(member.label for member in state.members if not member.healthy)
        done = state.has_leader and not offline
        return "" if done else _("Waiting for {members}").format(members=offline or _("a leader"))

    def timeout_error(_why: str) -> StoreError:
        hint = _("The other members were not changed. Check that member's log before you continue.")
        return StoreError(_("Some etcd members are not back online: {members}.").format(members=offline), hint=hint)

    wait_for_store(pending, job, timeout=_RECOVERY_TIMEOUT, timeout_error=timeout_error)


def verify_alarm_cleared(store: EtcdHandle, step: Step, job: Job) -> None:
    """Check that the test write did not raise the alarm `args["kind"]` again."""
    if any(alarm.kind == step.driver_args["kind"] for alarm in store.admin_client().alarms(job=job)):
        hint = _("Delete unneeded keys or raise the quota (ETCD_QUOTA_BACKEND_BYTES), then try again.")
        raise StoreError(_("The alarm was raised again immediately: the database still exceeds the quota."), hint=hint)


# The functions that run a step's command, selected by its first arguments.
COMMAND_RUNNERS = {
    ("member", "add"): run_add,
    ("member", "remove"): run_remove,
    ("member", "promote"): run_promote,
    ("move-leader",): run_move_leader,
    ("-c", PROMOTE_BY_URL_SCRIPT): run_promote,
    ("-c", REMOVE_BY_URL_SCRIPT): run_remove,
    ("compact",): run_compact,
    ("defrag",): run_defrag,
    ("alarm", "disarm"): run_alarm_disarm,
    ("snapshot", "save"): run_snapshot_save,
    ("snapshot", "status"): run_snapshot_status,
}
# The functions that wait for the work that a step has started, selected by `Step.background_task`.
TASK_WAITERS = {
    "members.caught_up": wait_until_caught_up,
    "members.alone": wait_until_sole_leader,
    "members.healthy": wait_until_healthy,
    "members.no_alarm": verify_alarm_cleared,
}
