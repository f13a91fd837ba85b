"""Print Ceph's OSDs, usage and options, and the images and placement groups of one pool, as JSON.

The argument is that pool. Its placement groups are left out while no manager answers.
"""

from __future__ import annotations

import json
import sys
from typing import Any

import rados
import rbd

SECONDS = "20"


def query(cluster: rados.Rados, prefix: str, **arguments: str) -> Any:
    status, output, message = cluster.mon_command(json.dumps({"prefix": prefix, "format": "json", **arguments}), b"")
    if status:
        sys.exit(f"ceph {prefix}: {message or status}")
    return json.loads(output)


def read_images(cluster: rados.Rados, pool_name: str) -> dict[str, int]:
    images = {}
    with cluster.open_ioctx(pool_name) as pool:
        for name in rbd.RBD().list(pool):
            with rbd.Image(pool, name, read_only=True) as image:
                images[name] = image.size()
    return images


def read_groups(cluster: rados.Rados, pool_name: str) -> list[dict[str, Any]]:
    """The manager's report lags behind the map, so the monitors are asked where each group belongs."""
    if not query(cluster, "mgr stat")["available"]:
        return []
    request = json.dumps({"prefix": "pg ls-by-pool", "poolstr": pool_name, "format": "json"})
    status, output, _message = cluster.mgr_command(request, b"")
    groups = []
    for group in () if status else json.loads(output).get("pg_stats", ()):
        placement = query(cluster, "pg map", pgid=group["pgid"])
        counts = group["stat_sum"]
        groups.append(
            {
                "up": placement["up"],
                "state": group["state"],
                "is_current": sorted(placement["up"]) == sorted(group["acting"]),
                "misplaced": counts["num_objects_misplaced"] + counts["num_objects_degraded"],
            }
        )
    return groups


def main(pool_name: str) -> None:
    limits = dict.fromkeys(("client_mount_timeout", "rados_mon_op_timeout", "rados_osd_op_timeout"), SECONDS)
    with rados.Rados(conffile="", conf=limits) as cluster:
        has_pool = cluster.pool_exists(pool_name)
        options = query(cluster, "config dump")
        answers = {
            "map": query(cluster, "osd dump"),
            "metadata": query(cluster, "osd metadata"),
            "tree": query(cluster, "osd tree"),
            "usage": query(cluster, "df"),
            # Other options can hold passwords.
            "options": [each for each in options if each["name"].startswith(("mon_osd_", "mgr/balancer/"))],
            "images": read_images(cluster, pool_name) if has_pool else {},
            "groups": read_groups(cluster, pool_name) if has_pool else [],
        }
        json.dump(answers, sys.stdout)


if __name__ == "__main__":
    try:
        main(sys.argv[1])
    except (rados.Error, rbd.Error) as error:
        sys.exit(str(error))
