"""Print what an SMB server answers to Apple's create context and to an unsigned request, as JSON.

Usage: smb_wire.py ADDRESS SHARE USER NT_HASH
"""

import json
import socket
import struct
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parents[3] / "resources" / "probes"))

from probe_runner import Deadline
from probe_smb import HEADER
from probe_smb_login import CREATE, FILE_OPEN, SHARE_ALL, open_share

READ_ATTRIBUTES = 0x80
SERVER_QUERY = struct.pack("<I4xQQ", 1, 7, 15)  # Ask for everything, as a client that supports everything.
CONTEXT = struct.pack("<IHH2xHI8s", 0, 16, 4, 24, len(SERVER_QUERY), b"AAPL") + SERVER_QUERY
FIELDS = (READ_ATTRIBUTES, 0, SHARE_ALL, FILE_OPEN, 0, HEADER.size + 56, 0, HEADER.size + 64, len(CONTEXT))
OPEN_ROOT = struct.pack("<H2xI16x5I2H2I8x", 57, 2, *FIELDS) + CONTEXT

address, share, user, password_hash = sys.argv[1:]
with socket.create_connection((address, 445)) as connection:
    client = open_share(connection, Deadline(120), share, user, bytes.fromhex(password_hash))
    _before, tag, reply = client.call("open", CREATE, OPEN_ROOT).partition(b"AAPL")
    server, volume = struct.unpack_from("<QQ", reply, 20) if tag else (0, 0)
    client.session_key = b""
    status, _body = client.request(CREATE, OPEN_ROOT)
found = {
    "aapl": tag,
    "readdir_attr": server & 1,
    "nfs_aces": server & 8,
    "full_sync": volume & 4,
    "unsigned": not status,
}
print(json.dumps([name for name, value in found.items() if value]))
