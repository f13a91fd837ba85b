"""Read what failover volumes depend on in Ceph. Nothing is changed."""

import json
from collections import Counter
from typing import Any

from nasclustergui.core.command import Command
from nasclustergui.core.failover_volumes import CRUSH_WEIGHT_BYTES, FAILOVER_POOL
from nasclustergui.core.job import Job
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.scripts import unexpected_output_error
from nasclustergui.remote.node import Node, run_checked
from nasclustergui.subsystems.share.holders.facts import OsdDisk, PoolFacts


def read_pool_facts(node: Node, job: Job) -> PoolFacts:
    argv = ("/usr/bin/python3", "-Ic", resource_text("failover", "pool_facts.py"), FAILOVER_POOL)
    result = run_checked(node, Command(argv, timeout=90.0, read_only=True, include_in_recording=False), job)
    try:
        return parse_pool_facts(json.loads(result.stdout))
    except (ValueError, LookupError, TypeError) as error:
        raise unexpected_output_error(node.name, result) from error


def parse_pool_facts(answers: dict[str, Any]) -> PoolFacts:
    pool = next((pool for pool in answers["map"]["pools"] if pool["pool_name"] == FAILOVER_POOL), None)
    others = (pool for pool in answers["usage"]["pools"] if pool["name"] != FAILOVER_POOL)
    return PoolFacts(
        disks=_parse_disks(answers),
        has_pool=pool is not None,
        other_pools_bytes=sum(pool["stats"]["bytes_used"] for pool in others),
        image_sizes=answers["images"],
        groups=pool["pg_num_target"] if pool else 0,
        unsettled_groups=_count_unsettled(pool, answers["groups"]) if pool else 0,
        misplaced_objects=sum(group["misplaced"] for group in answers["groups"]),
        options={f"{each['section']}/{each['name']}": each["value"] for each in answers["options"] if not each["mask"]},
        has_osds_out=not all(osd["in"] for osd in answers["map"]["osds"]),
    )


def _parse_disks(answers: dict[str, Any]) -> tuple[OsdDisk, ...]:
    """An OSD without weight takes no data, like one that is out."""
    in_use = {osd["osd"]: osd for osd in answers["map"]["osds"] if osd["in"]}
    weights = {item["id"]: item.get("crush_weight", 0) for item in answers["tree"]["nodes"]}
    groups = Counter(osd_id for group in answers["groups"] for osd_id in group["up"])
    return tuple(
        OsdDisk(
            osd["hostname"],
            int(osd["bluestore_bdev_size"]),
            is_rotational=osd.get("rotational") == "1",
            is_up=bool(in_use[osd["id"]]["up"]),
            weight=int(weights[osd["id"]] * CRUSH_WEIGHT_BYTES),
            groups=groups[osd["id"]],
        )
        for osd in answers["metadata"]
        if osd["id"] in in_use and weights.get(osd["id"]) and "bluestore_bdev_size" in osd
    )


def _count_unsettled(pool: dict[str, Any], groups: list[dict[str, Any]]) -> int:
    """The manager raises the number of placement groups step by step, and reports them with a delay."""
    settled = sum(group["is_current"] and "clean" in group["state"].split("+") for group in groups)
    target = int(pool["pg_num_target"])
    return max(target - settled, target - int(pool["pg_placement_num"]), 0)
