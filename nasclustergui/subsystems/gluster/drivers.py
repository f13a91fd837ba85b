"""Finds the checks and task waiters of all features. A step refers to them by name, so that plans can be stored."""

from collections.abc import Mapping
from functools import cache
from importlib import import_module

from nasclustergui.execution.checks import CheckTable
from nasclustergui.subsystems.gluster.pool import TaskWaiter

_PACKAGE = "nasclustergui.subsystems.gluster"
_FEATURES_WITH_CHECKS = (
    "attributes",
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
    "rebuild",
    "replicas",
    "snapshots",
    "split_brain",
    "thin_pools",
    "verification",
)
_FEATURES_WITH_DRIVER = (
    "benchmark",
    "bitrot",
    "bricks",
    "disk_replacement",
    "geo_replication",
    "options",
    "peers",
    "rebalance",
    "split_brain",
)

CHECK_TABLE = CheckTable(_PACKAGE, "checks", *(f"{feature}.checks" for feature in _FEATURES_WITH_CHECKS))


@cache
def task_waiters_by_name() -> Mapping[str, TaskWaiter]:
    """Return all functions that wait for a step's background work, by `Step.background_task`."""
    drivers = (import_module(f"{_PACKAGE}.{feature}.driver") for feature in _FEATURES_WITH_DRIVER)
    return {name: waiter for driver in drivers for name, waiter in driver.TASK_WAITERS.items()}
