"""Measures a share as a client on this node, and prints its progress and the result as lines of JSON.

    measure DIRECTORY SETTINGS    run the workloads through each of the clients that the JSON object names
    remove DIRECTORY              remove the test files

DIRECTORY is the test directory as this node has mounted it. Its grandparent must belong to root, and its parent to the
user that the clients act as. `measure` leaves the test files, and uses the folder for listings again if it is there.
"""

from __future__ import annotations

import json
import os
import random
import shutil
import socket
import sys
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import Any

from benchmark_clients import BLOCK_BYTES, NfsBenchmarkClient, SmbBenchmarkClient, blocks
from probe_runner import Deadline, ProbeFailure

CLIENTS: dict[str, Any] = {"smb": SmbBenchmarkClient, "nfs": NfsBenchmarkClient}
LISTING_FOLDER = "listing"
SMALL_FILE_BYTES = 16 * 1024
SCATTERED_WRITE_BYTES = 4096
CACHE_SECONDS = 2  # After this pause, the metadata caches of a volume with shares have expired.
THREADS = 8


def report(**message: object) -> None:
    sys.stdout.write(json.dumps(message) + "\n")
    sys.stdout.flush()


def enter(name: str, owner: int | None = None) -> None:
    """Change to a subdirectory. Users who can write to the volume's root must not be able to substitute their own."""
    descriptor = os.open(name, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    os.fchdir(descriptor)
    os.close(descriptor)
    if owner is not None and os.stat(".").st_uid != owner:
        sys.exit(f"{os.getcwd()} does not belong to user {owner}.")


def enter_parent(directory: str) -> str:
    """Change to the parent of the test directory, and return the name of that directory."""
    parent, name = os.path.split(directory)
    enter(os.path.dirname(parent), owner=0)
    enter(os.path.basename(parent))
    return name


def create_folder(name: str) -> None:
    """Create a folder that belongs to the owner of the working directory."""
    parent = os.stat(".")
    os.mkdir(name, mode=0o700)
    os.chown(name, parent.st_uid, parent.st_gid, follow_symlinks=False)


def entry_names(count: int) -> list[str]:
    return [f"Document {number:06}.txt" for number in range(count)]


def prepare_listing(count: int) -> None:
    if os.path.isdir(LISTING_FOLDER):
        os.utime(LISTING_FOLDER, follow_symlinks=False)  # A server must not answer from an earlier listing.
        return
    report(started="preparation")
    create_folder(LISTING_FOLDER)
    with ThreadPoolExecutor(THREADS) as pool:
        list(pool.map(lambda name: os.mknod(f"{LISTING_FOLDER}/{name}", 0o644), entry_names(count)))


def drop_cached_content(path: str) -> None:
    descriptor = os.open(path, os.O_RDONLY | os.O_NOFOLLOW)
    os.posix_fadvise(descriptor, 0, 0, os.POSIX_FADV_DONTNEED)
    os.close(descriptor)


class Workloads:
    """Each method returns how many bytes, writes or files it has handled. What is read is also checked."""

    def __init__(self, client: Any, folder: str, settings: dict[str, Any]) -> None:
        self._client = client
        self._folder = folder
        self._large_file_bytes: int = settings["large_file_bytes"]
        self._small_files = entry_names(settings["small_files"])
        self._entries = entry_names(settings["entries"])
        self._random = os.urandom(BLOCK_BYTES)

    def _content(self, name: str, size: int) -> Iterator[tuple[int, bytes]]:
        for offset, length in blocks(size):
            label = f"{name} {offset}".encode()
            yield offset, (label + self._random[:length])[:length]

    def _read(self, name: str, size: int) -> None:
        expected = self._content(name, size)
        for block in self._client.read(self._folder, name, size):
            if block != next(expected)[1]:
                sys.exit(f"The file {name} was read back with different content.")

    def write_large_file(self) -> int:
        self._client.write(self._folder, "large", self._content("large", self._large_file_bytes), flush=True)
        return self._large_file_bytes

    def read_large_file(self) -> int:
        self._read("large", self._large_file_bytes)
        return self._large_file_bytes

    def write_scattered_blocks(self) -> int:
        offsets = range(0, self._large_file_bytes, SCATTERED_WRITE_BYTES)
        block = self._random[:SCATTERED_WRITE_BYTES]
        content = [(offset, block) for offset in random.choices(offsets, k=2 * len(self._small_files))]
        self._client.write(self._folder, "large", content, flush=True)
        return len(content)

    def create_small_files(self) -> int:
        for name in self._small_files:
            self._client.write(self._folder, name, self._content(name, SMALL_FILE_BYTES), flush=False)
        return len(self._small_files)

    def read_small_files(self) -> int:
        for name in self._small_files:
            self._read(name, SMALL_FILE_BYTES)
        return len(self._small_files)

    def list_folder(self) -> int:
        names = set(self._client.list(LISTING_FOLDER))
        if missing := set(self._entries) - names:
            sys.exit(f"The listing lacks {len(missing)} of {len(self._entries)} entries.")
        return len(self._entries)


def measure_client(protocol: str, settings: dict[str, Any], deadline: Deadline) -> dict[str, float]:
    """Return bytes, writes or files per second for each workload."""
    folder = f"{protocol}-{os.urandom(4).hex()}"
    create_folder(folder)
    client = CLIENTS[protocol](deadline, **settings["clients"][protocol])
    client.connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    workloads = Workloads(client, folder, settings)
    rates = {}

    def run(name: str, workload: Callable[[], int]) -> None:
        report(started=name, protocol=protocol)
        started = time.monotonic()
        amount = workload()
        rates[name] = amount / (time.monotonic() - started)

    with client.connection:
        run("large-write", workloads.write_large_file)
        drop_cached_content(f"{folder}/large")
        run("large-read", workloads.read_large_file)
        run("random-write", workloads.write_scattered_blocks)
        os.unlink(f"{folder}/large")
        run("small-create", workloads.create_small_files)
        time.sleep(CACHE_SECONDS)
        run("small-read", workloads.read_small_files)
        time.sleep(CACHE_SECONDS)
        run("listing", workloads.list_folder)
    return rates


def measure(directory: str, settings_json: str) -> None:
    settings = json.loads(settings_json)
    deadline = Deadline(settings["seconds"])
    name = enter_parent(directory)
    with suppress(FileExistsError):
        create_folder(name)
    enter(name)
    prepare_listing(settings["entries"])
    report(rates={protocol: measure_client(protocol, settings, deadline) for protocol in settings["clients"]})


def remove(directory: str) -> None:
    if os.path.lexists(directory):
        shutil.rmtree(enter_parent(directory))


def main() -> None:
    commands: dict[str, Any] = {"measure": measure, "remove": remove}
    try:
        commands[sys.argv[1]](*sys.argv[2:])
    except ProbeFailure as failure:
        sys.exit(failure.detail or failure.kind)
    except OSError as error:
        sys.exit(str(error))


if __name__ == "__main__":
    main()
