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
BENCHMARK = ".nascluster-benchmark"

INTERNAL_NAMES = (  # As shell patterns
    BRICK_METADATA,
    f"{ANONYMOUS_INODES}*",
    SHARDS,
    TRASH,
    SNAPSHOTS,
    CLIENT_METADATA,
    CLUSTER_LOCK,
    PROBES,
    RESTORE_STAGING,
    f"{IMPORT_STAGING}*",
    BENCHMARK,
)


def is_internal_name(name: str) -> bool:
    """Return whether GlusterFS, CTDB or a node program owns this name at the top of a volume."""
    return any(fnmatchcase(name, pattern) for pattern in INTERNAL_NAMES)
