"""Read the brick guards and their marks."""

import json
from collections.abc import Collection, Mapping
from dataclasses import replace
from pathlib import PurePosixPath
from urllib.parse import unquote

from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.fstab import unescape_mount_path
from nasclustergui.machines.scripts import require_tagged_lines, shell, unexpected_output_error
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.gluster.guard.model import (
    PROGRAM_DIRECTORY,
    BrickSuspicion,
    NodeGuard,
    PoolRestriction,
    SuspicionReason,
)
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.pool import query_in_parallel

_TIMEOUT = 7.0  # seconds; less than a one-off reading waits


def read_guard(node: Node, job: Job) -> NodeGuard:
    """Raises NasError."""
    command = shell(load_compact_script("gluster", "guard_status.sh"), PROGRAM_DIRECTORY, timeout=_TIMEOUT)
    result = node.run(replace(command, include_in_recording=False, read_only=True), job)
    try:
        return parse_guard(require_tagged_lines(node.name, result))
    except (ValueError, LookupError, TypeError) as error:
        raise unexpected_output_error(node.name, result) from error


def read_guards(
    nodes: Nodes, names: Collection[str], previous: Mapping[str, NodeGuard], job: Job
) -> dict[str, NodeGuard]:
    """Read these nodes. One that cannot be read keeps its previous marks. Raises Cancelled."""
    guards, errors = query_in_parallel(names, lambda name: read_guard(nodes[name], job))
    for name, error in errors.items():
        if name not in previous or previous[name].version:  # A node without a guard sets no marks.
            guards[name] = replace(previous.get(name, NodeGuard()), read_error=error)
    return {**previous, **guards}


def parse_guard(tags: Mapping[str, list[str]]) -> NodeGuard:
    pools = dict(json.loads(tags["status"][0])["pools"]) if "status" in tags else {}
    marks = (line.partition(" ") for line in tags.get("mark", ()))
    return NodeGuard(
        version=int(tags.get("version", [""])[0] or 0),
        is_active="status" in tags and "enabled" in tags,
        is_expected="set-up" in tags,
        restrictions={name: PoolRestriction(value) for name, value in pools.items()},
        suspicions={unquote(name.removesuffix(".json")): _parse_mark(text) for name, _space, text in marks},
        ctdb_locks=_parse_ctdb_locks(tags),
    )


def _parse_ctdb_locks(tags: Mapping[str, list[str]]) -> dict[str, str]:
    """A lock that a helper program takes, which is written as "!COMMAND", lies below no mount point."""
    lock = PurePosixPath(tags.get("ctdb-lock", [""])[-1].strip())
    locks: dict[str, str] = {}
    mounts = (list(map(unescape_mount_path, line.split())) for line in tags.get("mount", ()))
    for _id, _parent, _device, root, point, *_options, source, _own_options in mounts:
        if lock.is_relative_to(point):
            volume, _slash, directory = source.rpartition(":")[2].lstrip("/").partition("/")
            path = PurePosixPath(directory, root.lstrip("/"), lock.relative_to(point))
            locks = {volume.removesuffix(".tcp"): str(path)}  # A later mount hides an earlier one.
    return locks


def _parse_mark(text: str) -> BrickSuspicion:
    try:
        mark = json.loads(text)
        return BrickSuspicion(SuspicionReason(mark["reason"]), min(max(int(mark["since"]), 0), 1 << 32))
    except ValueError, LookupError, TypeError, OverflowError:
        return BrickSuspicion(SuspicionReason.UNKNOWN)


def with_suspicions(volume: Volume, guards: Mapping[str, NodeGuard]) -> Volume:
    marks = {(node, path): mark for node, guard in guards.items() for path, mark in guard.suspicions.items()}
    if not marks:
        return volume
    bricks = (replace(brick, suspicion=marks.get((brick.node, brick.path))) for brick in volume.bricks)
    return replace(volume, bricks=tuple(bricks))
