"""The command line. All commands but `serve` must run on the volume's holder."""

from __future__ import annotations

import argparse
import sys

from nascluster_node import failover

from nascluster_scrub.service import Service, wake_file
from nascluster_scrub.state import Request, Store


def main() -> int:
    parser = argparse.ArgumentParser(prog="nascluster-scrub")
    parser.add_argument("command", choices=("serve", "start", "stop", "schedule"))
    parser.add_argument("volume")
    parser.add_argument("days", type=int, nargs="?", default=0, help="the schedule's interval, or 0 for none")
    options = parser.parse_args()
    if options.command == "serve":
        Service(options.volume).serve()
        return 0
    if not failover.is_held(options.volume):
        sys.stderr.write(f"This node no longer holds {options.volume}. Try again.\n")
        return 1
    try:
        with Store(options.volume) as store:
            if options.command == "schedule":
                store.write_interval(options.days)
            else:
                store.write_request(Request(options.command))
        wake_file(options.volume).touch()
    except OSError as error:
        sys.stderr.write(f"{error}\n")
        return 1
    return 0
