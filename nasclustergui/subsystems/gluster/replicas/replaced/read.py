"""Read the nodes' lists of replaced copies."""

import json
from dataclasses import replace

from nasclustergui.core.codec import from_json_data
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.replicas.read import parsing_report, read_record_command
from nasclustergui.subsystems.gluster.replicas.replaced.model import ReplacedCopy


def read_replaced_copies(pool: Pool, volume: Volume, job: Job) -> tuple[ReplacedCopy, ...]:
    """Read the copies that `volume.verification` counts, the newest first. Raises NasError."""
    names = {summary.brick for summary in volume.verification.replaced if summary.listed_count}
    copies = [
        replace(copy, brick=brick.name)
        for brick in volume.bricks
        if brick.name in names
        for copy in pool.query_node(brick.node, read_record_command(brick, "replaced"), parse_replaced_copies, job)
    ]
    return tuple(sorted(copies, key=lambda copy: (-copy.time, copy.path)))


def parse_replaced_copies(response: GlusterResponse) -> list[ReplacedCopy]:
    with parsing_report(response) as lines:
        _summary, details = map(json.loads, lines)
        return [from_json_data(ReplacedCopy, item) for item in details["copies"]]
