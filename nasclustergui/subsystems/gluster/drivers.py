"""The registry of the functions that run before and after the command of a plan step.

A step refers to these functions by name, so that plans can be stored. A feature lists its own in three tables of its
`driver` module, each of which is optional:

- `CHECKS`: preconditions, named in `Step.check`. They run just before the command, and return why it must not run,
  or "".
- `FOLLOWS`: functions that wait for the background work that the command started, such as a heal. They are named in
  `Step.follow` without their `follow_` prefix, and raise NasError if the work fails.
- `VERIFIERS`: functions that read back the command's effect, named in `Postcondition.verifier`. They return "" if it
  is present, and otherwise what they observed.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from importlib import import_module
from typing import Any

from nasclustergui.subsystems.gluster.pool import Check, Follow, Pool, Verifier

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

__all__ = ["Check", "Follow", "Pool", "checks", "follows", "verifiers"]


@cache
def checks() -> Mapping[str, Check]:
    """Return the precondition checks of all features, by name."""
    return _functions_by_name("CHECKS")


@cache
def follows() -> Mapping[str, Follow]:
    """Return all functions that wait for a step's background work, by name."""
    return _functions_by_name("FOLLOWS")


@cache
def verifiers() -> Mapping[str, Verifier]:
    """Return all functions that read back a step's effect, by name."""
    return _functions_by_name("VERIFIERS")


def _functions_by_name(table: str) -> dict[str, Any]:
    drivers = (import_module(f"nasclustergui.subsystems.gluster.{feature}.driver") for feature in FEATURES_WITH_DRIVER)
    return {
        function.__name__.removeprefix("follow_"): function
        for driver in drivers
        for function in getattr(driver, table, ())
    }
