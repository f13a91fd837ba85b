"""Finds the nodes that lack fio, and collects the results of a benchmark from the nodes."""

from __future__ import annotations

import json
import time
from collections.abc import Sequence

from nasclustergui.core.codec import from_plain
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.benchmark.commands import READ_RESULTS
from nasclustergui.subsystems.gluster.benchmark.model import (
    BenchmarkRun,
    BenchmarkSettings,
    FioStatus,
    Link,
    Measurement,
)
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.pool import Pool, script_output, shell_command


def read_fio_status(pool: Pool, nodes: tuple[str, ...], job: Job) -> FioStatus:
    find_fio = shell_command("command -v fio")
    return FioStatus(nodes, missing=tuple(node for node in nodes if pool.run_on_node(node, find_fio, job).status))


def read_run(pool: Pool, volume: Volume, settings: BenchmarkSettings, nodes: Sequence[str], job: Job) -> BenchmarkRun:
    measurements: dict[str, list[Measurement]] = {"volume": [], "disk": []}
    links = []
    for node in nodes:
        output = pool.query_node(node, READ_RESULTS, script_output, job)
        try:
            for line in output.splitlines():
                result = {**json.loads(line), "node": node}
                test = result.pop("test")
                if test == "network":
                    links.append(from_plain(Link, result))
                else:
                    measurements[test].append(from_plain(Measurement, result))
        except (ValueError, TypeError, KeyError) as error:
            message = _("The benchmark results of {node} cannot be read.").format(node=node)
            raise NasError(message, details=output) from error
    return BenchmarkRun(
        finished_at=time.time(),
        settings=settings,
        options=dict(volume.options),
        clients=tuple(measurements["volume"]),
        disks=tuple(measurements["disk"]),
        links=tuple(links),
        fragments=volume.data_brick_count,
        set_count=len(volume.sets),
    )
