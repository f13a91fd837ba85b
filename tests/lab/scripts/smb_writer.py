"""Write new files over one SMB connection until killed, and print the name of each write that the server acknowledges.

Like a desktop client, it waits a minute for an answer, and connects again when the connection breaks.

Usage: smb_writer.py ADDRESS SHARE USER PASSWORD FOLDER INTERVAL. It needs the system's Python.
"""

import itertools
import sys
import time

from samba import NTSTATUSError
from samba.credentials import Credentials
from samba.samba3 import libsmb_samba_internal, param

WRITE_DATA = 2
CREATE = 2
SHARE_ALL = 7  # An exclusive open would come and go as a warning in plans, which then count as changed.
TIMEOUT_MS = 60_000
FILES_PER_FOLDER = 50  # Samba lists the folder for each new name, which must not get slower over time.

address, share, user, password, folder, interval = sys.argv[1:]
settings = param.get_context()
settings.load("/dev/null")
credentials = Credentials()
credentials.guess(settings)
credentials.set_username(user)
credentials.set_password(password)


def write_file(connection, number):
    subfolder = f"{folder}-{number // FILES_PER_FOLDER}"
    if not connection.chkpath(subfolder):
        connection.mkdir(subfolder)
    name = f"{folder}-{number}"
    handle = connection.create(
        f"{subfolder}\\{name}", DesiredAccess=WRITE_DATA, ShareAccess=SHARE_ALL, CreateDisposition=CREATE
    )
    connection.write(handle, name.encode() * 4096, 0)
    print(name, flush=True)
    connection.close(handle)


connection = None
for number in itertools.count():
    try:
        if connection is None:
            connection = libsmb_samba_internal.Conn(address, share, settings, credentials)
            connection.settimeout(TIMEOUT_MS)
        write_file(connection, number)
    except NTSTATUSError as error:
        print(time.strftime("%T"), error, file=sys.stderr)
        connection = None
    time.sleep(float(interval))
