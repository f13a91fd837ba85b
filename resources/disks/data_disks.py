"""Print the disks below this node's OSDs and bricks, and the serial numbers of all its disks."""

from __future__ import annotations

import json
import sys

from nascluster_node.data_disks import examine_data_disks, list_disks


def main() -> None:
    disks = list_disks()
    data_disks = [{**disk._asdict(), "identity": disk.identity._asdict()} for disk in examine_data_disks(disks)]
    serials = sorted({disk.identity.serial for disk in disks} - {""})
    json.dump({"disks": data_disks, "serials": serials}, sys.stdout)


if __name__ == "__main__":
    main()
