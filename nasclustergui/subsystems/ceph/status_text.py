"""Ceph's part of the `status` command."""

from collections.abc import Sequence
from typing import Any

from nasclustergui.console.object_health import UNASSESSED, ObjectHealth
from nasclustergui.console.table import print_table
from nasclustergui.console.terminal import print_line
from nasclustergui.core.codec import to_json_data
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.ceph import columns, summary
from nasclustergui.subsystems.ceph.model import CephState, Pool
from nasclustergui.subsystems.ceph.pools.description import placement_json
from nasclustergui.subsystems.ceph.pools.groups import pool_status_path
from nasclustergui.ui.tables.columns import Column, build_text_rows


def cluster_json(state: CephState) -> dict[str, Any]:
    statistics = {
        "placement_groups": summary.placement_counts(state),
        "recovery": to_json_data(state.recovery),
        "client_io": to_json_data(state.client_io),
    }
    return {
        "fsid": state.fsid,
        "versions": list(state.versions),
        "health": state.health.value,
        "checks": to_json_data(state.checks),
        "flags": sorted(state.flags),
        "monitors": to_json_data(state.monitors),
        "osds": {
            "total": len(state.osds),
            "up": len(state.running_osd_ids),
            "in": sum(osd.is_in for osd in state.osds),
        },
        "pools": [pool_json(state, pool) for pool in state.pools],
        "statistics_error": state.statistics_error or None,
        **(dict.fromkeys(statistics) if state.statistics_error else statistics),
    }


def pool_json(state: CephState, pool: Pool) -> dict[str, Any]:
    return {**to_json_data(pool), "available": pool.available_bytes, **placement_json(state, pool)}


def print_status_tables(state: CephState | None, error: NasError | None, health: ObjectHealth) -> None:
    print_line()
    if state is None:
        print_line(_("Ceph: unknown. {error}").format(error=error or ""))
    else:
        print_cluster(state, health)


def print_cluster(state: CephState, health: ObjectHealth = UNASSESSED) -> None:
    figures = (*summary.cluster_figures(state), *summary.placement_figures(state), *summary.activity_figures(state))
    print_table([("Ceph", ", ".join(state.versions)), *((figure.name, figure.value) for figure in figures)])
    if state.pools:
        print_line()
        print_table(pool_table(state, state.pools, health))


def pool_table(state: CephState, pools: Sequence[Pool], health: ObjectHealth = UNASSESSED) -> list[tuple[str, ...]]:
    """Return the pools as text. The provisioned space is known only if the images were listed."""
    shown: list[Column[Any]] = [
        column for column in columns.pool_columns(state) if state.images_loaded or column.title != _("Provisioned")
    ]
    shown.append(Column(_("CRUSH rule"), lambda pool: pool.crush_rule or None))
    return health.add_to_table(build_text_rows(shown, pools), list(map(pool_status_path, pools)))
