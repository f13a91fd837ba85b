"""Read the snapshots and limits of failover volumes."""

import json
import math
import time
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError
from nasclustergui.core.job import Job
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.parallel import gather_outcomes
from nasclustergui.core.snapshot_schedules import SchedulePeriod
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node, Nodes, run_checked
from nasclustergui.subsystems.share.config.subvolumes import DFREE_COMMAND, FREE_SPACE_PROGRAM, scheduled_label
from nasclustergui.subsystems.share.model.failover import (
    Subvolume,
    SubvolumeContents,
    SubvolumeQuota,
    SubvolumeReport,
    SubvolumeSnapshot,
)
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.model.usage import ShareUsage

# Seconds between two readings of a node
_HOLDER_INTERVAL = 15.0
_STANDBY_INTERVAL = 60.0
_GRACE_SECONDS = 600
_FIRST_VERSION_NOTING_LAPSES = 4
_THINNING_REPORTED_SECONDS = 86400  # As in resources/monitoring/failover_faults.py
_MAX_AGES = {  # A day has 25 hours when the clocks go back.
    SchedulePeriod.HOURLY: 3600 + _GRACE_SECONDS,
    SchedulePeriod.DAILY: 25 * 3600 + _GRACE_SECONDS,
    SchedulePeriod.WEEKLY: (7 * 24 + 1) * 3600 + _GRACE_SECONDS,
}

Reports = Mapping[str, SubvolumeReport]  # By volume


class SubvolumeReader:
    """Asks each node with a failover volume when that is due, or when its volumes have come or gone."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._readings: dict[str, tuple[float, Reports]] = {}
        self._expired_at = -math.inf

    def mark_due(self) -> None:
        self._expired_at = time.monotonic()

    def with_subvolumes(self, state: ShareState, job: Job, timeout: float) -> ShareState:
        nodes = [node for node in state.nodes if node.volume_agents and not node.error]
        if not nodes:
            return state
        started = time.monotonic()
        known = self._readings
        due = (node for node in nodes if node.name not in known or self._is_due(node, *known[node.name]))
        readers = {node.name: partial(_read_node, self._nodes[node.name], node, timeout=timeout) for node in due}
        results = gather_outcomes(readers, job) if readers else {}
        readings = {}
        for node in nodes:
            result = results.get(node.name)
            if isinstance(result, NasError):
                result = {agent.definition.name: SubvolumeReport(error=str(result)) for agent in node.volume_agents}
            readings[node.name] = known[node.name] if result is None else (started, result)
        self._readings = readings
        reports = {name: by_volume for name, (_read_at, by_volume) in readings.items()}
        return replace(state, nodes=tuple(_with_reports(node, reports.get(node.name, {})) for node in state.nodes))

    def _is_due(self, node: ShareNode, read_at: float, reports: Reports) -> bool:
        held = {agent.definition.name: agent.is_serving for agent in node.volume_agents}
        if held != {name: report.subvolumes is not None for name, report in reports.items()}:
            return True
        interval = _HOLDER_INTERVAL if any(held.values()) else _STANDBY_INTERVAL
        has_failed = any(report.error for report in reports.values())
        return has_failed or read_at <= self._expired_at or time.monotonic() - read_at > interval


def _with_reports(node: ShareNode, reports: Reports) -> ShareNode:
    agents = (replace(agent, subvolume_report=reports.get(agent.definition.name)) for agent in node.volume_agents)
    return replace(node, volume_agents=tuple(agents))


def _read_node(node: Node, share_node: ShareNode, job: Job, *, timeout: float) -> Reports:
    """A process that waits for a hung volume keeps the lock, so that no others pile up."""
    lock = ("flock", "--no-fork", f"--timeout={timeout:g}", "/run/nascluster-subvolume-reading")
    argv = (*lock, "python3", "-ISXutf8", "-c", bundled_script("subvolumes", "read_subvolumes.py"))
    result = run_checked(node, Command(argv, timeout=timeout, include_in_recording=False, read_only=True), job)
    try:
        data = json.loads(result.stdout)
        return {agent.definition.name: parse_report(data, agent.definition.name) for agent in share_node.volume_agents}
    except (ValueError, LookupError, TypeError, AttributeError) as error:
        raise unexpected_output_error(node.name, result) from error


def parse_report(data: Mapping[str, Any], volume: str) -> SubvolumeReport:
    held = data["volumes"].get(volume)
    if held is None:
        return SubvolumeReport(data["version"])
    last_run = held["last_run"]
    subvolumes = (_parse_subvolume(name, facts, last_run, data["time"]) for name, facts in held["subvolumes"].items())
    lapsed_at = last_run.get("lapsed_at", data["time"])  # Without one, the timer's next run notices a lapse.
    is_recounting = data["version"] >= _FIRST_VERSION_NOTING_LAPSES and data["time"] - lapsed_at < _GRACE_SECONDS
    return SubvolumeReport(
        data["version"],
        tuple(subvolumes),
        last_run.get("limit_error", ""),
        is_recounting=is_recounting,
        is_empty=held["is_empty"],
    )


def _parse_subvolume(name: str, facts: Mapping[str, Any], last_run: Mapping[str, Any], now: float) -> Subvolume:
    space = last_run.get("space", {}).get(name, {})
    sizes = space.get("snapshots", {})
    thinned_at, thinned_count = last_run.get("thinned", {}).get(name, (0, 0))
    return Subvolume(
        name,
        snapshots=tuple(SubvolumeSnapshot(each, at, sizes.get(each)) for each, at in facts["snapshots"].items()),
        quota=facts["quota"] and SubvolumeQuota(*facts["quota"]),
        current_periods=_current_periods(facts["snapshots"], now),
        copies_on_write=facts["copies_on_write"],
        schedule_error=last_run.get("schedule_errors", {}).get(name, ""),
        contents=SubvolumeContents(space["files"], space["bins"], space["overwritten"]) if "files" in space else None,
        thinned_count=thinned_count if now - thinned_at < _THINNING_REPORTED_SECONDS else 0,
    )


def _current_periods(times: Mapping[str, float], now: float) -> tuple[str, ...]:
    """Judge by the node's clock, which has also dated the snapshots."""
    ages = [(name.partition("_")[0], now - created_at) for name, created_at in times.items()]
    return tuple(
        period.value
        for period, max_age in _MAX_AGES.items()
        if any(label == scheduled_label(period) and -_GRACE_SECONDS < age < max_age for label, age in ages)
    )


def with_subvolume_limits(state: ShareState, usage: Mapping[str, ShareUsage]) -> dict[str, ShareUsage]:
    """Replace the volume's figures by the subvolume's where clients see those. Leave out what is unknown."""
    result = dict(usage)
    for share in map(state.require_share, usage):
        if share.is_on_failover_volume and share.parameter_value(DFREE_COMMAND) == FREE_SPACE_PROGRAM:
            volume = state.require_failover_volume(share.volume)
            subvolume = volume.subvolume_of(share.directory)
            quota = subvolume.quota if subvolume else None
            if volume.subvolumes is None or (quota and not quota.is_enforced):
                del result[share.name]
            elif quota and quota.limit:
                result[share.name] = ShareUsage(share.name, min(quota.used, quota.limit), quota.limit)
    return result
