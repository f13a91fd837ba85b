"""Parse what a node's status says about its failover volumes."""

import json
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from nasclustergui.subsystems.share.model.failover import (
    AgentPhase,
    PoolSpace,
    VolumeAgent,
    VolumeDefinition,
    VolumeSpace,
    failover_mount_point,
)
from nasclustergui.subsystems.share.model.failover_reports import parse_rescue_report, parse_scrub_report

_SILENT_SECONDS = 60  # An agent reports every 10 s, unless it waits for Ceph.


def parse_agents(data: Mapping[str, Any]) -> Iterator[VolumeAgent]:
    """A volume whose definition is damaged is left out, like one that the node lacks."""
    for name, files in sorted(data.get("volumes", {}).items()):
        address = _json_object(files["definition"]).get("address")
        if not isinstance(address, str):
            continue
        definition = VolumeDefinition(name, address)
        is_mounted = any(f" {failover_mount_point(name)} btrfs rw" in line for line in data["mounts"])
        status = _json_object(files["status"])
        scrub = parse_scrub_report(_json_object(files.get("scrub", "")))
        rescue = parse_rescue_report(_json_object(files.get("rescue", "")))
        silent = VolumeAgent(
            definition,
            is_mounted=is_mounted,
            scrub=scrub,
            rescue=rescue,
            referred_shares=tuple(files.get("referrals", ())),
            ignores_referrals=bool(data.get("ignores_referrals")),
        )
        if status.get("phase") not in set(AgentPhase) or data["uptime"] - status["uptime"] > _SILENT_SECONDS:
            yield silent
            continue
        space = status["space"]
        pool = status["pool"]
        yield replace(
            silent,
            phase=AgentPhase(status["phase"]),
            error=status["error"],
            ceph_error=status["ceph_error"],
            is_given_up=status["is_given_up"],
            limits_unwritten_data=status["limits_unwritten_data"],
            flushes_changes=status.get("flushes_changes", False),  # An agent before version 4 has no library.
            size=status["size"],
            space=space and VolumeSpace(space["size"], space["used"], space["available"], space["metadata_available"]),
            pool=pool and PoolSpace(pool["stored"], pool["available"]),
        )


def _json_object(text: str) -> dict[str, Any]:
    try:
        value = json.loads(text)
    except ValueError:
        return {}
    return value if isinstance(value, dict) else {}
