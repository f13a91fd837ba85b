"""The names and addresses used in the demo recording."""

import platform

from tests.lab.paths import node_address, node_name

CLUSTER = "Office"
PROJECTS = "projects"
MEDIA = "media"
ARCHIVE = "archive"
FAST = "fast"  # the failover volume
FAST_SHARE = "drawings"
SHARED_FOLDERS = ("bakery-website", "templates", "town-hall")  # in PROJECTS
NODES = 4
RACKS = ("Rack A", "Rack B", "Rack C", "Rack C")
KERNEL = "6.1.0-28-amd64"  # Debian 12's
_NET = "192.168.20"
BACKUP_DISK = "sdj"  # on the first node
SPARE_DISK = "sdk"  # on the node whose disk fails
FAILING_DISK_NODE = 2
FAILING_DISK = "sdb"
FURTHER_DISKS = {1: (BACKUP_DISK,), FAILING_DISK_NODE: (SPARE_DISK,)}
LOST_NODE = 4


def table() -> dict[str, str]:
    """Return the mapping from the lab's names and addresses to the demo's."""
    nodes = range(1, NODES + 1)
    names = {node_name(n): f"nas{n}" for n in nodes}
    network = node_address(1).rpartition(".")[0]
    addresses = {f"{network}.{last}": f"{_NET}.{last}" for last in range(256)}
    return names | addresses | {"naslab": "nas", f"root@{platform.node().partition('.')[0]}": "admin@workstation"}
