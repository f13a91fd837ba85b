"""Checks of leases and locks."""

import hashlib
from collections.abc import Iterable
from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.remote.keyvalue.types import to_bytes
from nasclustergui.subsystems.etcd.checks import EtcdCheck, ReportedByEtcd
from nasclustergui.subsystems.etcd.coordination.commands import parse_lease_id
from nasclustergui.subsystems.etcd.coordination.model import lock_or_election_name
from nasclustergui.subsystems.etcd.coordination.read import read_lease
from nasclustergui.subsystems.etcd.store import EtcdHandle


def keys_fingerprint(keys: Iterable[bytes]) -> str:
    """Return a short hash of a set of keys."""
    return hashlib.sha256(b"\0".join(sorted(keys))).hexdigest()[:16]


@stored_as(fingerprint="keys")
@dataclass(frozen=True)
class LeaseKeysUnchanged(EtcdCheck, precondition="lease-keys"):
    lease: str
    fingerprint: str

    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        info = read_lease(store, parse_lease_id(self.lease), job)
        if info.remaining_ttl < 0:
            return _("The lease has ended in the meantime.")
        if keys_fingerprint(info.keys) != self.fingerprint:
            return _("The keys attached to the lease have changed since the plan was made.")
        return ""


class LeaseAlive(ReportedByEtcd, postcondition="lease.alive"):
    def is_reported(self, store: EtcdHandle, step: Step, job: Job) -> bool:
        return read_lease(store, parse_lease_id(step.command.argv[3]), job).remaining_ttl >= 0


class LeaseEnded(LeaseAlive, postcondition="lease.ended"):
    expected = False


class EtcdLockHeld(ReportedByEtcd, postcondition="lock.held"):
    """The oldest queue entry belongs to a lease of this application."""

    def is_reported(self, store: EtcdHandle, step: Step, job: Job) -> bool:
        name = next(word for word in step.command.argv[2:] if not word.startswith("--ttl="))
        for held_lease in store.held_leases.all():
            if held_lease.name == name and held_lease.key:
                items = store.client.get_prefix(to_bytes(name) + b"/", job=job).items
                queue = [kv for kv in items if lock_or_election_name(kv.key, kv.lease) == to_bytes(name)]
                owner = min(queue, key=lambda kv: kv.create_revision, default=None)
                if owner is not None and owner.key == held_lease.key:
                    return True
        return False
