"""Verifiers that read back the effect of an `etcdctl` command, deriving the expected result from the step's command.

A verifier returns "" if the effect is present, and otherwise what it observed.
"""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.keyvalue.prefixes.driver import verify_deleted
from nasclustergui.keyvalue.prefixes.plans import KEYS_DELETED_VERIFIER
from nasclustergui.keyvalue.transactions import overwritten_text, verify_txn
from nasclustergui.remote.etcd import users
from nasclustergui.remote.etcd.types import MemberInfo
from nasclustergui.remote.keyvalue.txn import KEYS_WRITTEN_VERIFIER
from nasclustergui.remote.keyvalue.types import to_bytes
from nasclustergui.subsystems.etcd.access.commands import parse_permission
from nasclustergui.subsystems.etcd.commands.members import parse_member_id
from nasclustergui.subsystems.etcd.coordination.commands import parse_lease_id
from nasclustergui.subsystems.etcd.coordination.model import lock_or_election_name
from nasclustergui.subsystems.etcd.coordination.read import read_lease
from nasclustergui.subsystems.etcd.store import EtcdHandle

Verifier = Callable[[EtcdHandle, Step, Job], str]
Predicate = Callable[[EtcdHandle, Step, Job], bool]


# ---- Keys


def _keys_written(store: EtcdHandle, step: Step, job: Job) -> str:
    return verify_txn(store.client, step, job)


def _key_updated(store: EtcdHandle, step: Step, job: Job) -> str:
    key, value = step.command.argv[4:6]
    current = store.client.get(key, job=job)
    return "" if current is None or current.value == to_bytes(value) else overwritten_text(store.client, [key])


def _keys_deleted(store: EtcdHandle, step: Step, job: Job) -> str:
    argv = step.command.argv
    return verify_deleted(store, Path(argv[argv.index("--backed-up") + 1]), job)


# ---- Members and maintenance


def _find_member(store: EtcdHandle, step: Step, job: Job) -> MemberInfo | None:
    """Return the member that the command identifies by ID or peer URL."""
    flag = "--peer-urls="
    argv = step.command.argv
    name = next((word.removeprefix(flag).split(",")[0] for word in argv if word.startswith(flag)), argv[-1])
    members = store.admin_client().members(job=job)
    if "://" in name:
        return next((member for member in members if name in member.peer_urls), None)
    return next((member for member in members if member.id == parse_member_id(name)), None)


def _is_member(store: EtcdHandle, step: Step, job: Job) -> bool:
    return _find_member(store, step, job) is not None


def _is_voting_member(store: EtcdHandle, step: Step, job: Job) -> bool:
    member = _find_member(store, step, job)
    return member is not None and not member.learner


def _member_is_leader(store: EtcdHandle, step: Step, job: Job) -> str:
    leader = store.read_state(job).leader
    if leader is None:
        return _("etcd currently has no leader.")
    if leader.id == parse_member_id(step.command.argv[-1]):
        return ""
    return _("The leader is {node}.").format(node=leader.label)


def _history_compacted(store: EtcdHandle, step: Step, job: Job) -> bool:
    older = int(step.command.argv[2]) - 1
    if older < 1:
        return True
    try:
        store.admin_client().get("/", revision=older, job=job)
    except StoreError as error:
        if "compacted" in error.details:
            return True
        raise
    return False


def _alarms_cleared(store: EtcdHandle, _step: Step, job: Job) -> str:
    kinds = sorted({alarm.kind for alarm in store.admin_client().alarms(job=job)})
    return _("Active alarms: {alarms}.").format(alarms=", ".join(kinds)) if kinds else ""


def _snapshot_saved(_store: EtcdHandle, step: Step, _job: Job) -> str:
    """Check that the file exists. The plan's next step verifies its contents."""
    path = Path(step.command.argv[-1])
    return "" if path.is_file() else _("{file} does not exist.").format(file=path)


# ---- Leases, locks and elections


def _lease_alive(store: EtcdHandle, step: Step, job: Job) -> bool:
    return read_lease(store, parse_lease_id(step.command.argv[3]), job).remaining_ttl >= 0


