"""Ask this node's CTDB about its nodes, which it knows by number, and about floating addresses."""

from __future__ import annotations

from nascluster_backup.errors import BackupError
from nascluster_backup.system import run_program

_SECONDS = 10


def _table(*arguments: str) -> list[list[str]]:
    """Return the rows below the header, or none if CTDB does not respond."""
    try:
        output = run_program("ctdb", "-X", *arguments, timeout=_SECONDS)
    except BackupError as error:
        output = error.detail  # The exit status of `nodestatus` is that of the nodes.
    return [line.strip("|").split("|") for line in output.splitlines() if line.startswith("|")][1:]


def own_number() -> int | None:
    return next((int(row[0]) for row in _table("nodestatus")), None)


def disconnected_numbers() -> set[int]:
    return {int(row[0]) for row in _table("nodestatus", "all") if row[2] == "1"}


def holder_of(address: str) -> int | None:
    return next((int(row[1]) for row in _table("ip") if row[0] == address and row[1].isdigit()), None)
