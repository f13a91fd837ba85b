"""Copy the IDs that winbind has allocated on this node into CTDB's databases, or verify that they are there.

Usage: import_id_mapping.py copy|verify SMB_CONF

SMB_CONF is the configuration from before CTDB. A database that already maps a SID is not changed.
"""

import os
import re
import sys
from collections.abc import Callable

from nascluster_node.commands import CommandError, run_command

DATABASES = ("autorid.tdb", "winbindd_idmap.tdb")

Records = dict[bytes, bytes]


def unescape(text: bytes) -> bytes:
    return re.sub(rb"\\([0-9A-Fa-f]{2})", lambda match: bytes([int(match[1], 16)]), text)


def parse_dump(dump: bytes) -> Records:
    records = re.findall(rb'^key\(\d+\) = "(.*)"\n(?:\w+: .*\n)*data\(\d+\) = "(.+)"$', dump, re.MULTILINE)
    return {unescape(key): unescape(value) for key, value in records}


def mapped_sids(records: Records) -> set[tuple[bytes, bytes]]:
    return {(key, value) for key, value in records.items() if key.startswith(b"S-1-")}


def read_clustered_sids(database: str) -> set[tuple[bytes, bytes]]:
    return mapped_sids(parse_dump(run_command("ctdb", "catdb", database).stdout))


def copy(database: str, records: Records) -> None:
    run_command("ctdb", "attach", database, "persistent")
    if not read_clustered_sids(database):
        lines = "".join(f'"0x{key.hex()}" "0x{value.hex()}"\n' for key, value in records.items())
        run_command("ctdb", "ptrans", database, stdin=lines.encode())


def verify(database: str, records: Records) -> None:
    if missing := mapped_sids(records) - read_clustered_sids(database):
        sys.exit(f"{len(missing)} entries of {database} are missing or different in CTDB.")


def read_parameter(smb_conf: str, name: str) -> str:
    return run_command("testparm", "-s", f"--parameter-name={name}", smb_conf).text.strip()


def main(action: Callable[[str, Records], None], smb_conf: str) -> None:
    if not read_parameter(smb_conf, "realm"):
        return
    directory = read_parameter(smb_conf, "state directory")
    for database in DATABASES:
        path = os.path.join(directory, database)
        if os.path.exists(path):
            action(database, parse_dump(run_command("tdbdump", path).stdout))


if __name__ == "__main__":
    try:
        main({"copy": copy, "verify": verify}[sys.argv[1]], sys.argv[2])
    except CommandError as error:
        sys.exit(str(error))
