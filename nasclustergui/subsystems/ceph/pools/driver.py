"""The preconditions and postconditions of pool plans."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.pools.safety import check_pool_unused
from nasclustergui.subsystems.ceph.verification import describe_differences, does_not_exist_text, still_exists_text


def _read_pool(manager: CephManager, name: str, job: Job) -> dict[str, Any] | None:
    return next((pool for pool in manager.query("osd", "dump", job=job)["pools"] if pool["pool_name"] == name), None)


def verify_pool_settings(manager: CephManager, expected: Mapping[str, str], job: Job) -> str:
    pool = _read_pool(manager, expected["pool_name"], job)
    if pool is None:
        return does_not_exist_text(expected["pool_name"])
    derived = {
        "application": ",".join(pool["application_metadata"]),
        "allow_ec_overwrites": "true" if "ec_overwrites" in pool["flags_names"] else "false",
    }
    return describe_differences(expected, pool | derived)


def verify_pool_active(manager: CephManager, args: Mapping[str, str], job: Job) -> str:
    groups = manager.query("pg", "ls-by-pool", args["pool"], job=job).get("pg_stats", ())
    states = {group["state"] for group in groups} or {"unknown"}
    inactive = sorted(state for state in states if "active" not in state.split("+"))
    return _("Ceph reports {values}.").format(values=", ".join(inactive)) if inactive else ""


def verify_pool_absent(manager: CephManager, args: Mapping[str, str], job: Job) -> str:
    return still_exists_text(args["pool"]) if _read_pool(manager, args["pool"], job) else ""


PRECONDITIONS = {"pool.unused": check_pool_unused}
VERIFIERS = {"pool.has": verify_pool_settings, "pool.active": verify_pool_active, "pool.absent": verify_pool_absent}
