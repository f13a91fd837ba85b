"""Reads the cluster's keys from both stores."""

from nasclustergui.cluster.services.read import parse_instance
from nasclustergui.cluster.store_switch.model import CLUSTER_PREFIX, StoreComparison
from nasclustergui.core.job import Job
from nasclustergui.core.store_kind import StoreKind
from nasclustergui.keyvalue.cluster_lock.model import LOCK_KEY
from nasclustergui.keyvalue.keyspace import KeySpace
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.keyvalue.prefixes.archive import build_archive
from nasclustergui.keyvalue.prefixes.model import preview_import
from nasclustergui.keyvalue.store_marker import STORE_SWITCHED_KEY, is_bookkeeping_key, other_store
from nasclustergui.session.session import Session
from nasclustergui.subsystems.consul.keys.keyspace import ConsulKeySpace
from nasclustergui.subsystems.consul.subsystem import CONSUL
from nasclustergui.subsystems.etcd.subsystem import ETCD


def compare_stores(session: Session, target: StoreKind, job: Job) -> StoreComparison:
    """Raises InvalidInput unless the profile has both stores, and StoreError unless all keys may be read."""
    original = _keyspace(session, other_store(target)).read_prefix(CLUSTER_PREFIX, job)
    copy = _keyspace(session, target).read_prefix(CLUSTER_PREFIX, job)
    copied_keys = (kv for kv in original.items if not is_bookkeeping_key(kv.key) and not parse_instance(kv))
    existing_keys = tuple(kv for kv in copy.items if not parse_instance(kv))
    in_etcd = copy if target is StoreKind.ETCD else original
    archive = build_archive(
        copied_keys, CLUSTER_PREFIX, session.profile.name, revision=original.revision, exported_at=0.0
    )
    return StoreComparison(
        preview=preview_import(archive, existing_keys, copy.revision, StoreIdentity(target)),
        is_source_retired=any(kv.key == STORE_SWITCHED_KEY for kv in original.items),
        target_moved_marker=next((kv for kv in copy.items if kv.key == STORE_SWITCHED_KEY), None),
        is_target_locked=any(kv.key == LOCK_KEY.encode() for kv in copy.items),
        acls_may_hide_keys=original.may_be_filtered or copy.may_be_filtered,
        etcd_services=tuple(sorted({instance.service for kv in in_etcd.items if (instance := parse_instance(kv))})),
    )


def _keyspace(session: Session, store: StoreKind) -> KeySpace:
    if store is StoreKind.ETCD:
        return session.require_manager(ETCD).store()
    return ConsulKeySpace(session.require_manager(CONSUL))
