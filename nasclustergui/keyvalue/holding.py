"""Keeps a command such as `etcd lock` or `consul lock` running for as long as it holds its key."""

import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress

from nasclustergui.console.job_runner import Interrupted, run_without_progress
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.errors import NasError, StoreError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.local.processes import run_attached
from nasclustergui.remote.keyvalue.store import KeyValueStore

_POLL_INTERVAL = 0.5  # seconds
_KEY_CHECK_INTERVAL = 2.0  # seconds


class HeldKey:
    """A lease that this process renews, and the key on it. `key` is empty if only the lease matters."""

    def __init__(
        self, store: KeyValueStore, *, name: str, key: str | bytes, lease: int, is_lease_lost: Callable[[], bool]
    ) -> None:
        self.store = store
        self.name = name
        self._key = key
        self._lease = lease
        self._is_lease_lost = is_lease_lost
        self._is_taken_away = False
        self._next_check = time.monotonic() + _KEY_CHECK_INTERVAL

    def is_lost(self) -> bool:
        """Return whether the lease expired or no longer has the key. An error of the store does not count."""
        if self._key and not self._is_taken_away and time.monotonic() > self._next_check:
            self._next_check = time.monotonic() + _KEY_CHECK_INTERVAL
            with suppress(NasError):
                current = self.store.get(self._key, timeout_seconds=1.0)
                self._is_taken_away = current is None or current.lease != self._lease
        return self._is_taken_away or self._is_lease_lost()


def run_while_held(held: HeldKey, argv: Sequence[str], environment: Mapping[str, str]) -> int:
    """Run a local command and return its exit status, or wait for Ctrl-C. Raises StoreError if the key is lost."""
    if argv:
        status = run_attached(argv, environment, held.is_lost)
        if not held.is_lost():
            return status
    else:
        _wait_until(held.is_lost)
    text = _("{name} is no longer held.").format(name=held.name)
    hint = _("{store} was unreachable for longer than the lease's TTL, or another client forced the release.")
    raise StoreError(text, hint=hint.format(store=held.store.kind.label))


def _wait_until(is_over: Callable[[], bool]) -> None:
    """Wait until `is_over` returns True. Ctrl-C is the normal way to stop and is not a failure."""

    def wait(job: Job) -> None:
        while not is_over():
            job.sleep(_POLL_INTERVAL)

    try:
        run_without_progress("hold", wait)
    except Interrupted as stopped:
        print_stderr(_("Released."))
        raise Interrupted(stopped.exit_code) from stopped
