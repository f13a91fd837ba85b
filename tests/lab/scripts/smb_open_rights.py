"""Print the pairs of "read" or "write" and a path that a user can open for it. It changes nothing.

Usage: smb_open_rights.py ADDRESS SHARE USER PASSWORD PATH... It needs the system's Python.
"""

import json
import sys
from contextlib import suppress

from samba import NTSTATUSError
from samba.credentials import Credentials
from samba.samba3 import libsmb_samba_internal, param

address, share, user, password, *paths = sys.argv[1:]
settings = param.get_context()
settings.load("/dev/null")
credentials = Credentials()
credentials.guess(settings)
credentials.parse_string(f"{user}%{password}")
connection = libsmb_samba_internal.Conn(address, share, settings, credentials)
granted = []
for path in paths:
    for name, access in {"read": 1, "write": 2}.items():
        with suppress(NTSTATUSError):
            connection.close(connection.create(path.replace("/", "\\"), DesiredAccess=access))
            granted.append((name, path))
print(json.dumps(granted))
