"""Reads the keys under a prefix for an export or a deletion."""

from dataclasses import replace

from nasclustergui.core.clock import wall_time
from nasclustergui.core.job import Job
from nasclustergui.keyvalue.keys.schema import node_names_of
from nasclustergui.keyvalue.keyspace import KeySpace
from nasclustergui.keyvalue.location import StoreIdentity
from nasclustergui.keyvalue.prefixes.archive import KeyArchive, build_archive
from nasclustergui.keyvalue.prefixes.plans import MAX_EXAMPLES, PrefixStats
from nasclustergui.remote.keyvalue.types import KeyValue, to_bytes


def read_prefix_stats(store: KeySpace, prefix: str | bytes, job: Job) -> PrefixStats:
    """Read the statistics of the keys under a prefix. Raises StoreError or Cancelled."""
    listing = store.read_prefix(to_bytes(prefix), job)
    stats = prefix_stats(to_bytes(prefix), listing.items, listing.revision, store.location)
    return replace(stats, may_be_filtered=listing.may_be_filtered)


def prefix_stats(prefix: bytes, items: tuple[KeyValue, ...], revision: int, store: StoreIdentity) -> PrefixStats:
    """Compute the statistics that are shown before a prefix is deleted."""
    inside = prefix if not prefix or prefix.endswith(b"/") else prefix + b"/"
    # A key that matches the prefix but is outside its folder, such as "/smbd" for the prefix "/smb"
    sibling_key = next((kv.name for kv in items if kv.key != prefix and not kv.key.startswith(inside)), "")
    leased = [kv for kv in items if kv.lease]
    total_bytes = sum(len(kv.key) + len(kv.value) for kv in items)
    examples = tuple(kv.name for kv in items[:MAX_EXAMPLES])
    nodes = tuple(node_names_of(kv.key for kv in leased))
    return PrefixStats(
        prefix=prefix,
        revision=revision,
        key_count=len(items),
        leased_count=len(leased),
        total_bytes=total_bytes,
        example_keys=examples,
        nodes=nodes,
        sibling_key=sibling_key,
        store=store,
    )


def export_prefix(store: KeySpace, prefix: bytes, cluster: str, revision: int, job: Job) -> KeyArchive:
    """Read all keys under a prefix at a revision (0: current). Raises PlanOutdated if that state is gone."""
    listing = store.read_prefix(prefix, job, revision)
    archive = build_archive(
        listing.items, prefix, cluster, revision=revision or listing.revision, exported_at=wall_time()
    )
    return replace(archive, may_be_filtered=listing.may_be_filtered)
