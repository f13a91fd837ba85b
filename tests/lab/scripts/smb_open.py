"""Open a file exclusively over SMB, print the outcome, and hold the file until the input ends.

Usage: smb_open.py ADDRESS SHARE FILE USER PASSWORD [ACCESS_MASK].
It needs the system's Python, which has Samba's client library.
"""

import sys

from samba import NTSTATUSError
from samba.credentials import Credentials
from samba.samba3 import libsmb_samba_internal, param

READ_AND_WRITE = 0xC0000000
OPEN_OR_CREATE = 3

address, share, file, user, password, *mask = sys.argv[1:]
access = int(mask[0], 16) if mask else READ_AND_WRITE
settings = param.get_context()
settings.load("/dev/null")
credentials = Credentials()
credentials.guess(settings)
credentials.set_username(user)
credentials.set_password(password)
try:
    connection = libsmb_samba_internal.Conn(address, share, settings, credentials)
    connection.create(file, DesiredAccess=access, ShareAccess=0, CreateDisposition=OPEN_OR_CREATE)
    print("open", flush=True)
except NTSTATUSError as error:
    print(hex(error.args[0]), flush=True)
sys.stdin.read()
