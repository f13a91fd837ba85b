"""etcd leases: listing, granting, renewing and revoking them."""

from dataclasses import dataclass
from typing import Any

from nasclustergui.core.job import Job
from nasclustergui.core.stored import stored_as
from nasclustergui.remote.etcd.connection import MemberConnection
from nasclustergui.remote.etcd.recorded import record_and_replay
from nasclustergui.remote.etcd.rpc import etcd_protos
from nasclustergui.remote.etcd.session import DEFAULT_TIMEOUT, CallKind, EtcdSession
from nasclustergui.remote.keyvalue.leases import LeaseKeeper


@stored_as(granted_ttl="granted", remaining_ttl="left")
@dataclass(frozen=True, slots=True)
class LeaseInfo:
    """A lease's TTL and keys, as reported by the leader."""

    id: int
    granted_ttl: int  # The TTL in seconds after each renewal.
    remaining_ttl: int  # The remaining seconds, or -1 if it has expired.
    keys: tuple[bytes, ...] = ()  # The attached keys; empty if they were not requested.


class EtcdLeases(EtcdSession):
    """The part of the client for leases. Every method may raise StoreError or Cancelled."""

    def grant_lease(self, ttl: int, *, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None) -> int:
        """Grant a lease that expires after `ttl` seconds unless it is renewed, and return its ID."""
        request = etcd_protos().LeaseGrantRequest(TTL=ttl)
        return int(self._call("Lease.LeaseGrant", request, CallKind.WRITE, timeout_seconds=timeout_seconds, job=job).ID)

    @record_and_replay
    def leases(self, *, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None) -> tuple[int, ...]:
        """Return the IDs of all leases. Requires etcd 3.3 or later."""
        # The stubs lack this method, so messages with the same wire format stand in; see `rpc.extra_unary_methods`.
        reply = self._call("Lease.LeaseLeases", etcd_protos().StatusRequest(), timeout_seconds=timeout_seconds, job=job)
        return tuple(int(entry.memberID) for entry in reply.alarms)

    @record_and_replay
    def time_to_live(
        self, lease: int, *, keys: bool = True, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None
    ) -> LeaseInfo:
        """Return the lease's remaining time and, with `keys`, its attached keys.

        Newer etcd versions refuse to list keys that the user may not read.
        """
        request = etcd_protos().LeaseTimeToLiveRequest(ID=lease, keys=keys)
        reply: Any = self._call("Lease.LeaseTimeToLive", request, timeout_seconds=timeout_seconds, job=job)
        return LeaseInfo(int(reply.ID), int(reply.grantedTTL), int(reply.TTL), tuple(sorted(reply.keys)))

    def keep_alive(self, lease: int, *, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None) -> int:
        """Renew a lease. Return its new TTL in seconds, or 0 if it no longer exists."""
        request = etcd_protos().LeaseKeepAliveRequest(ID=lease)

        def attempt(link: MemberConnection, timeout: float) -> int:
            return int(link.first_reply("Lease.LeaseKeepAlive", request, timeout, job).TTL)

        return self._call_with_failover(
            attempt, call_kind=CallKind.READ, key_for_errors="", timeout_seconds=timeout_seconds, job=job
        )

    def revoke(self, lease: int, *, timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None) -> None:
        """Revoke a lease, which deletes all attached keys."""
        self._call(
            "Lease.LeaseRevoke",
            etcd_protos().LeaseRevokeRequest(ID=lease),
            CallKind.WRITE,
            timeout_seconds=timeout_seconds,
            job=job,
        )

    def grant_renewing_lease(
        self, ttl: int, *, avoid_node: str = "", timeout_seconds: float = DEFAULT_TIMEOUT, job: Job | None = None
    ) -> LeaseKeeper:
        """Grant a lease and renew it until the keeper or the client is closed. `timeout_seconds` limits the grant.

        `avoid_node` has no effect, since etcd's leases belong to no node.
        """
        return self.start_renewing(self.grant_lease(ttl, timeout_seconds=timeout_seconds, job=job), ttl)

    def start_renewing(self, lease: int, ttl: int) -> LeaseKeeper:
        """Keep renewing an existing lease, like `grant_renewing_lease`."""
        keeper = LeaseKeeper(self, lease, ttl)
        self.stop_on_close(keeper)
        return keeper
