"""Print everything that a move must keep of each entry below a directory, as JSON.

Usage: describe_tree.py DIRECTORY
"""

import hashlib
import json
import os
import stat
import sys
from pathlib import Path


def describe(path):
    info = path.lstat()
    item = {"mode": info.st_mode, "owner": [info.st_uid, info.st_gid], "mtime": info.st_mtime_ns}
    if stat.S_ISLNK(info.st_mode):
        return {**item, "link": str(path.readlink())}
    if stat.S_ISREG(info.st_mode):
        item.update(content=hashlib.sha256(path.read_bytes()).hexdigest(), links=info.st_nlink)
    names = (name for name in os.listxattr(path) if not name.startswith(("trusted.", "btrfs.")))
    return {**item, "attributes": {name: os.getxattr(path, name).hex() for name in names}}


top = Path(sys.argv[1])
json.dump({str(path.relative_to(top)): describe(path) for path in top.rglob("*")}, sys.stdout)
