"""Find the locked files that a reboot would cut off from their clients.

A client does not lock a file again on a brick that has restarted, so a rolling reboot ends the lock silently.
It may not even reopen the file there, which then loses its quorum while the volume is healthy.
"""

import json
import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundled_script
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.subsystems.gluster.model import Brick, Volume
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, query_in_parallel
from nasclustergui.subsystems.gluster.quorum_rules import Access, brick_set_access

Handles = Mapping[str, Mapping[str, int]]  # The number of open descriptors, by brick name and GFID
_SAME_START_SECONDS = 5.0


class FileLock(NamedTuple):
    """`host` and `pid` are as the client reports them. `age` is in seconds."""

    volume: str
    gfid: str
    path: str
    host: str
    pid: str
    age: float = 0.0


def locked_file_effects(pool: Pool, volumes: Sequence[Volume], nodes: frozenset[str], job: Job) -> list[FailureEffect]:
    """Compare the bricks' open files first, because a statedump is expensive on a brick with many cached inodes."""
    sets = [
        (volume, bricks)
        for volume in volumes
        for bricks in volume.brick_sets
        if len(bricks) > 1 and any(brick.node in nodes for brick in bricks)
    ]
    suspects, errors = _read_suspects(pool, sets, nodes, job)
    if suspects:  # A file may have been opened or closed between the readings of two bricks.
        again, errors = _read_suspects(pool, sets, nodes, job)
        suspects = {file: age for file, age in again.items() if file in suspects}
    by_name = {brick.name: (volume, brick) for volume, bricks in sets for brick in bricks}

    def read_locks(name: str) -> list[FileLock]:
        volume, brick = by_name[name]
        entries = _query(pool, brick.node, ("locks", str(brick.pid)), job)
        held = (FileLock(volume.name, **entry) for entry in entries)
        return [lock for lock in held if lock.age >= suspects.get((name, lock.gfid), math.inf)]

    found, dump_errors = query_in_parallel(sorted({name for name, _gfid in suspects}), read_locks)
    title = _("It is unknown whether clients would lose locked files")
    effects = [FailureEffect(Harm.UNKNOWN, title, error) for error in (*errors, *dump_errors.values())]
    if locks := [lock for brick_locks in found.values() for lock in brick_locks]:
        machines, _errors = query_in_parallel(
            pool.nodes.online_names(), lambda node: _query(pool, node, ("processes",), job)
        )
        leaving = {machine["host"] for node, machine in machines.items() if node in nodes}
        processes = {machine["host"]: machine["names"] for machine in machines.values()}
        effects += lock_effects((lock for lock in locks if lock.host not in leaving), processes)
    return effects


def files_losing_quorum(
    volume: Volume, bricks: Sequence[Brick], handles: Handles, nodes: frozenset[str]
) -> Iterator[tuple[str, str]]:
    """Yield the brick name and GFID of each file that is open on the nodes, and on too few other bricks of the set.

    A brick that could not be read counts as having the file open.
    """

    def is_writable(without: set[str]) -> bool:
        up = [bool(brick.online) and brick.name not in without for brick in bricks]
        return brick_set_access(volume, up) is Access.FULL

    leaving = {brick.name for brick in bricks if brick.node in nodes}
    if not is_writable(leaving):  # The whole set would fail, which is reported elsewhere.
        return
    known = [brick.name for brick in bricks if brick.name in handles]
    for name in leaving:
        for gfid, count in handles.get(name, {}).items():
            lacking = {other for other in known if handles[other].get(gfid, 0) < count}
            if not is_writable(leaving | lacking):
                yield name, gfid


def last_lock_holders(bricks: Sequence[Brick], uptimes: Mapping[str, float], nodes: frozenset[str]) -> dict[str, float]:
    """Return the nodes' bricks that are older than the rest of the set, with the age of locks that only they have."""
    remaining = (brick for brick in bricks if brick.online and brick.node not in nodes)
    oldest = max((uptimes.get(brick.name, math.inf) for brick in remaining), default=math.inf)
    return {brick.name: oldest for brick in bricks if uptimes.get(brick.name, 0.0) > oldest + _SAME_START_SECONDS}


def lock_effects(locks: Iterable[FileLock], processes: Mapping[str, Mapping[str, str]]) -> Iterator[FailureEffect]:
    """`processes` has the names of the nodes' processes, by host name and PID.

    Samba has its own record of locks, and its clients must reopen their files in a rolling reboot anyway.
    CTDB takes its cluster lock again at the next election.
    """
    groups: dict[tuple[str, Harm], set[str]] = {}
    for lock in locks:
        process = processes.get(lock.host, {}).get(lock.pid, "")
        if not process.startswith("ctdb"):
            harm = Harm.DEGRADED if process.startswith("smbd") else Harm.OUTAGE
            groups.setdefault((lock.volume, harm), set()).add(f"{lock.path} ({lock.host}, PID {lock.pid})")
    text = _("GlusterFS does not restore locks on a brick that has restarted, and too few bricks would remain: {files}")
    for (volume, harm), files in groups.items():
        yield FailureEffect(
            harm,
            _("Clients would lose their file locks on {volume}").format(volume=volume),
            text.format(files=summarize_names(sorted(files))),
            _("Close and reopen these files, or restart the programs that hold them."),
        )


def _read_suspects(
    pool: Pool, sets: Sequence[tuple[Volume, Sequence[Brick]]], nodes: frozenset[str], job: Job
) -> tuple[dict[tuple[str, str], float], list[str]]:
    """Return the age from which a lock would be lost, by brick name and GFID, and the errors of online nodes."""
    online = set(pool.nodes.online_names())
    running = (brick for _volume, bricks in sets for brick in bricks if brick.online and brick.pid)
    by_node = group_by_key((brick.node, brick) for brick in running if brick.node in online)

    def read_handles(node: str) -> dict[str, Any]:
        arguments = [word for brick in by_node[node] for word in (str(brick.pid), brick.path)]
        by_path = _query(pool, node, ("open", *arguments), job)
        return {brick.name: by_path[brick.path] for brick in by_node[node]}

    results, errors = query_in_parallel(by_node, read_handles)
    readings = {name: reading for result in results.values() for name, reading in result.items()}
    handles = {name: reading["handles"] for name, reading in readings.items()}
    uptimes = {name: reading["uptime"] for name, reading in readings.items()}
    suspects: dict[tuple[str, str], float] = {}
    for volume, bricks in sets:
        for name, age in last_lock_holders(bricks, uptimes, nodes).items():
            suspects |= {(name, gfid): age for gfid in handles[name]}
        suspects |= dict.fromkeys(files_losing_quorum(volume, bricks, handles, nodes), 0.0)
    return suspects, list(errors.values())


def _query(pool: Pool, node: str, arguments: Sequence[str], job: Job) -> Any:
    argv = ("python3", "-ISc", bundled_script("gluster", "open_files.py"), *arguments)
    command = Command(argv, timeout=45.0, include_in_recording=False, read_only=True)
    result = pool.nodes[node].run(command, job)
    try:
        return json.loads(result.stdout)
    except ValueError as error:
        raise unexpected_output_error(node, result) from error
