"""The one list of the names in a volume that are not the users' files.

The application reads this file too, and passes the list to shell scripts, so it must stay free of system calls.
"""

from __future__ import annotations

from fnmatch import fnmatchcase

BRICK_METADATA = ".glusterfs"
ANONYMOUS_INODES = ".glusterfs-anonymous-inode"  # Followed by the volume's ID
SHARDS = ".shard"
TRASH = ".trashcan"
SNAPSHOTS = ".snaps"
CLIENT_METADATA = ".meta"
CLUSTER_LOCK = ".ctdb"
PROBES = ".nascluster-probe"
RESTORE_STAGING = ".nascluster-restore"
IMPORT_STAGING = ".nascluster-import-"  # Followed by the import's ID
BENCHMARK = ".nascluster-benchmark"  # Followed by a hyphen and the node's name

BRICK_ONLY_NAMES = (BRICK_METADATA, f"{ANONYMOUS_INODES}*", SHARDS)  # Parts and links of files that lie elsewhere
INTERNAL_NAMES = (  # As shell patterns
    *BRICK_ONLY_NAMES,
    TRASH,
    SNAPSHOTS,
    CLIENT_METADATA,
    CLUSTER_LOCK,
    PROBES,
    RESTORE_STAGING,
    f"{IMPORT_STAGING}*",
    f"{BENCHMARK}*",
)


def is_internal_name(name: str) -> bool:
    """Return whether GlusterFS, CTDB or a node program owns this name at the top of a volume."""
    return any(fnmatchcase(name, pattern) for pattern in INTERNAL_NAMES)


def is_brick_only_name(name: str) -> bool:
    return any(fnmatchcase(name, pattern) for pattern in BRICK_ONLY_NAMES)
