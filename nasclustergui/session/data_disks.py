"""Examine the disks of the nodes' OSDs and bricks, but only when there is a reason."""

import time
from collections.abc import Mapping
from functools import partial
from typing import NamedTuple

from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.machines.block_devices.data_disks import NodeDataDisks, read_data_disks
from nasclustergui.machines.daemons.model import Daemon, NodeDaemons
from nasclustergui.remote.node import Nodes

REPEAT_SECONDS = 300.0


class _Examination(NamedTuple):
    disks: NodeDataDisks
    daemons: tuple[Daemon, ...]
    at: float  # Monotonic time


class DataDiskWatcher:
    """A disk that dies ends its daemon, so a node whose disks work is examined again when its daemons change."""

    def __init__(self) -> None:
        self._last: dict[str, _Examination] = {}
        self._expired_at = 0.0

    def expire(self) -> None:
        self._expired_at = time.monotonic()

    def read(self, nodes: Nodes, scans: Mapping[str, NodeDaemons | NasError], job: Job) -> dict[str, NodeDataDisks]:
        """Return the disks by node. A node that cannot be examined keeps its last result."""
        now = time.monotonic()
        due = {name: scan for name, scan in scans.items() if isinstance(scan, NodeDaemons) and self._is_due(name, scan)}
        results = gather_outcomes({name: partial(read_data_disks, nodes[name]) for name in due}, job)
        for name, result in results.items():
            if isinstance(result, NodeDataDisks):
                self._last[name] = _Examination(result, due[name].daemons, now)
        return {name: examination.disks for name, examination in self._last.items()}

    def _is_due(self, node: str, scan: NodeDaemons) -> bool:
        last = self._last.get(node)
        if last is None:
            return scan.has_storage_service
        is_old = last.at < max(self._expired_at, time.monotonic() - REPEAT_SECONDS)
        return is_old or last.disks.may_change_soon or last.daemons != scan.daemons
