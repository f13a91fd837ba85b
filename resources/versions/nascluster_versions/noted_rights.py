"""The permissions that plans have given to folders. They outlast a folder that is deleted before the next snapshot."""

from __future__ import annotations

import json
import os
from pathlib import PurePosixPath

from nascluster_node.posix_rights import Rights, read_attribute

from nascluster_versions.trees import TOP, Tree

_ATTRIBUTE = "trusted.nascluster.rights"
_MAX_BYTES = 12000  # btrfs stores an attribute in one node of 16 KiB.


def read_noted_rights(today: Tree) -> dict[str, Rights]:
    """Return them by identity, the latest last."""
    top = today.entry(TOP)
    notes = json.loads((top and read_attribute(top.location, _ATTRIBUTE)) or b"{}")
    return {name: Rights(uid, gid, mode, tuple(map(tuple, acl))) for name, (uid, gid, mode, acl) in notes.items()}


def note_rights(today: Tree, path: PurePosixPath) -> None:
    """The oldest notes make room for it."""
    top = today.entry(TOP)
    folder = today.entry(path)
    if top is None or folder is None:
        raise FileNotFoundError(f"{path} does not exist.")
    identity = today.identity(folder)
    notes = {name: rights for name, rights in read_noted_rights(today).items() if name != identity}
    notes[identity] = folder.rights
    while len(_encode(notes)) > _MAX_BYTES:
        del notes[next(iter(notes))]
    os.setxattr(top.location, _ATTRIBUTE, _encode(notes))


def _encode(notes: dict[str, Rights]) -> bytes:
    return json.dumps(notes, separators=(",", ":")).encode()
