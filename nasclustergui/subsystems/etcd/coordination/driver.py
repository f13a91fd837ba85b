"""Runs `etcdctl lease`, `lock` and `elect`. The application itself holds the resulting leases and locks."""

from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.remote.keyvalue.types import decode_escaping_invalid
from nasclustergui.subsystems.etcd.coordination.commands import LOCK_TTL, parse_lease_id
from nasclustergui.subsystems.etcd.coordination.holdings import HeldLease, HeldLeaseKind, acquire
from nasclustergui.subsystems.etcd.coordination.read import read_lease
from nasclustergui.subsystems.etcd.store import EtcdHandle


def run_grant(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Grant a lease, without keeping it alive."""
    ttl = int(command.argv[3])
    lease = store.client.grant_lease(ttl, job=job)
    return Result(0, f"lease {lease:x} granted with TTL({ttl}s)\n")


def run_revoke(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Revoke a lease, and stop renewing it if the application holds it."""
    lease = parse_lease_id(command.argv[3])
    store.client.revoke(lease, job=job)
    store.held_leases.stop_renewing(lease)
    return Result(0, f"lease {lease:x} revoked\n")


def run_keep_alive(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Keep a lease alive until the application exits."""
    lease = parse_lease_id(command.argv[3])
    info = read_lease(store, lease, job)
    if info.remaining_ttl < 0 or store.client.keep_alive(lease, job=job) <= 0:
        raise StoreError(_("The lease has expired or was revoked."), hint=_("Request a new lease."))
    if store.held_leases.get(lease) is None:
        store.held_leases.add(
            HeldLease(HeldLeaseKind.LEASE, f"{lease:x}", store.client.start_renewing(lease, info.granted_ttl))
        )
    return Result(0, f"lease {lease:x} keepalived with TTL({info.granted_ttl})\n")


def run_lock(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Wait for a lock and hold it until the application exits."""
    options = [word for word in command.argv[2:] if word.startswith("--ttl=")]
    names = [word for word in command.argv[2:] if word not in options]
    if len(names) != 1:
        raise InvalidInput(_("“{command}” is not supported.").format(command=command))
    ttl = int(options[0].removeprefix("--ttl=")) if options else LOCK_TTL
    held_lease = acquire(
        store.client, held_leases=store.held_leases, kind=HeldLeaseKind.LOCK, name=names[0], ttl=ttl, job=job
    )
    return Result(0, f"{decode_escaping_invalid(held_lease.key)}\n")


def run_elect(store: EtcdHandle, command: Command, job: Job) -> Result:
    """Campaign, wait to be elected, and stay leader until the application exits."""
    if len(command.argv) != 4:
        raise InvalidInput(_("“{command}” is not supported.").format(command=command))
    name, value = command.argv[2:]
    held_lease = acquire(
        store.client,
        held_leases=store.held_leases,
        kind=HeldLeaseKind.ELECTION,
        name=name,
        ttl=LOCK_TTL,
        job=job,
        value=value,
    )
    return Result(0, f"{decode_escaping_invalid(held_lease.key)}\n{value}\n")


# The functions that run a step's command, selected by its first arguments.
COMMAND_RUNNERS = {
    ("lease", "grant"): run_grant,
    ("lease", "revoke"): run_revoke,
    ("lease", "keep-alive"): run_keep_alive,
    ("lock",): run_lock,
    ("elect",): run_elect,
}
