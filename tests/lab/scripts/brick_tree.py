"""Print all that clients can see of a folder on a brick, as JSON. It shares no code with the application.

Usage: brick_tree.py FOLDER
"""

import hashlib
import json
import os
import sys
from pathlib import Path

VISIBLE_ATTRIBUTES = ("system.posix_acl_", "security.NTACL", "user.", "trusted.glusterfs.quota.limit-set.")


def describe(path):
    status = path.lstat()
    names = [name for name in os.listxattr(path) if name.startswith(VISIBLE_ATTRIBUTES) or name == "trusted.gfid"]
    return {
        "owner": [status.st_uid, status.st_gid],
        "mode": oct(status.st_mode),
        "content": hashlib.sha256(path.read_bytes()).hexdigest() if path.is_file() else None,
        **{name: os.getxattr(path, name).hex() for name in names},
    }


folder = Path(sys.argv[1])
print(json.dumps({str(path.relative_to(folder)): describe(path) for path in (folder, *folder.rglob("*"))}))
