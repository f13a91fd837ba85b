"""Decode a copy's `stat` output and GlusterFS extended attributes."""

import re
import stat
import struct
from collections.abc import Mapping, Sequence
from uuid import UUID

from nasclustergui.core.i18n import _
from nasclustergui.subsystems.gluster.model import Brick
from nasclustergui.subsystems.gluster.split_brain.model import AfrChangelog, BrickCopy, FileType, SplitBrainKind

NS_PER_SECOND = 1_000_000_000
FILE_TYPES = {stat.S_IFREG: FileType.FILE, stat.S_IFDIR: FileType.DIRECTORY, stat.S_IFLNK: FileType.SYMLINK}
AFR_PREFIX = "trusted.afr."
DIRTY_ATTRIBUTE = "trusted.afr.dirty"


def decode_copy(brick: Brick, row: Sequence[str], brick_ids: Mapping[str, str]) -> BrickCopy:
    """Build a copy from a row of `commands.parse_inspect`. `brick_ids` maps brick IDs to names. Raises ValueError."""
    item, path, stat_output, target, attributes = row
    if not stat_output:
        return BrickCopy(brick.name, brick.node, brick.arbiter)
    numbers, owner, group = stat_output.split("\n", 2)
    mode, size, uid, gid, nlink, *times = numbers.split(" ")
    values = _parse_attributes(attributes)
    gfid = values.get("trusted.gfid", b"")
    if len(gfid) != 16:
        raise ValueError(_("{path} has no GFID").format(path=path or item))
    mtime, ctime, atime = map(_parse_nanoseconds, times)
    if seen_by_clients := decode_client_times(values.get("trusted.glusterfs.mdata", b"")):
        mtime, ctime, atime = seen_by_clients
    kind = FILE_TYPES.get(stat.S_IFMT(int(mode, 16)), FileType.OTHER)
    return BrickCopy(
        brick=brick.name,
        node=brick.node,
        arbiter=brick.arbiter,
        path=path,
        gfid=str(UUID(bytes=gfid)),
        type=kind,
        size=int(size),
        mode=stat.S_IMODE(int(mode, 16)),
        uid=int(uid),
        gid=int(gid),
        owner=owner,
        group=group,
        nlink=int(nlink) if kind is FileType.DIRECTORY else int(nlink) - 1,  # without the link below .glusterfs
        mtime_ns=mtime,
        ctime_ns=ctime,
        atime_ns=atime,
        symlink_target=target if kind is FileType.SYMLINK else "",
        blames={
            brick_ids.get(name.removeprefix(AFR_PREFIX), name.removeprefix(AFR_PREFIX)): pending
            for name, value in values.items()
            if name.startswith(AFR_PREFIX) and name != DIRTY_ATTRIBUTE and (pending := decode_changelog(value))
        },
        dirty=decode_changelog(values.get(DIRTY_ATTRIBUTE, bytes(12))),
    )


def decode_changelog(value: bytes) -> AfrChangelog:
    """Decode three big-endian 32-bit counters: data, metadata and entry. Raises ValueError.

    Source: GlusterFS developer documentation, "Automatic File Replication" (`trusted.afr.*`).
    """
    if len(value) != 12:
        raise ValueError(_("unexpected changelog length: {n} bytes").format(n=len(value)))
    return AfrChangelog(*struct.unpack(">III", value))


def decode_client_times(value: bytes) -> tuple[int, int, int] | None:
    """Decode `trusted.glusterfs.mdata` into the (mtime, ctime, atime) that clients see, in ns. None if it is not set.

    Layout (posix-metadata-disk.h): 1 byte version, 8 bytes flags, then ctime, mtime and atime, each as 8 bytes of
    seconds and 8 bytes of nanoseconds, big-endian.
    """
    if len(value) < 57 or value[0] != 1:
        return None
    parts = [int.from_bytes(value[i : i + 8], "big") for i in range(9, 57, 8)]
    ctime, mtime, atime = (parts[i] * NS_PER_SECOND + parts[i + 1] for i in (0, 2, 4))
    return mtime, ctime, atime


def classify_split_brain(copies: Sequence[BrickCopy]) -> SplitBrainKind:
    """Classify the split-brain of one GFID by the aspects in which every copy is blamed by another."""
    existing = [copy for copy in copies if copy.exists]
    data, metadata, entry = (_all_blamed(existing, aspect) for aspect in ("data", "metadata", "entry"))
    if entry:
        return SplitBrainKind.ENTRY_AND_METADATA if metadata else SplitBrainKind.ENTRY
    if data:
        return SplitBrainKind.DATA_AND_METADATA if metadata else SplitBrainKind.DATA
    return SplitBrainKind.METADATA if metadata else SplitBrainKind.UNCLEAR


def classify_name_conflict(copies: Sequence[BrickCopy]) -> SplitBrainKind | None:
    """Classify a name that refers to different files on different bricks. None if all copies have the same GFID."""
    existing = [copy for copy in copies if copy.exists]
    if len({copy.gfid for copy in existing}) < 2:
        return None
    return SplitBrainKind.GFID if len({copy.type for copy in existing}) == 1 else SplitBrainKind.TYPE


def mutually_blamed_gfids(
    indexes: Mapping[str, Mapping[str, Mapping[str, bytes]]], brick_ids: Mapping[str, str]
) -> list[str]:
    """Return the GFIDs for which two bricks blame each other. These are only candidates until their copies are read.

    `indexes` maps brick → GFID → blamed brick ID → changelog.
    """
    blames: dict[str, set[tuple[str, str]]] = {}
    for brick, gfids in indexes.items():
        for gfid, values in gfids.items():
            blames.setdefault(gfid, set()).update(
                (brick, brick_ids.get(name, name)) for name, changelog in values.items() if any(changelog)
            )
    return [gfid for gfid, pairs in blames.items() if any((b, a) in pairs and a != b for a, b in pairs)]


def _all_blamed(copies: Sequence[BrickCopy], aspect: str) -> bool:
    blamed = {
        brick
        for copy in copies
        for brick, pending in copy.blames.items()
        if brick != copy.brick
        if getattr(pending, aspect)
    }
    return len(copies) > 1 and all(copy.brick in blamed for copy in copies)


def _parse_nanoseconds(text: str) -> int:
    match = re.fullmatch(r"(-?)(\d+)\.(\d{9})", text)
    if match is None:
        raise ValueError(_("“{text}” is not a valid time").format(text=text[:40]))
    value = int(match[2]) * NS_PER_SECOND + int(match[3])
    return -value if match[1] else value


def _parse_attributes(text: str) -> dict[str, bytes]:
    """Parse the name=0x… lines of `getfattr -e hex`."""
    pairs = (line.partition("=") for line in text.splitlines())
    return {name: bytes.fromhex(value.removeprefix("0x")) for name, _equals, value in pairs}
