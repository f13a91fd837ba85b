"""Keep one session open. For each line of input, write a file and print "written" or "refused".

Usage: smb_session.py ADDRESS SHARE USER PASSWORD. It needs the system's Python.
"""

import sys

from samba import NTSTATUSError
from samba.credentials import Credentials
from samba.samba3 import libsmb_samba_internal, param

address, share, user, password = sys.argv[1:]
settings = param.get_context()
settings.load("/dev/null")
credentials = Credentials()
credentials.guess(settings)
credentials.set_username(user)
credentials.set_password(password)
connection = libsmb_samba_internal.Conn(address, share, settings, credentials)
connection.settimeout(120_000)
for _line in sys.stdin:
    try:
        connection.savefile(f"from-{user}", b"text")
    except NTSTATUSError:
        print("refused", flush=True)
    else:
        print("written", flush=True)
