"""Read the space that clients see in the shares with a size limit or recycle bins. `statfs` omits btrfs's quotas."""

import re
from dataclasses import replace
from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.remote.node import Node, Nodes
from nasclustergui.subsystems.share.availability import serving_nodes
from nasclustergui.subsystems.share.config.parameters import size_limit
from nasclustergui.subsystems.share.config.recycle_bins import has_own_bins
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.usage import ShareUsage
from nasclustergui.subsystems.share.samba.bin_cleaner import can_reach_bins, measure_bins_argv
from nasclustergui.subsystems.share.size_limits.usage import is_nearly_full
from nasclustergui.subsystems.share.subvolumes.read import with_subvolume_limits

_STAT_LINE = re.compile(r"^(\d+) (\d+) (\d+) (.+)$", re.MULTILINE)
_BINS_LINE = re.compile(r"^(\d+) ([01]) (.+)$", re.MULTILINE)


def read_usage(nodes: Nodes, state: ShareState, job: Job, timeout: float) -> tuple[ShareUsage, ...]:
    """Ask one node for each volume. Shares that cannot be read are left out."""
    groups: dict[tuple[str, str], list[SmbShare]] = {}
    for share in state.shares:
        if (size_limit(share) or _has_measurable_bins(share)) and (serving := serving_nodes(state, share)):
            groups.setdefault((serving[0], share.volume), []).append(share)
    readers = {
        f"{node}/{volume}": partial(_read_volume, nodes[node], state, shares, timeout=timeout)
        for (node, volume), shares in groups.items()
    }
    results = gather_outcomes(readers, job).values() if readers else ()
    return tuple(usage for result in results if not isinstance(result, NasError) for usage in result)


def _read_volume(
    node: Node, state: ShareState, shares: list[SmbShare], job: Job, *, timeout: float
) -> list[ShareUsage]:
    argv = ("stat", "--file-system", "--format=%S %b %a %n", "--", *(share.path for share in shares))
    result = node.run(locked_command(f"usage-{shares[0].volume}", argv, timeout), job)
    sizes = {
        path: (int(block_size) * (int(blocks) - int(free)), int(block_size) * int(blocks))
        for block_size, blocks, free, path in _STAT_LINE.findall(result.stdout)
    }
    usage = {share.name: ShareUsage(share.name, *sizes[share.path]) for share in shares if share.path in sizes}
    usage = with_subvolume_limits(state, usage)
    with_bins = (share for share in shares if share.name in usage and _has_measurable_bins(share))
    if nearly_full := [share for share in with_bins if is_nearly_full(usage[share.name])]:
        bins = _read_bin_sizes(node, nearly_full, job, timeout)
        for share in nearly_full:
            recycled, is_partial = bins.get(share.path, (None, False))
            usage[share.name] = replace(usage[share.name], recycled=recycled, is_recycled_partial=is_partial)
    return list(usage.values())


def _has_measurable_bins(share: SmbShare) -> bool:
    return has_own_bins(share) and can_reach_bins(share)


def _read_bin_sizes(node: Node, shares: list[SmbShare], job: Job, timeout: float) -> dict[str, tuple[int, bool]]:
    """Return for each path the bytes in its bins, and whether there are more."""
    command = locked_command(f"bins-{shares[0].volume}", measure_bins_argv(shares, timeout / 2), timeout)
    try:
        output = node.run(command, job).stdout
    except NasError:
        return {}
    return {path: (int(size), is_complete == "0") for size, is_complete, path in _BINS_LINE.findall(output)}


def locked_command(lock_name: str, argv: tuple[str, ...], timeout: float) -> Command:
    """A process that waits for a hung mount keeps the lock, so that no others pile up."""
    lock = ("flock", "--no-fork", f"--timeout={timeout:g}", f"/run/nascluster-{lock_name}")
    return Command((*lock, *argv), timeout=timeout, include_in_recording=False, read_only=True)
