"""Print "USER SHARE read|write" for what each user can do. The user "Anyone" is a guest.

Usage: smb_rights.py ADDRESS PASSWORD USER,... It needs the system's Python.
Each input line "SHARE:FOLDER,..." is tried with new connections, and the answer ends with the line "end".
"""

import os
import sys
from contextlib import suppress

from samba import NTSTATUSError
from samba.credentials import Credentials
from samba.samba3 import libsmb_samba_internal, param

address, password, users = sys.argv[1:]
settings = param.get_context()
settings.load("/dev/null")


def print_rights(user: str, places: str) -> None:
    credentials = Credentials()
    credentials.guess(settings)
    if user == "Anyone":
        credentials.set_anonymous()
    else:
        credentials.set_username(user)
        credentials.set_password(password)
    for share, folder in (place.split(":") for place in places.split(",")):
        try:
            connection = libsmb_samba_internal.Conn(address, share, settings, credentials)
        except NTSTATUSError:
            continue
        connection.settimeout(120_000)
        with suppress(NTSTATUSError):
            connection.list(folder)
            print(user, share, "read")
        with suppress(NTSTATUSError):
            name = f"{folder}\\{os.urandom(8).hex()}".lstrip("\\")
            connection.savefile(name, b"")
            print(user, share, "write")
            connection.unlink(name)


for line in sys.stdin:
    for user_name in users.split(","):
        print_rights(user_name, line.strip())
    print("end", flush=True)
