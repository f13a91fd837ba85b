"""Probe pools as a librados client that stays connected. launch.sh runs this in place of the `ceph` script.

Prints {"id": 0} once it is connected. Each input line is a request in JSON, with "id", "pool", "count" (of objects)
and "write". Each is answered by a line with its "id", and with "errno" and "detail" if it has failed.
"""

import sys

sys.path = [folder for folder in sys.path if folder]  # Root must import nothing from the login user's directory.

import errno
import json
import os
import signal
import threading
import time

import rados
from rados_client import OPERATION_TIMEOUT, ceph_arguments, connect

NAMESPACE = "nascluster-probe"
CONTENT = bytes(range(256)) * 64  # More than one packet, also with jumbo frames.
output_lock = threading.Lock()


def run_for_each(names, start):
    """Start an operation on each object and wait for all. Return their results as (error number, data)."""
    results = []
    finished = threading.Semaphore(0)

    def on_complete(completion, data=None, *_details):
        results.append((max(0, -completion.get_return_value()), data))
        finished.release()

    for name in names:
        start(name, on_complete)
    for _name in names:
        finished.acquire()
    return results


def check(results, operation):
    """Raise OSError if an operation has failed. Missing objects are normal: another probe may have deleted them."""
    errors = [error for error, _data in results if error not in (0, errno.ENOENT)]
    if errors:
        raise OSError(errors[0], f"{len(errors)} of {len(results)} {operation} failed: {os.strerror(errors[0])}")


def round_trip(pool, names):
    """Write, read and delete objects. Their names are fixed, so the next run removes what a crash has left."""
    try:
        check(run_for_each(names, lambda name, done: pool.aio_write_full(name, CONTENT, done)), "writes")
        reads = run_for_each(names, lambda name, done: pool.aio_read(name, len(CONTENT), 0, done))
    finally:
        deletions = run_for_each(names, pool.aio_remove)
    check(reads, "reads")
    check(deletions, "deletions")
    if any(not error and data != CONTENT for error, data in reads):
        raise OSError(errno.EIO, "An object that was read back differs")


def answer(**fields):
    with output_lock:
        os.write(1, json.dumps(fields).encode() + b"\n")


def serve(client, request):
    names = [f"probe-{number}" for number in range(request["count"])]
    try:
        with client.open_ioctx(request["pool"]) as pool:
            pool.set_namespace(NAMESPACE)
            if request["write"]:
                round_trip(pool, names)
            else:
                check(run_for_each(names, pool.aio_stat), "reads")
    except (OSError, rados.Error) as error:
        detail = getattr(error, "strerror", None) or str(error)
        answer(id=request["id"], errno=errno.errorcode.get(getattr(error, "errno", None), ""), detail=detail)
    else:
        answer(id=request["id"])


def main():
    client = connect(ceph_arguments())
    # When the application ends, so does the input. Round trips that have begun must still delete their objects.
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    threads = []
    try:
        answer(id=0)
        for line in sys.stdin:
            threads = [thread for thread in threads if thread.is_alive()]
            threads.append(threading.Thread(target=serve, args=(client, json.loads(line))))
            threads[-1].start()
    finally:
        give_up_at = time.monotonic() + 3 * OPERATION_TIMEOUT
        for thread in threads:
            thread.join(max(0, give_up_at - time.monotonic()))
        os._exit(0)


main()
