"""The health of disks. The code is that of the nodes, in `nascluster_node/smart.py`, so notifications agree with it."""

from typing import TYPE_CHECKING

from nasclustergui.core.node_library import load_library_module
from nasclustergui.core.stored import stored_as

__all__ = [
    "DiskFault",
    "DiskHealth",
    "SmartData",
    "SmartUnavailableReason",
    "assess_disks",
    "known_disk_file",
    "parse_smart",
    "retired_disk_file",
]

if TYPE_CHECKING:
    from nascluster_node.smart import (
        DiskFault,
        DiskHealth,
        SmartData,
        SmartUnavailableReason,
        assess_disks,
        known_disk_file,
        parse_smart,
        retired_disk_file,
    )
else:
    load_library_module("smart", globals())

stored_as(unavailable_reason="silence", uncertain_counters="doubted", logged_errors="logged", smartctl_message="said")(
    SmartData
)
