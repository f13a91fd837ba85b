"""Handmade CRUSH maps, as the source that `crushtool` compiles and as the answers that Ceph gives for them."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from nasclustergui.subsystems.ceph.crush import parse_rules
from nasclustergui.subsystems.ceph.model import CephState, Osd
from tests.recorded.ceph_states import groups, healthy

# For each rack, its hosts; for each host, the device classes of its OSDs
Racks = Sequence[Sequence[Sequence[str]]]
TWO_RACKS_OF_TWO_HOSTS = ("take default", "choose firstn 2 type rack", "chooseleaf firstn 2 type host", "emit")


def tree_nodes(racks: Racks) -> list[dict[str, Any]]:
    """Return the nodes of `osd tree`, children first."""
    osds: list[dict[str, Any]] = []
    buckets: list[dict[str, Any]] = []

    def add_osd(device_class: str) -> int:
        osd_id = len(osds)
        osds.append(
            {"id": osd_id, "name": f"osd.{osd_id}", "type": "osd", "crush_weight": 1, "device_class": device_class}
        )
        return osd_id

    def add_bucket(bucket_type: str, children: list[int]) -> int:
        number = 1 + sum(bucket["type"] == bucket_type for bucket in buckets)
        name = "default" if bucket_type == "root" else f"{bucket_type}{number}"
        buckets.append({"id": -1 - len(buckets), "name": name, "type": bucket_type, "children": children})
        return -len(buckets)

    def add_rack(hosts: Sequence[Sequence[str]]) -> int:
        return add_bucket("rack", [add_bucket("host", [add_osd(name) for name in host]) for host in hosts])

    add_bucket("root", [add_rack(hosts) for hosts in racks])
    return osds + buckets


def map_source(nodes: Sequence[Mapping[str, Any]], rules: Sequence[Sequence[str]]) -> str:
    """Return a map for `crushtool --compile`. It retries so often that it finds what there is."""

    def lines() -> Iterator[str]:
        yield "tunable choose_local_tries 0\ntunable choose_local_fallback_tries 0\ntunable choose_total_tries 150"
        yield "tunable chooseleaf_descend_once 1\ntunable chooseleaf_vary_r 1\ntunable chooseleaf_stable 1"
        names = {node["id"]: node["name"] for node in nodes}
        yield from (f"device {osd['id']} {osd['name']} class {osd['device_class']}" for osd in nodes if osd["id"] >= 0)
        yield "type 0 osd\ntype 1 host\ntype 3 rack\ntype 8 datacenter\ntype 11 root"
        for bucket in (node for node in nodes if node["id"] < 0):
            yield f"{bucket['type']} {bucket['name']} {{\nid {bucket['id']}\nalg straw2\nhash 0"
            yield from (f"item {names[child]}" for child in bucket["children"])
            yield "}"
        for rule_id, steps in enumerate(rules):
            yield f"rule rule{rule_id} {{\nid {rule_id}\ntype replicated\nmin_size 1\nmax_size 20"
            yield from (f"step {step}" for step in steps)
            yield "}"

    return "\n".join(lines()) + "\n"


def dumped_rule(steps: Sequence[str]) -> dict[str, Any]:
    """Return a rule as `osd crush rule dump` prints it."""

    def dumped_step(step: str) -> dict[str, Any]:
        match step.split():
            case ["take", *root]:
                return {"op": "take", "item_name": "~".join(root[::2])}
            case [operation, mode, count, "type", bucket_type]:
                return {"op": f"{operation}_{mode}", "num": int(count), "type": bucket_type}
        return {"op": step}

    return {"rule_id": 0, "rule_name": "spread", "steps": [dumped_step(step) for step in steps]}


def state_with_rule(racks: Racks, steps: Sequence[str], *, size: int, acting: tuple[int, ...]) -> CephState:
    """Return a cluster whose only pool, vms, has this rule, and these OSDs in its placement groups."""
    nodes = tree_nodes(racks)
    rule = parse_rules([dumped_rule(steps)], nodes)[0]
    hosts = (node for node in nodes if node["type"] == "host")
    pool = replace(healthy().pools[0], size=size, crush_rule=rule.name)
    return replace(
        healthy(),
        osds=tuple(Osd(osd_id, host=host["name"], crush_weight=1) for host in hosts for osd_id in host["children"]),
        pools=(pool,),
        crush_rules=(rule,),
        placement_groups=(groups(pool.id, acting, "active+clean" if len(acting) == size else "active+undersized"),),
    )
