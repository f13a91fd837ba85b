"""Waits for the work of a plan step to show in a store, and finds out why it does not."""

from __future__ import annotations

import time
from collections.abc import Callable

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, StoreError
from nasclustergui.core.job import Job
from nasclustergui.remote.node import Nodes

POLL_INTERVAL = 0.5  # seconds


def wait_while_pending(
    pending: Callable[[], str], seconds: float, job: Job, timeout_error: Callable[[str], NasError]
) -> None:
    """Poll until `pending` returns "" instead of a description of what is outstanding.

    StoreErrors, such as a brief loss of the leader, are retried. After `seconds`, the error that `timeout_error` builds
    from the last description is raised.
    """
    deadline = time.monotonic() + seconds
    while True:
        try:
            outstanding = pending()
        except StoreError as error:
            if time.monotonic() > deadline:
                raise
            outstanding = str(error)
        if not outstanding:
            return
        if time.monotonic() > deadline:
            raise timeout_error(outstanding)
        job.report_progress(outstanding)
        job.sleep(POLL_INTERVAL)


def journal_tail(nodes: Nodes, node: str, unit: str, lines: int, job: Job) -> str:
    """Return the last lines of a service's journal on a node, or the reason why it is unavailable."""
    argv = ("journalctl", "-u", unit, "-n", str(lines), "-o", "cat", "--no-pager", "-q")
    try:
        return nodes[node].run(Command(argv, timeout=10.0), job).stdout
    except NasError as error:
        return str(error)
