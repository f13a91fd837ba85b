"""Scrub the volume when that is due or requested, and report to the application. Between rounds, nothing is open."""

from __future__ import annotations

import errno
import signal
import sys
import time
from pathlib import Path

from nascluster_node import failover
from nascluster_node.files import write_json

from nascluster_scrub.damage import DamageSearch, fitting_files
from nascluster_scrub.kernel import KernelScrub, limit_speed
from nascluster_scrub.state import DAY, Request, ScrubState, Store

_TICK_SECONDS = 1
_ROUND_SECONDS = 30
_OVERDUE_SECONDS = 7 * DAY


class Interrupted(Exception):
    """The work stops here. The state says how it goes on."""


def wake_file(volume: str) -> Path:
    """Its presence tells the service that there is a new request or interval."""
    return failover.RUNTIME / f"{volume}.scrub-wake"


class Service:
    def __init__(self, volume: str) -> None:
        self._volume = volume
        self._report_file = failover.RUNTIME / f"{volume}.scrub"
        self._report: dict[str, object] = {}
        self._is_stopping = False
        self._checked_at = 0.0

    def serve(self) -> None:
        signal.signal(signal.SIGTERM, self._stop)
        next_round = 0.0
        while not self._is_stopping:
            if not failover.is_held(self._volume):
                self._report_file.unlink(missing_ok=True)
                self._report = {}
                next_round = 0
            elif time.monotonic() >= next_round or wake_file(self._volume).exists():
                next_round = time.monotonic() + self._run_round()
            if not self._is_stopping:
                time.sleep(_TICK_SECONDS)

    def _stop(self, *_signal: object) -> None:
        self._is_stopping = True

    def _run_round(self) -> float:
        """Return the seconds until the next one."""
        try:
            with Store(self._volume) as store:
                self._work(store, store.read_state())
        except Interrupted:
            return 0
        except (OSError, ValueError, TypeError) as error:
            if isinstance(error, FileNotFoundError) and not self._report:  # The agent is still preparing the volume.
                return 0
            _log(f"failed: {error}")
            self._write_report({**self._report, "phase": "idle", "error": str(error)})
        return _ROUND_SECONDS

    def _work(self, store: Store, state: ScrubState) -> None:
        wake_file(self._volume).unlink(missing_ok=True)
        request = store.read_request()
        if request is Request.STOP:
            state.abandon(time.time())
        elif request is Request.START or state.is_due(store.read_interval(), time.time()):
            state.begin()
        if request:
            store.write_state(state)
            store.clear_request()
        self._publish(store, state)
        search = DamageSearch(failover.mount_point(self._volume), self._check_in)
        if not state.must_locate:
            self._recheck(store, state, search)
            if state.position is not None:
                self._scrub(store, state)
        if state.must_locate:
            self._locate(store, state, search)

    def _recheck(self, store: Store, state: ScrubState, search: DamageSearch) -> None:
        """Only a new scrub can tell whether the damage is gone, since a file may just have been renamed."""
        remaining = list(search.still_damaged(state.damaged_files))
        if remaining != state.damaged_files:
            state.damaged_files = remaining
            if not remaining:
                state.position = None
                state.begin()
            store.write_state(state)
            self._publish(store, state)

    def _scrub(self, store: Store, state: ScrubState) -> None:
        _log(f"scrubbing from byte {state.position}")
        limit_speed(store.descriptor)
        # The kernel may have reported the end of a chunk before all of its reads were checked.
        scrub = KernelScrub(store.descriptor, max(0, (state.position or 0) - 1))
        saved_at = time.monotonic()
        try:
            while not scrub.wait(0.1):
                self._check_in()
                if time.monotonic() - saved_at > _ROUND_SECONDS:
                    saved_at = time.monotonic()
                    _save_progress(store, state, scrub)
        finally:
            scrub.cancel()
            _save_progress(store, state, scrub)
        if scrub.error and scrub.error.errno in (errno.ECANCELED, errno.EINTR):
            raise Interrupted
        if scrub.error or scrub.progress().skipped:
            raise scrub.error or OSError(errno.ENOMEM, "The kernel has skipped blocks for lack of memory")
        state.finish(time.time())
        store.write_state(state)
        _log("finished with bad blocks" if state.is_damaged else "passed")
        self._publish(store, state)

    def _locate(self, store: Store, state: ScrubState, search: DamageSearch) -> None:
        files = list(search.find_all())
        state.damaged_files = fitting_files(files)
        state.unlisted_count = len(files) - len(state.damaged_files)
        state.must_locate = False
        store.write_state(state)
        for file in files:
            _log(f"damaged: {file.path!r}")
        self._publish(store, state)

    def _check_in(self) -> None:
        """Raises Interrupted if the volume moves, or there is a new request."""
        if self._is_stopping:
            raise Interrupted
        if time.monotonic() - self._checked_at > _TICK_SECONDS / 4:
            self._checked_at = time.monotonic()
            if wake_file(self._volume).exists() or not failover.is_held(self._volume):
                raise Interrupted

    def _publish(self, store: Store, state: ScrubState) -> None:
        interval = store.read_interval()
        phase = "idle" if state.position is None else "scrubbing"
        report = {
            "phase": "locating" if state.must_locate else phase,
            "interval_days": interval,
            "is_overdue": interval > 0 and time.time() > state.due_at(interval) + _OVERDUE_SECONDS,
            "finished_at": state.finished_at,
            "passed_at": state.passed_at,
            "is_damaged": state.is_damaged,
            "damaged_files": [file.path for file in state.damaged_files],
            "damaged_count": len(state.damaged_files) + state.unlisted_count,
        }
        self._write_report(report)

    def _write_report(self, report: dict[str, object]) -> None:
        if report != self._report:
            write_json(self._report_file, report, mode=0o600, sync=False)
            self._report = report


def _save_progress(store: Store, state: ScrubState, scrub: KernelScrub) -> None:
    """It is not flushed, since the next commit or the unmount does that."""
    progress = scrub.progress()
    state.has_found_errors |= progress.bad_blocks > 0
    state.position = 0 if progress.skipped else max(state.position or 0, progress.position)
    store.write_state(state, flush=False)


def _log(message: str) -> None:
    sys.stderr.write(f"{message}\n")
