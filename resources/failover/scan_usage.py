"""Add up the files below a directory of a failover volume, on its holder.

Arguments: VOLUME DIRECTORY LIMIT. See nascluster_node.usage for the output.
"""
# ruff: noqa: T201

from __future__ import annotations

import json
import os
import signal
import sys

from nascluster_node.failover import is_held, mount_point
from nascluster_node.usage import Scan


def main(volume: str, directory: str, limit: str) -> None:
    def require_held() -> None:
        if not is_held(volume):
            sys.exit(f"The volume {volume} has left this node. Scan it again.")

    def stop(_signal_number: int, _frame: object) -> None:
        require_held()
        sys.exit("The scan was stopped.")

    signal.signal(signal.SIGTERM, stop)
    require_held()
    os.chdir(mount_point(volume))  # It cannot be unmounted unnoticed from now on.
    scan = Scan(os.getcwd(), int(limit))
    scan.add_directory(directory)
    require_held()
    print(json.dumps(scan.report()))


if __name__ == "__main__":
    main(*sys.argv[1:])
