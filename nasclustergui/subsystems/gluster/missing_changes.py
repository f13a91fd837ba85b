"""Determine which bricks of a set are missing changes, from the extended attributes of entries pending heal.

The "marks" of a brick's heal index summarize these attributes:

- On a replica, they are the pending xattrs (trusted.afr.*). "client-2:data:names" means that the brick with the ID
  client-2 lacks changes to contents or metadata ("data") and to directory entries ("names"). Either may be empty.
- On a disperse brick, they are the fragment versions (trusted.ec.version), as "GFID=VERSION" in hexadecimal.

`MissingChanges.ENTRY` (files were created, renamed or deleted) is the worst case. It therefore takes precedence over
`DATA`, and is also used for outdated fragments and for a brick that may be behind if an index is too long to inspect.
"""

from collections.abc import Mapping

from nasclustergui.subsystems.gluster.commands import MAX_INSPECTED_ENTRIES
from nasclustergui.subsystems.gluster.commands.heal import HealIndex
from nasclustergui.subsystems.gluster.model import MissingChanges, Volume, VolumeType

IndexByBrick = Mapping[str, HealIndex]  # by brick name


def find_missing_changes(volume: Volume, indices: IndexByBrick, before: IndexByBrick) -> dict[str, MissingChanges]:
    """Return the kind of changes that each brick is missing, omitting bricks for which the attributes say nothing.

    `before` holds the indices from a few seconds earlier. Only part of a long index is inspected, so in that case only
    the brick with the longest index is assumed to be complete.
    """
    missing: dict[str, MissingChanges] = {}
    for brick_set in volume.brick_sets:
        known, earlier = (
            {brick.name: reading[brick.name] for brick in brick_set if brick.name in reading}
            for reading in (indices, before)
        )
        if any(index.xattr_markers for index in known.values()):
            missing |= (
                _missing_in_disperse_set(known, earlier)
                if volume.type is VolumeType.DISPERSE
                else _missing_in_replica_set(known)
            )
            longest = max(index.entry_count or 0 for index in known.values())
            if longest > MAX_INSPECTED_ENTRIES:
                missing |= {name: MissingChanges.ENTRY for name, index in known.items() if index.entry_count != longest}
    return missing


def _missing_in_replica_set(indices: IndexByBrick) -> dict[str, MissingChanges]:
    """Return the kind of changes that each brick of a replica set is missing.

    A replica blames the others for which it holds pending changes, but never itself. The marks name bricks by an ID
    that is not known here, so the outdated ones are found indirectly: a replica whose marks name all blamed bricks
    cannot be one of them. Any other replica is assumed to be missing changes.
    """
    missing = dict.fromkeys(indices, MissingChanges.NOTHING)
    for kind in (MissingChanges.DATA, MissingChanges.ENTRY):
        blamed = {name: _blamed_bricks(index, kind) for name, index in indices.items()}
        all_blamed = frozenset[str]().union(*blamed.values())
        missing |= {name: kind for name, blamed_by_brick in blamed.items() if blamed_by_brick != all_blamed}
    return missing


def _blamed_bricks(index: HealIndex, kind: MissingChanges) -> frozenset[str]:
    return frozenset(mark.partition(":")[0] for mark in index.xattr_markers if kind.value in mark.split(":"))


def _missing_in_disperse_set(indices: IndexByBrick, before: IndexByBrick) -> dict[str, MissingChanges]:
    """Evaluate a disperse set.

    All bricks list the files being written, and their versions keep increasing. A good brick has by now reached the
    highest version of the earlier reading. A brick that missed a change has an older version or does not list the file.
    """
    versions = {name: _fragment_versions(index) for name, index in indices.items()}
    last_inspected = [
        max(versions[name], default="")
        for name, index in indices.items()
        if (index.entry_count or 0) > MAX_INSPECTED_ENTRIES
    ]
    listed = {gfid for known in versions.values() for gfid in known if gfid <= min(last_inspected, default=gfid)}
    newest: dict[str, str] = {}
    for known in map(_fragment_versions, (before or indices).values()):
        newest |= {gfid: max(known[gfid], newest.get(gfid, "")) for gfid in known.keys() & listed}
    return {
        name: MissingChanges.ENTRY
        if any(known.get(gfid, "") < version for gfid, version in newest.items())
        else MissingChanges.NOTHING
        for name, known in versions.items()
    }


def _fragment_versions(index: HealIndex) -> dict[str, str]:
    return dict(mark.split("=") for mark in index.xattr_markers if "=" in mark)
