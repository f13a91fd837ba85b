"""Tracks the progress of a reset or replaced brick until its heal is verified."""

import time
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import replace
from functools import partial

from nasclustergui.core.clock import wall_time
from nasclustergui.core.errors import NasError, OutcomeUnknown, UnexpectedOutput
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.units import format_count
from nasclustergui.core.waiting import StallReporter, wait_for, wait_for_progress
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster import commands
from nasclustergui.subsystems.gluster.background_tasks import WaitFor
from nasclustergui.subsystems.gluster.bricks.only_copy import count_pending_heals_on_disks
from nasclustergui.subsystems.gluster.commands.heal import parse_crawls, parse_heal_info
from nasclustergui.subsystems.gluster.commands.response import failed_on_non_utf8
from nasclustergui.subsystems.gluster.commands.status import parse_status
from nasclustergui.subsystems.gluster.disk_replacement.meter import BrickHealMeter, healed_fraction
from nasclustergui.subsystems.gluster.follow import (
    BRICK_START_TIMEOUT,
    HEAL_POLL_INTERVAL,
    HEAL_STALL_TIMEOUT,
    REQUIRED_CLEAN_READINGS,
    QueryErrorLog,
    split_brain_error,
)
from nasclustergui.subsystems.gluster.heal.stall import find_stall_cause
from nasclustergui.subsystems.gluster.model import Brick, GlusterState, Volume, VolumeType
from nasclustergui.subsystems.gluster.pool import Pool, TaskWaiter, query_in_parallel
from nasclustergui.subsystems.gluster.replicas.comparison_wait import wait_after_heal

SETTLE_SECONDS = 7.0  # glusterd tries to connect every 3 s
START_POLL_INTERVAL = 1.0  # seconds between polls while waiting for the brick to start
VERIFY_INTERVAL = 3.0  # seconds between two file counts
VERIFY_STALL_TIMEOUT = 60.0  # seconds without a growing file count after which verification fails
COUNT_TIMEOUT = 3600.0  # seconds allowed for counting the entries of one brick
RETRIGGER_INTERVAL = 30.0  # seconds without progress after which the heal is triggered again
OFFLINE_TIMEOUT = 10.0  # seconds that the brick may be offline before the heal counts as interrupted


def let_brick_settle(_pool: Pool, _step: Step, job: Job) -> None:
    """Wait until glusterd has connected to the brick that it has just started, which no command shows.

    A `start force` before that registers the brick's port twice; see docs/design/gluster-facts.md.
    """
    job.report_progress(_("Waiting for glusterd to connect to the new brick"))
    job.sleep(SETTLE_SECONDS)


