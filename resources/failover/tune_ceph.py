"""Measure how long the pool takes to store a small write, and shorten Ceph's timeouts if its disks are fast.

Usage: tune_ceph.py POOL MILLISECONDS [OPTION=VALUE…]

The options are set if the median is within MILLISECONDS, and only where the administrator has not set them.
"""

import json
import statistics
import sys
import time

import rados

MEASURING_SECONDS = 5
OBJECTS = 64
LIMIT_SECONDS = "120"


def measure(pool: rados.Ioctx) -> float:
    durations: list[float] = []
    deadline = time.monotonic() + MEASURING_SECONDS
    while len(durations) < OBJECTS or time.monotonic() < deadline:
        started = time.monotonic()
        pool.write_full(f"nascluster-probe.{len(durations) % OBJECTS}", bytes(4096))
        durations.append(time.monotonic() - started)
    return 1000 * statistics.median(durations)


def main(pool_name: str, limit: str, *settings: str) -> None:
    limits = dict.fromkeys(("client_mount_timeout", "rados_mon_op_timeout", "rados_osd_op_timeout"), LIMIT_SECONDS)
    with rados.Rados(conffile="", conf=limits) as cluster, cluster.open_ioctx(pool_name) as pool:

        def command(prefix: str, **arguments: str) -> bytes:
            request = json.dumps({"prefix": prefix, "format": "json", **arguments})
            status, output, message = cluster.mon_command(request, b"")
            if status:
                sys.exit(f"ceph {prefix}: {message or status}")
            return bytes(output)

        milliseconds = measure(pool)
        is_fast = bool(settings) and milliseconds <= float(limit)
        configured = {entry["name"] for entry in json.loads(command("config dump"))}
        for setting in settings if is_fast else ():
            name, _equals, value = setting.partition("=")
            if name not in configured:
                command("config set", who="global", name=name, value=value)
        json.dump({"flush_milliseconds": round(milliseconds, 1), "short_timeouts": is_fast}, sys.stdout)


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except rados.Error as error:
        sys.exit(str(error))
