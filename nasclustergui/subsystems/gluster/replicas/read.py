"""Read the reports that the verification stores on the nodes."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from urllib.parse import quote

from nasclustergui.core.clock import wall_time
from nasclustergui.core.codec import from_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, unexpected_output_error
from nasclustergui.subsystems.gluster.model import Volume
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output, query_in_parallel
from nasclustergui.subsystems.gluster.replicas.model import (
    ReplicaFindings,
    ReplicaVerification,
    SetReport,
    VerifySchedule,
)

_REPORT_DIRECTORY = "/var/lib/nascluster/verify"
_DAY_SECONDS = 86_400

SetKey = tuple[str, ...]  # The volume's UUID, and each brick as PEER-UUID:PATH
NodeReports = Sequence[tuple[SetKey, SetReport]]


def read_verifications(pool: Pool, volumes: Sequence[Volume], job: Job) -> dict[str, ReplicaVerification]:
    """Return the summaries by volume UUID. Raises Cancelled."""
    nodes = {brick.node for volume in volumes for brick in volume.bricks}.intersection(pool.nodes.online_names())
    command = replace(shell(load_compact_script("verify", "read_reports.sh")), include_in_recording=False)
    reports, errors = query_in_parallel(sorted(nodes), lambda node: pool.query_node(node, command, parse_reports, job))
    return {volume.uuid: combine_reports(volume, reports, errors, now=wall_time()) for volume in volumes}


def read_verification(pool: Pool, volume: Volume, job: Job) -> ReplicaVerification:
    return read_verifications(pool, [volume], job)[volume.uuid]


def combine_reports(
    volume: Volume, reports: Mapping[str, NodeReports], errors: Mapping[str, str], *, now: float
) -> ReplicaVerification:
    """Take the newest report of each set. Both mappings are by node."""
    sets = []
    read_error = ""
    is_complete = True
    for bricks in volume.brick_sets:
        key = (volume.uuid, *(f"{brick.host_uuid}:{brick.path}" for brick in bricks))
        found = [report for brick in bricks for other, report in reports.get(brick.node, ()) if other == key]
        newest = max(found, key=lambda report: report.sequence, default=SetReport())
        sets.append(replace(newest, error=next((report.error for report in found if report.error), "")))
        if not any(brick.node in reports for brick in bricks):
            is_complete = False
            read_error = next((errors[brick.node] for brick in bricks if brick.node in errors), read_error)
    if not is_complete and not any(report.difference_count for report in sets):
        return ReplicaVerification(read_error=read_error)
    schedule = VerifySchedule.from_options(volume.options)
    expected_after = now - (schedule.period.days + 1) * _DAY_SECONDS if schedule else 0
    is_overdue = any(0 < report.requested < expected_after for report in sets)
    return ReplicaVerification(tuple(sets), is_overdue, read_error)


def read_findings(pool: Pool, volume: Volume, job: Job) -> ReplicaFindings:
    """Read the entries that `volume.verification` counts. Raises NasError."""
    differences = []
    skipped: list[str] = []
    for index, (bricks, report) in enumerate(zip(volume.brick_sets, volume.verification.sets, strict=False)):
        holder = next((brick for brick in bricks if brick.node == report.node), None)
        if holder is None or not (report.difference_count or report.skipped_count):
            continue
        name = quote(holder.path, safe="", errors="surrogateescape")
        command = Command(("cat", f"{_REPORT_DIRECTORY}/{name}.report"), include_in_recording=False)
        findings = pool.query_node(holder.node, command, parse_findings, job)
        skipped += findings.skipped
        for item in findings.differences:
            copies = (replace(copy, brick=brick.name) for copy, brick in zip(item.copies, bricks, strict=False))
            differences.append(replace(item, copies=tuple(copies), set_index=index))
    return ReplicaFindings(tuple(differences), tuple(skipped))


def parse_reports(response: GlusterResponse) -> NodeReports:
    with _parsing(response) as lines:
        return [
            ((record["volume_id"], *record["bricks"]), replace(from_json_data(SetReport, record), node=response.node))
            for record in map(json.loads, lines)
        ]


def parse_findings(response: GlusterResponse) -> ReplicaFindings:
    with _parsing(response) as lines:
        summary, details = map(json.loads, lines)
        findings: ReplicaFindings = from_json_data(ReplicaFindings, details)
        differences = (replace(item, revision=str(summary["revision"])) for item in findings.differences)
        return replace(findings, differences=tuple(differences))


@contextmanager
def _parsing(response: GlusterResponse) -> Iterator[list[str]]:
    try:
        yield [line for line in checked_script_output(response).split("\n") if line]
    except (ValueError, TypeError, LookupError, AttributeError) as error:
        raise unexpected_output_error(response, _("the report of the verification is damaged")) from error
