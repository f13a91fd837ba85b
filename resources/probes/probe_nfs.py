"""Probes for NFS: the null call, a mount, and a round trip with a minimal NFS 3 client (RFC 1813)."""

from __future__ import annotations

import contextlib
import errno
import os
import socket
import struct

from probe_files import ROUND_TRIP_BYTES
from probe_network import PADDING_BYTES, connect, rpc_call
from probe_runner import BAD_RESPONSE, CANNOT_RUN, MISSING, NOT_SET_UP, PERMISSION, Deadline, ProbeFailure

NFS_PROGRAM = 100003
MOUNT_PROGRAM = 100005
RPCBIND_PORT = 111
GETPORT = (100000, 2, 3)  # The program, version and procedure (RFC 1833)
MNT = 1
READ = 6
WRITE = 7
CREATE = 8
REMOVE = 12
FILE_SYNC = 2
COMPOUND = 1  # NFS 4 (RFC 7530), with the following operations
OP_LOOKUP = 15
OP_PUTROOTFH = 24
ATTRIBUTES_BYTES = 84
AUTH_SYS_ROOT = struct.pack(">7I", 1, 20, 0, 0, 0, 0, 0)
UNCHECKED_WITH_MODE = struct.pack(">8I", 0, 1, 0o600, 0, 0, 0, 0, 0)  # How to create a file
RESERVED_PORTS = range(900, 1024)
NFS3ERR_JUKEBOX = 10008  # The server is in its grace period, which clients wait out.
ERRNO_BY_STATUS = {69: errno.EDQUOT, 70: errno.ESTALE}  # The other usual ones have the same numbers.


def null_call(deadline: Deadline, host: str, port: int, program: int, versions: list[int]) -> None:
    """Call the null procedure of each version. Without versions, it is enough that NFS 4 or 3 responds."""
    padding = bytes(PADDING_BYTES if program == NFS_PROGRAM else 0)  # rpcbind limits the size of a call.
    with connect(deadline, host, port) as connection:
        for version in versions:
            rpc_call(connection, deadline, program, version, 0, padding)
        if not versions:
            try:
                rpc_call(connection, deadline, program, 4, 0)
            except ProbeFailure:
                rpc_call(connection, deadline, program, 3, 0)


def registered_mount_port(deadline: Deadline, host: str) -> int:
    """Return the port that rpcbind names for the mount service, or 0."""
    with connect(deadline, host, RPCBIND_PORT) as rpcbind:
        mapping = struct.pack(">4I", MOUNT_PROGRAM, 3, socket.IPPROTO_TCP, 0)
        return int(struct.unpack(">I", rpc_call(rpcbind, deadline, *GETPORT, mapping))[0])


def registered_mount_service(deadline: Deadline, host: str) -> None:
    """Call the null procedure of a mount service whose port only rpcbind knows."""
    port = registered_mount_port(deadline, host)
    if not port:
        raise ProbeFailure(BAD_RESPONSE, "The mount service is not registered with rpcbind")
    mount_service(deadline, host, port)


def find_mount_port(deadline: Deadline, host: str, usual_port: int) -> int:
    """Return the usual port, unless it is closed and rpcbind names another one."""
    try:
        socket.create_connection((host, usual_port), deadline.remaining() / 2).close()
    except ConnectionRefusedError:
        with contextlib.suppress(ProbeFailure, OSError, struct.error):
            return registered_mount_port(deadline, host) or usual_port
    except OSError:
        pass
    return usual_port


def mount_service(deadline: Deadline, host: str, port: int) -> None:
    """Call the null procedure of the mount service, at the port at which a client would find it."""
    found = find_mount_port(deadline, host, port)
    try:
        null_call(deadline, host, found, MOUNT_PROGRAM, [3])
    except ProbeFailure as failure:
        place = f"Port {port}" if found == port else f"rpcbind names port {found} instead of {port} (MNT_Port)"
        raise ProbeFailure(failure.kind, f"{place}: {failure.detail}" if failure.detail else place) from None


def opaque(data: bytes) -> bytes:
    return struct.pack(">I", len(data)) + data + bytes(-len(data) % 4)


def opaque_at(data: bytes, offset: int) -> bytes:
    (length,) = struct.unpack_from(">I", data, offset)
    return data[offset + 4 : offset + 4 + length]


def connect_as_root(deadline: Deadline, source: str, host: str, port: int) -> socket.socket:
    """Connect from a reserved port of the `source` address. Whether the port can be reached is the null call's job."""
    for source_port in sorted(RESERVED_PORTS, key=lambda _port: os.urandom(2)):
        timeout = deadline.remaining()
        connection = socket.socket(socket.AF_INET6 if ":" in source else socket.AF_INET)
        try:
            connection.settimeout(timeout)
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)  # Reserved ports are scarce.
            connection.bind((source, source_port))
            connection.connect((host, port))
        except OSError as error:
            connection.close()
            if error.errno not in (errno.EADDRINUSE, errno.EADDRNOTAVAIL):
                raise ProbeFailure(CANNOT_RUN, error.strerror or "Connection timed out") from None
        else:
            return connection
    raise ProbeFailure(CANNOT_RUN, f"No reserved port of {source} is available")