def follow_disk_up(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the brick is online. Raises NasError after 30 seconds. Step args: volume, brick."""
    volume = step.driver_args["volume"]
    brick = step.driver_args["brick"]
    error_log = QueryErrorLog(job)

    def find_pending() -> str:
        is_online = error_log.try_query(lambda: _is_brick_online(pool, volume, brick, job))
        return "" if is_online else _("Waiting for {bricks}").format(bricks=brick)

    def timeout_error(_pending: str) -> NasError:
        hint = _("See its log in /var/log/glusterfs/bricks on its node, and check its disk again.")
        return NasError(_("Brick {brick} did not come online.").format(brick=brick), hint=hint)

    wait_for(find_pending, job, timeout=BRICK_START_TIMEOUT, interval=START_POLL_INTERVAL, timeout_error=timeout_error)


def follow_disk_heal(pool: Pool, step: Step, job: Job) -> None:
    """Wait until the brick's set has no pending heals. Raises NasError if the brick goes offline or the heal stalls.

    Step args: volume, brick, full ("yes" or "").
    """
    name = step.driver_args["volume"]
    brick = step.driver_args["brick"]
    follower = _BrickHealFollower(pool=pool, volume=name, brick=brick, full=bool(step.driver_args.get("full")), job=job)
    while not follower.poll():
        follower.retrigger_if_idle(step.node)
        follower.report_if_stalled()
        job.sleep(HEAL_POLL_INTERVAL)
    job.write_output("", _("The set of {brick} has no pending heals.").format(brick=brick))


class _BrickHealFollower:
    def __init__(self, pool: Pool, volume: str, brick: str, full: bool, job: Job) -> None:
        self._pool = pool
        self._volume = volume
        self._brick = brick
        self._full = full
        self._job = job
        self._error_log = QueryErrorLog(job)
        self._stall = StallReporter(job, partial(find_stall_cause, pool, volume, job))
        self._meter = BrickHealMeter(brick)
        self._started_at = wall_time()
        self._clean_polls = 0
        self._progressed_at = time.monotonic()
        self._triggered_at = time.monotonic()
        self._last_progress: tuple[float, int] | None = None
        self._down_since: float | None = None

    def poll(self) -> bool:
        """Poll once and return whether the heal is complete."""
        state = self._error_log.try_query(lambda: self._pool.read_full_state(self._job))
        if state is None:
            return False
        volume = state.volume(self._volume)
        brick_set = volume.brick_set_of(self._brick) if volume is not None else ()
        if volume is None or not brick_set:
            text = _("{brick} is no longer a brick of {volume}.")
            raise NasError(text.format(brick=self._brick, volume=self._volume))
        if state.status_error or state.status_read_at <= self._started_at:
            return False
        self._require_online(state, brick_set)
        counted = self._error_log.try_query(lambda: _with_pending_from_disks(self._pool, brick_set, self._job))
        if counted is None:
            return False
        newer = {brick.name: brick for brick in counted}
        return self._is_healed(
            replace(volume, bricks=tuple(newer.get(brick.name, brick) for brick in volume.bricks)), counted
        )

    def report_if_stalled(self) -> None:
        self._stall.update(self._last_progress, self._job.activity_text)

    def retrigger_if_idle(self, node: str) -> None:
        """Trigger an index heal if nothing is being healed.

        A heal does nothing if it starts before the self-heal daemons have connected to the new brick, and their next
        crawl is up to ten minutes away.
        """
        if time.monotonic() - max(self._progressed_at, self._triggered_at) < RETRIGGER_INTERVAL:
            return
        with suppress(NasError):  # A lasting failure is reported as a stalled heal.
            self._pool.client.run_change(node, commands.volume_heal(self._volume), self._job)
        self._triggered_at = time.monotonic()

    def _is_healed(self, volume: Volume, brick_set: tuple[Brick, ...]) -> bool:
        known = [brick.heal_pending for brick in brick_set if brick.heal_pending is not None]
        pending = max(known, default=None)
        estimate = self._meter.add(time.monotonic(), volume, pending or 0)
        self._job.report_progress(_progress_text(self._brick, pending, brick_set), estimate.progress)
        self._job.seconds_left_range = estimate.seconds_left_range
        self._require_progress(healed_fraction(volume, self._brick) or 0.0, pending or 0, brick_set)
        clean = pending == 0 and len(known) == len(brick_set) and all(brick.online for brick in brick_set)
        self._clean_polls = self._clean_polls + 1 if clean else 0
        return self._clean_polls >= REQUIRED_CLEAN_READINGS and not (self._full and self._is_crawling(volume))

    def _require_online(self, state: GlusterState, brick_set: tuple[Brick, ...]) -> None:
        """Raise NasError if the brick process stays down. An offline node is waited for, as it restarts its bricks."""
        brick = next(brick for brick in brick_set if brick.name == self._brick)
        if brick.online is not False or brick.host_uuid in state.disconnected_uuids:
            self._down_since = None
            return
        self._down_since = self._down_since or time.monotonic()
        if time.monotonic() - self._down_since >= OFFLINE_TIMEOUT:
            text = _("Brick {brick} went offline during the heal.").format(brick=self._brick)
            hint = _(
                "The data healed so far is kept. Open “Replace failed disk…” again to check the disk and continue."
            )
            raise NasError(text, hint=hint)

    def _require_progress(self, fraction_healed: float, pending: int, brick_set: tuple[Brick, ...]) -> None:
        """Raise NasError if the heal has stalled or only split-brain is left."""
        progress = (fraction_healed, pending)
        if progress != self._last_progress:
            self._last_progress = progress
            self._progressed_at = time.monotonic()
        split = max((brick.split_brain_count or 0 for brick in brick_set), default=0)
        if split and 0 < pending <= split:
            raise split_brain_error(self._volume, split)
        if time.monotonic() - self._progressed_at > HEAL_STALL_TIMEOUT:
            text = _("The heal of {brick} has stalled: nothing was healed for 15 minutes.")
            hint = _("Check for offline bricks, and see /var/log/glusterfs/glustershd.log on their nodes.")
            raise NasError(text.format(brick=self._brick), hint=self._stall.cause or hint)

    def _is_crawling(self, volume: Volume) -> bool:
        """Return whether a full crawl is still running.

        Dispersed volumes don't report this and rely on the file count.
        """
        if volume.type is VolumeType.DISPERSE:
            return False
        command = commands.volume_heal_statistics(volume.name)
        crawls = self._error_log.try_query(lambda: self._pool.query(command, parse_crawls, self._job))
        return crawls is None or any(crawl.kind == "FULL" and crawl.running for crawl in crawls)


def _is_brick_online(pool: Pool, volume: str, brick: str, job: Job) -> bool:
    """Return whether the brick is online. It is matched by peer UUID and path, since a peer can have several names."""
    expected_bricks = {
        (member.host_uuid, member.path) for member in pool.read_volume(volume, job).bricks if member.name == brick
    }
    reports = pool.query(commands.volume_status(volume), parse_status, job)
    return any(
        brick.online and (brick.host_uuid, brick.path) in expected_bricks
        for report in reports
        for brick in report.bricks
    )


def _with_pending_from_disks(pool: Pool, brick_set: tuple[Brick, ...], job: Job) -> tuple[Brick, ...]:
    """Return the set with pending heals counted on the disks, which needs no lock and no wait for the next poll."""
    online_bricks = [brick for brick in brick_set if brick.online]
    counts = count_pending_heals_on_disks(pool, online_bricks, job)
    return tuple(
        replace(brick, heal_pending=counts.get(brick.name)) if brick.node and brick in online_bricks else brick
        for brick in brick_set
    )


def _progress_text(brick: str, pending: int | None, brick_set: tuple[Brick, ...]) -> str:
    text = _("backlog unknown")
    if pending is not None:
        text = ngettext("{n} entry pending heal", "{n} entries pending heal", pending).format(n=format_count(pending))
    if down := [brick.name for brick in brick_set if brick.online is False]:
        text += ", " + _("not online: {bricks}").format(bricks=", ".join(down))
    return _("Healing {brick}: {text}").format(brick=brick, text=text)


# GlusterFS's internal entries exist only in the brick's top directory.
COUNT_ENTRIES_SCRIPT = 'find "$1" -mindepth 1 -path "$1/.glusterfs*" -prune -o -print0 | tr -dc \'\\000\' | wc -c'


def follow_disk_verify(pool: Pool, step: Step, job: Job) -> None:
    """Wait until `heal info` is empty and the file counts match.

    Raises NasError otherwise. Step args: volume, brick.
    """
    volume = step.driver_args["volume"]
    name = step.driver_args["brick"]
    highest_count = -1
    counts: Mapping[str, int | None] = {}
    unhealed = ""

    def find_pending() -> str:
        nonlocal highest_count, counts, unhealed
        state = pool.read_full_state(job)
        current_volume = state.volume(volume)
        brick_set = current_volume.brick_set_of(name) if current_volume else ()
        if not brick_set:
            raise NasError(_("{brick} is no longer a brick of {volume}.").format(brick=name, volume=volume))
        unhealed = _unhealed_reason(pool, volume, brick_set, job)
        counts = _count_entries(pool, brick_set, job)
        if not unhealed and _counts_match(counts, name, job):
            return ""
        highest_count = max(highest_count, counts.get(name) or 0)
        shown = ", ".join(f"{brick} {format_count(n)}" for brick, n in counts.items())
        text = _("Verifying {brick}, files and directories: {counts}").format(brick=name, counts=shown)
        job.report_progress(f"{text}; {unhealed}" if unhealed else text)
        return str(highest_count)

    wait_for_progress(
        find_pending,
        job,
        VERIFY_STALL_TIMEOUT,
        VERIFY_INTERVAL,
        lambda _count: _incomplete_error(name, counts, unhealed),
    )
    wait_after_heal(pool, volume, job)


def _unhealed_reason(pool: Pool, volume: str, brick_set: tuple[Brick, ...], job: Job) -> str:
    """Return why the set is not healed yet, as a clause, or "" if no brick has pending heals."""
    names = {brick.name for brick in brick_set}
    command = commands.volume_heal_info(volume, "summary")
    info = pool.query(command, lambda answer: None if failed_on_non_utf8(answer) else parse_heal_info(answer), job)
    if info is None:
        return ""  # a non-UTF-8 file name makes the summary empty; rely on the file counts and the backlog
    if disconnected := [
        brick_info.brick for brick_info in info if brick_info.brick in names and not brick_info.connected
    ]:
        return _("not connected: {bricks}").format(bricks=", ".join(disconnected))
    pending = max((brick_info.entry_count or 0 for brick_info in info if brick_info.brick in names), default=0)
    if not pending:
        return ""
    return ngettext("{n} entry pending heal", "{n} entries pending heal", pending).format(n=format_count(pending))


def _count_entries(pool: Pool, brick_set: tuple[Brick, ...], job: Job) -> Mapping[str, int | None]:
    """Count the entries of all bricks in parallel. The count is None for a brick that can't be counted."""

    def query_brick(brick: Brick) -> int:
        output = pool.run_on_node(
            brick.node, shell(COUNT_ENTRIES_SCRIPT, brick.path.rstrip("/"), timeout=COUNT_TIMEOUT), job
        ).stdout.strip()
        if not (output.isascii() and output.isdigit()):
            raise UnexpectedOutput(output[:500])
        return int(output)

    counts, failed = query_in_parallel([brick for brick in brick_set if brick.node], query_brick)
    for brick in failed:
        job.write_output(brick.node, _("The files in {path} could not be counted.").format(path=brick.path))
    return {brick.name: counts.get(brick) for brick in brick_set}


def _counts_match(counts: Mapping[str, int | None], name: str, job: Job) -> bool:
    """Return whether the brick's count is within the range of the others, which vary slightly while clients write.

    Raises OutcomeUnknown if there are no counts to compare.
    """
    own_count = counts.get(name)
    others = [n for brick, n in counts.items() if brick != name and n is not None]
    if own_count is None or not others:
        raise OutcomeUnknown(
            _("No heals are pending. The file counts could not be compared because not every brick could be counted."),
            hint=_("Compare the number of files on these bricks before you rely on {brick}: {bricks}").format(
                brick=name, bricks=", ".join(counts)
            ),
        )
    if not min(others) <= own_count <= max(others):
        return False
    text = _("{brick} is complete: {n} files and directories, matching the other bricks of its set.")
    job.write_output("", text.format(brick=name, n=format_count(own_count)))
    return True


def _incomplete_error(name: str, counts: Mapping[str, int | None], unhealed: str) -> NasError:
    reason = unhealed or _("its file count differs from the other bricks of its set")
    hint = _(
        "Run another full heal. If clients are writing constantly, the counts may differ on a healthy "
        "volume; verify again when it is idle."
    )
    details = "\n".join(f"{brick}: {format_count(n)}" for brick, n in counts.items())
    return NasError(_("{brick} is incomplete: {reason}.").format(brick=name, reason=reason), hint=hint, details=details)


TASK_WAITERS: Mapping[str, TaskWaiter] = {
    WaitFor.NEW_BRICK_SETTLED: let_brick_settle,
    WaitFor.NEW_BRICK_ONLINE: follow_disk_up,
    WaitFor.NEW_BRICK_HEALED: follow_disk_heal,
    WaitFor.NEW_BRICK_VERIFIED: follow_disk_verify,
}
