"""The two kinds of storage that the office can have."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from tests.lab.paths import HUB_ADDRESS
from tests.lab.services import ceph, failover_volume, shares

_BARE_LAB = {"bare": True, "blank_disks": 1, "authorized_key": False, "shell": "/bin/sh"}


@dataclass(frozen=True)
class Storage:
    """`description` has the sections of the setup's file that choose it, and `addresses` are those of its clients."""

    is_failover: bool
    lab_options: Mapping[str, Any]
    description: Mapping[str, Mapping[str, Any]]
    volume: str
    mount_point: str
    addresses: Sequence[str]
    events_per_seed: int


_MONITORING = {"prometheus": True, "logs": True}
GLUSTER = Storage(
    is_failover=False,
    lab_options=_BARE_LAB | {"nodes": 9, "snap": True},
    description={
        "storage": {"client_networks": [HUB_ADDRESS]},
        "services": {"volume": shares.VOLUME, "smb_addresses": shares.FLOATING_ADDRESSES, **_MONITORING},
    },
    volume=shares.VOLUME,
    mount_point=shares.MOUNT_POINT,
    addresses=shares.FLOATING_ADDRESSES,
    events_per_seed=10,
)
FAILOVER = Storage(
    is_failover=True,
    lab_options=_BARE_LAB | {"nodes": 5, "disk_mb": ceph.OSD_MB, "rbd_stand_in": True, "memory_mb": 3072},
    description={
        "failover_volume": {
            "name": failover_volume.VOLUME,
            "address": failover_volume.ADDRESS,
            "size": failover_volume.SIZE,
            "keep_ceph_timeouts": True,
        },
        "services": _MONITORING,
    },
    volume=failover_volume.VOLUME,
    mount_point=failover_volume.MOUNT_POINT,
    addresses=(failover_volume.ADDRESS,),
    events_per_seed=3,
)
