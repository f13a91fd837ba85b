"""Inspect brick directories on their nodes without changing them: mount, errors, volume ID and free space."""

import posixpath
import re
from collections.abc import Mapping, Sequence
from uuid import UUID

from nasclustergui.core.command import Result
from nasclustergui.core.disks import find_mount_point
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_script
from nasclustergui.machines.fstab import unescape_mount_path
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.disk_replacement.model import (
    SYSTEM_MOUNTS,
    BrickStorageState,
    DirectoryState,
    MountEntry,
)
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel

INSPECT_SCRIPT = load_script("gluster", "disk_inspect.sh")
MAX_KERNEL_MESSAGES = 3  # kernel messages kept per brick


def inspect_paths(
    pool: Pool, paths_by_node: Mapping[str, Sequence[str]], job: Job
) -> Mapping[tuple[str, str], BrickStorageState]:
    """Inspect the paths of each node and return the results by (node, path). Raises Cancelled.

    For a node that can't be queried, the result contains the reason.
    """
    known = [node for node in paths_by_node if node in pool.nodes]
    results, errors = query_in_parallel(known, lambda node: _inspect_on_node(pool, node, paths_by_node[node], job))
    errors |= {node: _("This node is not in the profile.") for node in paths_by_node if node not in known}
    unknown = {
        (node, path): BrickStorageState(node, path, inspection_error=reason)
        for node, reason in errors.items()
        for path in paths_by_node[node]
    }
    return unknown | {(node, storage.path): storage for node, storages in results.items() for storage in storages}


def inspect_path(pool: Pool, node: str, path: str, job: Job) -> BrickStorageState:
    """Inspect one path. Raises NasError if the node can't be queried, or Cancelled."""
    return _inspect_on_node(pool, node, [path], job)[0]


def _inspect_on_node(pool: Pool, node: str, paths: Sequence[str], job: Job) -> tuple[BrickStorageState, ...]:
    command = shell(INSPECT_SCRIPT, *paths, timeout=20.0).as_side_effect_free()
    result = pool.nodes[node].run(command, job)
    return parse_storage(node, paths, result)


def parse_storage(node: str, paths: Sequence[str], result: Result) -> tuple[BrickStorageState, ...]:
    """Parse the script's output into one result per path. Raises UnexpectedOutput if it is incomplete."""
    lines = result.stdout.splitlines()
    try:
        mounts_start, fstab_start, kernel_start = (lines.index(word) for word in ("mounts", "fstab", "kernel"))
        if mounts_start != len(paths) or lines[-1] != "end" or result.status:
            raise ValueError("incomplete output")
        mounts = _parse_mounts(lines[mounts_start + 1 : fstab_start])
        fstab = _parse_fstab(lines[fstab_start + 1 : kernel_start])
        kernel_lines = lines[kernel_start + 1 : -1]
        return tuple(
            _parse_path_line(
                node, path, fields=lines[n].split("\t"), mounts=mounts, fstab=fstab, kernel_lines=kernel_lines
            )
            for n, path in enumerate(paths)
        )
    except (ValueError, IndexError) as error:
        text = _("{node} returned disk information that could not be parsed.").format(node=node)
        details = f"exit status {result.status}\n{result.stderr}\n{result.stdout[:2000]}"
        raise UnexpectedOutput(text, hint=_("The output was ignored."), details=details) from error


def _parse_path_line(
    node: str,
    path: str,
    fields: Sequence[str],
    mounts: Mapping[str, MountEntry],
    fstab: Sequence[str],
    kernel_lines: Sequence[str],
) -> BrickStorageState:
    state, error, volume_id_hex, entries, *space = fields
    block, total, free, inodes, inodes_free = (None if number == "-" else int(number) for number in space)
    mount = mounts.get(find_mount_point(path, mounts) or "")
    device = mount.device.rsplit("/", 1)[-1] if mount and mount.device.startswith("/dev/") else ""
    device_messages = [line for line in kernel_lines if device and re.search(rf"\b{re.escape(device)}\b", line)]
    return BrickStorageState(
        node,
        path,
        DirectoryState(state),
        error="" if error == "-" else error,
        mount=mount,
        fstab_mount_point=find_mount_point(path, [point for point in fstab if point not in SYSTEM_MOUNTS]) or "",
        volume_id="" if volume_id_hex == "-" else str(UUID(hex=volume_id_hex)),
        entry_count=int(entries),
        size=None if block is None or total is None else block * total,
        free=None if block is None or free is None else block * free,
        inodes=inodes,
        inodes_free=inodes_free,
        kernel_messages=tuple(device_messages[-MAX_KERNEL_MESSAGES:]),
    )


def _parse_mounts(lines: Sequence[str]) -> dict[str, MountEntry]:
    """Parse /proc/self/mounts. The last entry for a mount point hides the earlier ones."""
    rows = ([unescape_mount_path(field) for field in line.split(" ")[:4]] for line in lines)
    return {
        point: MountEntry(device, point, kind, frozenset(options.split(","))) for device, point, kind, options in rows
    }


def _parse_fstab(lines: Sequence[str]) -> tuple[str, ...]:
    rows = [line.split() for line in lines if line.strip() and not line.lstrip().startswith("#")]
    return tuple(
        posixpath.normpath(unescape_mount_path(row[1])) for row in rows if len(row) > 2 and row[1].startswith("/")
    )
