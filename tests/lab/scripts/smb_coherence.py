"""Change files through one server, and check the very next operation of a client of another one.

Usage: smb_coherence.py ADDRESS OTHER_ADDRESS SHARE USER PASSWORD. It needs the system's Python. The output is a JSON
object with what the client saw in each scenario that went wrong.
"""

import json
import os
import sys

from samba import NTSTATUSError
from samba.credentials import Credentials
from samba.samba3 import libsmb_samba_internal, param

NOT_FOUND = 0xC0000034
NAME_COLLISION = 0xC0000035
READ_AND_WRITE = 0xC0000000
OPEN = 1
CREATE = 2
SHARE_ALL = 7

address, other_address, share, user, password = sys.argv[1:]
settings = param.get_context()
settings.load("/dev/null")
credentials = Credentials()
credentials.guess(settings)
credentials.set_username(user)
credentials.set_password(password)
writer = libsmb_samba_internal.Conn(address, share, settings, credentials)
reader = libsmb_samba_internal.Conn(other_address, share, settings, credentials)
folder = os.urandom(4).hex()
writer.mkdir(folder)
failures = {}


def path(name):
    return f"{folder}\\{name}"


def content(name):
    try:
        return reader.loadfile(path(name))
    except NTSTATUSError as error:
        return None if error.args[0] == NOT_FOUND else hex(error.args[0])


def listing():
    return {entry["name"]: entry["size"] for entry in reader.list(folder) if entry["name"] not in (".", "..")}


def is_name_taken(name):
    try:
        reader.close(reader.create(path(name), DesiredAccess=READ_AND_WRITE, CreateDisposition=CREATE))
    except NTSTATUSError as error:
        return error.args[0] == NAME_COLLISION
    return False


def expect(scenario, seen, expected):
    if seen != expected:
        failures[scenario] = repr(seen)


def check(scenario, change, look, expected):
    """Look before the change too, which fills the caches of the reader's node."""
    before = look()
    assert before != expected, scenario
    change()
    expect(scenario, look(), expected)


def save(name, data):
    return lambda: writer.savefile(path(name), data)


def rename(*pairs):
    return lambda: [writer.rename(path(old), path(new), replace=True) for old, new in pairs]


def open_file(connection, name):
    return connection.create(path(name), DesiredAccess=READ_AND_WRITE, ShareAccess=SHARE_ALL, CreateDisposition=OPEN)


def is_write_seen_at_once(number):
    data = b"%03d" % number
    writer.write(writing, data, 0)
    return reader.read(reading, 0, 3) == data


check("create after a negative look-up", save("a", b"one"), lambda: content("a"), b"one")
check("overwrite with the same size", save("a", b"two"), lambda: content("a"), b"two")
check("overwrite with another size", save("a", b"three"), lambda: content("a"), b"three")
check("size in a listing", save("a", b"four"), listing, {"a": 4})
check("new name after a rename", rename(("a", "b")), lambda: content("b"), b"four")
check("old name after a rename", rename(("b", "c")), lambda: content("b"), None)
save("new", b"five")()
check("rename over a file", rename(("new", "c")), lambda: content("c"), b"five")
save("new", b"six")()
check("save as Word does", rename(("c", "backup"), ("new", "c")), lambda: content("c"), b"six")
check("delete", lambda: writer.unlink(path("c")), lambda: content("c"), None)
check("delete in a listing", lambda: writer.unlink(path("backup")), listing, {})
check("other case after a negative look-up", save("Report", b"seven"), lambda: content("REPORT"), b"seven")
check("rename to another case", rename(("Report", "rePORT")), listing, {"rePORT": 5})
check("other case after a delete", lambda: writer.unlink(path("report")), lambda: content("REPORT"), None)

save("log", b"old")()
expect("read before a rename", content("log"), b"old")
rename(("log", "log.1"))()
reader.savefile(path("log"), b"new")
expect("save under the old name after a rename", (content("log.1"), content("log")), (b"old", b"new"))

assert content("budget") is None
save("Budget", b"old")()
expect("name in another case is taken", is_name_taken("budget"), True)
writing = open_file(writer, "Budget")
reading = open_file(reader, "Budget")
check("write to an open file", lambda: writer.write(writing, b"new", 0), lambda: reader.read(reading, 0, 3), b"new")
expect("outdated reads of an open file", sum(not is_write_seen_at_once(number) for number in range(1000)), 0)
print(json.dumps(failures))
