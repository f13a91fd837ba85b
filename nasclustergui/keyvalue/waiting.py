"""Waits for the work of a plan step to show in a store, and finds out why it does not."""

from functools import partial

from nasclustergui.core.command import Command
from nasclustergui.core.errors import NasError, StoreError
from nasclustergui.core.job import Job
from nasclustergui.core.waiting import wait_for
from nasclustergui.remote.node import Nodes

# Tolerates a store that is briefly unavailable, such as during an election.
wait_for_store = partial(wait_for, interval=0.5, outages=StoreError)


def journal_tail(nodes: Nodes, node: str, unit: str, lines: int, job: Job) -> str:
    """Return the last lines of a service's journal on a node, or the reason why it is unavailable."""
    argv = ("journalctl", "-u", unit, "-n", str(lines), "-o", "cat", "--no-pager", "-q")
    try:
        return nodes[node].run(Command(argv, timeout=10.0), job).stdout
    except NasError as error:
        return str(error)
