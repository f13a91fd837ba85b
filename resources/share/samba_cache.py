"""Reuse the output of Samba's tools while their sources are unchanged. Starting one takes 20 to 100 ms.

The outputs are kept in /run, so all windows and commands share them. Like `samba_tools.py`, this avoids slow imports.
"""

from __future__ import annotations

import _socket
import marshal
import os
import sys
import time

from samba_tools import run_all

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Mapping
    from typing import Any

DIRECTORY = "/run/nascluster-readings"
CTDB_SOCKET = "/run/ctdb/ctdbd.socket"
CTDB_TIMEOUT = 0.5
# From Samba's ctdb/protocol/protocol.h
CTDB_MAGIC = 0x43544442
REQUEST_CONTROL = 7
CURRENT_NODE = 0xF0000001
REPLY_HEADER_SIZE = 44
GETDBPATH, GETVNNMAP, GET_RECMODE, GET_PID, GET_TUNABLE = 4, 5, 15, 30, 49
GET_PUBLIC_IPS, GET_NODEMAP, GET_RECLOCK_FILE, GET_IFACES, GET_RUNSTATE = 90, 91, 99, 124, 138
STATE_CONTROLS = (GETVNNMAP, GET_PID, GET_PUBLIC_IPS, GET_NODEMAP, GET_RECLOCK_FILE, GET_IFACES, GET_RUNSTATE)


def pack(*numbers: int) -> bytes:
    return b"".join(number.to_bytes(4, sys.byteorder) for number in numbers)


def receive(connection: _socket.socket, size: int) -> bytes:
    data = b""
    while len(data) < size:
        if not (block := connection.recv(size - len(data))):
            raise ConnectionError
        data += block
    return data


def ask_ctdb(*requests: tuple[int, bytes]) -> list[tuple[int, bytes]] | None:
    """Return the status and the data of the reply to each (control, data), or None if ctdbd is not quick."""
    connection = _socket.socket(_socket.AF_UNIX)
    connection.settimeout(CTDB_TIMEOUT)
    replies = []
    try:
        connection.connect(CTDB_SOCKET)
        for number, (control, data) in enumerate(requests):
            body = pack(CTDB_MAGIC, 1, 0, REQUEST_CONTROL, CURRENT_NODE, 0, number, control, 0, 0, 0, 0, 0, len(data))
            connection.sendall(pack(4 + len(body) + len(data)) + body + data)
            header = receive(connection, REPLY_HEADER_SIZE)
            length, *_others, status, size, _error_size = memoryview(header).cast("i")
            replies.append((status, receive(connection, length - REPLY_HEADER_SIZE)[:size]))
    except OSError:
        return None
    finally:
        connection.close()
    return replies


def ctdb_state() -> object:
    """Return what CTDB's tools would report, unparsed, or None during a recovery or if that is not known."""
    tunable = b"NoIPTakeover\0"
    requests = [(control, b"") for control in (GET_RECMODE, *STATE_CONTROLS)]
    replies = ask_ctdb(*requests, (GET_TUNABLE, pack(len(tunable)) + tunable))
    return replies if replies and replies[0][0] == 0 and min(replies)[0] >= 0 else None


def load(name: str) -> Any:
    try:
        with open(f"{DIRECTORY}/{name}", "rb") as file:
            return marshal.load(file)
    except (OSError, EOFError, ValueError):
        return None, 0, None


def store(name: str, *record: Any) -> None:
    temporary = f"{DIRECTORY}/.{os.getpid()}"
    try:
        os.makedirs(DIRECTORY, 0o700, exist_ok=True)
        with open(temporary, "wb") as file:
            marshal.dump(record, file)
        os.replace(temporary, f"{DIRECTORY}/{name}")
    except OSError:
        return


def run_changed(
    read_sources: Callable[[], Mapping[str, object]], is_reusable: Callable[[Any], bool], **tools: tuple[str, float]
) -> dict[str, Any]:
    """Like `run_all`, for tools that are given as (command line, seconds for which an output may be reused).

    `read_sources` returns for each tool a value that changes whenever its output does, or None.
    """
    started_at = time.monotonic()
    sources = read_sources()
    results = {}
    for name, (line, max_age) in tools.items():
        source, read_at, result = load(f"samba-{name}")
        if sources.get(name) and source == (line, sources[name]) and 0 <= started_at - read_at < max_age:
            results[name] = result
    due = {name: line for name, (line, _max_age) in tools.items() if name not in results}
    fresh = run_all(**due)  # type: ignore[no-untyped-call]
    results.update(fresh)
    later_sources = read_sources() if fresh and sources and is_reusable(results) else {}
    for name, result in fresh.items():
        if not result["status"] and sources.get(name) and sources[name] == later_sources.get(name):
            store(f"samba-{name}", (tools[name][0], sources[name]), started_at, result)
    return results
