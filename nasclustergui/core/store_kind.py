"""The key-value stores that can hold a cluster's own keys, and how they differ."""

from dataclasses import replace
from enum import StrEnum

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import Profile


class StoreKind(StrEnum):
    """A key-value store. The value is the ID of its subsystem, and so the driver of its plan steps."""

    ETCD = "etcd"
    CONSUL = "consul"

    @property
    def label(self) -> str:
        """The product's name, for texts."""
        return "etcd" if self is StoreKind.ETCD else "Consul"

    @property
    def has_history(self) -> bool:
        """Whether earlier revisions can be read, and a watch reports every intermediate value."""
        return self is StoreKind.ETCD

    @property
    def leases_belong_to_nodes(self) -> bool:
        """Whether a lease ends when the node on which it was created leaves the cluster."""
        return self is StoreKind.CONSUL

    def lease_lifetime(self, ttl: int) -> int:
        """Return the seconds after which a lease that is not renewed has ended."""
        return ttl if self is StoreKind.ETCD else 2 * ttl

    @property
    def max_txn_edits(self) -> int:
        """How many writes, each with a condition, fit into a transaction. Consul counts both towards its 64."""
        return 128 if self is StoreKind.ETCD else 32

    @property
    def max_txn_bytes(self) -> int:
        """How many bytes of keys and values safely fit into a transaction of several writes.

        etcd accepts requests of 1.5 MiB, and Consul of 512 KiB after Base64 encoding.
        """
        return 1024 * 1024 if self is StoreKind.ETCD else 360 * 1024

    @property
    def max_value_bytes(self) -> int:
        """The store's default limit for one value, which then needs a transaction of its own."""
        return 1536 * 1024 if self is StoreKind.ETCD else 512 * 1024


def configured_stores(profile: Profile) -> list[StoreKind]:
    """Return the cluster's stores, the one with its own keys first."""
    settings = {StoreKind.ETCD: profile.etcd.endpoints, StoreKind.CONSUL: profile.consul.nodes}
    return sorted(
        (kind for kind in StoreKind if settings[kind]), key=lambda kind: kind is not cluster_store_kind(profile)
    )


def cluster_store_kind(profile: Profile) -> StoreKind | None:
    """Return the store that holds the keys under /cluster/, or None if the cluster has neither."""
    if profile.consul.nodes and (profile.consul.cluster_store or not profile.etcd.endpoints):
        return StoreKind.CONSUL
    return StoreKind.ETCD if profile.etcd.endpoints else None


def with_cluster_store(profile: Profile, store: StoreKind) -> Profile:
    """Select the store for the keys under /cluster/. Raises InvalidInput if the profile does not have it."""
    changed = replace(profile, consul=replace(profile.consul, cluster_store=store is StoreKind.CONSUL))
    if cluster_store_kind(changed) is not store:
        raise InvalidInput(_("Add {store} to the profile first.").format(store=store.label))
    return changed


def require_cluster_store_kind(profile: Profile) -> StoreKind:
    """Like `cluster_store_kind`, but raise InvalidInput if there is none."""
    kind = cluster_store_kind(profile)
    if kind is None:
        raise no_store_error()
    return kind


def no_store_error() -> InvalidInput:
    hint = _("Install etcd with “Add service”, or add etcd or Consul in the cluster settings.")
    return InvalidInput(_("The cluster's profile has neither etcd nor Consul."), hint=hint)
