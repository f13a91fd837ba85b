"""Give each OSD the CRUSH weight of its size, or less, so that no host weighs more than a limit.

Usage: weigh_osds.py set|check BYTES

A host holds one copy at most. If it weighs more than that, Ceph's balancer aims at what it cannot reach, and leaves
the disks of the other hosts uneven. OSDs that are out or have no weight are left alone.
"""

from __future__ import annotations

import json
import sys
from collections import Counter
from typing import Any

import rados

TIB = 1 << 40
TOLERANCE = 0.02


def command(cluster: rados.Rados, prefix: str, **arguments: object) -> Any:
    status, output, message = cluster.mon_command(json.dumps({"prefix": prefix, "format": "json", **arguments}), b"")
    if status:
        sys.exit(f"ceph {prefix}: {message or status}")
    return json.loads(output or "null")


def main(action: str, limit: str) -> None:
    with rados.Rados(conffile="", conf={"client_mount_timeout": "60", "rados_mon_op_timeout": "60"}) as cluster:
        items = command(cluster, "osd tree")["nodes"]
        weights = {item["id"]: item["crush_weight"] for item in items if item["type"] == "osd" and item["reweight"]}
        osds = [osd for osd in command(cluster, "osd metadata") if weights.get(osd["id"])]
        sizes = {(osd["hostname"], osd["id"]): int(osd["bluestore_bdev_size"]) for osd in osds}
        host_sizes: Counter[str] = Counter()
        for (host, _osd_id), size in sizes.items():
            host_sizes[host] += size
        for (host, osd_id), size in sizes.items():
            wanted = size * min(1, int(limit) / host_sizes[host]) / TIB
            if abs(weights[osd_id] - wanted) <= TOLERANCE * wanted:
                continue
            if action != "set":
                sys.exit(f"osd.{osd_id} has the weight {weights[osd_id]:.5f} instead of {wanted:.5f}.")
            command(cluster, "osd crush reweight", name=f"osd.{osd_id}", weight=wanted)


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except rados.Error as error:
        sys.exit(str(error))
