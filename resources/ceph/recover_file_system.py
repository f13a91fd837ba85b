"""Recreate a CephFS from its pools, as in Ceph's “Recovering the file system after catastrophic Monitor store loss”.

The argument is the saved file system as JSON, and the input is the key of client.admin. Safe to repeat.
"""

import json
import sys
from typing import Any

import rados

SECOND_RANK_JOURNAL = "201.00000000"


def send(cluster: rados.Rados, prefix: str, **arguments: object) -> bytes:
    status, output, error = cluster.mon_command(json.dumps({"prefix": prefix, "format": "json", **arguments}), b"")
    if status:
        sys.exit(f"{prefix}: {error}")
    return bytes(output)


def has_second_rank(cluster: rados.Rados, metadata_pool: str) -> bool:
    with cluster.open_ioctx(metadata_pool) as context:
        try:
            context.stat(SECOND_RANK_JOURNAL)
        except rados.ObjectNotFound:
            return False
    return True


def recover(cluster: rados.Rados, saved: dict[str, Any]) -> None:
    """The pools are as current as the disks, so they decide over the backup."""
    name = saved["name"]
    pools = json.loads(send(cluster, "osd dump"))["pools"]
    names = {pool["pool"]: pool["pool_name"] for pool in pools}
    if saved["metadata_pool"] not in names or saved["data_pool"] not in names:
        print(f"The pools of {name} were deleted after the backup.")
        return
    metadata_pool = names[saved["metadata_pool"]]
    data_pool = names[saved["data_pool"]]
    if all(entry["name"] != name for entry in json.loads(send(cluster, "fs ls"))):
        if not saved["had_second_rank"] and has_second_rank(cluster, metadata_pool):
            sys.exit(
                f"{name} got a second active MDS after the backup. Recreate it by hand, and run the restore again."
            )
        # Without "recover", the first MDS would write an empty file system over the metadata.
        recreation = {"fscid": saved["id"], "force": True, "recover": True}
        send(cluster, "fs new", fs_name=name, metadata=metadata_pool, data=data_pool, **recreation)
    attached = json.loads(send(cluster, "fs get", fs_name=name))["mdsmap"]["data_pools"]
    for pool in pools:
        if pool["pool"] not in attached and pool["application_metadata"].get("cephfs", {}).get("data") == name:
            send(cluster, "fs add_data_pool", fs_name=name, pool=pool["pool_name"])
    for setting, value in saved["settings"].items():
        send(cluster, "fs set", fs_name=name, var=setting, val=json.dumps(value))


with rados.Rados(conffile="/etc/ceph/ceph.conf", conf={"key": sys.stdin.readline().strip()}) as connection:
    recover(connection, json.loads(sys.argv[1]))