def _lock_held(store: EtcdHandle, step: Step, job: Job) -> bool:
    """Return whether the oldest queue entry belongs to a lease of this application."""
    name = next(word for word in step.command.argv[2:] if not word.startswith("--ttl="))
    for held_lease in store.held_leases.all():
        if held_lease.name == name and held_lease.key:
            items = store.client.get_prefix(to_bytes(name) + b"/", job=job).items
            queue = [kv for kv in items if lock_or_election_name(kv.key, kv.lease) == to_bytes(name)]
            owner = min(queue, key=lambda kv: kv.create_revision, default=None)
            if owner is not None and owner.key == held_lease.key:
                return True
    return False


# ---- Users and roles


def _user_exists(store: EtcdHandle, step: Step, job: Job) -> bool:
    return step.command.argv[-1] in users.user_names(store.admin_client(), job)


def _password_accepted(store: EtcdHandle, step: Step, job: Job) -> bool:
    if not users.auth_enabled(store.client, job):
        return _user_exists(store, step, job)
    try:
        users.verify_login(store.client, step.command.argv[-1], step.command.stdin_secret or Secret(), job)
    except StoreError as error:
        if error.login_failed:
            return False
        raise
    return True


def _user_has_role(store: EtcdHandle, step: Step, job: Job) -> bool:
    user, role = step.command.argv[-2:]
    return role in users.user_roles(store.admin_client(), user, job)


def _role_exists(store: EtcdHandle, step: Step, job: Job) -> bool:
    return step.command.argv[-1] in users.role_names(store.admin_client(), job)


def _role_has_permission(store: EtcdHandle, step: Step, job: Job) -> bool:
    role, permission = parse_permission(step.command.argv)
    return permission in users.role_permissions(store.admin_client(), role, job)


def _role_covers_range(store: EtcdHandle, step: Step, job: Job) -> bool:
    role, permission = parse_permission(step.command.argv)
    granted = users.role_permissions(store.admin_client(), role, job)
    return any((grant.key, grant.range_end) == (permission.key, permission.range_end) for grant in granted)


def _auth_enabled(store: EtcdHandle, _step: Step, job: Job) -> bool:
    return users.auth_enabled(store.client, job)


def _expect(predicate: Predicate, expected: bool) -> Verifier:
    def verifier(store: EtcdHandle, step: Step, job: Job) -> str:
        return "" if predicate(store, step, job) == expected else _("etcd does not report the expected state.")

    return verifier


# The functions that read back a step's effect, selected by `Postcondition.verifier`.
VERIFIERS: dict[str, Verifier] = {
    KEYS_WRITTEN_VERIFIER: _keys_written,
    "key.updated": _key_updated,
    KEYS_DELETED_VERIFIER: _keys_deleted,
    "member.added": _expect(_is_member, expected=True),
    "member.removed": _expect(_is_member, expected=False),
    "member.votes": _expect(_is_voting_member, expected=True),
    "member.leads": _member_is_leader,
    "history.compacted": _expect(_history_compacted, expected=True),
    "alarms.cleared": _alarms_cleared,
    "snapshot.saved": _snapshot_saved,
    "lease.ended": _expect(_lease_alive, expected=False),
    "lease.alive": _expect(_lease_alive, expected=True),
    "lock.held": _expect(_lock_held, expected=True),
    "user.exists": _expect(_user_exists, expected=True),
    "user.deleted": _expect(_user_exists, expected=False),
    "user.password": _expect(_password_accepted, expected=True),
    "user.has_role": _expect(_user_has_role, expected=True),
    "user.lacks_role": _expect(_user_has_role, expected=False),
    "role.exists": _expect(_role_exists, expected=True),
    "role.deleted": _expect(_role_exists, expected=False),
    "role.has_permission": _expect(_role_has_permission, expected=True),
    "role.lacks_permission": _expect(_role_covers_range, expected=False),
    "auth.on": _expect(_auth_enabled, expected=True),
    "auth.off": _expect(_auth_enabled, expected=False),
}
