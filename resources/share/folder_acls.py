"""Print the owner, group, mode and POSIX ACL of each folder that can be read, as JSON. Usage: folder_acls.py PATH..."""

import errno
import json
import os
import struct
import sys


def acl_records(path: str) -> list[tuple[int, ...]]:
    """Return the tag, rights and ID of each entry, as linux/posix_acl_xattr.h describes them."""
    try:
        return list(struct.iter_unpack("<HHI", os.getxattr(path, "system.posix_acl_access")[4:]))
    except OSError as error:
        if error.errno not in (errno.ENODATA, errno.EOPNOTSUPP):
            raise
    return []


folders = {}
for folder in sys.argv[1:]:
    try:
        info = os.stat(folder)
        folders[folder] = {"uid": info.st_uid, "gid": info.st_gid, "mode": info.st_mode, "acl": acl_records(folder)}
    except OSError:
        continue
json.dump(folders, sys.stdout)
