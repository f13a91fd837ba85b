"""Reads the records about nodes from either store."""

from collections.abc import Iterable
from dataclasses import replace

from nasclustergui.core.errors import StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.keyvalue.grouping import group_entries
from nasclustergui.keyvalue.nodes.drain import parse_drains
from nasclustergui.keyvalue.nodes.model import NODES_PREFIX, NodeRecords, Registration
from nasclustergui.keyvalue.store_marker import is_store_retired, store_switched_error
from nasclustergui.remote.keyvalue.store import KeyValueStore
from nasclustergui.remote.keyvalue.types import KeyValue, escape_unprintable

READ_TIMEOUT = 3.0


def refresh_records(
    previous: NodeRecords, store: KeyValueStore, job: Job | None, *, has_leader: bool
) -> tuple[NodeRecords, StoreError | None]:
    """Return the current records, and the error of the request, if any.

    An offline node keeps its last role. Drains outlast an error, so that nothing is placed on those nodes meanwhile.
    """
    previous = replace(previous, has_leader=has_leader, registrations=(), error="", hint="", login_refused=False)
    try:
        if not has_leader:
            raise StoreError(
                _("{store} has no leader, so node heartbeats cannot be read.").format(store=previous.store.label)
            )
        items = store.get_prefix(NODES_PREFIX, timeout_seconds=READ_TIMEOUT, job=job).items
    except StoreError as error:
        return replace(previous, error=str(error), hint=error.hint, login_refused=error.login_failed), error
    registrations = parse_registrations(items)
    if not registrations and is_store_retired(store, job):  # Otherwise it would pass for a cluster without heartbeats.
        moved = store_switched_error(previous.store)
        return replace(previous, error=str(moved), hint=moved.hint), None
    roles = {registration.name: registration.role for registration in registrations if registration.role}
    records = replace(
        previous,
        registrations=registrations,
        last_roles={**previous.last_roles, **roles},
        drains=parse_drains(items),
        pending_maintenance=parse_drains(items, "maintenance"),
    )
    return records, None


def parse_registrations(items: Iterable[KeyValue]) -> tuple[Registration, ...]:
    """Parse `/cluster/nodes/<name>/<field>` keys into one Registration per node with a lease, sorted by name."""
    result = []
    for name, keys in group_entries(items, NODES_PREFIX).items():
        if any(kv.lease for kv in keys.values()):
            fields = (keys.get(field) for field in ("ip", "role", "status", "last_heartbeat", "replaced_by"))
            result.append(Registration(name, *(escape_unprintable(kv.text) if kv else "" for kv in fields)))
    return tuple(result)
