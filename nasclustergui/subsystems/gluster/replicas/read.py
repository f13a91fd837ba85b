"""Read the reports that the verification stores on the nodes."""

import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace
from typing import Any
from urllib.parse import quote

from nasclustergui.core.clock import wall_time
from nasclustergui.core.codec import from_json_data
from nasclustergui.core.command import Command
from nasclustergui.core.errors import NotRecorded
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.commands.response import GlusterResponse, unexpected_output_error
from nasclustergui.subsystems.gluster.model import REPLICATED_TYPES, Brick, Volume
from nasclustergui.subsystems.gluster.pool import Pool, checked_script_output, query_in_parallel
from nasclustergui.subsystems.gluster.replicas.model import (
    HealIndex,
    HiddenDirectory,
    ReplacedSummary,
    ReplicaFindings,
    ReplicaVerification,
    SetReport,
    VerifySchedule,
)

_REPORT_DIRECTORY = "/var/lib/nascluster/verify"
_DAY_SECONDS = 86_400

# The volume's UUID and each brick that the record is about, as PEER-UUID:PATH.
# For a heal index, it is the name of its brick's records.
SetKey = tuple[str, ...]
NodeRecord = SetReport | ReplacedSummary | HealIndex | HiddenDirectory
NodeReports = Sequence[tuple[SetKey, NodeRecord]]


def read_verifications(pool: Pool, volumes: Sequence[Volume], job: Job) -> dict[str, ReplicaVerification]:
    """Return the summaries by volume UUID. Raises Cancelled."""
    nodes = {brick.node for volume in volumes for brick in volume.bricks}.intersection(pool.nodes.online_names())
    replicas = [brick for volume in volumes if volume.type in REPLICATED_TYPES for brick in volume.bricks]

    def read_node(node: str) -> NodeReports:
        bricks = (brick for brick in replicas if brick.node == node and brick.online is not False)
        arguments = (word for brick in bricks for word in (brick.path, _record_name(brick)))
        script = load_compact_script("verify", "read_reports.sh")
        command = replace(shell(script, *arguments), include_in_recording=False)
        with suppress(NotRecorded):
            return pool.query_node(node, command, parse_reports, job)
        return pool.query_node(node, shell(script), parse_reports, job)  # Release 1.1.0 recorded it without arguments.

    reports, errors = query_in_parallel(sorted(nodes), read_node)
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
        found = [report for report in _records_about(volume, bricks, reports) if isinstance(report, SetReport)]
        newest = max(found, key=lambda report: report.sequence, default=SetReport())
        sets.append(replace(newest, error=next((report.error for report in found if report.error), "")))
        if not any(brick.node in reports for brick in bricks):
            is_complete = False
            read_error = next((errors[brick.node] for brick in bricks if brick.node in errors), read_error)
    replaced = tuple(
        replace(summary, brick=brick.name)
        for brick in volume.bricks
        for summary in _records_about(volume, [brick], reports)
        if isinstance(summary, ReplacedSummary)
    )
    heal_indexes = tuple(
        replace(record, brick=brick.name)
        for brick in volume.bricks
        for key, record in reports.get(brick.node, ())
        if isinstance(record, HealIndex) and key == (_record_name(brick),)
    )
    hidden = dict.fromkeys(
        record
        for records in reports.values()
        for key, record in records
        if isinstance(record, HiddenDirectory) and key == (volume.uuid,)
    )
    verification = ReplicaVerification(
        read_error=read_error, replaced=replaced, heal_indexes=heal_indexes, hidden_directories=tuple(hidden)
    )
    if not is_complete and not any(report.difference_count for report in sets):
        return verification
    schedule = VerifySchedule.from_options(volume.options)
    expected_after = now - (schedule.period.days + 1) * _DAY_SECONDS if schedule else 0
    is_overdue = any(0 < report.requested < expected_after for report in sets)
    if schedule and any(report.requested > now + _DAY_SECONDS for report in sets):
        is_overdue = True  # A clock was ahead, and an earlier version of the program waits for that time.
    return replace(verification, sets=tuple(sets), is_overdue=is_overdue)


def _records_about(volume: Volume, bricks: Sequence[Brick], reports: Mapping[str, NodeReports]) -> list[NodeRecord]:
    key = (volume.uuid, *(f"{brick.host_uuid}:{brick.path}" for brick in bricks))
    return [record for brick in bricks for other, record in reports.get(brick.node, ()) if other == key]


def read_record_command(brick: Brick, extension: str) -> Command:
    """Return the command that prints one of the files that a node keeps about a brick."""
    return Command(("cat", f"{_REPORT_DIRECTORY}/{_record_name(brick)}.{extension}"), include_in_recording=False)


def _record_name(brick: Brick) -> str:
    return quote(brick.path, safe="", errors="surrogateescape")


def read_findings(pool: Pool, volume: Volume, job: Job) -> ReplicaFindings:
    """Read the entries that `volume.verification` counts. Raises NasError."""
    differences = []
    skipped: list[str] = []
    for index, (bricks, report) in enumerate(zip(volume.brick_sets, volume.verification.sets, strict=False)):
        holder = next((brick for brick in bricks if brick.node == report.node), None)
        if holder is None or not (report.difference_count or report.minor_count or report.skipped_count):
            continue
        findings = pool.query_node(holder.node, read_record_command(holder, "report"), parse_findings, job)
        skipped += findings.skipped
        for item in findings.differences:
            copies = (replace(copy, brick=brick.name) for copy, brick in zip(item.copies, bricks, strict=False))
            differences.append(replace(item, copies=tuple(copies), set_index=index))
    return ReplicaFindings(tuple(differences), tuple(skipped))


def parse_reports(response: GlusterResponse) -> NodeReports:
    with parsing_report(response) as lines:
        return [_parse_summary(json.loads(line), response.node) for line in lines]


def _parse_summary(record: Mapping[str, Any], node: str) -> tuple[SetKey, NodeRecord]:
    if "heal_index" in record:
        return (record["heal_index"],), from_json_data(HealIndex, record)
    if "gfid" in record:
        return (record["volume_id"],), replace(from_json_data(HiddenDirectory, record), node=node)
    if "brick" in record:
        return (record["volume_id"], record["brick"]), from_json_data(ReplacedSummary, record)
    return (record["volume_id"], *record["bricks"]), replace(from_json_data(SetReport, record), node=node)


def parse_findings(response: GlusterResponse) -> ReplicaFindings:
    with parsing_report(response) as lines:
        summary, details = map(json.loads, lines)
        findings: ReplicaFindings = from_json_data(ReplicaFindings, details)
        differences = (replace(item, revision=str(summary["revision"])) for item in findings.differences)
        return replace(findings, differences=tuple(differences))


@contextmanager
def parsing_report(response: GlusterResponse) -> Iterator[list[str]]:
    try:
        yield [line for line in checked_script_output(response).split("\n") if line]
    except (ValueError, TypeError, LookupError, AttributeError) as error:
        raise unexpected_output_error(response, _("the report of the verification is damaged")) from error
