"""DRBD resources as command-line tables and as JSON data."""

from collections.abc import Iterable, Iterator
from typing import Any

from nasclustergui.console.object_health import UNASSESSED, ObjectHealth
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_line
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.drbd.columns import ResourceRow, resource_columns
from nasclustergui.subsystems.drbd.health import findings, main_finding
from nasclustergui.subsystems.drbd.model import DrbdState, Replica, Resource, slowest_progress
from nasclustergui.subsystems.drbd.objects import drbd_resource_path
from nasclustergui.ui.tables.columns import build_text_rows


def resource_json(resource: Resource) -> dict[str, Any]:
    return {
        "name": resource.name,
        "status": main_finding(resource).status.value,
        "problems": [
            {"status": finding.status.value, "title": finding.title, "text": finding.text, "advice": finding.advice}
            for finding in findings(resource)
        ],
        "primaries": [replica.node for replica in resource.primaries],
        "managers": to_json_data(resource.external_managers),
        "size": resource.size,
        "out_of_sync": resource.out_of_sync_bytes,
        "progress": to_json_data(slowest_progress(resource.peer_volumes)),
        "verifications": to_json_data(resource.verifications),
        "nodes": [_replica_json(resource, replica) for replica in resource.replicas],
    }


def _replica_json(resource: Resource, replica: Replica) -> dict[str, Any]:
    return {
        "node": replica.node,
        "state": replica.presence.value,
        "role": replica.role.value,
        "up_to_date": resource.has_newest_data(replica) if replica.is_up else None,
        "address": replica.host_config.endpoint if replica.host_config else None,
        "volumes": to_json_data(replica.volumes),
        "peers": to_json_data(replica.peers),
    }


def resources_table(resources: Iterable[Resource], health: ObjectHealth = UNASSESSED) -> list[tuple[str, ...]]:
    rows = list(_flatten(map(ResourceRow, resources)))
    name_column, *other_columns = resource_columns()
    table = build_text_rows([name_column._replace(value=ResourceRow.key), *other_columns], rows)
    return health.add_to_table(table, [drbd_resource_path(row.key()) for row in rows])


def _flatten(rows: Iterable[ResourceRow]) -> Iterator[ResourceRow]:
    for row in rows:
        yield row
        yield from _flatten(row.children())


def print_status_tables(state: DrbdState | None, error: NasError | None, health: ObjectHealth) -> None:
    print_line()
    if state is None:
        print_line(_("DRBD: unknown. {error}").format(error=error or ""))
    elif state.resources:
        print_table(resources_table(state.resources, health))
    else:
        print_line(_("No DRBD resources"))
