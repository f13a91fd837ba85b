"""Print the quota limits of a volume or an active snapshot as JSON, or null if this node has none of its bricks.

Arguments: the volume, and the snapshot or "".
"""

import json
import sys

from nascluster_node import glusterd
from nascluster_node.quota_limits import read_brick_limits


def main() -> None:
    volume, snapshot = sys.argv[1:]
    store = glusterd.volume_directory(volume)
    if snapshot:
        (info,) = (glusterd.STORE / "snaps" / snapshot).glob("*/info")
        store = info.parent
    sys.stdout.write(json.dumps(read_brick_limits(volume, store)) + "\n")


if __name__ == "__main__":
    main()
