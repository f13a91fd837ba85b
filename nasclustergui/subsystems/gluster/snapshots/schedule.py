"""Snapshot schedules, and their status on the nodes where they are installed."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum

from nasclustergui.core.command import Result
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.snapshot_schedules import DAYS, SCHEDULED_PREFIX, SchedulePeriod, SnapshotSchedule
from nasclustergui.core.stored import stored_as
from nasclustergui.machines.scripts import shell
from nasclustergui.remote.node import Node
from nasclustergui.subsystems.gluster.parallel import group_by_key
from nasclustergui.subsystems.gluster.pool import Pool, parse_timestamp, query_in_parallel
from nasclustergui.subsystems.gluster.snapshots.schedule_script import LIST_SCRIPT, SCRIPT_PATH, UNIT_PREFIX


class RunOutcome(StrEnum):
    """The result of a scheduled run, as the script records it on the node."""

    NOT_RUN = ""
    CREATED = "taken"
    SKIPPED = "left"  # another node created the snapshot
    FAILED = "failed"


def unit_name(schedule: SnapshotSchedule) -> str:
    """Return the name of the schedule's systemd units, without the suffix."""
    return f"{UNIT_PREFIX}{schedule.volume}-{schedule.period.value}"


def name_prefix(schedule: SnapshotSchedule) -> str:
    """Return the prefix of the names of the schedule's snapshots."""
    return f"{SCHEDULED_PREFIX}{schedule.volume}-{schedule.period.value}_"


@stored_as(outcome_message="text", timer_active="active")
@dataclass(frozen=True)
class NodeSchedule:
    """The status of a schedule on one node.

    Attributes:
        node: The name in the profile.
        schedule: None if the unit files were edited manually and cannot be parsed.
        peer_uuids: The UUIDs of the peers that the schedule names.
        timer_active: Whether the timer is enabled and running.
        next_run_at, last_run_at: Unix times.
        running: Whether a snapshot is being taken right now.
        outcome_message: The script's message about the outcome.
    """

    node: str
    volume: str
    period: SchedulePeriod
    schedule: SnapshotSchedule | None
    peer_uuids: tuple[str, ...] = ()
    timer_active: bool = False
    next_run_at: float | None = None
    last_run_at: float | None = None
    running: bool = False
    outcome: RunOutcome = RunOutcome.NOT_RUN
    outcome_message: str = ""


@dataclass(frozen=True)
class ScheduleStatus:
    """The status of one schedule across all nodes.

    Attributes:
        node_schedules: The nodes that have the schedule.
        missing_on: Nodes of the pool that were read and do not have it.
        node_errors: The nodes that could not be read, each with the error.
    """

    volume: str
    period: SchedulePeriod
    node_schedules: tuple[NodeSchedule, ...]
    missing_on: tuple[str, ...] = ()
    node_errors: tuple[tuple[str, str], ...] = ()

    @property
    def schedule(self) -> SnapshotSchedule | None:
        """The first schedule that could be parsed."""
        return next((node.schedule for node in self.node_schedules if node.schedule is not None), None)

    @property
    def is_consistent(self) -> bool:
        """Whether all nodes that have the schedule agree on it."""
        return (
            len({(node.schedule, node.peer_uuids) for node in self.node_schedules}) == 1 and self.schedule is not None
        )

    @property
    def timer_active(self) -> bool:
        """Whether the timer is running on at least one node."""
        return any(node.timer_active for node in self.node_schedules)

    @property
    def next_run_at(self) -> float | None:
        """The Unix time of the next snapshot."""
        return min((node.next_run_at for node in self.node_schedules if node.next_run_at is not None), default=None)

    @property
    def last_run(self) -> NodeSchedule | None:
        """The node that represents the last run: the one that most recently took a snapshot or failed to.

        A node that takes over always runs after the one that failed.
        """
        nodes_with_runs = [node for node in self.node_schedules if node.last_run_at is not None and node.outcome]
        decisive = [node for node in nodes_with_runs if node.outcome != RunOutcome.SKIPPED] or nodes_with_runs
        return max(decisive, key=lambda node: node.last_run_at or 0.0, default=None)


_ON_CALENDAR_VALUE = re.compile(
    r"(?:(?P<day>Mon|Tue|Wed|Thu|Fri|Sat|Sun) )?\*-\*-\* (?P<hour>\d{2}|\*):(?P<minute>\d{2}):00"
)
_UNIT_PATTERN = re.compile(rf"{UNIT_PREFIX}(?P<volume>[\w-]+)-(?P<period>hourly|daily|weekly)", re.ASCII)
_LIST = shell(LIST_SCRIPT, timeout=15.0)
OUTCOMES = (RunOutcome.CREATED, RunOutcome.SKIPPED, RunOutcome.FAILED)


