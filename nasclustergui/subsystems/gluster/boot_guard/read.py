"""Read the snapshots on the nodes themselves. GlusterFS reports a brick as running after its disk is gone."""

import json
from collections.abc import Iterable
from dataclasses import replace

from nasclustergui.core.errors import NotRecorded
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.programs.catalog import BOOT_GUARD
from nasclustergui.machines.programs.model import ProgramStatus, needs_installation
from nasclustergui.machines.programs.read import parse_status, status_arguments, with_print_programs
from nasclustergui.machines.scripts import require_tagged_lines, shell, unexpected_output_error
from nasclustergui.subsystems.gluster.boot_guard.model import SnapshotStore, StoredSnapshotBrick
from nasclustergui.subsystems.gluster.boot_guard.program import LATE_DISKS_UNIT
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel

FIRST_RELEASE_THAT_REQUIRES_MOUNTS = 11


def read_snapshot_stores(pool: Pool, nodes: Iterable[str], job: Job) -> dict[str, SnapshotStore]:
    """Read these nodes, on which glusterd need not run. A failure is in the node's `error`. Raises Cancelled."""
    stores, errors = query_in_parallel(nodes, lambda node: _read_store(pool, node, job))
    stores |= {node: SnapshotStore(node, error=error) for node, error in errors.items()}
    return dict(sorted(stores.items()))


def read_stores_of_peers(pool: Pool, job: Job) -> list[SnapshotStore]:
    """Read the connected peers that are in the profile. Raises NasError."""
    nodes = [peer.node for peer in pool.read_volumes_and_peers(job).peers if peer.node and peer.connected]
    return list(read_snapshot_stores(pool, nodes, job).values())


def _read_store(pool: Pool, node: str, job: Job) -> SnapshotStore:
    script = with_print_programs(load_compact_script("gluster", "snapshot_store.sh"))
    program = bundled_script("gluster", "boot_guard.py").encode()
    command = shell(script, LATE_DISKS_UNIT, *status_arguments(BOOT_GUARD), stdin=program, timeout=60.0)
    command = replace(command, include_in_recording=False, read_only=True, identifying_words=5)
    try:
        result = pool.nodes[node].run(command, job)
    except NotRecorded:  # A recording has the findings in its states, if at all.
        return SnapshotStore(node)
    tags = require_tagged_lines(node, result)
    status = parse_status(tags, BOOT_GUARD) if "enabled" in tags else None
    try:
        report = json.loads(tags["report"][0])
        release = tags["release"][0]
        return SnapshotStore(
            node,
            has_guard=not needs_installation(status),
            has_outdated_guard=status is ProgramStatus.OUTDATED,
            requires_mounts=not release or int(release) >= FIRST_RELEASE_THAT_REQUIRES_MOUNTS,
            damaged_records=tuple(report["damaged_records"]),
            bricks=tuple(StoredSnapshotBrick(**brick) for brick in report["bricks"]),
        )
    except (KeyError, TypeError, ValueError) as error:
        raise unexpected_output_error(node, result) from error
