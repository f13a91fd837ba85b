"""What plans have changed in a share, so that restoring something that was deleted since does not undo it.

It is an attribute of the share's directory that only root can read or change. The oldest records give way to new ones.
"""

from __future__ import annotations

import errno
import json
import math
import os
import time
import zlib
from typing import Any, NamedTuple

ACL_ATTRIBUTES = ("system.posix_acl_access", "system.posix_acl_default", "security.NTACL")
_ATTRIBUTE = "trusted.nascluster.access-history"
_MAX_BYTES = 12_000  # btrfs limits an attribute to 15 KiB.


class Handover(NamedTuple):
    """A user's files went to another. `old_gid` is that of the user's private group, or -1."""

    old_uid: int
    new_uid: int
    old_gid: int
    new_gid: int

    def apply(self, uid: int, gid: int) -> tuple[int, int]:
        return self.new_uid if uid == self.old_uid else uid, self.new_gid if gid == self.old_gid else gid


class AccessHistory(NamedTuple):
    """`folders` has the UID, GID, mode and ACLs that each path was last given."""

    handovers: tuple[Handover, ...]
    folders: dict[str, tuple[int, int, int, dict[str, bytes]]]


def read_history(directory: str, since: float) -> AccessHistory:
    records = [record for record in _read_records(directory) if record["time"] >= since]
    folders = {}
    for record in (each for each in records if "path" in each):
        uid, gid, mode = record["status"]
        folders[record["path"]] = uid, gid, mode, {name: bytes.fromhex(acl) for name, acl in record["acls"].items()}
    return AccessHistory(tuple(Handover(*each["handover"]) for each in records if "handover" in each), folders)


def record_handover(directory: str, handover: Handover) -> None:
    _add_record(directory, {"handover": handover})


def record_permissions(directory: str, path: str, folder: int) -> None:
    """Note what the open `folder` has now. Its path is relative to the share's directory."""
    status = os.fstat(folder)
    acls = {name: os.getxattr(folder, name).hex() for name in os.listxattr(folder) if name in ACL_ATTRIBUTES}
    _add_record(directory, {"path": path, "status": (status.st_uid, status.st_gid, status.st_mode), "acls": acls})


def _read_records(directory: str) -> list[dict[str, Any]]:
    try:
        return list(json.loads(zlib.decompress(os.getxattr(directory, _ATTRIBUTE, follow_symlinks=False))))
    except OSError as error:
        if error.errno not in (errno.ENODATA, errno.ENOTSUP):
            raise
        return []


def _add_record(directory: str, record: dict[str, Any]) -> None:
    directory = os.path.realpath(directory)
    records = [each for each in _read_records(directory) if "path" not in each or each["path"] != record.get("path")]
    records.append(record | {"time": math.ceil(time.time())})
    while len(data := zlib.compress(json.dumps(records).encode())) > _MAX_BYTES:
        del records[0]
    os.setxattr(directory, _ATTRIBUTE, data)
