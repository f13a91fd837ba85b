"""Observes an election from the command line."""

import threading
from argparse import Namespace
from collections.abc import Callable

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.table import print_message
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.remote.keyvalue.store import KeyValueStore


def observe_leader(
    store: KeyValueStore, prefix: str, read_leader: Callable[[], str | None], options: Namespace, job: Job
) -> Exit:
    """Print the leader's value and, unless --once is given, every new one after a change under `prefix`."""
    leader = read_leader()
    _print_leader(leader, options)
    if options.once:
        return Exit.OK if leader else Exit.FAILED
    changed = threading.Event()
    watch = store.watch_prefix(prefix, lambda _events: changed.set(), lambda _state: changed.set())
    try:
        while True:
            changed.clear()
            if (current := read_leader()) != leader:
                leader = current
                _print_leader(leader, options)
            while not changed.is_set():
                job.sleep(0.1)  # raises when cancelled
    finally:
        watch.stop()


def _print_leader(leader: str | None, options: Namespace) -> None:
    print_message(options, {"leader": leader}, _("There is no leader.") if leader is None else leader)
