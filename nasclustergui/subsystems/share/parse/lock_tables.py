"""Parse the plain output of `smbstatus --locks --byterange`, for when it cannot print open files as JSON."""

import re
import zlib
from collections import Counter, defaultdict

from nasclustergui.subsystems.share.model.sessions import OpenFile

Process = tuple[int, int]  # CTDB's node number and the process ID

_UNCLUSTERED_NODE = 2**32 - 1
_WRITE_OR_APPEND = 0x6
_OPEN_FILE = re.compile(
    r"^(?P<server>(?:(?P<node>\d+):)?(?P<pid>\d+)) +\d+ +(?P<denial>\S+) +0x(?P<access>[0-9a-f]+) +\S+ +"
    r"(?P<oplock>[^/\n]+?) +(?P<share_path>/.*?) {3}(?P<name>.*) {3}\w{3} \w{3} [ \d:]+$",
    re.MULTILINE,
)
_CACHING = {"NONE": "", "LEVEL_II": "R", "EXCLUSIVE": "RW", "BATCH": "RWH"}


def parse_lock_tables(text: str) -> dict[Process, list[OpenFile]]:
    """Return the handles by process. The tables have neither their IDs nor a time zone."""
    open_files, _title, byte_ranges = text.partition("\nByte range locks:\n")
    locks = Counter((words[0], *words[5:]) for words in map(str.split, byte_ranges.splitlines()) if words)
    files: dict[Process, list[OpenFile]] = defaultdict(list)
    repetitions: Counter[str] = Counter()
    for row in _OPEN_FILE.finditer(open_files):
        identity = " ".join(row.group("server", "share_path", "name"))
        repetitions[identity] += 1
        open_file = OpenFile(
            id=str(zlib.crc32(ascii((identity, repetitions[identity])).encode())),
            name=row["name"],
            share_path=row["share_path"],
            is_writing=bool(int(row["access"], 16) & _WRITE_OR_APPEND),
            is_exclusive=row["denial"] == "DENY_ALL",
            denies_writing=row["denial"] not in ("DENY_NONE", "DENY_READ"),
            oplock=_CACHING.get(row["oplock"], row["oplock"].removeprefix("LEASE(").removesuffix(")")),
            lock_count=locks[tuple(identity.split())],
        )
        files[int(row["node"] or _UNCLUSTERED_NODE), int(row["pid"])].append(open_file)
    return files
