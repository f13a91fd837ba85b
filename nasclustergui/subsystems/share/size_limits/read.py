"""Read the space that clients see in the shares with a size limit. With a quota, `statfs` reports that."""

from __future__ import annotations

import re
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.share.availability import serving_nodes
from nasclustergui.subsystems.share.model import ShareState, ShareUsage, SmbShare
from nasclustergui.subsystems.share.smb.parameters import size_limit

_STAT_LINE = re.compile(r"^(\d+) (\d+) (\d+) (.+)$", re.MULTILINE)


def read_usage(nodes: Nodes, state: ShareState, job: Job, timeout: float) -> tuple[ShareUsage, ...]:
    """Ask one node for each volume. Shares that cannot be read are left out."""
    groups: dict[tuple[str, str], list[SmbShare]] = {}
    for share in filter(size_limit, state.shares):
        if serving := serving_nodes(state, share):
            groups.setdefault((serving[0], share.volume), []).append(share)
    readers = {
        f"{node}/{volume}": partial(_read_volume, nodes[node], shares, timeout=timeout)
        for (node, volume), shares in groups.items()
    }
    results = gather_outcomes(readers, job).values() if readers else ()
    return tuple(usage for result in results if not isinstance(result, NasError) for usage in result)


def _read_volume(node: Node, shares: list[SmbShare], job: Job, *, timeout: float) -> list[ShareUsage]:
    # A process that waits for a hung mount keeps the lock, so that no others pile up.
    lock = ("flock", "--no-fork", f"--timeout={timeout:g}", f"/run/nascluster-usage-{shares[0].volume}")
    argv = (*lock, "stat", "--file-system", "--format=%S %b %a %n", "--", *(share.path for share in shares))
    result = node.run(Command(argv, timeout=timeout, include_in_recording=False, read_only=True), job)
    sizes = {
        path: (int(block_size) * (int(blocks) - int(free)), int(block_size) * int(blocks))
        for block_size, blocks, free, path in _STAT_LINE.findall(result.stdout)
    }
    return [ShareUsage(share.name, *sizes[share.path]) for share in shares if share.path in sizes]
