"""Finds the nodes that lack fio, and collects the results of a benchmark from the nodes."""

import json
import time
from collections.abc import Sequence

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.benchmark.commands import READ_RESULTS
from nasclustergui.subsystems.gluster.benchmark.model import (
    BenchmarkRun,
    BenchmarkSettings,
    FioStatus,
    LinkMeasurement,
    Measurement,
)
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output


def read_fio_status(pool: Pool, nodes: tuple[str, ...], job: Job) -> FioStatus:
    find_fio = shell("command -v fio")
    return FioStatus(
        nodes, nodes_without_fio=tuple(node for node in nodes if pool.run_on_node(node, find_fio, job).status)
    )


def read_run(pool: Pool, volume: Volume, settings: BenchmarkSettings, nodes: Sequence[str], job: Job) -> BenchmarkRun:
    measurements: dict[str, list[Measurement]] = {"volume": [], "disk": []}
    links = []
    for node in nodes:
        output = pool.query_node(node, READ_RESULTS, checked_script_output, job)
        try:
            for line in output.splitlines():
                result = {**json.loads(line), "node": node}
                test = result.pop("test")
                if test == "network":
                    links.append(from_json_data(LinkMeasurement, result))
                else:
                    measurements[test].append(from_json_data(Measurement, result))
        except (ValueError, TypeError, KeyError) as error:
            message = _("The benchmark results of {node} cannot be read.").format(node=node)
            raise NasError(message, details=output) from error
    return BenchmarkRun(
        finished_at=time.time(),
        settings=settings,
        options=dict(volume.options),
        client_measurements=tuple(measurements["volume"]),
        disk_measurements=tuple(measurements["disk"]),
        link_measurements=tuple(links),
        data_fragment_count=volume.data_bricks_per_set,
        set_count=len(volume.brick_sets),
    )
