"""Change a share as told on standard input, or print its tree. Both are JSON.

Usage: smb_tree.py change|list ADDRESS SHARE USER PASSWORD. It needs the system's Python.
"""

import hashlib
import json
import sys

from samba.credentials import Credentials
from samba.samba3 import libsmb_samba_internal, param

DIRECTORY_ATTRIBUTE = 0x10
READ_CONTROL = 0x20000
OWNER_GROUP_AND_ACL = 7

verb, address, share, user, password = sys.argv[1:]
settings = param.get_context()
settings.load("/dev/null")
credentials = Credentials()
credentials.guess(settings)
credentials.set_username(user)
credentials.set_password(password)
connection = libsmb_samba_internal.Conn(address, share, settings, credentials)
connection.settimeout(120_000)


def smb_path(path):
    return path.replace("/", "\\")


def permissions(path):
    handle = connection.create(smb_path(path), DesiredAccess=READ_CONTROL, ShareAccess=7)
    try:
        return connection.get_sd(handle, OWNER_GROUP_AND_ACL).as_sddl()
    finally:
        connection.close(handle)


def walk(folder):
    for entry in connection.list(smb_path(folder)):
        path = f"{folder}/{entry['name']}".lstrip("/")
        if entry["name"].startswith("."):
            continue
        if entry["attrib"] & DIRECTORY_ATTRIBUTE:
            yield path, ["folder", permissions(path)]
            yield from walk(path)
        else:
            yield path, [hashlib.sha256(connection.loadfile(smb_path(path))).hexdigest(), permissions(path)]


CHANGES = {
    "mkdir": lambda path: connection.mkdir(smb_path(path)),
    "write": lambda path, text: connection.savefile(smb_path(path), text.encode()),
    "rename": lambda old, new: connection.rename(smb_path(old), smb_path(new)),
    "delete": lambda path: connection.unlink(smb_path(path)),
    "rmdir": lambda path: connection.rmdir(smb_path(path)),
}

if verb == "list":
    print(json.dumps(dict(walk(""))))
else:
    for name, *arguments in json.load(sys.stdin):
        print(name, arguments[0], file=sys.stderr)
        CHANGES[name](*arguments)