def parse_schedules(node: str, result: Result) -> tuple[NodeSchedule, ...]:
    """Parse the output of `LIST_SCRIPT`. Raises UnexpectedOutput if it is truncated."""
    lines = result.stdout.splitlines()
    if result.status or not lines or not lines[-1].startswith("end "):
        text = _("{node}: cannot read the snapshot schedules").format(node=node)
        raise UnexpectedOutput(text, details=result.stdout + result.stderr)
    blocks = (part.splitlines() for part in re.split(r"^unit ", "\n".join(lines[:-1]), flags=re.MULTILINE)[1:])
    units = ((_UNIT_PATTERN.fullmatch(name), block) for name, *block in blocks)
    return tuple(_parse_node_schedule(node, unit, block) for unit, block in units if unit)


def _parse_node_schedule(node: str, unit: re.Match[str], block: Sequence[str]) -> NodeSchedule:
    volume = unit["volume"]
    period = SchedulePeriod(unit["period"])
    unit_lines = dict(line.split(" ", 1) for line in block if " " in line)  # "exec" → the command line
    properties = dict(line.split("=", 1) for line in block if "=" in line)  # "timer ActiveState" → "active"
    argv = unit_lines.get("exec", "").split()  # SCRIPT VOLUME PERIOD KEEP UUID…
    last = [line.removeprefix("last ") for line in block if line.startswith("last ")]
    next_at = properties.get("timer NextElapseUSecRealtime", "").partition(" ")[2]  # "Tue 2026-11-24 02:00:00 UTC"
    # `last` holds the lines of the result file: the Unix time, the outcome and the message.
    has_result = len(last) >= 3 and last[0].isdigit() and last[1] in OUTCOMES
    return NodeSchedule(
        node=node,
        volume=volume,
        period=period,
        schedule=_parse_schedule(volume, period, argv, unit_lines.get("calendar", "")),
        peer_uuids=tuple(argv[4:]),
        timer_active=properties.get("timer ActiveState") == "active"
        and properties.get("timer UnitFileState") == "enabled",
        next_run_at=parse_timestamp(next_at.replace("UTC", "+0000")),
        last_run_at=float(last[0]) if has_result else None,
        running=properties.get("service ActiveState") == "activating",
        outcome=RunOutcome(last[1]) if has_result else RunOutcome.NOT_RUN,
        outcome_message=last[2] if has_result else "",
    )


def _parse_schedule(volume: str, period: SchedulePeriod, argv: Sequence[str], calendar: str) -> SnapshotSchedule | None:
    """Parse the schedule from its units. Return None if they differ from what the application writes."""
    match = _ON_CALENDAR_VALUE.fullmatch(calendar.strip())
    if match is None or len(argv) < 5 or argv[:3] != [SCRIPT_PATH, volume, period.value] or not argv[3].isdigit():
        return None
    hour = 0 if match["hour"] == "*" else int(match["hour"])
    day = DAYS.index(match["day"]) if match["day"] else 0
    return SnapshotSchedule(
        volume=volume, period=period, keep=int(argv[3]), minute=int(match["minute"]), hour=hour, weekday=day
    )


def parse_schedule_units(text: str) -> SnapshotSchedule | None:
    """Parse a schedule's service and timer. Return None if they differ from what the application writes."""
    settings = dict(line.split("=", 1) for line in text.splitlines() if "=" in line)
    argv = settings.get("ExecStart", "").split()
    if len(argv) < 3 or argv[2] not in SchedulePeriod:
        return None
    return _parse_schedule(argv[1], SchedulePeriod(argv[2]), argv, settings.get("OnCalendar", ""))


def read_node_schedules(node: Node, job: Job) -> tuple[NodeSchedule, ...]:
    return parse_schedules(node.name, node.run(_LIST, job))


def read_schedules(pool: Pool, nodes: Sequence[str], job: Job) -> tuple[ScheduleStatus, ...]:
    """Read all schedules from the given nodes in parallel, recording the nodes that cannot be read."""
    statuses, _errors = read_schedules_and_errors(pool, nodes, job)
    return statuses


def read_schedules_and_errors(
    pool: Pool, nodes: Sequence[str], job: Job
) -> tuple[tuple[ScheduleStatus, ...], dict[str, str]]:
    """Also return the errors by node, which no status carries if no schedule was found."""
    by_node, errors = query_in_parallel(nodes, lambda node: parse_schedules(node, pool.run_on_node(node, _LIST, job)))
    by_schedule = group_by_key(
        ((entry.volume, list(SchedulePeriod).index(entry.period)), entry)
        for entries in by_node.values()
        for entry in entries
    )
    statuses = []
    for _key, installed in sorted(by_schedule.items()):
        missing_on = tuple(node for node in by_node if node not in {entry.node for entry in installed})
        statuses.append(
            ScheduleStatus(
                volume=installed[0].volume,
                period=installed[0].period,
                node_schedules=tuple(installed),
                missing_on=missing_on,
                node_errors=tuple(errors.items()),
            )
        )
    return tuple(statuses), errors
