"""Runs one part of the storage benchmark on a node, and appends its results to results.jsonl beside this file.

    volume NAME NODE MEBIBYTES SECONDS    run fio on a mount of its own
    disk BRICK_PATH MEBIBYTES SECONDS     run fio on a brick's file system, outside the volume's files
    listen PORT                           answer the network tests of other nodes
    network PORT SECONDS HOST...          measure the round-trip time and throughput to each host

It removes its test files when it ends, fails or receives SIGTERM.
"""

from __future__ import annotations

import json
import os
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from nascluster_node.names import BENCHMARK, BRICK_METADATA

FOLDER = Path(__file__).resolve().parent
MEBIBYTE = 2**20
SMALL_FILE_COUNT = 1000
SMALL_FILE_BYTES = 16 * 1024
PINGS = 100
SOCKET_TIMEOUT = 10.0


def report(**result: object) -> None:
    line = json.dumps(result)
    with (FOLDER / "results.jsonl").open("a") as file:
        print(line, file=file)
    sys.stdout.write(f"{line}\n")


def run(*argv: str) -> str:
    with subprocess.Popen(argv, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        try:
            output, errors = process.communicate()
        finally:
            process.kill()
    if process.returncode:
        sys.exit(f"{argv[0]} failed: {errors.strip() or output[:500]}")
    return output


@contextmanager
def working_directory(path: Path) -> Iterator[None]:
    """Work in a new directory and remove it afterwards. It replaces what an earlier run left after a power failure."""
    with suppress(FileNotFoundError):
        shutil.rmtree(path)
    try:
        path.mkdir(mode=0o700)
        # Users who can write to the parent must not be able to substitute a link or a directory of theirs.
        descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
        os.fchdir(descriptor)
        os.close(descriptor)
        if Path().stat().st_uid != os.geteuid():
            sys.exit(f"{path} does not belong to root. Is root squashing enabled?")
        yield
    finally:
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        os.chdir("/")
        with suppress(FileNotFoundError):
            shutil.rmtree(path)


def supports_direct_io() -> bool:
    try:
        os.close(os.open("probe", os.O_CREAT | os.O_WRONLY | os.O_DIRECT))
    except OSError:
        return False
    return True


def measure_workloads(mebibytes: int, seconds: int) -> dict[str, float]:
    """Return bytes per second for the sequential workloads, and operations per second for the others."""
    common = ("--output-format=json", "--name=test", "--thread", "--ioengine=psync", f"--runtime={seconds}")

    def fio(direction: str, *options: str) -> Any:
        output = run("fio", *common, "--fallocate=none", "--refill_buffers", *options)
        result = json.loads(output[output.index("{") :])["jobs"][0][direction]
        if not result["io_bytes"]:
            sys.exit(f"fio completed no {direction} in {seconds} seconds.")
        return result

    large_file = ("--filename=large", "--time_based", f"--direct={int(supports_direct_io())}")
    write = fio("write", *large_file, f"--size={mebibytes}M", "--rw=write", "--bs=1M", "--end_fsync=1")
    # On slow storage, the time ends before the file is complete. Reading its holes would measure nothing.
    written_part = (*large_file, f"--size={min(write['io_bytes'], mebibytes * MEBIBYTE)}")
    small_files = (
        f"--nrfiles={SMALL_FILE_COUNT}",
        f"--filesize={SMALL_FILE_BYTES}",
        f"--bs={SMALL_FILE_BYTES}",
        "--openfiles=1",
        "--file_service_type=sequential",
        "--create_on_open=1",
        "--fsync_on_close=1",
    )
    return {
        "sequential-write": write["bw_bytes"],
        "sequential-read": fio("read", *written_part, "--rw=read", "--bs=1M")["bw_bytes"],
        "random-read": fio("read", *written_part, "--rw=randread", "--bs=4k")["iops"],
        "random-write": fio("write", *written_part, "--rw=randwrite", "--bs=4k", "--fsync=1")["iops"],
        "small-files": fio("write", *small_files, "--rw=write")["iops"],
    }


def measure_volume(volume: str, node: str, mebibytes: str, seconds: str) -> None:
    """The mount is private to this service and ends with it."""
    mount_point = FOLDER / "mount"
    mount_point.mkdir(exist_ok=True)
    run("mount", "-t", "glusterfs", f"localhost:/{volume}", str(mount_point))
    if not os.path.ismount(mount_point):
        sys.exit(f"Volume {volume} could not be mounted.")
    with working_directory(mount_point / f"{BENCHMARK}-{node}"):
        rates = measure_workloads(int(mebibytes), int(seconds))
    report(test="volume", rates=rates)


def measure_disk(brick_path: str, mebibytes: str, seconds: str) -> None:
    brick = Path(brick_path).resolve()
    # A brick that fills its file system has nothing beside it. Clients never see .glusterfs.
    parent = brick / BRICK_METADATA if os.path.ismount(brick) else brick.parent
    with working_directory(parent / BENCHMARK):
        rates = measure_workloads(int(mebibytes), int(seconds))
    report(test="disk", path=brick_path, rates=rates)


def listen(port: str) -> None:
    """Echo each connection's first bytes, discard the rest, and confirm the end with one more byte."""
    dual_stack = socket.has_dualstack_ipv6()
    family = socket.AF_INET6 if dual_stack else socket.AF_INET
    server = socket.create_server(("", int(port)), family=family, dualstack_ipv6=dual_stack)
    if os.fork():  # The parent's exit tells systemd that the port is open.
        return
    buffer = bytearray(MEBIBYTE)
    while True:
        connection, _address = server.accept()
        with connection, suppress(OSError):
            connection.settimeout(SOCKET_TIMEOUT)
            for _ping in range(PINGS):
                connection.sendall(connection.recv(1))
            while connection.recv_into(buffer):
                pass
            connection.sendall(b".")


def wait_for_answer(connection: socket.socket) -> None:
    if connection.recv(1) != b".":
        raise ConnectionError("The connection was closed")


def measure_link(connection: socket.socket, seconds: int) -> dict[str, float]:
    round_trips = []
    for _ping in range(PINGS):
        started = time.monotonic()
        connection.sendall(b".")
        wait_for_answer(connection)
        round_trips.append(time.monotonic() - started)
    block = os.urandom(MEBIBYTE)
    sent = 0
    started = time.monotonic()
    while time.monotonic() - started < seconds:
        sent += connection.send(block)
    connection.shutdown(socket.SHUT_WR)
    wait_for_answer(connection)
    return {
        "round_trip_seconds": statistics.median(round_trips),
        "bytes_per_second": sent / (time.monotonic() - started),
    }


def measure_network(port: str, seconds: str, *hosts: str) -> None:
    for host in hosts:
        try:
            with socket.create_connection((host, int(port)), timeout=SOCKET_TIMEOUT) as connection:
                link = measure_link(connection, int(seconds))
        except OSError as error:
            report(test="network", host=host, error=str(error))
        else:
            report(test="network", host=host, **link)


def main() -> None:
    signal.signal(signal.SIGTERM, lambda _signal, _frame: sys.exit("The test was stopped."))
    commands: dict[str, Any] = {
        "volume": measure_volume,
        "disk": measure_disk,
        "listen": listen,
        "network": measure_network,
    }
    try:
        commands[sys.argv[1]](*sys.argv[2:])
    except OSError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
