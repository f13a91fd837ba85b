"""The registry of the functions that run before and after the command of a plan step.

A step refers to these functions by name, so that plans can be stored. A feature lists its own in three tables of its
`driver` module, each of which is optional:

- `PRECONDITIONS`: checks named in `Step.precondition`. They run just before the command and return why it must not run,
  or "".
- `TASK_WAITERS`: functions that wait for the command's background work, such as a heal. They are named in
  `Step.background_task` without their `follow_` prefix, and raise NasError if the work fails.
- `VERIFIERS`: functions that read back the command's effect, named in `Postcondition.verifier`. They return "" if it
  is present, and otherwise what they observed.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from importlib import import_module
from typing import Any

from nasclustergui.subsystems.gluster.pool import Pool, PostconditionVerifier, PreconditionCheck, TaskWaiter

FEATURES_WITH_DRIVER: tuple[str, ...] = (
    "benchmark",
    "bitrot",
    "boot",
    "brick_paths",
    "bricks",
    "disk_replacement",
    "geo_replication",
    "options",
    "peers",
    "quorum",
    "quota",
    "rebalance",
    "snapshots",
    "split_brain",
    "verification",
)

__all__ = [
    "Pool",
    "PreconditionCheck",
    "TaskWaiter",
    "preconditions_by_name",
    "task_waiters_by_name",
    "verifiers_by_name",
]


@cache
def preconditions_by_name() -> Mapping[str, PreconditionCheck]:
    """Return the precondition checks of all features, by name."""
    return _functions_by_name("PRECONDITIONS")


@cache
def task_waiters_by_name() -> Mapping[str, TaskWaiter]:
    """Return all functions that wait for a step's background work, by name."""
    return _functions_by_name("TASK_WAITERS")


@cache
def verifiers_by_name() -> Mapping[str, PostconditionVerifier]:
    """Return all functions that read back a step's effect, by name."""
    return _functions_by_name("VERIFIERS")


def _functions_by_name(table: str) -> dict[str, Any]:
    drivers = (import_module(f"nasclustergui.subsystems.gluster.{feature}.driver") for feature in FEATURES_WITH_DRIVER)
    return {
        function.__name__.removeprefix("follow_"): function
        for driver in drivers
        for function in getattr(driver, table, ())
    }
