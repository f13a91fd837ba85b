"""Reads the history of a key, and the keys under a prefix at given revisions."""

from collections.abc import Iterator

from nasclustergui.core.errors import InvalidInput, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.keyvalue.prefixes.model import diff_keys
from nasclustergui.remote.etcd.client import EtcdClient
from nasclustergui.remote.keyvalue.types import EventKind, KeyValue, WatchEvent, to_bytes
from nasclustergui.subsystems.etcd.changes.model import KeyHistory, KeyVersion, PrefixComparison
from nasclustergui.subsystems.etcd.keyspace import was_compacted
from nasclustergui.subsystems.etcd.store import EtcdHandle

DEFAULT_VERSION_LIMIT = 200  # each version costs one request (about 2 ms)


def read_history(store: EtcdHandle, key: str | bytes, job: Job, limit: int = DEFAULT_VERSION_LIMIT) -> KeyHistory:
    """Read the newest `limit` versions of a key, including deletions and earlier generations.

    The current generation is read backwards, one revision at a time. Range reads do not show deletions, so anything
    before the key's creation (or everything, if it does not exist) comes from replaying a watch. Raises StoreError or
    Cancelled.
    """
    client = store.client
    name = to_bytes(key)
    if not name:
        raise InvalidInput(_("An etcd key must not be empty."), field="key")
    current = client.get(name, job=job)
    _key_count, revision = client.count_and_revision(name, job=job)
    if current is None:
        return _history_with_replay(
            client, key=name, stored_versions=[], created=0, revision=revision, limit=limit, job=job
        )
    stored_versions, compacted = _read_backwards(client, current, limit, job)
    if compacted or stored_versions[-1].version > 1 or len(stored_versions) >= limit:
        has_more = not compacted and stored_versions[-1].version > 1
        return KeyHistory(
            key=name,
            versions=_versions(stored_versions),
            revision=revision,
            compact_revision=stored_versions[-1].mod_revision if compacted else 0,
            has_older_versions=has_more,
        )
    return _history_with_replay(
        client,
        key=name,
        stored_versions=stored_versions,
        created=current.create_revision,
        revision=revision,
        limit=limit,
        job=job,
    )


def _read_backwards(client: EtcdClient, current: KeyValue, limit: int, job: Job) -> tuple[list[KeyValue], bool]:
    """Read the versions back to the key's creation, newest first. Also return whether compaction cut this short."""
    versions = [current]
    while versions[-1].version > 1 and len(versions) < limit:
        job.report_progress(_("Reading revision {n}").format(n=versions[-1].mod_revision - 1))
        try:
            before = client.get(current.key, revision=versions[-1].mod_revision - 1, job=job)
        except StoreError as error:
            if was_compacted(error):
                return versions, True
            raise
        if before is None:  # should not happen: the version number implies a predecessor
            return versions, True
        versions.append(before)
    return versions, False


def _versions(stored_versions: list[KeyValue]) -> tuple[KeyVersion, ...]:
    return tuple(
        KeyVersion(revision=kv.mod_revision, value=kv.value, number=kv.version, generation=1, lease=kv.lease)
        for kv in stored_versions
    )


def _history_with_replay(
    client: EtcdClient, key: bytes, stored_versions: list[KeyValue], created: int, revision: int, limit: int, job: Job
) -> KeyHistory:
    """Build the history, adding the events before revision `created` (0 if the key does not exist)."""
    replay = client.key_history(key, until_revision=created, max_events=limit + 1, job=job)
    events = [event for event in replay.events if not created or event.kv.mod_revision < created]
    versions = (
        *_versions(stored_versions),
        *_versions_from_events(events, first_generation=2 if stored_versions else 1),
    )
    has_more = bool(replay.omitted_count) or len(versions) > limit
    compacted = replay.since_revision if replay.since_revision > 1 else 0
    return KeyHistory(
        key=key, versions=versions[:limit], revision=revision, compact_revision=compacted, has_older_versions=has_more
    )


def _versions_from_events(events: list[WatchEvent], first_generation: int) -> Iterator[KeyVersion]:
    """Yield the versions, newest first. Going backwards, each deletion starts an older generation."""
    generation = first_generation - 1 if events and events[-1].kind is EventKind.DELETE else first_generation
    for event in reversed(events):
        kv = event.kv
        deleted = event.kind is EventKind.DELETE
        generation += deleted
        yield KeyVersion(
            revision=kv.mod_revision,
            value=None if deleted else kv.value,
            number=kv.version,
            generation=generation,
            lease=kv.lease,
        )


def read_comparison(store: EtcdHandle, prefix: str | bytes, first: int, last: int, job: Job) -> PrefixComparison:
    """Compare the keys under a prefix at revisions `first` and `last` (0: current).

    Raises StoreError or InvalidInput.
    """
    if first < 1:
        raise InvalidInput(_("Enter the revision to compare with: a number of at least 1."), field="first")
    job.report_progress(_("Reading revision {n}").format(n=first))
    before = store.client.get_prefix(prefix, revision=first, job=job)
    job.report_progress(_("Reading the current state") if not last else _("Reading revision {n}").format(n=last))
    after = store.client.get_prefix(prefix, revision=last, job=job)
    changed, unchanged = diff_keys(before.items, after.items)
    return PrefixComparison(
        prefix=to_bytes(prefix),
        from_revision=first,
        to_revision=after.revision,
        is_current=not last,
        differences=changed,
        unchanged_count=unchanged,
    )
