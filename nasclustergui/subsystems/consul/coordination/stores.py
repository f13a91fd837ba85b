"""The key-value stores of an open cluster's Consul, and the locks that it holds in them."""

import threading
import time
from collections.abc import Callable

from nasclustergui.core.errors import NotRecorded
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind, cluster_store_kind
from nasclustergui.keyvalue.cluster_lock.guard import StoreLockGuard
from nasclustergui.remote.consul.client import ConsulClient
from nasclustergui.remote.consul.kv import ConsulStore
from nasclustergui.remote.consul.kv_format import lease_to_session_id
from nasclustergui.remote.keyvalue.leases import LeaseKeeper
from nasclustergui.subsystem import Cluster

RELEASE_SECONDS = 1.0


class ConsulStores:
    """Creates one store per datacenter on first use, and closes them with the cluster.

    Attributes:
        cluster_lock_guard: The cluster lock. It is used only if Consul holds the cluster's keys.
        lease_keepers_by_key: The sessions of the locks and leaderships that this process has acquired, by key.
    """

    def __init__(self, cluster: Cluster, client: Callable[[], ConsulClient]) -> None:
        self._cluster = cluster
        self._client = client
        self._stores: dict[str, ConsulStore] = {}
        self._watch_started = threading.Lock()
        self.cluster_lock_guard = StoreLockGuard(
            StoreKind.CONSUL, self.get, user=cluster.user, show_lock_action="consul.show:sessions"
        )
        self.lease_keepers_by_key: dict[str, LeaseKeeper] = {}

    def get(self, datacenter: str = "") -> ConsulStore:
        return self._stores.setdefault(datacenter, ConsulStore(self._client(), datacenter))

    def own_lock_keys_by_session(self) -> dict[str, str]:
        """Return the keys of `lease_keepers_by_key` by session ID."""
        return {lease_to_session_id(keeper.id): key for key, keeper in self.lease_keepers_by_key.copy().items()}

    def refresh_cluster_lock(self, job: Job, *, has_leader: bool) -> None:
        """Update the lock's status after a reading. While the cluster is polled, also watch it from now on."""
        cluster = self._cluster
        if cluster_store_kind(cluster.profile) is not StoreKind.CONSUL:
            return
        if cluster.playback is not None:
            self.cluster_lock_guard.mark_unavailable(str(NotRecorded("Consul")))
            return
        self.cluster_lock_guard.refresh(has_leader, job)
        if cluster.is_polling and self._watch_started.acquire(blocking=False):
            self.cluster_lock_guard.start_watch(self.get(), lambda: cluster.request_refresh(StoreKind.CONSUL.value))

    def close(self) -> None:
        """Release what is held, and stop all watches and renewals.

        The SSH connections close next, so this briefly waits for the releases. A lock that misses them expires.
        """
        releases = (
            self.cluster_lock_guard.close,
            *(keeper.close for keeper in self.lease_keepers_by_key.copy().values()),
        )
        threads = [threading.Thread(target=release, name="consul-release", daemon=True) for release in releases]
        deadline = time.monotonic() + RELEASE_SECONDS
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join(max(0.0, deadline - time.monotonic()))
        for store in tuple(self._stores.values()):
            store.close()
