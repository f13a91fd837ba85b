"""Node registration in etcd: the heartbeat's user, its past events, and waiting for a registration to appear
or expire.

A heartbeat service on each node registers it by keeping keys under `NODES_PREFIX` alive with a lease.
"""

from collections.abc import Iterator
from datetime import datetime

from nasclustergui.core.command import Secret
from nasclustergui.core.errors import StoreError
from nasclustergui.core.events import Event, Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.keyvalue.nodes.driver import wait_registered, wait_unregistered
from nasclustergui.keyvalue.nodes.model import NODES_PREFIX
from nasclustergui.machines.heartbeat.model import HEARTBEAT_ETCD_ROLE
from nasclustergui.remote.etcd import users as etcd_users
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.keyvalue.types import EventKind, WatchEvent
from nasclustergui.subsystems.etcd.access import commands
from nasclustergui.subsystems.etcd.planning import etcd_step
from nasclustergui.subsystems.etcd.store import EtcdHandle

UsersAndRoles = tuple[frozenset[str], frozenset[str]]


def heartbeat_user(node: str) -> str:
    return f"{HEARTBEAT_ETCD_ROLE}-{node}"


def read_users_and_roles(store: EtcdHandle, job: Job) -> UsersAndRoles | None:
    """Return the existing users and roles, or None if the current login may not list, and hence not create, them."""
    try:
        return etcd_users.user_names(store.admin_client(), job), etcd_users.role_names(store.admin_client(), job)
    except StoreError:
        return None


def create_user_steps(node: str, password: Secret, existing: UsersAndRoles) -> tuple[Step, ...]:
    """Return the steps that create the node's heartbeat user and, as far as it is missing, its role."""
    users, roles = existing
    user = heartbeat_user(node)
    steps = []
    if HEARTBEAT_ETCD_ROLE not in roles:
        steps.append(
            etcd_step(
                _("Create etcd role {role}").format(role=HEARTBEAT_ETCD_ROLE),
                commands.role_add(HEARTBEAT_ETCD_ROLE),
                _("The role is kept"),
            )
        )
    title = _("Grant role {role} write access to the nodes' keys").format(role=HEARTBEAT_ETCD_ROLE)
    steps.append(etcd_step(title, commands.role_grant_prefix(HEARTBEAT_ETCD_ROLE, NODES_PREFIX), _("The role is kept")))
    if user in users:
        title = _("Set a new password for etcd user {user}").format(user=user)
        steps.append(etcd_step(title, commands.user_change_password(user, password), _("The new password is kept")))
    else:
        undo = commands.user_delete(user)
        title = _("Create etcd user {user}").format(user=user)
        steps.append(etcd_step(title, commands.user_add(user, password), _("Undo: delete the user"), undo))
    title = _("Grant role {role} to {user}").format(user=user, role=HEARTBEAT_ETCD_ROLE)
    steps.append(etcd_step(title, commands.user_grant_role(user, HEARTBEAT_ETCD_ROLE), _("Removed with the user")))
    return tuple(steps)


def delete_user_step(node: str) -> Step:
    title = _("Delete etcd user {user}").format(user=heartbeat_user(node))
    return etcd_step(title, commands.user_delete(heartbeat_user(node)), _("Undo: reinstall the heartbeat"))


MAX_PAST_EVENTS = 10  # per node; each costs one request


def read_past_events(client: EtcdClient, node: str, job: Job) -> tuple[Event, ...]:
    """Return the node's recent registration events, oldest first. Raises StoreError or Cancelled."""
    key = f"{NODES_PREFIX}{node}/role"  # written on registration and deleted when the lease expires
    current = client.get(key, job=job)
    replay = client.key_history(
        key, until_revision=current.mod_revision if current else 0, max_events=MAX_PAST_EVENTS, job=job
    )
    return tuple(_events(client, node, replay.events, job))


def _events(client: EtcdClient, node: str, changes: tuple[WatchEvent, ...], job: Job) -> Iterator[Event]:
    for change in changes:
        deleted = change.kind is EventKind.DELETE
        if not deleted and change.kv.version != 1:
            continue  # an update of the key, not a new registration
        # A deletion also removes the heartbeat's time, so read that from the revision before.
        revision = change.kv.mod_revision - 1 if deleted else change.kv.mod_revision
        if (at := _last_heartbeat_at(client, node, revision, job)) is None:
            continue
        if deleted:
            title = _("Node {node} stopped sending heartbeats").format(node=node)
            yield Event(at=at, severity=Severity.WARN, title=title, text=_("time of the last heartbeat"), subject=node)
        else:
            yield Event(
                at=at,
                severity=Severity.OK,
                title=_("Node {node} registered in etcd").format(node=node),
                subject=node,
            )


def _last_heartbeat_at(client: EtcdClient, node: str, revision: int, job: Job) -> float | None:
    """Return the time of the last heartbeat as of a revision, or None if it is compacted or not a valid time."""
    try:
        kv = client.get(f"{NODES_PREFIX}{node}/last_heartbeat", revision=revision, job=job)
        return datetime.fromisoformat(kv.value.decode()).timestamp() if kv is not None else None
    except ValueError, OverflowError:
        return None
    except StoreError as error:
        if "compacted" in error.details:
            return None
        raise


# The functions that wait for the work that a step has started, selected by `Step.background_task`.
TASK_WAITERS = {
    "node_registered": lambda store, step, job: wait_registered(store.client, store.nodes, step, job),
    "node_unregistered": lambda store, step, job: wait_unregistered(store.client, step, job),
}
