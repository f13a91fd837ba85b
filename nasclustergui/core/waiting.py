"""Polls until something has happened."""

import math
import time
from collections.abc import Callable

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.masking import mask_secret_patterns
from nasclustergui.core.units import format_duration

STALL_SECONDS = 60.0


class StallReporter:
    """Adds a notice to the job when a wait has seen no change for a minute, and again after 2, 4, 8 … minutes.

    `find_cause` may read from the cluster. It returns sentences on the cause, or "".
    """

    def __init__(self, job: Job, find_cause: Callable[[], str] | None = None) -> None:
        self.cause = ""  # As last found for the current stall.
        self._job = job
        self._find_cause = find_cause
        self._progress: object = None
        self._changed_at = time.monotonic()
        self._report_after = STALL_SECONDS

    def update(self, progress: object, description: str) -> None:
        """Note one poll. `progress` is any value that changes while the work advances."""
        if progress != self._progress:
            self._progress = progress
            self._changed_at = time.monotonic()
            self._report_after = STALL_SECONDS
            self.cause = ""
        elif time.monotonic() - self._changed_at >= self._report_after:
            try:
                self.cause = self._find_cause() if self._find_cause else ""
            except NasError as error:
                self.cause = _("The cause could not be determined: {error}").format(error=error)
            title = _("No change for {time}.").format(time=format_duration(self._report_after))
            self._job.add_notice(mask_secret_patterns(join_sentences(title, description, self.cause)))
            self._report_after *= 2


def wait_for(
    find_pending: Callable[[], str],
    job: Job,
    *,
    timeout: float = math.inf,
    interval: float = 1.0,
    timeout_error: Callable[[str], NasError] = NasError,
    outages: type[NasError] | tuple[type[NasError], ...] = (),
    outage_timeout: float = math.inf,
    progress_resets_timeout: bool = False,
    reports_progress: bool = True,
) -> None:
    """Poll until `find_pending` returns "" instead of a description of what is outstanding.

    A slow attempt that started before the timeout is followed by one more, so the verdict is never an old one.

    Args:
        timeout: Seconds after which the error that `timeout_error` builds from the last description is raised.
        interval: Seconds between attempts.
        outages: The errors that mean "cannot tell right now". They are retried, and raised at the timeout or once they
            have lasted for `outage_timeout` seconds. Any other error ends the wait.
        progress_resets_timeout: Whether the timeout starts again whenever the description changes.
        reports_progress: Whether the description becomes the job's activity. An outage always does.
    """
    started_at = time.monotonic()
    answered_at = started_at
    last_pending = ""
    stall = StallReporter(job)
    while True:
        is_last_attempt = time.monotonic() - started_at >= timeout
        try:
            pending = find_pending()
        except outages as error:
            if is_last_attempt or time.monotonic() - answered_at >= outage_timeout:
                raise
            job.report_progress(str(error))
        else:
            if not pending:
                return
            answered_at = time.monotonic()
            if progress_resets_timeout and pending != last_pending:
                started_at = answered_at
            elif is_last_attempt:
                raise timeout_error(pending)
            last_pending = pending
            if reports_progress:
                job.report_progress(pending)
        stall.update((last_pending, job.activity_text, job.progress), job.activity_text)
        job.sleep(interval)


def wait_for_progress(
    find_pending: Callable[[], str], job: Job, timeout: float, interval: float, stall_error: Callable[[str], NasError]
) -> None:
    """Like `wait_for`, but give up only if the description stays the same for `timeout` seconds. It is not shown."""
    wait_for(
        find_pending,
        job,
        timeout=timeout,
        interval=interval,
        timeout_error=stall_error,
        progress_resets_timeout=True,
        reports_progress=False,
    )