def call(
    connection: socket.socket, deadline: Deadline, program: int, procedure: int, body: bytes, version: int = 3
) -> bytes:
    """Return the result without its status. Raises OSError with the server's error."""
    result = rpc_call(connection, deadline, program, version, procedure, body, AUTH_SYS_ROOT)
    (status,) = struct.unpack_from(">I", result)
    if status == NFS3ERR_JUKEBOX:
        raise ProbeFailure(CANNOT_RUN, "The NFS server is in its grace period")
    if status:
        number = ERRNO_BY_STATUS.get(status, status)
        raise OSError(number, os.strerror(number))
    return result[4:]


def mount(deadline: Deadline, host: str, port: int, export: str) -> bytes:
    """Return the file handle of the export's directory."""
    with connect_as_root(deadline, host, host, find_mount_port(deadline, host, port)) as connection:
        try:
            return opaque_at(call(connection, deadline, MOUNT_PROGRAM, MNT, opaque(export.encode())), 0)
        except (FileNotFoundError, PermissionError):
            raise ProbeFailure(NOT_SET_UP) from None


def can_mount(deadline: Deadline, host: str, port: int, version: int, export: str) -> None:
    """Ask for the export's file handle, as a client at `host` would. The server keeps no record of that."""
    if version == 3:
        request = (MOUNT_PROGRAM, MNT, opaque(export.encode()))
        port = find_mount_port(deadline, host, port)
    else:
        lookups = [struct.pack(">I", OP_LOOKUP) + opaque(name.encode()) for name in export.split("/") if name]
        header = opaque(b"") + struct.pack(">3I", 0, 1 + len(lookups), OP_PUTROOTFH)  # No tag, minor version 0
        request = (NFS_PROGRAM, COMPOUND, header + b"".join(lookups))
    with connect_as_root(deadline, host, host, port) as connection:
        try:
            rpc_call(connection, Deadline(deadline.remaining() / 2), request[0], version, 0)
        except (ProbeFailure, OSError):  # The null call's own probe reports that.
            raise ProbeFailure(CANNOT_RUN, "The NFS server does not respond") from None
        try:
            call(connection, deadline, *request, version=version)
        except FileNotFoundError:
            raise ProbeFailure(MISSING, f"NFS {version} does not offer it to {host}") from None
        except PermissionError:
            raise ProbeFailure(PERMISSION, f"NFS {version} refuses a mount from {host}") from None


def create_file(connection: socket.socket, deadline: Deadline, entry: bytes) -> bytes:
    """Create the file, in place of any leftover, and return its handle."""
    try:
        with contextlib.suppress(FileNotFoundError):
            call(connection, deadline, NFS_PROGRAM, REMOVE, entry)
        return opaque_at(call(connection, deadline, NFS_PROGRAM, CREATE, entry + UNCHECKED_WITH_MODE), 4)
    except OSError as error:
        if error.errno in (errno.ENOENT, errno.ESTALE):  # Somebody has deleted the reserved directory.
            raise ProbeFailure(NOT_SET_UP) from None
        raise


def read_file(
    connection: socket.socket, deadline: Deadline, handle: bytes, offset: int = 0, length: int = ROUND_TRIP_BYTES
) -> bytes:
    result = call(connection, deadline, NFS_PROGRAM, READ, opaque(handle) + struct.pack(">QI", offset, length))
    (has_attributes,) = struct.unpack_from(">I", result)
    return opaque_at(result, 4 + has_attributes * ATTRIBUTES_BYTES + 8)


def round_trip(deadline: Deadline, host: str, reader: str, port: int, mount_port: int, export: str) -> None:
    """Write a file through this node's address `host`, read it through `reader`, and delete it.

    NFS 3 has no state, so the server records no client for which a failover would wait. If `reader` fails, the file is
    read through `host`, since the other node's own probes report that.
    """
    entry = opaque(mount(deadline, host, mount_port, export)) + opaque(f"nfs-{os.uname().nodename}-{host}".encode())
    content = os.urandom(ROUND_TRIP_BYTES)
    with connect_as_root(deadline, host, host, port) as writer:
        handle = create_file(writer, deadline, entry)
        try:
            request = opaque(handle) + struct.pack(">QII", 0, len(content), FILE_SYNC) + opaque(content)
            call(writer, deadline, NFS_PROGRAM, WRITE, request)
            reader_deadline = Deadline(deadline.remaining() / 3)
            try:
                with connect_as_root(reader_deadline, host, reader, port) as other:
                    stored = read_file(other, reader_deadline, handle)
            except (ProbeFailure, OSError):
                stored = read_file(writer, deadline, handle)
        except (ProbeFailure, OSError):
            with contextlib.suppress(ProbeFailure, OSError):
                call(writer, deadline, NFS_PROGRAM, REMOVE, entry)
            raise
        call(writer, deadline, NFS_PROGRAM, REMOVE, entry)
    if stored != content:
        raise ProbeFailure(BAD_RESPONSE, f"The file that was read back through {reader} differs")
